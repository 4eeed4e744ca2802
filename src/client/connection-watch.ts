/**
 * Watches the events of a Redis client to learn why its connection is down, when it has reconnected, and when it has
 * quit. Clients queue requests while disconnected, and only report the reason in `error` events.
 */

import { errorMonitor } from 'node:events';
import { isError } from '../base/error.ts';
import { redactAuthArguments } from '../base/input/credentials.ts';
import { WeakListeners } from '../base/structs/weak-listeners.ts';
import type { Instance } from './instance.ts';
import type { ServerProbe } from './server-probe.ts';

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
/** node-redis's clusters emit `disconnect` when they are closed. */
const END_EVENTS = ['end', 'disconnect'];

/** The client's address may still lead to the replica, so the locks open a new connection no more often than this. */
const REPLICA_RECONNECT_INTERVAL_MS = 5_000;

class ConnectionWatch {
  /** The connection's last error. It is cleared when the client becomes ready. */
  lastError: Error | undefined;
  serverProbe: ServerProbe | undefined;
  /** See ioredis/master-connection.ts. */
  masterConnection: object | undefined;
  readonly reconnectListeners = new WeakListeners();
  readonly endListeners = new WeakListeners();
  readonly lastSeenRestartRecords: NonNullable<Instance['lastSeenRestartRecords']> = new Map();
  readonly #watchedClients = new WeakSet<Emitter>();
  #replicaReconnectAtMs = Number.NEGATIVE_INFINITY;
  #isDisconnected = false;
  #clock: { monotonicMs(): number } | undefined;
  #disconnectedAtMs: number | undefined;

  readonly lastDisconnectAtMs: NonNullable<Instance['lastDisconnectAtMs']> = (clock) => {
    this.#clock = clock;
    return this.#disconnectedAtMs;
  };

  /** Call it when a working connection is lost, and not for each failed attempt to reconnect. */
  noteDisconnect(): void {
    this.#disconnectedAtMs = this.#clock?.monotonicMs();
  }

  /** Whether the locks may reconnect now because they are on a replica. Returns true at most once in five seconds. */
  tryStartReplicaReconnect(nowMs: number): boolean {
    if (Math.abs(nowMs - this.#replicaReconnectAtMs) < REPLICA_RECONNECT_INTERVAL_MS) return false;
    this.#replicaReconnectAtMs = nowMs;
    return true;
  }

  /** Lifts that limit, because the locks have had to give up their connection to the master. */
  allowReplicaReconnect(): void {
    this.#replicaReconnectAtMs = Number.NEGATIVE_INFINITY;
  }

  listenTo(client: Emitter): void {
    // `errorMonitor` doesn't count as a listener, so unhandled errors still crash the process or get logged as usual.
    client.on(errorMonitor, (error) => {
      this.lastError = isError(error)
        ? redactAuthArguments(ensureErrorMessage(error))
        : new Error(String(error));
    });
    // ioredis only logs an error if the client has no listener of its own, but its socket still has it.
    client.on('close', () => {
      const { errored } = (client as { readonly stream?: { readonly errored?: unknown } }).stream ?? {};
      if (isError(errored)) this.lastError = ensureErrorMessage(errored);
    });
    client.on('ready', () => {
      this.lastError = undefined;
    });
    for (const event of END_EVENTS) client.on(event, () => this.endListeners.callAll());
    this.watchReconnects(client);
  }

  /** Also accepts the single clients inside a node-redis pool or Sentinel client, which doesn't forward their reconnects. */
  watchReconnects(client: Emitter): void {
    if (this.#watchedClients.has(client)) return;
    this.#watchedClients.add(client);
    for (const event of DISCONNECT_EVENTS)
      client.on(event, () => {
        if (!this.#isDisconnected) this.noteDisconnect();
        this.#isDisconnected = true;
      });
    for (const event of RECONNECT_EVENTS) client.on(event, () => this.#onConnected());
  }

  #onConnected(): void {
    if (!this.#isDisconnected) return;
    this.#isDisconnected = false;
    this.reconnectListeners.callAll();
  }
}

/** One watch per client, however many Redlock objects and views use it, because Node warns of a leak above ten listeners. */
const watchesByClient = new WeakMap<object, ConnectionWatch>();

/** If the client has no events, its adapter updates the watch. */
export function connectionWatchOf(client: object): ConnectionWatch {
  let watch = watchesByClient.get(client);
  if (watch !== undefined) return watch;
  watch = new ConnectionWatch();
  if (typeof (client as Partial<Emitter>).on === 'function') watch.listenTo(client as Emitter);
  watchesByClient.set(client, watch);
  return watch;
}

/** When Node fails to connect to every address of a host, the AggregateError has no message, so use its first error. */
function ensureErrorMessage(error: Error): Error {
  const { errors = [] } = error as Partial<AggregateError>;
  const first: unknown = errors[0];
  return error.message === '' && isError(first) ? first : error;
}
