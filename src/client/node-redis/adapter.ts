/**
 * Adapts node-redis (the `redis` package, version 4 and later) to `Instance`: a single client, a pool, a Sentinel
 * client or a cluster.
 */

import { createServerQueries, fetchRunIdIfFsyncAlways } from '../appendfsync.ts';
import { connectionWatchOf } from '../connection-watch.ts';
import { guardDirectCommands, type Send } from '../direct-command.ts';
import type { Instance } from '../instance.ts';
import { createChannelPrefixer, subscriptionMethodsOf } from '../subscriber.ts';
import { hasMethod } from '../transport/has-method.ts';
import { rawTransport } from '../transport/raw.ts';
import { createEvaluate, type Transport } from '../transport/sender.ts';
import { createEvaluateOnDisk, withSingleConnection } from '../wait-aof.ts';
import { countNodeRedisHandoffs } from './handoff.ts';
import { nodeRedisProbeMethodsOf, UnwrittenRequests } from './outage.ts';
import {
  type ClientCluster,
  type ClientPool,
  clusterSubscriptionSource,
  openProbeConnection,
  poolSubscriptionSource,
  type SingleClient,
  sentinelSubscriptionSource,
  singleSubscriptionSource,
} from './subscription.ts';
import {
  isCluster,
  isPool,
  isSentinel,
  isVersion4,
  nodeRedisTransport,
  promiseApiOf,
  unwrapView,
} from './transport.ts';

interface EvalOptions {
  readonly keys: string[];
  readonly arguments: string[];
}

/** A node-redis client, pool, sentinel client or cluster, version 4 or later. */
export interface NodeRedisClient {
  evalSha(sha1: string, options: EvalOptions): Promise<unknown>;
  eval(source: string, options: EvalOptions): Promise<unknown>;
}

type EvaluateOnDisk = NonNullable<Instance['evaluateOnDisk']>;

/** A client with one connection. */
interface PlainClient extends NodeRedisClient, SingleClient {
  readonly isReady?: boolean;
  readonly options?: {
    readonly url?: string;
    readonly socket?: NodeRedisSocket;
  };
  sendCommand(args: string[], options?: object): Promise<unknown>;
  on(event: string, listener: () => void): unknown;
}

interface NodeRedisSocket {
  readonly host?: string;
  readonly port?: number;
  readonly path?: string;
}

interface Pool extends NodeRedisClient {
  on(event: string, listener: () => void): unknown;
  execute<T>(use: (client: PlainClient) => T): Promise<Awaited<T>>;
}

interface Sentinel extends NodeRedisClient {
  on(event: string, listener: () => void): unknown;
  /** Reserves one connection while the callback runs. */
  use<T>(callback: (client: SentinelLease) => Promise<T>): Promise<T>;
  duplicate: Parameters<typeof sentinelSubscriptionSource>[0]['duplicate'];
}

interface SentinelLease extends NodeRedisClient {
  sendCommand(isReadonly: boolean, args: string[]): Promise<unknown>;
}

type Cluster = NodeRedisClient & ClientCluster;

interface QueueOptions {
  readonly disableOfflineQueue?: boolean;
  readonly commandOptions?: { readonly timeout?: number };
  /** A cluster's options for its nodes. */
  readonly defaults?: QueueOptions;
}

/** The places in which each kind of client keeps its options. Pools and Sentinel clients hide `disableOfflineQueue`. */
interface QueueingClient extends Pick<QueueOptions, 'commandOptions'> {
  readonly options?: QueueOptions;
  readonly _options?: QueueOptions;
  readonly _commandOptions?: QueueOptions['commandOptions'];
}

const DEFAULT_PORT = 6379;
/** The command timeout that version 6 applies unless the user sets one. */
const DEFAULT_TIMEOUT_MS = 5_000;

/** @throws TypeError for `legacy()` clients, which only support callbacks */
export function nodeRedisInstance(client: NodeRedisClient, name: string): Instance {
  if (isLegacyCallbackApi(client))
    throw new TypeError(`${name} is the callback API from node-redis's legacy(): pass the client itself`);
  const unwritten = new UnwrittenRequests(client);
  const instance = instanceOfKind(client, name, unwritten);
  const isClosed = createIsClosed(client);
  return {
    ...instance,
    evaluate: (script, keys, args, signal) => {
      // Notes that the client is open, in case it was connected after this instance was created.
      isClosed();
      return instance.evaluate(script, keys, args, signal);
    },
    maxQueueMs: () => maxQueueMsOf(client as QueueingClient),
    isClosed,
    withdrawRequests: (_, world) => unwritten.withdraw(world),
  };
}

