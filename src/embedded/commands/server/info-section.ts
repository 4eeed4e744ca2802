/** The Server, Clients and Keyspace sections of INFO. */

import { process } from '../../../base/platform/node.ts';
import type { Context } from '../../core/run/context.ts';
import type { Server } from '../../core/run/server.ts';
import type { InfoFields } from './newer-info.ts';

/** Number of keys with a TTL that are sampled for avg_ttl. */
const AVG_TTL_SAMPLE_COUNT = 1000;

export function serverFields({ server }: Context): readonly InfoFields[] {
  const isValkey = server.compat.product === 'valkey';
  const mode = server.cluster === undefined ? 'standalone' : 'cluster';
  // Redis subtracts whole seconds, so the uptime can be almost a second more than the time since the start.
  const uptime = Math.floor(server.keyspace.nowMs() / 1000) - Math.floor(server.identity.startedAtMs / 1000);
  return [
    versionFields(server),
    { redis_git_sha1: '00000000', redis_git_dirty: 0, redis_build_id: 'tidelock' },
    isValkey ? { server_mode: mode } : { redis_mode: mode },
    {
      os: `${process.platform} ${process.arch}`,
      arch_bits: 64,
      monotonic_clock: 'Node.js',
      multiplexing_api: 'libuv',
    },
    isValkey ? {} : { atomicvar_api: 'none' },
    {
      gcc_version: '0.0.0',
      process_id: process.pid,
      process_supervised: 'no',
      run_id: server.identity.runId,
      tcp_port: server.config.port,
      server_time_usec: server.world.nowMicros(),
      uptime_in_seconds: uptime,
      uptime_in_days: Math.floor(uptime / 86400),
      hz: server.config.hz,
      configured_hz: server.config.hz,
    },
    isValkey ? { clients_hz: server.config.hz } : {},
    {
      lru_clock: server.keyspace.lruClockSeconds % 2 ** 24,
      executable: process.execPath,
      config_file: server.files?.configurationPath ?? '',
      io_threads_active: 0,
    },
    isValkey ? { availability_zone: '' } : {},
  ];
}

function versionFields({ compat }: Server): InfoFields {
  const { product, version, redisVersion } = compat;
  if (product === 'redis') return { redis_version: version };
  return {
    redis_version: redisVersion,
    server_name: product,
    valkey_version: version,
    valkey_release_stage: 'ga',
  };
}

export function clientFields({ server }: Context): InfoFields {
  let inputBytes = 0;
  let outputBytes = 0;
  let blocked = server.waiting.size;
  for (const { peer, postponedCommand } of server.clients.sessions.values()) {
    if (postponedCommand !== undefined) blocked++;
    const peerInfo = peer.describe();
    inputBytes = Math.max(inputBytes, peerInfo.inputBytes);
    outputBytes = Math.max(outputBytes, peerInfo.outputBytes);
  }
  return {
    connected_clients: server.clients.all.filter(({ isReplica }) => !isReplica).length,
    cluster_connections: 0,
    maxclients: server.config.maxclients,
    client_recent_max_input_buffer: inputBytes,
    client_recent_max_output_buffer: outputBytes,
    blocked_clients: blocked,
    tracking_clients: server.tracking.counts.clients,
    clients_in_timeout_table: [...server.waiting.all].filter(({ block }) => block.timeoutMs > 0).length,
  };
}

export function keyspaceFields({ server }: Context): InfoFields {
  const fields: Record<string, string> = {};
  for (const db of server.keyspace.databases) {
    if (db.size === 0) continue;
    const averageTtlMs = Math.max(
      0,
      Math.floor(db.expiries.averageExpiryAtMs(AVG_TTL_SAMPLE_COUNT) - server.keyspace.nowMs()),
    );
    const hashes = server.compat.countsExpiringHashes ? `,subexpiry=${server.fieldExpiry.countIn(db)}` : '';
    fields[`db${db.index}`] = `keys=${db.size},expires=${db.volatileSize},avg_ttl=${averageTtlMs}${hashes}`;
  }
  return fields;
}
