/** `tidelock locks`: lists the locks that a quorum of servers agrees on, the periodic jobs, and pauses. */

import type { Quorum } from '../../locks/redlock/core/quorum.ts';
import { findLatest, type JobRun, toJobRun } from '../../locks/redlock/job/attempt-record.ts';
import { parseLockKey, restartRecordKey } from '../../locks/redlock/message/key.ts';
import { type LockHolder, listPossibleHolders } from '../../locks/redlock/voting/holder-query.ts';
import { QuorumLocks } from '../../locks/redlock/wiring/quorum-locks.ts';
import { hideSecrets } from '../terminal/output.ts';
import { alignColumns } from '../terminal/table.ts';
import { describeHolder, escapeControlCharacters } from './format.ts';
import type { Pause } from './pause-record.ts';
import { readServerContents, type ServerContents } from './scan.ts';
import { createLockServers, type LockServer, type ServerOptions } from './server.ts';

interface ListOptions extends ServerOptions {
  readonly json?: boolean;
  readonly schedules?: boolean;
  readonly pauses?: boolean;
}

interface LockRow extends LockHolder {
  readonly name: string;
  /** The permit number, if the lock is a semaphore. */
  readonly slot?: number;
}

interface ScheduleRow {
  readonly name: string;
  /** When the next run is due, by the server's clock, in milliseconds since the Unix epoch. A job that has only had forced runs has no schedule. */
  readonly dueAtMs: number | undefined;
  readonly lastRun: JobRun | undefined;
}

interface PauseRow extends Pause {
  readonly server: string;
  /** How many hash slots are paused, if the server is a cluster. */
  readonly slots?: number;
}

interface Listing {
  readonly locks: readonly LockRow[];
  readonly schedules: readonly ScheduleRow[];
  readonly pauses: readonly PauseRow[];
}

export async function listLocks(options: ListOptions): Promise<void> {
  const { prefix } = options;
  const servers = createLockServers(options);
  // This only validates the prefix and the list of servers. Restart detection is off, because it would write.
  const { quorum } = new QuorumLocks(
    servers.map(({ instance }) => instance),
    { prefix, restart: 'nothing' },
  );
  try {
    const contents = await readFromQuorum(servers, prefix, quorum);
    const listing = {
      locks: locksIn(contents, prefix, quorum),
      schedules: schedulesIn(contents),
      pauses: contents.flatMap((each) => pauseOf(each, prefix) ?? []),
    };
    console.log(formatListing(listing, options));
  } finally {
    for (const server of servers) server.close();
  }
}

/** @throws Error if fewer than a quorum of the servers can be read */
async function readFromQuorum(
  servers: readonly LockServer[],
  prefix: string,
  { votes }: Quorum,
): Promise<readonly ServerContents[]> {
  const reads = await Promise.allSettled(servers.map((server) => readServerContents(server, prefix)));
  const problems = reads.flatMap((one) => (one.status === 'rejected' ? [String(one.reason?.message)] : []));
  if (servers.length - problems.length < votes) throw new Error(problems.join('\n'));
  for (const problem of problems) console.error(`Warning: ${hideSecrets(problem)}`);
  return reads.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
}

function locksIn(contents: readonly ServerContents[], prefix: string, quorum: Quorum): readonly LockRow[] {
  return sortedKeys(contents.map(({ locks }) => locks)).flatMap((key) => {
    const lock = parseLockKey(prefix, key);
    const [holder] = listPossibleHolders(
      contents.map(({ locks }) => locks.get(key) ?? 'free'),
      quorum,
    );
    if (lock === undefined || holder === undefined) return [];
    const { label, token, remainingMs, readers } = holder;
    return [{ ...lock, label, token, remainingMs, readers }];
  });
}

/** A job only runs if it is due on every server that answers, so the latest time is the one that matters. */
function schedulesIn(contents: readonly ServerContents[]): readonly ScheduleRow[] {
  return sortedKeys(contents.flatMap((each) => [each.dueAtMsByName, each.attemptsByName])).map((name) => ({
    name,
    dueAtMs: Math.max(...contents.map(({ dueAtMsByName }) => dueAtMsByName.get(name) ?? 0)) || undefined,
    lastRun: findLastRun(contents, name),
  }));
}

