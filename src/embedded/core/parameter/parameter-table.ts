/**
 * The parameters available to CONFIG GET and SET for the server being imitated: those of Redis 7.0, adjusted for what
 * newer versions added and removed. Only a few of the new parameters have an effect; the rest are fixed to their
 * defaults.
 */
import type { ServerBehaviour } from '../../compat/compat.ts';
import {
  isReleaseInRange,
  NEVER_INTRODUCED,
  type Release,
  releaseOf,
  type SinceVersions,
} from '../../compat/release.ts';
import { REDIS_7_0_LETTERS, REDIS_8_8_LETTERS } from './keyspace-event.ts';
import { LOG_LEVELS } from './log.ts';
import { findSetting } from './other-server-settings.ts';
import { findParameter, type Parameter, parameterNames } from './parameter.ts';
import { enumRule, INT_MAX, integerRule, shutdownFlagsRule, type ValueRule } from './parameter-type.ts';
import { EVICTION_POLICIES } from './supported.ts';

const PARAMETERS_ADDED_BY_VERSION: readonly (readonly [since: SinceVersions, names: string])[] = [
  [
    ['8.0', '8.0'],
    'aof-rewrite-cpulist bgsave-cpulist bio-cpulist cluster-announce-human-nodename hide-user-data-from-log locale-collate max-new-connections-per-cycle max-new-tls-connections-per-cycle server-cpulist set-max-listpack-entries set-max-listpack-value',
  ],
  [['8.0', NEVER_INTRODUCED], 'cluster-compatibility-sample-ratio replica-full-sync-buffer-limit'],
  [
    ['8.8', NEVER_INTRODUCED],
    'aof-load-corrupt-tail-max-size array-slice-size array-sparse-kmax array-sparse-kmin cluster-slot-migration-handoff-max-lag-bytes cluster-slot-migration-write-pause-timeout cluster-slot-stats-enabled key-memory-histograms lookahead slowlog-entry-max-argc slowlog-entry-max-string-len stream-idmp-duration stream-idmp-maxsize tls-auth-clients-user vset-force-single-threaded-execution',
  ],
  [
    [NEVER_INTRODUCED, '8.0'],
    'active-defrag-cycle-us availability-zone cluster-announce-client-ipv4 cluster-announce-client-ipv6 cluster-blacklist-ttl cluster-manual-failover-timeout cluster-slot-stats-enabled commandlog-execution-slower-than commandlog-large-reply-max-len commandlog-large-request-max-len commandlog-reply-larger-than commandlog-request-larger-than commandlog-slow-execution-max-len dual-channel-replication-enabled extended-redis-compatibility import-mode log-format log-timestamp-format prefetch-batch-max-size primaryauth primaryuser rdb-version-check rdma-bind rdma-completion-vector rdma-port rdma-rx-size unixsocketgroup',
  ],
  [
    [NEVER_INTRODUCED, '9.0'],
    'cluster-announce-client-port cluster-announce-client-tls-port cluster-config-save-behavior cluster-databases cluster-slot-migration-log-max-len hash-seed mptcp repl-mptcp slot-migration-max-failover-repl-bytes tls-auth-clients-user tls-auto-reload-interval',
  ],
];

/** Parameters that CONFIG GET only returns when asked for by exact name. */
const HIDDEN_PARAMETERS: typeof PARAMETERS_ADDED_BY_VERSION = [
  [['8.8', NEVER_INTRODUCED], 'lazyexpire-nested-arbitrary-keys'],
];

const REMOVED_PARAMETERS: readonly (readonly [since: SinceVersions, names: string])[] = [
  [['8.0', '8.0'], 'aof-disable-auto-gc io-threads-do-reads'],
  [[NEVER_INTRODUCED, '8.0'], 'dynamic-hz'],
  [[NEVER_INTRODUCED, '9.0'], 'sanitize-dump-payload'],
];

