/**
 * Keeps a node-redis 4 subscriber able to reconnect. It queues its SUBSCRIBE behind all other commands, and only becomes
 * ready once that is answered. But if the earlier commands fill the socket's buffer, it stops writing until it is ready.
 */
import { isVersion4 } from './kind.ts';

/** Half of the smallest default socket buffer (16 KiB, on Windows), which leaves room for the client's own commands. */
const MAX_BYTES_AHEAD_OF_SUBSCRIBE = 8 * 1024;
const SUBSCRIPTION_TYPES = ['CHANNELS', 'PATTERNS', 'SHARDED'];

interface Subscriber {
  /** Added in version 4.6. Earlier versions reject a subscriber's commands before they queue them. */
  getPubSubListeners?(type: string): ReadonlyMap<string, unknown>;
}

/** Returns how many bytes of commands may be queued at the `connect` event. */
export function maxBytesAheadOfHandshake(client: object): number {
  const isSubscribedTo = (type: string) => ((client as Subscriber).getPubSubListeners?.(type).size ?? 0) > 0;
  return isVersion4(client) && SUBSCRIPTION_TYPES.some(isSubscribedTo)
    ? MAX_BYTES_AHEAD_OF_SUBSCRIBE
    : Number.POSITIVE_INFINITY;
}
