/**
 * Adapts a client with the ioredis interface (`evalsha(sha1, n, ...keys, ...args)`) to `Instance`: ioredis 5 and 6
 * including Sentinel and Cluster, iovalkey, and any other object with the same `eval` and `evalsha` methods.
 */

import { createServerQueries } from '../appendfsync.ts';
import { connectionWatchOf } from '../connection-watch.ts';
import { guardDirectCommands, type Send } from '../direct-command.ts';
import type { Instance } from '../instance.ts';
import { subscriptionMethodsOf } from '../subscriber.ts';
import { createEvaluate } from '../transport/sender.ts';
import { createEvaluateOnDisk, withSingleConnection } from '../wait-aof.ts';
import { createIoredisHandoffCounter } from './handoff.ts';
import { MasterConnection, type RedirectableClient } from './master-connection.ts';
import { ioredisProbeMethodsOf, isClosed, OfflineRequests, type ReconnectingClient } from './outage.ts';
import {
  clusterSubscriptionSource,
  type DuplicableClient,
  type IoredisCluster,
  openProbeConnection,
  singleSubscriptionSource,
} from './subscription.ts';
import { type CallingClient, callOnIoredis, ioredisTransport } from './transport.ts';

/** A client with the `eval` and `evalsha` methods of ioredis, such as ioredis itself or iovalkey. */
export interface EvalClient {
  evalsha(sha1: string, numberOfKeys: number, ...args: string[]): Promise<unknown>;
  eval(source: string, numberOfKeys: number, ...args: string[]): Promise<unknown>;
}

/** The additional members of a real ioredis client. */
interface IoredisClient
  extends EvalClient,
    CallingClient,
    DuplicableClient,
    ReconnectingClient,
    Pick<RedirectableClient, 'condition'> {
  readonly isCluster?: boolean;
  readonly options?: IoredisOptions;
  disconnect(): void;
}

interface IoredisOptions {
  readonly host?: string;
  readonly port?: number;
  readonly path?: string;
  readonly name?: string | null;
  readonly sentinels?: readonly SentinelAddress[] | null;
  readonly Connector?: unknown;
  readonly enableOfflineQueue?: boolean;
  readonly commandTimeout?: number;
  /** A cluster's options for its nodes. */
  readonly redisOptions?: IoredisOptions;
  readonly enableAutoPipelining?: boolean;
}

interface SentinelAddress {
  readonly host?: string;
  readonly port?: number;
}

/**
 * Rejects node-redis 3, which has the same method names but only supports callbacks. Call it before sending anything.
 * @param who the feature that needs a newer client, for the message
 * @throws TypeError for a node-redis 3 client
 */
export function rejectCallbackClient(client: object, name: string, who: string): void {
  if ('internal_send_command' in client)
    throw new TypeError(
      `${name} is a node-redis 3 client: ${who} require node-redis 4 or later, or ioredis 5`,
    );
}

/** @throws TypeError for a client that only supports callbacks */
export function ioredisInstance(client: EvalClient, name: string): Instance {
  rejectCallbackClient(client, name, 'locks');
  const address = addressOf(client) ?? name;
  if (!isIoredis(client)) return { name: address, evaluate: createCheckedEvaluate(client) };
  const common = {
    name: address,
    maxQueueMs: () => maxQueueMsOf(client.options),
    isClosed: () => isClosed(client),
  };
  if (client.isCluster !== true) return { ...common, isCluster: false, ...singleServerMethodsOf(client) };
  return {
    ...common,
    isCluster: true,
    ...requestMethodsOf(client, new OfflineRequests(client)),
    ...subscriptionMethodsOf(client, clusterSubscriptionSource(asCluster(client))),
  };
}

function requestMethodsOf(client: IoredisClient, offlineRequests: OfflineRequests) {
  return {
    evaluate: offlineRequests.track(createEvaluate(ioredisTransport(client, true))),
    withdrawRequests: (reason: Error) => offlineRequests.withdraw(reason),
  };
}

/** Returns the methods that use one connection: that of the user's client, or of its duplicate. */
function connectionMethodsOf(client: IoredisClient) {
  const offlineRequests = new OfflineRequests(client);
  const requestMethods = requestMethodsOf(client, offlineRequests);
  const call = offlineRequests.track((command: readonly string[]) => callOnIoredis(client, command));
  const watch = connectionWatchOf(client);
  return {
    client,
    ...requestMethods,
    ...createDurabilityMethods(client, requestMethods.evaluate, call),
    ...ioredisProbeMethodsOf(client, watch, (signal) => openProbeConnection(client, signal)),
    connectionError: () => watch.lastError,
  };
}

