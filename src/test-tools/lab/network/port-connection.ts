/**
 * A client's connection to one instance at the `port` level, where each call is one request and one reply. If the
 * connection is lost, pending calls fail and the next call reconnects, as with real clients.
 */
import type { Server } from '../instance/server.ts';
import { removeItem } from '../world/remove-item.ts';
import type { Connection, Link } from './link.ts';

/** The part of a server that a connection needs. */
export type PortServer = Pick<Server, 'name' | 'runOnMaster'>;

/** A call to an instance. `describeRequest` and `describeReply` describe the request and the reply for the history. */
export interface PortCall {
  readonly describeRequest: () => string;
  /** Executes the call on the instance. */
  readonly execute: () => unknown;
  /** Whether `execute` is fully synchronous, so that the microtask queue needn't be drained afterwards. */
  readonly isSynchronous: boolean;
  readonly describeReply: (result: unknown) => string;
  /** Called on the client just before a successful reply is delivered. */
  readonly onReply?: () => void;
}

export class PortConnection {
  readonly link: Link;
  readonly server: PortServer;
  readonly #onLost: () => void;
  readonly #pendingRejecters: ((reason: Error) => void)[] = [];
  #connection: Connection | undefined;

  /** @param onLost called when the connection is lost, before the pending calls are rejected */
  constructor(link: Link, server: PortServer, onLost: () => void = () => {}) {
    this.link = link;
    this.server = server;
    this.#onLost = onLost;
  }

  /** Returns the open connection, connecting first if necessary. */
  connect(): Connection {
    this.#connection ??= this.link.open(() => this.#onConnectionLost());
    return this.#connection;
  }

  /** Sends a call. Rejects if the instance replies with an error, or if the connection is lost. */
  sendCall({ describeRequest, execute, isSynchronous, describeReply, onReply }: PortCall): Promise<unknown> {
    const connection = this.connect();
    return new Promise((resolve, reject) => {
      this.#pendingRejecters.push(reject);
      const answer = (settle: () => void, describe: () => string) =>
        connection.send({
          direction: 'from',
          describe,
          deliver: () => {
            removeItem(this.#pendingRejecters, reject);
            settle();
          },
        });
      const serve = () => {
        if (isSynchronous) this.link.ends.instance.skipMicrotaskDrain();
        try {
          const result = execute();
          answer(
            () => {
              onReply?.();
              resolve(result);
            },
            () => describeReply(result),
          );
        } catch (error) {
          answer(
            () => reject(error),
            () => String(error),
          );
        }
      };
      connection.send({ direction: 'to', describe: describeRequest, deliver: serve });
    });
  }

  /**
   * Handles a lost connection. The pending calls are rejected in an event on the client's machine, so that a paused
   * process only finds out when it resumes.
   */
  #onConnectionLost(): void {
    this.#connection = undefined;
    const lost = this.#pendingRejecters.splice(0);
    this.#onLost();
    this.link.ends.client.scheduleAfter(1, () => {
      for (const reject of lost) reject(new Error('Connection is closed.'));
    });
  }
}
