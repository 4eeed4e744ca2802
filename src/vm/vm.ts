/**
 * A Lua 5.1 VM that knows nothing about Redis. The embedder registers the libraries and decides what happens when the
 * fuel runs out. The VM meters its work in units of fuel, so that a script can be stopped or paused. index.ts has a map
 * of the directories.
 */

import { isRangeError } from '../base/error.ts';
import { checkHeapRoom } from '../base/memory/heap.ts';
import type { CompileCache } from '../base/script-call.ts';
import { combineProbes, type Probe } from './code/probe.ts';
import { OP, opOf, type Proto } from './code/proto.ts';
import { compileChunk } from './compile/chunk.ts';
import { LuaError, type LuaPosition, type RunAbort, swapCurrentRecorder } from './error/error.ts';
import { type ParseOptions, parse } from './fengari/parser.ts';
import { InterpretedChunk } from './interpret/chunk.ts';
import { RecentChunks } from './interpret/recent-chunks.ts';
import { LuaRun } from './run.ts';
import type { Library } from './runtime/builtin.ts';
import { type CodeEnvironment, makeCodeEnvironment, makeRuntime } from './runtime/code-environment.ts';
import { Host } from './runtime/host.ts';
import { DEFAULT_FUEL, State } from './runtime/state.ts';
import { Threads } from './runtime/thread.ts';
import { baseLibrary, makeInlinedBuiltins } from './stdlib/base.ts';
import { coroutineLibrary, makeYield } from './stdlib/coroutine.ts';
import { loadLibrary } from './stdlib/load.ts';
import { protectedLibrary } from './stdlib/protected.ts';
import type { LuaFunction, LuaResult, LuaTable, LuaValue } from './value/value.ts';

/**
 * The base library's names, in lbaselib.c's order. Redis removes some of them, but every name must still be inserted
 * into the globals table, because that determines the order of `pairs(_G)`.
 */
const BASE_LIBRARY_NAMES = (
  'assert collectgarbage dofile error gcinfo getfenv getmetatable loadfile load loadstring next pcall print ' +
  'rawequal rawget rawset select setfenv setmetatable tonumber tostring type unpack xpcall'
).split(' ');
const BASE_NAMES_AFTER_VERSION = ['ipairs', 'pairs', 'newproxy'];

/** Memory that parsing allocates per byte of source. About 110 bytes stay live, and the rest is garbage. */
const HEAP_BYTES_PER_SOURCE_BYTE = 320;

/** Options for compiling outside a run: no fuel is charged, but the heap must have room. */
const HOST_PARSE_OPTIONS: ParseOptions = {
  cCallDepth: 0,
  chargeFuel: (bytes) => checkHeapRoom(bytes * HEAP_BYTES_PER_SOURCE_BYTE),
};

