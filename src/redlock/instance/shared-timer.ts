/**
 * One timer for all timeouts of a quorum. Most requests are answered long before they time out, so no timer is set or
 * cleared per request. Instead, while anything is waiting, the timer fires periodically and checks what is due.
 */
import type { Timer, World } from '../../base/world.ts';

const KEEPS_ALIVE = { keepsAlive: true };
/** How early a timer may fire, as measured by the monotonic clock. */
export const TIMER_GRAIN_MS = 1;
/**
 * The longest time between two checks. The timer isn't cancelled when nothing waits any more, so it can keep the
 * process alive for up to this long.
 */
const LONGEST_SLEEP_MS = 20;
/**
 * If the timer fires later than this, the process was busy, and replies may be waiting unread, because the event loop
 * runs timers before I/O. The check is then deferred until they have been read.
 */
const BUSY_MS = 1;

/** An operation with a timeout. */
export interface Timed {
  /** When the timeout expires, on the monotonic clock. */
  readonly dueAtMs: number;
  /** Called once, when the timeout expires. */
  onDue(): void;
  /** Cancels the operation because the Redlock is closing. */
  cancel?(): void;
}

export class SharedTimer {
  /** Set by `fireAll`. From then on, operations must not extend their timeouts. */
  isClosing = false;
  readonly #world: World;
  readonly #waiting = new Set<Timed>();
  #timer: Timer | undefined;
  /** When the timer fires; infinite if it is not set. */
  #wakesAtMs = Number.POSITIVE_INFINITY;

  constructor(world: World) {
    this.#world = world;
  }

  /** Schedules `timed`, and keeps the process alive until it is due. */
  add(timed: Timed): void {
    this.#waiting.add(timed);
    if (timed.dueAtMs < this.#wakesAtMs) this.#wakeAt(timed.dueAtMs);
  }

  delete(timed: Timed): void {
    this.#waiting.delete(timed);
  }

  /** Cancels all operations that support it. */
  cancelAll(): void {
    for (const timed of [...this.#waiting]) timed.cancel?.();
  }

  /** Times out all waiting operations now. */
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
    // Stops `add` from setting a timer until the check has finished.
    this.#wakesAtMs = Number.NEGATIVE_INFINITY;
    if (isBusy) this.#world.defer(() => this.#look());
    else this.#look();
  }

  #look(): void {
    try {
      this.#fireDue(this.#world.monotonicMs() + TIMER_GRAIN_MS);
    } finally {
      // Reschedule even if a user's listener has thrown, or no timeout would ever fire again.
      this.#wakeForNext();
    }
  }

  #fireDue(nowMs: number): void {
    // An operation that adds itself again must wait for the next check. Otherwise this loop would never end under a
    // manual clock.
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
