/**
 * Lets callers wait through an outage together, so that thousands of them cost no more requests than one. They send
 * nothing while the clients are reconnecting, and take turns to poll during the grace period that follows.
 */

import type { Verdict } from '../error.ts';
import { graceLeftMs } from '../failure/advice.ts';
import type { Cancellation } from '../scheduling/cancellation.ts';
import { sleep, type Waker } from '../scheduling/sleep.ts';
import { areClientsReconnecting, type QuorumContext } from '../voting/quorum-context.ts';
import { MAX_POLL_INTERVAL_MS } from './retry.ts';

/** A grace period is polled at most this often, to notice an operator who ends it. */
const MIN_GRACE_POLL_INTERVAL_MS = 100;

/** The limits of one caller's wait. */
export interface WaitLimits {
  readonly cancellation: Cancellation;
  remainingWaitMs(): number;
}

export class Outage implements Waker {
  readonly #context: QuorumContext;
  readonly #wakers = new Set<() => void>();
  #graceEndsAtMs = Number.NEGATIVE_INFINITY;
  #gracePolledAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: QuorumContext) {
    this.#context = context;
  }

  /** Resolves when enough clients are connected for a quorum, or the caller's wait is over. */
  async untilReconnected(limits: WaitLimits): Promise<void> {
    const { cancellation } = limits;
    // Not every client reports that it has been closed, so check from time to time.
    while (
      areClientsReconnecting(this.#context) &&
      limits.remainingWaitMs() > 0 &&
      !cancellation.isCancelled
    ) {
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
