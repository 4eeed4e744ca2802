/**
 * LuaVm: a Lua 5.1 VM. It knows nothing of Redis. Users of it register the libraries, and decide what happens when the
 * fuel is used up: the VM counts its work in units of fuel, so that a script can be stopped or paused.
 */
import { isRangeError } from '../base/error.ts';
import { checkHeapRoom } from '../base/memory/heap.ts';
import { bothOf, type Probe } from './code/probe.ts';
import { OP, opOf, type Proto } from './code/proto.ts';
import { compileChunk } from './compile/chunk.ts';
import { enterRecorder, LuaError, type LuaPosition, type Unwind } from './error/error.ts';
import { type ParseOptions, parse } from './fengari/parser.ts';
import { InterpretedChunk } from './interpret/chunk.ts';
import { RecentChunks } from './interpret/recent-chunks.ts';
import { LuaRun } from './run.ts';
import type { Library } from './runtime/builtin.ts';
import { type CodeEnvironment, makeCodeEnvironment, makeRuntime } from './runtime/code-environment.ts';
import { Host } from './runtime/host.ts';
import { FUEL, State } from './runtime/state.ts';
import { Threads } from './runtime/thread.ts';
import { baseLibrary, makeInlinedBuiltins } from './stdlib/base.ts';
import { coroutineLibrary, makeYield } from './stdlib/coroutine.ts';
import { loadLibrary } from './stdlib/load.ts';
import { protectedLibrary } from './stdlib/protected.ts';
import type { LuaFunction, LuaResult, LuaTable, LuaValue } from './value/value.ts';

/**
 * The names of the basic functions in lbaselib.c's order. Redis removes some of them, but all names must be set in the
 * table of globals, because they decide the order of `pairs(_G)`.
 */
const BASICS = (
  'assert collectgarbage dofile error gcinfo getfenv getmetatable loadfile load loadstring next pcall print ' +
  'rawequal rawget rawset select setfenv setmetatable tonumber tostring type unpack xpcall'
).split(' ');
const BASICS_AFTER_VERSION = ['ipairs', 'pairs', 'newproxy'];

/** Memory for parsing, for each byte of the source: at the end 110 bytes are in use, the rest is garbage. */
const PARSED_BYTES = 320;

/** For compiling outside of a run: it uses no fuel, but the heap must have room. */
const FROM_OUTSIDE: ParseOptions = { depth: 0, pay: (bytes) => checkHeapRoom(bytes * PARSED_BYTES) };

/** Converts the RangeError of a full heap to Lua's error. @throws LuaError */
function withinMemory<Result>(compile: () => Result): Result {
  try {
    return compile();
  } catch (thrown) {
    throw isRangeError(thrown) ? new LuaError('not enough memory') : thrown;
  }
}

export class LuaVm {
  readonly #state = new State();
  #environment: CodeEnvironment;
  readonly #threads: Threads;
  /** What builtins can use of the VM. */
  readonly host: Host;
  readonly #patience: number | undefined;
  readonly #loaded = new RecentChunks();
  /** Makes the main function of a chunk that a hook watches (trace/hook.ts); undefined for any other chunk. */
  watch: ((main: Proto) => LuaFunction | undefined) | undefined;

