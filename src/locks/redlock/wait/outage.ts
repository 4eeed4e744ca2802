/**
 * Lets callers wait through an outage together, so that thousands of them cost no more requests than one. They send
 * nothing while the clients are reconnecting, and take turns to poll during the grace period that follows.
 */

import type { Verdict } from '../error.ts';
import { graceLeftMs, pauseLeftMs } from '../failure/advice.ts';
import type { Cancellation } from '../scheduling/cancellation.ts';
import { sleep, type Waker } from '../scheduling/sleep.ts';
import { areClientsReconnecting, type QuorumContext } from '../voting/quorum-context.ts';
import { MAX_POLL_INTERVAL_MS } from './retry.ts';

type Collaborators = Pick<QuorumContext, 'settings' | 'quorum' | 'batchers'>;

/** A grace period is polled at most this often, to notice an operator who ends it. */
const MIN_GRACE_POLL_INTERVAL_MS = 100;

/** An outage is reported after this long. A call with the default `waitMs` has thrown by then. */
const LONG_OUTAGE_MS = 10_000;
/** The same for a grace period. With default options, a failover and its grace period take less. */
const LONG_GRACE_PERIOD_MS = 40_000;

/** The limits of one caller's wait. */
export interface WaitLimits {
  readonly cancellation: Cancellation;
  remainingWaitMs(): number;
}

export class Outage implements Waker {
  readonly #context: Collaborators;
  readonly #wakers = new Set<() => void>();
  #graceEndsAtMs = Number.NEGATIVE_INFINITY;
  #gracePolledAtMs = Number.NEGATIVE_INFINITY;
  /** When a call was last seen waiting in an outage that has been reported. */
  #reportedUntilMs: number | undefined;

  constructor(context: Collaborators) {
    this.#context = context;
  }

  /** Resolves when enough clients are connected for a quorum, or the caller's wait is over. */
  async untilReconnected(limits: WaitLimits, onPoll?: () => void): Promise<void> {
    const { cancellation } = limits;
    // Not every client reports that it has been closed, so check from time to time.
    while (
      areClientsReconnecting(this.#context) &&
      limits.remainingWaitMs() > 0 &&
      !cancellation.isCancelled
    ) {
      onPoll?.();
      // A pool doesn't report that it has reconnected, so only a probe can end this wait.
      for (const batcher of this.#context.batchers) batcher.probeWhileReconnecting();
      await this.#sleep(Math.min(limits.remainingWaitMs(), MAX_POLL_INTERVAL_MS), cancellation);
    }
  }

  /** Resolves when the known grace period has ended, it is the caller's turn to poll, or its wait is over. */
  async untilGracePoll(limits: WaitLimits): Promise<void> {
    const { cancellation } = limits;
    while (limits.remainingWaitMs() > 0 && !cancellation.isCancelled) {
      const nowMs = this.#context.settings.world.monotonicMs();
      if (nowMs >= this.#graceEndsAtMs) return;
      if (nowMs - this.#gracePolledAtMs >= MIN_GRACE_POLL_INTERVAL_MS) {
        this.#gracePolledAtMs = nowMs;
        return;
      }
      await this.#sleep(
        Math.min(limits.remainingWaitMs(), this.#graceEndsAtMs - nowMs, MAX_POLL_INTERVAL_MS),
        cancellation,
      );
    }
  }

  /** Records the replies to an attempt. Each hash slot has its own grace period, so sharded servers share nothing. */
  recordAttempt(verdicts: readonly Verdict[]): void {
    const { batchers, quorum, settings } = this.#context;
    const leftMs = batchers.some(({ isSharded }) => isSharded) ? 0 : graceLeftMs(verdicts, quorum);
    const nowMs = settings.world.monotonicMs();
    this.#graceEndsAtMs = leftMs === 0 ? Number.NEGATIVE_INFINITY : nowMs + leftMs;
  }

  /**
   * Warns if a call keeps waiting in a long outage. All calls that wait in the same outage share one warning.
   * @param sinceMs when the call first met the outage, on the monotonic clock
   */
  warnIfLong(sinceMs: number, verdicts: readonly Verdict[], createError: () => Error): void {
    const { quorum, settings } = this.#context;
    const nowMs = settings.world.monotonicMs();
    const isReported =
      this.#reportedUntilMs !== undefined && sinceMs <= this.#reportedUntilMs + LONG_OUTAGE_MS;
    const limitMs = pauseLeftMs(verdicts, quorum) > 0 ? LONG_GRACE_PERIOD_MS : LONG_OUTAGE_MS;
    if (!isReported && nowMs - sinceMs < limitMs) return;
    this.#reportedUntilMs = nowMs;
    if (isReported) return;
    const seconds = Math.round((nowMs - sinceMs) / 1_000);
    settings.host.warn(
      'TIDELOCK_OUTAGE',
      `A lock call is still waiting for Redis after ${seconds} s: ${createError().message}`,
    );
  }

  wakeAll(): void {
    for (const wake of [...this.#wakers]) wake();
  }

  onWake(wake: () => void): () => void {
    this.#wakers.add(wake);
    return () => void this.#wakers.delete(wake);
  }

  #sleep(ms: number, cancellation: Cancellation): Promise<void> {
    return sleep(this.#context.settings.world, ms, cancellation, this);
  }
}
