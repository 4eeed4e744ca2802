/**
 * Counts handoffs. During maintenance, Redis Cloud sends a MOVING notification, and the client then switches to a new
 * connection without emitting any event.
 */
import { subscribe } from 'node:diagnostics_channel';

interface IoredisConnection {
  readonly status?: string;
  readonly stream?: unknown;
  on(event: string, listener: () => void): unknown;
}

/** An ioredis client has followed MOVING if it is ready on a socket for which it hasn't emitted `connect`. */
export function createIoredisHandoffCounter(client: IoredisConnection): () => number {
  let count = 0;
  let known: { readonly stream: unknown } | undefined;
  const noteStream = () => {
    known = { stream: client.stream };
  };
  return () => {
    if (known === undefined) client.on('connect', noteStream);
    else if (client.status === 'ready' && client.stream !== known.stream) count++;
    noteStream();
    return count;
  };
}

const nodeRedisHandoffs = { count: 0, isSubscribed: false };

/** Counts the handoffs of all node-redis clients in the process, because pools and Sentinel clients hide their connections. */
export function countNodeRedisHandoffs(): number {
  if (!nodeRedisHandoffs.isSubscribed)
    subscribe('node-redis:connection:handoff', () => nodeRedisHandoffs.count++);
  nodeRedisHandoffs.isSubscribed = true;
  return nodeRedisHandoffs.count;
}
