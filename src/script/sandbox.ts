/**
 * The sandbox: makes a Lua VM with the global variables that scripts have in redis-server. All are read-only, and
 * reading one that does not exist is an error.
 */
import { bytes } from '../base/bytes.ts';
import { untilNul } from '../base/error-reply.ts';
import {
  fieldTable,
  type Library,
  LuaError,
  type LuaPosition,
  LuaTable,
  type LuaValue,
  LuaVm,
  READONLY,
  raise,
} from '../vm/index.ts';
import { mathLibrary } from '../vm/stdlib/math.ts';
import type { Random } from '../vm/stdlib/random.ts';
import { stringLibrary } from '../vm/stdlib/string.ts';
import { tableLibrary } from '../vm/stdlib/table.ts';
import type { ScriptCompat, ScriptHost } from './host.ts';
import { makeBit } from './lib/bit.ts';
import { cjsonLibrary } from './lib/cjson.ts';
import { type CjsonOptions, defaultOptions } from './lib/cjson-option.ts';
import { cmsgpackLibrary } from './lib/cmsgpack.ts';
import { makeStruct } from './lib/struct.ts';
import { inWordsOfValkey } from './lib/valkey-words.ts';
import type { BudgetOptions } from './run-budget.ts';

/** For tools and tests: how scripts run. */
export interface VmOptions extends BudgetOptions {
  /** Called with each VM before anything is compiled for it; there is a new one after SCRIPT FLUSH. */
  readonly onVm?: (vm: LuaVm) => void;
  /** Whether the script or library being loaded may declare Upstash's flag `allow-key-locking`. Default: no. */
  readonly acceptsKeyLocking?: () => boolean;
  /** The host that scripts get instead of the engine's. */
  readonly aroundHost?: (host: ScriptHost) => ScriptHost;
}

export interface Sandbox {
  readonly vm: LuaVm;
  readonly globals: LuaTable;
  /**
   * `mark` saves what a script can change in the VM for later scripts, `rewind` restores it before a run starts again.
   */
  mark(): void;
  rewind(): void;
}

/** What differs between the VM of scripts and the one of functions. */
export interface SandboxOptions {
  readonly compat: ScriptCompat;
  /** The time of os.clock, in ms. */
  readonly clockMs: () => number;
  /** The members of `redis`, in the order in which the server registers them. */
  readonly redis: Library;
  /** The generator of math.random. The server has only one, for scripts and functions. */
  readonly random: Random;
  /** Whether the server's error handler is a global variable: it is for scripts, not for functions. */
  readonly showsErrorHandler: boolean;
}

/** What Valkey has changed in cmsgpack. */
const OF_VALKEY: Library = { _COPYRIGHT: bytes('Copyright (C) 2012, Redis Ltd.') };

/** Makes a VM with all libraries that scripts have in redis-server. */
export function makeSandbox({ compat, clockMs, redis, random, showsErrorHandler }: SandboxOptions): Sandbox {
  const vm = new LuaVm();
  const options = defaultOptions();
  const table = growingTable(vm, inWordsOf(compat, redis));
  vm.register('table', tableLibrary(vm.host));
  vm.host.stringMetatable.set('__index', vm.register('string', stringLibrary(vm.host)));
  vm.register('math', mathLibrary(random));
  // Removed again below, as in the server: it makes the table of globals larger, which changes the order of `pairs(_G)`.
  vm.register('debug', {});
  if (compat.hasClockInScripts) vm.register('os', { clock: () => clockMs() / 1000 });
  vm.register(
    'cjson',
    cjsonLibrary(vm.host, (library: Library) => vm.host.library(library), options),
  );
  vm.globals.set('struct', makeStruct(vm.host));
  vm.register('cmsgpack', { ...cmsgpackLibrary(vm.host), ...(compat.product === 'valkey' && OF_VALKEY) });
  vm.globals.set('bit', makeBit(vm.host));
  const handler = (value: LuaValue): LuaTable => complete(vm, value);
  for (const name of apiNames(compat)) vm.globals.set(bytes(name), table);
  if (showsErrorHandler)
    for (const name of apiNames(compat)) vm.registerGlobals({ [`__${name}__err__handler`]: handler });
  vm.globals.set('debug', undefined);
  vm.pcallFailure = (value) => failure(vm, value);
  vm.host.stringMetatable.readonly = true;
  protect(vm, vm.globals);
  return { vm, globals: vm.globals, ...makeMemory(vm, random, options) };
}

/** The globals with the table of redis.call: Valkey has it under a name of its own, too. */
function apiNames({ namesServerTable }: ScriptCompat): readonly string[] {
  return namesServerTable ? ['server', 'redis'] : ['redis'];
}

