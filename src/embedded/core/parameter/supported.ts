/**
 * The parameters that tidelock implements: one row for each field of `Config`, with the same types and bounds as in
 * Redis.
 */
import type { Config } from './config.ts';
import { REDIS_7_0_LETTERS, REDIS_8_8_LETTERS } from './keyspace-event.ts';
import {
  BOOLEAN,
  fileName,
  INT_MAX,
  integer,
  memory,
  oneOf,
  TEXT,
  type ValueRule,
} from './parameter-type.ts';

export interface SupportedParameter {
  readonly rule: ValueRule;
  /**
   * Restricts when the parameter can be changed:
   * - `immutable`: it can only be set at startup, and CONFIG SET rejects it.
   * - `start`: it can only be set at startup, although Redis can change it at runtime. CONFIG SET accepts only the
   *   current value.
   * - `never`: only the current value is accepted, even at startup.
   */
  readonly mutability?: 'immutable' | 'start' | 'never';
  /** Whether only the clients allowed by `enable-protected-configs` may change it. */
  readonly isProtected?: boolean;
}

const ACCESS_LEVEL = oneOf('no', 'yes', 'local');
const KEYSPACE_EVENTS_RULE: ValueRule = {
  kind: 'events',
  letters: REDIS_7_0_LETTERS,
  newer: REDIS_8_8_LETTERS,
};
/** The eviction policies of Redis 7.0. */
export const EVICTION_POLICIES = [
  'volatile-lru',
  'volatile-lfu',
  'volatile-random',
  'volatile-ttl',
  'allkeys-lru',
  'allkeys-lfu',
  'allkeys-random',
  'noeviction',
] as const;
const MIB = 1024 * 1024;

/** Parameters that don't exist in Redis 7.0. */
type NewerParameter =
  | `set-max-listpack-${string}`
  | `commandlog-${string}`
  | `slowlog-entry-${string}`
  | `stream-idmp-${string}`;

export const SUPPORTED_PARAMETERS: Readonly<
  Record<Exclude<keyof Config, NewerParameter>, SupportedParameter>
