/** The errors for a lock that can't be acquired or is no longer held. They carry each instance's reply. */

import { enableCrossCopyInstanceof } from '../../base/error.ts';
import type { Quorum } from './core/quorum.ts';
import { isQuorum } from './core/quorum.ts';
import { findAbortedWait } from './failure/aborted-wait.ts';
import { type BlockingHolder, describeBlockingHolder } from './failure/blocking-holder.ts';
import { findCause } from './failure/cause-chain.ts';
import { DESCRIPTION_BY_HOLDER, describeVote } from './failure/describe-vote.ts';
import { findSetupConflict } from './failure/setup-conflict.ts';
import type { Verdict } from './failure/verdict.ts';

export type { Verdict };

/**
 * Why a lock wasn't acquired.
 *
 * - `'refused'`: too few servers granted it, because someone else holds it or because of an outage.
 * - `'too-late'`: the replies took so long that too little of the TTL was left.
 * - `'behind'`: the wait timed out while other callers were ahead in the queue of a fair lock.
 * - `'queued'`: the wait timed out while other callers in this process were ahead, so Redis was never asked.
 */
export type UnavailableReason = 'refused' | 'too-late' | 'behind' | 'queued';

/**
 * Thrown when a lock can't be acquired or extended.
 *
 * If `isContention` is true, someone else holds the lock. Otherwise there is an outage, and the message and `cause` say
 * what is wrong.
 *
 * @example
 * ```ts
 * try {
 *   await locks.using('orders:42', { waitMs: 1_000 }, checkOut);
 * } catch (error) {
 *   if (!(error instanceof LockUnavailable)) throw error;
 *   res.sendStatus(error.isContention ? 409 : 503);
 * }
 * ```
 */
export class LockUnavailable extends Error {
  static {
    enableCrossCopyInstanceof(LockUnavailable, 'LockUnavailable');
  }
  /** The names of the resources that were requested. */
  readonly resources: readonly string[];
  /** Why the lock wasn't acquired. */
  readonly reason: UnavailableReason;
  /** Each server's reply in the last attempt. */
  readonly verdicts: readonly Verdict[];
  /** How many servers had to grant the lock. */
  readonly quorum: number;
  /** How many attempts were made. */
  readonly attempts: number;
  /** True if Redis is working, and another caller holds the lock or is ahead in the queue. False for an outage, and while the calls that queued up in a recent pause may be ahead. */
  readonly isContention: boolean;
  /** True if `close({ drainMs })` has refused the call. Don't retry it in this process. */
  readonly isClosing: boolean;
  /**
   * Who held the lock at the last attempt. For a semaphore or a read lock, this is one of the holders. It is undefined in
   * an outage, and if the holder doesn't identify itself, as with the `redlock` package.
   */
  readonly holder: BlockingHolder | undefined;

  /**
   * Finds out why a call didn't get its lock, also if your `signal` ended the wait. Such a call rejects with the signal's own
   * reason, such as a `TimeoutError`, which doesn't say whether a holder, an outage or a grace period was in the way.
   *
   * @param error The error that you caught. If the signal's reason isn't an object, pass the signal.
   * @param resource The name of the lock. Pass it if several lock calls share the signal or its reason.
   * @returns `error` itself if it is a `LockUnavailable`, or one that describes the wait that it ended. Otherwise `undefined`,
   * also if the signal aborted before the call or after the lock was acquired.
   * @example
   * ```ts
   * try {
   *   await locks.using('orders:42', { signal: AbortSignal.timeout(1_000) }, checkOut);
   * } catch (error) {
   *   const refusal = LockUnavailable.from(error);
   *   if (refusal === undefined) throw error;
   *   res.sendStatus(refusal.isContention ? 409 : 503);
   * }
   * ```
   */
  static from(error: unknown, resource?: string): LockUnavailable | undefined {
    const found = error instanceof LockUnavailable ? error : findAbortedWait(error, resource);
    return found instanceof LockUnavailable ? found : undefined;
  }

