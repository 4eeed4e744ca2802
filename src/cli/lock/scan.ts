/**
 * Reads the locks, schedules and pauses of one server or cluster. It uses plain commands instead of peek.lua, because a
 * read-only user (`+@read`) may not run scripts.
 */
import { describeSystemError } from '../../base/system-error.ts';
import { extractLabel } from '../../locks/redlock/failure/blocking-holder.ts';
import {
  ATTEMPT_FIELDS,
  type AttemptRecord,
  parseAttemptRecord,
} from '../../locks/redlock/job/attempt-record.ts';
import { keysOf, parseLockKey, permitKeysOf, restartRecordKey } from '../../locks/redlock/message/key.ts';
import type { HolderReport } from '../../locks/redlock/voting/holder-query.ts';
import { PAUSE_FIELDS, type Pause, parsePause } from './pause-record.ts';
import { type LockServer, ServerError } from './server.ts';

export interface ServerContents {
  readonly server: LockServer;
  /** The locks, by key. */
  readonly locks: Map<string, HolderReport>;
  /** The time at which each `runOnce` job is next due, by name. */
  readonly dueAtMsByName: Map<string, number>;
  /** The last attempt of each job, by name. */
  readonly attemptsByName: Map<string, AttemptReport>;
  /** Every record, with its pause if it has one. A cluster has a record for each hash slot that is in use. */
  readonly pausesByRecord: Map<string, Pause | undefined>;
}

export interface AttemptReport {
  readonly record: AttemptRecord;
  /** Whether this server no longer has the lock under which the attempt began. */
  readonly isLockGone: boolean;
}

/** A standalone server, or one master of a cluster. */
interface ScanTarget {
  readonly server: LockServer;
  readonly address: string | undefined;
  readonly prefix: string;
}

const KEYS_PER_SCAN = 1_000;
/** The member of a read lock that stands for a waiting writer. */
const WAITING_WRITER_MEMBER = '!';

/** @throws Error that says why the server can't be read */
export async function readServerContents(server: LockServer, prefix: string): Promise<ServerContents> {
  const contents: ServerContents = {
    server,
    locks: new Map(),
    dueAtMsByName: new Map(),
    attemptsByName: new Map(),
    pausesByRecord: new Map(),
  };
  for (const address of await mastersOf(server, prefix)) {
    const node = { server, address, prefix };
    let cursor = '0';
    do {
      const [next, keys] = await scan(node, cursor);
      for (const [key, sighting] of await readLocks(node, keys)) contents.locks.set(key, sighting);
      for (const [name, dueAtMs] of await readSchedules(node, keys))
        contents.dueAtMsByName.set(name, dueAtMs);
      for (const [name, attempt] of await readAttempts(node, keys))
        contents.attemptsByName.set(name, attempt);
      for (const [record, pause] of await readPauses(node, keys)) contents.pausesByRecord.set(record, pause);
      cursor = next;
    } while (cursor !== '0');
  }
  return contents;
}

/** Returns the addresses of a cluster's masters, or `[undefined]` for a standalone server. */
async function mastersOf(server: LockServer, prefix: string): Promise<readonly (string | undefined)[]> {
  // These keys are in different slots. A read-only user has no other way to recognise a cluster.
  const [probe] = await server.callAll([['MGET', `${prefix}{a}`, `${prefix}{b}`]]);
  const ranges = (await server.call(['CLUSTER', 'SLOTS']).catch((error: unknown) => {
    if (!(probe instanceof ServerError && probe.code === 'CROSSSLOT')) return [];
    if (!(error instanceof ServerError && error.code === 'NOPERM')) return [];
    throw new Error(`${server.instance.name} is a cluster, so this user also needs +cluster|slots`);
  })) as [number, number, [string | null, number]][];
  const masters = new Set(ranges.map(([, , [host, port]]) => `${host ?? ''}:${port}`));
  return masters.size === 0 ? [undefined] : [...masters];
}

async function scan({ server, address, prefix }: ScanTarget, cursor: string): Promise<[string, string[]]> {
  // After the prefix, a key continues with `{`, `:`, `;`, `permit`, `due`, `run` or `record`. This excludes counters and tombstones.
  const pattern = `${prefix.replace(/[\\*?[\]]/g, '\\$&')}[{:;pdr]*`;
  const args = ['SCAN', cursor, 'MATCH', pattern, 'COUNT', String(KEYS_PER_SCAN)];
  return (await server.call(args, address).catch((error: unknown) => {
    // The server has just answered MGET. Proxies reply to an unsupported command with ERR, or close the connection.
    const mayBeProxy = cursor === '0' && (!(error instanceof ServerError) || error.code === 'ERR');
    const advice = mayBeProxy ? `. ${SHARDING_PROXY_ADVICE}` : '';
    throw new Error(
      `SCAN failed on ${address ?? server.instance.name}: ${describeSystemError(error)}${advice}`,
    );
  })) as [string, string[]];
}

const SHARDING_PROXY_ADVICE =
  "A sharding proxy, such as twemproxy or Envoy, can't list keys. If this is one, run tidelock locks once for each server behind it.";

