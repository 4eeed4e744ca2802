/**
 * Knows whether a grace period or an outage keeps a quorum from granting locks, why, and until when. All calls, names and hash
 * slots share that state, and wait for it in one loop, so thousands of calls cost no more requests than one.
 *
 * A pause also leaves a *backlog*. A first-come, first-served queue that stops for a time delays no call by more than that time,
 * and if its lock is at most 80% busy, it is back to normal after four times as long. The queue may form at any name, such as a
 * semaphore inside the locks that were held up, so the backlog applies to all of them.
 */

import type { Timer } from '../../../base/world.ts';
import { blocksQuorum } from '../core/quorum.ts';
import type { Verdict } from '../error.ts';
import { graceLeftMs } from '../failure/advice.ts';
import { ageVerdicts } from '../failure/verdict.ts';
import type { ResourceKeys } from '../message/key.ts';
import type { Cancellation } from '../scheduling/cancellation.ts';
import { sleep, type Waker } from '../scheduling/sleep.ts';
import { toVerdicts } from '../voting/ask-quorum.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import { explainPrecaution, isPrecaution, logPause, logResumption } from './pause-log.ts';
import { findPauseLimitMs, PAUSE_POLICIES } from './pause-policy.ts';
import { MAX_POLL_INTERVAL_MS } from './retry.ts';

const DRAIN_TO_PAUSE_RATIO = 4;
/** A grace period is polled at most this often, to notice an operator who ends it. */
const MIN_GRACE_POLL_INTERVAL_MS = 100;
/** Waiting calls report a pause with each poll, so a longer silence means that no call is waiting. */
const MAX_REPORT_GAP_MS = 2 * MAX_POLL_INTERVAL_MS;
/** An outage is announced once calls have failed this far apart. A reconnect or a blocked event loop fails them all at once. */
export const MIN_OUTAGE_MS = 1_000;
/** On a cluster, an outage is taken to be over if no call has met it for this long, while other hash slots answer. */
const MAX_UNSEEN_OUTAGE_MS = 60_000;

/** One pause. All times are on the monotonic clock. */
interface Period {
  /** When it began to hold up this quorum's calls. */
  sinceMs: number;
  /**
   * For how long it had held up other processes by then, as far as the length of a grace period shows. It is negative if a
   * part of the pause has already left its backlog.
   */
  earlierMs: number;
  readonly firstSeenAtMs: number;
  /** The end of the grace period, or else when a call was last held up. */
  untilMs: number;
  /** The end of the grace period, if calls with the default `waitMs` wait it out. */
  waitedOutAtMs: number;
  /** The backlog that an earlier pause had left when this one began. */
  carriedMs: number;
  /** The resources of the first call that was held up. */
  readonly resources: readonly string[];
  /** The restart records of all such calls. A cluster has one for each hash slot. */
  readonly records: Set<string>;
  /** The replies that were last announced. */
  announced?: { readonly verdicts: readonly Verdict[]; readonly atMs: number; readonly isGrace: boolean };
  isLogged?: true;
}

export interface PausedCall {
  readonly resources: readonly string[];
  readonly keys: readonly ResourceKeys[];
  readonly options: { readonly skipGracePeriod: boolean };
}

export interface WaitLimits {
  readonly cancellation: Cancellation;
  remainingWaitMs(): number;
}

export class Pause implements Waker {
  readonly #context: QuorumContext;
  readonly #wakers = new Set<() => void>();
  #current: Period | undefined;
  #backlog = { lengthMs: 0, drainedAtMs: Number.NEGATIVE_INFINITY };
  #endedPausesMs = 0;
  #polledAtMs = Number.NEGATIVE_INFINITY;
  #settleTimer: Timer | undefined;

  constructor(context: QuorumContext) {
    this.#context = context;
  }

