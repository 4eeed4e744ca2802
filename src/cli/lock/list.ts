/** `tidelock locks`: lists the locks that a quorum of servers agrees on, and the schedules of `runOnce`. */
import { parseLockKey } from '../../locks/redlock/core/key.ts';
import type { Quorum } from '../../locks/redlock/core/quorum.ts';
import { type LockHolder, listPossibleHolders } from '../../locks/redlock/quorum/holder-query.ts';
import { QuorumLocks } from '../../locks/redlock/quorum-locks.ts';
import { hideSecrets } from '../terminal/output.ts';
import { describeHolder, escapeControlCharacters, formatTable } from './format.ts';
import { readServerContents, type ServerContents } from './scan.ts';
import { createLockServers, type LockServer, type ServerOptions } from './server.ts';

interface ListOptions extends ServerOptions {
  readonly json?: boolean;
  readonly schedules?: boolean;
}

interface LockRow extends LockHolder {
  readonly name: string;
  /** The permit number, if the lock is a semaphore. */
  readonly slot?: number;
}

interface ScheduleRow {
  readonly name: string;
  /** When the next run is due, by the server's clock, in milliseconds since the Unix epoch. */
  readonly dueAtMs: number;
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
    console.log(formatListing(locksIn(contents, prefix, quorum), schedulesIn(contents), options));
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
  return sortedKeys(contents.map(({ dueAtMsByName }) => dueAtMsByName)).map((name) => ({
    name,
    dueAtMs: Math.max(...contents.map(({ dueAtMsByName }) => dueAtMsByName.get(name) ?? 0)),
  }));
}

function sortedKeys(maps: readonly ReadonlyMap<string, unknown>[]): readonly string[] {
  return [...new Set(maps.flatMap((map) => [...map.keys()]))].sort();
}

function formatListing(
  locks: readonly LockRow[],
  schedules: readonly ScheduleRow[],
  options: ListOptions,
): string {
  if (options.json === true) return JSON.stringify(options.schedules ? schedules : locks, undefined, 2);
  if (options.schedules === true) return formatSchedules(schedules);
  return formatLocks(locks) + (schedules.length === 0 ? '' : `\n\n${formatSchedules(schedules)}`);
}

function formatLocks(rows: readonly LockRow[]): string {
  if (rows.length === 0) return 'No locks are held.';
  return formatTable([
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
  return formatTable([
    ['JOB', 'NEXT DUE'],
    ...rows.map(({ name, dueAtMs }) => [escapeControlCharacters(name), new Date(dueAtMs).toISOString()]),
  ]);
}
