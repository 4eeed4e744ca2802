/**
 * Runs Lua threads: coroutines, and scripts that run in time slices.
 *
 * A thread is a stack of generators, each of which can hold many nested calls. When the nesting gets too deep for the
 * JS stack, the next call is started as a new top-level generator, and the previous one waits for its result. As in Lua
 * 5.1, a coroutine can't yield across `pcall`, a metamethod or an iterator.
 */
import { LuaError } from '../error/error.ts';
import {
  Coroutine,
  FreshStackCall,
  type LuaGenerator,
  type LuaResult,
  type LuaValue,
  resultsAsArray,
} from '../value/value.ts';
import { type CallDispatcher, GeneratorClass } from './call.ts';
import { MAX_GENERATOR_NESTING, type State, TailCall, toReturnedError } from './state.ts';

/**
 * The maximum number of generators in a thread. Each generator holds up to `MAX_GENERATOR_NESTING` calls, so a thread can reach
 * Lua's call limit of 20,000 (LUAI_MAXCALLS).
 */
const MAX_GENERATORS_PER_THREAD = 100;

/** The fuel (units of VM work) that each call of `coroutine.resume` costs. */
const RESUME_FUEL = 30;

/** The result of coroutine.resume. */
export type ResumeResult =
  | { readonly ok: true; readonly values: readonly LuaValue[] }
  | { readonly ok: false; readonly error: LuaError };

/** The VM state to restore when a coroutine yields or ends. */
type SavedThreadState = Pick<State, 'at' | 'depth' | 'current' | 'nesting'>;

/** Returned by `advance` when a time slice ends. */
export const SLICE_ENDED = Symbol('tick');

export class Threads {
  readonly #state: State;
  readonly #calls: CallDispatcher;

  constructor(state: State, calls: CallDispatcher) {
    this.#state = state;
    this.#calls = calls;
  }

  resume(coroutine: Coroutine, args: readonly LuaValue[]): ResumeResult {
    if (coroutine.status !== 'suspended') return notSuspendedError(coroutine);
    const outer = this.#enter(coroutine);
    try {
      this.#state.enterCCallForResume();
      coroutine.resumeCallDepth = this.#state.depth;
      return { ok: true, values: this.advance(coroutine, args) as readonly LuaValue[] };
    } catch (thrown) {
      coroutine.status = 'dead';
      return { ok: false, error: this.#state.toLuaError(thrown) };
    } finally {
      this.#leave(coroutine, outer);
    }
  }

  /** The generator form of `resume`, which can pause while the coroutine runs. */
  *resumeGenerator(coroutine: Coroutine, args: readonly LuaValue[]): Generator<undefined, ResumeResult> {
    if (coroutine.status !== 'suspended') return notSuspendedError(coroutine);
    const outer = this.#enter(coroutine);
    try {
      this.#state.enterCCallForResume();
      coroutine.resumeCallDepth = this.#state.depth;
      let step = this.advance(coroutine, args);
      for (; step === SLICE_ENDED; step = this.advance(coroutine, undefined)) yield;
      return { ok: true, values: step };
    } catch (thrown) {
      coroutine.status = 'dead';
      return { ok: false, error: this.#state.toLuaError(thrown) };
    } finally {
      this.#leave(coroutine, outer);
    }
  }

  /** Whether the running coroutine can yield here. */
  get mayYield(): boolean {
    const { current, depth } = this.#state;
    return current !== undefined && current.resumeCallDepth === depth;
  }

  /** Creates the thread for a sliced run. Lua code doesn't see it as a coroutine. */
  createSlicedThread(body: Coroutine['body']): Coroutine {
    const thread = new Coroutine(body);
    thread.status = 'running';
    this.#state.nesting = 0;
    return thread;
  }

  /** Makes a coroutine the running one. Returns what `#leave` restores. */
  #enter(coroutine: Coroutine): SavedThreadState {
    const state = this.#state;
    const { at, depth, current, nesting } = state;
    state.fuel -= RESUME_FUEL;
    coroutine.status = 'running';
    if (current !== undefined) current.status = 'normal';
    state.current = coroutine;
    state.at = undefined;
    state.nesting = coroutine.generatorNesting;
    return { at, depth, current, nesting };
  }

  #leave(coroutine: Coroutine, { at, depth, current, nesting }: SavedThreadState): void {
    const state = this.#state;
    if (current !== undefined) current.status = 'running';
    coroutine.generatorNesting = state.nesting;
    state.nesting = nesting;
    state.current = current;
    state.depth = depth;
    state.at = at;
  }

  /** Runs a thread until it yields or returns, and returns the values. Returns TICK if the time slice ends first. */
  advance(
    thread: Coroutine,
    values: readonly LuaValue[] | undefined,
  ): readonly LuaValue[] | typeof SLICE_ENDED {
    let send: LuaResult | undefined = values;
    if (!thread.isStarted) {
      thread.isStarted = true;
      send = this.#pushGenerator(thread, this.#calls.beginFunctionCall(thread.body, values ?? []));
    }
    for (;;) {
      const generator = thread.generatorStack.at(-1);
      if (generator === undefined) {
        thread.status = 'dead';
        return resultsAsArray(send);
      }
      let isOver = true;
      try {
        const step = generator.next(send as LuaResult);
        isOver = false;
        send = undefined;
        if (step.done) send = this.#popGenerator(thread, step.value);
        else if (step.value instanceof FreshStackCall)
          send = this.#pushGenerator(thread, step.value.generator);
        else if (step.value === undefined) return SLICE_ENDED;
        else {
          thread.status = 'suspended';
          return step.value;
        }
      } catch (thrown) {
        if (isOver) thread.generatorStack.pop();
        send = this.#propagateError(thread, thrown);
      }
    }
  }

  /**
   * Pushes a call's generator onto the thread. If the call has already finished, returns its result for the waiting
   * generator.
   */
  #pushGenerator(thread: Coroutine, begun: LuaResult | LuaGenerator): LuaResult | undefined {
    let current = begun;
    while (current instanceof TailCall) current = this.#calls.beginTailCallChain(current);
    if (!(current instanceof GeneratorClass)) return current as LuaResult;
    if (thread.generatorStack.length >= MAX_GENERATORS_PER_THREAD)
      throw new LuaError('stack overflow', 'position');
    this.#state.nesting = 0;
    thread.generatorStack.push(current as LuaGenerator);
    return undefined;
  }

  /** Pops the finished top generator. If it ended with a tail call, that call takes its place. */
  #popGenerator(thread: Coroutine, result: LuaResult | LuaGenerator): LuaResult | undefined {
    thread.generatorStack.pop();
    this.#state.nesting = MAX_GENERATOR_NESTING + 1;
    return this.#pushGenerator(thread, result);
  }

  /** Passes an error to the waiting generator. If there is none, the thread fails with it. */
  #propagateError(thread: Coroutine, thrown: unknown): LuaResult {
    const error = this.#state.toLuaError(thrown);
    if (thread.generatorStack.length === 0) throw error;
    this.#state.nesting = MAX_GENERATOR_NESTING + 1;
    return toReturnedError(error, this.#state.at);
  }
}

function notSuspendedError(coroutine: Coroutine): ResumeResult {
  return { ok: false, error: new LuaError(`cannot resume ${coroutine.status} coroutine`) };
}
