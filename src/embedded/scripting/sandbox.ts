/**
 * Creates a Lua VM with the globals that scripts have in redis-server. All globals are read-only, and reading an
 * undefined one is an error.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { untilNul } from '../../base/error-reply.ts';
import type { CompileCache } from '../../base/script-call.ts';
import {
  createSingleFieldTable,
  type Library,
  LuaError,
  type LuaPosition,
  LuaTable,
  type LuaValue,
  LuaVm,
  READONLY_MESSAGE,
  raise,
} from '../../vm/index.ts';
import { mathLibrary } from '../../vm/stdlib/math.ts';
import type { Random } from '../../vm/stdlib/random.ts';
import { stringLibrary } from '../../vm/stdlib/string.ts';
import { tableLibrary } from '../../vm/stdlib/table.ts';
import type { ScriptCompat } from './host.ts';
import { makeBitLibrary } from './lib/bit.ts';
import { createCjsonLibrary } from './lib/cjson.ts';
import { type CjsonOptions, createDefaultOptions } from './lib/cjson-option.ts';
import { createCmsgpackLibrary } from './lib/cmsgpack.ts';
import { makeStructLibrary } from './lib/struct.ts';
import { withValkeyMessages } from './lib/valkey-messages.ts';
import type { BudgetOptions } from './run-budget.ts';

/** Hooks that let tools and tests change how scripts run. */
export interface VmOptions extends BudgetOptions {
  /** Called for each new VM before it compiles anything. SCRIPT FLUSH creates a new VM. */
  readonly onVmCreated?: (vm: LuaVm) => void;
  /** Whether the script or library being loaded may declare Upstash's flag `allow-key-locking`. Defaults to false. */
  readonly acceptsKeyLocking?: () => boolean;
  /** Spares parsing a script or library that another engine has already parsed. */
  readonly compileCache?: CompileCache | undefined;
  /** Called with the value that a script returns or the error that stops it, before that becomes a reply. */
  readonly onEnd?: (outcome: LuaValue | LuaError, isStopped?: boolean) => void;
  /** Called when a long run starts again in resumable mode. Its Lua code runs again, but its commands don't. */
  readonly onRestart?: () => void;
  /** Called with the source of a script that is rejected for its syntax or its flags. */
  readonly onCompileError?: (source: ByteString) => void;
}

export interface Sandbox {
  readonly vm: LuaVm;
  readonly globals: LuaTable;
  /** `saveCheckpoint` saves the VM state that outlives a script, and `restoreCheckpoint` restores it before a run restarts. */
  saveCheckpoint(): void;
  restoreCheckpoint(): void;
}

/** The settings that differ between the VM for scripts and the VM for functions. */
export interface SandboxOptions {
  readonly compat: ScriptCompat;
  /** The clock behind `os.clock`. */
  readonly clockMs: () => number;
  /** The members of `redis`, in the order in which the server registers them. */
  readonly redis: Library;
  /** The generator behind `math.random`. redis-server shares one between scripts and functions. */
  readonly random: Random;
  /** Whether the error handler is visible as a global. This is true for EVAL scripts and false for Redis functions. */
  readonly exposesErrorHandler: boolean;
}

/** The members of `cmsgpack` that differ in Valkey. */
const VALKEY_CMSGPACK_MEMBERS: Library = { _COPYRIGHT: bytes('Copyright (C) 2012, Redis Ltd.') };

/** Makes a VM with all libraries that scripts have in redis-server. */
export function makeSandbox({
  compat,
  clockMs,
  redis,
  random,
  exposesErrorHandler,
}: SandboxOptions): Sandbox {
  const vm = new LuaVm();
  const options = createDefaultOptions(compat.marksJsonArrays);
  const table = buildTableIncrementally(vm, withServerSpecificMessages(compat, redis));
  vm.register('table', tableLibrary(vm.host));
  vm.host.stringMetatable.set('__index', vm.register('string', stringLibrary(vm.host)));
  vm.register('math', mathLibrary(random));
  // redis-server adds `debug` and later removes it. We do the same, because that grows the globals table and so changes
  // the order of `pairs(_G)`.
  vm.register('debug', {});
  if (compat.hasClockInScripts) vm.register('os', { clock: () => clockMs() / 1000 });
  vm.register(
    'cjson',
    createCjsonLibrary(vm.host, (library: Library) => vm.host.makeLibraryTable(library), options),
  );
  vm.globals.set('struct', makeStructLibrary(vm.host));
  vm.register('cmsgpack', {
    ...createCmsgpackLibrary(vm.host),
    ...(compat.product === 'valkey' && VALKEY_CMSGPACK_MEMBERS),
  });
  vm.globals.set('bit', makeBitLibrary(vm.host));
  const handler = (value: LuaValue): LuaTable => emulateErrorHandler(vm, value);
  for (const name of redisTableNames(compat)) vm.globals.set(bytes(name), table);
  if (exposesErrorHandler)
    for (const name of redisTableNames(compat)) vm.registerGlobals({ [`__${name}__err__handler`]: handler });
  vm.globals.set('debug', undefined);
  vm.toPcallFailureResults = (value) => failedPcallResults(vm, value);
  vm.host.stringMetatable.readonly = true;
  protectGlobals(vm, vm.globals);
  return { vm, globals: vm.globals, ...createCheckpoint(vm, random, options) };
}

