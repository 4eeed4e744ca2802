/**
 * The loop of one `runOnce` call, which takes turns under the job's lock until it has a result. Without `retries`, it only
 * loops if an outage interrupts a turn. With them it queues for the lock, and so learns at once when an attempt ends or its lock expires.
 */

import { isError, tryOrUndefined } from '../../../base/error.ts';
import { toMs } from '../../../base/input/duration.ts';
import { withLockScope } from '../call/callback.ts';
import { isContentionError, LockLost, LockUnavailable } from '../error.ts';
import { findAbortedWait, recordAbortedWait } from '../failure/aborted-wait.ts';
import { isUnsupported } from '../failure/advice.ts';
import { type LockOptions, MAX_DURATION_MS } from '../option.ts';
import { sleep } from '../scheduling/sleep.ts';
import { areClientsClosed } from '../voting/quorum-context.ts';
import { PAUSE_POLICIES, PauseBudget } from '../wait/pause-policy.ts';
import { retryDelayMs } from '../wait/retry.ts';
import type { Outcome } from '../wiring/quorum-locks.ts';
import type { Attempt } from './attempt-record.ts';
import { hasRetriesLeft } from './plan.ts';
import { type Job, Turn, type TurnState } from './turn.ts';

/** The call's result, or the delay before its next turn. */
type Next<T> = Outcome<T> | number;

export class JobCall<T> {
  readonly #job: Job<T>;
  readonly #options: LockOptions;
  /** How long the call may wait, counted from `#waitsSinceMs`. */
  readonly #limitMs: number;
  #waitsSinceMs: number;
  readonly #pauseBudget: PauseBudget;
  /** The call's last failed attempt. */
  #failure: { readonly run: number; readonly error: unknown } | undefined;

  constructor(job: Job<T>, options: LockOptions) {
    this.#job = job;
    this.#options = options;
    const waitMs = toMs('waitMs', options.waitMs);
    this.#limitMs = waitMs ?? (job.retries > 0 ? job.periodMs : 0);
    this.#waitsSinceMs = job.calledAtMs;
    const adjust = (limitMs: number) => waitMs ?? Math.max(limitMs, job.periodMs);
    this.#pauseBudget = new PauseBudget(job.locks.context, PAUSE_POLICIES.job, adjust);
    if (waitMs !== undefined) this.#pauseBudget.begin();
  }

  async run(): Promise<Outcome<T>> {
    const { locks, name, retries } = this.#job;
    const { signal } = this.#options;
    if (retries === 0) return this.#takeTurns(signal);
    // Like a candidate in an election, a call that only stands by must not delay a drain.
    const stop = new AbortController();
    const leave = () => stop.abort(signal?.aborted ? signal.reason : locks.shutdown.createRefusal([name]));
    signal?.throwIfAborted();
    signal?.addEventListener('abort', leave);
    locks.shutdown.standbyJobs.add(leave);
    try {
      return await this.#takeTurns(stop.signal);
    } finally {
      recordAbortedWait(signal, [name], () => findAbortedWait(stop.signal));
      signal?.removeEventListener('abort', leave);
      locks.shutdown.standbyJobs.delete(leave);
    }
  }

  async #takeTurns(signal: AbortSignal | undefined): Promise<Outcome<T>> {
    const { locks, name, retries } = this.#job;
    const { settings, cancellations } = locks.context;
    for (let turns = 1; ; turns++) {
      const turn = new Turn(this.#job, this.#failure?.run);
      const waitMs = retries > 0 ? Math.min(Math.ceil(this.#leftMs), MAX_DURATION_MS) : 0;
      const options = { ...this.#options, waitMs, ...(signal && { signal }) };
      const take = withLockScope((lock) => turn.take(lock));
      let refusal: LockUnavailable | undefined;
      const terms = { purpose: 'job', isStandby: retries > 0, pauseBudget: this.#pauseBudget } as const;
      const next = await locks.campaign(name, options, take, terms).then(
        (outcome) => (outcome.ran ? outcome : this.#afterSkip(turn.state)),
        (error: unknown) => {
          refusal = LockUnavailable.from(error);
          return this.#afterError(error, turn.state, turns);
        },
      );
      if (typeof next !== 'number') return next;
      await sleep(settings.world, next, cancellations.forSignal(signal));
      recordAbortedWait(signal, [name], () => refusal);
      if (signal?.aborted) throw this.#failure === undefined ? signal.reason : this.#failure.error;
    }
  }

  get #nowMs(): number {
    return this.#job.locks.context.settings.world.monotonicMs();
  }

  get #leftMs(): number {
    return Math.max(0, this.#waitsSinceMs + this.#limitMs - this.#nowMs);
  }

  /** @throws the error of the call's own attempt, unless the run has succeeded since or may still be retried */
  #afterSkip(state: TurnState<T>): Next<T> {
    if (state.kind === 'pause' && this.#job.retries > 0) {
      // `waitMs` doesn't cut short the pauses of a call that has failed, or a short one would turn its retries off.
      if (this.#failure !== undefined) this.#waitsSinceMs = this.#nowMs + state.ms;
      if (this.#failure !== undefined || state.ms < this.#leftMs) return state.ms;
    }
    if (this.#failure === undefined || (state.kind === 'skip' && state.hasSucceeded)) return { ran: false };
    throw this.#failure.error;
  }

  #afterError(error: unknown, state: TurnState<T>, turns: number): Next<T> {
    const isLost = error instanceof LockLost;
    switch (state.kind) {
      case 'succeeded':
        // The lock has only expired while the success was being recorded.
        if (isLost && error.reason === 'expired') return { ran: true, value: state.value };
        throw error;
      case 'attempted':
        return this.#afterFailure(error, state.attempt);
      case 'skip':
      case 'pause':
        // The call did nothing under its lock, so it doesn't matter whether it lost that.
        if (isLost) return this.#afterSkip(state);
        throw error;
      default:
        if (isContentionError(error) && state.kind === 'waiting') return this.#afterSkip(state);
        // The schedule may have been advanced, and without retries another turn would then be skipped silently.
        if (state.kind === 'claiming' && this.#job.retries === 0) throw error;
        return this.#afterOutage(error, turns);
    }
  }

  #afterFailure(error: unknown, attempt: Attempt): Next<T> {
    const { locks, name } = this.#job;
    if (!hasRetriesLeft(attempt, this.#job)) throw error;
    this.#failure = { run: attempt.run, error };
    this.#waitsSinceMs = this.#nowMs;
    const cause = isError(error) ? error.message : tryOrUndefined(() => String(error));
    // No call may reject with this failure, because a retry can follow it.
    locks.context.settings.host.warn(
      'TIDELOCK_JOB',
      `Attempt ${attempt.attempt} of the job ${name} failed, and may be retried: ${cause}`,
    );
    return 0;
  }

  #afterOutage(error: unknown, turns: number): Next<T> {
    const { context } = this.#job.locks;
    const { settings, quorum } = context;
    const verdicts = error instanceof LockUnavailable ? error.verdicts : [];
    const isTemporary =
      error instanceof LockUnavailable
        ? !error.isClosing && !areClientsClosed(context) && !isUnsupported(verdicts, quorum)
        : error instanceof LockLost && error !== this.#options.signal?.reason;
    const leftMs = Math.max(this.#leftMs, this.#pauseBudget.covers(verdicts) ? this.#pauseBudget.leftMs : 0);
    if (!isTemporary || leftMs === 0) throw this.#failure === undefined ? error : this.#failure.error;
    return Math.min(retryDelayMs(settings.retry, turns, settings.world), leftMs);
  }
}
