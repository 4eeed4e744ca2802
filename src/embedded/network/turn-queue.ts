/**
 * Schedules the in-process connections of one engine, in the order in which they became ready.
 *
 * Running them on `process.nextTick` is fast, but a loop of awaited commands would never let timers or I/O run. So ticks are
 * only used until the clock moves on by a millisecond, the resolution of timers. After that, work waits for the event loop.
 */
import { nextTick, realDateNow, realSetImmediate } from '../../base/event-loop.ts';

/**
 * The maximum number of `process.nextTick` runs between two event loop turns. It guarantees that timers and I/O run
 * even if the clock is frozen.
 */
const MAX_TICKS_PER_TURN = 1_024;

export interface Runnable {
  run(): void;
}

export class TurnQueue {
  /** The first ready connection. Usually it is the only one, so no array is needed. */
  #firstReady: Runnable | undefined;
  #otherReady: Runnable[] = [];
  /**
   * The number of times that `process.nextTick` may still be used before the next event loop turn, or -1 if no turn is
   * scheduled.
   */
  #remainingNextTicks = -1;
  #turnScheduledAtMs = 0;

  add(runnable: Runnable): void {
    if (this.#firstReady !== undefined) {
      this.#otherReady.push(runnable);
      return;
    }
    this.#firstReady = runnable;
    if (this.#remainingNextTicks < 0) this.#scheduleTurn();
    else if (this.#remainingNextTicks === 0 || realDateNow() !== this.#turnScheduledAtMs) return;
    this.#remainingNextTicks--;
    nextTick(this.#runReady);
  }

  /**
   * Schedules a callback for the next event loop turn. That callback also runs any queued work whose `process.nextTick`
   * callback was intercepted by fake timers.
   */
  #scheduleTurn(): void {
    this.#remainingNextTicks = MAX_TICKS_PER_TURN;
    this.#turnScheduledAtMs = realDateNow();
    realSetImmediate(this.#onTurn);
  }

  readonly #onTurn = (): void => {
    this.#remainingNextTicks = -1;
    if (this.#firstReady === undefined) return;
    // Schedule the next event loop turn before sending the replies. This starts the one millisecond during which
    // `process.nextTick` may be used, so the time that callers spend handling the replies counts towards it.
    this.#scheduleTurn();
    this.#runReady();
  };

  readonly #runReady = (): void => {
    const first = this.#firstReady;
    this.#firstReady = undefined;
    if (this.#otherReady.length === 0) first?.run();
    else this.#runEach([first, ...this.#otherReady.splice(0)]);
  };

  #runEach(ready: readonly (Runnable | undefined)[]): void {
    let done = 0;
    try {
      while (done < ready.length) ready[done++]?.run();
    } finally {
      // A listener that throws must not stall the other connections.
      while (done < ready.length) this.add(ready[done++]!);
    }
  }
}
