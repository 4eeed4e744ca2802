/** Validates the arguments of a lock call, and chooses the kind of lock from them. */
import { slotOf } from '../../client/hash-slot.ts';
import { keysOf, type ResourceKeys } from './core/key.ts';
import { writerWaitingRequest } from './core/request.ts';
import { FairKind } from './kind/fair.ts';
import { ExclusiveKind, type LockKind } from './kind/lock-kind.ts';
import { MultiResourceKind } from './kind/multi-resource.ts';
import { ReadLockKind } from './kind/read-lock.ts';
import { RetryingKind, type RetryPolicy } from './kind/retrying.ts';
import { allPermitKeysOf, SemaphoreKind } from './kind/semaphore.ts';
import {
  type LockOptions,
  normalizeResources,
  type ResolvedLockOptions,
  resolveLockOptions,
} from './quorum/option.ts';
import type { QuorumContext } from './quorum/quorum-context.ts';

export interface LockRequest {
  readonly resources: readonly string[];
  /** The keys of each resource, or for a semaphore the keys of each permit. */
  readonly keys: readonly ResourceKeys[];
  readonly options: ResolvedLockOptions;
  /** Whether a taken lock is not an error, as for `tryAcquire`. */
  readonly isTry?: boolean;
  /** Whether the caller is standing for leader, so that a taken lock isn't even a refusal. */
  readonly isCampaign?: boolean;
  /** Set for a caller of tidelock/node-redlock. */
  readonly retryPolicy?: RetryPolicy;
}

/** @throws RangeError, TypeError for invalid arguments; the signal's reason if it has aborted */
export function parseRequest(
  { settings, cancellations, hasCluster }: QuorumContext,
  given: string | readonly string[],
  options: LockOptions,
): LockRequest {
  cancellations.throwIfClosed();
  const resources = normalizeResources(given);
  const terms = resolveLockOptions(settings, options);
  const { permits } = terms;
  if (permits > 0 && resources.length > 1)
    throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${resources.length}`);
  const first = resources[0] ?? '';
  const keys =
    permits > 0
      ? allPermitKeysOf(settings.prefix, first, permits)
      : resources.length === 1
        ? [keysOf(settings.prefix, first)]
        : resources.map((resource) => keysOf(settings.prefix, resource));
  if (hasCluster) assertOneSlot(keys);
  terms.signal?.throwIfAborted();
  return { resources, keys, options: terms };
}

/** Whether the request is for an ordinary mutex on one resource. */
export function isPlainMutex({ options, keys }: LockRequest): boolean {
  return !options.isShared && options.permits === 0 && !options.isFair && keys.length === 1;
}

/**
 * Creates the LockKind for a request.
 * @param nextName returns a unique name for a waiter in a fair lock's queue
 */
export function createLockKind(
  context: QuorumContext,
  request: LockRequest,
  nextName: () => string,
): LockKind {
  const { keys, options } = request;
  const { ttlMs, permits, isShared, waitMs } = options;
  const { tokenHints, batchers, settings } = context;
  const given = { keys, ttlMs, tokenHint: () => tokenHints.highest };
  if (request.retryPolicy !== undefined) return new RetryingKind(given, request.retryPolicy, waitMs > 0);
  // With `waitForDisk`, don't use the queue, because a lock that a release hands over isn't known to be on disk.
  const queued = waitMs > 0 && !settings.waitForDisk ? keys : undefined;
  if (permits > 0) return new SemaphoreKind(context, { ...given, terms: options }, queued);
  if (isShared) return new ReadLockKind(context, given);
  const want = (ms: number) => {
    for (const batcher of batchers) batcher.send(writerWaitingRequest(keys, ms), () => {});
  };
  if (options.isFair)
    return new FairKind(context, { ...given, waiter: nextName() }, waitMs === 0 ? undefined : want);
  if (keys.length > 1 && waitMs > 0) return new MultiResourceKind(context, given, want);
  return new ExclusiveKind(given, waitMs === 0 ? undefined : want, queued);
}

/** @throws RangeError if the resources are in different hash slots */
function assertOneSlot(keys: readonly ResourceKeys[]): void {
  const [first, ...others] = keys;
  if (first === undefined) return;
  const apart = others.find(({ lock }) => slotOf(lock) !== slotOf(first.lock));
  if (apart === undefined) return;
  throw new RangeError(
    `${first.resource} and ${apart.resource} are in different hash slots of the cluster: give them the same {hash tag}`,
  );
}
