/** Opens the connection to a master, with TLS if `tls-replication` says so. */
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import type { Config } from '../../core/parameter/config.ts';
import type { ServerAddress } from '../../core/port/replication.ts';

export interface OpeningSocket {
  readonly socket: Socket;
  /** The event that signals that the socket is connected. */
  readonly openEvent: 'connect' | 'secureConnect';
}

/**
 * Connects to the master. With TLS, it verifies who signed the master's certificate but not its host name, like
 * redis-server.
 * @throws Error if a certificate or key file can't be read
 */
export function openSocket(config: Config, { host, port }: ServerAddress): OpeningSocket {
  const localAddress = config['bind-source-addr'];
  const place = { host, port, ...(localAddress !== '' && { localAddress }) };
  if (!config['tls-replication'])
    return { socket: connect({ ...place, noDelay: true }), openEvent: 'connect' };
  const hasOwnKey = config['tls-client-key-file'] !== '';
  const options = {
    ca: readOptionalFile(config['tls-ca-cert-file']),
    cert: readOptionalFile(config['tls-client-cert-file'] || config['tls-cert-file']),
    key: readOptionalFile(config['tls-client-key-file'] || config['tls-key-file']),
    passphrase: hasOwnKey ? config['tls-client-key-file-pass'] : undefined,
    checkServerIdentity: () => undefined,
  };
  return { socket: connectSecurely({ ...place, ...options }), openEvent: 'secureConnect' };
}

function readOptionalFile(path: string): Buffer | undefined {
  return path === '' ? undefined : readFileSync(path);
}
