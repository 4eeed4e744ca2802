/** The globals that scripts and functions can use, read from the real sandbox so that the two can't drift apart. */
import { bytes } from '../../../base/bytes.ts';
import { DEFAULT_BEHAVIOUR } from '../../../embedded/compat/compat.ts';
import { makeRegisterFunction } from '../../../embedded/scripting/function/register.ts';
import type { ScriptHost } from '../../../embedded/scripting/host.ts';
import {
  createLogMembers,
  createRedisLibrary,
  EVAL_ONLY_REDIS_MEMBERS,
  type RunState,
} from '../../../embedded/scripting/redis-library.ts';
import { createLoadTimeGlobals, makeSandbox } from '../../../embedded/scripting/sandbox.ts';
import { LuaTable, type LuaValue, type LuaVm } from '../../../vm/index.ts';
import { Random } from '../../../vm/stdlib/random.ts';
import { constantValue, NIL, ofType, TYPE, type Value, withFacts } from '../value/value.ts';

/** A stub host. The linter never runs commands, so its methods do nothing. */
export const STUB_HOST: ScriptHost = {
  compat: DEFAULT_BEHAVIOUR,
  findCommand: () => undefined,
  call: () => null,
  checkAcl: () => undefined,
  setReplication: () => {},
  log: () => {},
  random: () => 0,
  monotonicMs: () => 0,
  freezeTime: () => {},
};

export interface Sandboxes {
  /** The VM that compiles scripts to find their syntax errors. */
  readonly vm: LuaVm;
  readonly scriptGlobals: LuaTable;
  readonly functionGlobals: LuaTable;
  /** The globals while a library loads: only `redis`, with fewer members. */
  readonly libraryLoadGlobals: LuaTable;
}

export function makeSandboxes(): Sandboxes {
  const state: RunState = { resp: 2 };
  const redis = createRedisLibrary(STUB_HOST, state);
  const random = new Random();
  const { compat } = STUB_HOST;
  const forScripts = makeSandbox({
    compat,
    clockMs: () => 0,
    redis: { ...redis, ...EVAL_ONLY_REDIS_MEMBERS },
    random,
    exposesErrorHandler: true,
  });
  const forFunctions = makeSandbox({ compat, clockMs: () => 0, redis, random, exposesErrorHandler: false });
  const register_function = makeRegisterFunction(() => undefined);
  return {
    vm: forScripts.vm,
    scriptGlobals: forScripts.globals,
    functionGlobals: forFunctions.globals,
    libraryLoadGlobals: createLoadTimeGlobals(
      forFunctions.vm,
      { register_function, ...createLogMembers(STUB_HOST) },
      compat,
    ),
  };
}

/**
 * Looks up a member of a sandbox table. If the member is missing, this returns the linter's nil value, or undefined if
 * reading a missing member of that table would raise a Lua error.
 */
export function memberOf(table: LuaTable, name: string, owner: string): Value | undefined {
  const path = owner === '' || owner === '_G' ? name : `${owner}.${name}`;
  const value = table.get(bytes(name));
  if (value !== undefined) return toAbstractValue(value, path);
  return table.metatable === undefined ? withFacts(NIL, { builtinName: path }) : undefined;
}

function toAbstractValue(value: LuaValue, builtinName: string): Value {
  if (typeof value === 'string' || typeof value === 'number') return constantValue(value);
  if (typeof value === 'function') return ofType(TYPE.function, { builtinName });
  if (value instanceof LuaTable)
    return ofType(TYPE.table, { table: { kind: 'library', name: builtinName, members: value }, builtinName });
  return ofType(typeof value === 'boolean' ? (value ? TYPE.true : TYPE.false) : TYPE.other);
}

/** Returns the keys of a sandbox table. */
export function namesIn(table: LuaTable): readonly string[] {
  const names: string[] = [];
  for (let at = table.advanceCursor(0); at >= 0; at = table.advanceCursor(at))
    names.push(String(table.keyAt(at)));
  return names;
}