/** A client also isn't open before its first `connect()`, and calls may wait for that. */
function createIsClosed(client: NodeRedisClient & { readonly isOpen?: boolean }): () => boolean {
  let wasOpen = client.isOpen === true;
  return () => {
    wasOpen ||= client.isOpen === true;
    return wasOpen && client.isOpen === false;
  };
}

function instanceOfKind(client: NodeRedisClient, name: string, unwritten: UnwrittenRequests): Instance {
  if (isCluster(client)) return clusterInstance(client as Cluster, name, unwritten);
  if (isSentinel(client)) return sentinelInstance(client as Sentinel, name, unwritten);
  if (isPool(client)) return poolInstance(client as Pool, name, unwritten);
  if (hasMethod(client, 'duplicate')) return plainInstance(client as PlainClient, name, unwritten);
  return { name, evaluate: createEvaluate(nodeRedisTransport(client)) };
}

function maxQueueMsOf(client: QueueingClient): number | undefined {
  const options = client.options ?? client._options;
  if ((options?.defaults ?? options)?.disableOfflineQueue === true) return 0;
  const timeoutMs = (client._commandOptions ?? client.commandOptions)?.timeout;
  // A timeout of 0 means none.
  return (timeoutMs === DEFAULT_TIMEOUT_MS ? options?.commandOptions?.timeout : timeoutMs) || undefined;
}

function plainInstance(client: PlainClient, name: string, unwritten: UnwrittenRequests): Instance {
  const send = createWithdrawableSend(client, unwritten);
  // Version 4 has no key prefix, so raw commands do the same as its methods.
  const transport = isVersion4(client)
    ? rawTransport(send, nodeRedisTransport(client).connectionFor)
    : withdrawableTransport(client, unwritten);
  return {
    name: addressOf(client) ?? name,
    evaluate: createEvaluate(transport),
    evaluateOnDisk: evaluateOnDiskOf(client, transport, send),
    ...createServerQueries(createSend(client, send)),
    ...nodeRedisProbeMethodsOf(client, connectionWatchOf(unwrapView(client)), (signal) =>
      openProbeConnection(client, signal),
    ),
    ...subscriptionMethodsOf(
      unwrapView(client),
      singleSubscriptionSource(client, createChannelPrefixer(createPrefixedKeyLookup(transport))),
    ),
  };
}

function withdrawableTransport(client: NodeRedisClient, unwritten: UnwrittenRequests): Transport {
  return nodeRedisTransport(client, {
    withView: (each, send) => unwritten.send(each, send),
    onBorrow: createReconnectWatcher(client),
  });
}

/** A holder must reclaim its locks as soon as a restarted server is back, before a new process can take them. */
function createReconnectWatcher(owner: NodeRedisClient): (single: object) => void {
  return (single) => connectionWatchOf(unwrapView(owner)).watchReconnects(single as PlainClient);
}

function createWithdrawableSend(client: PlainClient, unwritten: UnwrittenRequests): Send {
  if (!isVersion4(client)) return (args) => unwritten.send(client, (view) => view.sendCommand([...args]));
  const isConnected = () => client.isReady ?? connectionWatchOf(unwrapView(client)).lastError === undefined;
  return (args) =>
    unwritten.sendOnVersion4(isConnected, (options) => promiseApiOf(client).sendCommand([...args], options));
}

function poolInstance(pool: Pool, name: string, unwritten: UnwrittenRequests): Instance {
  const evaluate = createEvaluate(withdrawableTransport(pool, unwritten));
  return {
    name,
    evaluate: async (script, keys, args) => {
      const reply = await evaluate(script, keys, args);
      // A pool reports its errors, but not that it has reconnected.
      const watch = connectionWatchOf(unwrapView(pool));
      watch.lastError = undefined;
      watch.serverProbe?.onClientReady();
      return reply;
    },
    ...nodeRedisProbeMethodsOf(pool, connectionWatchOf(unwrapView(pool)), async (signal) =>
      openProbeConnection(await pool.execute((client) => client), signal),
    ),
    ...borrowingDiskMethodOf(pool),
    syncedRun: () => pool.execute((client) => fetchRunIdIfFsyncAlways(createSend(client))),
    info: async () => String(await pool.execute((client) => createSend(client)(['INFO']))),
    ...subscriptionMethodsOf(
      unwrapView(pool),
      poolSubscriptionSource(
        pool as ClientPool,
        createChannelPrefixer(createPrefixedKeyLookup(nodeRedisTransport(pool))),
      ),
    ),
  };
}

