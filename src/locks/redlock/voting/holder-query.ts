/** Asks a quorum who holds a lock. */

import { isQuorum, type Quorum } from '../core/quorum.ts';
import { extractLabel } from '../failure/blocking-holder.ts';
import type { ResourceKeys } from '../message/key.ts';
import { type PeekReply, peekRequest } from '../script/peek.ts';
import { askQuorum } from './ask-quorum.ts';
import type { QuorumContext } from './quorum-context.ts';

/** The holder of a lock, as {@link Redlock.inspect} found it. The lock may have changed hands since. */
export interface LockHolder {
  /** The holder's `label` option, which is `hostname:pid` by default. It is empty if the holder doesn't report one. */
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

/** A lock's holder according to one instance, or `'free'`. */
export type HolderReport = (LockHolder & { readonly value: string }) | 'free';

/** @throws LockUnavailable if no quorum answers */
export async function findPossibleHolders(
  context: QuorumContext,
  keys: ResourceKeys,
): Promise<readonly Exclude<HolderReport, 'free'>[]> {
  const sightings = await askQuorum(context, {
    resource: keys.resource,
    action: 'inspect',
    request: peekRequest(keys),
    select: toHolderReport,
  });
  return listPossibleHolders(sightings, context.quorum);
}

/** Returns the holders that have a quorum, or could have one with the instances that didn't reply, the likeliest first. */
export function listPossibleHolders(
  sightings: readonly HolderReport[],
  quorum: Quorum,
): readonly Exclude<HolderReport, 'free'>[] {
  const holders = sightings.filter((sighting) => sighting !== 'free');
  return holders
    .map((one) =>
      holders.filter((other) => (one.readers > 0 ? other.readers > 0 : other.value === one.value)),
    )
    .filter(
      (group, at) =>
        group[0] === holders[at] && isQuorum(quorum, group.length + quorum.instances - sightings.length),
    )
    .sort((a, b) => b.length - a.length)
    .map((group) => ({
      ...[...group].sort((a, b) => b.token - a.token)[0]!,
      remainingMs: Math.min(...group.map(({ remainingMs }) => remainingMs)),
    }));
}

export function toHolderReport(reply: PeekReply): HolderReport {
  if (reply.kind === 'free') return 'free';
  const { value, token, leftMs, readers } = reply;
  const remainingMs = leftMs < 0 ? Number.POSITIVE_INFINITY : leftMs;
  return { value, label: extractLabel(value), token, remainingMs, readers };
}
