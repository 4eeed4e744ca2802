/** The INFO sections and fields that were added after Redis 7.0. */
import { isReleaseInRange, NEVER_INTRODUCED, releaseOf, type SinceVersions } from '../../compat/release.ts';
import type { Context } from '../../core/run/context.ts';
import type { Server } from '../../core/run/server.ts';
import { keySizeFields } from './key-sizes.ts';

type InfoValue = string | number;

/** INFO values by field name. */
export type InfoFields = Readonly<Record<string, InfoValue>>;

/** A section of INFO. */
export interface InfoSection {
  readonly title: string;
  readonly isDefault: boolean;
  /** Returns the section's fields as a list of groups. Merging the groups into one object would be ten times slower. */
  readonly fields: (ctx: Context) => readonly InfoFields[];
  /** Replaces `fields` if the client asks for the section by name. For fields that are expensive to compute. */
  readonly fieldsIfRequestedByName?: InfoSection['fields'];
}

const REDIS_7_2: SinceVersions = ['7.2', '7.2'];
const REDIS_7_4: SinceVersions = ['7.4', '8.0'];
const REDIS_7_4_ONLY: SinceVersions = ['7.4', NEVER_INTRODUCED];
const REDIS_8: SinceVersions = ['8.0', NEVER_INTRODUCED];
const REDIS_8_8: SinceVersions = ['8.8', NEVER_INTRODUCED];
const VALKEY_8: SinceVersions = [NEVER_INTRODUCED, '8.0'];
const VALKEY_9: SinceVersions = [NEVER_INTRODUCED, '9.0'];

/**
 * Fields to insert into an INFO section, ahead of the existing field named by `before`, or at the end of the section if
 * `before` is empty. `names` is space-separated.
 */
type NewerInfoFields = readonly [section: string, before: string, since: SinceVersions, names: string];

const NEWER_INFO_FIELDS: readonly NewerInfoFields[] = [
  ['server', '', REDIS_7_2, 'listener0'],
  ['clients', 'clients_in_timeout_table', REDIS_7_4, 'pubsub_clients watching_clients'],
  ['clients', '', REDIS_8_8, 'active_clients'],
  ['clients', '', REDIS_7_4, 'total_watched_keys'],
  ['clients', '', REDIS_7_2, 'total_blocking_keys total_blocking_keys_on_nokey'],
  ['clients', '', VALKEY_8, 'paused_reason paused_actions paused_timeout_milliseconds'],
  ['memory', 'used_memory_peak_perc', REDIS_8_8, 'used_memory_peak_time'],
  [
    'memory',
    'mem_cluster_links',
    REDIS_8_8,
    'mem_clients_normal_shared mem_clients_normal_unshared mem_cluster_slot_migration_output_buffer mem_cluster_slot_migration_input_buffer mem_cluster_slot_migration_input_buffer_peak',
  ],
  ['memory', 'total_system_memory', REDIS_7_4, 'allocator_muzzy'],
  ['memory', 'mem_clients_slaves', REDIS_8, 'mem_replica_full_sync_buffer'],
  ['memory', 'mem_clients_slaves', VALKEY_9, 'mem_replicas_repl_buffer'],
  ['memory', 'mem_aof_buffer', VALKEY_9, 'mem_cluster_slot_import mem_cluster_slot_export'],
  ['memory', 'active_defrag_running', REDIS_7_4, 'mem_overhead_db_hashtable_rehashing'],
  ['persistence', 'rdb_last_cow_size', REDIS_8_8, 'rdb_saves_consecutive_failures'],
  ['persistence', '', VALKEY_9, 'slot_migration_fork_in_progress'],
  [
    'stats',
    'instantaneous_input_kbps',
    VALKEY_9,
    'total_net_cluster_slot_import_bytes total_net_cluster_slot_export_bytes',
  ],
  ['stats', 'expired_keys', REDIS_7_4_ONLY, 'expired_subkeys'],
  ['stats', 'expired_keys', REDIS_8_8, 'expired_subkeys_active'],
  ['stats', 'expired_stale_perc', REDIS_8_8, 'expired_keys_active'],
  [
    'stats',
    'reply_buffer_shrinks',
    REDIS_8_8,
    'io_threaded_total_prefetch_batches io_threaded_total_prefetch_entries',
  ],
  ['stats', 'expired_stale_perc', VALKEY_9, 'expired_fields'],
  ['stats', 'expired_time_cap_reached_count', VALKEY_9, 'expired_keys_with_volatile_items_stale_perc'],
  [
    'stats',
    'reply_buffer_shrinks',
    VALKEY_8,
    'io_threaded_freed_objects io_threaded_accept_processed io_threaded_poll_processed io_threaded_total_prefetch_batches io_threaded_total_prefetch_entries',
  ],
  [
    'stats',
    'reply_buffer_shrinks',
    REDIS_7_4,
    'client_query_buffer_limit_disconnections client_output_buffer_limit_disconnections',
  ],
  [
    'stats',
    '',
    REDIS_7_2,
    'eventloop_cycles eventloop_duration_sum eventloop_duration_cmd_sum instantaneous_eventloop_cycles_per_sec instantaneous_eventloop_duration_usec',
  ],
  [
    'stats',
    '',
    REDIS_8_8,
    'eventloop_cycles_with_clients_processing total_client_processing_events avg_pipeline_length_sum avg_pipeline_length_cnt avg_pipeline_length slowlog_commands_count slowlog_commands_time_ms_max slowlog_commands_time_ms_sum',
  ],
  [
    'stats',
    '',
    REDIS_7_2,
    'acl_access_denied_auth acl_access_denied_cmd acl_access_denied_key acl_access_denied_channel',
  ],
  ['stats', '', ['8.8', '9.0'], 'acl_access_denied_tls_cert'],
  ['stats', '', VALKEY_9, 'acl_access_denied_db'],
  ['replication', 'slave_priority', REDIS_8, 'replica_full_sync_buffer_size replica_full_sync_buffer_peak'],
  ['replication', 'slave_priority', VALKEY_8, 'replicas_repl_buffer_size replicas_repl_buffer_peak'],
  ['replication', 'master_failover_state', VALKEY_8, 'replicas_waiting_psync'],
  ['cpu', '', VALKEY_9, 'used_active_time_main_thread'],
  ['modules', '', ['8.0', '9.0'], 'module'],
];