  constructor(evidence: {
    readonly resources: readonly string[];
    readonly reason: UnavailableReason;
    readonly verdicts: readonly Verdict[];
    readonly quorum: number;
    readonly attempts: number;
    readonly holder?: BlockingHolder | undefined;
    /** Whether contenders kept splitting the votes, so that it is unknown whether anybody holds the lock. @internal */
    readonly isSplit?: boolean;
    /** The length of the pause whose backlog may have kept the caller waiting. @internal */
    readonly pausedMs?: number | undefined;
    /** @internal */
    readonly isClosing?: boolean;
    /** Sentences to append to the message, which say what to do. */
    readonly advice?: readonly string[] | undefined;
    /** The servers that a new quorum is still waiting for, each with its error. */
    readonly missing?: readonly string[] | undefined;
    /**
     * The verb for the operation that failed.
     * @defaultValue `'acquire'`
     */
    readonly action?: string | undefined;
  }) {
    const isContention = isContended(evidence);
    const cause = isContention ? undefined : evidence.verdicts.map(causeOf).find(Boolean);
    const { missing = [], advice = [] } = evidence;
    const waiting = `A new quorum starts when all instances have answered once, and these have not: ${missing.join('; ')}`;
    const holder = isContention || evidence.pausedMs !== undefined ? evidence.holder : undefined;
    super(
      [
        describeRefusal(evidence, isContention),
        ...(holder ? [describeBlockingHolder(holder)] : []),
        ...(missing.length > 0 ? [waiting] : advice),
      ].join('. '),
      cause && { cause },
    );
    this.isContention = isContention;
    this.isClosing = evidence.isClosing ?? false;
    this.holder = holder;
    this.name = 'LockUnavailable';
    this.resources = evidence.resources;
    this.reason = evidence.reason;
    this.verdicts = evidence.verdicts;
    this.quorum = evidence.quorum;
    this.attempts = evidence.attempts;
  }
}

/**
 * Why a lock is no longer held.
 *
 * - `'expired'`: its TTL or `maxHoldMs` ran out, Redis hasn't confirmed it for 10 seconds or `maxTtlMs`, or `close()` has left it to expire.
 * - `'lost'`: Redis no longer has it, for example after data loss or `forceRelease`.
 * - `'released'`: you released or transferred it, or called `close()` or `resign()`.
 */
export type LossReason = 'expired' | 'lost' | 'released';

/**
 * Thrown when you use a lock that you no longer hold, and by `using` and `await using` if the release finds a later holder. It is also the `reason` of `lock.signal`.
 *
 * Unless `reason` is `'released'`, another process may have acquired the lock while you were still working.
 *
 * @example
 * ```ts
 * try {
 *   await locks.using('nightly-report', ({ signal }) => buildReport(signal));
 * } catch (error) {
 *   const loss = LockLost.from(error);
 *   if (loss === undefined) throw error;
 *   console.warn(`the report is incomplete: ${loss.message}`);
 * }
 * ```
 */
export class LockLost extends Error {
  static {
    enableCrossCopyInstanceof(LockLost, 'LockLost');
  }
  /** The names of the resources that were locked. */
  readonly resources: readonly string[];
  /** Why the lock is no longer held. */
  readonly reason: LossReason;
  /** When the loss was detected, in milliseconds since the Unix epoch. */
  readonly atMs: number;
  /** Each server's reply, if that is how the loss was detected. Otherwise it is empty. */
  readonly verdicts: readonly Verdict[];

  /**
   * Finds out whether an error comes from a lost lock. Node's APIs wrap the reason of `lock.signal` in an `AbortError`,
   * `await using` may wrap it in a `SuppressedError`, and your callback's own error gets it as its `cause`. So may a
   * fence's `OutcomeUnknown`, so check for that first.
   *
   * @param error The error that you caught.
   * @param resource The name of the lock. Pass it to tell nested locks apart.
   * @returns `error` itself if it is a `LockLost`, or the one that it wraps. Otherwise `undefined`.
   * @example
   * ```ts
   * try {
   *   await locks.using('nightly-report', ({ signal }) => buildReport(signal));
   * } catch (error) {
   *   if (!LockLost.from(error)) throw error;
   * }
   * ```
   */
  static from(error: unknown, resource?: string): LockLost | undefined {
    const isLoss = (each: unknown): each is LockLost =>
      each instanceof LockLost && (resource === undefined || each.resources.includes(resource));
    return findCause(error, isLoss);
  }

  constructor(evidence: {
    readonly resources: readonly string[];
    readonly reason: LossReason;
    readonly atMs: number;
    readonly verdicts?: readonly Verdict[] | undefined;
    /** Replaces the default wording for the reason in the message. */
    readonly detail?: string | undefined;
  }) {
    super(
      `the lock on ${evidence.resources.join(', ')} ${evidence.detail ?? LOSS_MESSAGES[evidence.reason]}`,
    );
    this.name = 'LockLost';
    this.resources = evidence.resources;
    this.reason = evidence.reason;
    this.atMs = evidence.atMs;
    this.verdicts = evidence.verdicts ?? [];
  }
}

