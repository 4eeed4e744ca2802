/**
 * Adapts node-redis (the `redis` package, version 4 and later) to `Instance`: a single client, a pool, a Sentinel
 * client or a cluster.
 */

import { createServerQueries, fetchRunIdIfFsyncAlways } from './appendfsync.ts';
import { connectionWatchOf } from './connection-watch.ts';
import { guardDirectCommands, type Send } from './direct-command.ts';
import { evaluateWith } from './eval-command.ts';
import type { Instance, Script } from './instance.ts';
import {
  type ClientCluster,
  type ClientPool,
  clusterSubscriptionSource,
  openProbeConnection,
  poolSubscriptionSource,
  type SingleClient,
  sentinelSubscriptionSource,
  singleSubscriptionSource,
} from './node-redis-subscription.ts';
import { isNoScriptError } from './normalise-reply.ts';
import { countNodeRedisHandoffs } from './outage/handoff.ts';
import { nodeRedisProbeMethodsOf, UnwrittenRequests } from './outage/node-redis.ts';
import { createChannelPrefixer, subscriptionMethodsOf } from './subscriber.ts';
import { createEvaluateOnDisk, withSingleConnection } from './wait-aof.ts';

interface EvalOptions {
  readonly keys: string[];
  readonly arguments: string[];
}

/** A node-redis client, pool, sentinel client or cluster, version 4 or later. */
export interface NodeRedisClient {
  evalSha(sha1: string, options: EvalOptions): Promise<unknown>;
  eval(source: string, options: EvalOptions): Promise<unknown>;
}

type Evaluate = (script: Script, keys: readonly string[], args: readonly string[]) => Promise<unknown>;
type EvaluateOnDisk = NonNullable<Instance['evaluateOnDisk']>;

interface Commands extends NodeRedisClient {
  sendCommand(args: string[], options?: object): Promise<unknown>;
}

/** A client with one connection. */
interface PlainClient extends Commands, SingleClient {
  readonly isReady?: boolean;
  readonly options?: {
    readonly url?: string;
    readonly socket?: NodeRedisSocket;
    /** A version 4 option: the client's commands take callbacks, and the promise API is on `v4`. */
    readonly legacyMode?: boolean;
  };
  readonly v4?: Commands;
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

interface Cluster extends NodeRedisClient, ClientCluster {
  sendCommand(firstKey: string | undefined, isReadonly: boolean, args: string[]): Promise<unknown>;
}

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
  if (isCluster(client)) return clusterInstance(client, name, unwritten);
  if (hasMethod(client, 'getMasterNode')) return sentinelInstance(client as Sentinel, name, unwritten);
  if (hasMethod(client, 'execute')) return poolInstance(client as Pool, name, unwritten);
  if (hasMethod(client, 'duplicate')) return plainInstance(client as PlainClient, name, unwritten);
  return { name, evaluate: createEvaluate(client) };
}

function maxQueueMsOf(client: QueueingClient): number | undefined {
  const options = client.options ?? client._options;
  if ((options?.defaults ?? options)?.disableOfflineQueue === true) return 0;
  const timeoutMs = (client._commandOptions ?? client.commandOptions)?.timeout;
  // A timeout of 0 means none.
  return (timeoutMs === DEFAULT_TIMEOUT_MS ? options?.commandOptions?.timeout : timeoutMs) || undefined;
}

function plainInstance(client: PlainClient, name: string, unwritten: UnwrittenRequests): Instance {
  const commands = isVersion4(client)
    ? withdrawableOnVersion4(client, unwritten)
    : withdrawable(client, unwritten);
  return {
    name: addressOf(client) ?? name,
    evaluate: createEvaluate(commands),
    evaluateOnDisk: evaluateOnDiskOf(client, commands),
    ...createServerQueries(createSend(client, commands)),
    ...nodeRedisProbeMethodsOf(client, connectionWatchOf(client), (signal) =>
      openProbeConnection(client, signal),
    ),
    ...subscriptionMethodsOf(
      client,
      singleSubscriptionSource(client, createChannelPrefixer(createPrefixedKeyLookup(commands))),
    ),
  };
}

/** Only a client with one connection may use `sendCommand`, because the other kinds take other arguments. */
function withdrawable(client: NodeRedisClient, unwritten: UnwrittenRequests): Commands {
  const commands = client as Commands;
  return {
    evalSha: (sha1, options) => unwritten.send(commands, (view) => view.evalSha(sha1, options)),
    eval: (source, options) => unwritten.send(commands, (view) => view.eval(source, options)),
    sendCommand: (args) => unwritten.send(commands, (view) => view.sendCommand(args)),
  };
}

/** Version 4 has no key prefix, so raw commands do the same as its methods. */
function withdrawableOnVersion4(client: PlainClient, unwritten: UnwrittenRequests): Commands {
  const isConnected = () => client.isReady ?? connectionWatchOf(client).lastError === undefined;
  const sendCommand = (args: string[]) =>
    unwritten.sendOnVersion4(isConnected, (options) => promiseApiOf(client).sendCommand(args, options));
  const senderOf =
    (command: string) =>
    (script: string, { keys, arguments: args }: EvalOptions) =>
      sendCommand([command, script, String(keys.length), ...keys, ...args]);
  return { sendCommand, eval: senderOf('EVAL'), evalSha: senderOf('EVALSHA') };
}