/** Computes the value of each added field. Fields that are not listed describe features the engine lacks, and are 0. */
const VALUE_GETTERS_BY_FIELD: Readonly<Record<string, (server: Server) => InfoValue>> = {
  listener0: ({ config }) => `name=tcp,bind=${config.bind},port=${config.port}`,
  pubsub_clients: ({ clients: { sessions } }) =>
    countMatching(sessions.values(), ({ isSubscribed }) => isSubscribed),
  watching_clients: ({ clients: { sessions } }) =>
    countMatching(sessions.values(), ({ watchedKeysByDb }) => watchedKeysByDb.size > 0),
  total_watched_keys: ({ watches }) => watches.keyCount,
  total_blocking_keys: ({ waiting }) => waiting.blockingKeyCount(),
  total_blocking_keys_on_nokey: ({ waiting }) => waiting.blockingKeyCount('xreadgroup'),
  paused_reason: ({ clients: { pause } }) => (pause === undefined ? 'none' : 'client_pause'),
  paused_actions: ({ clients: { pause } }) => pause?.mode ?? 'none',
  paused_timeout_milliseconds: ({ world, clients: { pause } }) =>
    pause === undefined ? 0 : Math.max(0, Math.round(pause.expiresAtMs - world.nowMs())),
  expired_subkeys: ({ fieldExpiry }) => fieldExpiry.expiredFields,
  expired_subkeys_active: ({ fieldExpiry }) => fieldExpiry.activelyExpiredFields,
  expired_keys_active: ({ stats }) => stats.activelyExpiredKeys,
  active_clients: ({ keyspace, clients: { sessions } }) =>
    countMatching(
      sessions.values(),
      ({ lastActiveAtMs }) => lastActiveAtMs >= keyspace.lruClockSeconds * 1000,
    ),
  used_memory_peak_time: ({ memory }) => Math.floor(memory.peakAtMs / 1000),
  total_client_processing_events: ({ stats }) => stats.socketReadCount,
  avg_pipeline_length: () => '0.00',
  slowlog_commands_count: ({ observer }) => observer.logs.slow.totals.count,
  slowlog_commands_time_ms_max: ({ observer }) => (observer.logs.slow.totals.max / 1000).toFixed(2),
  slowlog_commands_time_ms_sum: ({ observer }) => (observer.logs.slow.totals.sum / 1000).toFixed(2),
  expired_fields: ({ fieldExpiry }) => fieldExpiry.expiredFields,
  expired_keys_with_volatile_items_stale_perc: () => '0.00',
  module: ({ compat }) =>
    compat.hasVectorSets
      ? 'name=vectorset,ver=1,api=1,filters=0,usedby=[],using=[],options=[handle-io-errors|handle-repl-async-load]'
      : 'name=lua,ver=1,api=1,filters=0,usedby=[],using=[],options=[handle-repl-async-load|handle-atomic-slot-migration]',
  acl_access_denied_auth: ({ users }) => users.log.countsByReason.auth,
  acl_access_denied_cmd: ({ users }) => users.log.countsByReason.command,
  acl_access_denied_key: ({ users }) => users.log.countsByReason.key,
  acl_access_denied_db: ({ users }) => users.log.countsByReason.database,
  acl_access_denied_channel: ({ users }) => users.log.countsByReason.channel,
};

