/**
 * Counts handoffs. During maintenance, Redis Cloud sends a MOVING notification, and the client then switches to a new
 * connection without emitting any event.
 */
import { subscribe } from 'node:diagnostics_channel';

const nodeRedisHandoffs = { count: 0, isSubscribed: false };

/** Counts the handoffs of all node-redis clients in the process, because pools and Sentinel clients hide their connections. */
export function countNodeRedisHandoffs(): number {
  if (!nodeRedisHandoffs.isSubscribed)
    subscribe('node-redis:connection:handoff', () => nodeRedisHandoffs.count++);
  nodeRedisHandoffs.isSubscribed = true;
  return nodeRedisHandoffs.count;
}