/** Adapts a connection pool. `evaluateOnDisk` reserves one pooled connection until the script's writes are on disk. */
function poolInstance(pool: Pool, name: string, unwritten: UnwrittenRequests): Instance {
  const onDisk = new WeakMap<PlainClient, EvaluateOnDisk>();
  const evaluate = createEvaluate(withdrawable(pool, unwritten));
  return {
    name,
    evaluate: async (script, keys, args) => {
      const reply = await evaluate(script, keys, args);
      // A pool reports its errors, but not that it has reconnected.
      const watch = connectionWatchOf(pool);
      watch.lastError = undefined;
      watch.serverProbe?.onClientReady();
      return reply;
    },
    ...nodeRedisProbeMethodsOf(pool, connectionWatchOf(pool), async (signal) =>
      openProbeConnection(await pool.execute((client) => client), signal),
    ),
    evaluateOnDisk: (...call) =>
      pool.execute((client) => {
        const known = onDisk.get(client) ?? evaluateOnDiskOf(client);
        onDisk.set(client, known);
        return known(...call);
      }),
    syncedRun: () => pool.execute((client) => fetchRunIdIfFsyncAlways(createSend(client))),
    info: async () => String(await pool.execute((client) => createSend(client)(['INFO']))),
    ...subscriptionMethodsOf(
      pool,
      poolSubscriptionSource(pool as ClientPool, createChannelPrefixer(createPrefixedKeyLookup(pool))),
    ),
  };
}

function sentinelInstance(sentinel: Sentinel, name: string, unwritten: UnwrittenRequests): Instance {
  return {
    name,
    evaluate: createEvaluate(withdrawable(sentinel, unwritten)),
    evaluateOnDisk: createEvaluateOnDisk({
      withConnection: (use) =>
        sentinel.use((lease) =>
          use({ evaluate: createEvaluate(lease), send: (args) => lease.sendCommand(false, [...args]) }),
        ),
      onLost: (callback) => {
        for (const event of ['client-error', 'topology-change']) sentinel.on(event, callback);
      },
      countHandoffs: countNodeRedisHandoffs,
    }),
    syncedRun: () =>
      sentinel.use((lease) => fetchRunIdIfFsyncAlways((args) => lease.sendCommand(false, [...args]))),
    ...subscriptionMethodsOf(
      sentinel,
      sentinelSubscriptionSource(sentinel, createChannelPrefixer(createPrefixedKeyLookup(sentinel))),
    ),
  };
}

function clusterInstance(cluster: Cluster, name: string, unwritten: UnwrittenRequests): Instance {
  // Version 4 has no key prefix, so a channel's name on the server is the name that it is given.
  const nameOf = isVersion4(cluster)
    ? async (channel: string) => channel
    : createChannelPrefixer(createPrefixedKeyLookup(cluster));
  return {
    name,
    isCluster: true,
    evaluate: isVersion4(cluster)
      ? createRoutedEvaluate(cluster)
      : createEvaluate(withdrawable(cluster, unwritten)),
    ...subscriptionMethodsOf(cluster, clusterSubscriptionSource(cluster, nameOf)),
  };
}

/** Returns a function that runs scripts on any kind of node-redis client. */
export function evaluatorOf(client: NodeRedisClient): Evaluate {
  if (isCluster(client) && isVersion4(client)) return createRoutedEvaluate(client);
  return createEvaluate(promiseApiOf(client as PlainClient));
}

/** Returns the object whose commands return promises. Outside legacy mode, even reading `v4` throws. */
function promiseApiOf(client: PlainClient): Commands {
  return client.options?.legacyMode === true ? (client.v4 ?? client) : client;
}

function createEvaluate(client: NodeRedisClient): Evaluate {
  return async ({ sha1, source }, keys, args) => {
    const options = { keys: [...keys], arguments: [...args] };
    try {
      return await client.evalSha(sha1, options);
    } catch (error) {
      if (!isNoScriptError(error)) throw error;
      return client.eval(source, options);
    }
  };
}

/** The cluster clients of node-redis 4 send `eval` and `evalSha` to a random node, so pass the first key for routing. */
function createRoutedEvaluate(cluster: Cluster): Evaluate {
  return (script, keys, args) =>
    evaluateWith((command) => cluster.sendCommand(keys[0], false, [...command]), script, keys, args);
}

function evaluateOnDiskOf(client: PlainClient, commands: Commands = client): EvaluateOnDisk {
  return createEvaluateOnDisk({
    withConnection: withSingleConnection({
      evaluate: createEvaluate(commands),
      send: createSend(client, commands),
    }),
    onLost: (callback) => {
      for (const event of ['reconnecting', 'end']) client.on(event, callback);
    },
    countHandoffs: countNodeRedisHandoffs,
  });
}

function createSend(client: PlainClient, commands: Commands = client): Send {
  const send: Send = async (args) => commands.sendCommand([...args]);
  return guardDirectCommands(client, send, (signal) => openProbeConnection(client, signal));
}

function createPrefixedKeyLookup(client: NodeRedisClient): Parameters<typeof createChannelPrefixer>[0] {
  return (script, key) => client.eval(script, { keys: [key], arguments: [] });
}

function isCluster(client: object): client is Cluster {
  return hasMethod(client, 'getSlotMaster');
}

/** Every kind of client has had type mappings since version 5. */
function isVersion4(client: object): boolean {
  return !hasMethod(client, 'withTypeMapping');
}

/** Recognises the result of `legacy()`, which has upper-case command methods but isn't an event emitter. */
function isLegacyCallbackApi(client: object): boolean {
  return hasMethod(client, 'EVALSHA') && !hasMethod(client, 'on') && !hasMethod(client, 'withCommandOptions');
}

function hasMethod(client: object, method: string): boolean {
  return typeof (client as Record<string, unknown>)[method] === 'function';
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
