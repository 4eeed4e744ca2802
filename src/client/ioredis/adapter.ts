/**
 * Adapts a client with the ioredis interface (`evalsha(sha1, n, ...keys, ...args)`) to `Instance`: ioredis 5 and 6
 * including Sentinel and Cluster, iovalkey, and any other object with the same `eval` and `evalsha` methods.
 */

import { createServerQueries } from '../appendfsync.ts';
import { nameCluster } from '../cluster-name.ts';
import type { Send } from '../direct-command.ts';
import { guardDirectCommands } from '../direct-command.ts';
import { createEvaluateOnFormerMaster, type Master } from '../former-master.ts';
import type { InternalInstance, ServerLocation } from '../internal-instance.ts';
import { IOREDIS_REMEDIES, REPLACE_CLIENT } from '../remedies.ts';
import { probeMethodsOf } from '../server-probe.ts';
import { subscriptionMethodsOf } from '../subscriber.ts';
import { rejectCallbackClient } from '../transport/callback-client.ts';
import { hasMethod } from '../transport/has-method.ts';
import { createEvaluate } from '../transport/sender.ts';
import { addSharedListener } from '../transport/shared-listener.ts';
import { hasLibraryMethod } from '../transport/stock-method.ts';
import { findBoundClient } from '../transport/wrapper.ts';
import { createEvaluateOnDisk, withSingleConnection } from '../wait-aof.ts';
import { databaseMethodsOf } from './database.ts';
import { createIoredisHandoffCounter } from './handoff.ts';
import { firstStartupNodeOf, selectedDatabaseOf, serverAddressOf } from './internals.ts';
import type { ReconnectingClient } from './outage.ts';
import { isClosed, isReconnecting, OfflineRequests, reconnectNow, watchOf } from './outage.ts';
import type { DuplicableClient } from './subscription.ts';
import {
  clusterSubscriptionSource,
  type IoredisCluster,
  openProbeConnection,
  singleSubscriptionSource,
} from './subscription.ts';
import type { CallingClient } from './transport.ts';
import { callOnIoredis, ioredisTransport } from './transport.ts';
import { createMethodChecks, identityOf } from './wrapper.ts';

/** A client with the `eval` and `evalsha` methods of ioredis, such as ioredis itself or iovalkey. */
export interface EvalClient {
  evalsha(sha1: string, numberOfKeys: number, ...args: string[]): Promise<unknown>;
  eval(source: string, numberOfKeys: number, ...args: string[]): Promise<unknown>;
}

/** The additional members of a real ioredis client. */
interface IoredisClient extends EvalClient, CallingClient, DuplicableClient, ReconnectingClient {
  readonly isCluster?: boolean;
  readonly options?: IoredisOptions;
  /** A cluster's clients for its nodes. */
  nodes?(): readonly IoredisClient[];
}

interface IoredisOptions {
  readonly host?: string;
  readonly port?: number;
  readonly path?: string;
  readonly name?: string | null;
  readonly sentinels?: readonly { readonly host?: string }[] | null;
  readonly enableTLSForSentinelMode?: boolean;
  readonly tls?: unknown;
  readonly db?: number;
  readonly keyPrefix?: string;
  readonly Connector?: unknown;
  readonly enableAutoPipelining?: boolean;
  readonly enableOfflineQueue?: boolean;
  readonly commandTimeout?: number;
  /** A cluster's options for its nodes. */
  readonly redisOptions?: IoredisOptions;
}

/** @throws TypeError for a client that only supports callbacks */
export function ioredisInstance(client: EvalClient, name: string): InternalInstance {
  rejectCallbackClient(client, name, 'locks');
  const address = addressOf(client) ?? name;
  if (!isIoredis(client)) return { name: address, evaluate: createCheckedEvaluate(client) };
  const watched = findBoundClient(client);
  return {
    name: address,
    isCluster: client.isCluster === true,
    remedies: client.isCluster === true ? REPLACE_CLIENT : IOREDIS_REMEDIES,
    showsResends: () =>
      createMethodChecks(client).isStock('EVALSHA') && hasLibraryMethod(client, 'sendCommand', 'connect'),
    maxQueueMs: () => maxQueueMsOf(watched.options),
    isClosed: () => isClosed(watched),
    host: () => findHost(watched.nodes?.()[0] ?? watched),
    locate: () => locate(watched),
    ...(Object(watched.options?.Connector).isTidelockEngine === true && { isEngine: true }),
    ...(client.isCluster === true ? clusterMethodsOf(client) : singleServerMethodsOf(client)),
    ...(usesSentinels(watched) && {
      hasSentinels: true,
      evaluateOnFormerMaster: createEvaluateOnFormerMaster(
        watchOf(client),
        ioredisTransport(client),
        async () => findMaster(watched),
      ),
    }),
  };
}

function findHost({ options = {} }: IoredisClient): string | undefined {
  const { Connector, sentinels, path, host } = options;
  if (typeof Connector === 'function') return undefined;
  if (sentinels?.[0] !== undefined) return sentinels[0].host ?? 'localhost';
  return typeof path === 'string' ? 'localhost' : host;
}

