/**
 * The ways of using a server, for the table of faults. Each target is a fresh server with the same methods for faults,
 * and one way to reach it. The targets on redis-server are the oracle: they must meet the same expectations.
 */
import { once } from 'node:events';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { onTestFinished } from 'vitest';
import {
  Cluster,
  Engine,
  type FailoverOptions,
  type ManualClock,
  ReplicaSet,
} from '../../../../src/index.ts';
import { Redis as RedirectedRedis, servers } from '../../../../src/ioredis.ts';
import { createClient as createRedirectedClient } from '../../../../src/redis.ts';
import type { LockClient } from '../../../../src/redlock.ts';
import { defineScript, type ScriptClient } from '../../../../src/scripts.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';
import { until } from '../../../support/until.ts';

export interface FaultyServer {
  kill(): Promise<void>;
  /** With `earlier`, it restarts with the data of the last `checkpoint`. */
  restart(memory: 'kept' | 'lost' | 'earlier'): Promise<void>;
  /** Promotes a replica that has the data of the last `checkpoint`. */
  failover(): Promise<void>;
  checkpoint(): Promise<void>;
  stall(): void;
  resume(): void;
}

export interface Target {
  readonly server: FaultyServer;
  /** Runs a command in the target's way. It fails at once while the server is down. */
  send(...request: string[]): Promise<unknown>;
  /** What to pass to a `Redlock`. */
  readonly lockClient: LockClient;
  /** Opens another connection, if the target has connections. */
  readonly connect?: () => Promise<Pick<Target, 'send'> & { destroy(): void }>;
}

export interface Way {
  readonly name: string;
  readonly hasConnections: boolean;
  readonly isAvailable: boolean;
  start(): Promise<Target>;
}

type Client = Pick<Target, 'send' | 'lockClient'> & { destroy(): void };

const IOREDIS_OPTIONS = {
  retryStrategy: () => 5,
  enableOfflineQueue: false,
  maxRetriesPerRequest: 0,
  autoResendUnfulfilledCommands: false,
  autoResubscribe: false,
};

async function openIoredis(redis: Redis): Promise<Client> {
  redis.on('error', () => {});
  await once(redis, 'ready');
  return {
    send: (name = '', ...args) => redis.call(name, ...args),
    lockClient: redis,
    destroy: () => redis.disconnect(),
  };
}

async function openNodeRedis(create: typeof createClient, url: string): Promise<Client> {
  const client = create({ url, disableOfflineQueue: true, socket: { reconnectStrategy: () => 5 } });
  await client.on('error', () => {}).connect();
  return {
    send: (...request) => client.sendCommand(request),
    lockClient: client,
    destroy: () => void (client.isOpen && client.destroy()),
  };
}

async function withClients(server: FaultyServer, open: () => Promise<Client>): Promise<Target> {
  const connect = async (): Promise<Client> => {
    const client = await open();
    onTestFinished(client.destroy);
    return client;
  };
  return { server, ...(await connect()), connect };
}

type Faults = Pick<Engine, 'kill' | 'restart' | 'failover' | 'stall' | 'resume'>;

function embeddedServer(engine: Engine, faults: Faults = engine): FaultyServer {
  let earlier = engine.snapshot();
  return {
    kill: () => faults.kill(),
    restart: (memory) => faults.restart({ memory: memory === 'earlier' ? earlier : memory }),
    failover: () => faults.failover({ loseLastMs: Number.POSITIVE_INFINITY }),
    async checkpoint() {
      earlier = engine.snapshot();
      engine.call('WAIT', 1, 0);
    },
    stall: () => faults.stall(),
    resume: () => faults.resume(),
  };
}

function newEngine(): Engine {
  const engine = new Engine({ replica: true });
  onTestFinished(() => engine.close());
  return engine;
}

/** The groups of servers. Each starts a master and a replica, which doesn't take over during a test unless it is told to. */
export const GROUPS = [
  {
    name: 'Cluster',
    async start(options: { clock?: ManualClock } = {}) {
      const group = await Cluster.start({ masters: 1, replicas: 1, nodeTimeoutMs: 600_000, ...options });
      onTestFinished(() => group.close());
      const node = group.nodes[0]!;
      return { group, node, failover: (fault: FailoverOptions) => group.failover(node, fault) };
    },
  },
  {
    name: 'ReplicaSet',
    async start(options: { clock?: ManualClock } = {}) {
      const group = await ReplicaSet.start({ replicas: 1, sentinels: 1, downAfterMs: 600_000, ...options });
      onTestFinished(() => group.close());
      return { group, node: group.master, failover: async (fault: FailoverOptions) => group.failover(fault) };
    },
  },
] as const;

