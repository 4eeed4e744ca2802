/** Implements `inspect` and `forceRelease`, which operate on locks that the caller doesn't hold. */

import { checkInteger } from '../../../base/input/option-value.ts';
import { MAX_TOKEN } from '../core/vote.ts';
import { allPermitKeysOf, keysOf, permitKeysOf, type ResourceKeys } from '../message/key.ts';
import { countReleased } from '../message/release-reply.ts';
import { MAX_DURATION_MS, MAX_PERMITS, normalizeResources } from '../option.ts';
import { releaseRequest } from '../script/release.ts';
import { scanRequest } from '../script/scan.ts';
import { askQuorum } from '../voting/ask-quorum.ts';
import { findPossibleHolders, type LockHolder } from '../voting/holder-query.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import type { QuorumLocks } from '../wiring/quorum-locks.ts';

/** Options for {@link Redlock.inspect}. */
export interface InspectOptions {
  /**
   * Selects one permit of a semaphore, numbered from 0. Without it, `inspect` reports the holders of all permits, and
   * `forceRelease` removes the mutex or the permit that has the token.
   */
  readonly slot?: number | undefined;
}

/** Options for {@link Redlock.forceRelease}. */
export interface ForceReleaseOptions extends InspectOptions {
  /** The fencing token of the holder to remove, as reported by `inspect`. */
  readonly token: number;
}

/**
 * Returns the lock's holder, or undefined if the lock is free.
 * @throws LockUnavailable if no quorum answers, or during a grace period in which the holder may still reclaim the lock
 */
export async function inspect(
  locks: QuorumLocks,
  name: string,
  options: InspectOptions = {},
): Promise<LockHolder | undefined> {
  const [holder] = await findPossibleHolders(locks.context, resourceKeysOf(locks, name, options));
  if (holder === undefined) return undefined;
  const { label, token, remainingMs, readers } = holder;
  return { label, token, remainingMs, readers };
}

/** Like `inspect`, but if no mutex or read lock with this name is held, it looks at the permits of a semaphore. */
export async function inspectAnyKind(
  locks: QuorumLocks,
  name: string,
  options: InspectOptions,
): Promise<LockHolder | undefined> {
  const holder = await inspect(locks, name, options);
  if (holder !== undefined || options.slot !== undefined) return holder;
  const holders = await listPermitHolders(locks, name);
  return holders[0] && { ...holders[0], holders };
}

async function listPermitHolders(
  locks: QuorumLocks,
  name: string,
): Promise<(LockHolder & { readonly slot: number })[]> {
  const taken = await findTakenPermits(locks.context, resourceKeysOf(locks, name, {}).resource);
  const found = await Promise.all(taken.map((slot) => inspect(locks, name, { slot })));
  return found.flatMap((each, index) => (each === undefined ? [] : { ...each, slot: taken[index]! }));
}

/** Only a semaphore's callers know how many permits it has, so this scans as many as there can be. */
async function findTakenPermits(context: QuorumContext, resource: string): Promise<readonly number[]> {
  const { inspections, cancellations, settings } = context;
  await inspections.whenEntered(cancellations.forSignal(undefined));
  try {
    cancellations.throwIfClosed();
    const request = scanRequest(allPermitKeysOf(settings.prefix, resource, MAX_PERMITS));
    const replies = await askQuorum(context, {
      resource,
      action: 'inspect',
      request,
      select: ({ permits }) => permits,
    });
    return [...new Array(MAX_PERMITS).keys()].filter((slot) =>
      replies.some((permits) => permits[slot]?.kind !== 'free'),
    );
  } finally {
    inspections.leave();
  }
}

/** Resolves to false if the lock is free, or has another holder. @throws LockUnavailable if no quorum answers */
export async function forceRelease(
  locks: QuorumLocks,
  name: string,
  options: ForceReleaseOptions,
): Promise<boolean> {
  const { context } = locks;
  const token = checkInteger('token', options.token, 0, MAX_TOKEN);
  const keys = resourceKeysOf(locks, name, options);
  // A failed attempt can have the holder's token. If an instance doesn't reply, either of them may be the holder.
  const holders = (await findPossibleHolders(context, keys)).filter((holder) => holder.token === token);
  if (holders.length === 0 && options.slot === undefined) return forceReleasePermit(locks, name, token);
  if (holders.some(({ readers }) => readers > 0))
    throw new RangeError(
      `${name} is held by readers, and forceRelease can't remove readers: wait for them to finish or expire`,
    );
  const releases = holders.map(({ remainingMs, value }) => {
    locks.findHeld(value)?.markLost();
    const revokedMs = Math.ceil(Math.min(remainingMs, MAX_DURATION_MS)) + context.restartPolicy.graceMs;
    return askQuorum(context, {
      resource: name,
      action: 'release',
      request: releaseRequest({ resources: [keys], value }, 'waiters', 0, revokedMs),
      select: (reply) => countReleased(reply),
    });
  });
  return (await Promise.all(releases)).flat().includes(1);
}

/** @throws RangeError if several permits have the token, because each permit counts its own */
async function forceReleasePermit(locks: QuorumLocks, name: string, token: number): Promise<boolean> {
  const slots = (await listPermitHolders(locks, name))
    .filter((holder) => holder.token === token)
    .map(({ slot }) => slot);
  if (slots.length > 1)
    throw new RangeError(
      `the permits ${slots.join(', ')} of ${name} have the token ${token}: pass the slot that inspect() reports`,
    );
  return slots[0] !== undefined && forceRelease(locks, name, { token, slot: slots[0] });
}

function resourceKeysOf({ context }: QuorumLocks, name: string, { slot }: InspectOptions): ResourceKeys {
  context.cancellations.throwIfClosed();
  const [resource = ''] = normalizeResources(name);
  const { prefix } = context.settings;
  if (slot === undefined) return keysOf(prefix, resource);
  return permitKeysOf(prefix, resource, checkInteger('slot', slot, 0, MAX_PERMITS - 1));
}
