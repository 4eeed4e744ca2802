/** Finds out which server a node-redis client connects to. */
import type { ServerLocation } from '../internal-instance.ts';
import { keyPrefixOf } from './internals.ts';
import { watchOf } from './outage.ts';
import type { NodeRedisClient, PlainClient } from './plain-client.ts';

const DEFAULT_PORT = 6379;

/** Only the single clients inside a pool, a Sentinel client or a cluster reveal their server. */
export function locate(client: NodeRedisClient): ServerLocation | undefined {
  const single = (watchOf(client).borrowedClient ?? client) as PlainClient;
  if (single.options === undefined) return undefined;
  const { socket, database = 0 } = single.options;
  return {
    address: addressOf(single),
    isTls: socket?.tls === true,
    database,
    keyPrefix: keyPrefixOf(client),
  };
}

export function findHost(client: PlainClient): string | undefined {
  return client.options?.socket?.path === undefined ? addressOf(client)?.replace(/:\d+$/, '') : 'localhost';
}

export function addressOf({ options }: PlainClient): string | undefined {
  if (options === undefined) return undefined;
  const { socket, url } = options;
  if (socket?.path !== undefined) return socket.path;
  if (url !== undefined && URL.canParse(url)) {
    const { hostname, port } = new URL(url);
    return `${hostname || 'localhost'}:${port || DEFAULT_PORT}`;
  }
  return `${socket?.host ?? 'localhost'}:${socket?.port ?? DEFAULT_PORT}`;
}
