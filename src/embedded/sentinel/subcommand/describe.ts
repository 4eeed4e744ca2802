/** Builds the replies of SENTINEL MASTER, REPLICAS and SENTINELS, with the same field names and order as Redis. */

import { bytes } from '../../../base/bytes.ts';
import { MapReply } from '../../../base/reply.ts';
import type { Session } from '../../core/client/session.ts';
import { announcedHost } from '../announced-host.ts';
import type { Monitor, Peer } from '../monitor/monitor.ts';
import type { WatchedServer } from '../monitor/watched-server.ts';
import { type Endpoint, formatAddress } from '../network.ts';

type Fields = Readonly<Record<string, string | number>>;

function toMapReply(fields: Fields): MapReply {
  return new MapReply(Object.entries(fields).flat().map(String).map(bytes));
}

function commonInstanceFields(
  monitor: Monitor,
  endpoint: Endpoint,
  own: { readonly name: string; readonly runId: string; readonly kind: string; readonly client: Session },
): Fields {
  const answeredMs = monitor.nowMs() - monitor.lastSeenAtMs(endpoint);
  const isDown = monitor.isDown(endpoint);
  const isObjectivelyDown = endpoint === monitor.master && monitor.isObjectivelyDown;
  return {
    name: own.name,
    ip: announcedHost(endpoint.host, own.client),
    port: endpoint.port,
    runid: own.runId,
    flags: `${isDown ? 's_down,' : ''}${isObjectivelyDown ? 'o_down,' : ''}${own.kind}${isDown ? ',disconnected' : ''}`,
    'link-pending-commands': 0,
    'link-refcount': 1,
    'last-ping-sent': isDown ? answeredMs : 0,
    'last-ok-ping-reply': answeredMs,
    'last-ping-reply': answeredMs,
    'down-after-milliseconds': monitor.settings.downAfterMs,
  };
}

function serverFields(monitor: Monitor, server: WatchedServer): Fields {
  return {
    'info-refresh': monitor.nowMs() - monitor.lastSeenAtMs(server),
    'role-reported': server.role === 'master' ? 'master' : 'slave',
    'role-reported-time': monitor.nowMs() - monitor.lastSeenAtMs(server),
  };
}

export function describeMaster(monitor: Monitor, client: Session): MapReply {
  const { master } = monitor;
  const { name, quorum, failoverTimeoutMs, parallelSyncs = 1 } = monitor.settings;
  return toMapReply({
    ...commonInstanceFields(monitor, master, { name, runId: master.runId, kind: 'master', client }),
    ...serverFields(monitor, master),
    'config-epoch': monitor.config.epoch,
    'num-slaves': monitor.replicas.length,
    'num-other-sentinels': monitor.peers.length,
    quorum,
    'failover-timeout': failoverTimeoutMs,
    'parallel-syncs': parallelSyncs,
  });
}

export function describeReplica(monitor: Monitor, replica: WatchedServer, client: Session): MapReply {
  const { master, isConnectedToMaster } = replica;
  return toMapReply({
    ...commonInstanceFields(monitor, replica, {
      name: formatAddress(replica),
      runId: replica.runId,
      kind: 'slave',
      client,
    }),
    ...serverFields(monitor, replica),
    'master-link-down-time': 0,
    'master-link-status': isConnectedToMaster ? 'ok' : 'err',
    'master-host': announcedHost(master?.host ?? '?', client),
    'master-port': master?.port ?? 0,
    'slave-priority': replica.priority,
    'slave-repl-offset': replica.offset,
    'replica-announced': 1,
  });
}

export function describeSentinel(monitor: Monitor, peer: Peer, client: Session): MapReply {
  const { id, vote } = peer.monitor;
  return toMapReply({
    ...commonInstanceFields(monitor, peer, { name: id, runId: id, kind: 'sentinel', client }),
    'last-hello-message': monitor.nowMs() - monitor.lastSeenAtMs(peer),
    'voted-leader': vote.leader || '?',
    'voted-leader-epoch': vote.epoch,
  });
}
