/**
 * Adapts node-redis (the `redis` package, version 4 and later) to `Instance`: a single client, a pool, a Sentinel
 * client or a cluster.
 */

import { createServerQueries, fetchInfo, fetchRunIdIfFsyncAlways } from '../appendfsync.ts';
import { guardDirectCommands, type Send } from '../direct-command.ts';
import { createEvaluateOnFormerMaster } from '../former-master.ts';
import type { Instance, ServerLocation } from '../instance.ts';
import { NODE_REDIS_REMEDIES, REPLACE_CLIENT } from '../remedies.ts';
import { fetchServerKey, fetchServerKeys } from '../server-key.ts';
import { createChannelPrefixer, subscriptionMethodsOf } from '../subscriber.ts';
import { hasMethod } from '../transport/has-method.ts';
import { rawTransport } from '../transport/raw.ts';
import { createEvaluate, type Transport } from '../transport/sender.ts';
import { addSharedListener } from '../transport/shared-listener.ts';
import { hasLibraryMethod } from '../transport/stock-method.ts';
import { createEvaluateOnDisk, withSingleConnection } from '../wait-aof.ts';
import { countNodeRedisHandoffs } from './handoff.ts';
import {
  commandOptionsOf,
  hidesItsClient,
  keyPrefixOf,
  lendsClients,
  optionsOf,
  unwrapView,
  withSingleClient,
} from './internals.ts';
import { isCluster, isPool, isSentinel, isVersion4, promiseApiOf } from './kind.ts';
import { nodeRedisProbeMethodsOf, UnwrittenRequests, watchOf } from './outage.ts';
import {
  borrowingSubscriptionSource,
  type ClientCluster,
  clusterSubscriptionSource,
  openProbeConnection,
  type SingleClient,
  singleSubscriptionSource,
} from './subscription.ts';
import { isWrapped, nodeRedisTransport } from './transport.ts';

type EvalOptions = {
  readonly keys: string[];
  readonly arguments: string[];
};

/** A node-redis client, pool, sentinel client or cluster, version 4 or later. */
export interface NodeRedisClient {
  evalSha(sha1: string, options: EvalOptions): Promise<unknown>;
  eval(source: string, options: EvalOptions): Promise<unknown>;
}

type EvaluateOnDisk = NonNullable<Instance['evaluateOnDisk']>;

/** A client with one connection. */
interface PlainClient extends NodeRedisClient, SingleClient {
  readonly isReady?: boolean;
  readonly options?: SingleClient['options'] & {
    readonly url?: string;
    readonly database?: number;
    readonly socket?: NodeRedisSocket;
  };
  sendCommand(args: string[], options?: object): Promise<unknown>;
}

interface NodeRedisSocket {
  readonly host?: string;
  readonly port?: number;
  readonly path?: string;
  readonly tls?: boolean;
}

type Cluster = NodeRedisClient & ClientCluster & { readonly masters?: readonly NodeRedisSocket[] };
type SentinelClient = NodeRedisClient & { getMasterNode?(): NodeRedisSocket | undefined };

const DEFAULT_PORT = 6379;
/** The command timeout that version 6 applies unless the user sets one. */
const DEFAULT_TIMEOUT_MS = 5_000;

/** @throws TypeError for `legacy()` clients, which only support callbacks */
export function nodeRedisInstance(client: NodeRedisClient, name: string): Instance {
  if (isLegacyCallbackApi(client))
    throw new TypeError(`${name} is the callback API from node-redis's legacy(): pass the client itself`);
  const unwritten = new UnwrittenRequests(client);
  const instance = instanceOfKind(client, name, unwritten);
  const isClosed = createIsClosed(unwrapView(client));
  const watch = watchOf(client);
  return {
    remedies: REPLACE_CLIENT,
    ...instance,
    ...(hidesItsClient(client) && hasMethod(client, 'on') && { weakness: 'several-databases' }),
    showsResends: () => instance.weakness === undefined && isUnwrappedClient(client),
    evaluate: async (script, keys, args, signal) => {
      // Notes that the client is open, in case it was connected after this instance was created.
      isClosed();
      const reply = await instance.evaluate(script, keys, args, signal);
      watch.noteReply();
      return reply;
    },
    locate: () => locate(client),
    maxQueueMs: () => maxQueueMsOf(client),
    isClosed,
    withdrawRequests: (_, world) => unwritten.withdraw(world),
  };
}

