/**
 * node-redis without a server: its own clients, which always need a socket; it leads to an engine in this process.
 */
import type * as redis from 'redis';
import type { Address } from './address.ts';
import type { Servers } from './servers.ts';

/** The functions of node-redis that create clients. */
export type Factories = Pick<
  typeof redis,
  'createClient' | 'createClientPool' | 'createCluster' | 'createSentinel'
>;

interface ClientOptions {
  readonly url?: string;
  readonly socket?: {
    readonly host?: string;
    readonly port?: number;
    readonly path?: string;
    readonly tls?: unknown;
  };
  readonly database?: number;
  readonly username?: string;
  readonly password?: string;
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
  throw new TypeError('the redis package is older than 4: an embedded server needs node-redis 4 or later');
}

/** Version 3 can be loaded, as other packages may do, but its clients would reach real servers. */
const WITHOUT_CLIENTS: Factories & { readonly RedisClient: unknown } = {
  createClient: refuseVersion3,
  createClientPool: refuseVersion3,
  createCluster: refuseVersion3,
  createSentinel: refuseVersion3,
  RedisClient: refuseVersion3,
};

/** Connects the functions of an installed node-redis to `servers`. Those that are connected already stay as they are. */
export function embedNodeRedis(real: Factories, servers: Servers): Factories {
  if ('servers' in real) return real;
  if (!('createCluster' in real)) return WITHOUT_CLIENTS;
  const embed = (options: ClientOptions = {}): ClientOptions =>
    over(servers.pathTo(addressOf(options)), options);
  const embedCluster = ({ rootNodes, defaults, ...others }: ClusterOptions): ClusterOptions => {
    if (servers.cluster !== undefined) {
      const { rootNodes: nodes, defaults: own } = servers.cluster.nodeRedis();
      const { socket: _socket, username: _username, password: _password, ...kept } = defaults ?? {};
      return { ...others, rootNodes: nodes, defaults: { ...kept, ...own } };
    }
    const path = servers.pathToCluster(rootNodes.map(addressOf));
    return {
      ...others,
      rootNodes: rootNodes.map((node) => over(path, node)),
      defaults: over(path, defaults),
    };
  };
  return {
    createClient: ((options?: ClientOptions) =>
      withDuplicates(
        real.createClient(embed(options) as redis.RedisClientOptions),
        embed,
      )) as Factories['createClient'],
    createClientPool: ((options?: ClientOptions, pool?: redis.RedisPoolOptions) =>
      real.createClientPool(
        embed(options) as redis.RedisClientOptions,
        pool,
      )) as Factories['createClientPool'],
    createCluster: ((options: ClusterOptions) =>
      real.createCluster(
        embedCluster(options) as redis.RedisClusterOptions,
      )) as unknown as Factories['createCluster'],
    createSentinel: ((options: SentinelOptions) =>
      real.createSentinel(
        embedSentinel(options, servers) as unknown as redis.RedisSentinelOptions,
      )) as unknown as Factories['createSentinel'],
  };
}

/** A client that embeds the address of its duplicates, too, where one is given. */
function withDuplicates<Client extends object>(client: Client, embed: typeof withoutPlace): Client {
  const own = client as { duplicate(options?: ClientOptions): object };
  const { duplicate } = own;
  own.duplicate = function (this: object, options) {
    const isElsewhere = options?.url !== undefined || options?.socket !== undefined;
    return withDuplicates(Reflect.apply(duplicate, this, [isElsewhere ? embed(options) : options]), embed);
  };
  return client;
}

/** Options for the group that the test has started; otherwise for a master that is its own sentinel. */
function embedSentinel(options: SentinelOptions, servers: Servers): SentinelOptions {
  const { nodeClientOptions, sentinelClientOptions, nodeAddressMap: _map, ...others } = options;
  if (servers.replicaSet !== undefined) {
    const { nodeClientOptions: own, ...group } = servers.replicaSet.nodeRedis();
    return {
      ...others,
      ...group,
      nodeClientOptions: { ...withoutPlace(nodeClientOptions), ...own },
      sentinelClientOptions: withoutPlace(sentinelClientOptions),
    };
  }
  const path = servers.pathToSentinel(options.name);
  return {
    ...others,
    // Their names are looked up, although the socket leads elsewhere.
    sentinelRootNodes: [{ host: '127.0.0.1', port: 26_379 }],
    nodeClientOptions: over(path, nodeClientOptions),
    sentinelClientOptions: over(path, sentinelClientOptions),
  };
}

/** Options without what belongs to the servers that the code under test has in production. */
function withoutPlace({
  username: _user,
  password: _password,
  socket,
  ...kept
}: ClientOptions = {}): ClientOptions {
  const { tls: _tls, ...others } = socket ?? {};
  return { ...kept, socket: others };
}

/**
 * Changes the options so that the client uses a local socket. Host and port are removed, because node-redis would
 * look up the name, and TLS, because it would expect a certificate.
 */
function over(path: string, { url, socket, ...others }: ClientOptions = {}): ClientOptions {
  const { host: _host, port: _port, tls: _tls, ...kept } = socket ?? {};
  const database = url === undefined ? '' : new URL(url).pathname.slice(1);
  return { ...(database !== '' && { database: Number(database) }), ...others, socket: { ...kept, path } };
}

function addressOf({ url, socket = {} }: ClientOptions): Address {
  if (url !== undefined) return url;
  const { path, host, port } = socket;
  if (path !== undefined) return path;
  return { ...(host !== undefined && { host }), ...(port !== undefined && { port }) };
}
