/** The virtual clock of one schedule. Only the scheduler advances it. */
import type { Timer } from '../../../base/world.ts';
import type { Actor } from './actor.ts';

/** The shortest timer delay. Like Node, this clock rounds shorter delays up to one millisecond. */
const MIN_DELAY_MS = 1;

export class VirtualTimer implements Timer {
  readonly owner: Actor;
  dueAtMs: number;
  readonly delayMs: number;
  callback: () => void;
  /** The scheduler only advances time for an unreferenced timer if its owner has nothing else to wait for. */
  isReferenced = true;
  /**
   * Whether the timer belongs to an `AbortSignal.timeout`. Such a timer is unreferenced, but it can still fire to wake
   * a caller that is waiting for Redis.
   */
  isAbortTimeout = false;
  readonly #timers: Set<VirtualTimer>;

  constructor(
    timers: Set<VirtualTimer>,
    owner: Actor,
    due: { atMs: number; delayMs: number; callback: () => void },
  ) {
    this.#timers = timers.add(this);
    this.owner = owner;
    this.dueAtMs = due.atMs;
    this.delayMs = due.delayMs;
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
  /** Whether callers have been seen to sleep on unreferenced timers. Until then, one that waits may be doing I/O. */
  hasUnreferencedSleeps = false;
  lastFiredTimer: VirtualTimer | undefined;
  readonly #startMs: number;
  readonly #isFrozen: boolean;
  readonly #timers = new Set<VirtualTimer>();

  /** @param isFrozen whether the clocks that the application reads stand still. Timers still fire */
  constructor(startMs: number, isFrozen = false) {
    this.#startMs = startMs;
    this.#isFrozen = isFrozen;
  }

  /** The time on the server. */
  get nowMs(): number {
    return this.#startMs + (this.#isFrozen ? 0 : this.elapsedMs);
  }

  nowMsFor(actor: Actor): number {
    return this.#startMs + this.monotonicMsFor(actor);
  }

  monotonicMsFor({ skippedMs }: Actor): number {
    return this.#isFrozen ? 0 : this.elapsedMs + skippedMs;
  }

  setTimer(owner: Actor, callback: () => void, delayMs: number): VirtualTimer {
    const atMs = this.elapsedMs + Math.max(MIN_DELAY_MS, Math.trunc(delayMs));
    return new VirtualTimer(this.#timers, owner, { atMs, delayMs, callback });
  }

  /** Returns the time at which a timer will next wake the actor, or Infinity if no timer will. */
  wakesAtMs(actor: Actor): number {
    return this.findWakingTimer(actor)?.dueAtMs ?? Number.POSITIVE_INFINITY;
  }

  findWakingTimer(actor: Actor): VirtualTimer | undefined {
    const waitsForRedis = actor.blockedSteps.size > 0 || actor.isSubscribed;
    // A server's process outlives its requests, so `unref` doesn't stop the timers that a request leaves behind.
    if (actor.callOutcome ? actor.role === 'client' : this.hasUnreferencedSleeps && actor.isIdle)
      return this.findPossibleSleep(actor);
    return this.findNextTimer(
      actor,
      (timer) => timer.isReferenced || (timer.isAbortTimeout && waitsForRedis),
    );
  }

  /** Returns the next timer, referenced or not. An `AbortSignal.timeout` limits other work, so it is never a sleep. */
  findPossibleSleep(actor: Actor): VirtualTimer | undefined {
    return this.findNextTimer(actor, (timer) => !timer.isAbortTimeout);
  }

  listTimers(actor: Actor): readonly VirtualTimer[] {
    return [...this.#timers].filter(({ owner }) => owner === actor);
  }

  findNextTimer(actor: Actor, accepts?: (timer: VirtualTimer) => boolean): VirtualTimer | undefined {
    let first: VirtualTimer | undefined;
    for (const timer of this.#timers)
      if (timer.owner === actor && !(first && first.dueAtMs <= timer.dueAtMs) && (accepts?.(timer) ?? true))
        first = timer;
    return first;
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
    this.lastFiredTimer = first ?? this.lastFiredTimer;
    if (first !== undefined) this.elapsedMs = Math.max(this.elapsedMs, first.dueAtMs);
    return first;
  }
}