function sentinelInstance(sentinel: Sentinel, name: string, unwritten: UnwrittenRequests): Instance {
  return {
    name,
    evaluate: createEvaluate(withdrawableTransport(sentinel, unwritten)),
    ...borrowingDiskMethodOf(sentinel),
    syncedRun: () =>
      sentinel.use((lease) => fetchRunIdIfFsyncAlways((args) => lease.sendCommand(false, [...args]))),
    ...subscriptionMethodsOf(
      unwrapView(sentinel),
      sentinelSubscriptionSource(
        sentinel,
        createChannelPrefixer(createPrefixedKeyLookup(nodeRedisTransport(sentinel))),
      ),
    ),
  };
}

function clusterInstance(cluster: Cluster, name: string, unwritten: UnwrittenRequests): Instance {
  // Version 4 has no key prefix, so a channel's name on the server is the name that it is given.
  const nameOf = isVersion4(cluster)
    ? async (channel: string) => channel
    : createChannelPrefixer(createPrefixedKeyLookup(nodeRedisTransport(cluster)));
  return {
    name,
    isCluster: true,
    evaluate: createEvaluate(withdrawableTransport(cluster, unwritten)),
    ...subscriptionMethodsOf(unwrapView(cluster), clusterSubscriptionSource(cluster, nameOf)),
  };
}

/** Sends a script and its WAITAOF on one of the connections of a pool or a Sentinel client. */
function borrowingDiskMethodOf(owner: NodeRedisClient): Pick<Instance, 'evaluateOnDisk'> {
  const { borrow } = nodeRedisTransport(owner, { onBorrow: createReconnectWatcher(owner) });
  if (borrow === undefined) return {};
  const methodsByClient = new WeakMap<object, EvaluateOnDisk>();
  return {
    evaluateOnDisk: (...call) =>
      new Promise((resolve, reject) => {
        borrow((transport, client) => {
          const method = methodsByClient.get(client) ?? evaluateOnDiskOf(client as PlainClient, transport);
          methodsByClient.set(client, method);
          // A Sentinel client must not see the error, or it would repeat the call on a connection that hasn't made the write.
          return method(...call).then(resolve, reject);
        }).catch(reject);
      }),
  };
}

function evaluateOnDiskOf(client: PlainClient, transport: Transport, send?: Send): EvaluateOnDisk {
  return createEvaluateOnDisk({
    withConnection: withSingleConnection({
      evaluate: createEvaluate(transport),
      send: createSend(client, send),
    }),
    onLost: (callback) => {
      for (const event of ['reconnecting', 'end']) client.on(event, callback);
    },
    countHandoffs: countNodeRedisHandoffs,
  });
}

function createSend(client: PlainClient, send: Send = (args) => client.sendCommand([...args])): Send {
  return guardDirectCommands(client, send, (signal) => openProbeConnection(client, signal));
}

function createPrefixedKeyLookup(transport: Transport): Parameters<typeof createChannelPrefixer>[0] {
  return (script, key) => transport.send('EVAL', script, { keys: [key], args: [] });
}

/** Recognises the result of `legacy()`, which has upper-case command methods but isn't an event emitter. */
function isLegacyCallbackApi(client: object): boolean {
  return hasMethod(client, 'EVALSHA') && !hasMethod(client, 'on') && !hasMethod(client, 'withCommandOptions');
}

function addressOf({ options }: PlainClient): string | undefined {
  if (options === undefined) return undefined;
  const { socket, url } = options;
  if (socket?.path !== undefined) return socket.path;
  if (url !== undefined && URL.canParse(url)) {
    const { hostname, port } = new URL(url);
    return `${hostname || 'localhost'}:${port || DEFAULT_PORT}`;
  }
  return `${socket?.host ?? 'localhost'}:${socket?.port ?? DEFAULT_PORT}`;
}
