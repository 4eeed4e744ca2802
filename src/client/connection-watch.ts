/**
 * Watches the events of a Redis client to learn why its connection is down, when it has reconnected, and when it has
 * quit. Clients queue requests while disconnected, and only report the reason in `error` events.
 */

import { errorMonitor } from 'node:events';
import { isError } from '../base/error.ts';
import { realQueueMicrotask } from '../base/event-loop.ts';
import { redactAuthArguments } from '../base/input/credentials.ts';
import { WeakListeners } from '../base/structs/weak-listeners.ts';
import type { World } from '../base/world.ts';
import { hasMethod } from './transport/has-method.ts';
import { addSharedListener } from './transport/shared-listener.ts';

/** The event emitter interface that all client libraries implement. */
export interface Emitter {
  on(event: string | symbol, listener: (detail?: unknown) => void): unknown;
}

/**
 * The events that ioredis and node-redis emit on losing a connection and on regaining it. Events with
 * `node` in their name come from cluster clients.
 */
const DISCONNECT_EVENTS = ['close', 'reconnecting', '-node', 'node-reconnecting', 'client-error'];
const RECONNECT_EVENTS = ['ready', '+node', 'refresh', 'node-ready', 'topology-change'];
/** These come before the handshake. */
const CONNECT_EVENTS = ['connect', 'node-connect'];
/** node-redis's clusters emit `disconnect` when they are closed. */
const END_EVENTS = ['end', 'disconnect'];
/** A multi-database client of node-redis emits these when it has switched servers, or one of its clients has reconnected. */
const SWITCH_EVENTS = ['failover', 'fallback', 'member-ready'];

type Clock = Pick<World, 'monotonicMs'>;

interface WatchOptions {
  /** An object that is the same for the client and all its wrappers. The default is the client. */
  readonly identity?: object;
  /** Returns the error with which the connection has just closed, for a client that may not emit it. */
  readonly findCloseError?: () => unknown;
  /** Returns the clients of an ioredis cluster's nodes. With a retry strategy of their own, they reconnect unannounced. */
  readonly listNodes?: () => readonly Emitter[];
}

export class ConnectionWatch {
  /** The connection's last error. It is cleared when the client becomes ready. */
  lastError: Error | undefined;
  /** A single client that a pool, a Sentinel client or a cluster of node-redis has picked for a call. */
  borrowedClient: object | undefined;
  readonly readyListeners = new WeakListeners();
  readonly reconnectListeners = new WeakListeners();
  readonly endListeners = new WeakListeners();
  readonly #watchedClients = new WeakSet<Emitter>();
  #isDisconnected = false;
  /** Whether a lost connection has been replaced, but the client isn't ready yet. */
  #isInHandshake = false;
  #clock: Clock | undefined;
  #disconnectedAtMs: number | undefined;

  readonly lastDisconnectAtMs = (clock: Clock): number | undefined => {
    this.#clock = clock;
    return this.#disconnectedAtMs;
  };

  /** Call it when a working connection is lost, and not for each failed attempt to reconnect. */
  noteDisconnect(): void {
    this.#disconnectedAtMs = this.#clock?.monotonicMs();
  }

  /** Call it when a connection works, if the client has no `ready` event. */
  noteReady(): void {
    this.lastError = undefined;
    this.readyListeners.callAll();
  }

  /**
   * Call it before a reply is used. node-redis sends its queued commands with the handshake, and may deliver their replies
   * before it emits `ready`. The locks must know by then that the reply may come from another server.
   */
  noteReply(): void {
    if (!this.#isInHandshake) return;
    this.#isInHandshake = false;
    this.reconnectListeners.callAll();
  }

  listenTo(client: Emitter, { findCloseError, listNodes }: WatchOptions): void {
    // `errorMonitor` doesn't count as a listener, so unhandled errors still crash the process or get logged as usual.
    addSharedListener(client, errorMonitor, (error) => {
      this.lastError = isError(error)
        ? redactAuthArguments(ensureErrorMessage(error))
        : new Error(String(error));
    });
    addSharedListener(client, 'close', () => {
      const error = findCloseError?.();
      if (isError(error)) this.lastError = ensureErrorMessage(error);
    });
    addSharedListener(client, 'ready', () => this.noteReady());
    for (const event of END_EVENTS) addSharedListener(client, event, () => this.endListeners.callAll());
    for (const each of [client, ...(listNodes?.() ?? [])]) this.watchReconnects(each);
    addSharedListener(
      client,
      '+node',
      (node) => hasMethod(node, 'on') && this.watchReconnects(node as Emitter),
    );
  }

  /** Also accepts the single clients inside a pool, a Sentinel client or a cluster, which may not forward their reconnects. */
  watchReconnects(client: Emitter): void {
    if (this.#watchedClients.has(client)) return;
    this.#watchedClients.add(client);
    // A new client may replace one that is down. This runs after the request that is being sent, but before its reply.
    if (this.#isDisconnected) realQueueMicrotask(() => this.#onConnected());
    // Before node-redis 6.4, a Sentinel client reports no disconnect when it follows a planned failover.
    addSharedListener(
      client,
      'topology-change',
      (change) => Object(change).type === 'MASTER_CHANGE' && this.#onDisconnected(),
    );
    for (const event of [...DISCONNECT_EVENTS, ...SWITCH_EVENTS])
      addSharedListener(client, event, () => this.#onDisconnected());
    for (const event of CONNECT_EVENTS)
      addSharedListener(client, event, () => {
        this.#isInHandshake = this.#isDisconnected;
      });
    for (const event of [...RECONNECT_EVENTS, ...SWITCH_EVENTS])
      addSharedListener(client, event, () => this.#onConnected());
  }

  #onDisconnected(): void {
    if (!this.#isDisconnected) this.noteDisconnect();
    this.#isDisconnected = true;
  }

  #onConnected(): void {
    if (!this.#isDisconnected) return;
    this.#isDisconnected = false;
    this.#isInHandshake = false;
    this.reconnectListeners.callAll();
  }
}

/** One watch per client, however many Redlock objects, views and wrappers use it, because Node warns of a leak above ten listeners. */
const watchesByClient = new WeakMap<object, ConnectionWatch>();

/** If the client has no events, its adapter updates the watch. */
export function connectionWatchOf(client: object, options: WatchOptions = {}): ConnectionWatch {
  const { identity = client } = options;
  let watch = watchesByClient.get(identity);
  if (watch !== undefined) return watch;
  watch = new ConnectionWatch();
  if (hasMethod(client, 'on')) watch.listenTo(client as Emitter, options);
  watchesByClient.set(identity, watch);
  return watch;
}

/** When Node fails to connect to every address of a host, the AggregateError has no message, so use its first error. */
function ensureErrorMessage(error: Error): Error {
  const { errors = [] } = error as Partial<AggregateError>;
  const first: unknown = errors[0];
  return error.message === '' && isError(first) ? first : error;
}
