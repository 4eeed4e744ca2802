/**
 * Hooks for ioredis 4 to 6 and iovalkey. The classes, options, events, pipelines and scripts are the user's own; only
 * the connector is replaced.
 */
import type { EventEmitter } from 'node:events';
import net from 'node:net';
import tls from 'node:tls';
import type * as ioredis from 'ioredis';
import { recordScriptCalls } from '../../../base/debug/script-caller.ts';
import { createIoredisConnector } from '../../../embedded/topology/ioredis-connector.ts';
import { type Address, toAddress } from '../base/address.ts';
import { clientClassOf } from '../base/installed-client.ts';
import { expectMembers, findPrototype, type LoadedModule, type RedisLibrary } from '../base/library.ts';
import { includesOwnServer, routeToOwnServer } from '../base/own-server-route.ts';
import type { Patches } from '../base/patches.ts';
import type { AddressRouter, ClientControl, CommandRouter, FindRouter } from '../base/router.ts';

const SUPPORTED_VERSIONS = 'ioredis 4 to 6, and iovalkey 0.2 to 0.4';

export const IOREDIS: RedisLibrary = {
  packages: ['ioredis', 'iovalkey'],
  isConnectFrame: (file) =>
    /\/ioredis\/(built|lib)\/connectors\/connector\.js$/.test(file) || // ioredis 3 and earlier
    /\/built\/(connectors\/(StandaloneConnector|SentinelConnector\/index)|cluster\/index)\.js$/.test(file),
  modules: [
    // ioredis 4 defines the `Redis` class in the second file.
    ...['built/Redis.js', 'built/redis/index.js'].map((file) => ({
      file,
      redirect: redirectClients,
      intercept: interceptCommands,
    })),
    // The first releases of ioredis 4 export the class itself. They have no `Connector`, so the socket hook redirects them.
    {
      file: 'built/redis.js',
      intercept: (module, ...rest) =>
        interceptCommands({ ...module, exports: { default: module.exports } }, ...rest),
    },
    {
      file: 'built/cluster/index.js',
      redirect(exported, findRouter) {
        exported.default = createRoutedCluster(exported.default as typeof ioredis.Cluster, (seeds) => {
          const router = findRouter();
          return router && !includesOwnServer(seeds, router) ? router : undefined;
        });
      },
    },
  ],
};

type Options = ioredis.RedisOptions;
type HostAndPort = { readonly host: string; readonly port: number };
type ConnectorClass = NonNullable<ioredis.RedisOptions['Connector']>;

/** The replacement for the module `ioredis`. */
export interface RoutedIoredis {
  readonly Redis: typeof ioredis.Redis & (new <Given extends Options>(options: Given) => ioredis.Redis);
  readonly Cluster: typeof ioredis.Cluster;
}

const toArgumentList = ({ name, args }: IoredisCommand): readonly unknown[] => [name, ...args];

/** The ioredis constructor ignores any arguments after the third. */
const MAX_CONSTRUCTOR_ARGUMENTS = 3;

/**
 * Returns classes that connect to the router's servers, and leaves the real ones unchanged. `Redis` is a proxy of the real class,
 * so `instanceof` works for all clients. As in ioredis, the class doubles as the module object, so it also has
 * `Cluster`, `default` and the properties in `own`.
 */
export function createRoutedIoredis(
  real: typeof ioredis,
  router: AddressRouter,
  own: object = {},
): RoutedIoredis {
  recordScriptCalls(clientClassOf(real).prototype, 'sendCommand', toArgumentList);
  const Cluster = createRoutedCluster(real.Cluster, () => router);
  const properties: Record<string | symbol, unknown> = { ...own, Cluster };
  const Redis = new Proxy(clientClassOf(real), {
    construct: (target, given, newTarget) =>
      Reflect.construct(target, routeConstructorArguments(given, router), newTarget),
    get: (target, name) => (Object.hasOwn(properties, name) ? properties[name] : Reflect.get(target, name)),
    has: (target, name) => Object.hasOwn(properties, name) || Reflect.has(target, name),
  });
  properties.Redis = Redis;
  properties.default = Redis;
  properties.createClient = (...given: unknown[]): unknown => Reflect.construct(Redis, given);
  return { Redis, Cluster };
}

