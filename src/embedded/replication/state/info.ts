/** The fields of INFO replication, with redis-server's names and order. */
import type { Core } from '../../core/core.ts';
import type { ReplicationInfo, ServerAddress } from '../../core/port/replication.ts';
import type { MasterLink } from './master-link.ts';

/** A replica as its master sees it. */
export interface ReplicaInfo {
  readonly address: ServerAddress;
  readonly state: 'wait_bgsave' | 'send_bulk' | 'online';
  /** The offset that the replica has acknowledged. */
  readonly offset: number;
  /** The offset up to which the replica's AOF is on disk, or -1 if it has no AOF. */
  readonly fsyncedOffset: number;
  /** The seconds since the replica's last acknowledgement. */
  readonly lagSeconds: number;
}

/** Returns the address at which clients can reach an engine, according to its configuration. */
export function addressOf({ config }: Pick<Core, 'config'>): ServerAddress {
  const [bound = ''] = config.bind.split(' ');
  const isAny = bound === '' || bound === '0.0.0.0' || bound === '::' || bound === '*';
  return {
    host: config['replica-announce-ip'] || (isAny ? '127.0.0.1' : bound.replace(/^-/, '')),
    port: config['replica-announce-port'] || (config['tls-replication'] && config['tls-port']) || config.port,
  };
}

/** The state of a replica, apart from its link. */
interface ReplicaState {
  readonly core: Core;
  readonly offset: number;
  readonly applyError: string | undefined;
  readonly syncError: string | undefined;
}

/** Returns the fields that a replica reports about its master. */
export function buildMasterLinkInfo(
  { core, offset, applyError, syncError }: ReplicaState,
  source: MasterLink,
): ReplicationInfo {
  const { config, world } = core;
  const error = syncError ?? applyError;
  const isUp = source.state === 'connected';
  const secondsSince = (atMs: number): number => Math.max(0, Math.floor((world.nowMs() - atMs) / 1000));
  return {
    master_host: source.address.host,
    master_port: source.address.port,
    master_link_status: isUp ? 'up' : 'down',
    master_last_io_seconds_ago: isUp ? secondsSince(source.lastContactAtMs) : -1,
    master_sync_in_progress: source.state === 'sync' ? 1 : 0,
    slave_read_repl_offset: offset,
    slave_repl_offset: offset,
    ...buildTransferInfo(source, secondsSince),
    ...(!isUp && { master_link_down_since_seconds: secondsSince(source.downSinceMs) }),
    ...(error !== undefined && { replica_error: error.replace(/[^ -~]/g, '?') }),
    // Sentinel never promotes a replica whose priority is 0.
    slave_priority: error === undefined ? config['replica-priority'] : 0,
    slave_read_only: config['replica-read-only'] ? 1 : 0,
    replica_announced: config['replica-announced'] ? 1 : 0,
  };
}

/** Returns the fields that only appear during a full sync. */
function buildTransferInfo(
  { transfer, lastContactAtMs }: MasterLink,
  secondsSince: (atMs: number) => number,
): ReplicationInfo {
  if (transfer === undefined) return {};
  const { totalBytes = 0, readBytes } = transfer;
  return {
    master_sync_total_bytes: totalBytes,
    master_sync_read_bytes: readBytes,
    master_sync_left_bytes: totalBytes - readBytes,
    master_sync_perc: (totalBytes === 0 ? 0 : (100 * readBytes) / totalBytes).toFixed(2),
    master_sync_last_io_seconds_ago: secondsSince(lastContactAtMs),
  };
}

export function buildReplicasInfo({ compat }: Core, replicas: readonly ReplicaInfo[]): ReplicationInfo {
  const type = compat.product === 'valkey' ? ',type=replica' : '';
  const facts: Record<string, string> = {};
  for (const [index, { address, state, offset, lagSeconds }] of replicas.entries())
    facts[`slave${index}`] =
      `ip=${address.host},port=${address.port},state=${state},offset=${offset},lag=${lagSeconds}${type}`;
  return facts;
}
