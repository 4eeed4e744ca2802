/** Reaches every master of a client, for the FUNCTION command, and queues FCALL in pipelines. */

import type { Send } from '../../client/direct-command.ts';
import { whenResponsive } from '../../client/engine/transport.ts';
import { withoutReconnectOnError } from '../../client/ioredis/expected-error.ts';
import { type CallingClient, callOnIoredis } from '../../client/ioredis/transport.ts';
import {
  bunSenderOf,
  flattenMaps,
  type GlideClient,
  glideSenderOf,
  isBunClient,
  isGlideClient,
  isGlideCluster,
} from '../../client/native-client.ts';
import { isCluster, isSentinel, isSentinelLease, promiseApiOf } from '../../client/node-redis/kind.ts';
import { isNodeRedis4Multi, queueInNodeRedis4 } from '../../client/node-redis/multi.ts';
import { connectionOfNode } from '../../client/node-redis/transport.ts';
import type { KeysAndArguments } from '../../client/script/argument.ts';
import {
  getTransport,
  isEngine,
  isGlideBatch,
  isNodeRedis,
  type ScriptClient,
} from '../../client/script/call.ts';
import { type Connection, currentConnection } from '../../client/transport/connection.ts';
import { hasMethod } from '../../client/transport/has-method.ts';
import { castToStrings, toRawCommand } from '../../client/transport/raw.ts';
import { isUpstash, sendToUpstash } from '../../client/upstash.ts';

export interface Master {
  readonly send: Send;
  /** Replaces `send` for a command that is expected to fail, if the client might react to the error. */
  readonly sendQuietly?: Send;
  readonly connection: Connection | undefined;
}

type UseMasters<Result> = (masters: readonly Master[]) => Promise<Result>;

/**
 * Calls `use` with the client's masters, early enough that its commands precede the caller's next one. Replicas get their
 * libraries by replication.
 * @throws TypeError if `client` is not a supported client
 */
export function withMasters<Result>(client: ScriptClient, use: UseMasters<Result>): Promise<Result> {
  const connection = getTransport(client).connectionFor([]);
  const useOne = (send: Send) => use([{ send, connection }]);
  if (isUpstash(client)) return useOne((args) => sendToUpstash(client, args));
  if (isBunClient(client)) return useOne(bunSenderOf(client));
  if (isGlideClient(client)) return useOne((args) => sendToGlideMasters(client, args));
  if (isEngine(client)) return useOne(async (args) => whenResponsive(client, () => client.call?.(...args)));
  if (isNodeRedis(client)) {
    const nodeRedis = promiseApiOf(client as unknown as NodeRedis);
    if (isCluster(client)) return use(listNodeRedisMasters(nodeRedis));
    const route = isSentinel(client) || isSentinelLease(client) ? [false] : [];
    return useOne(async (args) => nodeRedis.sendCommand(...route, [...args]));
  }
  const ioredis = client as unknown as Ioredis;
  return hasMethod(client, 'nodes')
    ? withIoredisMasters(ioredis, use)
    : use([toIoredisMaster(ioredis, connection)]);
}

function toIoredisMaster(client: Ioredis, connection: Connection | undefined): Master {
  const send: Send = (args) => callOnIoredis(client, args);
  return {
    connection,
    send,
    sendQuietly: (args) => withoutReconnectOnError(client, args.at(-1), () => send(args)),
  };
}

/** GLIDE itself sends FUNCTION LOAD and DELETE to every master of a cluster, but LIST to just one. */
async function sendToGlideMasters(client: GlideClient, args: readonly string[]): Promise<unknown> {
  if (args[1] !== 'LIST' || !isGlideCluster(client)) return flattenMaps(await glideSenderOf(client)(args));
  const byAddress = await glideSenderOf(client, { route: 'allPrimaries' })(args);
  return (byAddress as { readonly value: unknown }[]).flatMap(({ value }) => flattenMaps(value));
}