/** Makes every client of the real class connect to the router's servers, whichever form of the constructor creates it. */
function redirectClients(exported: { default: object }, findRouter: FindRouter): void {
  const prototype = expectMembers(SUPPORTED_VERSIONS, findPrototype(exported, 'default'), [
    'parseOptions',
  ]) as {
    options: Options;
    parseOptions(...args: unknown[]): void;
  };
  recordScriptCalls(prototype, 'sendCommand', toArgumentList);
  const { parseOptions } = prototype;
  prototype.parseOptions = function (...args) {
    parseOptions.apply(this, args);
    const { options } = this;
    const router = findRouter();
    if (
      router === undefined ||
      options.Connector ||
      (options.sentinels
        ? includesOwnServer(sentinelAddresses(options), router)
        : router.isReal(toAddress(options)))
    )
      return;
    const group = buildReplicaSetOptions(options, router);
    if (group !== undefined) Object.assign(options, group);
    // Make `Connector` non-enumerable, so that tests can still compare `client.options` with the options they passed.
    else
      Object.defineProperty(options, 'Connector', {
        value: createServerConnector(router),
        enumerable: false,
        writable: true,
        configurable: true,
      });
  };
}

/** ioredis takes up to three arguments in any order and skips empty ones. The first that sets an option wins. */
function routeConstructorArguments(given: readonly unknown[], router: AddressRouter): readonly unknown[] {
  const args = given
    .slice(0, MAX_CONSTRUCTOR_ARGUMENTS)
    .filter((each) => each !== undefined && each !== null);
  const objects = args.filter((each): each is Options => typeof each === 'object');
  const options: Options = Object.assign({}, ...[...objects].reverse());
  const added = buildReplicaSetOptions(options, router) ?? {
    Connector: options.Connector ?? createServerConnector(router),
  };
  const [first] = objects;
  if (first !== undefined) return args.map((each) => (each === first ? { ...first, ...added } : each));
  if (args.length < MAX_CONSTRUCTOR_ARGUMENTS) return [...args, added];
  throw new TypeError('The third argument of new Redis() must be an options object.');
}

function createServerConnector(router: AddressRouter): ConnectorClass {
  return createLazyConnector((options) => {
    const { sentinels, name } = options;
    const address = sentinels && name ? { host: name } : toAddress(options);
    router.applyMockOptions(address, options);
    if (sentinels) return router.connect(address, sentinelAddresses(options));
    return { Connector: preferOwnServer(router.connect(address).Connector, options, router) };
  });
}

/** Extends a connector to check on each attempt whether the tests' own server listens at the client's address. */
function preferOwnServer(
  Embedded: new (options: unknown) => Connector,
  options: Options & HostAndPort,
  router: AddressRouter,
): ConnectorClass {
  return class extends Embedded {
    override connect(): Promise<unknown> {
      const { host, port, path } = options;
      const place = path ? { path } : { host, port };
      const overrides = routeToOwnServer(place, router);
      if (overrides === undefined) return super.connect();
      const connect = (options.tls ? tls.connect : net.connect) as (options: object) => net.Socket;
      // `disconnect` ends this stream. ioredis adds its own error listener later.
      this.stream = connect({ ...place, ...(options.tls as object), ...overrides }).on('error', ignore);
      return Promise.resolve(this.stream);
    }
  } as unknown as ConnectorClass;
}

/** Returns a connector class that picks its server once the client's options are known. */
function createLazyConnector(
  find: (options: Options & HostAndPort) => { readonly Connector: ConnectorClass },
): ConnectorClass {
  return function Connector(options: Options & HostAndPort): object {
    const { Connector: Found } = find(options);
    // ioredis's own connectors have this property, and some tests read it.
    return Object.assign(new Found(options), { options });
  } as unknown as ConnectorClass;
}

/**
 * Overrides that clear the options which only make sense for the application's real servers, such as credentials and
 * TLS.
 */
