/** The virtual clock of one schedule. Only the scheduler advances it. */
import type { Timer } from '../../../base/world.ts';
import type { Actor, Reading } from './actor.ts';

/** The shortest timer delay. Like Node, this clock rounds shorter delays up to one millisecond. */
const MIN_DELAY_MS = 1;

export interface VirtualTimer extends Timer {
  readonly owner: Actor;
  readonly delayMs: number;
  dueAtMs: number;
  callback: () => void;
  /** The scheduler only advances time for an unreferenced timer if its owner has nothing else to wait for. */
  isReferenced: boolean;
  /** An `AbortSignal.timeout` is unreferenced, but can still wake a caller that is waiting for Redis. */
  readonly isAbortTimeout?: boolean;
  readonly isInterval?: boolean;
  /** Set for a timer of a Redis client or of tidelock's locks that no call waits for. */
  isHousekeeping?: boolean;
  /** Set if unrelated code in the process has started the timer while its owner happened to be running. */
  isUnrelated?: boolean;
  /** Set for every timer of tidelock's locks. */
  readonly isLockTimer?: boolean;
  ref(): void;
  unref(): void;
}

export class VirtualClock {
  /** Milliseconds since the start of the schedule. */
  elapsedMs = 0;
  /** Whether callers have been seen to sleep on unreferenced timers. Until then, one that waits may be doing I/O. */
  hasUnreferencedSleeps = false;
  lastFiredTimer: VirtualTimer | undefined;
  /** How far the wall clocks have moved between calls. No timer fires because of it (see same-millisecond.ts). */
  gapMicros = 0;
  /** How far a rerun has moved all clocks that the application and the server read. No timer fires because of it either. */
  shiftMs = 0;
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
    return Math.floor(this.nowMicros / 1000);
  }

  get nowMicros(): number {
    return (this.#startMs + (this.#isFrozen ? 0 : this.elapsedMs) + this.shiftMs) * 1000 + this.gapMicros;
  }

  nowMsFor(actor: Actor): number {
    return this.#startMs + this.monotonicMsFor(actor) + Math.floor(this.gapMicros / 1000);
  }

  monotonicMsFor({ skippedMs }: Actor): number {
    return (this.#isFrozen ? 0 : this.elapsedMs + skippedMs) + this.shiftMs;
  }

  /** Records an actor's clock and random numbers. If `replayed` has a reading for this point, it first sets them to that. */
  takeReading(actor: Actor, name: string, replayed?: readonly Reading[]): void {
    const target = replayed?.[actor.readings.length];
    if (target !== undefined) {
      this.shiftMs += target.elapsedMs - this.monotonicMsFor(actor);
      actor.seekRandom(target.drawCount);
    }
    actor.readings.push({ name, elapsedMs: this.monotonicMsFor(actor), drawCount: actor.drawCount });
  }

  setTimer(owner: Actor, callback: () => void, delayMs: number): VirtualTimer {
    const timer: VirtualTimer = {
      owner,
      delayMs,
      dueAtMs: this.elapsedMs + Math.max(MIN_DELAY_MS, Math.trunc(delayMs)),
      callback,
      isReferenced: true,
      cancel: () => void this.#timers.delete(timer),
      ref: () => void (timer.isReferenced = true),
      unref: () => void (timer.isReferenced = false),
    };
    this.#timers.add(timer);
    return timer;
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
    return this.findNextTimer(actor, (each) => each.isReferenced || (waitsForRedis && !!each.isAbortTimeout));
  }

  /** Returns the next timer, referenced or not. An `AbortSignal.timeout` limits other work, so it is never a sleep. */
  findPossibleSleep(actor: Actor): VirtualTimer | undefined {
    return this.findNextTimer(actor, (timer) => !timer.isAbortTimeout);
  }

  get allTimers(): readonly VirtualTimer[] {
    return [...this.#timers];
  }

  listTimers(actor: Actor): readonly VirtualTimer[] {
    return this.allTimers.filter(({ owner }) => owner === actor);
  }

  findNextTimer(actor: Actor, accepts = (_timer: VirtualTimer) => true): VirtualTimer | undefined {
    return this.#findEarliest((timer) => timer.owner === actor && accepts(timer));
  }

  /** The time at which the next timer of any actor fires. Timers that were `unref`ed are ignored. */
  get nextTimerAtMs(): number {
    const timer = this.#findEarliest(({ isReferenced, owner }) => isReferenced && !owner.hasCrashed);
    return timer?.dueAtMs ?? Number.POSITIVE_INFINITY;
  }

  findDueTimer(untilMs: number, owners?: readonly Actor[]): VirtualTimer | undefined {
    return this.#findEarliest(
      ({ dueAtMs, owner }) => dueAtMs <= untilMs && !owner.hasCrashed && (owners?.includes(owner) ?? true),
    );
  }

  /** Removes and returns the earliest timer (of `owners`, if given) that is due by `untilMs`, and advances the clock to it. */
  takeDueTimer(untilMs: number, owners?: readonly Actor[]): VirtualTimer | undefined {
    const timer = this.findDueTimer(untilMs, owners);
    if (timer === undefined) return undefined;
    timer.cancel();
    this.lastFiredTimer = timer;
    this.elapsedMs = Math.max(this.elapsedMs, timer.dueAtMs);
    return timer;
  }

  #findEarliest(accepts: (timer: VirtualTimer) => boolean): VirtualTimer | undefined {
    let first: VirtualTimer | undefined;
    for (const timer of this.#timers)
      if (!(first && first.dueAtMs <= timer.dueAtMs) && accepts(timer)) first = timer;
    return first;
  }
}
