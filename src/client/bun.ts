/**
 * Adapts Bun's built-in `RedisClient` to `Instance`.
 *
 * When Bun 1.3 reconnects, it neither resends nor rejects the commands that were in flight. They receive the replies to
 * later commands instead, so a request for a lock could be handed another request's grant. The locks therefore use
 * duplicates of the user's client, and discard each one when it reconnects. That also leaves the client's only
 * `onconnect` callback to the user.
 */
import { realSetImmediate } from '../base/event-loop.ts';
import { createServerQueries } from './appendfsync.ts';
import { connectionWatchOf } from './connection-watch.ts';
import type { Send } from './direct-command.ts';
import type { Instance } from './instance.ts';
import { type BunClient, bunSenderOf } from './native-client.ts';
import { ReconnectLimit } from './reconnect-limit.ts';
import { REPLACE_CLIENT } from './remedies.ts';
import { closeOnAbort, type SubscriptionSource, subscriptionMethodsOf } from './subscriber.ts';
import { type Connection, currentConnection, replaceConnection } from './transport/connection.ts';
import { rawTransport } from './transport/raw.ts';
import { createEvaluate } from './transport/sender.ts';
import { createEvaluateOnDisk, withSingleConnection } from './wait-aof.ts';

interface Duplicate extends BunClient {
  onconnect: () => void;
  onclose: () => void;
  connect(): Promise<unknown>;
  close(): void;
  subscribe(channel: string, listener: (message: string) => void): Promise<unknown>;
  unsubscribe(channel?: string): Promise<unknown>;
}

const CONNECTION_LOST = 'the connection was lost';

/** One for each of the user's clients, however many Redlock objects use it. */
const connectionsByClient = new WeakMap<BunClient, LockConnection>();

export function bunInstance(client: BunClient, name: string): Instance {
  const connection = connectionsByClient.get(client) ?? new LockConnection(client);
  connectionsByClient.set(client, connection);
  const { close, ...subscriptions } = subscriptionMethodsOf(
    connectionWatchOf(client),
    subscriptionSourceOf(client),
  );
  let isUser = false;
  const send: Send = (command) => {
    if (!isUser) connection.userCount++;
    isUser = true;
    return connection.send(command);
  };
  const evaluate = createEvaluate(rawTransport(send, () => connection.identify()));
  return {
    name,
    remedies: REPLACE_CLIENT,
    showsResends: () => true,
    evaluate,
    evaluateOnDisk: createEvaluateOnDisk({
      withConnection: withSingleConnection({ evaluate, send }),
      onLost: (callback) => connection.lossListeners.push(callback),
    }),
    ...createServerQueries(send),
    ...subscriptions,
    isClosed: () => connection.isClientClosed,
    close: () => {
      if (isUser && --connection.userCount === 0) connection.close();
      isUser = false;
      return close();
    },
    leaveReplica: (nowMs) => {
      if (connection.reconnectLimit.tryStart(nowMs)) connection.discard();
    },
  };
}

/** The connection for lock scripts. It opens on demand, and doesn't keep the process alive while it is idle. */
class LockConnection {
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

/**
 * Opens a duplicate that closes instead of reconnecting, which rejects its unanswered commands. Bun calls `onconnect`
 * before it handles any other reply, and reports a lost connection no sooner, unless it gives up.
 */
async function openDuplicate(
  client: BunClient,
  signal: AbortSignal,
  onLost: (hasReconnected: boolean) => void,
): Promise<Duplicate> {
  const duplicate = (await client.duplicate()) as Duplicate;
  signal.throwIfAborted();
  const giveUp = () => duplicate.close();
  signal.addEventListener('abort', giveUp);
  await duplicate.connect().finally(() => signal.removeEventListener('abort', giveUp));
  // Let the first connection's own `onconnect` pass.
  await new Promise((resolve) => realSetImmediate(resolve));
  duplicate.onconnect = () => {
    onLost(true);
    // Bun ignores `close` while it waits to reconnect, so this may be a duplicate that was closed before.
    duplicate.close();
  };
  duplicate.onclose = () => onLost(false);
  return duplicate;
}

function subscriptionSourceOf(client: BunClient): SubscriptionSource {
  return {
    resolveChannelName: async (channel) => channel,
    serverOfChannel: () => '',
    open: async (_, { signal, onLost, onMessage }) => {
      const duplicate = await openDuplicate(client, signal, () => onLost());
      // Even a closed client keeps the process alive while it has subscriptions.
      closeOnAbort(signal, () => duplicate.unsubscribe());
      closeOnAbort(signal, () => duplicate.close());
      if (signal.aborted) duplicate.close();
      return {
        subscribe: (channel) => duplicate.subscribe(channel, (message) => onMessage(channel, message)),
        unsubscribe: (channel) => duplicate.unsubscribe(channel),
      };
    },
  };
}
