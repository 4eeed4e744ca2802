/**
 * A call of a Lua function that runs in time slices, so that the event loop can do other work in between. Every
 * function runs in its generator form. The VM must not be used for anything else until the run finishes.
 */
import { RunAbort, swapCurrentRecorder } from './error/error.ts';
import type { State } from './runtime/state.ts';
import { SLICE_ENDED, type Threads } from './runtime/thread.ts';
import type { Coroutine, LuaFunction, LuaValue } from './value/value.ts';

export class LuaRun {
  readonly #state: State;
  readonly #threads: Threads;
  readonly #thread: Coroutine;
  readonly #args: readonly LuaValue[];
  readonly #initialCCallDepth: number;

  constructor(state: State, threads: Threads, body: LuaFunction, args: readonly LuaValue[]) {
    this.#state = state;
    this.#threads = threads;
    this.#args = args;
    this.#initialCCallDepth = state.depth;
    state.consStrings.beginRun();
    state.recorder.beginRun();
    state.isResumable = true;
    state.pendingAbort = undefined;
    state.at = undefined;
    state.enterCCall();
    this.#thread = threads.createSlicedThread(body);
  }

  /**
   * Runs until the VM's `onFuelExhausted` returns 0. Returns the results if the run has finished, otherwise undefined.
   * @throws LuaError if the function fails, or RunAbort if the run was terminated
   */
  runSlice(): readonly LuaValue[] | undefined {
    const outer = swapCurrentRecorder(this.#state.recorder);
    try {
      const args = this.#thread.isStarted ? undefined : this.#args;
      const step = this.#threads.advance(this.#thread, args);
      if (step === SLICE_ENDED) return undefined;
      this.#restoreVmState();
      return step;
    } catch (thrown) {
      const error = this.#state.toOutgoingError(thrown);
      this.#restoreVmState();
      throw error;
    } finally {
      swapCurrentRecorder(outer);
    }
  }

  /** Makes the next step throw a RunAbort with this reason. */
  abort(reason: unknown): void {
    this.#state.pendingAbort = new RunAbort(reason);
  }

  #restoreVmState(): void {
    const state = this.#state;
    state.isResumable = false;
    state.pendingAbort = undefined;
    state.depth = this.#initialCCallDepth;
    state.nesting = 0;
    state.current = undefined;
    state.at = undefined;
  }
}
