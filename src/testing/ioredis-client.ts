/**
 * Connects ioredis to the embedded servers. The classes, options, events, pipelines and scripts are the user's own ioredis;
 * only its connector is replaced.
 */
import type * as ioredis from 'ioredis';
import type { Engine } from '../engine/engine.ts';
import { ioredisConnector } from '../group/ioredis-connector.ts';
import { type Address, toAddress } from './address.ts';
import { fill, type InitialData } from './initial-data.ts';
import { clientClassOf } from './installed-client.ts';
import type { Servers } from './servers.ts';

/** Options that `new Redis()` accepts under tidelock, in addition to those of ioredis. They work as in ioredis-mock. */
export interface ExtraOptions {
  /**
   * Keys to write when the client is created, replacing existing ones. Use strings or numbers for Redis strings, arrays
   * for lists, Sets for sets, objects for hashes and Maps for sorted sets. The client's `db` and `keyPrefix` apply.
   *
   * @example
   * ```ts
   * const redis = new Redis({ data: { visits: 1, queue: ['a', 'b'], 'user:1': { name: 'Ada' } } });
   * ```
   */
  readonly data?: InitialData;
  /**
   * The keyspace notifications to enable on the server, such as `'KEA'`. This has the same effect as `CONFIG SET
   * notify-keyspace-events`.
   */
  readonly notifyKeyspaceEvents?: string;
}

type Options = ioredis.RedisOptions & ExtraOptions;
type Place = { readonly host: string; readonly port: number };
type ConnectorClass = NonNullable<ioredis.RedisOptions['Connector']>;

/** The replacement for the module `ioredis`. */
export interface EmbeddedIoredis {
  readonly Redis: typeof ioredis.Redis & (new (options: Options) => ioredis.Redis);
  readonly Cluster: typeof ioredis.Cluster;
}

/** The ioredis constructor ignores any arguments after the third. */
const MAX_ARGUMENTS = 3;

/**
 * Returns classes that connect to `servers`, and leaves the real ones unchanged. `Redis` is a proxy of the real class,
 * so `instanceof` works for all clients. As in ioredis, the class doubles as the module object, so it also has
 * `Cluster`, `default` and the properties in `own`.
 */
export function embedIoredis(real: typeof ioredis, servers: Servers, own: object = {}): EmbeddedIoredis {
  const Cluster = embedCluster(real.Cluster, servers);
  const properties: Record<string | symbol, unknown> = { ...own, Cluster };
  const Redis = new Proxy(clientClassOf(real), {
    construct: (target, given, newTarget) =>
      Reflect.construct(target, embedArguments(given, servers), newTarget),
    get: (target, name) => (Object.hasOwn(properties, name) ? properties[name] : Reflect.get(target, name)),
    has: (target, name) => Object.hasOwn(properties, name) || Reflect.has(target, name),
  });
  properties.Redis = Redis;
  properties.default = Redis;
  properties.createClient = (...given: unknown[]): unknown => Reflect.construct(Redis, given);
  return { Redis, Cluster };
}

/** Makes every client of the real class connect to `servers`, whichever form of the constructor creates it. */
export function redirectClients(Redis: typeof ioredis.Redis, servers: Servers): void {
  const prototype = Redis.prototype as unknown as {
    options: Options;
    parseOptions(...args: unknown[]): void;
  };
  const { parseOptions } = prototype;
  prototype.parseOptions = function (...args) {
    parseOptions.apply(this, args);
    const { options } = this;
    if (options.Connector || (!options.sentinels && servers.isReal(toAddress(options)))) return;
    const group = groupOptions(options, servers);
    if (group !== undefined) Object.assign(options, group);
    // Make `Connector` non-enumerable, so that tests can still compare `client.options` with the options they passed.
    else
      Object.defineProperty(options, 'Connector', {
        value: serverConnector(servers),
        enumerable: false,
        writable: true,
        configurable: true,
      });
  };
}

/** ioredis takes up to three arguments in any order and skips empty ones. The first that sets an option wins. */
function embedArguments(given: readonly unknown[], servers: Servers): readonly unknown[] {
  const args = given.slice(0, MAX_ARGUMENTS).filter((each) => each !== undefined && each !== null);
  const objects = args.filter((each): each is Options => typeof each === 'object');
  const options: Options = Object.assign({}, ...[...objects].reverse());
  const added = groupOptions(options, servers) ?? {
    Connector: options.Connector ?? serverConnector(servers),
  };
  const [first] = objects;
  if (first !== undefined) return args.map((each) => (each === first ? { ...first, ...added } : each));
  if (args.length < MAX_ARGUMENTS) return [...args, added];
  throw new TypeError('The third argument of new Redis() must be an options object.');
}

