/**
 * Config: the configuration parameters that have an effect in an engine, as plain fields that hot paths read. Their
 * names, types and bounds for CONFIG GET and SET are in src/embedded/core/parameter.
 */

/** The values of settings such as `enable-debug-command`. `local` allows only clients on this machine. */
export type AccessLevel = 'yes' | 'no' | 'local';

/** Every parameter with its default value. Sizes are in bytes, and times use the same units as in redis.conf. */
export class Config {
  'hash-max-listpack-entries' = 512;
  'hash-max-listpack-value' = 64;
  'list-max-listpack-size' = -2;
  'list-compress-depth' = 0;
  'set-max-intset-entries' = 512;
  /** 0 when imitating a version that has no listpack encoding for sets. */
  'set-max-listpack-entries' = 0;
  'set-max-listpack-value' = 64;
  'zset-max-listpack-entries' = 128;
  'zset-max-listpack-value' = 64;
  /** How many seconds, and how many IDs for each producer, a new stream remembers for `XADD IDMP`. */
  'stream-idmp-duration' = 100;
  'stream-idmp-maxsize' = 100;
  'stream-node-max-bytes' = 4096;
  'stream-node-max-entries' = 100;
  'hll-sparse-max-bytes' = 3000;
  'proto-max-bulk-len' = 512 * 1024 * 1024;
  'client-query-buffer-limit' = 1024 * 1024 * 1024;
  'busy-reply-threshold' = 5000;
  'notify-keyspace-events' = '';
  requirepass = '';
  /** The maximum number of entries in ACL LOG. */
  'acllog-max-len' = 128;
  'acl-pubsub-default': 'allchannels' | 'resetchannels' = 'resetchannels';
  'protected-mode' = true;
  maxclients = 10000;
  timeout = 0;
  'tcp-keepalive' = 300;
  'tcp-backlog' = 511;
  port = 0;
  bind = '127.0.0.1';
  unixsocket = '';
  /** File permissions in octal digits. 0 uses the system default. */
  unixsocketperm = 0;
  databases = 16;
  /** Which clients may use DEBUG. */
  'enable-debug-command': AccessLevel = 'local';
  /** Which clients may change protected settings such as `dbfilename`. */
  'enable-protected-configs': AccessLevel = 'no';
  hz = 10;
  maxmemory = 0;
  'maxmemory-policy' = 'noeviction';
  'maxmemory-samples' = 5;
  'maxmemory-eviction-tenacity' = 10;
  /** A size, or a percentage of `maxmemory`. */
  'maxmemory-clients' = '0';
  'lfu-log-factor' = 10;
  'lfu-decay-time' = 1;
  'client-output-buffer-limit' = 'normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60';
  appendonly = false;
  /** The AOF directory, relative to `dir`. `appendfilename` is the prefix of the files in it. */
  appenddirname = 'appendonlydir';
  appendfilename = 'appendonly.aof';
  appendfsync: 'always' | 'everysec' | 'no' = 'everysec';
  'auto-aof-rewrite-percentage' = 100;
  'auto-aof-rewrite-min-size' = 64 * 1024 * 1024;
  'aof-timestamp-enabled' = false;
  /** Keeps the old files after an AOF rewrite. */
  'aof-disable-auto-gc' = false;
  'aof-load-truncated' = true;
  'aof-use-rdb-preamble' = true;
  'no-appendfsync-on-rewrite' = false;
  save = '';
  dir = '';
  dbfilename = 'dump.rdb';
  rdbcompression = true;
  rdbchecksum = true;
  'stop-writes-on-bgsave-error' = true;
  'min-replicas-to-write' = 0;
  /** How many seconds SHUTDOWN waits for replicas. */
  'shutdown-timeout' = 10;
  'min-replicas-max-lag' = 10;
  'repl-backlog-size' = 1024 * 1024;
  'repl-backlog-ttl' = 3600;
  'repl-ping-replica-period' = 10;
  'repl-timeout' = 60;
  /** The master's host and port, separated by a space. */
  replicaof = '';
  masterauth = '';
  masteruser = '';
  /** Whether to use TLS for the connection to the master. The `tls-*-file` settings are paths to PEM files. */
  'tls-replication' = false;
  'tls-port' = 0;
  'tls-ca-cert-file' = '';
  'tls-cert-file' = '';
  'tls-key-file' = '';
  'tls-client-cert-file' = '';
  'tls-client-key-file' = '';
  'tls-client-key-file-pass' = '';
  'bind-source-addr' = '';
  'replica-announce-ip' = '';
  'replica-announce-port' = 0;
  'replica-announced' = true;
  'replica-priority' = 100;
  'replica-ignore-maxmemory' = true;
  'replica-read-only' = true;
  'replica-serve-stale-data' = true;
  /**
   * Whether to exit when a replayed command fails. `panic` exits if the command came from the master or the AOF, and
   * `panic-on-replicas` only if it came from the master.
   */
  'propagation-error-behavior': 'ignore' | 'panic' | 'panic-on-replicas' = 'ignore';
  /**
   * Whether to skip commands in the AOF or from the master that can't be applied, and a master's unsupported data
   * types, instead of refusing them. Redis has no such setting.
   */
  'skip-unsupported-data' = false;
  /** Whether the engine is a node of a cluster (src/embedded/cluster). */
  'cluster-enabled' = false;
  'cluster-node-timeout' = 15_000;
  /** The address that a node announces to other nodes and to clients. Empty or 0 means its actual address. */
  'cluster-announce-hostname' = '';
  'cluster-announce-ip' = '';
  'cluster-announce-port' = 0;
  'cluster-announce-bus-port' = 0;
  /** The kind of address used when redirecting clients. */
  'cluster-preferred-endpoint-type': 'ip' | 'hostname' | 'unknown-endpoint' = 'ip';
  'cluster-require-full-coverage' = true;
  'cluster-allow-reads-when-down' = false;
  'cluster-allow-pubsubshard-when-down' = true;
  'cluster-allow-replica-migration' = true;
  'cluster-migration-barrier' = 1;
  'cluster-replica-no-failover' = false;
  'cluster-replica-validity-factor' = 10;
  loglevel = 'notice';
  /**
   * The run time, in microseconds, from which a command is added to the slow log. A negative value disables the slow
   * log.
   */
  'slowlog-log-slower-than' = 10_000;
  'slowlog-max-len' = 128;
  /** The slow log truncates a request to this many arguments, and each argument to this many bytes. */
  'slowlog-entry-max-argc' = 32;
  'slowlog-entry-max-string-len' = 128;
  /** The request size, in bytes, above which COMMANDLOG records a request. A negative value disables this log. */
  'commandlog-request-larger-than' = 1024 * 1024;
  'commandlog-large-request-max-len' = 128;
  'commandlog-reply-larger-than' = 1024 * 1024;
  'commandlog-large-reply-max-len' = 128;
  /** The latency, in milliseconds, from which the latency monitor records an event. 0 disables the monitor. */
  'latency-monitor-threshold' = 0;
  'tracking-table-max-keys' = 1_000_000;
  'latency-tracking' = true;
  'latency-tracking-info-percentiles' = '50 99 99.9';
  activerehashing = true;
  'active-expire-effort' = 1;
  'dynamic-hz' = true;
  'lazyfree-lazy-eviction' = false;
  'lazyfree-lazy-expire' = false;
  'lazyfree-lazy-server-del' = false;
  'lazyfree-lazy-user-del' = false;
  'lazyfree-lazy-user-flush' = false;
  'repl-disable-tcp-nodelay' = false;
  'repl-diskless-load' = 'disabled';
  'repl-diskless-sync' = true;
  'repl-diskless-sync-delay' = 5;
  'repl-diskless-sync-max-replicas' = 0;
  'replica-lazy-flush' = false;
}
