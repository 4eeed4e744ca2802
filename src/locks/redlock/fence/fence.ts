/**
 * Fencing: how a protected resource rejects a holder whose lock has passed to someone else. The resource stores the
 * largest fencing token that it has seen, called its *mark*. Before its first read, a holder *enters*, which sets the
 * mark to its token. Its writes then succeed only while the mark is unchanged.
 *
 * Checking writes alone isn't enough: an earlier holder could still write between a later holder's first read and first
 * write, and that update would be lost.
 */

import { enableCrossCopyInstanceof } from '../../../base/error.ts';
import { describeValue } from '../../../base/input/option-value.ts';
import { MISMATCH_MESSAGE } from '../../../client/mismatched-reply.ts';
import { findLockView } from '../hold/lock-view.ts';

/** Anything that carries a fencing token, such as a {@link Lock}. */
export interface Fenced {
  /** The names of the protected resources. A fence tracks the largest token for each of them separately. */
  readonly resources: readonly string[];
  /** The holder's fencing token. */
  readonly token: number;
}

/**
 * Why a fence rejected a fencing token.
 *
 * - `'stale'`: a later holder has entered with a larger token.
 * - `'not-entered'`: the resource has never seen this token. Call `enter` before the first read.
 * - `'foreign-token'`: you still hold the lock, but the resource has a larger token from another Redis, prefix or lock name,
 *   or from the other master in a failover. The message says how to reset it.
 *
 * Only start over after `'stale'`. `'foreign-token'` needs Redis to confirm your lock. If it can't, or if you pass a bare token,
 * it is reported as `'stale'`.
 */
export type StaleReason = 'stale' | 'not-entered' | 'foreign-token';

/**
 * Thrown when a fence rejects a fencing token, usually because the lock has passed to another holder.
 *
 * The rejected call wrote nothing, but **your earlier writes are not undone**. If `reason` is `'stale'` and this was your only
 * write, acquire the lock again and start over from the read. To make several writes atomic, put them in one script or one
 * transaction of a {@link TransactionFence}.
 *
 * @example
 * ```ts
 * try {
 *   await fence.eval(lock, "return redis.call('SET', KEYS[1], ARGV[1])", ['total:{7}'], [total]);
 * } catch (error) {
 *   if (!(error instanceof StaleToken)) throw error;
 *   console.warn(`lost ${error.resource} to another holder`);
 * }
 * ```
 */
export class StaleToken extends Error {
  static {
    enableCrossCopyInstanceof(StaleToken, 'StaleToken');
  }
  /** The resource that rejected the token. */
  readonly resource: string;
  /** The fencing token that was rejected. */
  readonly token: number;
  /** The largest token that the resource has seen, or `undefined` if it has seen none or the fence can't read it. */
  readonly highest: number | undefined;
  /** Why the token was rejected. */
  readonly reason: StaleReason;

  constructor(evidence: {
    readonly resource: string;
    readonly token: number;
    readonly highest: number | undefined;
    readonly reason?: StaleReason | undefined;
    /** Why a token is stale, or how to reset a foreign one. @internal */
    readonly detail?: string;
  }) {
    const { resource, token, highest } = evidence;
    const reason = evidence.reason ?? (highest !== undefined && highest > token ? 'stale' : 'not-entered');
    super(`the fencing token ${token} ${describeRejection({ ...evidence, reason })}`);
    this.name = 'StaleToken';
    this.resource = resource;
    this.token = token;
    this.highest = highest;
    this.reason = reason;
  }
}

function describeRejection({
  resource,
  highest,
  reason,
  detail,
}: Pick<StaleToken, 'resource' | 'highest' | 'reason'> & { readonly detail?: string }): string {
  switch (reason) {
    case 'stale': {
      const cause =
        highest === undefined
          ? 'another holder has entered since, or the resource no longer exists'
          : `a later holder has entered with ${highest}`;
      return `is stale for ${resource}: ${detail ?? cause}. This call wrote nothing, but earlier writes are not undone`;
    }
    case 'not-entered':
      return `has not entered ${resource}: call fence.enter(lock) before the first read`;
    case 'foreign-token':
      return (
        `is smaller than the one stored for ${resource}, although you still hold the lock. That one came from another Redis, ` +
        `prefix or lock name, or from the other master in a failover, so don't start over. Once nobody uses that other lock, ${detail ?? 'delete the stored token'}`
      );
  }
}

/**
 * Thrown instead of {@link StaleToken} when a fenced script may have run. Your client lost the reply and sent the call
 * again, and the fence rejected that second attempt. It is also thrown if the client returns another command's reply.
 *
 * {@link TransactionFence.using} throws it if a transaction may have committed, or if your callback was interrupted after one
 * had. The original error is its `cause`.
 *
 * Don't simply start over, or the write may be applied twice. Acquire the lock again, and check the data first.
 *
 * @example
 * ```ts
 * try {
 *   await fence.eval(lock, "return redis.call('DECRBY', KEYS[1], 10)", ['balance:{7}']);
 * } catch (error) {
 *   if (error instanceof OutcomeUnknown) console.warn(`check whether ${error.resource} was debited`);
 *   throw error;
 * }
 * ```
 */
export class OutcomeUnknown extends Error {
  static {
    enableCrossCopyInstanceof(OutcomeUnknown, 'OutcomeUnknown');
  }
  /** The resource that rejected the token, or otherwise the lock's resources. */
  readonly resource: string;
  /** The caller's fencing token. */
  readonly token: number;
  /** The largest token that the resource has seen, or `undefined` if it has none or that isn't known. */
  readonly highest: number | undefined;

  constructor(evidence: {
    readonly resource: string;
    readonly token: number;
    readonly highest: number | undefined;
    /** @internal */
    readonly isMismatched?: boolean;
    /** Replaces the first sentence of the message. @internal */
    readonly summary?: string;
    /** @internal */
    readonly cause?: unknown;
  }) {
    const { resource, token, highest } = evidence;
    const reason = evidence.isMismatched
      ? MISMATCH_MESSAGE
      : `${resource} now rejects the fencing token ${token}, but the client may have resent the call after losing a reply`;
    const { summary = `the fenced script may have run: ${reason}`, cause } = evidence;
    super(
      `${summary}. Acquire the lock again, and check the data before you repeat the write`,
      cause === undefined ? undefined : { cause },
    );
    this.name = 'OutcomeUnknown';
    this.resource = resource;
    this.token = token;
    this.highest = highest;
  }
}

/**
 * Checks that the argument has a valid fencing token.
 * @throws TypeError if there is no lock, as when `tryAcquire` returned undefined, or if its token isn't a non-negative
 * integer
 */
export function assertFenced(
  fenced: { readonly token?: unknown } | null | undefined,
): asserts fenced is Pick<Fenced, 'token'> {
  if (fenced === undefined || fenced === null)
    throw new TypeError(
      `a fence needs a lock, got ${fenced}: tryAcquire returns undefined if someone else holds the lock`,
    );
  const { token } = fenced;
  if (!Number.isSafeInteger(token) || (token as number) < 0)
    throw new TypeError(`a fencing token must be a non-negative integer, got ${describeValue(token)}`);
}

export function assertNoPermit(fenced: object): void {
  if ('slot' in fenced && fenced.slot !== undefined && findLockView(fenced) !== undefined)
    throw new TypeError(
      "A semaphore's permit can't enter a fence. Two permits can have the same token, so the fence would let both holders write. " +
        'Take an exclusive lock. If each permit has its own data, pass { resources, token } with lock.slot in the name or the row.',
    );
}
