/** Watches the connection of an ioredis or iovalkey client, ends its back-off early, and removes requests from its offline queue. */

import { tryOrUndefined } from '../../base/error.ts';
import { type ConnectionWatch, connectionWatchOf, type Emitter } from '../connection-watch.ts';
import { findBoundClient } from '../transport/wrapper.ts';
import {
  cancelReconnectTimer,
  isManuallyClosing,
  offlineQueueLengthOf,
  offlineQueueOf,
  type QueuedCommand,
  queuedCommandOf,
  socketOf,
} from './internals.ts';
import { identityOf } from './wrapper.ts';

export interface ReconnectingClient {
  readonly status?: string;
  connect(): Promise<unknown>;
}

const ATTEMPT_STATUSES: readonly unknown[] = ['connecting', 'connect', 'close'];

/** Returns the watch that a client shares with its wrappers. */
export function watchOf(given: object): ConnectionWatch {
  const client = findBoundClient(given);
  // ioredis only logs an error if the client has no listener of its own, but its socket still has it.
  return connectionWatchOf(client, {
    identity: identityOf(given),
    findCloseError: () => tryOrUndefined(() => socketOf(client)?.errored),
    listNodes: () => (client as { nodes?(): readonly Emitter[] }).nodes?.() ?? [],
  });
}

/** A client that is closed while it waits to reconnect never reaches the status `end`, and never rejects its commands. */
export function isClosed(client: ReconnectingClient): boolean {
  const { status } = client;
  if (status === 'end') return true;
  return (status === 'reconnecting' || status === 'disconnecting') && isManuallyClosing(client);
}

export function isReconnecting(client: ReconnectingClient, { lastError }: ConnectionWatch): boolean {
  if (client.status === 'reconnecting') return !isClosed(client);
  return lastError !== undefined && ATTEMPT_STATUSES.includes(client.status);
}

/** Does what the client's timer would do. If the timer were left running, it would reopen the client after `quit()`. */
export function reconnectNow(client: ReconnectingClient): void {
  if (client.status === 'reconnecting' && cancelReconnectTimer(client)) client.connect().catch(() => {});
}

/** The requests of one Redlock in a client's offline queue. `quit()` waits for a reconnect unless that queue is empty. */
export class OfflineRequests {
  readonly #client: object;
  readonly #commands = new WeakSet<QueuedCommand>();
  #withdrawal: Error | undefined;

  constructor(client: object) {
    this.#client = client;
  }

  /** Wraps a function that passes one command to the client. */
  track<Args extends readonly unknown[], Reply>(send: (...args: Args) => Reply): (...args: Args) => Reply {
    return (...args) => {
      const length = offlineQueueLengthOf(this.#client);
      const reply = send(...args);
      if (offlineQueueLengthOf(this.#client) > length) this.#noteNewestCommand();
      return reply;
    };
  }

  /** Rejects the queued requests and all that are queued later. The user's commands keep their order. */
  withdraw(reason: Error): void {
    const queue = tryOrUndefined(() => offlineQueueOf(this.#client));
    this.#withdrawal = reason;
    if (queue === undefined) return;
    for (let left = queue.length; left > 0; left--) {
      const item = queue.shift();
      const command = queuedCommandOf(item);
      if (command !== undefined && this.#commands.has(command)) command.reject(reason);
      else queue.push(item);
    }
  }

  #noteNewestCommand(): void {
    const command = queuedCommandOf(offlineQueueOf(this.#client)?.peekBack());
    if (command === undefined) return;
    this.#commands.add(command);
    if (this.#withdrawal !== undefined) this.withdraw(this.#withdrawal);
  }
}