  /**
   * Makes a VM with the basic functions and `coroutine`. Other libraries must be registered.
   * @param patience for tests: how many instructions of a chunk are interpreted before it is compiled
   */
  constructor(patience?: number) {
    this.#patience = patience;
    const runtime = makeRuntime(this.#state);
    this.host = new Host(runtime);
    this.#threads = new Threads(this.#state, runtime.calls);
    const inlined = makeInlinedBuiltins();
    for (const each of Object.values(inlined)) this.host.builtin(each);
    const yieldBuiltin = makeYield(this.host, this.#threads);
    this.#environment = makeCodeEnvironment(runtime, { ...inlined, yield: yieldBuiltin });
    this.globals.set('_G', this.globals);
    this.#registerBasics({
      ...baseLibrary(this.host, inlined),
      ...protectedLibrary(this.host),
      ...loadLibrary(this.host, (source, name) => this.#load(source, name)),
    });
    this.register('coroutine', coroutineLibrary(this.host, this.#threads, yieldBuiltin));
  }

  get globals(): LuaTable {
    return this.#state.globals;
  }

  /**
   * Compiles a chunk, with one character a byte, and returns its main function.
   * @param chunkName `@name`, `=name`, or the source itself
   * @throws LuaError with the compile message
   */
  compile(source: string, chunkName: string): LuaFunction {
    return withinMemory(() => {
      const proto = parse(source, chunkName, FROM_OUTSIDE);
      return this.watch?.(proto) ?? compileChunk(proto, this.#environment).factoryOf(proto)();
    });
  }

  /**
   * The same for a chunk that may run only once: it is interpreted until it has run for some time. Also returns all
   * constant strings, which include the names of the globals that it uses.
   */
  read(source: string, chunkName: string): { body: LuaFunction; strings: ReadonlySet<string> } {
    return withinMemory(() => {
      const proto = parse(source, chunkName, FROM_OUTSIDE);
      return { body: this.#interpret(proto), strings: collectStrings(proto, new Set()) };
    });
  }

  /** Parses a text without preparing it to run. @throws LuaError for a syntax error */
  check(source: string, chunkName: string): void {
    withinMemory(() => parse(source, chunkName, FROM_OUTSIDE));
  }

  #interpret(proto: Proto): LuaFunction {
    const watched =
      this.watch?.(proto) ??
      (this.#environment.probe && compileChunk(proto, this.#environment).factoryOf(proto)());
    return watched ?? this.#chunkOf(proto).body;
  }

  #chunkOf(proto: Proto): InterpretedChunk {
    return new InterpretedChunk(proto, this.host.runtime, this.#environment, this.#patience);
  }

  /** `loadstring`, in a run: it uses fuel. */
  #load(source: string, name: string): LuaFunction {
    const compile = (): Proto =>
      parse(source, name, { depth: this.#state.depth, pay: this.host.chargeCompiling() });
    if (this.watch !== undefined || this.#environment.probe !== undefined) return this.#interpret(compile());
    return this.#loaded.get(source, name, () => this.#chunkOf(compile())).body;
  }

  /**
   * Calls a Lua value from outside.
   * @throws LuaError with its position; anything that is no Lua error, such as an Unwind, as it is
   */
  call(callee: LuaValue, ...args: LuaValue[]): LuaResult {
    return this.callWith(callee, args);
  }

  /** `call` with the arguments in an array. */
  callWith(callee: LuaValue, args: readonly LuaValue[]): LuaResult {
    const state = this.#state;
    const { at, depth, current, nesting } = state;
    state.consStrings.begin();
    state.recorder.begin();
    const outer = enterRecorder(state.recorder);
    try {
      const compiled = typeof callee === 'function' ? callee.compiled : undefined;
      return this.host.runtime.calls.fromOutside(compiled ?? callee, args);
    } catch (thrown) {
      const error = state.leaving(thrown);
      state.depth = depth;
      state.nesting = nesting;
      state.current = current;
      state.at = at;
      throw error;
    } finally {
      enterRecorder(outer);
    }
  }

  /** Begins a call that runs in slices. Until it is over, the VM must not be used for anything else. */
  begin(body: LuaFunction, ...args: LuaValue[]): LuaRun {
    return new LuaRun(this.#state, this.#threads, body, args);
  }

  /** Makes the table of a library, and sets it as a global. */
  register(name: string, members: Library): LuaTable {
    const table = this.host.library(members);
    this.globals.set(name, table);
    return table;
  }

  /** Sets the basic functions in the same order as C, which decides the order of `pairs(_G)`. */
  #registerBasics(members: Library): void {
    for (const name of BASICS) this.globals.set(name, this.host.member(members[name]));
    this.globals.set('_VERSION', 'Lua 5.1');
    for (const name of BASICS_AFTER_VERSION) this.globals.set(name, this.host.member(members[name]));
  }

  /** Sets the members of a library as globals. */
  registerGlobals(members: Library): void {
    for (const name of Object.keys(members)) this.globals.set(name, this.host.member(members[name]));
  }

  /**
   * Makes a global whose value is a table, and returns a fast function to replace it. No globals may be added
   * afterwards.
   */
  globalSetter(name: string): (table: LuaTable) => void {
    const { globals, fixedGlobals } = this.#state;
    const place = fixedGlobals.add(name);
    return (table) => {
      globals.nodes[place] = table;
    };
  }

  /**
   * To be called when the globals will not change any more, except by the functions of `globalSetter`. They must be
   * read-only, and `withGlobals` must not be called. Code that is compiled afterwards is faster.
   */
  fixGlobals(): void {
    this.#state.fixedGlobals.fix();
  }

  /** Runs an action while the globals have the contents of another table, also for existing functions. */
  withGlobals<Result>(others: LuaTable, action: () => Result): Result {
    this.globals.exchange(others);
    try {
      return action();
    } finally {
      this.globals.exchange(others);
    }
  }

  /** The position where Lua code has called the running builtin; undefined if no Lua code did. */
  get position(): LuaPosition | undefined {
    return this.#state.at?.position;
  }

  /** Adds this to all functions that are compiled from now on. */
  addProbe(probe: Probe): void {
    const { probe: other } = this.#environment;
    this.#environment = { ...this.#environment, probe: other === undefined ? probe : bothOf(other, probe) };
  }

  /** How much fuel is left. It decreases with each call and each turn of a loop. */
  get fuel(): number {
    return this.#state.fuel;
  }

  set fuel(units: number) {
    this.#state.fuel = units;
  }

  /**
   * Called when the fuel is used up. Returns more fuel; for a LuaRun, 0 ends the slice. To stop the run, it throws an
   * Unwind, which Lua code cannot catch, and which gets the position. Default: always returns 2^30.
   */
  set onFuel(hook: (() => number) | undefined) {
    this.#state.onFuel = hook ?? (() => FUEL);
  }

  /**
   * Called when the JS stack is full, which happens much earlier than in C. Returns an Unwind to end the run, or
   * undefined for Lua's error "stack overflow", which is the default.
   */
  set onOverflow(hook: () => Unwind | undefined) {
    this.#state.onOverflow = hook;
  }

  /** The values of the variables that a Lua function has captured; not for builtins. */
  capturesOf(fn: LuaFunction): readonly LuaValue[] {
    return this.#state.insidesOf(fn).upvalues.map(({ v }) => v);
  }

  /** Whether a Lua function, or one inside it, assigns to a captured variable; not for builtins. */
  assignsCaptures(fn: LuaFunction): boolean {
    return assignsCaptures(this.#state.insidesOf(fn).unit.proto);
  }

  /** Whether there is a LuaRun that is not over. */
  get isSuspended(): boolean {
    return this.#state.isResumable;
  }

  /** Makes the results of pcall from an error value. Default: false and the value. */
  set pcallFailure(hook: (value: LuaValue) => readonly LuaValue[]) {
    this.#state.pcallFailure = hook;
  }

  /** Compiles a small script, so that the first real one need not wait for the compiler to be loaded. */
  warm(): void {
    this.compile(
      'local t={} for i=1,2 do t[i]=function(...) return i..select("#",...) end end return #t',
      '=warm',
    );
  }
}

function collectStrings({ constants, children }: Proto, into: Set<string>): Set<string> {
  for (const constant of constants) if (typeof constant === 'string') into.add(constant);
  for (const child of children) collectStrings(child, into);
  return into;
}

function assignsCaptures({ code, children }: Proto): boolean {
  return code.some((word) => opOf(word) === OP.SETUPVAL) || children.some(assignsCaptures);
}
