/**
 * One timer for all time-outs of a quorum. Most requests are answered long before, so nothing is set or cleared for
 * them: as long as anything waits, the timer wakes from time to time and looks what is due.
 */
import type { Timer, World } from '../../base/world.ts';

const KEEPS_ALIVE = { keepsAlive: true };
/** How much too early a timer may fire, according to the clock that is read here. */
export const TIMER_GRAIN_MS = 1;
/**
 * The longest time between two looks. A timer that nothing waits for any more is not cancelled, and keeps the process
 * running for as long as this at most.
 */
const LONGEST_SLEEP_MS = 20;
/**
 * If the timer fires later than this, the process was busy, and answers may have arrived that were not read yet. They are
 * read first: an event loop runs its timers before it reads.
 */
const BUSY_MS = 1;

/** Something that has a limited time. */
export interface Timed {
  /** When its time is over, by the monotonic clock. */
  readonly dueAtMs: number;
  /** Called once, when its time is over. */
  onDue(): void;
  /** Ends it because the locks are closed, if that is possible. */
  cancel?(): void;
}

export class SharedTimer {
  /** Set by `fireAll`: nothing may wait any longer. */
  isClosing = false;
  readonly #world: World;
  readonly #waiting = new Set<Timed>();
  #timer: Timer | undefined;
  /** When the timer fires; infinite if it is not set. */
  #wakesAtMs = Number.POSITIVE_INFINITY;

  constructor(world: World) {
    this.#world = world;
  }

  /** Waits for the time of `timed`, and keeps the process running until then. */
  add(timed: Timed): void {
    this.#waiting.add(timed);
    if (timed.dueAtMs < this.#wakesAtMs) this.#wakeAt(timed.dueAtMs);
  }

  delete(timed: Timed): void {
    this.#waiting.delete(timed);
  }

  /** Cancels what can be cancelled. */
  cancelAll(): void {
    for (const timed of [...this.#waiting]) timed.cancel?.();
  }

  /** The time of everything that waits is over now. */
  fireAll(): void {
    this.isClosing = true;
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const timed of waiting) timed.onDue();
  }

  /** Stops the timer if nothing waits for it. */
  rest(): void {
    if (this.#waiting.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#wakesAtMs = Number.POSITIVE_INFINITY;
  }

  #wakeAt(atMs: number): void {
    const nowMs = this.#world.monotonicMs();
    this.#timer?.cancel();
    this.#wakesAtMs = Math.min(atMs, nowMs + LONGEST_SLEEP_MS);
    this.#timer = this.#world.setTimer(() => this.#wake(), Math.max(0, this.#wakesAtMs - nowMs), KEEPS_ALIVE);
  }

  #wake(): void {
    this.#timer = undefined;
    const isBusy = this.#world.monotonicMs() > this.#wakesAtMs + BUSY_MS;
    // Until everything is looked at, no earlier time is set.
    this.#wakesAtMs = Number.NEGATIVE_INFINITY;
    if (isBusy) this.#world.defer(() => this.#look());
    else this.#look();
  }

  #look(): void {
    try {
      this.#fireDue(this.#world.monotonicMs() + TIMER_GRAIN_MS);
    } finally {
      // Also if the listener of a user has thrown: nobody else would ever be called again.
      this.#wakeForNext();
    }
  }

  #fireDue(nowMs: number): void {
    // Something that adds itself again waits for the next turn. Under a manual clock, this loop would never end otherwise.
    const fired = new Set<Timed>();
    for (const timed of this.#waiting) {
      if (timed.dueAtMs > nowMs || fired.has(timed)) continue;
      fired.add(timed);
      this.#waiting.delete(timed);
      timed.onDue();
    }
  }

  #wakeForNext(): void {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { dueAtMs } of this.#waiting) nextMs = Math.min(nextMs, dueAtMs);
    this.#wakesAtMs = Number.POSITIVE_INFINITY;
    if (nextMs < Number.POSITIVE_INFINITY) this.#wakeAt(nextMs);
  }
}
