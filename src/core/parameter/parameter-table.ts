/**
 * The parameters available to CONFIG GET and SET for the server being imitated: those of Redis 7.0, adjusted for what
 * newer versions added and removed. Only a few of the new parameters have an effect; the rest are fixed to their
 * defaults.
 */
import type { Behaviour } from '../../compat/compat.ts';
import { isSince, NEVER, type Release, releaseOf, type Since } from '../../compat/release.ts';
import { LOG_LEVELS } from './log.ts';
import { findSetting } from './other-server.ts';
import { findParameter, type Parameter, parameterNames } from './parameter.ts';
import { integer, oneOf, type Rule, shutdownWords } from './parameter-type.ts';

const ADDED: readonly (readonly [since: Since, names: string])[] = [
  [
    ['8.0', '8.0'],
    'aof-rewrite-cpulist bgsave-cpulist bio-cpulist cluster-announce-human-nodename hide-user-data-from-log locale-collate max-new-connections-per-cycle max-new-tls-connections-per-cycle server-cpulist set-max-listpack-entries set-max-listpack-value',
  ],
  [['8.0', NEVER], 'cluster-compatibility-sample-ratio replica-full-sync-buffer-limit'],
  [
    [NEVER, '8.0'],
    'active-defrag-cycle-us availability-zone cluster-announce-client-ipv4 cluster-announce-client-ipv6 cluster-blacklist-ttl cluster-manual-failover-timeout cluster-slot-stats-enabled commandlog-execution-slower-than commandlog-large-reply-max-len commandlog-large-request-max-len commandlog-reply-larger-than commandlog-request-larger-than commandlog-slow-execution-max-len dual-channel-replication-enabled extended-redis-compatibility import-mode log-format log-timestamp-format prefetch-batch-max-size primaryauth primaryuser rdb-version-check rdma-bind rdma-completion-vector rdma-port rdma-rx-size unixsocketgroup',
  ],
  [
    [NEVER, '9.0'],
    'cluster-announce-client-port cluster-announce-client-tls-port cluster-config-save-behavior cluster-databases cluster-slot-migration-log-max-len hash-seed mptcp repl-mptcp slot-migration-max-failover-repl-bytes tls-auth-clients-user tls-auto-reload-interval',
  ],
];

const REMOVED: readonly (readonly [since: Since, names: string])[] = [
  [['8.0', '8.0'], 'aof-disable-auto-gc io-threads-do-reads'],
  [[NEVER, '8.0'], 'dynamic-hz'],
  [[NEVER, '9.0'], 'sanitize-dump-payload'],
];

/** Parameters whose valid values changed in newer versions. */
const RULES: readonly (readonly [since: Since, name: string, rule: Rule, change?: Parameter['change']])[] = [
  [['7.4', '8.0'], 'loglevel', oneOf(...LOG_LEVELS, 'nothing')],
  [[NEVER, '9.0'], 'log-format', oneOf('legacy', 'logfmt', 'json')],
  [['7.4', '8.0'], 'maxmemory-samples', integer(1, '64')],
  [[NEVER, '8.0'], 'repl-diskless-load', oneOf('disabled', 'on-empty-db', 'swapdb', 'flush-before-load')],
  [[NEVER, '9.0'], 'io-threads', integer(1, '256'), 'always'],
  [[NEVER, '9.0'], 'shutdown-on-sigint', shutdownWords('safe', 'failover')],
  [[NEVER, '9.0'], 'shutdown-on-sigterm', shutdownWords('safe', 'failover')],
];

/** Valkey's defaults for parameters that can't be changed in tidelock, where they differ from Redis's defaults. */
const VALKEY_VALUES: Readonly<Record<string, string>> = {
  'hide-user-data-from-log': 'yes',
  'syslog-ident': 'valkey',
};

/** The parameters added after Redis 7.0 that have an effect in tidelock. */
const FOLLOWED: Readonly<Record<string, Rule>> = {
  'commandlog-large-reply-max-len': integer(),
  'commandlog-large-request-max-len': integer(),
  'commandlog-reply-larger-than': integer(-1),
  'commandlog-request-larger-than': integer(-1),
  'set-max-listpack-entries': integer(),
  'set-max-listpack-value': integer(),
};

function findAdded(name: string): Parameter | undefined {
  const rule = FOLLOWED[name];
  return rule === undefined ? findSetting(name) : { name, rule, change: 'always' };
}

/** Looks up a parameter of the imitated server by name or alias, ignoring case. */
export function findParameterOf(
  { compat }: { readonly compat: Behaviour },
  name: string,
): Parameter | undefined {
  if (compat.server === 'redis-7.0') return findParameter(name);
  const word = name.toLowerCase();
  const release = releaseOf(compat);
  if (isNamed(REMOVED, release, word)) return undefined;
  const found = findParameter(name) ?? (isNamed(ADDED, release, word) ? findAdded(word) : undefined);
  if (found === undefined) return undefined;
  const [, , rule = found.rule, change = found.change] =
    RULES.find(([since, of]) => of === word && isSince(release, since)) ?? [];
  const fixedValue =
    compat.product === 'valkey' ? (VALKEY_VALUES[word] ?? found.fixedValue) : found.fixedValue;
  return { ...found, rule, change, ...(fixedValue !== undefined && { fixedValue }) };
}

/** Every name that CONFIG GET knows, aliases included. */
export function parameterNamesOf({ compat }: { readonly compat: Behaviour }): readonly string[] {
  if (compat.server === 'redis-7.0') return parameterNames();
  const release = releaseOf(compat);
  const added = ADDED.flatMap(([since, names]) => (isSince(release, since) ? names.split(' ') : []));
  return [...parameterNames().filter((name) => !isNamed(REMOVED, release, name)), ...added];
}

function isNamed(rows: typeof ADDED, release: Release, name: string): boolean {
  return rows.some(([since, names]) => isSince(release, since) && names.split(' ').includes(name));
}
