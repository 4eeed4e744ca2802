/** The clock of a server process, and what it says about itself. The INFO fields are those of redis-server 7.0. */
import { withEvictedLocks } from '../../invariant/backup.ts';
import { EPOCH_MS } from '../machine/process.ts';
import type { Entry, Host } from '../machine/server.ts';
import { type Deployment, hasAof, rateOf } from './setting.ts';
import type { ServerProcess } from './state.ts';

export function clockOf(deployment: Deployment, { clockMs }: ServerProcess, nowMs: number): number {
  return EPOCH_MS + clockMs + Math.floor(nowMs * rateOf(deployment, 'servers'));
}

/** Returns the true time at which a server's clock has passed `shownMs`. */
export function timeAfter(deployment: Deployment, { clockMs }: ServerProcess, shownMs: number): number {
  return Math.ceil((shownMs + 1 - EPOCH_MS - clockMs) / rateOf(deployment, 'servers'));
}

/** Returns the keys that haven't expired, including the evicted locks that their backups would restore. */
export function entriesOf(deployment: Deployment, process: ServerProcess, nowMs: number): readonly Entry[] {
  const shownMs = clockOf(deployment, process, nowMs);
  const live = process.data.entries.filter(({ expiresAtMs }) => expiresAtMs < 0 || expiresAtMs >= shownMs);
  return withEvictedLocks(live, shownMs);
}

/** The key of a lock or a permit, or a plain name, as the drop-in and redlock 5 use it. */
const LOCK_KEY = /^(lock:(permit:\d:)?\{\d\}|\d)$/;
/** A lock's value, without its fencing token. */
const VALUE = /^\d{24}[^|]*/;

export function isLockKey({ key }: Entry): boolean {
  return LOCK_KEY.test(key);
}

/** Returns the values of the holders that a key stores. The first digit of each is the number of its client. */
export function holdersIn(entry: Entry): readonly string[] {
  return isLockKey(entry) ? entry.words.flatMap((word) => VALUE.exec(word)?.[0] ?? []) : [];
}

/** Returns the key of the record for a lock. On a cluster, the model's names are their own slots' hash tags. */
export function recordKeyOf({ libraries, isCluster }: Deployment, lockKey: string): string {
  const prefix = libraries.length > 0 ? 'tidelock:' : 'lock:';
  return isCluster ? `${prefix}record:{${lockKey.replace('}', '').slice(-1)}}` : `${prefix}record`;
}

export function policyOf({ eviction }: Deployment, { policy }: ServerProcess): Deployment['eviction'] {
  return policy ?? eviction;
}

export function runIdOf({ run }: ServerProcess): string {
  return `a${run}`;
}

export function infoOf(deployment: Deployment, process: ServerProcess, nowMs: number): string {
  const { startedAtMs, loadedKeys, term, wasReplica } = process;
  // Redis subtracts two times that are each rounded down to seconds.
  const seconds = (atMs: number) => Math.floor(clockOf(deployment, process, atMs) / 1_000);
  const fields = {
    redis_version: '7.0.15',
    // Dragonfly has no run ID, but draws a replication ID at every start.
    [deployment.identity === 'info' ? 'master_replid' : 'run_id']: runIdOf(process),
    uptime_in_seconds: seconds(nowMs) - seconds(startedAtMs),
    used_memory: 1_000_000,
    maxmemory: 0,
    maxmemory_policy: policyOf(deployment, process),
    evicted_keys: process.evictions ?? 0,
    rdb_last_load_keys_loaded: loadedKeys,
    aof_enabled: hasAof(deployment) ? 1 : 0,
    total_net_repl_input_bytes: wasReplica ? 900 : 0,
    master_replid2: term === 0 ? '0'.repeat(40) : `b${term}`,
    second_repl_offset: term === 0 ? -1 : 901,
    // A master with replicas has a backlog too. Leaving it out gives check.lua the least reason for a grace period.
    repl_backlog_active: wasReplica ? 1 : 0,
    repl_backlog_first_byte_offset: term === 0 ? 0 : 1,
  };
  return `# Server\r\n${Object.entries(fields)
    .map(([name, value]) => `${name}:${value}\r\n`)
    .join('')}`;
}

/** Returns the settings that CONFIG GET reports. */
export function configOf(deployment: Deployment): ReadonlyMap<string, string> {
  return new Map([
    ['appendonly', hasAof(deployment) ? 'yes' : 'no'],
    ['appendfsync', deployment.isSynced ? 'always' : 'everysec'],
    ['no-appendfsync-on-rewrite', 'no'],
    ['io-threads', deployment.hasIoThreads ? '4' : '1'],
  ]);
}

export function hostOf(
  deployment: Deployment,
  process: ServerProcess,
  nowMs: number,
  channels: readonly string[],
): Host {
  const { identity, isCluster } = deployment;
  return {
    nowMs: clockOf(deployment, process, nowMs),
    info: (identity === 'all' || identity === 'info') && infoOf(deployment, process, nowMs),
    hasAcl: identity === 'witness',
    allowsObject: identity !== 'info' && identity !== 'none',
    allowsPubsub: true,
    node: isCluster && `node${process.machine}`,
    cluster: `cluster_state:ok\r\ncluster_current_epoch:${process.epoch}\r\ncluster_my_epoch:${process.epoch}\r\n`,
    channels,
  };
}

/** Returns a string that determines the result of `hostOf`. */
export function hostKeyOf(
  deployment: Deployment,
  process: ServerProcess,
  nowMs: number,
  channels: readonly string[],
): string {
  const { identity, isCluster } = deployment;
  const { evictions, machine, run, startedAtMs, loadedKeys, epoch, term, wasReplica, clockMs } = process;
  return `${nowMs} ${identity} ${policyOf(deployment, process)} ${evictions} ${isCluster} ${hasAof(deployment)} ${rateOf(deployment, 'servers')} ${machine} ${run} ${startedAtMs} ${loadedKeys} ${epoch} ${term} ${wasReplica} ${clockMs} ${channels}`;
}