> = {
  'hash-max-listpack-entries': { rule: integer() },
  'hash-max-listpack-value': { rule: memory() },
  'list-max-listpack-size': { rule: integer(-2147483648, INT_MAX) },
  'set-max-intset-entries': { rule: integer() },
  'zset-max-listpack-entries': { rule: integer() },
  'zset-max-listpack-value': { rule: memory() },
  'stream-node-max-bytes': { rule: memory() },
  'stream-node-max-entries': { rule: integer() },
  'hll-sparse-max-bytes': { rule: memory() },
  'proto-max-bulk-len': { rule: memory(MIB) },
  'client-query-buffer-limit': { rule: memory(MIB) },
  'busy-reply-threshold': { rule: integer() },
  'notify-keyspace-events': { rule: KEYSPACE_EVENTS_RULE },
  requirepass: { rule: TEXT },
  'acllog-max-len': { rule: integer() },
  'acl-pubsub-default': { rule: oneOf('allchannels', 'resetchannels') },
  'protected-mode': { rule: BOOLEAN },
  maxclients: { rule: integer(1, '4294967295') },
  timeout: { rule: integer(0, INT_MAX) },
  'tcp-keepalive': { rule: integer(0, INT_MAX) },
  'tcp-backlog': { rule: integer(0, INT_MAX), mutability: 'immutable' },
  port: { rule: integer(0, '65535'), mutability: 'start' },
  bind: { rule: { kind: 'addresses' }, mutability: 'start' },
  unixsocket: { rule: TEXT, mutability: 'immutable' },
  unixsocketperm: { rule: { kind: 'octal', min: 0, max: '777' }, mutability: 'immutable' },
  databases: { rule: integer(1, INT_MAX), mutability: 'immutable' },
  'enable-debug-command': { rule: ACCESS_LEVEL, mutability: 'immutable' },
  'enable-protected-configs': { rule: ACCESS_LEVEL, mutability: 'immutable' },
  hz: { rule: integer(0, INT_MAX) },
  'cluster-enabled': { rule: BOOLEAN, mutability: 'immutable' },
  'cluster-node-timeout': { rule: integer(0) },
  'cluster-announce-hostname': { rule: { kind: 'host name' } },
  'cluster-announce-ip': { rule: TEXT },
  'cluster-announce-port': { rule: integer(0, '65535') },
  'cluster-announce-bus-port': { rule: integer(0, '65535') },
  'cluster-preferred-endpoint-type': { rule: oneOf('ip', 'hostname', 'unknown-endpoint') },
  'cluster-require-full-coverage': { rule: BOOLEAN },
  'cluster-allow-reads-when-down': { rule: BOOLEAN },
  'cluster-allow-pubsubshard-when-down': { rule: BOOLEAN },
  'cluster-allow-replica-migration': { rule: BOOLEAN },
  'cluster-migration-barrier': { rule: integer(0, INT_MAX) },
  'cluster-replica-no-failover': { rule: BOOLEAN },
  'cluster-replica-validity-factor': { rule: integer(0, INT_MAX) },
  loglevel: { rule: oneOf('debug', 'verbose', 'notice', 'warning') },
  'slowlog-log-slower-than': { rule: integer(-1) },
  'slowlog-max-len': { rule: integer() },
  'latency-monitor-threshold': { rule: integer() },
  'tracking-table-max-keys': { rule: integer() },
  'latency-tracking': { rule: BOOLEAN },
  'latency-tracking-info-percentiles': { rule: { kind: 'percentiles' } },
  maxmemory: { rule: memory() },
  'maxmemory-policy': {
    rule: { kind: 'enum', choices: EVICTION_POLICIES, newer: ['volatile-lrm', 'allkeys-lrm'] },
  },
  'maxmemory-samples': { rule: integer(1, INT_MAX) },
  'maxmemory-eviction-tenacity': { rule: integer(0, '100') },
  'maxmemory-clients': { rule: { kind: 'memory or percent' } },
  'lfu-log-factor': { rule: integer(0, INT_MAX) },
  'lfu-decay-time': { rule: integer(0, INT_MAX) },
  'client-output-buffer-limit': { rule: { kind: 'output limits' } },
  // These two parameters only decide whether a deletion is propagated as UNLINK or DEL. The garbage collector frees the
  // memory either way.
  'lazyfree-lazy-eviction': { rule: BOOLEAN },
  'lazyfree-lazy-expire': { rule: BOOLEAN },
  // An in-memory engine has no directory for an AOF, so the persistence layer refuses to enable `appendonly` on it.
  appendonly: { rule: BOOLEAN },
  appenddirname: { rule: fileName('appenddirname'), mutability: 'immutable' },
  appendfilename: { rule: fileName('appendfilename'), mutability: 'immutable' },
  appendfsync: { rule: oneOf('everysec', 'always', 'no') },
  'auto-aof-rewrite-percentage': { rule: integer(0, INT_MAX) },
  'auto-aof-rewrite-min-size': { rule: memory() },
  'aof-timestamp-enabled': { rule: BOOLEAN },
  'aof-disable-auto-gc': { rule: BOOLEAN },
  'aof-load-truncated': { rule: BOOLEAN },
  'aof-use-rdb-preamble': { rule: BOOLEAN },
  'no-appendfsync-on-rewrite': { rule: BOOLEAN },
  save: { rule: { kind: 'save' } },
  dir: { rule: TEXT, mutability: 'start', isProtected: true },
  dbfilename: { rule: fileName('dbfilename'), isProtected: true },
  rdbcompression: { rule: BOOLEAN },
  rdbchecksum: { rule: BOOLEAN, mutability: 'immutable' },
  'stop-writes-on-bgsave-error': { rule: BOOLEAN },
  'min-replicas-to-write': { rule: integer(0, INT_MAX) },
  'shutdown-timeout': { rule: integer(0, INT_MAX) },
  'min-replicas-max-lag': { rule: integer(0, INT_MAX) },
  'repl-backlog-size': { rule: memory(1) },
  'repl-backlog-ttl': { rule: integer() },
  'repl-ping-replica-period': { rule: integer(1, INT_MAX) },
  'repl-timeout': { rule: integer(1, INT_MAX) },
  replicaof: { rule: TEXT, mutability: 'immutable' },
  masterauth: { rule: TEXT },
  masteruser: { rule: TEXT },
  'tls-replication': { rule: BOOLEAN },
  'tls-port': { rule: integer(0, '65535'), mutability: 'start' },
  'tls-ca-cert-file': { rule: TEXT, mutability: 'start' },
  'tls-cert-file': { rule: TEXT, mutability: 'start' },
  'tls-key-file': { rule: TEXT, mutability: 'start' },
  'tls-client-cert-file': { rule: TEXT },
  'tls-client-key-file': { rule: TEXT },
  'tls-client-key-file-pass': { rule: TEXT },
  'bind-source-addr': { rule: TEXT },
  'replica-announce-ip': { rule: TEXT },
  'replica-announce-port': { rule: integer(0, '65535') },
  'replica-announced': { rule: BOOLEAN },
  'replica-priority': { rule: integer(0, INT_MAX) },
  'replica-ignore-maxmemory': { rule: BOOLEAN },
  'replica-read-only': { rule: BOOLEAN },
  'replica-serve-stale-data': { rule: BOOLEAN },
  'propagation-error-behavior': { rule: oneOf('ignore', 'panic', 'panic-on-replicas') },
  'skip-unsupported-data': { rule: BOOLEAN },
  // In redis-server, these parameters only tune internals that clients can't observe. In tidelock, the only effect of
  // `lazyfree-lazy-server-del` is whether a deletion is propagated as UNLINK or DEL.
  'list-compress-depth': { rule: integer(0, INT_MAX) },
  activerehashing: { rule: BOOLEAN },
  'active-expire-effort': { rule: integer(1, '10') },
  'dynamic-hz': { rule: BOOLEAN },
  'lazyfree-lazy-server-del': { rule: BOOLEAN },
  'lazyfree-lazy-user-del': { rule: BOOLEAN },
  'lazyfree-lazy-user-flush': { rule: BOOLEAN },
  // These replication settings have no effect. A replica always receives the full dataset directly, without a file, and
  // keeps its old data until the new data has loaded.
  'repl-disable-tcp-nodelay': { rule: BOOLEAN },
  'repl-diskless-load': { rule: oneOf('disabled', 'on-empty-db', 'swapdb') },
  'repl-diskless-sync': { rule: BOOLEAN },
  'repl-diskless-sync-delay': { rule: integer(0, INT_MAX) },
  'repl-diskless-sync-max-replicas': { rule: integer(0, INT_MAX) },
  'replica-lazy-flush': { rule: BOOLEAN },
};