/** Scripts that are compiled from now on do not find these members of `redis`. */
export function removeMembers(vm: LuaVm, names: readonly string[]): void {
  const table = vm.globals.get(bytes('redis'));
  if (table instanceof LuaTable) for (const name of names) table.set(bytes(name), undefined);
}

function inWordsOf({ product }: ScriptCompat, members: Library): Library {
  return product === 'valkey' ? inWordsOfValkey(members) : members;
}

/**
 * Saves and restores what scripts can change for later ones: random numbers, the addresses of tostring, cjson's
 * options.
 */
function makeMemory(
  vm: LuaVm,
  random: Random,
  options: CjsonOptions,
): { mark: () => void; rewind: () => void } {
  const marked = { random: random.state, address: vm.host.nextAddress, cjson: { ...options } };
  let { draws } = random;
  return {
    mark() {
      marked.address = vm.host.nextAddress;
      if (random.draws !== draws) {
        marked.random = random.state;
        draws = random.draws;
      }
      if (options.changes !== marked.cjson.changes) marked.cjson = { ...options };
    },
    rewind() {
      random.state = marked.random;
      vm.host.nextAddress = marked.address;
      Object.assign(options, marked.cjson);
    },
  };
}

/**
 * The globals while a library is loaded: only `redis`, which can only register functions and write to the log.
 */
export function loadGlobals(vm: LuaVm, redis: Library, compat: ScriptCompat): LuaTable {
  const globals = new LuaTable();
  const table = growingTable(vm, inWordsOf(compat, redis));
  table.metatable = strictMetatable(vm);
  for (const name of apiNames(compat)) globals.set(bytes(name), table);
  protect(vm, globals);
  return globals;
}

/** Makes the globals and the tables among them read-only, and reading a global that does not exist an error. */
function protect(vm: LuaVm, globals: LuaTable): void {
  for (let at = globals.advance(0); at >= 0; at = globals.advance(at)) {
    const value = globals.valueAt(at);
    if (value instanceof LuaTable) value.readonly = true;
  }
  globals.metatable = strictMetatable(vm);
  globals.readonly = true;
}

/** A table that grows with each member, as one of C's lua_newtable does: this decides the order of `pairs`. */
function growingTable(vm: LuaVm, members: Library): LuaTable {
  const table = new LuaTable();
  for (const name of Object.keys(members)) table.set(bytes(name), vm.host.member(members[name]));
  return table;
}

/** Where the server's error handler, which is Lua code, writes to the error. */
const HANDLER_PLACE: LuaPosition = { source: 'err_handler_def', line: 10 };

/** The error of that handler when the error value is a read-only table, such as `string`. */
function handlerFailure(): LuaError {
  const { source, line } = HANDLER_PLACE;
  const error = new LuaError(`${source}:${line}: ${READONLY}`);
  error.position = HANDLER_PLACE;
  return error;
}

/**
 * The server's error handler, which is a global variable of scripts: makes a table with the message and the position.
 */
function complete(vm: LuaVm, value: LuaValue): LuaTable {
  if (value instanceof LuaTable && value.readonly) throw handlerFailure();
  const table = value instanceof LuaTable ? value : fieldTable('err', bytes(`ERR ${vm.host.rawText(value)}`));
  const { position } = vm;
  table.set(bytes('source'), bytes(sourceOf(position)));
  table.set(bytes('line'), position?.line ?? -1);
  return table;
}

/** Where an error was raised, as the server shows it: the name of the chunk, or `=[C]` outside of Lua code. */
export function sourceOf(position: LuaPosition | undefined): string {
  return position === undefined ? '=[C]' : `@${position.source}`;
}

/**
 * The results of pcall after an error. For the error of a command, the second is its text, not the table. For any
 * other table, it is the table, and there is a third result, the field `err`, which luaRedisPcall leaves on the stack.
 */
function failure(vm: LuaVm, value: LuaValue): readonly LuaValue[] {
  if (!(value instanceof LuaTable)) return [false, value];
  const err = vm.host.index(value, bytes('err'));
  return typeof err === 'string' || typeof err === 'number' ? [false, err] : [false, value, err];
}

/** Makes reading a global that does not exist an error. */
function strictMetatable(vm: LuaVm): LuaTable {
  const metatable = vm.host.library({
    __index: (_globals, name) => {
      if (typeof name !== 'string' && typeof name !== 'number')
        raise('Second argument to luaProtectedTableError must be a string or number');
      return raise(
        `Script attempted to access nonexistent global variable '${untilNul(vm.host.rawText(name))}'`,
      );
    },
  });
  metatable.readonly = true;
  return metatable;
}