/** Sends each request on the user's client, unless that is stuck on a replica (see master-connection.ts). */
function singleServerMethodsOf(client: IoredisClient): Omit<Instance, 'name'> {
  const watch = connectionWatchOf(client);
  watch.masterConnection ??= new MasterConnection(client, watch);
  const master = watch.masterConnection as MasterConnection<IoredisClient>;
  const own = connectionMethodsOf(client);
  const { close, ...subscriptions } = subscriptionMethodsOf(client, singleSubscriptionSource(client));
  let [redirected, isClosed] = [own, false];
  const current = () => {
    if (master.current === undefined) return own;
    if (!isClosed) master.addUser(own);
    if (redirected.client !== master.current) redirected = connectionMethodsOf(master.current);
    return redirected;
  };
  return {
    evaluate: (script, keys, args) => {
      const reply = current().evaluate(script, keys, args);
      return master.current === undefined ? reply : master.track(reply);
    },
    evaluateOnDisk: (...call) => current().evaluateOnDisk(...call),
    syncedRun: () => current().syncedRun(),
    info: () => current().info(),
    connectionError: () => current().connectionError(),
    isReconnecting: () => current().isReconnecting(),
    probeServer: (world) => current().probeServer(world),
    lastFailedProbeAtMs: () => current().lastFailedProbeAtMs(),
    ...subscriptions,
    close,
    leaveReplica: (nowMs) => {
      if (isClosed) return;
      master.addUser(own);
      master.open(nowMs);
    },
    withdrawRequests: (reason) => {
      isClosed = true;
      own.withdrawRequests(reason);
      master.removeUser(own);
    },
  };
}

/** Ignores the limit on retries, which many services lower, because it only applies while Redis is unreachable. */
function maxQueueMsOf(options: IoredisOptions = {}): number | undefined {
  return options.enableOfflineQueue === false ? 0 : (options.redisOptions ?? options).commandTimeout;
}

function createDurabilityMethods(client: IoredisClient, evaluate: Instance['evaluate'], call: Send) {
  const send = guardDirectCommands(client, call, (signal) => openProbeConnection(client, signal));
  return {
    evaluateOnDisk: createEvaluateOnDisk({
      withConnection: withSingleConnection({ evaluate, send }),
      onLost: (callback) => client.on('close', callback),
      countHandoffs: createIoredisHandoffCounter(client),
    }),
    ...createServerQueries(send),
  };
}

/** Runs scripts on a client of an unknown library. If that returns nothing, it only supports callbacks. */
function createCheckedEvaluate(client: EvalClient): Instance['evaluate'] {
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
  return 'duplicate' in client && typeof client.duplicate === 'function' && 'on' in client;
}

function asCluster(client: IoredisClient): IoredisCluster {
  return client as unknown as IoredisCluster;
}

/** The default name of a Sentinel master. Unrelated Sentinel groups often share it. */
const DEFAULT_MASTER = 'mymaster';

/**
 * Returns the master's name plus its sentinels' addresses, to tell apart groups whose masters share a name. Returns
 * undefined for a client without sentinels.
 */
export function sentinelGroupOf(client: object): string | undefined {
  const { sentinels } = (client as Partial<IoredisClient>).options ?? {};
  if (!Array.isArray(sentinels) || sentinels.length === 0) return undefined;
  const addresses = sentinels.map(
    ({ host, port }: SentinelAddress) => `${host ?? 'localhost'}:${port ?? 26_379}`,
  );
  return `${addressOf(client as EvalClient)} (${addresses.sort().join(', ')})`;
}

/**
 * Returns the address that a client connects to, so that a server listed twice can be detected. Returns undefined if
 * the client doesn't expose it.
 */
function addressOf(client: EvalClient): string | undefined {
  const { options, isCluster } = client as Partial<IoredisClient>;
  if (options === undefined || isCluster === true) return undefined;
  const { path, host, port, name, sentinels, Connector } = options;
  if (typeof Connector === 'function') return undefined;
  if (Array.isArray(sentinels) && sentinels.length > 0) return `sentinel:${name ?? DEFAULT_MASTER}`;
  if (typeof path === 'string') return path;
  return typeof port === 'number' ? `${host ?? 'localhost'}:${port}` : undefined;
}