async function readLocks(
  node: ScanTarget,
  found: readonly string[],
): Promise<readonly [string, HolderReport][]> {
  const { prefix } = node;
  const keys = found.flatMap((key) => {
    const lock = parseLockKey(prefix, key);
    if (lock === undefined) return [];
    return lock.slot === undefined ? keysOf(prefix, lock.name) : permitKeysOf(prefix, lock.name, lock.slot);
  });
  const values = await runPipeline<(string | null)[]>(
    node,
    keys.map(({ lock, tokenCounter }) => ['MGET', lock, tokenCounter]),
  );
  const ttls = await runPipeline<number>(
    node,
    keys.map(({ lock }) => ['PTTL', lock]),
  );
  // MGET returns nil for a read lock, which is a sorted set.
  const shared = keys.filter((_, index) => values[index]?.[0] === null);
  const members = await runPipeline<string[]>(
    node,
    shared.map(({ lock }) => ['ZRANGE', lock, '0', '-1', 'WITHSCORES']),
  );
  const membersOf = new Map(shared.map((each, index) => [each, members[index]]));
  const nowMs = shared.length === 0 ? 0 : await readServerTime(node);
  return keys.map((each, index) => {
    const [holder, counter] = values[index] ?? [];
    return [
      each.lock,
      typeof holder === 'string'
        ? parseExclusiveHolder(holder, Number(ttls[index]))
        : parseSharedHolder(membersOf.get(each) ?? [], Number(counter), nowMs),
    ];
  });
}

function parseExclusiveHolder(holder: string, ttlMs: number): HolderReport {
  const [, value = '-', token] = /^(\S+)\|(\d+)$/.exec(holder) ?? [];
  // Token 0 marks a lock that is reserved for a waiter, and a TTL of -2 a key that no longer exists.
  if (token === '0' || ttlMs === -2) return 'free';
  const remainingMs = ttlMs < 0 ? Number.POSITIVE_INFINITY : ttlMs;
  return { value, label: extractLabel(value), token: Number(token ?? 0), remainingMs, readers: 0 };
}

/** @param members the readers' values, each followed by its deadline, in ascending order */
function parseSharedHolder(members: readonly string[], token: number, nowMs: number): HolderReport {
  const readers = members
    .map((value, index) => ({ value, remainingMs: Number(members[index + 1]) - nowMs }))
    .filter(
      ({ value, remainingMs }, index) =>
        index % 2 === 0 && value !== WAITING_WRITER_MEMBER && remainingMs > 0,
    );
  const last = readers.at(-1);
  return last === undefined
    ? 'free'
    : { ...last, label: extractLabel(last.value), token, readers: readers.length };
}

async function readSchedules(
  node: ScanTarget,
  found: readonly string[],
): Promise<readonly [string, number][]> {
  const prefix = `${node.prefix}due:`;
  const jobs = found.flatMap((key) => parseLockKey(prefix, key) ?? []);
  const times = await runPipeline<string | null>(
    node,
    jobs.map(({ name }) => ['GET', keysOf(prefix, name).lock]),
  );
  return jobs.flatMap(({ name }, index) =>
    /^\d{1,15}$/.test(times[index] ?? '') ? [[name, Number(times[index])]] : [],
  );
}

async function readAttempts(
  node: ScanTarget,
  found: readonly string[],
): Promise<readonly [string, AttemptReport][]> {
  const prefix = `${node.prefix}run:`;
  const names = found.flatMap((key) => parseLockKey(prefix, key)?.name ?? []);
  const readAll = (toRequest: (name: string) => readonly string[]) =>
    runPipeline<(string | null)[]>(node, names.map(toRequest));
  const readRecords = () => readAll((name) => ['HMGET', keysOf(prefix, name).lock, ...ATTEMPT_FIELDS]);
  // An attempt may start or end while its lock is being read, so the record is read before and after.
  const before = await readRecords();
  const holders = await readAll((name) => ['MGET', keysOf(node.prefix, name).lock]);
  const after = await readRecords();
  return names.flatMap((name, index) => {
    const record = parseAttemptRecord(after[index] ?? []);
    if (record === undefined) return [];
    const isHeld = holders[index]?.[0]?.startsWith(`${record.value}|`) === true;
    return [[name, { record, isLockGone: !isHeld && before[index]?.[0] === record.id }]];
  });
}

async function readPauses(
  node: ScanTarget,
  found: readonly string[],
): Promise<readonly [string, Pause | undefined][]> {
  const recordKeyOf = (key: string) => restartRecordKey(node.prefix, /:\{(\d+)\}$/.exec(key)?.[1]);
  const records = found.filter((key) => key === recordKeyOf(key));
  const values = await runPipeline<(string | null)[]>(
    node,
    records.map((record) => ['HMGET', record, ...PAUSE_FIELDS]),
  );
  const nowMs = records.length === 0 ? 0 : await readServerTime(node);
  return records.map((record, index) => [record, parsePause(values[index] ?? [], nowMs)]);
}

/** Runs a pipeline. The result is undefined for a key of another type. */
async function runPipeline<T>(
  { server, address }: ScanTarget,
  requests: readonly (readonly string[])[],
): Promise<readonly (T | undefined)[]> {
  return (await server.callAll(requests, address)).map((result) => {
    if (!(result instanceof ServerError)) return result as T;
    if (result.code === 'WRONGTYPE') return undefined;
    throw result;
  });
}

/** Returns the server's time, or the local time if this user may not call TIME. */
async function readServerTime({ server, address }: ScanTarget): Promise<number> {
  const [time] = await server.callAll([['TIME']], address);
  return Array.isArray(time) ? Number(time[0]) * 1_000 + Math.floor(Number(time[1]) / 1_000) : Date.now();
}
