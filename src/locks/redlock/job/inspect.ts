/** Implements `inspect` and `forceRelease`, which operate on locks that the caller doesn't hold. */
import { textOf, toNumber } from '../../../client/normalise-reply.ts';
import { keysOf, type ResourceKeys } from '../core/key.ts';
import type { Quorum } from '../core/quorum.ts';
import { holderQueryRequest, releaseRequest, remainingTtlRequest } from '../core/request.ts';
import { MAX_TOKEN } from '../core/vote.ts';
import { extractLabel } from '../failure/holder.ts';
import { countReleased } from '../failure/release-vote.ts';
import { allPermitKeysOf, parseRemainingTtls, permitKeysOf } from '../kind/semaphore.ts';
import { askQuorum } from '../quorum/ask-all.ts';
import { checkInteger, MAX_DURATION_MS, MAX_PERMITS, normalizeResources } from '../quorum/option.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';
import type { QuorumLocks } from '../quorum-locks.ts';

/** The holder of a lock, as {@link Redlock.inspect} found it. The lock may have changed hands since. */
export interface LockHolder {
  /** The holder's `label` option, which is `hostname:pid` by default. It is empty if the holder runs tidelock 0.1. */
  readonly label: string;
  /** The holder's fencing token. For a read lock, this is the token of the latest reader. */
  readonly token: number;
  /** The time until the lock expires unless it is renewed, in milliseconds. */
  readonly remainingMs: number;
  /**
   * The number of readers that share the lock, or 0 for an exclusive lock. With readers, `label` names the one whose
   * lock expires last.
   */
  readonly readers: number;
  /** For a semaphore that you inspect without `slot`, the number of this holder's permit. */
  readonly slot?: number;
  /** For a semaphore that you inspect without `slot`, the holders of all permits that are taken, this one first. */
  readonly holders?: readonly LockHolder[];
}

/** Options for {@link Redlock.inspect}. */
export interface InspectOptions {
  /** Selects one permit of a semaphore, numbered from 0. Without it, `forceRelease` applies to the mutex with that name. */
  readonly slot?: number;
}

/** Options for {@link Redlock.forceRelease}. */
export interface ForceReleaseOptions extends InspectOptions {
  /** The fencing token of the holder to remove, as reported by `inspect`. */
  readonly token: number;
}

/** A lock's holder according to one instance, or `'free'`. */
export type HolderReport = (LockHolder & { readonly value: string }) | 'free';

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
  const { context } = locks;
  const { resource } = resourceKeysOf(locks, name, {});
  // Only a semaphore's callers know how many permits it has.
  const permits = allPermitKeysOf(context.settings.prefix, resource, MAX_PERMITS);
  const request = remainingTtlRequest(permits);
  const ttls = await askQuorum(context, { resource, action: 'inspect', request, parse: parseRemainingTtls });
  const taken = [...permits.keys()].filter((slot) => ttls.some((each) => each[slot] !== 0));
  const found = await Promise.all(taken.map((slot) => inspect(locks, name, { slot })));
  const holders = found.flatMap((each, index) =>
    each === undefined ? [] : { ...each, slot: taken[index]! },
  );
  return holders[0] && { ...holders[0], holders };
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
      parse: countReleased,
    });
  });
  return (await Promise.all(releases)).flat().includes(1);
}

function resourceKeysOf({ context }: QuorumLocks, name: string, { slot }: InspectOptions): ResourceKeys {
  context.cancellations.throwIfClosed();
  const [resource = ''] = normalizeResources(name);
  const { prefix } = context.settings;
  if (slot === undefined) return keysOf(prefix, resource);
  return permitKeysOf(prefix, resource, checkInteger('slot', slot, 0, MAX_PERMITS - 1));
}

/** @throws LockUnavailable if no quorum answers */
export async function findPossibleHolders(
  context: QuorumContext,
  keys: ResourceKeys,
): Promise<readonly Exclude<HolderReport, 'free'>[]> {
  const sightings = await askQuorum(context, {
    resource: keys.resource,
    action: 'inspect',
    request: holderQueryRequest(keys),
    parse: parseHolderReport,
  });
  return listPossibleHolders(sightings, context.quorum);
}

/** Returns the holders that have a quorum, or could have one with the instances that didn't reply, the likeliest first. */
export function listPossibleHolders(
  sightings: readonly HolderReport[],
  { instances, votes }: Quorum,
): readonly Exclude<HolderReport, 'free'>[] {
  const holders = sightings.filter((sighting) => sighting !== 'free');
  return holders
    .map((one) =>
      holders.filter((other) => (one.readers > 0 ? other.readers > 0 : other.value === one.value)),
    )
    .filter((group, at) => group[0] === holders[at] && group.length + instances - sightings.length >= votes)
    .sort((a, b) => b.length - a.length)
    .map((group) => ({
      ...[...group].sort((a, b) => b.token - a.token)[0]!,
      remainingMs: Math.min(...group.map(({ remainingMs }) => remainingMs)),
    }));
}

function parseHolderReport(answer: unknown): HolderReport | undefined {
  const [word, value = '', token, leftMs, readers] = Array.isArray(answer) ? answer.map(textOf) : [];
  if (word !== 'holder') return word === 'free' ? 'free' : undefined;
  const remainingMs = toNumber(leftMs) < 0 ? Number.POSITIVE_INFINITY : toNumber(leftMs);
  return {
    value,
    label: extractLabel(value),
    token: toNumber(token),
    remainingMs,
    readers: toNumber(readers),
  };
}