function isUnwrappedClient(client: NodeRedisClient): boolean {
  return (
    !hidesItsClient(client) &&
    !isWrapped(client, 'EVALSHA') &&
    hasLibraryMethod(client, 'sendCommand', 'connect')
  );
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
  if (isSentinel(client)) return sentinelInstance(client, name, unwritten);
  if (isPool(client)) return poolInstance(client, name, unwritten);
  if (hasMethod(client, 'duplicate')) return plainInstance(client as PlainClient, name, unwritten);
  return { name, evaluate: createEvaluate(nodeRedisTransport(client)) };
}

/** Pools and Sentinel clients hide `disableOfflineQueue`. */
function maxQueueMsOf(client: object): number | undefined {
  const options = optionsOf(client);
  if ((options?.defaults ?? options)?.disableOfflineQueue === true) return 0;
  const timeoutMs = commandOptionsOf(client).timeout;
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
    host: () => findHost(client),
    remedies: NODE_REDIS_REMEDIES,
    evaluate: createEvaluate(transport),
    evaluateOnDisk: evaluateOnDiskOf(client, transport, send),
    ...createServerQueries(createSend(client, send)),
    ...nodeRedisProbeMethodsOf(client, (signal) => openProbeConnection(client, signal)),
    ...subscriptionMethodsOf(watchOf(client), singleSubscriptionSource(client, channelPrefixerOf(transport))),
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
  const watch = watchOf(owner);
  const isClusterOwner = isCluster(owner);
  return (single) => {
    // Any node of a cluster will do, and a message that names it should stay the same.
    if (watch.borrowedClient === undefined || !isClusterOwner) watch.borrowedClient = single;
    watch.watchReconnects(single as PlainClient);
  };
}

function createWithdrawableSend(client: PlainClient, unwritten: UnwrittenRequests): Send {
  if (!isVersion4(client)) return (args) => unwritten.send(client, (view) => view.sendCommand([...args]));
  const isConnected = () => client.isReady ?? watchOf(client).lastError === undefined;
  return (args) =>
    unwritten.sendOnVersion4(isConnected, (options) => promiseApiOf(client).sendCommand([...args], options));
}

function poolInstance(pool: NodeRedisClient, name: string, unwritten: UnwrittenRequests): Instance {
  const transport = withdrawableTransport(pool, unwritten);
  const evaluate = createEvaluate(transport);
  const watch = watchOf(pool);
  return {
    name,
    evaluate: async (script, keys, args) => {
      const reply = await evaluate(script, keys, args);
      // A pool reports its errors, but not that it has reconnected.
      watch.noteReady();
      return reply;
    },
    ...nodeRedisProbeMethodsOf(pool, async (signal) =>
      openProbeConnection(await withSingleClient(pool, async (client: PlainClient) => client), signal),
    ),
    ...borrowingMethodsOf(pool, transport),
    info: async () => withSingleClient(pool, (client: PlainClient) => fetchInfo(createSend(client))),
  };
}

function sentinelInstance(sentinel: NodeRedisClient, name: string, unwritten: UnwrittenRequests): Instance {
  const transport = withdrawableTransport(sentinel, unwritten);
  const evaluate = createEvaluate(transport);
  if (!lendsClients(sentinel)) return { name, evaluate, weakness: 'hidden-reconnects' };
  const evaluateOnFormerMaster = createEvaluateOnFormerMaster(watchOf(sentinel), transport, () =>
    withSingleClient(sentinel, async (client: PlainClient) => ({
      address: addressOf(client) ?? name,
      open: (signal: AbortSignal) => openProbeConnection(client, signal),
    })),
  );
  return {
    name,
    hasSentinels: true,
    host: () => (sentinel as SentinelClient).getMasterNode?.()?.host,
    evaluate,
    evaluateOnFormerMaster,
    ...borrowingMethodsOf(sentinel, transport),
  };
}

function clusterInstance(cluster: Cluster, name: string, unwritten: UnwrittenRequests): Instance {
  const transport = withdrawableTransport(cluster, unwritten);
  // Version 4 has no key prefix, so a channel's name on the server is the name that it is given.
  const nameOf = isVersion4(cluster) ? async (channel: string) => channel : channelPrefixerOf(transport);
  return {
    name,
    isCluster: true,
    host: () => cluster.masters?.[0]?.host,
    evaluate: createEvaluate(transport),
    ...subscriptionMethodsOf(watchOf(cluster), clusterSubscriptionSource(cluster, nameOf)),
  };
}

