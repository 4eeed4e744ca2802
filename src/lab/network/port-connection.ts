/**
 * A client's connection to one instance at the `port` level: each call is one message to the instance and one back.
 * If the connection is lost, its calls fail, and the next call connects again, as with real clients.
 */
import type { Server } from '../instance/server.ts';
import { removeItem } from '../world/remove-item.ts';
import type { Connection, Link } from './link.ts';

/** The part of a server that a connection needs. */
export type PortServer = Pick<Server, 'name' | 'serve'>;

/** A call, and the descriptions of both messages for the history. */
export interface PortCall {
  readonly text: () => string;
  /** Runs at the instance. */
  readonly work: () => unknown;
  /** Whether `work` creates no promise. */
  readonly isPlain: boolean;
  readonly answered: (result: unknown) => string;
  /** Runs at the client, just before it gets a result that is not an error. */
  readonly onAnswer?: () => void;
}

export class PortConnection {
  readonly link: Link;
  readonly server: PortServer;
  readonly #onLost: () => void;
  readonly #waiting: ((reason: Error) => void)[] = [];
  #connection: Connection | undefined;

  /** @param onLost called when the connection is lost, before its process is notified */
  constructor(link: Link, server: PortServer, onLost: () => void = () => {}) {
    this.link = link;
    this.server = server;
    this.#onLost = onLost;
  }

  /** The current connection, or a new one. */
  connect(): Connection {
    this.#connection ??= this.link.open(() => this.#lose());
    return this.#connection;
  }

  /** Rejects with the error of the instance, or if the connection is lost. */
  ask({ text, work, isPlain, answered, onAnswer }: PortCall): Promise<unknown> {
    const connection = this.connect();
    return new Promise((resolve, reject) => {
      this.#waiting.push(reject);
      const answer = (settle: () => void, said: () => string) =>
        connection.send({
          way: 'from',
          text: said,
          deliver: () => {
            removeItem(this.#waiting, reject);
            settle();
          },
        });
      const serve = () => {
        if (isPlain) this.link.ends.instance.skipDrain();
        try {
          const result = work();
          answer(
            () => {
              onAnswer?.();
              resolve(result);
            },
            () => answered(result),
          );
        } catch (error) {
          answer(
            () => reject(error),
            () => String(error),
          );
        }
      };
      connection.send({ way: 'to', text, deliver: serve });
    });
  }

  /** Rejects the calls in a turn of the client, because that is when a process learns of a lost connection. */
  #lose(): void {
    this.#connection = undefined;
    const lost = this.#waiting.splice(0);
    this.#onLost();
    this.link.ends.client.after(1, () => {
      for (const reject of lost) reject(new Error('Connection is closed.'));
    });
  }
}
