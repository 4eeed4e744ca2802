/**
 * A call of a Lua function that runs in time slices, so that the event loop can do other work in between. Every
 * function runs in its generator form. The VM must not be used for anything else until the run finishes.
 */
import { enterRecorder, Unwind } from './error/error.ts';
import type { State } from './runtime/state.ts';
import { SLICE_ENDED, type Threads } from './runtime/thread.ts';
import type { Coroutine, LuaFunction, LuaValue } from './value/value.ts';

export class LuaRun {
  readonly #state: State;
  readonly #threads: Threads;
  readonly #thread: Coroutine;
  readonly #args: readonly LuaValue[];
  readonly #depth: number;

  constructor(state: State, threads: Threads, body: LuaFunction, args: readonly LuaValue[]) {
    this.#state = state;
    this.#threads = threads;
    this.#args = args;
    this.#depth = state.depth;
    state.consStrings.begin();
    state.recorder.begin();
    state.isResumable = true;
    state.pendingUnwind = undefined;
    state.at = undefined;
    state.enterCCall();
    this.#thread = threads.begin(body);
  }

  /**
   * Runs until the VM's `onFuel` returns 0. Returns the results if the run has finished, otherwise undefined.
   * @throws LuaError if the function fails, or Unwind if the run was terminated
   */
  step(): readonly LuaValue[] | undefined {
    const outer = enterRecorder(this.#state.recorder);
    try {
      const args = this.#thread.isStarted ? undefined : this.#args;
      const step = this.#threads.advance(this.#thread, args);
      if (step === SLICE_ENDED) return undefined;
      this.#leave();
      return step;
    } catch (thrown) {
      const error = this.#state.toOutgoingError(thrown);
      this.#leave();
      throw error;
    } finally {
      enterRecorder(outer);
    }
  }

  /** Makes the next step throw an Unwind with this reason. */
  end(reason: unknown): void {
    this.#state.pendingUnwind = new Unwind(reason);
  }

  #leave(): void {
    const state = this.#state;
    state.isResumable = false;
    state.pendingUnwind = undefined;
    state.depth = this.#depth;
    state.nesting = 0;
    state.current = undefined;
    state.at = undefined;
  }
}
