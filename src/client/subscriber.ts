/**
 * Manages the subscriptions of one client, for all Redlock objects that use it. Each server gets one dedicated
 * connection that never reconnects by itself, because clients differ in what they resubscribe to, and none reports whether that succeeded.
 *
 * When a connection is lost, it is closed and its listeners are notified; the next listener opens a new one. A
 * connection is also closed with its last subscription, so that it doesn't keep the process alive.
 *
 * After a failed attempt to connect, subscriptions to that server are refused for a while. So the attempts don't multiply
 * with the number of channels.
 */

import { RealWorld, type World } from '../base/world.ts';
import type { ConnectionWatch } from './connection-watch.ts';
import type { Unsubscribe } from './instance.ts';
import type { InternalInstance } from './internal-instance.ts';

/** A client's subscribed connection. */
export interface SubscribedConnection {
  /** Resolves when the server has confirmed the subscription. */
  subscribe(channel: string): Promise<unknown>;
  unsubscribe(channel: string): Promise<unknown>;
}

export interface ConnectionOwner {
  /** Aborts when the connection must be closed, even if it is still being opened. */
  readonly signal: AbortSignal;
  onMessage(channel: string, message: string): void;
  /** Reports that the connection is lost. Further calls have no effect. */
  onLost(cause?: unknown): void;
}

/** Opens subscriber connections through one client, or one of its wrappers. */
export interface SubscriptionSource {
  /** Returns the channel's name on the server. Clients add their key prefix to keys, but not to channels. */
  resolveChannelName(channel: string): Promise<string>;
  /** Returns the server that owns a channel. Only a cluster has more than one. */
  serverOfChannel?(channel: string): string;
  /** Opens a connection to the server of this channel. */
  open(channel: string, owner: ConnectionOwner): Promise<SubscribedConnection>;
}

/** Stands for one Instance. Each has its own source, because wrappers of one client may name channels differently. */
interface Owner {
  readonly source: SubscriptionSource;
}

interface Listener {
  /** The Instance that has subscribed. */
  readonly owner: Owner;
  readonly onMessage: (message: string) => void;
  onLost: (cause?: unknown) => void;
  /** Rejects the subscription, unless the server has already confirmed it. */
  readonly refuse: (cause?: unknown) => void;
}

interface Channel {
  readonly listeners: Set<Listener>;
  readonly whenSubscribed: Promise<unknown>;
}

interface Connection {
  readonly channels: Map<string, Channel>;
  /**
   * Channels whose UNSUBSCRIBE is not yet confirmed. They cannot be subscribed to again before that, because clients
   * confuse the two confirmations.
   */
  readonly pendingUnsubscribes: Map<string, Promise<unknown>>;
  readonly whenOpen: Promise<SubscribedConnection>;
  /** Whether a subscription has been confirmed. A proxy may accept a connection although its server is down. */
  hasWorked: boolean;
  readonly close: () => void;
}

type Clock = Pick<World, 'monotonicMs'>;

/** The last failed attempt to connect to a server. */
interface Failure {
  readonly error: Error;
  readonly atMs: number;
  readonly backoffMs: number;
}

/** The back-off doubles with each failure. */
const FIRST_BACKOFF_MS = 100;
const MAX_BACKOFF_MS = 2_000;

const subscribersByWatch = new WeakMap<ConnectionWatch, Subscriber>();

/** Returns an Instance's methods for subscribing. All instances of one client share their connections. */
export function subscriptionMethodsOf(
  watch: ConnectionWatch,
  source: SubscriptionSource,
): Required<Pick<InternalInstance, 'subscribe' | 'dropSubscriptions' | 'close'>> {
  const subscriber = subscribersByWatch.get(watch) ?? new Subscriber(watch);
  subscribersByWatch.set(watch, subscriber);
  const owner = { source };
  return {
    subscribe: (channel, onMessage, onLost = () => {}, clock = new RealWorld()) =>
      subscriber.listen(channel, { owner, onMessage, onLost }, clock),
    dropSubscriptions: subscriber.dropConnections,
    close: () => subscriber.close(owner),
  };
}