const LOSS_MESSAGES: Readonly<Record<LossReason, string>> = {
  expired: 'has expired',
  lost: 'is no longer held in Redis',
  released: 'was released',
};

type Refusal = ConstructorParameters<typeof LockUnavailable>[0];

/** Returns the error for an operation that too few servers have accepted. By default, it has made one attempt. */
export function createUnavailable(
  { votes }: Pick<Quorum, 'votes'>,
  evidence: Pick<Refusal, 'resources' | 'verdicts'> & Partial<Refusal>,
): LockUnavailable {
  return new LockUnavailable({ reason: 'refused', quorum: votes, attempts: 1, ...evidence });
}

/**
 * Whether the acquisition failed because of contention rather than an outage. That is the case if other callers were
 * ahead in the queue, or if some instance reported another holder and enough instances are working to form a quorum.
 */
export function isContended(refusal: Omit<Refusal, 'resources' | 'attempts'>): boolean {
  const { reason, verdicts, quorum, isSplit, pausedMs } = refusal;
  if (isSplit === true || pausedMs !== undefined || findSetupConflict(verdicts) !== undefined) return false;
  if (reason === 'queued' || reason === 'behind') return true;
  return (
    verdicts.some(({ kind }) => kind === 'held') &&
    isQuorum({ votes: quorum }, verdicts.filter(isHealthyVerdict).length)
  );
}

export function isHealthyVerdict({ kind }: Verdict): boolean {
  return kind === 'held' || kind === 'granted' || kind === 'unanswered';
}

export function causeOf(verdict: Verdict): Error | undefined {
  return verdict.connectionError ?? (verdict.kind === 'down' ? verdict.cause : undefined);
}

function describeRefusal(refusal: Refusal, isContention: boolean): string {
  const { resources, reason, verdicts, quorum, action = 'acquire' } = refusal;
  const lock = `the lock on ${resources.join(', ')}`;
  if (refusal.isClosing === true) return `could not ${action} ${lock}: the locks are closed`;
  if (refusal.isSplit === true)
    return `could not find out whether ${lock} is taken, because contenders kept splitting the votes. Try again, or set waitMs`;
  if (refusal.pausedMs !== undefined)
    return (
      `could not ${action} ${lock} in time, because a grace period or an outage of Redis paused the locks for ` +
      `${(refusal.pausedMs / 1_000).toFixed(1)} s, and the calls that queued up meanwhile may still be ahead. Try again later`
    );
  if (reason === 'queued') return `${lock} is held or awaited by other callers in this process`;
  if (reason === 'behind') return `${lock} is held or awaited by other callers that came first`;
  const held = verdicts.find((verdict) => verdict.kind === 'held');
  // The holder's own sentence gives the time that is left.
  if (isContention && held !== undefined)
    return `${lock} is taken by another client (${refusal.holder ? DESCRIPTION_BY_HOLDER[held.by ?? 'one'] : describeVote(held)})`;
  // Leave an instance out of the message if it has no connection error and simply hadn't replied when the attempt was
  // decided.
  const known = verdicts.filter(({ kind, connectionError }) => kind !== 'unanswered' || connectionError);
  const said = known.map((verdict) => `${verdict.instance}: ${describeVerdict(verdict)}`).join('; ');
  if (reason === 'too-late')
    return `could not ${action} ${lock}: the answers came too late for its TTL (${said})`;
  if (verdicts.length === 1) return `could not ${action} ${lock} (${said})`;
  return `could not ${action} ${lock}, which needs ${quorum} of ${verdicts.length} instances (${said})`;
}

function describeVerdict(verdict: Verdict): string {
  const said = verdict.kind === 'unanswered' ? 'no answer yet' : describeVote(verdict);
  const cause = verdict.connectionError?.message ?? '';
  return cause === '' || said.includes(cause) ? said : `${said}: ${cause}`;
}

/**
 * Thrown instead of a LockUnavailable inside the calls that skip a taken lock, such as `tryAcquire`. Users never see it.
 * Building an error for each refusal, even without a stack trace, took a fifth of the client's time.
 */
export const LOCK_TAKEN = Object.freeze(new Error('the lock is taken'));

/** Whether the error only means that someone else holds the lock. */
export function isContentionError(error: unknown): boolean {
  return error === LOCK_TAKEN || (error instanceof LockUnavailable && error.isContention);
}

export function ignoreContention(error: unknown): undefined {
  if (isContentionError(error)) return undefined;
  throw error;
}
