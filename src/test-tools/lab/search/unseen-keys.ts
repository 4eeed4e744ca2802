/** Describes a lock whose keys the adapter doesn't recognise, with the line that would recognise them. */

import type { WrittenKey } from '../instance/server.ts';
import { type Plan, planOf } from '../run/plan.ts';
import { createRequestAtLevel, simulate } from '../run/run.ts';
import { formatReadEntry, RESOURCE } from './guess-read-entry.ts';
import { type LockSetup, MIN_PROBE_TTL_MS } from './renewal-probe.ts';

const MAX_LISTED_KEYS = 5;

const CONSEQUENCES = {
  exclusive:
    "didn't recognise any key as a lock, so `exclusion` and the other guarantees that depend on keys or heartbeats weren't fully checked.",
  shared:
    "didn't recognise any reader, so `readers-writers` wasn't fully checked, and `deadline` and `orphans` only checked writers.",
};

export interface UnseenKeys {
  readonly description: string;
  /** Whether the adapter could recognise the keys. The lab can't watch a counter or a list. */
  readonly isWatchable: boolean;
}

/** Lets two clients take the lock in one mode without any fault, and describes what they have written. */
export async function describeUnseenKeys(
  setup: LockSetup,
  { instances, topology = 'single', workload: { ttlMs } }: Plan,
  mode: keyof typeof CONSEQUENCES,
): Promise<UnseenKeys> {
  const { adapter } = setup;
  const writes: WrittenKey[] = [];
  const workload = { rounds: 4, resources: 1, ttlMs: Math.max(ttlMs, MIN_PROBE_TTL_MS) };
  const plan = planOf({ instances, topology, clients: 2, workload });
  await simulate(createRequestAtLevel({ seed: 1, plan, adapter }, setup), {
    readLockFraction: mode === 'shared' ? 1 : 0,
    onKeyWritten: (written) => void writes.push(written),
  });
  const keys = [...new Set(writes.map(({ key, type }) => `${key} (${type})`))];
  const more = keys.length > MAX_LISTED_KEYS ? ', …' : '';
  const description = [
    `The adapter for ${adapter.name} ${CONSEQUENCES[mode]}`,
    `To lock '${RESOURCE}', it wrote ${keys.slice(0, MAX_LISTED_KEYS).join(', ') || 'no key'}${more}.`,
    suggestFix(
      writes,
      adapter.readEntry === undefined ? 'add it to the adapter' : 'merge it with your readEntry',
    ),
  ].join('\n');
  const isWatchable = writes.some(
    ({ key, command, entries }) => key.includes(RESOURCE) && (entries.length > 0 || command === 'set'),
  );
  return { description, isWatchable };
}

function suggestFix(writes: readonly WrittenKey[], action: string): string {
  const collection = writes.find(({ key, entries }) => key.includes(RESOURCE) && entries.length > 0);
  if (collection === undefined)
    return "Return the resource and holder from readLock for a string that is written with SET, or from readEntry for a hash, set or sorted set. The lab can't watch a counter or a list.";
  const caveat =
    collection.type === 'zset'
      ? ' It takes the score for a deadline. If that is the time of the write, add ttlMs.'
      : '';
  return `Check this line against your lock, and ${action}.${caveat}\n  ${formatReadEntry(collection, writes)}`;
}