/** Runs `compile`, and converts the RangeError from a full heap to Lua's "not enough memory". */
function withMemoryErrors<Result>(compile: () => Result): Result {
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
  /** The VM's interface for builtins. */
  readonly host: Host;
  readonly #compileThreshold: number | undefined;
  readonly #recentChunks = new RecentChunks();
  /**
   * Set by trace/hook.ts. Returns the main function for a chunk that the hook watches, or undefined for any other
   * chunk.
   */
  loadWatchedChunk: ((main: Proto) => LuaFunction | undefined) | undefined;

  /**
   * Creates a VM with the base library and `coroutine`. Add other libraries with `register`.
   * @param compileThreshold for tests: how many instructions of a chunk to interpret before compiling it
   */
  constructor(compileThreshold?: number) {
    this.#compileThreshold = compileThreshold;
    const runtime = makeRuntime(this.#state);
    this.host = new Host(runtime);
    this.#threads = new Threads(this.#state, runtime.calls);
    const inlined = makeInlinedBuiltins();
    for (const each of Object.values(inlined)) this.host.markAsBuiltin(each);
    const yieldBuiltin = makeYield(this.host, this.#threads);
    this.#environment = makeCodeEnvironment(runtime, { ...inlined, yield: yieldBuiltin });
    this.globals.set('_G', this.globals);
    this.#registerBaseLibrary({
      ...baseLibrary(this.host, inlined),
      ...protectedLibrary(this.host),
      ...loadLibrary(this.host, (source, name) => this.#compileForLoadstring(source, name)),
    });
    this.register('coroutine', coroutineLibrary(this.host, this.#threads, yieldBuiltin));
  }

  get globals(): LuaTable {
    return this.#state.globals;
  }

  /**
   * Compiles a chunk, given as a byte string, straight to JS, and returns its main function.
   * @param chunkName `@name`, `=name`, or the source itself
   * @throws LuaError if the chunk doesn't compile
   */
  compile(source: string, chunkName: string): LuaFunction {
    return withMemoryErrors(() => {
      const proto = parse(source, chunkName, HOST_PARSE_OPTIONS);
      return this.loadWatchedChunk?.(proto) ?? compileChunk(proto, this.#environment).factoryOf(proto)();
    });
  }

  /**
   * Like `compile`, for a chunk that may only run once: it is interpreted until it becomes hot. Also returns all its
   * string constants, which include the names of the globals that it uses.
   */
  compileLazily(
    source: string,
    chunkName: string,
    cache?: CompileCache,
  ): { body: LuaFunction; strings: ReadonlySet<string> } {
    return withMemoryErrors(() => {
      const compile = (): Proto => parse(source, chunkName, HOST_PARSE_OPTIONS);
      const proto = cache?.get(`${chunkName.length}:${chunkName}${source}`, compile) ?? compile();
      return { body: this.#createInterpretedClosure(proto), strings: collectStrings(proto, new Set()) };
    });
  }

  /**
   * Checks a chunk's syntax without preparing it to run.
   * @throws LuaError if the chunk doesn't compile
   */
  checkSyntax(source: string, chunkName: string): void {
    withMemoryErrors(() => parse(source, chunkName, HOST_PARSE_OPTIONS));
  }

  #createInterpretedClosure(proto: Proto): LuaFunction {
    const watched =
      this.loadWatchedChunk?.(proto) ??
      (this.#environment.probe && compileChunk(proto, this.#environment).factoryOf(proto)());
    if (watched !== undefined) return watched;
    const chunk = this.#chunkOf(proto);
    if (this.#environment.hasLongLivedClosures) chunk.compileHelpers();
    return chunk.mainClosure;
  }

  #chunkOf(proto: Proto): InterpretedChunk {
    return new InterpretedChunk(proto, this.host.runtime, this.#environment, this.#compileThreshold);
  }

  /** Compiles a chunk for `loadstring`. This happens during a run, so it is charged fuel. */
  #compileForLoadstring(source: string, name: string): LuaFunction {
    const compile = (): Proto =>
      parse(source, name, { cCallDepth: this.#state.depth, chargeFuel: this.host.beginCompileCharge() });
    if (this.loadWatchedChunk !== undefined || this.#environment.probe !== undefined)
      return this.#createInterpretedClosure(compile());
    return this.#recentChunks.get(source, name, () => this.#chunkOf(compile())).mainClosure;
  }

  /**
   * Calls a Lua value from outside the VM.
   * @throws LuaError with its position filled in. Other exceptions, such as a `RunAbort`, pass through unchanged.
   */
  call(callee: LuaValue, ...args: LuaValue[]): LuaResult {
    return this.callWithArray(callee, args);
  }

  /** `call` with the arguments in an array. */
  callWithArray(callee: LuaValue, args: readonly LuaValue[]): LuaResult {
    const state = this.#state;
    const { at, depth, current, nesting } = state;
    state.consStrings.beginRun();
    state.recorder.beginRun();
    const outer = swapCurrentRecorder(state.recorder);
    try {
      const compiled = typeof callee === 'function' ? callee.compiled : undefined;
      return this.host.runtime.calls.fromOutside(compiled ?? callee, args);
    } catch (thrown) {
      const error = state.toOutgoingError(thrown);
      state.depth = depth;
      state.nesting = nesting;
      state.current = current;
      state.at = at;
      throw error;
    } finally {
      swapCurrentRecorder(outer);
    }
  }

  /** Starts a call that runs in time slices. The VM must not be used for anything else until it finishes. */
  beginSlicedRun(body: LuaFunction, ...args: LuaValue[]): LuaRun {
    return new LuaRun(this.#state, this.#threads, body, args);
  }

  /** Builds a library's table and assigns it to a global. */
  register(name: string, members: Library): LuaTable {
    const table = this.host.makeLibraryTable(members);
    this.globals.set(name, table);
    return table;
  }

  /** Registers the base library in C Lua's order, which determines the order of `pairs(_G)`. */
  #registerBaseLibrary(members: Library): void {
    for (const name of BASE_LIBRARY_NAMES) this.globals.set(name, this.host.toLuaMember(members[name]));
    this.globals.set('_VERSION', 'Lua 5.1');
    for (const name of BASE_NAMES_AFTER_VERSION) this.globals.set(name, this.host.toLuaMember(members[name]));
  }

  /** Sets the members of a library as globals. */
  registerGlobals(members: Library): void {
    for (const name of Object.keys(members)) this.globals.set(name, this.host.toLuaMember(members[name]));
  }

  /** Declares a global that holds a table, and returns a fast setter for it. No globals may be added afterwards. */
  declareTableGlobal(name: string): (table: LuaTable) => void {
    const { globals, fixedGlobals } = this.#state;
    const place = fixedGlobals.declareHostGlobal(name);
    return (table) => {
      globals.nodes[place] = table;
    };
  }

  /**
   * Declares that the globals will no longer change, except through `declareTableGlobal`. Code that is compiled after this
   * call runs faster. The globals must be read-only, and `withGlobals` must not be called.
   */
  freezeGlobals(): void {
    this.#state.fixedGlobals.freeze();
  }

  /**
   * Runs `action` with the globals temporarily replaced by the contents of `others`. This affects existing functions
   * too.
   */
  withGlobals<Result>(others: LuaTable, action: () => Result): Result {
    this.globals.swapContents(others);
    try {
      return action();
    } finally {
      this.globals.swapContents(others);
    }
  }

  /** The position of the Lua code that called the running builtin, or undefined if Lua code didn't call it. */
  get position(): LuaPosition | undefined {
    return this.#state.at?.position;
  }

  /** Instruments all functions that are compiled from now on. */
  addProbe(probe: Probe): void {
    const { probe: other } = this.#environment;
    this.#environment = {
      ...this.#environment,
      probe: other === undefined ? probe : combineProbes(other, probe),
    };
  }

  /**
   * Declares that closures outlive the run that creates them, as in a function library. One that the interpreter has created
   * only forwards to its compiled form, so compiled code then calls that form directly, which lets V8 inline it.
   * Helpers aren't interpreted at all (see interpret/helper.ts).
   */
  expectLongLivedClosures(): void {
    this.#environment = { ...this.#environment, hasLongLivedClosures: true };
  }

  /** The remaining fuel. Every call and loop iteration decrements it. */
  get fuel(): number {
    return this.#state.fuel;
  }

  set fuel(units: number) {
    this.#state.fuel = units;
  }

  /**
   * Called when the fuel runs out, and returns more. In a `LuaRun`, returning 0 ends the slice. To stop the run, throw
   * a `RunAbort`: Lua code can't catch it, and the VM fills in its position. The default always returns 2^30.
   */
  set onFuelExhausted(hook: (() => number) | undefined) {
    this.#state.onFuelExhausted = hook ?? (() => DEFAULT_FUEL);
  }

  /**
   * Called when the JS stack overflows, which happens at a much lower depth than in C Lua. Returns a `RunAbort` to end
   * the run, or undefined (the default) to raise Lua's "stack overflow".
   */
  set onStackOverflow(hook: () => RunAbort | undefined) {
    this.#state.onStackOverflow = hook;
  }

  /** The variables that a Lua closure has captured. `fn` must not be a builtin. */
  upvaluesOf(fn: LuaFunction): readonly { readonly v: LuaValue }[] {
    return this.#state.inspectClosure(fn).upvalues;
  }

  /** The bytecode of a Lua closure. `fn` must not be a builtin. */
  protoOf(fn: LuaFunction): Proto {
    return this.#state.inspectClosure(fn).loadedFunction.proto;
  }

  /** Whether a Lua function, or one nested in it, assigns to an upvalue. `fn` must not be a builtin. */
  assignsUpvalues(fn: LuaFunction): boolean {
    return assignsUpvalues(this.protoOf(fn));
  }

  /** Converts an error value to the results of a failed `pcall`. The default returns `false` and the value. */
  set toPcallFailureResults(hook: (value: LuaValue) => readonly LuaValue[]) {
    this.#state.toPcallFailureResults = hook;
  }
}

function collectStrings({ constants, children }: Proto, into: Set<string>): Set<string> {
  for (const constant of constants) if (typeof constant === 'string') into.add(constant);
  for (const child of children) collectStrings(child, into);
  return into;
}

function assignsUpvalues({ code, children }: Proto): boolean {
  return code.some((word) => opOf(word) === OP.SETUPVAL) || children.some(assignsUpvalues);
}
