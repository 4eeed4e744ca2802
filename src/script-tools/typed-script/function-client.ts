/** Reaches every master of a client, for the FUNCTION command, and queues FCALL in pipelines. */

import type { Send } from '../../client/direct-command.ts';
import { whenResponsive } from '../../client/engine/transport.ts';
import { withoutReconnectOnError } from '../../client/ioredis/expected-error.ts';
import { hasPendingMulti, isTransaction } from '../../client/ioredis/internals.ts';
import { type CallingClient, callOnIoredis } from '../../client/ioredis/transport.ts';
import { identityOf } from '../../client/ioredis/wrapper.ts';
import {
  bunSenderOf,
  flattenMaps,
  type GlideClient,
  glideSenderOf,
  isBunClient,
  isGlideClient,
  isGlideCluster,
} from '../../client/native-client.ts';
import { optionsOf, unwrapView } from '../../client/node-redis/internals.ts';
import {
  isCluster,
  isPool,
  isSentinel,
  isSentinelLease,
  promiseApiOf,
} from '../../client/node-redis/kind.ts';
import { isNodeRedis4Multi, queueInNodeRedis4 } from '../../client/node-redis/multi.ts';
import { maxBytesAheadOfHandshake } from '../../client/node-redis/resubscription.ts';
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
import { addSharedListener } from '../../client/transport/shared-listener.ts';
import { isUpstash, sendToUpstash } from '../../client/upstash.ts';

export interface Master {
  readonly send: Send;
  /** Replaces `send` for a command that is expected to fail, if the client might react to the error. */
  readonly sendQuietly?: Send;
  /** Returns each server's reply, if the client hides several masters behind this one. */
  readonly sendToEach?: (args: readonly string[]) => Promise<readonly unknown[]>;
  readonly connection: Connection | undefined;
  readonly findReconnecting?: () => Reconnecting | undefined;
}

/** A client that reports its new connections. */
interface Reconnecting {
  /** The same for the client and all its wrappers. */
  readonly identity: object;
  /** Adds a listener for the life of the client. Its `send` is for commands that are expected to fail. */
  onReconnect(listener: (send: Send) => void): void;
}

interface Emitter {
  on(event: string, listener: (detail?: unknown) => void): unknown;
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
  if (isGlideClient(client)) return use([toGlideMaster(client, connection)]);
  if (isEngine(client)) return useOne(async (args) => whenResponsive(client, () => client.call?.(...args)));
  if (isNodeRedis(client)) {
    const nodeRedis = promiseApiOf(client as unknown as NodeRedis);
    if (isCluster(client)) return use(listNodeRedisMasters(nodeRedis));
    if (isSentinel(client) || isSentinelLease(client))
      return useOne(async (args) => nodeRedis.sendCommand(false, [...args]));
    const send: Send = async (args) => nodeRedis.sendCommand([...args]);
    return isPool(client)
      ? useOne(send)
      : use([{ send, connection, findReconnecting: () => toReconnectingNodeRedis(client) }]);
  }
  const ioredis = client as unknown as Ioredis;
  return hasMethod(client, 'nodes')
    ? withIoredisMasters(ioredis, use)
    : use([toIoredisMaster(ioredis, connection, ioredis)]);
}

/** @param owner the application's client: `node` itself, or its cluster */
function toIoredisMaster(node: Ioredis, connection: Connection | undefined, owner: Ioredis): Master {
  return {
    connection,
    send: (args) => callOnIoredis(node, args),
    sendQuietly: createQuietSend(node),
    findReconnecting: () => toReconnectingIoredis(owner),
  };
}

function createQuietSend(client: Ioredis): Send {
  return (args) => withoutReconnectOnError(client, args.at(-1), () => callOnIoredis(client, args));
}

/** A cluster doesn't reconnect to a node. It drops the node's client, and adds a new one when it needs it. */
function toReconnectingIoredis(client: Ioredis): Reconnecting | undefined {
  if (!hasMethod(client, 'on')) return undefined;
  const onReconnect: Reconnecting['onReconnect'] = (listener) => {
    const hasNodes = hasMethod(client, 'nodes');
    addSharedListener(client, 'ready', () => {
      // ioredis has just sent its offline queue. Inside a transaction, a load would shift EXEC's replies.
      for (const node of hasNodes ? client.nodes('master') : [client])
        if (!hasPendingMulti(node)) listener(createQuietSend(node));
    });
    if (!hasNodes) return;
    addSharedListener(client, '+node', (added) => {
      const master = client.nodes('master').find((node) => node === added);
      if (master !== undefined && client.status === 'ready') listener(createQuietSend(master));
    });
  };
  return { identity: identityOf(client), onReconnect };
}

/**
 * node-redis writes its offline queue together with the handshake, before `ready`. A command that jumps the queue at
 * `connect` lands between the two.
 */
function toReconnectingNodeRedis(view: object | undefined): Reconnecting | undefined {
  if (view === undefined || !hasMethod(view, 'on')) return undefined;
  const client = unwrapView(view as NodeRedis);
  const event = optionsOf(client)?.disableOfflineQueue ? 'ready' : 'connect';
  const createSend = (): Send => {
    let bytesLeft = event === 'connect' ? maxBytesAheadOfHandshake(client) : Number.POSITIVE_INFINITY;
    return async (args) => {
      bytesLeft -= Buffer.byteLength(args.join(''));
      if (bytesLeft < 0) throw new Error('the command would keep this client from subscribing again');
      return promiseApiOf(client).sendCommand([...args], { asap: true });
    };
  };
  return {
    identity: client,
    onReconnect: (listener) => addSharedListener(client, event, () => listener(createSend())),
  };
}

/** GLIDE itself sends FUNCTION LOAD and DELETE to every master of a cluster, but LIST to just one. */
function toGlideMaster(client: GlideClient, connection: Connection | undefined): Master {
  const send: Send = async (args) => flattenMaps(await glideSenderOf(client)(args));
  if (!isGlideCluster(client)) return { send, connection };
  const sendToEach = async (args: readonly string[]) => {
    const byAddress = await glideSenderOf(client, { route: 'allPrimaries' })(args);
    return (byAddress as { readonly value: unknown }[]).map(({ value }) => flattenMaps(value));
  };
  return { send, sendToEach, connection };
}

interface Ioredis extends CallingClient, Emitter {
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
    use(cluster.nodes('master').map((node) => toIoredisMaster(node, currentConnection(node), cluster)));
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

interface NodeRedis extends Emitter {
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
    findReconnecting: () => toReconnectingNodeRedis(node.client),
    send: async (args) => {
      const client = hasMethod(node.client, 'sendCommand') ? node.client : await cluster.nodeClient(node);
      return client?.sendCommand([...args]);
    },
  }));
}

/**
 * Returns the client that will send a pipeline, if a load may go ahead of it. Only ioredis reveals it. A lazy client is left
 * alone, because a command would connect it, and the application's own `connect()` would then throw. So is a connected one,
 * because it may be inside a MULTI that was sent by hand. Transactions can't be nested, so a transaction rules that out.
 */
export function findPipelineClient(pipeline: object): ScriptClient | undefined {
  const { redis } = pipeline as { readonly redis?: ScriptClient & Pick<Ioredis, 'status' | 'nodes'> };
  if (!hasMethod(redis, 'fcall') || redis?.status === 'wait') return undefined;
  if (redis?.status !== 'ready' || isTransaction(pipeline)) return redis;
  // A cluster stays ready while its nodes reconnect. Sending MULTI by hand only works if it has a single master.
  return hasMethod(redis, 'nodes') && redis.nodes('master').length > 1 ? redis : undefined;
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
