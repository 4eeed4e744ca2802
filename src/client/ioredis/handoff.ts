/**
 * Counts handoffs. During maintenance, Redis Cloud sends a MOVING notification, and the client then switches to a new
 * connection without emitting any event.
 */
import { addSharedListener } from '../transport/shared-listener.ts';
import { socketOf } from './internals.ts';

interface IoredisConnection {
  readonly status?: string;
  on(event: string, listener: () => void): unknown;
}

/** A client has followed MOVING if it is ready on a socket for which it hasn't emitted `connect`, or may have if it hides its socket. */
export function createIoredisHandoffCounter(client: IoredisConnection): () => number {
  let count = 0;
  let isListening = false;
  let known: object | undefined;
  const noteSocket = () => {
    known = socketOf(client);
  };
  return () => {
    if (!isListening) addSharedListener(client, 'connect', noteSocket);
    else if (client.status === 'ready' && (known === undefined || socketOf(client) !== known)) count++;
    isListening = true;
    noteSocket();
    return count;
  };
}
