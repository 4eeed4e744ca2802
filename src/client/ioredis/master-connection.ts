/**
 * Keeps locks working after a planned failover, which leaves an ioredis client connected to the demoted master.
 *
 * Reconnecting that client would silently drop the state of its connection, such as a WATCH, and a stale transaction would
 * then commit. So the locks use a duplicate instead, until the client reconnects by itself or selects another database.
 */

import { tryOrUndefined } from '../../base/error.ts';
import type { ConnectionWatch } from '../connection-watch.ts';
import { ReconnectLimit } from '../reconnect-limit.ts';
import { addSharedListener } from '../transport/shared-listener.ts';
import { selectedDatabaseOf } from './internals.ts';

export interface RedirectableClient {
  readonly status?: string;
  duplicate(overrides: object): unknown;
  connect(): Promise<unknown>;
  disconnect(): void;
  on(event: string | symbol, listener: () => void): unknown;
}

const DUPLICATE_OPTIONS = {
  lazyConnect: true,
  // The user's client notices a failover itself, which closes the duplicate.
  failoverDetector: false,
  reconnectOnError: null,
};

const connectionsByWatch = new WeakMap<ConnectionWatch, MasterConnection>();

/** Returns the connection that all Redlock objects on a client share. */
export function masterConnectionOf(watch: ConnectionWatch): MasterConnection {
  const connection = connectionsByWatch.get(watch) ?? new MasterConnection(watch);
  connectionsByWatch.set(watch, connection);
  return connection;
}

class MasterConnection {
  /** The duplicate, while the locks use it in place of the client. */
  current: RedirectableClient | undefined;
  /** The instances that have used the duplicate, and haven't been closed. Many never are, so they are held weakly. */
  #users = new WeakSet<object>();
  #userCount = 0;
  /** The functions that reject the duplicate's unanswered requests. */
  readonly #rejecters = new Set<(error: Error) => void>();
  readonly #watch: ConnectionWatch;
  readonly #limit = new ReconnectLimit();
  /** Set by the first `open`. */
  #client: RedirectableClient | undefined;
  #connecting: RedirectableClient | undefined;

  constructor(watch: ConnectionWatch) {
    this.#watch = watch;
  }

  addUser(user: object): void {
    if (!this.#users.has(user)) this.#userCount++;
    this.#users.add(user);
  }

  removeUser(user: object): void {
    if (this.#users.delete(user) && --this.#userCount === 0) this.#close();
  }

  /**
   * Wraps the reply to a request on the duplicate, so that it rejects if the duplicate is discarded in an outage. ioredis 5
   * would never settle it, and a release would then not be retried.
   */
  track(reply: unknown): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#rejecters.add(reject);
      void Promise.resolve(reply)
        .then(resolve, reject)
        .then(() => this.#rejecters.delete(reject));
    });
  }

  /** Connects to wherever the client's address leads now. It does nothing if the client's database is unknown. */
  open(client: RedirectableClient, nowMs: number): void {
    const db = selectedDatabaseOf(client);
    if (client.status !== 'ready' || db === undefined || !this.#limit.tryStart(nowMs)) return;
    if (this.#client === undefined)
      for (const event of ['close', 'select']) addSharedListener(client, event, () => this.#close());
    this.#client = client;
    discard(this.#connecting);
    const duplicate = client.duplicate({ ...DUPLICATE_OPTIONS, db }) as RedirectableClient;
    this.#connecting = duplicate;
    this.#follow(duplicate);
    duplicate.connect().catch(() => {});
  }

  /** Reports the duplicate's disconnects and reconnects as the client's, so that the locks check the server each time. */
  #follow(duplicate: RedirectableClient): void {
    let isReady = false;
    duplicate.on('error', () => {});
    duplicate.on('ready', () => {
      isReady = true;
      if (duplicate === this.current) this.#watch.reconnectListeners.callAll();
      else if (duplicate !== this.#connecting) discard(duplicate);
      else {
        this.#connecting = undefined;
        this.#switchTo(duplicate);
      }
    });
    duplicate.on('close', () => {
      if (isReady && duplicate === this.current) this.#watch.noteDisconnect();
      isReady = false;
    });
    duplicate.on('end', () => duplicate === this.current && this.#close());
  }

  #close(): void {
    discard(this.#connecting);
    this.#connecting = undefined;
    this.#users = new WeakSet();
    this.#userCount = 0;
    if (this.current === undefined) return;
    this.#limit.reset();
    this.#switchTo(undefined);
  }

  #switchTo(next: RedirectableClient | undefined): void {
    // A working connection still receives the replies to the requests that it has sent.
    if (this.current?.status !== 'ready')
      for (const reject of this.#rejecters) reject(new Error('the connection to the master was closed'));
    this.#rejecters.clear();
    discard(this.current);
    this.current = next;
    // A client that is disconnected reports its own reconnect.
    if (tryOrUndefined(() => this.#client?.status !== 'ready')) return;
    this.#watch.noteDisconnect();
    this.#watch.reconnectListeners.callAll();
  }
}

function discard(duplicate: RedirectableClient | undefined): void {
  // Disconnecting a connection that has already ended would start a timer that keeps the process alive for 2 s.
  if (duplicate?.status !== 'end') duplicate?.disconnect();
}
