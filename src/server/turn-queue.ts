/**
 * Schedules the in-process connections of one engine, in the order in which they became ready.
 *
 * Running them on `process.nextTick` is fast, but a loop of awaited commands would never let timers or I/O run. So ticks are
 * only used until the clock moves on by a millisecond, the resolution of timers. After that, work waits for the event loop.
 */
import { dateNow, nextTick, nextTurn } from '../base/event-loop.ts';

/** Bounds the ticks between two turns of the event loop even if the clock is frozen. */
const MAX_TICKS = 1_024;

export interface Runnable {
  run(): void;
}

export class TurnQueue {
  #ready: Runnable[] = [];
  /** The ticks that are left before the next turn, or -1 if no turn is scheduled. */
  #ticksLeft = -1;
  #turnScheduledAtMs = 0;

  add(runnable: Runnable): void {
    if (this.#ready.push(runnable) > 1) return;
    if (this.#ticksLeft < 0) this.#scheduleTurn();
    else if (this.#ticksLeft === 0 || dateNow() !== this.#turnScheduledAtMs) return;
    this.#ticksLeft--;
    nextTick(this.#runReady);
  }

  /** The turn also runs any work whose tick is held back by fake timers. */
  #scheduleTurn(): void {
    this.#ticksLeft = MAX_TICKS;
    this.#turnScheduledAtMs = dateNow();
    nextTurn(this.#onTurn);
  }

  readonly #onTurn = (): void => {
    this.#ticksLeft = -1;
    if (this.#ready.length === 0) return;
    // Scheduled before the replies go out, so that the time that callers spend on them is measured.
    this.#scheduleTurn();
    this.#runReady();
  };

  readonly #runReady = (): void => {
    const ready = this.#ready;
    this.#ready = [];
    let done = 0;
    try {
      while (done < ready.length) ready[done++]?.run();
    } finally {
      // A listener that throws must not stall the other connections.
      while (done < ready.length) this.add(ready[done++] as Runnable);
    }
  };
}