/** Parameters whose valid values changed in newer versions. */
const RULES_CHANGED_BY_VERSION: readonly (readonly [
  since: SinceVersions,
  name: string,
  rule: ValueRule,
  change?: Parameter['mutability'],
])[] = [
  [['7.0..<8.2', '7.2'], 'notify-keyspace-events', { kind: 'events', letters: REDIS_7_0_LETTERS }],
  [['8.8', NEVER_INTRODUCED], 'notify-keyspace-events', { kind: 'events', letters: REDIS_8_8_LETTERS }],
  [['7.0..<8.6', '7.2'], 'maxmemory-policy', enumRule(...EVICTION_POLICIES)],
  [
    ['8.6', NEVER_INTRODUCED],
    'maxmemory-policy',
    enumRule(
      ...EVICTION_POLICIES.slice(0, 4),
      'volatile-lrm',
      ...EVICTION_POLICIES.slice(4, 7),
      'allkeys-lrm',
      'noeviction',
    ),
  ],
  [['8.6', NEVER_INTRODUCED], 'tls-auth-clients-user', enumRule('CN', 'off')],
  [['8.4', NEVER_INTRODUCED], 'cluster-slot-stats-enabled', enumRule('no', 'yes', 'cpu', 'net', 'mem')],
  [['7.4', '8.0'], 'loglevel', enumRule(...LOG_LEVELS, 'nothing')],
  [[NEVER_INTRODUCED, '9.0'], 'log-format', enumRule('legacy', 'logfmt', 'json')],
  [['7.4', '8.0'], 'maxmemory-samples', integerRule(1, '64')],
  [['8.8', NEVER_INTRODUCED], 'repl-diskless-load', enumRule('disabled', 'on-empty-db', 'swapdb', 'flushdb')],
  [
    [NEVER_INTRODUCED, '8.0'],
    'repl-diskless-load',
    enumRule('disabled', 'on-empty-db', 'swapdb', 'flush-before-load'),
  ],
  [[NEVER_INTRODUCED, '9.0'], 'io-threads', integerRule(1, '256'), 'always'],
  [[NEVER_INTRODUCED, '9.0'], 'shutdown-on-sigint', shutdownFlagsRule('safe', 'failover')],
  [[NEVER_INTRODUCED, '9.0'], 'shutdown-on-sigterm', shutdownFlagsRule('safe', 'failover')],
];

/** Valkey's defaults for parameters that can't be changed in tidelock, where they differ from Redis's defaults. */
const VALKEY_FIXED_VALUES: Readonly<Record<string, string>> = {
  'hide-user-data-from-log': 'yes',
  'syslog-ident': 'valkey',
};

/** Newer parameters that the default engine has too. CONFIG GET only returns them there if they are named exactly. */
const NEWER_DEFAULT_ENGINE_PARAMETERS: Readonly<Record<string, ValueRule>> = {
  'slowlog-entry-max-argc': integerRule(2, INT_MAX),
  'slowlog-entry-max-string-len': integerRule(1),
  'stream-idmp-duration': integerRule(1, '86400'),
  'stream-idmp-maxsize': integerRule(1, '10000'),
};

/** The parameters added after Redis 7.0 that have an effect in tidelock. */
const NEWER_IMPLEMENTED_PARAMETERS: Readonly<Record<string, ValueRule>> = {
  ...NEWER_DEFAULT_ENGINE_PARAMETERS,
  'commandlog-large-reply-max-len': integerRule(),
  'commandlog-large-request-max-len': integerRule(),
  'commandlog-reply-larger-than': integerRule(-1),
  'commandlog-request-larger-than': integerRule(-1),
  'set-max-listpack-entries': integerRule(),
  'set-max-listpack-value': integerRule(),
};

function findNewerVersionParameter(name: string): Parameter | undefined {
  const rule = NEWER_IMPLEMENTED_PARAMETERS[name];
  return rule === undefined ? findSetting(name) : { name, rule, mutability: 'always' };
}

/** Looks up a parameter of the imitated server by name or alias, ignoring case. */
export function findParameterForVersion(
  { compat }: { readonly compat: ServerBehaviour },
  name: string,
): Parameter | undefined {
  const arg = name.toLowerCase();
  const { release } = compat;
  if (release === undefined)
    return Object.hasOwn(NEWER_DEFAULT_ENGINE_PARAMETERS, arg)
      ? findNewerVersionParameter(arg)
      : findParameter(name);
  if (isListedForRelease(REMOVED_PARAMETERS, release, arg)) return undefined;
  const found =
    findParameter(name) ??
    (isListedForRelease([...PARAMETERS_ADDED_BY_VERSION, ...HIDDEN_PARAMETERS], release, arg)
      ? findNewerVersionParameter(arg)
      : undefined);
  if (found === undefined) return undefined;
  const [, , rule = found.rule, mutability = found.mutability] =
    RULES_CHANGED_BY_VERSION.find(([since, of]) => of === arg && isReleaseInRange(release, since)) ?? [];
  const fixedValue =
    compat.product === 'valkey' ? (VALKEY_FIXED_VALUES[arg] ?? found.fixedValue) : found.fixedValue;
  return { ...found, rule, mutability, ...(fixedValue !== undefined && { fixedValue }) };
}

/** Every name that CONFIG GET knows, aliases included. */
export function parameterNamesForVersion({
  compat,
}: {
  readonly compat: ServerBehaviour;
}): readonly string[] {
  if (compat.server === 'redis-7.0') return parameterNames();
  const release = releaseOf(compat);
  const added = PARAMETERS_ADDED_BY_VERSION.flatMap(([since, names]) =>
    isReleaseInRange(release, since) ? names.split(' ') : [],
  );
  return [
    ...parameterNames().filter((name) => !isListedForRelease(REMOVED_PARAMETERS, release, name)),
    ...added,
  ];
}

function isListedForRelease(
  rows: typeof PARAMETERS_ADDED_BY_VERSION,
  release: Release,
  name: string,
): boolean {
  return rows.some(([since, names]) => isReleaseInRange(release, since) && names.split(' ').includes(name));
}
