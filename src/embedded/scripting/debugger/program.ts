/** Loads the script or function being debugged. Every run gets a new VM, so that replays start from the same state. */
import type { ByteString } from '../../../base/bytes.ts';
import type { ScriptArguments } from '../../../base/script-call.ts';
import { type LuaFunction, type LuaValue, type LuaVm, NONE } from '../../../vm/index.ts';
import { Random, type RandomState } from '../../../vm/stdlib/random.ts';
import { type LuaHook, setHook } from '../../../vm/trace/hook.ts';
import { HANDLER_CHUNK } from '../error-object.ts';
import { parseLibraryShebang } from '../function/library-shebang.ts';
import { makeRegisterFunction, type RegisteredFunctions } from '../function/register.ts';
import type { ScriptHost } from '../host.ts';
import { createLogMembers, createRedisLibrary, type RunState, sha1Hex } from '../redis-library.ts';
import { createLoadTimeGlobals, makeSandbox } from '../sandbox.ts';
import { parseShebang } from '../shebang.ts';
import { buildArgvTable, buildKeysTable } from '../to-lua.ts';
import { createDebugMembers, type LibraryListener, withErrorReporting } from './observed-library.ts';

/** The host, hook and listener that the debugger supplies for a run. */
export interface DebugHooks {
  readonly host: ScriptHost;
  readonly hook: LuaHook;
  readonly listener: LibraryListener;
}

/** A program that is ready to run. */
export interface LoadedProgram {
  readonly vm: LuaVm;
  readonly body: LuaFunction;
  readonly args: readonly LuaValue[];
  /** Holds the RESP version that the script has selected with `redis.setresp`. */
  readonly state: RunState;
}

export interface Program {
  /** The script's SHA1 or the function's name, used in error messages. */
  readonly name: ByteString;
  readonly source: ByteString;
  load(hooks: DebugHooks): LoadedProgram;
}

/** Chunk name for code that the user enters in the debugger. The line hook ignores it. */
export const EVAL_CHUNK = '@ldb_eval';

/** The source and arguments of a script or function call. */
export interface Invocation {
  readonly source: ByteString;
  readonly args: ScriptArguments;
  /** The state of `math.random` before the call. Defaults to that of a freshly started server. */
  readonly random?: RandomState;
}

/** The program for an EVAL call. The source has already been compiled once, so it has no syntax errors. */
export function createScriptProgram({ source, args, random }: Invocation): Program {
  const load = ({ host, hook, listener }: DebugHooks): LoadedProgram => {
    const state: RunState = { resp: 2 };
    const { vm } = makeSandbox({
      compat: host.compat,
      clockMs: () => host.monotonicMs(),
      redis: withErrorReporting(
        { ...createRedisLibrary(host, state), ...createDebugMembers(listener) },
        listener,
      ),
      random: restoreRandom(random),
      exposesErrorHandler: true,
    });
    const setKeys = vm.declareTableGlobal('KEYS');
    const setArgv = vm.declareTableGlobal('ARGV');
    installHook(vm, hook);
    const { body } = vm.compileLazily(
      parseShebang(source, { ...host.compat, acceptsKeyLocking: true }).body,
      '@user_script',
    );
    setKeys(buildKeysTable(args));
    setArgv(buildArgvTable(args));
    return { vm, body, args: NONE, state };
  };
  return { name: sha1Hex(source), source, load };
}

/**
 * The program for an FCALL call. The library is reloaded for every run, because the last run may have changed its
 * variables.
 */
export function createFunctionProgram({ source, args, random }: Invocation, name: ByteString): Program {
  const load = ({ host, hook, listener }: DebugHooks): LoadedProgram => {
    const state: RunState = { resp: 2 };
    const { vm } = makeSandbox({
      compat: host.compat,
      clockMs: () => host.monotonicMs(),
      redis: withErrorReporting(createRedisLibrary(host, state), listener),
      random: restoreRandom(random),
      exposesErrorHandler: false,
    });
    const registration: RegisteredFunctions = new Map();
    const register_function = makeRegisterFunction(
      () => registration,
      () => true,
    );
    const members = { register_function, ...createLogMembers(host) };
    const globals = createLoadTimeGlobals(vm, members, host.compat);
    installHook(vm, hook);
    const main = vm.compile(parseLibraryShebang(source, host.compat).body, '@user_function');
    vm.withGlobals(globals, () => vm.call(main));
    const found = [...registration.values()].find((each) => each.name.toLowerCase() === name.toLowerCase());
    if (found === undefined) throw new Error(`The library has no function named ${name}`);
    return { vm, body: found.body, args: [buildKeysTable(args), buildArgvTable(args)], state };
  };
  return { name, source, load };
}

/** Chunks that aren't the user's script, and so are never stepped through. */
const NON_USER_CHUNKS: ReadonlySet<string> = new Set([EVAL_CHUNK, HANDLER_CHUNK]);

function installHook(vm: LuaVm, hook: LuaHook): void {
  setHook(vm, { watches: ({ name }) => !NON_USER_CHUNKS.has(name), ...hook });
}

function restoreRandom(state: RandomState | undefined): Random {
  const random = new Random();
  if (state !== undefined) random.state = state;
  return random;
}