function locate(client: IoredisClient): ServerLocation {
  const node = client.nodes?.()[0] ?? client;
  const { tls, enableTLSForSentinelMode, db = 0 } = node.options ?? {};
  const hasSentinels = usesSentinels(client);
  return {
    address: hasSentinels ? findMaster(client)?.address : addressOf(node),
    isTls: Boolean(tls) && (!hasSentinels || enableTLSForSentinelMode === true),
    database: selectedDatabaseOf(node) ?? db,
    keyPrefix: client.options?.keyPrefix,
  };
}

function findMaster(client: IoredisClient): Master | undefined {
  const [address, db] = [serverAddressOf(client), selectedDatabaseOf(client)];
  if (address === undefined || db === undefined) return undefined;
  // A Sentinel client ignores `path`, and by default also `tls`.
  const tls = client.options?.enableTLSForSentinelMode !== true && { tls: null };
  const overrides = { ...address, ...tls, db, sentinels: null, path: null };
  return {
    address: `${address.host}:${address.port}`,
    open: (signal) => openProbeConnection(client, signal, overrides),
  };
}

/** The client of one server, which may be found through Sentinel. */
function singleServerMethodsOf(client: IoredisClient): Omit<InternalInstance, 'name'> {
  const watched = findBoundClient(client);
  const watch = watchOf(client);
  const offlineRequests = new OfflineRequests(watched);
  const open = (signal: AbortSignal) => openProbeConnection(client, signal);
  const evaluate = offlineRequests.track(createEvaluate(ioredisTransport(client, true)));
  const call: Send = offlineRequests.track((command) => callOnIoredis(client, command));
  const send = guardDirectCommands(identityOf(client), call, open);
  return {
    evaluate,
    withdrawRequests: (reason) => offlineRequests.withdraw(reason),
    evaluateOnDisk: createEvaluateOnDisk({
      withConnection: withSingleConnection({ evaluate, send }),
      onLost: (callback) => addSharedListener(watched, 'close', callback),
      countHandoffs: createIoredisHandoffCounter(watched),
    }),
    ...createServerQueries(send),
    ...databaseMethodsOf(watched, call, open),
    ...probeMethodsOf(watch, {
      isReconnecting: () => isReconnecting(watched, watch),
      open,
      reconnectNow: () => reconnectNow(watched),
    }),
    ...subscriptionMethodsOf(watch, singleSubscriptionSource(client)),
  };
}

/** A Cluster needs no probe, because it retries about ten times a second by itself. */
function clusterMethodsOf(cluster: IoredisClient): Omit<InternalInstance, 'name'> {
  const offlineRequests = new OfflineRequests(findBoundClient(cluster));
  return {
    evaluate: offlineRequests.track(createEvaluate(ioredisTransport(cluster, true))),
    withdrawRequests: (reason) => offlineRequests.withdraw(reason),
    ...subscriptionMethodsOf(
      watchOf(cluster),
      clusterSubscriptionSource(cluster as unknown as IoredisCluster),
    ),
  };
}

/** Ignores the limit on retries, which many services lower, because it only applies while Redis is unreachable. */
function maxQueueMsOf(options: IoredisOptions = {}): number | undefined {
  return options.enableOfflineQueue === false ? 0 : (options.redisOptions ?? options).commandTimeout;
}

/** Runs scripts on a client of an unknown library. If that returns nothing, it only supports callbacks. */
function createCheckedEvaluate(client: EvalClient): InternalInstance['evaluate'] {
  const evaluate = createEvaluate(ioredisTransport(client, true));
  return async (script, keys, args) => {
    const reply = await evaluate(script, keys, args);
    if (reply === undefined)
      throw new TypeError(
        'eval() or evalsha() returned undefined: locks require a client that returns promises',
      );
    return reply;
  };
}

function isIoredis(client: EvalClient): client is IoredisClient {
  return hasMethod(client, 'duplicate') && hasMethod(client, 'on');
}

/** The default name of a Sentinel master. Unrelated Sentinel groups often share it. */
const DEFAULT_MASTER = 'mymaster';

function usesSentinels(client: object): boolean {
  const { sentinels } = (client as Partial<IoredisClient>).options ?? {};
  return Array.isArray(sentinels) && sentinels.length > 0;
}

/**
 * Returns the address that a client connects to, so that a server listed twice can be detected. Returns undefined if
 * the client doesn't expose it.
 */
function addressOf(client: EvalClient): string | undefined {
  const { options, isCluster } = client as Partial<IoredisClient>;
  if (isCluster === true) return nameCluster(firstStartupNodeOf(client));
  if (options === undefined) return undefined;
  const { path, host, port, name, Connector } = options;
  if (typeof Connector === 'function') return undefined;
  if (usesSentinels(client)) return `sentinel:${name ?? DEFAULT_MASTER}`;
  if (typeof path === 'string') return path;
  return typeof port === 'number' ? `${host ?? 'localhost'}:${port}` : undefined;
}
