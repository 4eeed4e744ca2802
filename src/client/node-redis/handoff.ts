/**
 * Counts handoffs. During maintenance, Redis Cloud sends a MOVING notification, and the client then switches to a new
 * connection without emitting any event.
 */
import { subscribe } from 'node:diagnostics_channel';
import { HANDOFF_CHANNEL } from './internals.ts';

const nodeRedisHandoffs = { count: 0, isSubscribed: false };

/** Counts the handoffs of all node-redis clients in the process, because pools and Sentinel clients hide their connections. */
export function countNodeRedisHandoffs(): number {
  if (!nodeRedisHandoffs.isSubscribed) subscribe(HANDOFF_CHANNEL, () => nodeRedisHandoffs.count++);
  nodeRedisHandoffs.isSubscribed = true;
  return nodeRedisHandoffs.count;
}
