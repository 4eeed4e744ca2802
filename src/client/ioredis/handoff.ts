/**
 * Counts handoffs. During maintenance, Redis Cloud sends a MOVING notification, and the client then switches to a new
 * connection without emitting any event.
 */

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