function serverConnector(servers: Servers): ConnectorClass {
  return lazyConnector((options) => {
    const { sentinels, name } = options;
    const address = sentinels && name ? { host: name } : toAddress(options);
    prepare(() => servers.at(address), options);
    return servers.connect(address, sentinels ? sentinelAddresses(options) : undefined);
  });
}

/** Returns a connector class that picks its server once the client's options are known. */
function lazyConnector(
  find: (options: Options & Place) => { readonly Connector: ConnectorClass },
): ConnectorClass {
  return function Connector(options: Options & Place): object {
    const { Connector: Found } = find(options);
    return new Found(options);
  } as unknown as ConnectorClass;
}

function prepare(engine: () => Engine, options: Options): void {
  if (options.notifyKeyspaceEvents)
    engine().call('CONFIG', 'SET', 'notify-keyspace-events', options.notifyKeyspaceEvents);
  if (options.data === undefined) return;
  fill(engine(), options.data, { db: options.db ?? 0, keyPrefix: options.keyPrefix ?? '' });
  // `client.duplicate()` reuses these options, and must not write the initial data again.
  delete (options as { data?: InitialData }).data;
}

/**
 * Overrides that clear the options which only make sense for the application's real servers, such as credentials and
 * TLS.
 */
const PRODUCTION_OPTIONS = {
  username: undefined,
  password: undefined,
  sentinelUsername: undefined,
  sentinelPassword: undefined,
  tls: undefined,
  sentinelTLS: undefined,
  natMap: undefined,
};

/**
 * Returns options that connect a Sentinel client to `servers.replicaSet`, or undefined if no replica set is reachable.
 */
function groupOptions(options: Options, servers: Servers): object | undefined {
  if (!options.sentinels || servers.replicaSet === undefined) return undefined;
  if (!servers.isReachable(sentinelAddresses(options))) return undefined;
  return { ...PRODUCTION_OPTIONS, ...servers.replicaSet.ioredis() };
}

const SENTINEL_PORT = 26_379;

function sentinelAddresses({ sentinels }: Options): readonly Address[] {
  return (sentinels ?? []).map(({ host, port }) => toAddress({ host, port: port || SENTINEL_PORT }));
}

/** Returns a subclass of `Cluster` that connects to `servers`. */
export function embedCluster(real: typeof ioredis.Cluster, servers: Servers): typeof ioredis.Cluster {
  return class Cluster extends real {
    readonly #startupNodes: ioredis.ClusterNode[];

    constructor(startupNodes: ioredis.ClusterNode[], options?: ioredis.ClusterOptions) {
      const own = clusterOptions(startupNodes as readonly Address[], servers);
      const redisOptions = { ...options?.redisOptions, ...own, tls: undefined };
      super(startupNodes, { dnsLookup: keepName, ...options, redisOptions });
      this.#startupNodes = startupNodes;
      keepSubscriberInProcess(this, own.Connector);
    }

    override duplicate(
      startupNodes: ioredis.ClusterNode[] = [],
      options: ioredis.ClusterOptions = {},
    ): ioredis.Cluster {
      const nodes = startupNodes.length > 0 ? startupNodes : this.#startupNodes;
      return new Cluster(nodes, { ...this.options, ...options });
    }
  };
}

/**
 * Returns options that connect a cluster client to `servers.cluster`, with that cluster's credentials in place of the
 * client's. If no cluster was started, they connect it to an emulated single node.
 */
function clusterOptions(
  addresses: readonly Address[],
  servers: Servers,
): { readonly Connector: ConnectorClass } {
  if (servers.cluster === undefined)
    return { Connector: lazyConnector((place) => servers.connectToCluster(addresses, place)) };
  const [, { redisOptions }] = servers.cluster.ioredis();
  const Connector = ioredisConnector((address) => {
    const node = servers.findClusterNode(addresses, address);
    return node && new redisOptions.Connector(node);
  }) as ConnectorClass;
  const credentials = { username: undefined, password: undefined };
  return { ...credentials, ...redisOptions, Connector };
}

const keepName: ioredis.DNSLookupFunction = (name, done) => done(null, name);

/**
 * An ioredis cluster creates its subscriber connection without `redisOptions`, so replace that connection's connector
 * whenever it is assigned.
 */
function keepSubscriberInProcess(cluster: object, Connector: ConnectorClass): void {
  const { subscriber: owner } = cluster as { subscriber: { subscriber: unknown } };
  let current = owner.subscriber;
  Object.defineProperty(owner, 'subscriber', {
    get: () => current,
    set: (client: { connector: object; options: object } | null) => {
      if (client) client.connector = new Connector(client.options);
      current = client;
    },
  });
}
