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

let nodeRedisHandoffs: number | undefined;

/** Counts the handoffs of all node-redis clients in the process, because pools and Sentinel clients hide their connections. */
export function countNodeRedisHandoffs(): number {
  if (nodeRedisHandoffs === undefined)
    subscribe('node-redis:connection:handoff', () => {
      nodeRedisHandoffs = countNodeRedisHandoffs() + 1;
    });
  nodeRedisHandoffs ??= 0;
  return nodeRedisHandoffs;
}