  /** The total time for which calls have been held up. */
  get pausedMs(): number {
    const period = this.#current;
    const currentMs = period?.announced ? Math.min(this.#nowMs(), period.untilMs) - period.sinceMs : 0;
    return Math.round(this.#endedPausesMs + currentMs);
  }

  /** Returns the length of the pause whose backlog may delay a call that was made at this time, or 0. */
  findBacklogMs(calledAtMs: number): number {
    return calledAtMs < this.#backlog.drainedAtMs ? this.#backlog.lengthMs : 0;
  }

  /** Returns how much longer than the default `waitMs` a call waits. */
  findExtraWaitMs({ options }: PausedCall, calledAtMs: number): number {
    const period = options.skipGracePeriod ? undefined : this.#current;
    const graceMs = Math.min((period?.waitedOutAtMs ?? calledAtMs) - calledAtMs, this.#maxExtraWaitMs);
    return Math.max(graceMs, this.findBacklogMs(calledAtMs));
  }

  /** Returns the replies that show a pause on some of a cluster's shards, if calls are still meeting it. */
  findPausedShards(): readonly Verdict[] | undefined {
    const [period, nowMs] = [this.#current, this.#nowMs()];
    if (!this.#isSharded || !period?.announced || nowMs > period.untilMs + MAX_REPORT_GAP_MS)
      return undefined;
    return ageVerdicts(period.announced.verdicts, nowMs - period.announced.atMs);
  }

  /**
   * Resolves once `findDelayMs` returns 0, or the call's wait is over. It is asked again after the delay that it returns, and
   * when a client reconnects. Not every client reports that it has been closed, so that is also done at least once a second.
   */
  async wait(call: WaitLimits, findDelayMs: () => number): Promise<void> {
    while (call.remainingWaitMs() > 0 && !call.cancellation.isCancelled) {
      const delayMs = Math.min(findDelayMs(), call.remainingWaitMs(), MAX_POLL_INTERVAL_MS);
      if (delayMs <= 0) return;
      await sleep(this.#context.settings.world, delayMs, call.cancellation, this);
    }
  }

  /** Lets calls take turns to poll until the grace period ends. Each hash slot has its own, so on a cluster all of them poll. */
  untilTurnToPoll(call: WaitLimits): Promise<void> {
    return this.wait(call, () => {
      const [period, nowMs] = [this.#current, this.#nowMs()];
      if (period === undefined || this.#isSharded) return 0;
      if (nowMs - this.#polledAtMs < MIN_GRACE_POLL_INTERVAL_MS) return period.untilMs - nowMs;
      this.#polledAtMs = nowMs;
      return 0;
    });
  }

  wakeAll(): void {
    for (const wake of [...this.#wakers]) wake();
  }

  onWake(wake: () => void): () => void {
    this.#wakers.add(wake);
    return () => void this.#wakers.delete(wake);
  }

  /** Records the replies to a call that too few servers could answer. */
  recordOutage(
    call: Omit<PausedCall, 'options'>,
    verdicts: readonly Verdict[],
    askedAtMs = this.#nowMs(),
  ): void {
    const [nowMs, leftMs] = [this.#nowMs(), graceLeftMs(verdicts, this.#context.quorum)];
    this.#skipIdleTime(askedAtMs, leftMs > 0);
    const period = (this.#current ??= {
      ...{ sinceMs: askedAtMs, earlierMs: 0, firstSeenAtMs: nowMs, untilMs: nowMs, waitedOutAtMs: askedAtMs },
      ...{ carriedMs: this.findBacklogMs(askedAtMs), resources: call.resources, records: new Set() },
    });
    period.records.add(this.#findRecord(call));
    this.#settleTimer?.cancel();
    this.#settleTimer = undefined;
    if (leftMs > 0) this.#recordGrace(period, verdicts, leftMs);
    else {
      period.untilMs = Math.max(period.untilMs, nowMs);
      if (!period.announced && nowMs - period.firstSeenAtMs >= MIN_OUTAGE_MS)
        this.#announce(period, verdicts, 0);
    }
  }

  /**
   * Records an outage if a quorum has stalled. Requests to a frozen server, or in a client that hides its reconnects, only fail after
   * many seconds, or never.
   */
  recordSilence(sender: QuorumContext, keys: readonly ResourceKeys[], askedAtMs: number): void {
    const failures = sender.batchers.map((batcher) =>
      batcher.health.isStalledFor(batcher.restartRecordKeyFor(keys[0]!.lock))
        ? ({ kind: 'timed-out', afterMs: Math.round(this.#nowMs() - askedAtMs) } as const)
        : undefined,
    );
    if (!blocksQuorum(sender.quorum, failures.filter(Boolean).length)) return;
    this.recordOutage(
      { resources: keys.map(({ resource }) => resource), keys },
      toVerdicts(sender, failures),
      askedAtMs,
    );
  }

  /** Records that Redis has answered a call as usual. */
  recordAnswer(call: PausedCall): void {
    const period = this.#current;
    if (period === undefined || this.#settleTimer !== undefined) return;
    const { world, host } = this.#context.settings;
    const [nowMs, wallMs] = [this.#nowMs(), world.nowMs()];
    const isGrace = period.announced?.isGrace === true;
    if (call.options.skipGracePeriod && isGrace && nowMs < period.untilMs) return;
    const isOver =
      !this.#isSharded ||
      nowMs >= period.untilMs + (isGrace ? 0 : MAX_UNSEEN_OUTAGE_MS) ||
      period.records.has(this.#findRecord(call));
    if (!isOver) return;
    this.#startBacklog(period, nowMs);
    // Another shard may be paused too, and its waiting calls will say so with their next poll.
    if (this.#isSharded)
      this.#settleTimer = host.setWatchdog(() => this.#end(period, nowMs, wallMs), MAX_REPORT_GAP_MS);
    else this.#end(period, nowMs, wallMs);
  }

  #recordGrace(period: Period, verdicts: readonly Verdict[], leftMs: number): void {
    const [context, nowMs] = [this.#context, this.#nowMs()];
    const { graceMs, overlapMs } = context.restartPolicy;
    const endsAtMs = nowMs + leftMs;
    if (!period.announced?.isGrace) {
      // Calls that skip the grace period go on now, behind the backlog of the outage before it.
      if (period.announced) this.#startBacklog(period, nowMs);
      this.#announce(period, verdicts, leftMs);
    }
    explainPrecaution(verdicts, context);
    period.untilMs = this.#isSharded ? Math.max(period.untilMs, endsAtMs) : endsAtMs;
    if (leftMs > findPauseLimitMs(PAUSE_POLICIES.default, verdicts, context)) return;
    const isFailover = verdicts.some((each) => each.kind === 'quarantined' && each.why === 'promoted');
    const beganAtMs = endsAtMs - graceMs - (isFailover ? overlapMs : 0);
    period.earlierMs = Math.max(period.earlierMs, period.sinceMs - beganAtMs);
    period.waitedOutAtMs = endsAtMs;
  }

  /** Nobody knows what has happened while no call asked, so that time doesn't count. A new grace period is a new pause. */
  #skipIdleTime(nowMs: number, isInGrace: boolean): void {
    const period = this.#current;
    if (period === undefined || nowMs <= period.untilMs + MAX_REPORT_GAP_MS) return;
    this.#startBacklog(period, nowMs);
    if (period.announced?.isGrace && isInGrace) this.#end(period, period.untilMs, undefined);
    else {
      // The backlog of the time so far has been draining meanwhile, and must not start again.
      period.carriedMs = this.findBacklogMs(nowMs);
      period.earlierMs = period.sinceMs - period.untilMs;
      period.sinceMs += nowMs - period.untilMs;
    }
  }

  #announce(period: Period, verdicts: readonly Verdict[], leftMs: number): void {
    const { reporter } = this.#context;
    const { resources, announced } = period;
    period.announced = { verdicts, atMs: this.#nowMs(), isGrace: leftMs > 0 };
    if (announced === undefined)
      reporter.pauses.report(() => ({
        kind: 'pause',
        resources,
        remainingMs: leftMs || undefined,
        verdicts,
      }));
    // The first lock on a new server only gets the explanation of its precaution.
    if (reporter.grants.count === 0 && !period.isLogged && leftMs > 0 && isPrecaution(verdicts)) return;
    period.isLogged = true;
    logPause(verdicts, leftMs, this.#context);
  }

  #startBacklog(period: Period, nowMs: number): void {
    const endedAtMs = Math.min(nowMs, period.untilMs);
    const pausedMs = period.earlierMs + endedAtMs - period.sinceMs;
    const lengthMs = Math.min(period.carriedMs + pausedMs, this.#maxExtraWaitMs);
    // A single failed request must not renew an earlier backlog, or frequent ones would keep it for ever.
    const drainsFromMs = Math.max(endedAtMs, this.#backlog.drainedAtMs);
    const drainMs = DRAIN_TO_PAUSE_RATIO * lengthMs;
    const drainedAtMs = Math.min(drainsFromMs + DRAIN_TO_PAUSE_RATIO * pausedMs, endedAtMs + drainMs);
    this.#backlog = { lengthMs, drainedAtMs };
  }

  /** @param wallMs the time for the log, or undefined if calls are held up again already */
  #end(period: Period, atMs: number, wallMs: number | undefined): void {
    const { resources, sinceMs, untilMs } = period;
    this.#current = this.#settleTimer = undefined;
    if (!period.announced) return;
    // An idle process only learns later that the pause is over.
    const pausedMs = Math.min(atMs, untilMs + MAX_REPORT_GAP_MS) - sinceMs;
    this.#endedPausesMs += pausedMs;
    this.#context.reporter.resumptions.report(() => ({ kind: 'resume', resources, pausedMs }));
    if (period.isLogged && wallMs !== undefined) logResumption(wallMs, this.#context);
  }

  get #maxExtraWaitMs(): number {
    return PAUSE_POLICIES.default.maxMs + this.#context.restartPolicy.graceMs;
  }

  get #isSharded(): boolean {
    return this.#context.batchers.some(({ isSharded }) => isSharded);
  }

  #findRecord({ keys }: Pick<PausedCall, 'keys'>): string {
    const { batchers } = this.#context;
    return (batchers.find(({ isSharded }) => isSharded) ?? batchers[0]!).restartRecordKeyFor(keys[0]!.lock);
  }

  #nowMs(): number {
    return this.#context.settings.world.monotonicMs();
  }
}