class Subscriber {
  readonly #connections = new Map<string, Connection>();
  readonly #failures = new Map<string, Failure>();

  readonly dropConnections = (): void => {
    for (const { close } of [...this.#connections.values()]) close();
  };

  constructor(watch: ConnectionWatch) {
    // The requests may go to another server now, although the subscriber's own connection still works.
    watch.reconnectListeners.add(this.dropConnections);
  }

  /**
   * Listens to a channel. Resolves when the server has confirmed the subscription. `onLost` is called once if messages
   * may have been missed, after which the subscription is closed.
   */
  async listen(
    channel: string,
    { owner, onMessage, onLost }: Omit<Listener, 'refuse'>,
    clock: Clock,
  ): Promise<Unsubscribe> {
    const name = await owner.source.resolveChannelName(channel);
    const server = owner.source.serverOfChannel?.(name) ?? '';
    const connection =
      this.#connections.get(server) ??
      this.#connect(server, (events) => owner.source.open(name, events), clock);
    return new Promise((resolve, reject) => {
      const refuse = (cause?: unknown) => reject(toError(cause));
      const listener: Listener = { owner, onMessage, onLost: refuse, refuse };
      const shared = addChannelListener(connection, name, listener);
      const stop = () => {
        const { listeners } = shared;
        if (listeners.delete(listener) && listeners.size === 0) unsubscribeChannel(connection, name, shared);
      };
      const confirm = () => {
        connection.hasWorked = true;
        this.#failures.delete(server);
        listener.onLost = () => onLost();
        resolve(stop);
      };
      shared.whenSubscribed.then(confirm, reject);
    });
  }

  /** Removes an owner's listeners without notifying them, and closes the connections that nobody else uses. */
  close(owner: Owner): void {
    for (const connection of [...this.#connections.values()]) {
      for (const [name, channel] of [...connection.channels]) {
        const { listeners } = channel;
        // A client that is closed while it connects may never settle its commands.
        for (const listener of listeners)
          if (listener.owner === owner && listeners.delete(listener)) listener.refuse();
        if (listeners.size === 0) unsubscribeChannel(connection, name, channel);
      }
      // A connection whose only subscription was refused has no channel to leave.
      if (connection.channels.size === 0) connection.close();
    }
  }

  /** @throws the error of the last attempt, if its back-off isn't over */
  #connect(
    server: string,
    open: (owner: ConnectionOwner) => Connection['whenOpen'],
    clock: Clock,
  ): Connection {
    const failure = this.#failures.get(server);
    // Redlock objects may have different clocks.
    if (failure !== undefined && Math.abs(clock.monotonicMs() - failure.atMs) < failure.backoffMs)
      throw failure.error;
    const channels = new Map<string, Channel>();
    const closing = new AbortController();
    const close = (cause?: unknown) => {
      if (closing.signal.aborted) return;
      this.#connections.delete(server);
      closing.abort();
      for (const { listeners } of channels.values()) notifyLoss(listeners, cause);
    };
    const onLost = (cause?: unknown) => {
      if (!closing.signal.aborted && this.#connections.get(server)?.hasWorked !== true) {
        const backoffMs = Math.min(
          failure === undefined ? FIRST_BACKOFF_MS : 2 * failure.backoffMs,
          MAX_BACKOFF_MS,
        );
        this.#failures.set(server, { error: toError(cause), atMs: clock.monotonicMs(), backoffMs });
      }
      close(cause);
    };
    const onMessage = (channel: string, message: string) => {
      for (const listener of channels.get(channel)?.listeners ?? []) listener.onMessage(message);
    };
    const whenOpen = open({ signal: closing.signal, onMessage, onLost });
    const connection = { channels, pendingUnsubscribes: new Map(), whenOpen, hasWorked: false, close };
    if (!closing.signal.aborted) this.#connections.set(server, connection);
    whenOpen.catch(onLost);
    return connection;
  }
}

function toError(cause: unknown): Error {
  return cause instanceof Error ? cause : new Error('the connection was lost');
}

function notifyLoss(listeners: Set<Listener>, cause: unknown): void {
  const told = [...listeners];
  listeners.clear();
  for (const { onLost } of told) onLost(cause);
}

/** Adds a listener to a channel, and subscribes to it if this is the first. */
function addChannelListener(connection: Connection, name: string, listener: Listener): Channel {
  const known = connection.channels.get(name);
  if (known !== undefined) {
    known.listeners.add(listener);
    return known;
  }
  const subscribe = async () => {
    const opened = await connection.whenOpen;
    await connection.pendingUnsubscribes.get(name);
    return opened.subscribe(name);
  };
  const whenSubscribed = subscribe();
  const channel = { listeners: new Set([listener]), whenSubscribed };
  connection.channels.set(name, channel);
  whenSubscribed.catch(() => removeChannel(connection, name, channel));
  return channel;
}

function unsubscribeChannel(connection: Connection, name: string, channel: Channel): void {
  if (!removeChannel(connection, name, channel)) return;
  const { pendingUnsubscribes, whenOpen, channels, close } = connection;
  if (channels.size === 0) {
    close();
    return;
  }
  const left = channel.whenSubscribed
    .then(async () => (await whenOpen).unsubscribe(name))
    // Ignore errors: either the subscription was never confirmed, or it has already been lost with the connection.
    .catch(() => {})
    .finally(() => {
      if (pendingUnsubscribes.get(name) === left) pendingUnsubscribes.delete(name);
    });
  pendingUnsubscribes.set(name, left);
}

/** Removes a channel. Returns false if it was already removed, or has been replaced by a new subscription. */
function removeChannel({ channels }: Connection, name: string, channel: Channel): boolean {
  return channels.get(name) === channel && channels.delete(name);
}

/**
 * Closes a client when the signal aborts. Errors are ignored, because each library throws something different if the
 * client is already closed.
 */
export function closeOnAbort(signal: AbortSignal, close: () => unknown): void {
  const closeQuietly = async () => close();
  signal.addEventListener('abort', () => void closeQuietly().catch(() => {}), { once: true });
}

/**
 * Returns a function that adds the client's `keyPrefix` to channel names. Scripts publish to prefixed channels, but
 * clients don't prefix subscriptions, and not all of them expose the prefix. So the server is asked for it. As a side
 * effect, a cluster client learns its nodes.
 * @param fetchServerKey see server-key.ts
 */
export function createChannelPrefixer(
  fetchServerKey: (key: string) => Promise<string>,
): SubscriptionSource['resolveChannelName'] {
  let prefix: Promise<string> | undefined;
  const lookUp = async (channel: string) => (await fetchServerKey(channel)).slice(0, -channel.length);
  return async (channel) => {
    // Concurrent subscriptions share one lookup, for each of which a pool would open a connection.
    prefix ??= lookUp(channel).catch((error: unknown) => {
      prefix = undefined;
      throw error;
    });
    return (await prefix) + channel;
  };
}

/**
 * Uses sharded pub/sub, and falls back to plain pub/sub if the server doesn't support it (Redis before 7.0).
 * release.lua announces releases with both kinds.
 */
export function withShardedFallback(
  plain: SubscribedConnection,
  sharded: SubscribedConnection,
): SubscribedConnection {
  let chosen = sharded;
  return {
    subscribe: (channel) =>
      chosen.subscribe(channel).catch((error: unknown) => {
        if (!(error instanceof Error) || !/unknown command/i.test(error.message)) throw error;
        chosen = plain;
        return plain.subscribe(channel);
      }),
    unsubscribe: (channel) => chosen.unsubscribe(channel),
  };
}
