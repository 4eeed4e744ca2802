/** Talks to a server that may refuse the connection. */
import type { Socket } from 'node:net';

/** Sends a request, and resolves to all that arrives until the connection closes or fails. */
export function exchange(socket: Socket, request: string): Promise<string> {
  let received = '';
  socket.on('data', (chunk) => (received += chunk)).on('error', () => {});
  socket.write(request);
  return new Promise((resolve) => socket.on('close', () => resolve(received)));
}
