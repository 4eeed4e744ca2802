/** Opens the connection to a master, with TLS if `tls-replication` says so. */

import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import type { Config } from '../../core/parameter/config.ts';
import type { ServerAddress } from '../../core/port/replication.ts';
import { readReplicaTlsOptions } from '../../network/settings/tls-options.ts';

export interface OpeningSocket {
  readonly socket: Socket;
  /** The event that signals that the socket is connected. */
  readonly openEvent: 'connect' | 'secureConnect';
}

/** @throws Error if the TLS settings are invalid, or their files can't be read */
export function openSocket(config: Config, { host, port }: ServerAddress): OpeningSocket {
  const localAddress = config['bind-source-addr'];
  const place = { host, port, ...(localAddress !== '' && { localAddress }) };
  if (!config['tls-replication'])
    return { socket: connect({ ...place, noDelay: true }), openEvent: 'connect' };
  return {
    socket: connectSecurely({ ...place, ...readReplicaTlsOptions(config) }),
    openEvent: 'secureConnect',
  };
}
