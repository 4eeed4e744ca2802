/**
 * A mutex for callers of tidelock/node-redlock. Its holder may be the `redlock` package, which announces no release, and
 * any process may release it with a rebuilt lock. So a caller polls while it waits in the queue, and doesn't wait for a
 * holder in its own process locally. As in that package, a caller that wants several resources doesn't block
 * those that want only some of them.
 */

import type { Verdict } from '../redlock/error.ts';
import { ExclusiveKind } from '../redlock/kind/exclusive.ts';
import type { Blocker, Caller } from '../redlock/wait/caller.ts';
import type { Turn } from '../redlock/wait/local-queue.ts';
import { mutexQueueOf } from '../redlock/wait/queue-entry.ts';
import { MAX_POLL_INTERVAL_MS } from '../redlock/wait/retry.ts';

/** How a caller retries. */
export interface RetryPolicy {
  /** Returns the time until the next attempt. */
  delayMs(): number;
  /** The mean of `delayMs`. Retrying at this interval during an outage makes as many attempts as the caller asked for. */
  readonly meanDelayMs: number;
  onRefusal(verdicts: readonly Verdict[]): void;
  createKind(caller: Caller, turn: Turn | undefined): RetryingKind;
}

/** A caller in the queue can expect to be woken, so it polls no more often than this. */
const QUEUED_POLL_MS = 100;

export class RetryingKind extends ExclusiveKind {
  protected override readonly keepsTurnWhileHeld = false;
  readonly #retryPolicy: RetryPolicy;
  readonly #usesQueue: boolean;
  #isQueued = false;

  constructor(caller: Caller, retryPolicy: RetryPolicy, turn: Turn | undefined) {
    const isSingle = caller.keys.length === 1;
    const usesQueue = isSingle && caller.options.waitMs > 0;
    const localQueueNames = isSingle
      ? undefined
      : [JSON.stringify(caller.keys.map(({ channel }) => channel))];
    super(caller, { queue: usesQueue ? mutexQueueOf(caller) : undefined, localQueueNames, turn });
    this.#usesQueue = usesQueue;
    this.retryDelayMs = retryPolicy.meanDelayMs;
    this.#retryPolicy = retryPolicy;
  }

  protected override get maxRetryDelayMs(): number {
    return Math.min(
      Math.max(this.#retryPolicy.delayMs(), this.#isQueued ? QUEUED_POLL_MS : 0),
      MAX_POLL_INTERVAL_MS,
    );
  }

  /** The drop-in follows a wait with a last attempt, which tells an outage from contention. */
  override findBlocker(): Blocker {
    const ahead = this.findLocalBlocker();
    return { holder: ahead?.describeHolder(), outage: ahead?.describeOutage?.() };
  }

  override onRefused(verdicts: readonly Verdict[]): void {
    this.#isQueued = this.#usesQueue && !verdicts.some((one) => one.kind === 'held' && one.ignoresQueue);
    this.#retryPolicy.onRefusal(verdicts);
  }
}
