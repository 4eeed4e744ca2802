/**
 * Adapts node-redis (the `redis` package, version 4 and later) to `Instance`: a single client, a pool, a Sentinel
 * client or a cluster.
 */

import { createServerQueries, fetchInfo, fetchRunIdIfFsyncAlways } from '../appendfsync.ts';
import { nameCluster } from '../cluster-name.ts';
import type { Send } from '../direct-command.ts';
import { createEvaluateOnFormerMaster } from '../former-master.ts';
import type { InternalInstance } from '../internal-instance.ts';
import { NODE_REDIS_REMEDIES, REPLACE_CLIENT } from '../remedies.ts';
import { subscriptionMethodsOf } from '../subscriber.ts';
import { hasMethod } from '../transport/has-method.ts';
import { rawTransport } from '../transport/raw.ts';
import { createEvaluate, type Transport } from '../transport/sender.ts';
import { hasLibraryMethod } from '../transport/stock-method.ts';
import { addressOf, findHost, locate } from './address.ts';
import type { NodeAddress } from './internals.ts';
import {
  commandOptionsOf,
  hidesItsClient,
  lendsClients,
  optionsOf,
  sentinelOptionsOf,
  unwrapView,
  withSingleClient,
} from './internals.ts';
import { isCluster, isPool, isSentinel, isVersion4, promiseApiOf } from './kind.ts';
import { borrowingEvaluateOnDisk, evaluateOnDiskOf } from './on-disk.ts';
import { nodeRedisProbeMethodsOf, UnwrittenRequests, watchOf } from './outage.ts';
import {
  createReconnectWatcher,
  createSend,
  type NodeRedisClient,
  type PlainClient,
} from './plain-client.ts';
import {
  borrowingSubscriptionSource,
  type ClientCluster,
  clusterSubscriptionSource,
  openProbeConnection,
  singleSubscriptionSource,
} from './subscription.ts';
import { isWrapped, nodeRedisTransport } from './transport.ts';

type Cluster = NodeRedisClient & ClientCluster & { readonly masters?: readonly NodeAddress[] };
type SentinelClient = NodeRedisClient & { getMasterNode?(): NodeAddress | undefined };

/** The command timeout that version 6 applies unless the user sets one. */
const DEFAULT_TIMEOUT_MS = 5_000;

/** @throws TypeError for `legacy()` clients, which only support callbacks */
export function nodeRedisInstance(client: NodeRedisClient, name: string): InternalInstance {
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

function instanceOfKind(
  client: NodeRedisClient,
  name: string,
  unwritten: UnwrittenRequests,
): InternalInstance {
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

function plainInstance(client: PlainClient, name: string, unwritten: UnwrittenRequests): InternalInstance {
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
    ...subscriptionMethodsOf(watchOf(client), singleSubscriptionSource(client, transport)),
  };
}

function withdrawableTransport(client: NodeRedisClient, unwritten: UnwrittenRequests): Transport {
  return nodeRedisTransport(client, {
    withView: (each, send) => unwritten.send(each, send),
    onBorrow: createReconnectWatcher(client),
  });
}

function createWithdrawableSend(client: PlainClient, unwritten: UnwrittenRequests): Send {
  if (!isVersion4(client)) return (args) => unwritten.send(client, (view) => view.sendCommand([...args]));
  const isConnected = () => client.isReady ?? watchOf(client).lastError === undefined;
  return (args) =>
    unwritten.sendOnVersion4(isConnected, (options) => promiseApiOf(client).sendCommand([...args], options));
}

function poolInstance(pool: NodeRedisClient, name: string, unwritten: UnwrittenRequests): InternalInstance {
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

function sentinelInstance(
  sentinel: NodeRedisClient,
  fallback: string,
  unwritten: UnwrittenRequests,
): InternalInstance {
  const transport = withdrawableTransport(sentinel, unwritten);
  const evaluate = createEvaluate(transport);
  const master = sentinelOptionsOf(sentinel)?.name;
  const name = master === undefined ? fallback : `sentinel:${master}`;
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

function clusterInstance(cluster: Cluster, name: string, unwritten: UnwrittenRequests): InternalInstance {
  const transport = withdrawableTransport(cluster, unwritten);
  const [root] = optionsOf(cluster)?.rootNodes ?? [];
  return {
    name: nameCluster(root?.url ?? root?.socket) ?? name,
    isCluster: true,
    host: () => cluster.masters?.[0]?.host,
    evaluate: createEvaluate(transport),
    ...subscriptionMethodsOf(watchOf(cluster), clusterSubscriptionSource(cluster, transport)),
  };
}

/** Returns the methods that use one of the connections of a pool or a Sentinel client. */
function borrowingMethodsOf(owner: NodeRedisClient, transport: Transport): Partial<InternalInstance> {
  return {
    evaluateOnDisk: borrowingEvaluateOnDisk(owner, transport),
    syncedRun: () =>
      withSingleClient(owner, (client: PlainClient) => fetchRunIdIfFsyncAlways(createSend(client))),
    ...subscriptionMethodsOf(watchOf(owner), borrowingSubscriptionSource(owner, transport)),
  };
}

/** Recognises the result of `legacy()`, which has upper-case command methods but isn't an event emitter. */
function isLegacyCallbackApi(client: object): boolean {
  return hasMethod(client, 'EVALSHA') && !hasMethod(client, 'on') && !hasMethod(client, 'withCommandOptions');
}
