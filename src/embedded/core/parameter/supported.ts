/**
 * The parameters that tidelock implements: one row for each field of `Config`, with the same types and bounds as in
 * Redis.
 */
import type { Config } from './config.ts';
import { REDIS_7_0_LETTERS, REDIS_8_8_LETTERS } from './keyspace-event.ts';
import {
  BOOLEAN_RULE,
  enumRule,
  fileNameRule,
  INT_MAX,
  integerRule,
  memoryRule,
  TEXT_RULE,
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

const ACCESS_LEVEL_RULE = enumRule('no', 'yes', 'local');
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
type PostRedis70Parameter =
  `set-max-listpack-${string}` | `commandlog-${string}` | `slowlog-entry-${string}` | `stream-idmp-${string}`;

export const SUPPORTED_PARAMETERS: Readonly<
  Record<Exclude<keyof Config, PostRedis70Parameter>, SupportedParameter>
> = {
  'hash-max-listpack-entries': { rule: integerRule() },
  'hash-max-listpack-value': { rule: memoryRule() },
  'list-max-listpack-size': { rule: integerRule(-2147483648, INT_MAX) },
  'set-max-intset-entries': { rule: integerRule() },
  'zset-max-listpack-entries': { rule: integerRule() },
  'zset-max-listpack-value': { rule: memoryRule() },
  'stream-node-max-bytes': { rule: memoryRule() },
  'stream-node-max-entries': { rule: integerRule() },
  'hll-sparse-max-bytes': { rule: memoryRule() },
  'proto-max-bulk-len': { rule: memoryRule(MIB) },
  'client-query-buffer-limit': { rule: memoryRule(MIB) },
  'busy-reply-threshold': { rule: integerRule() },
  'notify-keyspace-events': { rule: KEYSPACE_EVENTS_RULE },
  requirepass: { rule: TEXT_RULE },
  'acllog-max-len': { rule: integerRule() },
  'acl-pubsub-default': { rule: enumRule('allchannels', 'resetchannels') },
  'protected-mode': { rule: BOOLEAN_RULE },
  maxclients: { rule: integerRule(1, '4294967295') },
  timeout: { rule: integerRule(0, INT_MAX) },
  'tcp-keepalive': { rule: integerRule(0, INT_MAX) },
  'tcp-backlog': { rule: integerRule(0, INT_MAX), mutability: 'immutable' },
  port: { rule: integerRule(0, '65535'), mutability: 'start' },
  bind: { rule: { kind: 'addresses' }, mutability: 'start' },
  unixsocket: { rule: TEXT_RULE, mutability: 'immutable' },
  unixsocketperm: { rule: { kind: 'octal', min: 0, max: '777' }, mutability: 'immutable' },
  databases: { rule: integerRule(1, INT_MAX), mutability: 'immutable' },
  'enable-debug-command': { rule: ACCESS_LEVEL_RULE, mutability: 'immutable' },
  'enable-protected-configs': { rule: ACCESS_LEVEL_RULE, mutability: 'immutable' },
  hz: { rule: integerRule(0, INT_MAX) },
  'cluster-enabled': { rule: BOOLEAN_RULE, mutability: 'immutable' },
  'cluster-node-timeout': { rule: integerRule(0) },
  'cluster-announce-hostname': { rule: { kind: 'host name' } },
  'cluster-announce-ip': { rule: TEXT_RULE },
  'cluster-announce-port': { rule: integerRule(0, '65535') },
  'cluster-announce-bus-port': { rule: integerRule(0, '65535') },
  'cluster-preferred-endpoint-type': { rule: enumRule('ip', 'hostname', 'unknown-endpoint') },
  'cluster-require-full-coverage': { rule: BOOLEAN_RULE },
  'cluster-allow-reads-when-down': { rule: BOOLEAN_RULE },
  'cluster-allow-pubsubshard-when-down': { rule: BOOLEAN_RULE },
  'cluster-allow-replica-migration': { rule: BOOLEAN_RULE },
  'cluster-migration-barrier': { rule: integerRule(0, INT_MAX) },
  'cluster-replica-no-failover': { rule: BOOLEAN_RULE },
  'cluster-replica-validity-factor': { rule: integerRule(0, INT_MAX) },
  loglevel: { rule: enumRule('debug', 'verbose', 'notice', 'warning') },
  'slowlog-log-slower-than': { rule: integerRule(-1) },
  'slowlog-max-len': { rule: integerRule() },
  'latency-monitor-threshold': { rule: integerRule() },
  'tracking-table-max-keys': { rule: integerRule() },
  'latency-tracking': { rule: BOOLEAN_RULE },
  'latency-tracking-info-percentiles': { rule: { kind: 'percentiles' } },
  maxmemory: { rule: memoryRule() },
  'maxmemory-policy': {
    rule: { kind: 'enum', choices: EVICTION_POLICIES, newer: ['volatile-lrm', 'allkeys-lrm'] },
  },
  'maxmemory-samples': { rule: integerRule(1, INT_MAX) },
  'maxmemory-eviction-tenacity': { rule: integerRule(0, '100') },
  'maxmemory-clients': { rule: { kind: 'memory or percent' } },
  'lfu-log-factor': { rule: integerRule(0, INT_MAX) },
  'lfu-decay-time': { rule: integerRule(0, INT_MAX) },
  'client-output-buffer-limit': { rule: { kind: 'output limits' } },
  // These two parameters only decide whether a deletion is propagated as UNLINK or DEL. The garbage collector frees the
  // memory either way.
  'lazyfree-lazy-eviction': { rule: BOOLEAN_RULE },
  'lazyfree-lazy-expire': { rule: BOOLEAN_RULE },
  // An in-memory engine has no directory for an AOF, so the persistence layer refuses to enable `appendonly` on it.
  appendonly: { rule: BOOLEAN_RULE },
  appenddirname: { rule: fileNameRule('appenddirname'), mutability: 'immutable' },
  appendfilename: { rule: fileNameRule('appendfilename'), mutability: 'immutable' },
  appendfsync: { rule: enumRule('everysec', 'always', 'no') },
  'auto-aof-rewrite-percentage': { rule: integerRule(0, INT_MAX) },
  'auto-aof-rewrite-min-size': { rule: memoryRule() },
  'aof-timestamp-enabled': { rule: BOOLEAN_RULE },
  'aof-disable-auto-gc': { rule: BOOLEAN_RULE },
  'aof-load-truncated': { rule: BOOLEAN_RULE },
  'aof-use-rdb-preamble': { rule: BOOLEAN_RULE },
  'no-appendfsync-on-rewrite': { rule: BOOLEAN_RULE },
  save: { rule: { kind: 'save' } },
  dir: { rule: TEXT_RULE, mutability: 'start', isProtected: true },
  dbfilename: { rule: fileNameRule('dbfilename'), isProtected: true },
  rdbcompression: { rule: BOOLEAN_RULE },
  rdbchecksum: { rule: BOOLEAN_RULE, mutability: 'immutable' },
  'stop-writes-on-bgsave-error': { rule: BOOLEAN_RULE },
  'min-replicas-to-write': { rule: integerRule(0, INT_MAX) },
  'shutdown-timeout': { rule: integerRule(0, INT_MAX) },
  'min-replicas-max-lag': { rule: integerRule(0, INT_MAX) },
  'repl-backlog-size': { rule: memoryRule(1) },
  'repl-backlog-ttl': { rule: integerRule() },
  'repl-ping-replica-period': { rule: integerRule(1, INT_MAX) },
  'repl-timeout': { rule: integerRule(1, INT_MAX) },
  replicaof: { rule: TEXT_RULE, mutability: 'immutable' },
  masterauth: { rule: TEXT_RULE },
  masteruser: { rule: TEXT_RULE },
  'tls-replication': { rule: BOOLEAN_RULE },
  'tls-port': { rule: integerRule(0, '65535'), mutability: 'start' },
  'tls-ca-cert-file': { rule: TEXT_RULE, mutability: 'start' },
  'tls-cert-file': { rule: TEXT_RULE, mutability: 'start' },
  'tls-key-file': { rule: TEXT_RULE, mutability: 'start' },
  'tls-client-cert-file': { rule: TEXT_RULE },
  'tls-client-key-file': { rule: TEXT_RULE },
  'tls-client-key-file-pass': { rule: TEXT_RULE },
  'bind-source-addr': { rule: TEXT_RULE },
  'replica-announce-ip': { rule: TEXT_RULE },
  'replica-announce-port': { rule: integerRule(0, '65535') },
  'replica-announced': { rule: BOOLEAN_RULE },
  'replica-priority': { rule: integerRule(0, INT_MAX) },
  'replica-ignore-maxmemory': { rule: BOOLEAN_RULE },
  'replica-read-only': { rule: BOOLEAN_RULE },
  'replica-serve-stale-data': { rule: BOOLEAN_RULE },
  'propagation-error-behavior': { rule: enumRule('ignore', 'panic', 'panic-on-replicas') },
  'skip-unsupported-data': { rule: BOOLEAN_RULE },
  // In redis-server, these parameters only tune internals that clients can't observe. In tidelock, the only effect of
  // `lazyfree-lazy-server-del` is whether a deletion is propagated as UNLINK or DEL.
  'list-compress-depth': { rule: integerRule(0, INT_MAX) },
  activerehashing: { rule: BOOLEAN_RULE },
  'active-expire-effort': { rule: integerRule(1, '10') },
  'dynamic-hz': { rule: BOOLEAN_RULE },
  'lazyfree-lazy-server-del': { rule: BOOLEAN_RULE },
  'lazyfree-lazy-user-del': { rule: BOOLEAN_RULE },
  'lazyfree-lazy-user-flush': { rule: BOOLEAN_RULE },
  // These replication settings have no effect. A replica always receives the full dataset directly, without a file, and
  // keeps its old data until the new data has loaded.
  'repl-disable-tcp-nodelay': { rule: BOOLEAN_RULE },
  'repl-diskless-load': { rule: enumRule('disabled', 'on-empty-db', 'swapdb') },
  'repl-diskless-sync': { rule: BOOLEAN_RULE },
  'repl-diskless-sync-delay': { rule: integerRule(0, INT_MAX) },
  'repl-diskless-sync-max-replicas': { rule: integerRule(0, INT_MAX) },
  'replica-lazy-flush': { rule: BOOLEAN_RULE },
};
