/**
 * Creates real ioredis or node-redis clients inside a simulated process, with default options apart from the addresses.
 * As in production, they connect to a single server, through sentinels, or to a cluster.
 */

import type { ModuleGraph } from '../../simulation/module-graph.ts';
import type { Topology } from '../instance/deployment.ts';
import { CLUSTER_PORTS, MASTER_NAME, SENTINEL_PORTS } from '../instance/server-group.ts';
import { PORT } from '../instance/single-server.ts';

/** The name or npm alias of a Redis client package. */
export type ClientName = 'ioredis' | 'ioredis6' | 'redis';

/** The clients of one process, one for each instance. */
export interface OpenClients {
  readonly clients: readonly unknown[];
  /** Whether a client, or a duplicate of it, may have a timer that `close` doesn't stop. */
  hasOwnTimer(): boolean;
  close(): void;
}

type AddErrorListener = (event: 'error', listener: () => void) => unknown;

interface Ioredis {
  readonly on: AddErrorListener;
  readonly status: string;
  disconnect(): void;
}
interface IoredisModule {
  readonly Redis: new (options: object) => Ioredis;
  readonly Cluster: new (nodes: readonly object[]) => Ioredis;
}

interface NodeRedis {
  readonly on: AddErrorListener;
  readonly isReady?: boolean;
  connect(): Promise<unknown>;
  /** Missing in node-redis 4, which has `disconnect` instead. */
  destroy?(): void;
  disconnect(): Promise<unknown>;
}
type NodeRedisModule = Readonly<
  Record<'createClient' | 'createSentinel' | 'createCluster', (options: object) => NodeRedis>
>;

type FactoryByTopology<Module, Client> = {
  readonly [Name in Topology]: (module: Module, host: string) => Client;
};

const toAddresses = (host: string, ports: readonly number[]) => ports.map((port) => ({ host, port }));

const IOREDIS_FACTORIES: FactoryByTopology<IoredisModule, Ioredis> = {
  single: ({ Redis }, host) => new Redis({ host, port: PORT }),
  sentinel: ({ Redis }, host) =>
    new Redis({ name: MASTER_NAME, sentinels: toAddresses(host, SENTINEL_PORTS) }),
  cluster: ({ Cluster }, host) => new Cluster(toAddresses(host, CLUSTER_PORTS)),
};

const NODE_REDIS_FACTORIES: FactoryByTopology<NodeRedisModule, NodeRedis> = {
  single: ({ createClient }, host) => createClient({ socket: { host, port: PORT } }),
  sentinel: ({ createSentinel }, host) =>
    createSentinel({ name: MASTER_NAME, sentinelRootNodes: toAddresses(host, SENTINEL_PORTS) }),
  cluster: ({ createCluster }, host) =>
    createCluster({ rootNodes: CLUSTER_PORTS.map((port) => ({ url: `redis://${host}:${port}` })) }),
};

interface ClientHandle {
  readonly client: unknown;
  hasOwnTimer(): boolean;
  close(): void;
}
type ClientOpener = (module: unknown, topology: Topology, host: string) => ClientHandle;

const openIoredis: ClientOpener = (module, topology, host) => {
  const client = IOREDIS_FACTORIES[topology](module as IoredisModule, host);
  // Without a listener, ioredis logs connection errors. They reach the callers as rejections anyway.
  client.on('error', () => {});
  const copies = trackDuplicates(client);
  return {
    client,
    // Version 5 waits two seconds for a socket to close, even if that has closed already.
    hasOwnTimer: () => copies.some(({ status }) => status !== 'ready'),
    close: () => client.disconnect(),
  };
};

const openNodeRedis: ClientOpener = (module, topology, host) => {
  const client = NODE_REDIS_FACTORIES[topology](module as NodeRedisModule, host);
  client.on('error', () => {});
  // node-redis reconnects automatically, and queues commands in the meantime.
  client.connect().catch(() => {});
  const copies = trackDuplicates(client);
  return {
    client,
    // Its sleep between two attempts to connect can't be cancelled.
    hasOwnTimer: () => copies.some(({ isReady }) => isReady === false),
    close: () => (client.destroy ? client.destroy() : void client.disconnect().catch(() => {})),
  };
};

/** Returns a list that contains the client, and later also the copies that a lock makes with `duplicate()`. */
function trackDuplicates<Client extends object>(client: Client, copies: Client[] = []): readonly Client[] {
  copies.push(client);
  const { duplicate } = client as { duplicate?: (...args: unknown[]) => Client };
  if (duplicate === undefined) return copies;
  Object.assign(client, {
    duplicate(...args: unknown[]) {
      const copy = duplicate.apply(this, args);
      trackDuplicates(copy, copies);
      return copy;
    },
  });
  return copies;
}

const CLIENT_OPENERS: { readonly [Name in ClientName]: ClientOpener } = {
  ioredis: openIoredis,
  ioredis6: openIoredis,
  redis: openNodeRedis,
};

/**
 * Creates a client for each host.
 * @param from the file from which the client's package is resolved
 */
export function openClients(
  name: ClientName,
  graph: ModuleGraph,
  {
    hosts,
    topology,
    from,
  }: {
    /** The address of each instance. */
    readonly hosts: readonly string[];
    readonly topology: Topology;
    readonly from: string;
  },
): OpenClients {
  const module = graph.require(name, from);
  const opened = hosts.map((host) => CLIENT_OPENERS[name](module, topology, host));
  return {
    clients: opened.map(({ client }) => client),
    hasOwnTimer: () => opened.some(({ hasOwnTimer }) => hasOwnTimer()),
    close: () => {
      for (const { close } of opened) close();
    },
  };
}