const CLEARED_PRODUCTION_OPTIONS = {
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
function buildReplicaSetOptions(options: Options, router: AddressRouter): object | undefined {
  if (!options.sentinels || router.replicaSet === undefined) return undefined;
  if (!router.isReachable(sentinelAddresses(options))) return undefined;
  return { ...CLEARED_PRODUCTION_OPTIONS, ...router.replicaSet.ioredis() };
}

const SENTINEL_PORT = 26_379;

function sentinelAddresses({ sentinels }: Options): readonly Address[] {
  return (sentinels ?? []).map(({ host, port }) => toAddress({ host, port: port || SENTINEL_PORT }));
}

type UntypedCluster = new (
  startupNodes: ioredis.ClusterNode[],
  options?: ioredis.ClusterOptions,
) => Pick<ioredis.Cluster, 'options'> & {
  duplicate(
    startupNodes: ioredis.ClusterNode[],
    options: ioredis.ClusterOptions,
  ): Pick<ioredis.Cluster, 'options'>;
};

/** Returns a subclass of `Cluster` that connects to the router's servers. */
function createRoutedCluster(
  real: typeof ioredis.Cluster,
  findRouter: (seeds: readonly Address[]) => AddressRouter | undefined,
): typeof ioredis.Cluster {
  // ioredis 6 makes the class generic in its reply types, which a subclass doesn't change.
  const Base = real as unknown as UntypedCluster;
  return class Cluster extends Base {
    readonly #startupNodes: ioredis.ClusterNode[];

    constructor(startupNodes: ioredis.ClusterNode[], options?: ioredis.ClusterOptions) {
      const seeds = startupNodes as readonly Address[];
      const router = findRouter(seeds);
      const own = router && buildClusterOptions(seeds, router);
      const redisOptions = { ...options?.redisOptions, ...own, tls: undefined };
      super(startupNodes, own ? { dnsLookup: skipDnsLookup, ...options, redisOptions } : options);
      this.#startupNodes = startupNodes;
      if (own) keepSubscriberInProcess(this, own.Connector);
    }

    override duplicate(
      startupNodes: ioredis.ClusterNode[] = [],
      options: ioredis.ClusterOptions = {},
    ): Cluster {
      const nodes = startupNodes.length > 0 ? startupNodes : this.#startupNodes;
      // Versions differ in how they merge `redisOptions`, so let the installed one do that, in a copy that stays offline.
      const merged = super.duplicate(nodes, { ...options, lazyConnect: true }).options;
      return new Cluster(nodes, {
        ...merged,
        lazyConnect: options.lazyConnect ?? this.options.lazyConnect ?? false,
      });
    }
  } as unknown as typeof ioredis.Cluster;
}

/**
 * Returns options that connect a cluster client to `servers.cluster`, with that cluster's credentials in place of the
 * client's. If no cluster was started, they connect it to an emulated single node.
 */
function buildClusterOptions(
  addresses: readonly Address[],
  router: AddressRouter,
): { readonly Connector: ConnectorClass } {
  if (router.cluster === undefined)
    return { Connector: createLazyConnector((place) => router.connectToCluster(addresses, place)) };
  const [, { redisOptions }] = router.cluster.ioredis();
  const Connector = createIoredisConnector((address) => {
    const node = router.findClusterNode(addresses, address);
    return node && new redisOptions.Connector(node);
  }) as ConnectorClass;
  const credentials = { username: undefined, password: undefined };
  return { ...credentials, ...redisOptions, Connector };
}

const skipDnsLookup: ioredis.DNSLookupFunction = (name, done) => done(null, name);

/**
 * An ioredis cluster creates its subscriber connection without `redisOptions`, so replace that connection's connector
 * whenever it is assigned.
 */
function keepSubscriberInProcess(cluster: object, Connector: ConnectorClass): void {
  const owner = expectMembers(
    SUPPORTED_VERSIONS,
    (cluster as { subscriber?: { subscriber: unknown } }).subscriber,
    ['subscriber'],
  );
  let current = owner.subscriber;
  Object.defineProperty(owner, 'subscriber', {
    get: () => current,
    set: (client: { connector: object; options: object } | null) => {
      if (client) client.connector = new Connector(client.options);
      current = client;
    },
  });
}

type Stream = EventEmitter & { destroy(): void };

const ignore = (): void => {};

/** Holds each command in `sendCommand`, before it is queued on the connection. */
function interceptCommands({ exports }: LoadedModule, router: CommandRouter, patches: Patches): void {
  const prototype = expectMembers(SUPPORTED_VERSIONS, findPrototype(exports, 'default'), [
    'connect',
    'sendCommand',
  ]);
  const connector = (client: Ioredis) => wrapConnector(client.connector, router, state);
  const state = { isActive: true };
  patches.onUndo(() => Object.assign(state, { isActive: false }));
  patches.wrap(
    prototype,
    'connect',
    (connect) =>
      function (this: Ioredis, ...args: unknown[]) {
        router.onConnect(this);
        this.connector = connector(this);
        // ioredis 4 starts an interval that clears its script cache.
        return router.runHousekeeping(() => connect.apply(this, args));
      },
  );
  patches.wrap(
    prototype,
    'sendCommand',
    (sendCommand) =>
      function (this: Ioredis, command: IoredisCommand, stream: unknown) {
        if (router.isTracing)
          for (const [name, { sha }] of Object.entries(this.scriptsSet ?? {}))
            router.nameScript(sha, name.replace(/:[\d.]+$/, ''));
        // With `lazyConnect`, the first command connects.
        if (this.status === 'wait') this.connect().catch(ignore);
        const isHeld = router.intercept(createIoredisControl(this), {
          name: command.name,
          argv: () => [command.name, ...command.args],
          // Don't pass the pipeline's stream, which would buffer each command until the last one is sent.
          send: (defer) => {
            const { resolve, reject } = command;
            if (defer !== undefined) {
              command.resolve = (reply) => defer(() => resolve(reply));
              command.reject = (error) => defer(() => reject(error));
            }
            sendCommand.call(this, command);
          },
        });
        if (!isHeld) return sendCommand.call(this, command, stream);
        // Turn off auto-pipelining: while one automatic pipeline is held, ioredis would send no other caller's
        // commands.
        if (this.options.enableAutoPipelining) {
          patches.assign(this.options, { enableAutoPipelining: false });
          router.onHookChange();
        }
        return command.promise;
      },
  );
}

interface Connector {
  readonly original?: Connector;
  stream?: unknown;
  check(info: unknown): boolean;
  connect(...args: unknown[]): Promise<unknown>;
  disconnect(): void;
}

interface Ioredis {
  status: string;
  connector: Connector;
  condition: unknown;
  prevCondition: unknown;
  reconnectTimeout: NodeJS.Timeout | null;
  readonly stream?: Stream;
  readonly options: { readonly enableAutoPipelining?: boolean };
  readonly scriptsSet?: Readonly<Record<string, { readonly sha: string }>>;
  connect(): Promise<void>;
}

interface IoredisCommand {
  readonly name: string;
  readonly args: readonly unknown[];
  readonly promise: Promise<unknown>;
  resolve(reply: unknown): void;
  reject(error: unknown): void;
}

/**
 * Wraps an ioredis connector so that it connects to the embedded server during the exploration, bypassing sentinels and
 * custom connectors. Afterwards it delegates to the original connector.
 */
function wrapConnector(current: Connector, router: CommandRouter, state: { isActive: boolean }): Connector {
  const original = current.original ?? current;
  let socket: { end(): void } | undefined;
  return {
    original,
    get stream() {
      return socket ?? original.stream;
    },
    check: (info) => socket !== undefined || original.check(info),
    connect: (...args) => {
      socket = state.isActive ? router.openSocket() : undefined;
      if (socket === undefined) return original.connect(...args);
      // The first releases of ioredis 4 pass a callback before the usual argument.
      const callback = args.length > 1 ? (args[0] as (error: null, stream: unknown) => void) : undefined;
      if (callback === undefined) return Promise.resolve(socket);
      return Promise.resolve(socket).then((opened) => callback(null, opened));
    },
    disconnect: () => (socket === undefined ? original.disconnect() : socket.end()),
  };
}

function createIoredisControl(client: Ioredis): ClientControl {
  return {
    client,
    isReady: () => client.status === 'ready',
    isClosed: () => client.status === 'end',
    reconnect: () => {
      if (client.reconnectTimeout) clearTimeout(client.reconnectTimeout);
      client.reconnectTimeout = null;
      // Setting `prevCondition` makes ioredis restore the selected database and subscriptions, as it does after a lost
      // connection.
      if (client.status === 'ready') client.prevCondition ??= client.condition;
      destroyStreamSilently(client.stream);
      client.status = 'reconnecting';
      client.connect().catch(ignore);
    },
    disconnectUntilNextCommand: () => {
      destroyStreamSilently(client.stream);
      client.status = 'wait';
    },
  };
}

function destroyStreamSilently(stream: Stream | undefined): void {
  for (const event of ['connect', 'secureConnect', 'data', 'timeout', 'error', 'close'])
    stream?.removeAllListeners(event);
  stream?.on('error', ignore).destroy();
}