function countMatching<Item>(items: Iterable<Item>, isCounted: (item: Item) => boolean): number {
  let found = 0;
  for (const item of items) if (isCounted(item)) found++;
  return found;
}

/** Returns the INFO sections of the emulated server version, in that version's order. */
export function sectionsForVersion(
  { compat }: Server,
  common: Readonly<Record<string, InfoSection>>,
): Readonly<Record<string, InfoSection>> {
  const release = releaseOf(compat);
  const sections: Record<string, InfoSection> = {};
  for (const [name, section] of Object.entries(common)) {
    const added = NEWER_INFO_FIELDS.filter(
      ([of, , since]) => of === name && isReleaseInRange(release, since),
    );
    sections[name] = { ...section, fields: (ctx) => withNewerFields(ctx, section.fields(ctx), added) };
    for (const [follower, after, since, more] of NEWER_SECTIONS)
      if (after in sections && !(follower in sections) && isReleaseInRange(release, since))
        sections[follower] = more;
  }
  return sections;
}

function withNewerFields(
  { server }: Context,
  fields: readonly InfoFields[],
  added: readonly NewerInfoFields[],
): readonly InfoFields[] {
  const all: Record<string, InfoValue> = {};
  const add = (place: string): void => {
    for (const [, before, , names] of added)
      if (before === place)
        for (const name of names.split(' ')) all[name] = VALUE_GETTERS_BY_FIELD[name]?.(server) ?? 0;
  };
  for (const part of fields)
    for (const [name, value] of Object.entries(part)) {
      add(name);
      all[name] = value;
    }
  add('');
  return [all];
}

/** The INFO sections added after Redis 7.0, each with the name of the section that it follows. */
const NEWER_SECTIONS: readonly (readonly [
  name: string,
  after: string,
  since: SinceVersions,
  section: InfoSection,
])[] = [
  [
    'tls',
    'server',
    VALKEY_9,
    {
      title: 'TLS',
      isDefault: false,
      fields: () =>
        ['server', 'client', 'ca'].map((of) => ({
          [`tls_${of}_cert_serial`]: 'none',
          [`tls_${of}_cert_expires_in_seconds`]: 0,
        })),
    },
  ],
  [
    'threads',
    'persistence',
    REDIS_8,
    {
      title: 'Threads',
      isDefault: true,
      fields: ({
        server: {
          stats,
          clients: { sessions },
        },
      }) => [
        {
          io_thread_0: `clients=${sessions.size},reads=${stats.socketReadCount},writes=${stats.socketWriteCount}`,
        },
      ],
    },
  ],
  ['hotkeys', 'cpu', REDIS_8_8, { title: 'Hotkeys', isDefault: true, fields: () => [] }],
  ['clusterinfo', 'cluster', VALKEY_9, { title: 'Cluster Info', isDefault: false, fields: () => [] }],
  [
    'scriptingengines',
    'clusterinfo',
    VALKEY_9,
    {
      title: 'Scripting Engines',
      isDefault: false,
      fields: () => [
        {
          engines_count: 1,
          engines_total_used_memory: 0,
          engines_total_memory_overhead: 0,
          engine_0: 'name=LUA,module=lua,abi_version=4,used_memory=0,memory_overhead=0',
        },
      ],
    },
  ],
  [
    'keysizes',
    'keyspace',
    REDIS_8,
    {
      title: 'Keysizes',
      isDefault: true,
      fields: () => [],
      fieldsIfRequestedByName: (ctx) => [keySizeFields(ctx)],
    },
  ],
];
