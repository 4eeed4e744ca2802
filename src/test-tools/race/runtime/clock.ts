/** The virtual clock of one schedule. Only the scheduler advances it. */
import type { Timer } from '../../../base/world.ts';
import type { Actor } from './actor.ts';

/** The shortest timer delay. Like Node, this clock rounds shorter delays up to one millisecond. */
const MIN_DELAY_MS = 1;

export class VirtualTimer implements Timer {
  readonly owner: Actor;
  readonly dueAtMs: number;
  readonly callback: () => void;
  /** The scheduler never advances time just to fire an unreferenced timer. */
  isReferenced = true;
  /**
   * Whether the timer belongs to an `AbortSignal.timeout`. Such a timer is unreferenced, but it can still fire to wake
   * a caller that is waiting for Redis.
   */
  isAbortTimeout = false;
  readonly #timers: Set<VirtualTimer>;

  constructor(timers: Set<VirtualTimer>, owner: Actor, due: { atMs: number; callback: () => void }) {
    this.#timers = timers.add(this);
    this.owner = owner;
    this.dueAtMs = due.atMs;
    this.callback = due.callback;
  }

  cancel(): void {
    this.#timers.delete(this);
  }

  ref(): void {
    this.isReferenced = true;
  }

  unref(): void {
    this.isReferenced = false;
  }
}

export class VirtualClock {
  /** Milliseconds since the start of the schedule. */
  elapsedMs = 0;
  readonly #startMs: number;
  readonly #isFrozen: boolean;
  readonly #timers = new Set<VirtualTimer>();

  /** @param isFrozen whether the wall clock stays at `startMs`. Timers still fire */
  constructor(startMs: number, isFrozen = false) {
    this.#startMs = startMs;
    this.#isFrozen = isFrozen;
  }

  get nowMs(): number {
    return this.#isFrozen ? this.#startMs : this.#startMs + this.elapsedMs;
  }

  setTimer(owner: Actor, callback: () => void, delayMs: number): VirtualTimer {
    const atMs = this.elapsedMs + Math.max(MIN_DELAY_MS, Math.trunc(delayMs));
    return new VirtualTimer(this.#timers, owner, { atMs, callback });
  }

  /** Returns the time at which a timer will next wake the actor, or Infinity if no timer will. */
  wakesAtMs(actor: Actor): number {
    const waitsForRedis = actor.blockedSteps.size > 0 || actor.isSubscribed;
    let atMs = Number.POSITIVE_INFINITY;
    for (const timer of this.#timers)
      if (timer.owner === actor && (timer.isReferenced || (timer.isAbortTimeout && waitsForRedis)))
        atMs = Math.min(atMs, timer.dueAtMs);
    return atMs;
  }

  /** The time at which the next timer of any actor fires. Timers that were `unref`ed are ignored. */
  get nextTimerAtMs(): number {
    const timers = [...this.#timers].filter(({ isReferenced, owner }) => isReferenced && !owner.hasCrashed);
    return Math.min(...timers.map(({ dueAtMs }) => dueAtMs));
  }

  hasTimerDueBy(untilMs: number): boolean {
    return [...this.#timers].some(({ dueAtMs, owner }) => dueAtMs <= untilMs && !owner.hasCrashed);
  }

  /**
   * Removes and returns the earliest timer that is due by `untilMs`, and advances the clock to that timer's due time.
   * @param owners limits this to the timers of some actors
   */
  takeDueTimer(untilMs: number, owners?: readonly Actor[]): VirtualTimer | undefined {
    let first: VirtualTimer | undefined;
    for (const timer of this.#timers)
      if (
        timer.dueAtMs <= untilMs &&
        !timer.owner.hasCrashed &&
        timer.dueAtMs < (first?.dueAtMs ?? untilMs + 1)
      )
        if (owners?.includes(timer.owner) ?? true) first = timer;
    first?.cancel();
    if (first !== undefined) this.elapsedMs = Math.max(this.elapsedMs, first.dueAtMs);
    return first;
  }
}
