/** The connection for lock scripts on Bun. It opens on demand, and doesn't keep the process alive while it is idle. */
import { connectionWatchOf } from '../connection-watch.ts';
import { type BunClient, bunSenderOf } from '../native-client.ts';
import { ReconnectLimit } from '../reconnect-limit.ts';
import { type Connection, currentConnection, replaceConnection } from '../transport/connection.ts';
import { type Duplicate, openDuplicate } from './duplicate.ts';

const CONNECTION_LOST = 'the connection was lost';

export class LockConnection {
  userCount = 0;
  readonly lossListeners: (() => void)[] = [];
  readonly reconnectLimit = new ReconnectLimit();
  readonly #client: BunClient;
  /** Bun can leave a command unanswered for ever when its client is closed, and a release would then not be retried. */
  readonly #rejectUnanswered = new Set<(error: Error) => void>();
  #openCount = 0;
  #wasClientClosed = false;
  #opening: Promise<Duplicate> | undefined;
  #current: Duplicate | undefined;
  /** Stops an attempt to connect, which Bun would keep retrying for half a minute. */
  #abortOpening = new AbortController();

  constructor(client: BunClient) {
    this.#client = client;
    afterEachClose(client, () => {
      this.#wasClientClosed = true;
      this.close();
      connectionWatchOf(client).endListeners.callAll();
    });
  }

  /** Whether the user has closed their client, and hasn't connected it again. */
  get isClientClosed(): boolean {
    this.#wasClientClosed &&= !this.#client.connected;
    return this.#wasClientClosed;
  }

  /** Returns the connection on which the next command will be sent. */
  identify(): Connection {
    this.#discardIfLost();
    return currentConnection(this);
  }

  async send(command: readonly string[]): Promise<unknown> {
    if (this.isClientClosed) throw new Error('the Redis client is closed');
    this.#discardIfLost();
    const duplicate = await this.#open();
    if (duplicate !== this.#current) throw new Error(CONNECTION_LOST);
    return new Promise((resolve, reject) => {
      this.#rejectUnanswered.add(reject);
      bunSenderOf(duplicate)(command)
        .then(resolve, reject)
        .finally(() => this.#rejectUnanswered.delete(reject));
    });
  }

  close(): void {
    this.#abortOpening.abort();
    this.discard();
  }

  discard(): void {
    const duplicate = this.#current;
    if (duplicate === undefined) return;
    this.#current = this.#opening = undefined;
    replaceConnection(this);
    connectionWatchOf(this.#client).noteDisconnect();
    for (const listener of this.lossListeners) listener();
    for (const reject of this.#rejectUnanswered) reject(new Error(CONNECTION_LOST));
    this.#rejectUnanswered.clear();
    duplicate.close();
  }

  #discardIfLost(): void {
    if (this.#current?.connected !== false) return;
    this.discard();
    connectionWatchOf(this.#client).lastError = new Error(CONNECTION_LOST);
  }

  #open(): Promise<Duplicate> {
    this.#opening ??= this.#connect();
    return this.#opening;
  }

  async #connect(): Promise<Duplicate> {
    const watch = connectionWatchOf(this.#client);
    this.#abortOpening = new AbortController();
    const duplicate = await openDuplicate(this.#client, this.#abortOpening.signal, (hasReconnected) => {
      if (duplicate !== this.#current) return;
      this.discard();
      // The server is back, so let holders reclaim their locks now.
      if (hasReconnected) this.#open().catch(() => {});
    }).catch((error: Error) => {
      this.#opening = undefined;
      watch.lastError = error;
      throw error;
    });
    this.#current = duplicate;
    watch.lastError = undefined;
    if (this.userCount === 0) this.discard();
    else if (this.#openCount++ > 0) watch.reconnectListeners.callAll();
    return duplicate;
  }
}

/** Wraps the client's `close` method. Its `onclose` callback belongs to the user, and is also called after an outage. */
function afterEachClose(client: BunClient & { close?(): void }, listener: () => void): void {
  const { close } = client;
  const value = () => {
    close?.call(client);
    listener();
  };
  Reflect.defineProperty(client, 'close', { value, configurable: true, writable: true });
}
