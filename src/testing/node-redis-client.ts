/**
 * Connects node-redis to the embedded servers. node-redis always opens a socket, so each client gets a `ROUTE` entry in
 * its socket options, which tells socket-hook.ts where to connect instead. The URL, host and port are left unchanged.
 */
import type * as redis from 'redis';
import { type Address, type ConnectOptions, normalizeAddress, toAddress } from './address.ts';
import type { Servers } from './servers.ts';
import { hookSockets, ROUTE, type Route } from './socket-hook.ts';

/** The functions of node-redis that create clients. */
export type Factories = Pick<
  typeof redis,
  'createClient' | 'createClientPool' | 'createCluster' | 'createSentinel'
>;

interface ClientOptions {
  readonly url?: string;
  readonly socket?: ConnectOptions & { readonly tls?: unknown; readonly [ROUTE]?: Route };
  readonly username?: string;
  readonly password?: string;
  readonly maintNotifications?: string;
}

interface ClusterOptions {
  readonly rootNodes: readonly ClientOptions[];
  readonly defaults?: ClientOptions;
}

interface SentinelOptions {
  readonly name: string;
  readonly sentinelRootNodes: readonly { readonly host: string; readonly port: number }[];
  readonly nodeClientOptions?: ClientOptions;
  readonly sentinelClientOptions?: ClientOptions;
  readonly nodeAddressMap?: unknown;
}

function refuseVersion3(): never {
  throw new TypeError(
    'tidelock/redis requires node-redis 4 or later. With an older version, use tidelock/register or `tidelock exec`.',
  );
}

/**
 * Factories for node-redis 3 and earlier. An application may import the module without using it, so only creating a
 * client throws.
 */
const WITHOUT_CLIENTS: Factories & { readonly RedisClient: unknown } = {
  createClient: refuseVersion3,
  createClientPool: refuseVersion3,
  createCluster: refuseVersion3,
  createSentinel: refuseVersion3,
  RedisClient: refuseVersion3,
};

/** Wraps the factories of an installed node-redis so that their clients connect to `servers`. */
export function embedNodeRedis(real: Factories, servers: Servers): Factories {
  if (!('createCluster' in real)) return WITHOUT_CLIENTS;
  hookSockets();
  const embed = (options?: ClientOptions): ClientOptions =>
    withRoute(options, (given) => servers.openSocket(given));
  const { createClient, createClientPool, createCluster, createSentinel } = real as unknown as Readonly<
    Record<keyof Factories, (options: object, pool?: object) => object>
  >;
  return {
    createClient: (options?: ClientOptions) => withDuplicates(createClient(embed(options)), embed),
    createClientPool: (options?: ClientOptions, pool?: object) => createClientPool(embed(options), pool),
    createCluster: (options: ClusterOptions) => createCluster(embedClusterOptions(options, servers)),
    createSentinel: (options: SentinelOptions) => createSentinel(embedSentinelOptions(options, servers)),
  } as unknown as Factories;
}

/** Wraps `duplicate`, because `duplicate({ socket })` replaces the socket options and would drop the route. */
function withDuplicates(client: object, embed: (options?: ClientOptions) => ClientOptions): object {
  const own = client as { duplicate(options?: ClientOptions): object };
  const { duplicate } = own;
  own.duplicate = function (this: object, options) {
    const isElsewhere = options?.url !== undefined || (options !== undefined && 'socket' in options);
    return withDuplicates(duplicate.call(this, isElsewhere ? embed(options) : options), embed);
  };
  return client;
}

/** Routes a cluster client to `servers.cluster` if it is set, or else to an emulated single-node cluster. */
export function embedClusterOptions(options: ClusterOptions, servers: Servers): ClusterOptions {
  const { cluster } = servers;
  const addresses = options.rootNodes.map(({ url, socket = {} }) => url ?? toAddress(socket));
  const toSingleNode: Route = () => ({ path: servers.pathToCluster(addresses) });
  if (cluster === undefined) return { ...options, defaults: withRoute(options.defaults, toSingleNode) };
  const defaults = { ...withoutCredentials(options.defaults), ...cluster.nodeRedis().defaults };
  return {
    ...options,
    rootNodes: addresses.map((address) => ({ socket: toHostAndPort(address) })),
    defaults: withRoute(
      defaults,
      (given) => servers.findClusterNode(addresses, toAddress(given)) ?? { path: servers.refusedPath },
    ),
  };
}

/**
 * Routes a Sentinel client to `servers.replicaSet` if it is set, or else to one server that acts as both master and
 * sentinel.
 */
export function embedSentinelOptions(options: SentinelOptions, servers: Servers): SentinelOptions {
  const {
    name,
    sentinelRootNodes,
    nodeClientOptions,
    sentinelClientOptions,
    nodeAddressMap: _map,
    ...others
  } = options;
  if (servers.replicaSet !== undefined && servers.isReachable(sentinelRootNodes)) {
    const { nodeClientOptions: own, ...group } = servers.replicaSet.nodeRedis();
    return {
      ...others,
      ...group,
      nodeClientOptions: { ...withoutTls(withoutCredentials(nodeClientOptions)), ...own },
      sentinelClientOptions: withoutTls(withoutCredentials(sentinelClientOptions)),
    };
  }
  const route: Route = () => ({ path: servers.pathToSentinel(name, sentinelRootNodes) });
  return {
    ...options,
    nodeClientOptions: withRoute(nodeClientOptions, route),
    // A single embedded server acts as both sentinel and master, so the sentinel client must use the master's password.
    sentinelClientOptions: withRoute(
      {
        ...withoutCredentials(sentinelClientOptions),
        ...(nodeClientOptions?.password && { password: nodeClientOptions.password }),
      },
      route,
    ),
  };
}

/** Maintenance notifications are turned off because their handshake looks up the host name. */
function withRoute(options: ClientOptions | undefined, route: Route): ClientOptions {
  return { ...options, maintNotifications: 'disabled', socket: { ...options?.socket, [ROUTE]: route } };
}

function withoutCredentials({
  username: _user,
  password: _password,
  ...kept
}: ClientOptions = {}): ClientOptions {
  return kept;
}

function withoutTls({ socket: { tls: _tls, ...socket } = {}, ...kept }: ClientOptions): ClientOptions {
  return { ...kept, socket };
}

function toHostAndPort(address: Address): ConnectOptions {
  const { hostname, port } = new URL(`redis://${normalizeAddress(address)}`);
  return { host: hostname, port: Number(port) };
}
