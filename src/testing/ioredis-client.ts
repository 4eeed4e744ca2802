/**
 * ioredis without a server: the user's own classes, with connections inside the process. Options, events, pipelines
 * and scripts are those of ioredis; only the connection is replaced.
 */
import type * as ioredis from 'ioredis';
import type { Engine } from '../engine/engine.ts';
import type { Address } from './address.ts';
import { fill, type InitialData } from './initial-data.ts';
import { clientClassOf } from './installed-client.ts';
import type { Servers } from './servers.ts';

/** Options in addition to those of ioredis. */
export interface ExtraOptions {
  /** Initial data: strings and numbers, lists, Sets, and objects for hashes. */
  readonly data?: InitialData;
  /** The keyspace events that the server publishes, as in `CONFIG SET notify-keyspace-events`. */
  readonly notifyKeyspaceEvents?: string;
}

type Options = ioredis.RedisOptions & ExtraOptions;
type Place = { readonly host: string; readonly port: number };

/** The replacement for the module `ioredis`. */
export interface EmbeddedIoredis {
  readonly Redis: typeof ioredis.Redis & (new (options: Options) => ioredis.Redis);
  readonly Cluster: typeof ioredis.Cluster;
}

/**
 * Connects the classes of an installed ioredis to `servers`. `Redis` is a proxy of the real class, so that
 * `instanceof` works for all clients. It is also the module itself, as in ioredis: it has the properties
 * `Redis.Cluster`, `Redis.default` and those in `own`. What is connected already, and has `servers`, stays as it is.
 */
export function embedIoredis(real: typeof ioredis, servers: Servers, own: object = {}): EmbeddedIoredis {
  if ('servers' in real) return real;
  const Connector = connectorOf((options) => {
    const address = addressOf(options);
    prepare(() => servers.at(address), options);
    return servers.connect(address);
  });
  const Cluster = embedCluster(real.Cluster, servers);
  const properties: Record<string | symbol, unknown> = { ...own, Cluster };
  const Redis = new Proxy(clientClassOf(real), {
    construct: (target, given, newTarget) =>
      Reflect.construct(
        target,
        withGroup(given, servers) ?? withOptions(given, { Connector }),
        newTarget,
      ) as object,
    get: (target, name) => (Object.hasOwn(properties, name) ? properties[name] : Reflect.get(target, name)),
    has: (target, name) => Object.hasOwn(properties, name) || Reflect.has(target, name),
  });
  properties.Redis = Redis;
  properties.default = Redis;
  properties.createClient = (...given: unknown[]): unknown => Reflect.construct(Redis, given);
  return { Redis, Cluster };
}

/** A `Cluster` that connects to `servers`. */
function embedCluster(real: typeof ioredis.Cluster, servers: Servers): typeof ioredis.Cluster {
  return class Cluster extends real {
    readonly #startupNodes: ioredis.ClusterNode[];

    constructor(startupNodes: ioredis.ClusterNode[], options: ioredis.ClusterOptions = {}) {
      const target = targetOf(servers, startupNodes);
      const redisOptions = { ...options.redisOptions, ...target.redisOptions, tls: undefined };
      super(target.startupNodes, { dnsLookup: keepName, ...options, redisOptions });
      this.#startupNodes = startupNodes;
      keepSubscriberInProcess(this, target.redisOptions.Connector);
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

type ConnectorClass = new (options: object) => object;

/** Where a client of a cluster connects. */
interface ClusterTarget {
  readonly startupNodes: ioredis.ClusterNode[];
  readonly redisOptions: { readonly Connector: NonNullable<ioredis.RedisOptions['Connector']> };
}

/** The cluster that the test has started, without the credentials meant for another one; otherwise a single node. */
function targetOf(servers: Servers, startupNodes: ioredis.ClusterNode[]): ClusterTarget {
  if (servers.cluster === undefined) {
    const addresses = startupNodes as readonly Address[];
    return {
      startupNodes,
      redisOptions: { Connector: connectorOf((place) => servers.connectToCluster(addresses, place)) },
    };
  }
  const [nodes, { redisOptions }] = servers.cluster.ioredis();
  const credentials = { username: undefined, password: undefined };
  return { startupNodes: [...nodes], redisOptions: { ...credentials, ...redisOptions } };
}

/** A connector that selects its server when the client's options are known. */
function connectorOf(find: (options: Options & Place) => { readonly Connector: ConnectorClass }) {
  return function Connector(options: Options & Place): object {
    const { Connector: Found } = find(options);
    return new Found(options);
  } as unknown as NonNullable<ioredis.RedisOptions['Connector']>;
}

/**
 * Adds options. ioredis accepts up to three arguments, and if several are objects, the first that has an option
 * counts.
 */
function withOptions(given: readonly unknown[], options: object): unknown[] {
  const at = given.findIndex((each) => typeof each === 'object' && each !== null);
  if (at < 0) return [...given, options];
  return given.map((each, index) => (index === at ? { ...options, ...(each as object) } : each));
}

/** For a client that asks sentinels: its arguments, leading to the group that the test has started, if there is one. */
function withGroup(given: readonly unknown[], { replicaSet }: Servers): unknown[] | undefined {
  const asksSentinels = (each: unknown) => Boolean((each as ioredis.RedisOptions | null)?.sentinels);
  if (replicaSet === undefined || !given.some(asksSentinels)) return undefined;
  return given.map((each) =>
    asksSentinels(each) ? { ...(each as object), ...ELSEWHERE, ...replicaSet.ioredis() } : each,
  );
}

/** Options that belong to the servers that the code under test has in production. */
const ELSEWHERE = {
  username: undefined,
  password: undefined,
  sentinelUsername: undefined,
  sentinelPassword: undefined,
  tls: undefined,
  sentinelTLS: undefined,
  natMap: undefined,
};

function addressOf({ path, host, port, sentinels, name }: ioredis.RedisOptions): Address {
  if (path) return path;
  if (sentinels && name) return { host: name };
  return { ...(host && { host }), ...(port && { port }) };
}

function prepare(engine: () => Engine, options: Options): void {
  if (options.notifyKeyspaceEvents)
    engine().call('CONFIG', 'SET', 'notify-keyspace-events', options.notifyKeyspaceEvents);
  if (options.data === undefined) return;
  fill(engine(), options.data, { db: options.db ?? 0, keyPrefix: options.keyPrefix ?? '' });
  // A duplicate gets the same options, and must not write the initial data again.
  delete (options as { data?: InitialData }).data;
}

const keepName: ioredis.DNSLookupFunction = (name, done) => done(null, name);

/** A cluster creates its client for subscriptions without the given options. */
function keepSubscriberInProcess(cluster: object, Connector: ConnectorClass): void {
  const { subscriber: owner } = cluster as { subscriber: { subscriber: unknown } };
  let current = owner.subscriber;
  Object.defineProperty(owner, 'subscriber', {
    get: () => current,
    set: (client: { connector: object; options: object } | null) => {
      if (client !== null) client.connector = new Connector(client.options);
      current = client;
    },
  });
}