function findLastRun(contents: readonly ServerContents[], name: string): JobRun | undefined {
  const latest = findLatest(contents.map(({ attemptsByName }) => attemptsByName.get(name)?.record));
  const mayBeRunning = ({ attemptsByName, pausesByRecord }: ServerContents) => {
    const report = attemptsByName.get(name);
    if (report === undefined || report.record.id !== latest?.id) return false;
    // A holder may still reclaim its lock in a grace period. Behind a proxy, all locks are on the shard that has the record.
    return !report.isLockGone || pausesByRecord.size === 0 || [...pausesByRecord.values()].some(Boolean);
  };
  return latest && toJobRun(latest, !contents.some(mayBeRunning));
}

/** Returns the server's longest pause, because the hash slots of a cluster each have their own. */
function pauseOf({ server, pausesByRecord }: ServerContents, prefix: string): PauseRow | undefined {
  const pauses = [...pausesByRecord.values()].filter((pause) => pause !== undefined);
  const [longest] = pauses.sort((a, b) => b.untilAtMs - a.untilAtMs);
  const isSharded = pausesByRecord.get(restartRecordKey(prefix)) === undefined;
  return longest && { server: server.description, ...longest, ...(isSharded && { slots: pauses.length }) };
}

function sortedKeys(maps: readonly ReadonlyMap<string, unknown>[]): readonly string[] {
  return [...new Set(maps.flatMap((map) => [...map.keys()]))].sort();
}

function formatListing({ locks, schedules, pauses }: Listing, options: ListOptions): string {
  const toJson = (rows: readonly object[]) => options.json === true && JSON.stringify(rows, undefined, 2);
  if (options.schedules === true) return toJson(schedules) || formatSchedules(schedules);
  if (options.pauses === true) return toJson(pauses) || formatPauses(pauses);
  const tables = [
    formatLocks(locks),
    schedules.length > 0 && formatSchedules(schedules),
    pauses.length > 0 && formatPauses(pauses),
  ];
  return toJson(locks) || tables.filter(Boolean).join('\n\n');
}

function formatLocks(rows: readonly LockRow[]): string {
  if (rows.length === 0) return 'No locks are held.';
  return alignColumns([
    ['NAME', 'HOLDER', 'TOKEN', 'EXPIRES IN'],
    ...rows.map((row) => [
      escapeControlCharacters(row.name) + (row.slot === undefined ? '' : ` (permit ${row.slot})`),
      describeHolder(row),
      String(row.token),
      Number.isFinite(row.remainingMs) ? `${(row.remainingMs / 1_000).toFixed(1)} s` : 'never',
    ]),
  ]);
}

function formatSchedules(rows: readonly ScheduleRow[]): string {
  if (rows.length === 0) return 'No jobs have a schedule.';
  return alignColumns([
    ['JOB', 'NEXT DUE', 'LAST RUN', 'OUTCOME', 'HOLDER'],
    ...rows.map(({ name, dueAtMs, lastRun }) => [
      escapeControlCharacters(name),
      formatTime(dueAtMs),
      formatTime(lastRun?.startedAtMs),
      lastRun === undefined
        ? '-'
        : lastRun.outcome + (lastRun.attempt > 1 ? ` (attempt ${lastRun.attempt})` : ''),
      escapeControlCharacters(lastRun?.label ?? '') || '-',
    ]),
  ]);
}

function formatTime(atMs: number | undefined): string {
  return atMs === undefined ? '-' : new Date(atMs).toISOString();
}

function formatPauses(rows: readonly PauseRow[]): string {
  if (rows.length === 0) return 'No server is paused.';
  return alignColumns([
    ['PAUSED SERVER', 'NO NEW LOCKS UNTIL', 'REASON'],
    ...rows.map(({ server, slots, untilAtMs, reason }) => [
      slots === undefined ? server : `${server} (${slots} hash ${slots === 1 ? 'slot' : 'slots'})`,
      new Date(untilAtMs).toISOString(),
      reason,
    ]),
  ]);
}
