/**
 * Keeps locks working after a planned failover, which leaves an ioredis client connected to the demoted master.
 *
 * Reconnecting that client would silently drop the state of its connection, such as a WATCH, and a stale transaction would
 * then commit. So the locks use a duplicate instead, until the client reconnects by itself or selects another database.
 */
import { connectionWatchOf } from '../connection-watch.ts';

export interface RedirectableClient {
  readonly status?: string;
  /** A private field, which has the database that the client has selected. */
  readonly condition?: { readonly select?: unknown } | null;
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

const connectionsByClient = new WeakMap<object, unknown>();

/** All Redlock objects on a client share one. */
export class MasterConnection<Client extends RedirectableClient> {
  /** The duplicate, while the locks use it in place of the client. */
  current: Client | undefined;
  /** The instances that have used the duplicate, and haven't been closed. */
  readonly #users = new Set<object>();
  readonly #client: Client;
  #connecting: Client | undefined;
  #isListening = false;

  private constructor(client: Client) {
    this.#client = client;
  }

  static of<Client extends RedirectableClient>(client: Client): MasterConnection<Client> {
    if (!connectionsByClient.has(client)) connectionsByClient.set(client, new MasterConnection(client));
    return connectionsByClient.get(client) as MasterConnection<Client>;
  }

  addUser(user: object): void {
    this.#users.add(user);
  }

  removeUser(user: object): void {
    if (this.#users.delete(user) && this.#users.size === 0) this.#close();
  }

  /** Connects to wherever the client's address leads now. It does nothing if the client's database is unknown. */
  open(nowMs: number): void {
    const client = this.#client;
    const db = client.condition?.select;
    if (client.status !== 'ready' || typeof db !== 'number') return;
    if (!connectionWatchOf(client).tryStartReplicaReconnect(nowMs)) return;
    if (!this.#isListening) for (const event of ['close', 'select']) client.on(event, () => this.#close());
    this.#isListening = true;
    discard(this.#connecting);
    const duplicate = client.duplicate({ ...DUPLICATE_OPTIONS, db }) as Client;
    this.#connecting = duplicate;
    this.#follow(duplicate);
    duplicate.connect().catch(() => {});
  }

  /** Reports the duplicate's disconnects and reconnects as the client's, so that the locks check the server each time. */
  #follow(duplicate: Client): void {
    const watch = connectionWatchOf(this.#client);
    let isReady = false;
    connectionWatchOf(duplicate);
    duplicate.on('error', () => {});
    duplicate.on('ready', () => {
      isReady = true;
      if (duplicate === this.current) watch.reconnectListeners.callAll();
      else if (duplicate !== this.#connecting) discard(duplicate);
      else {
        this.#connecting = undefined;
        this.#switchTo(duplicate);
      }
    });
    duplicate.on('close', () => {
      if (isReady && duplicate === this.current) watch.noteDisconnect();
      isReady = false;
    });
    duplicate.on('end', () => duplicate === this.current && this.#close());
  }

  #close(): void {
    discard(this.#connecting);
    this.#connecting = undefined;
    this.#users.clear();
    if (this.current === undefined) return;
    connectionWatchOf(this.#client).allowReplicaReconnect();
    this.#switchTo(undefined);
  }

  #switchTo(next: Client | undefined): void {
    discard(this.current);
    this.current = next;
    // A client that is disconnected reports its own reconnect.
    if (this.#client.status !== 'ready') return;
    const watch = connectionWatchOf(this.#client);
    watch.noteDisconnect();
    watch.reconnectListeners.callAll();
  }
}

function discard(duplicate: RedirectableClient | undefined): void {
  // Disconnecting a connection that has already ended would start a timer that keeps the process alive for 2 s.
  if (duplicate?.status !== 'end') duplicate?.disconnect();
}
