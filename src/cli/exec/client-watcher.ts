/**
 * Tells whether another process has connected to this one. The servers' statistics can't: tests reset them, and replicas and
 * sentinels count as clients.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';

export class ClientWatcher {
  hasSeenClient = false;
  readonly #ownSockets = new Set<Socket>();

  constructor() {
    subscribe('net.client.socket', this.#onConnect);
    subscribe('net.server.socket', this.#onAccept);
  }

  close(): void {
    unsubscribe('net.client.socket', this.#onConnect);
    unsubscribe('net.server.socket', this.#onAccept);
  }

  readonly #onConnect = (message: unknown): void => {
    const { socket } = message as { socket: Socket };
    this.#ownSockets.add(socket.once('close', () => this.#ownSockets.delete(socket)));
  };

  readonly #onAccept = (message: unknown): void => {
    const { remotePort } = (message as { socket: Socket }).socket;
    if (remotePort !== undefined && [...this.#ownSockets].some(({ localPort }) => localPort === remotePort))
      return;
    this.hasSeenClient = true;
    this.close();
  };
}