interface Ioredis extends CallingClient {
  readonly status: string;
  fcall(name: string, keyCount: number, ...args: KeysAndArguments['keys']): Promise<unknown>;
  ping(): Promise<unknown>;
  /** Only a cluster client has this method. */
  nodes(role: 'master'): readonly Ioredis[];
  prependListener(event: 'refresh', listener: () => void): unknown;
  off(event: 'refresh', listener: () => void): unknown;
}

/** The callbacks that wait for a cluster to discover its nodes. They share a listener, because Node warns above ten. */
const waitersByCluster = new WeakMap<Ioredis, ((error?: unknown) => void)[]>();

function withIoredisMasters<Result>(cluster: Ioredis, use: UseMasters<Result>): Promise<Result> {
  const useNodes = () =>
    use(cluster.nodes('master').map((node) => toIoredisMaster(node, currentConnection(node))));
  if (cluster.status === 'ready' || cluster.status === 'connect') return useNodes();
  return new Promise((resolve, reject) => {
    const waiters = waitersByCluster.get(cluster) ?? watchDiscovery(cluster);
    waiters.push((error) => (error === undefined ? resolve(useNodes()) : reject(error)));
  });
}

/** A cluster emits `refresh` when it knows its nodes, before it sends the commands that it has queued. */
function watchDiscovery(cluster: Ioredis): ((error?: unknown) => void)[] {
  const waiters: ((error?: unknown) => void)[] = [];
  const finish = (error?: unknown) => {
    cluster.off('refresh', finish);
    if (waitersByCluster.get(cluster) === waiters) waitersByCluster.delete(cluster);
    for (const waiter of waiters.splice(0)) waiter(error);
  };
  waitersByCluster.set(cluster, waiters);
  cluster.prependListener('refresh', finish);
  // The PING connects a lazy client, and fails when the client gives up.
  cluster.ping().then(() => finish(), finish);
  return waiters;
}

interface NodeRedis {
  fCall(name: string, options: { readonly keys: string[]; readonly arguments: string[] }): Promise<unknown>;
  /** A Sentinel client takes a read-only flag before the command. */
  sendCommand(...given: readonly unknown[]): Promise<unknown>;
  /** The nodes of a cluster: `masters` since version 4.6, and `getMasters` before. */
  readonly masters?: readonly { readonly client?: NodeRedis }[];
  getMasters(): readonly { readonly client?: NodeRedis }[];
  nodeClient(node: object): NodeRedis | Promise<NodeRedis>;
}

function listNodeRedisMasters(cluster: NodeRedis): readonly Master[] {
  return (cluster.masters ?? cluster.getMasters()).map((node) => ({
    connection: connectionOfNode(node),
    send: async (args) => {
      const client = hasMethod(node.client, 'sendCommand') ? node.client : await cluster.nodeClient(node);
      return client?.sendCommand([...args]);
    },
  }));
}

/** Queues FCALL in a pipeline or transaction of ioredis, node-redis or GLIDE. */
export function queueFunctionCall(pipeline: object, name: string, args: KeysAndArguments): void {
  if (isGlideBatch(pipeline)) pipeline.customCommand(toRawCommand('FCALL', name, args));
  else if (isNodeRedis4Multi(pipeline)) queueInNodeRedis4(pipeline, ['FCALL', name], args);
  else if (hasMethod(pipeline, 'fCall'))
    void (pipeline as NodeRedis).fCall(name, {
      keys: castToStrings(args.keys),
      arguments: castToStrings(args.args),
    });
  else if (hasMethod(pipeline, 'fcall') && !isUpstash(pipeline))
    void (pipeline as Ioredis).fcall(name, args.keys.length, ...args.keys, ...args.args);
  else
    throw new TypeError(
      'addTo() requires a pipeline or transaction of ioredis (5 or later), node-redis (4 or later) or GLIDE',
    );
}