/** Returns the methods that use one of the connections of a pool or a Sentinel client. */
function borrowingMethodsOf(owner: NodeRedisClient, transport: Transport): Partial<Instance> {
  return {
    evaluateOnDisk: borrowingEvaluateOnDisk(owner, transport),
    syncedRun: () =>
      withSingleClient(owner, (client: PlainClient) => fetchRunIdIfFsyncAlways(createSend(client))),
    ...subscriptionMethodsOf(
      watchOf(owner),
      borrowingSubscriptionSource(owner, channelPrefixerOf(transport)),
    ),
  };
}

/**
 * Sends a script and its WAITAOF on one of the connections of a pool or a Sentinel client.
 * @param others the transport of the locks' other scripts
 */
function borrowingEvaluateOnDisk(owner: NodeRedisClient, others: Transport): EvaluateOnDisk {
  const onBorrow = createReconnectWatcher(owner);
  const { borrow, isWrapped } = nodeRedisTransport(owner, { onBorrow });
  if (borrow !== undefined && !isWrapped?.('EVALSHA')) return evaluateOnBorrowed(borrow);
  // A wrapper would pick its own connection, so the script is sent as a raw command. That
  // skips any key prefix or rewriting, so the server is asked for the keys' names, until they turn out to be unchanged.
  const evaluateRaw = evaluateOnBorrowed((use) =>
    withSingleClient(unwrapView(owner), (client: PlainClient) => {
      onBorrow(unwrapView(client));
      const { connectionFor } = nodeRedisTransport(client);
      return use(
        rawTransport((args) => client.sendCommand([...args]), connectionFor),
        client,
      );
    }),
  );
  let keepsKeys = false;
  return async (script, keys, args, wait) => {
    const serverKeys = keepsKeys ? keys : await fetchServerKeys(others, keys);
    keepsKeys = serverKeys.every((key, index) => key === keys[index]);
    return evaluateRaw(script, serverKeys, args, wait);
  };
}

function evaluateOnBorrowed(borrow: NonNullable<Transport['borrow']>): EvaluateOnDisk {
  const methodsByClient = new WeakMap<object, EvaluateOnDisk>();
  return (...call) =>
    new Promise((resolve, reject) => {
      borrow((transport, client) => {
        const method = methodsByClient.get(client) ?? evaluateOnDiskOf(client as PlainClient, transport);
        methodsByClient.set(client, method);
        // A Sentinel client must not see the error, or it would repeat the call on a connection that hasn't made the write.
        return method(...call).then(resolve, reject);
      }).catch(reject);
    });
}

function evaluateOnDiskOf(client: PlainClient, transport: Transport, send?: Send): EvaluateOnDisk {
  return createEvaluateOnDisk({
    withConnection: withSingleConnection({
      evaluate: createEvaluate(transport),
      send: createSend(client, send),
    }),
    onLost: (callback) => {
      for (const event of ['reconnecting', 'end']) addSharedListener(client, event, callback);
    },
    countHandoffs: countNodeRedisHandoffs,
  });
}

function createSend(client: PlainClient, send: Send = (args) => client.sendCommand([...args])): Send {
  return guardDirectCommands(unwrapView(client), send, (signal) => openProbeConnection(client, signal));
}

function channelPrefixerOf(transport: Transport): (channel: string) => Promise<string> {
  return createChannelPrefixer((key) => fetchServerKey(transport, key));
}

/** Recognises the result of `legacy()`, which has upper-case command methods but isn't an event emitter. */
function isLegacyCallbackApi(client: object): boolean {
  return hasMethod(client, 'EVALSHA') && !hasMethod(client, 'on') && !hasMethod(client, 'withCommandOptions');
}

/** Only the single clients inside a pool, a Sentinel client or a cluster reveal their server. */
function locate(client: NodeRedisClient): ServerLocation | undefined {
  const single = (watchOf(client).borrowedClient ?? client) as PlainClient;
  if (single.options === undefined) return undefined;
  const { socket, database = 0 } = single.options;
  return {
    address: addressOf(single),
    isTls: socket?.tls === true,
    database,
    keyPrefix: keyPrefixOf(client),
  };
}

function findHost(client: PlainClient): string | undefined {
  return client.options?.socket?.path === undefined ? addressOf(client)?.replace(/:\d+$/, '') : 'localhost';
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
