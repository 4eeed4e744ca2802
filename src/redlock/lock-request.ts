/** A call for a lock, with its arguments checked, and the kind of lock that follows from them. */
import { slotOf } from '../client/hash-slot.ts';
import { keysOf, type ResourceKeys } from './instance/key.ts';
import { wantRequest } from './instance/request.ts';
import { FairKind } from './kind/fair.ts';
import { ExclusiveKind, type LockKind, SharedKind } from './kind/lock-kind.ts';
import { PermitKind, slotsOf } from './kind/semaphore.ts';
import { type LockOptions, resourcesOf, type Terms, termsOf } from './quorum/option.ts';
import type { QuorumContext } from './quorum/quorum-context.ts';

export interface LockRequest {
  readonly resources: readonly string[];
  /** For a semaphore, those of all its permits. */
  readonly keys: readonly ResourceKeys[];
  readonly terms: Terms;
  /** The caller expects that the lock may be taken. */
  readonly isTry?: boolean;
}

/** @throws RangeError, TypeError for invalid arguments; the signal's reason if it has aborted */
export function parseRequest(
  { settings, cancellations, hasCluster }: QuorumContext,
  given: string | readonly string[],
  options: LockOptions,
): LockRequest {
  cancellations.throwIfClosed();
  const resources = resourcesOf(given);
  const terms = termsOf(settings, options);
  const { permits } = terms;
  if (permits > 0 && resources.length > 1)
    throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${resources.length}`);
  const first = resources[0] ?? '';
  const keys =
    permits > 0
      ? slotsOf(settings.prefix, first, permits)
      : resources.length === 1
        ? [keysOf(settings.prefix, first)]
        : resources.map((resource) => keysOf(settings.prefix, resource));
  if (hasCluster) assertOneSlot(keys);
  terms.signal?.throwIfAborted();
  return { resources, keys, terms };
}

/** Whether it is for a mutex on one resource, by a caller that is prepared to wait. */
export function isPlainMutex({ terms, keys }: LockRequest): boolean {
  return !terms.isShared && terms.permits === 0 && !terms.isFair && keys.length === 1 && terms.waitMs > 0;
}

/** @param nextName names a waiter in the queue of a fair lock */
export function kindOf(context: QuorumContext, request: LockRequest, nextName: () => string): LockKind {
  const { keys, terms, resources } = request;
  const { ttlMs, permits, isShared, waitMs } = terms;
  const { hints, batchers, settings } = context;
  const given = { keys, ttlMs, hint: () => hints.of(resources) };
  if (permits > 0) return new PermitKind(context, given);
  if (isShared) return new SharedKind(given);
  const want = (ms: number) => {
    for (const batcher of batchers) batcher.send(wantRequest(keys, ms), () => {});
  };
  // A grant that a release hands over is not known to be on disk.
  const queued = isPlainMutex(request) && !settings.waitForDisk ? keys[0] : undefined;
  const exclusive = new ExclusiveKind(given, waitMs === 0 ? undefined : want, queued);
  return terms.isFair ? new FairKind(context, exclusive, { keys, ttlMs, waiter: nextName() }) : exclusive;
}

/** @throws RangeError for resources that a cluster stores in different slots */
function assertOneSlot(keys: readonly ResourceKeys[]): void {
  const [first, ...others] = keys;
  if (first === undefined) return;
  const apart = others.find(({ lock }) => slotOf(lock) !== slotOf(first.lock));
  if (apart === undefined) return;
  throw new RangeError(
    `${first.resource} and ${apart.resource} are in different hash slots of the cluster: give them the same {hash tag}`,
  );
}
