/**
 * Parameters that the engine stores and reports, but doesn't act on. They either tune Redis internals that clients
 * can't observe, or are handled by the code that starts the server (src/cli/serve).
 */

import {
  BOOLEAN_RULE,
  enumRule,
  INT_MAX,
  integerRule,
  memoryRule,
  shutdownFlagsRule,
  TEXT_RULE,
  type ValueRule,
} from './parameter-type.ts';
import type { SupportedParameter } from './supported.ts';

/**
 * Describes a configuration parameter: its validation rule, its default value as a string, and any restriction on when
 * the parameter can be changed.
 */
type StoreOnlyParameter = readonly [
  rule: ValueRule,
  initial: string,
  change?: SupportedParameter['mutability'],
];

const PORT_RULE = integerRule(0, '65535');
const CPU_LIST_PARAMETER: StoreOnlyParameter = [TEXT_RULE, '', 'immutable'];
const FILE_PARAMETER: StoreOnlyParameter = [TEXT_RULE, '', 'immutable'];
/**
 * A TLS setting with a string value. Each new connection to a master uses the current value, whereas the TLS port uses
 * the value that it had when it started listening.
 */
const TLS_STRING_PARAMETER: StoreOnlyParameter = [TEXT_RULE, ''];

export const STORE_ONLY_PARAMETERS: Readonly<Record<string, StoreOnlyParameter>> = {
  'active-defrag-cycle-max': [integerRule(1, '99'), '25'],
  'active-defrag-cycle-min': [integerRule(1, '99'), '1'],
  'active-defrag-ignore-bytes': [memoryRule(1), '104857600'],
  'active-defrag-max-scan-fields': [integerRule(1), '1000'],
  'active-defrag-threshold-lower': [integerRule(0, '1000'), '10'],
  'active-defrag-threshold-upper': [integerRule(0, '1000'), '100'],
  'always-show-logo': [BOOLEAN_RULE, 'no', 'immutable'],
  'aof-rewrite-incremental-fsync': [BOOLEAN_RULE, 'yes'],
  aof_rewrite_cpulist: CPU_LIST_PARAMETER,
  bgsave_cpulist: CPU_LIST_PARAMETER,
  bio_cpulist: CPU_LIST_PARAMETER,
  server_cpulist: CPU_LIST_PARAMETER,
  'cluster-announce-tls-port': [PORT_RULE, '0'],
  'cluster-config-file': [TEXT_RULE, 'nodes.conf', 'immutable'],
  'cluster-link-sendbuf-limit': [memoryRule(), '0'],
  'crash-log-enabled': [BOOLEAN_RULE, 'yes'],
  'crash-memcheck-enabled': [BOOLEAN_RULE, 'yes'],
  'disable-thp': [BOOLEAN_RULE, 'yes', 'immutable'],
  'ignore-warnings': [TEXT_RULE, ''],
  // Used by Redis's own tests. tidelock always saves and loads keys without a delay.
  'key-load-delay': [integerRule(-2147483648, INT_MAX), '0'],
  'rdb-key-save-delay': [integerRule(-2147483648, INT_MAX), '0'],
  'loading-process-events-interval-bytes': [integerRule(1024, INT_MAX), '2097152'],
  'use-exit-on-panic': [BOOLEAN_RULE, 'no'],
  'watchdog-period': [integerRule(0, INT_MAX), '0'],
  'io-threads': [integerRule(1, '128'), '1', 'immutable'],
  'io-threads-do-reads': [BOOLEAN_RULE, 'no', 'immutable'],
  'jemalloc-bg-thread': [BOOLEAN_RULE, 'yes'],
  'oom-score-adj': [enumRule('no', 'yes', 'relative', 'absolute'), 'no'],
  'oom-score-adj-values': [TEXT_RULE, '0 200 800'],
  'proc-title-template': [TEXT_RULE, '{title} {listen-addr} {server-mode}'],
  // tidelock always keeps applying a master's writes when the disk fails.
  'replica-ignore-disk-write-errors': [BOOLEAN_RULE, 'no'],
  // tidelock never writes temporary files for replication, and always validates RESTORE payloads.
  'rdb-del-sync-files': [BOOLEAN_RULE, 'no'],
  'sanitize-dump-payload': [enumRule('no', 'yes', 'clients'), 'no'],
  'rdb-save-incremental-fsync': [BOOLEAN_RULE, 'yes'],
  'set-proc-title': [BOOLEAN_RULE, 'yes', 'immutable'],
  // The following parameters are handled by the code that starts the server.
  aclfile: FILE_PARAMETER,
  daemonize: [BOOLEAN_RULE, 'no', 'immutable'],
  logfile: FILE_PARAMETER,
  pidfile: FILE_PARAMETER,
  'shutdown-on-sigint': [shutdownFlagsRule(), 'default'],
  'shutdown-on-sigterm': [shutdownFlagsRule(), 'default'],
  supervised: [enumRule('upstart', 'systemd', 'auto', 'no'), 'no', 'immutable'],
  'tls-auth-clients': [enumRule('no', 'yes', 'optional'), 'yes'],
  'tls-ca-cert-dir': TLS_STRING_PARAMETER,
  'tls-ciphers': TLS_STRING_PARAMETER,
  'tls-ciphersuites': TLS_STRING_PARAMETER,
  'tls-dh-params-file': TLS_STRING_PARAMETER,
  'tls-key-file-pass': TLS_STRING_PARAMETER,
  'tls-prefer-server-ciphers': [BOOLEAN_RULE, 'no'],
  'tls-protocols': TLS_STRING_PARAMETER,
  'tls-session-cache-size': [integerRule(0, INT_MAX), '20480'],
  'tls-session-cache-timeout': [integerRule(0, INT_MAX), '300'],
  'tls-session-caching': [BOOLEAN_RULE, 'yes'],
};
