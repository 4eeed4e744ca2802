/**
 * Decides which passages of time are worth exploring, from what earlier schedules have shown about the callers' timers.
 *
 * A sleeping caller may wake at any step of another (see latency.ts). A caller may also start so that it wakes together
 * with another.
 */
import type { Actor } from '../runtime/actor.ts';
import type { VirtualTimer } from '../runtime/clock.ts';
import type { Gap } from '../runtime/gap.ts';
import type { RaceRuntime } from '../runtime/race-runtime.ts';
import type { Move, Poll } from './move.ts';
import type { IdleRound } from './polling.ts';

/** How many of each caller's sleeps are lined up with those of the others. */
const MAX_ALIGNED_WAKE_UPS = 3;

export class TimerPolicy {
  hasAbandonedTrailingWork = false;
  readonly #runtime: RaceRuntime;
  /** For each caller, the times since its start at which it wakes when it runs alone. */
  readonly #wakeUpsByCaller = new Map<number, readonly number[]>();
  /** How long after it has returned a caller may still send something, as a debounced write does. */
  #trailingWorkMs = 0;
  #includesTrailingWork = false;
  #hasUnreferencedTrailingWork = false;
  readonly #timeoutDelaysMs = new Set<number>();
  readonly #idleRoundByPosition = new Map<string, IdleRound>();

  constructor(runtime: RaceRuntime) {
    this.#runtime = runtime;
  }

  get hasFoundTrailingWork(): boolean {
    return this.#trailingWorkMs > 0;
  }

  /** Whether schedules continue with the timers of callers that have returned. */
  get exploresTrailingWork(): boolean {
    return this.#includesTrailingWork && this.#trailingWorkMs > 0;
  }

  /**
   * Makes later schedules do so, and returns whether that changes them. They don't at first, because such a timer may
   * delete the evidence of a race, or let it expire.
   */
  includeTrailingWork(): boolean {
    if (this.#includesTrailingWork || this.#trailingWorkMs === 0) return false;
    this.#includesTrailingWork = true;
    return true;
  }

  /** Returns when a timer next wakes an actor. Timers that outlast its work, such as unused timeouts, are ignored. */
  wakesAtMs(actor: Actor): number {
    const atMs = this.#findTimer(actor)?.dueAtMs ?? Number.POSITIVE_INFINITY;
    const endsAtMs = actor.endedAtMs + (this.exploresTrailingWork ? this.#trailingWorkMs : 0);
    const isOver = actor.hasCrashed || (actor.role === 'client' && actor.isFinished && atMs > endsAtMs);
    return isOver ? Number.POSITIVE_INFINITY : atMs;
  }

  /** Schedules only wait for the unreferenced timers that callers leave behind once one of them has sent something. */
  #findTimer(actor: Actor): VirtualTimer | undefined {
    const { clock } = this.#runtime;
    const skipsUnreferenced =
      actor.role === 'client' && actor.callOutcome && !this.#hasUnreferencedTrailingWork;
    return skipsUnreferenced
      ? clock.findNextTimer(actor, (timer) => timer.isReferenced)
      : clock.findWakingTimer(actor);
  }

  /** Records that a caller has sent something now, although it has returned. */
  recordTrailingWork(actor: Actor, isUnreferenced: boolean): void {
    const tailMs = this.#runtime.clock.elapsedMs - actor.endedAtMs;
    const isNew = tailMs > this.#trailingWorkMs || (isUnreferenced && !this.#hasUnreferencedTrailingWork);
    this.#runtime.needsRestart ||= this.#includesTrailingWork && isNew;
    this.#hasUnreferencedTrailingWork ||= isUnreferenced;
    this.#trailingWorkMs = Math.max(this.#trailingWorkMs, tailMs);
  }

  /** Ends all later schedules as soon as the callers have returned. */
  abandonTrailingWork(gap: Gap): void {
    this.#runtime.setAside(gap);
    this.hasAbandonedTrailingWork = true;
    this.#trailingWorkMs = 0;
    this.#runtime.needsRestart = true;
  }

  /** Records that a caller has woken now, while no other one was under way. */
  recordWakeUp({ index, startedAtMs }: Actor): void {
    const known = this.#wakeUpsByCaller.get(index) ?? [];
    const ms = this.#runtime.clock.elapsedMs - startedAtMs;
    if (known.length >= MAX_ALIGNED_WAKE_UPS || known.includes(ms)) return;
    this.#wakeUpsByCaller.set(index, [...known, ms]);
    this.#runtime.needsRestart = true;
  }

  /** Whether two callers sleep for the same times. With jitter, even two calls of one function don't. */
  haveSameWakeUps(one: number, other: number): boolean {
    return String(this.#wakeUpsByCaller.get(one)) === String(this.#wakeUpsByCaller.get(other));
  }

  /** Returns the starts within the next `waitMs` that let `caller` wake at the same time as one of `sleepers`. */
  listAlignedStarts(caller: number, sleepers: readonly Actor[], waitMs: number): readonly Move[] {
    const targets = sleepers.flatMap((actor) => [
      this.wakesAtMs(actor),
      ...(this.#wakeUpsByCaller.get(actor.index) ?? []).map((ms) => actor.startedAtMs + ms),
    ]);
    const { elapsedMs } = this.#runtime.clock;
    const delays = (this.#wakeUpsByCaller.get(caller) ?? []).flatMap((ms) =>
      targets.map((atMs) => atMs - ms - elapsedMs),
    );
    return [...new Set(delays)]
      .filter((afterMs) => afterMs > 0 && afterMs < waitMs)
      .map((afterMs) => ({ kind: 'start', caller, afterMs }));
  }

  /** Returns the timer on which an actor sleeps. The timer of one that waits for something else too is a timeout. */
  findSleep(actor: Actor): VirtualTimer | undefined {
    if (!actor.isIdle || !Number.isFinite(this.wakesAtMs(actor))) return undefined;
    const { clock, locks } = this.#runtime;
    let timer = this.#findTimer(actor);
    if (timer?.isLockTimer && locks.areAtomic) {
      const isSleep = (each: VirtualTimer) =>
        !each.isLockTimer && !each.isAbortTimeout && (each.isReferenced || clock.hasUnreferencedSleeps);
      timer =
        actor.isFinished && !this.exploresTrailingWork ? undefined : clock.findNextTimer(actor, isSleep);
    }
    return timer && this.#timeoutDelaysMs.has(timer.delayMs) ? undefined : timer;
  }

  recordIdleRound(round: IdleRound): void {
    this.#idleRoundByPosition.set(round.position, round);
  }

  /** Returns what a sleeper does if it wakes now, if that is known to change nothing. */
  findIdleRound({ position, changedResources }: Poll): IdleRound | undefined {
    const round = this.#idleRoundByPosition.get(position);
    return round?.resources.some((name) => changedResources.includes(name)) ? undefined : round;
  }

  /** Records that another caller has ended what looked like a sleep, for example by releasing a mutex. */
  recordTimeout({ delayMs }: VirtualTimer): void {
    this.#timeoutDelaysMs.add(delayMs);
    this.#runtime.needsRestart = true;
  }
}
