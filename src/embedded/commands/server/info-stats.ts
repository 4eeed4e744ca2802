/** The Stats section of INFO: counters since startup or the last CONFIG RESETSTAT. */
import type { Context } from '../../core/run/context.ts';
import type { Server } from '../../core/run/server.ts';
import type { InfoFields } from './newer-info.ts';

export function statsFields({ server }: Context): readonly InfoFields[] {
  return [
    trafficFields(server),
    ...keyStatsFields(server),
    pubsubFields(server),
    alwaysZeroFields(server),
    clientStatsFields(server),
  ];
}

function trafficFields({ stats: counters }: Server): InfoFields {
  return {
    total_connections_received: counters.connectionsReceived,
    total_commands_processed: counters.commandsProcessed,
    instantaneous_ops_per_sec: Math.round(counters.rates.commandsProcessed),
    total_net_input_bytes: counters.inputBytes,
    total_net_output_bytes: counters.outputBytes,
    total_net_repl_input_bytes: counters.masterBytes,
    total_net_repl_output_bytes: counters.replicaBytes,
    instantaneous_input_kbps: formatKilobytes(counters.rates.inputBytes),
    instantaneous_output_kbps: formatKilobytes(counters.rates.outputBytes),
    instantaneous_input_repl_kbps: formatKilobytes(counters.rates.masterBytes),
    instantaneous_output_repl_kbps: formatKilobytes(counters.rates.replicaBytes),
    rejected_connections: counters.rejectedConnections,
    sync_full: counters.fullSyncs,
    sync_partial_ok: counters.partialSyncs,
    sync_partial_err: counters.refusedPartialSyncs,
  };
}

function formatKilobytes(bytes: number): string {
  return (bytes / 1024).toFixed(2);
}

function keyStatsFields(server: Server): readonly InfoFields[] {
  const { stats: counters } = server;
  return [
    {
      expired_keys: counters.expiredKeys,
      expired_stale_perc: '0.00',
      expired_time_cap_reached_count: 0,
      expire_cycle_cpu_milliseconds: Math.floor(counters.expiryMs),
      evicted_keys: counters.evictedKeys,
      evicted_clients: counters.evictedClients,
    },
    evictedScriptFields(server),
    {
      total_eviction_exceeded_time: 0,
      current_eviction_exceeded_time: 0,
      keyspace_hits: counters.hits.found,
      keyspace_misses: counters.hits.missed,
    },
  ];
}

/** Only the server versions that evict cached scripts report this field. */
function evictedScriptFields({ compat, scripts: { ifCreated: usedScripts } }: Server): InfoFields {
  if (compat.keptEvalScripts === Number.POSITIVE_INFINITY) return {};
  return { evicted_scripts: usedScripts?.usage().evictedCount ?? 0 };
}

function pubsubFields({ pubsub }: Server): InfoFields {
  return {
    pubsub_channels: pubsub.channelNames().length,
    pubsub_patterns: pubsub.patternCount,
    pubsubshard_channels: pubsub.shardChannelNames().length,
  };
}

/**
 * Stats fields that are always 0, because the engine never forks and has no active defragmentation.
 * `slave_expires_tracked_keys` has a real value, and is only here to keep Redis's field order.
 */
function alwaysZeroFields({ expiry }: Server): InfoFields {
  return {
    latest_fork_usec: 0,
    total_forks: 0,
    migrate_cached_sockets: 0,
    slave_expires_tracked_keys: expiry.replicaKeyCount,
    active_defrag_hits: 0,
    active_defrag_misses: 0,
    active_defrag_key_hits: 0,
    active_defrag_key_misses: 0,
    total_active_defrag_time: 0,
    current_active_defrag_time: 0,
  };
}

function clientStatsFields({ stats: counters, tracking }: Server): InfoFields {
  const { keys: tracked, items, prefixes } = tracking.counts;
  return {
    tracking_total_keys: tracked,
    tracking_total_items: items,
    tracking_total_prefixes: prefixes,
    unexpected_error_replies: counters.unexpectedErrors,
    total_error_replies: counters.errorReplies,
    dump_payload_sanitizations: 0,
    total_reads_processed: counters.socketReadCount,
    total_writes_processed: counters.socketWriteCount,
    io_threaded_reads_processed: 0,
    io_threaded_writes_processed: 0,
    reply_buffer_shrinks: 0,
    reply_buffer_expands: 0,
  };
}