let redirectedCount = 0;

function redirectedServer(): { server: FaultyServer; url: string } {
  const url = `redis://faulty-${++redirectedCount}:6379`;
  servers.configure({ replica: true });
  onTestFinished(() => servers.configure({}));
  const server = embeddedServer(servers.at(url), {
    kill: () => servers.kill(url),
    restart: (options) => servers.restart(url, options),
    failover: (options) => servers.failover(url, options),
    stall: () => servers.stall(url),
    resume: () => servers.resume(url),
  });
  return { server, url };
}

async function realServer(): Promise<{ server: FaultyServer; port: number }> {
  const master = await RedisProcess.start(['--appendonly', 'yes', '--repl-diskless-sync-delay', '0']);
  let replica: RedisProcess | undefined;
  onTestFinished(async () => void (await Promise.all([master.stop(), replica?.stop()])));
  const server: FaultyServer = {
    kill: () => master.kill(),
    restart: (memory) =>
      memory === 'lost'
        ? master.restartEmpty()
        : master.restart(memory === 'kept' ? [] : ['--appendonly', 'no']),
    async checkpoint() {
      await master.call('SAVE');
      const next = (replica = await RedisProcess.start(['--replicaof', '127.0.0.1', String(master.port)]));
      await until('a full sync', async () => (await next.call('INFO')).includes('master_link_status:up'));
      await next.call('REPLICAOF', 'NO', 'ONE');
    },
    async failover() {
      await master.kill();
      await master.moveFrom(replica?.port ?? 0);
    },
    stall: () => master.stall(),
    resume: () => master.resume(),
  };
  return { server, port: master.port };
}

const runCommand = defineScript<string[]>({
  name: 'run',
  source: 'return redis.call(unpack(ARGV))',
  keys: 0,
});

function onEngine(name: string, createSend: (engine: Engine) => Target['send']): Way {
  const start = async (): Promise<Target> => {
    const engine = newEngine();
    return { server: embeddedServer(engine), send: createSend(engine), lockClient: engine };
  };
  return { name, hasConnections: false, isAvailable: true, start };
}

/** Scripts may not call SCRIPT, so that is asked directly. */
function throughScript(
  engine: Engine,
  run: (engine: ScriptClient, ...request: string[]) => Promise<unknown>,
) {
  return async (name = '', ...args: string[]) =>
    name === 'SCRIPT' ? engine.call(name, ...args) : run(engine, name, ...args);
}

const withConnections = (name: string, start: Way['start'], isAvailable = true): Way => ({
  name,
  hasConnections: true,
  isAvailable,
  start,
});

export const ENGINE_CALL = onEngine(
  'engine.call',
  (engine) =>
    async (name = '', ...args) =>
      engine.call(name, ...args),
);

export const WAYS: readonly Way[] = [
  ENGINE_CALL,
  onEngine('a typed script', (engine) => throughScript(engine, runCommand)),
  onEngine('a typed script that returns Buffers', (engine) =>
    throughScript(engine, async (...call) => (await runCommand.buffer(...call))?.toString() ?? null),
  ),
  onEngine('engine.evalAsync', (engine) =>
    throughScript(engine, (_, ...request) => engine.evalAsync(runCommand.source, [], request)),
  ),
  withConnections('engine.ioredis()', () => {
    const engine = newEngine();
    return withClients(embeddedServer(engine), () =>
      openIoredis(new Redis({ ...engine.ioredis(), ...IOREDIS_OPTIONS })),
    );
  }),
  withConnections('ioredis on a port', async () => {
    const engine = newEngine();
    const { url } = await engine.listen();
    return withClients(embeddedServer(engine), () => openIoredis(new Redis(url, IOREDIS_OPTIONS)));
  }),
  withConnections('node-redis on a port', async () => {
    const engine = newEngine();
    const { url } = await engine.listen();
    return withClients(embeddedServer(engine), () => openNodeRedis(createClient, url));
  }),
  withConnections('redirected ioredis', () => {
    const { server, url } = redirectedServer();
    return withClients(server, () => openIoredis(new RedirectedRedis(url, IOREDIS_OPTIONS)));
  }),
  withConnections('redirected node-redis', () => {
    const { server, url } = redirectedServer();
    return withClients(server, () => openNodeRedis(createRedirectedClient, url));
  }),
  withConnections(
    'ioredis on redis-server',
    async () => {
      const { server, port } = await realServer();
      return withClients(server, () => openIoredis(new Redis(port, '127.0.0.1', IOREDIS_OPTIONS)));
    },
    oracleAvailable,
  ),
];