/** The global names of the `redis` table. Valkey also calls it `server`. */
function redisTableNames({ namesServerTable }: ScriptCompat): readonly string[] {
  return namesServerTable ? ['server', 'redis'] : ['redis'];
}

/** Removes members from the `redis` table. This only affects scripts that are compiled afterwards. */
export function removeRedisMembers(vm: LuaVm, names: readonly string[]): void {
  const table = vm.globals.get(bytes('redis'));
  if (table instanceof LuaTable) for (const name of names) table.set(bytes(name), undefined);
}

function withServerSpecificMessages({ product }: ScriptCompat, members: Library): Library {
  return product === 'valkey' ? withValkeyMessages(members) : members;
}

/**
 * Saves and restores the state that outlives a script: the random generator, the next address for `tostring`, and
 * cjson's options.
 */
function createCheckpoint(
  vm: LuaVm,
  random: Random,
  options: CjsonOptions,
): { saveCheckpoint: () => void; restoreCheckpoint: () => void } {
  const marked = { random: random.state, address: vm.host.nextAddress, cjson: { ...options } };
  let { stateChangeCount } = random;
  return {
    saveCheckpoint() {
      marked.address = vm.host.nextAddress;
      if (random.stateChangeCount !== stateChangeCount) {
        marked.random = random.state;
        stateChangeCount = random.stateChangeCount;
      }
      if (options.changeCount !== marked.cjson.changeCount) marked.cjson = { ...options };
    },
    restoreCheckpoint() {
      random.state = marked.random;
      vm.host.nextAddress = marked.address;
      Object.assign(options, marked.cjson);
    },
  };
}

/** Creates the globals for loading a library: only `redis`, restricted to registering functions and logging. */
export function createLoadTimeGlobals(vm: LuaVm, redis: Library, compat: ScriptCompat): LuaTable {
  const globals = new LuaTable();
  const table = buildTableIncrementally(vm, withServerSpecificMessages(compat, redis));
  table.metatable = createStrictGlobalsMetatable(vm);
  for (const name of redisTableNames(compat)) globals.set(bytes(name), table);
  protectGlobals(vm, globals);
  return globals;
}

/** Makes the globals and library tables read-only, and makes reading an undefined global an error. */
function protectGlobals(vm: LuaVm, globals: LuaTable): void {
  for (let at = globals.advanceCursor(0); at >= 0; at = globals.advanceCursor(at)) {
    const value = globals.valueAt(at);
    if (value instanceof LuaTable) value.readonly = true;
  }
  globals.metatable = createStrictGlobalsMetatable(vm);
  globals.readonly = true;
}

/** Builds a table without preallocating it, like `lua_newtable`. How a table grew determines the order of `pairs`. */
function buildTableIncrementally(vm: LuaVm, members: Library): LuaTable {
  const table = new LuaTable();
  for (const name of Object.keys(members)) table.set(bytes(name), vm.host.toLuaMember(members[name]));
  return table;
}

/** The line of redis-server's Lua error handler that writes to the error object. */
const HANDLER_POSITION: LuaPosition = { source: 'err_handler_def', line: 10 };

/** The error that the handler itself raises when the error object is a read-only table, such as `string`. */
function readOnlyHandlerError(): LuaError {
  const { source, line } = HANDLER_POSITION;
  const error = new LuaError(`${source}:${line}: ${READONLY_MESSAGE}`);
  error.position = HANDLER_POSITION;
  return error;
}

/**
 * Emulates redis-server's error handler, which scripts can access as a global function. Returns a table that contains
 * the error's message and source position.
 */
function emulateErrorHandler(vm: LuaVm, value: LuaValue): LuaTable {
  if (value instanceof LuaTable && value.readonly) throw readOnlyHandlerError();
  const table =
    value instanceof LuaTable
      ? value
      : createSingleFieldTable('err', bytes(`ERR ${vm.host.rawToString(value)}`));
  const { position } = vm;
  table.set(bytes('source'), bytes(formatErrorSource(position)));
  table.set(bytes('line'), position?.line ?? -1);
  return table;
}

/** Formats an error's source as redis-server does: the chunk name, or `=[C]` outside Lua code. */
export function formatErrorSource(position: LuaPosition | undefined): string {
  return position === undefined ? '=[C]' : `@${position.source}`;
}

/**
 * Returns the results of a failed `pcall`. If the error is a table with a message in `err`, as a command's error is,
 * the second result is that message. For any other table, the second result is the table and the third is its `err`
 * field, which luaRedisPcall leaves on the stack.
 */
function failedPcallResults(vm: LuaVm, value: LuaValue): readonly LuaValue[] {
  if (!(value instanceof LuaTable)) return [false, value];
  const err = vm.host.index(value, bytes('err'));
  return typeof err === 'string' || typeof err === 'number' ? [false, err] : [false, value, err];
}

/** A metatable that makes reading an undefined global an error. */
function createStrictGlobalsMetatable(vm: LuaVm): LuaTable {
  const metatable = vm.host.makeLibraryTable({
    __index: (_globals, name) => {
      if (typeof name !== 'string' && typeof name !== 'number')
        raise('Second argument to luaProtectedTableError must be a string or number');
      return raise(
        `Script attempted to access nonexistent global variable '${untilNul(vm.host.rawToString(name))}'`,
      );
    },
  });
  metatable.readonly = true;
  return metatable;
}
