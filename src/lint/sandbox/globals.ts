/** The global variables of scripts and functions, taken from the sandbox that runs them. */
import { bytes } from '../../base/bytes.ts';
import { REDIS_7_0 } from '../../compat/compat.ts';
import { makeRegisterFunction } from '../../script/function/register.ts';
import type { ScriptHost } from '../../script/host.ts';
import { logMembers, type RunState, redisLibrary, SCRIPT_MEMBERS } from '../../script/redis-library.ts';
import { loadGlobals, makeSandbox } from '../../script/sandbox.ts';
import { LuaTable, type LuaValue, type LuaVm } from '../../vm/index.ts';
import { Random } from '../../vm/stdlib/random.ts';
import { changed, constant, NIL, ofType, TYPE, type Value } from '../value/value.ts';

/** No script runs here, so nothing is asked of it. */
export const NO_HOST: ScriptHost = {
  compat: REDIS_7_0,
  commandNamed: () => undefined,
  call: () => null,
  mayCall: () => undefined,
  setReplication: () => {},
  log: () => {},
  random: () => 0,
  monotonicMs: () => 0,
  holdTime: () => {},
};

export interface Sandboxes {
  /** Compiles texts, for their errors. */
  readonly vm: LuaVm;
  readonly script: LuaTable;
  readonly function: LuaTable;
  /** While a library is loaded, there is only `redis`, with fewer members. */
  readonly loading: LuaTable;
}

export function makeSandboxes(): Sandboxes {
  const state: RunState = { resp: 2 };
  const redis = redisLibrary(NO_HOST, state);
  const random = new Random();
  const { compat } = NO_HOST;
  const forScripts = makeSandbox({
    compat,
    clockMs: () => 0,
    redis: { ...redis, ...SCRIPT_MEMBERS },
    random,
    showsErrorHandler: true,
  });
  const forFunctions = makeSandbox({ compat, clockMs: () => 0, redis, random, showsErrorHandler: false });
  const register_function = makeRegisterFunction(() => undefined);
  return {
    vm: forScripts.vm,
    script: forScripts.globals,
    function: forFunctions.globals,
    loading: loadGlobals(forFunctions.vm, { register_function, ...logMembers(NO_HOST) }, compat),
  };
}

/** A member of a table of the sandbox; undefined if there is none and to read it is an error. */
export function memberOf(table: LuaTable, name: string, owner: string): Value | undefined {
  const path = owner === '' || owner === '_G' ? name : `${owner}.${name}`;
  const value = table.get(bytes(name));
  if (value !== undefined) return describe(value, path);
  return table.metatable === undefined ? changed(NIL, { name: path }) : undefined;
}

function describe(value: LuaValue, name: string): Value {
  if (typeof value === 'string' || typeof value === 'number') return constant(value);
  if (typeof value === 'function') return ofType(TYPE.function, { name });
  if (value instanceof LuaTable)
    return ofType(TYPE.table, { table: { kind: 'library', name, members: value }, name });
  return ofType(typeof value === 'boolean' ? (value ? TYPE.true : TYPE.false) : TYPE.other);
}

/** The names in a table of the sandbox. */
export function namesIn(table: LuaTable): readonly string[] {
  const names: string[] = [];
  for (let at = table.advance(0); at >= 0; at = table.advance(at)) names.push(String(table.keyAt(at)));
  return names;
}
