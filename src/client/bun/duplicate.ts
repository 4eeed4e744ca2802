/**
 * Opens the connections through which the locks use Bun's client.
 *
 * When Bun 1.3 reconnects, it neither resends nor rejects the commands that were in flight. They receive the replies to
 * later commands instead, so a request for a lock could be handed another request's grant. The locks therefore use
 * duplicates of the user's client, and discard each one when it reconnects. That also leaves the client's only
 * `onconnect` callback to the user.
 */
import { realSetImmediate } from '../../base/event-loop.ts';
import type { BunClient } from '../native-client.ts';

export interface Duplicate extends BunClient {
  onconnect: () => void;
  onclose: () => void;
  connect(): Promise<unknown>;
  close(): void;
  subscribe(channel: string, listener: (message: string) => void): Promise<unknown>;
  unsubscribe(channel?: string): Promise<unknown>;
}

/**
 * Opens a duplicate that closes instead of reconnecting, which rejects its unanswered commands. Bun calls `onconnect`
 * before it handles any other reply, and reports a lost connection no sooner, unless it gives up.
 */
export async function openDuplicate(
  client: BunClient,
  signal: AbortSignal,
  onLost: (hasReconnected: boolean) => void,
): Promise<Duplicate> {
  const duplicate = (await client.duplicate()) as Duplicate;
  signal.throwIfAborted();
  const giveUp = () => duplicate.close();
  signal.addEventListener('abort', giveUp);
  await duplicate.connect().finally(() => signal.removeEventListener('abort', giveUp));
  // Let the first connection's own `onconnect` pass.
  await new Promise((resolve) => realSetImmediate(resolve));
  duplicate.onconnect = () => {
    onLost(true);
    // Bun ignores `close` while it waits to reconnect, so this may be a duplicate that was closed before.
    duplicate.close();
  };
  duplicate.onclose = () => onLost(false);
  return duplicate;
}
