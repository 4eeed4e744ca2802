/** Validates the arguments of a lock call, and chooses the kind of lock from them. */

import type { AsyncContext } from '../../../base/host/host.ts';
import { slotOf } from '../../../client/transport/key-slot.ts';
import type { TransferTicket } from '../hold/ticket.ts';
import { AdoptedKind } from '../kind/adopted.ts';
import type { ExclusiveParams } from '../kind/exclusive.ts';
import { ExclusiveKind } from '../kind/exclusive.ts';
import { FairKind } from '../kind/fair.ts';
import type { LockKind } from '../kind/lock-kind.ts';
import { MultiResourceKind } from '../kind/multi-resource.ts';
import { ReadLockKind } from '../kind/read-lock.ts';
import { ReaderAllowance } from '../kind/reader-allowance.ts';
import { type PermitHints, Permits } from '../kind/semaphore/permits.ts';
import { SemaphoreKind } from '../kind/semaphore/semaphore.ts';
import { SharedStates } from '../kind/shared-state.ts';
import { keysOf, permitKeysOf, type ResourceKeys } from '../message/key.ts';
import { type LockOptions, normalizeResources, resolveLockOptions } from '../option.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import type { Caller, CallerParams } from '../wait/caller.ts';
import type { Turn } from '../wait/local-queue.ts';
import { mutexQueueOf } from '../wait/queue-entry.ts';

export interface LockRequest extends CallerParams {
  /** The context of the call, in which the lock's listeners and background work run. */
  readonly asyncContext: AsyncContext;
  /** Set for a call that has waited in a burst: when it was made, on the monotonic clock. */
  readonly calledAtMs?: number;
  /** Set for the parts of a call with `count`. A drain that has begun since the call doesn't refuse them. */
  readonly isAdmitted?: true;
  /** Set for a caller that adopts a transferred lock. */
  readonly transferTicket?: TransferTicket;
  /** Set for a caller of tidelock/node-redlock, which waits and retries in its own way. */
  readonly retryPolicy?: { createKind(caller: Caller, turn: Turn | undefined): LockKind };
}

/** @throws RangeError, TypeError for invalid arguments; the signal's reason if it has aborted */
export function parseRequest(
  { settings, cancellations, hasCluster }: QuorumContext,
  given: string | readonly string[],
  options: LockOptions,
): LockRequest {
  const resources = normalizeResources(given);
  cancellations.throwIfClosed(resources);
  const terms = resolveLockOptions(settings, options);
  const { permits } = terms;
  if (permits > 0 && resources.length > 1)
    throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${resources.length}`);
  const first = resources[0] ?? '';
  const keys =
    permits > 0
      ? [permitKeysOf(settings.prefix, first, 0)]
      : resources.length === 1
        ? [keysOf(settings.prefix, first)]
        : resources.map((resource) => keysOf(settings.prefix, resource));
  if (hasCluster) assertOneSlot(keys);
  terms.signal?.throwIfAborted();
  return { resources, keys, options: terms, asyncContext: settings.host.captureContext() };
}

/** Whether the request is for an ordinary mutex on one resource. */
export function isPlainMutex({ options, keys }: LockRequest): boolean {
  return !options.shared && options.permits === 0 && !options.fair && keys.length === 1;
}

/** Creates the LockKind of each call, and owns the state that concurrent calls share. */
export class LockKinds {
  readonly permitHints: PermitHints = new Map();
  readonly #permits = new SharedStates((caller) => new Permits(caller, this.permitHints));
  readonly #readerAllowances = new SharedStates(() => new ReaderAllowance());

  /** @param turn the turn that the fast path has taken, which only a plain mutex can have */
  create(
    caller: Caller,
    { keys, options, retryPolicy, transferTicket }: LockRequest,
    turn: Turn | undefined,
  ): LockKind {
    if (transferTicket !== undefined) return new AdoptedKind(caller, transferTicket);
    if (retryPolicy !== undefined) return retryPolicy.createKind(caller, turn);
    // A semaphore's gate (several-permits.ts) is a mutex, but another one than the mutex with the semaphore's name.
    if (caller.purpose === 'gate')
      return createMutex(caller, { localQueueNames: [`the gate of ${caller.resources[0]}`] });
    if (options.permits > 0) return new SemaphoreKind(caller, this.#permits);
    if (options.shared) return new ReadLockKind(caller, this.#readerAllowances);
    if (options.fair) return new FairKind(caller);
    return keys.length > 1 && options.waitMs > 0
      ? new MultiResourceKind(caller)
      : createMutex(caller, { turn });
  }
}

function createMutex(caller: Caller, params: ExclusiveParams): LockKind {
  // With `waitForDisk`, don't use the queue, because a lock that a release hands over isn't known to be on disk.
  const usesQueue = caller.options.waitMs > 0 && !caller.context.settings.waitForDisk;
  return new ExclusiveKind(caller, { ...params, queue: usesQueue ? mutexQueueOf(caller) : undefined });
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
