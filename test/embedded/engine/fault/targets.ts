/**
 * The ways of using a server, for the table of faults. Each target is a fresh server with the same methods for faults,
 * and one way to reach it. The targets on redis-server are the oracle: they must meet the same expectations.
 */
import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { onTestFinished } from 'vitest';
import { Cluster, Engine, type ManualClock, ReplicaSet } from '../../../../src/index.ts';
import { Redis as RedirectedRedis, servers } from '../../../../src/ioredis.ts';
import { createClient as createRedirectedClient } from '../../../../src/redis.ts';
import type { LockClient } from '../../../../src/redlock.ts';
import { defineScript, type ScriptClient } from '../../../../src/scripts.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { oracleAvailable, WRITE_AOF_BEFORE_REPLY } from '../../../support/redis/oracle.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';
import { TcpProxy } from '../../../support/redis/tcp-proxy.ts';
import { until } from '../../../support/until.ts';

export interface FaultyServer {
  kill(): Promise<void>;
  /** With `earlier`, it restarts with the data of the last `checkpoint`. */
  restart(memory: 'kept' | 'lost' | 'earlier'): Promise<void>;
  /** Promotes a replica that has the data of the last `checkpoint`. */
  failover(): Promise<void>;
  checkpoint(): Promise<void>;
  failOverAsPlanned(): Promise<void>;
  restartWithoutSettings(): Promise<void>;
  /** Restarts, and returns the function that lets it finish loading. */
  restartSlowly(): Promise<() => unknown>;
  /** Returns the function that breaks the half-open connections. */
  silenceConnections(): () => void;
  /** Loses the reply to the next such command, which must be the integer 1. */
  loseReply(options: { command: string }): void;
  stall(): void;
  resume(): void;
}

export interface Target {
  readonly server: FaultyServer;
  /** Runs a command in the target's way. It fails at once while the server is down. */
  send(...request: string[]): Promise<unknown>;
  /** What to pass to a `Redlock`. */
  readonly lockClient: LockClient;
  /** The codes of the client's `error` events so far, if the target has connections. */
  readonly errorCodes?: readonly unknown[];
  /** Opens a socket without a client library, if the target has one. */
  readonly openSocket?: () => Promise<Duplex>;
  /** Opens another connection, if the target has connections. */
  readonly connect?: () => Promise<Pick<Target, 'send'> & { destroy(): void }>;
}

export interface Way {
  readonly name: string;
  readonly hasConnections: boolean;
  readonly isAvailable: boolean;
  /** Set for a node, whose failover moves the master to another address. */
  readonly isNode?: boolean;
  /** Network faults need a proxy in front of redis-server. */
  start(options?: { readonly hasNetworkFaults: boolean }): Promise<Target>;
}

type Client = Pick<Target, 'send' | 'lockClient' | 'errorCodes' | 'openSocket'> & { destroy(): void };

const IOREDIS_OPTIONS = {
  retryStrategy: () => 5,
  enableOfflineQueue: false,
  maxRetriesPerRequest: 0,
  autoResendUnfulfilledCommands: false,
  autoResubscribe: false,
  enableReadyCheck: false,
};

async function openIoredis(redis: Redis): Promise<Client> {
  const errorCodes: unknown[] = [];
  redis.on('error', ({ code }: NodeJS.ErrnoException) => errorCodes.push(code));
  await once(redis, 'ready');
  return {
    send: (name = '', ...args) => redis.call(name, ...args),
    lockClient: redis,
    errorCodes,
    async openSocket() {
      const { connector } = redis.duplicate({ lazyConnect: true }) as unknown as {
        connector: { connect(): Promise<Duplex> };
      };
      const socket = await connector.connect();
      onTestFinished(() => void socket.destroy());
      await once(socket, 'connect');
      return socket.on('error', () => {}).resume();
    },
    destroy: () => redis.disconnect(),
  };
}

async function openNodeRedis(create: typeof createClient, url: string): Promise<Client> {
  const client = create({ url, disableOfflineQueue: true, socket: { reconnectStrategy: () => 5 } });
  const errorCodes: unknown[] = [];
  await client.on('error', ({ code }) => errorCodes.push(code)).connect();
  return {
    send: (...request) => client.sendCommand(request),
    lockClient: client,
    errorCodes,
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

type Faults = Pick<
  Engine,
  'kill' | 'restart' | 'failover' | 'stall' | 'resume' | 'silenceConnections' | 'loseReply'
>;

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
    failOverAsPlanned: () => faults.failover({ planned: true }),
    restartWithoutSettings: () => faults.restart({ settings: 'lost' }),
    async restartSlowly() {
      await faults.restart({ loadingMs: Number.POSITIVE_INFINITY });
      return () => faults.resume();
    },
    silenceConnections() {
      faults.silenceConnections();
      return () => faults.resume();
    },
    loseReply: (options) => faults.loseReply(options),
    stall: () => faults.stall(),
    resume: () => faults.resume(),
  };
}

function newEngine(): Engine {
  const engine = new Engine({ replica: true });
  onTestFinished(() => engine.close());
  return engine;
}

/** The groups of servers. Each starts a master and a replica, which doesn't take over during a test. */
export const GROUPS = [
  {
    name: 'Cluster',
    async start(options: { clock?: ManualClock } = {}) {
      const group = await Cluster.start({ masters: 1, replicas: 1, nodeTimeoutMs: 600_000, ...options });
      onTestFinished(() => group.close());
      return { group, node: group.nodes[0]! };
    },
  },
  {
    name: 'ReplicaSet',
    async start(options: { clock?: ManualClock } = {}) {
      const group = await ReplicaSet.start({ replicas: 1, sentinels: 1, downAfterMs: 600_000, ...options });
      onTestFinished(() => group.close());
      return { group, node: group.master };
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
    silenceConnections: () => servers.silenceConnections(url),
    loseReply: (options) => servers.loseReply(url, options),
    stall: () => servers.stall(url),
    resume: () => servers.resume(url),
  });
  return { server, url };
}

/** Makes loading take minutes, until the returned function is called. */
async function restartRealSlowly(master: RedisProcess): Promise<() => Promise<void>> {
  await master.call('CONFIG', 'SET', 'rdbcompression', 'no');
  await master.call('EVAL', "for i = 1, 5000 do redis.call('SETRANGE', 'filler' .. i, 1024, 'x') end", '0');
  await master.call('SAVE');
  await master.kill();
  const loaded = master.restart(
    '--appendonly no --key-load-delay 20000 --loading-process-events-interval-bytes 1024'.split(' '),
  );
  const finish = () => master.call('CONFIG', 'SET', 'key-load-delay', '0').then(() => loaded);
  onTestFinished(finish);
  return finish;
}

async function realServer(): Promise<{ server: FaultyServer; port: number; proxyPort: number }> {
  const master = await RedisProcess.start([
    '--appendonly',
    'yes',
    ...WRITE_AOF_BEFORE_REPLY,
    '--repl-diskless-sync-delay',
    '0',
  ]);
  const proxy = await TcpProxy.startForPort(master.port);
  let replica: RedisProcess | undefined;
  onTestFinished(async () => void (await Promise.all([master.stop(), replica?.stop(), proxy.close()])));
  const startReplica = async (): Promise<RedisProcess> => {
    const next = (replica = await RedisProcess.start(['--replicaof', '127.0.0.1', String(master.port)]));
    await until('a full sync', async () => (await next.call('INFO')).includes('master_link_status:up'));
    return next;
  };
  const server: FaultyServer = {
    kill: () => master.kill(),
    restart: (memory) =>
      memory === 'lost'
        ? master.restartEmpty()
        : master.restart(memory === 'kept' ? [] : ['--appendonly', 'no']),
    async checkpoint() {
      await master.call('SAVE');
      await (await startReplica()).call('REPLICAOF', 'NO', 'ONE');
    },
    async failOverAsPlanned() {
      const next = await startReplica();
      await until('FAILOVER', async () => (await master.call('FAILOVER')).startsWith('+OK'));
      await until('a demotion', async () => /link_status:up.*no-failover/s.test(await master.call('INFO')));
      await master.call('CONFIG', 'SET', 'port', String(await freePort()));
      await master.moveFrom(next.port);
    },
    restartWithoutSettings: () => master.restart(),
    restartSlowly: () => restartRealSlowly(master),
    silenceConnections() {
      proxy.blockTraffic();
      return () => proxy.dropConnections();
    },
    loseReply: () => proxy.dropReplyContaining(':1\r\n'),
    async failover() {
      await master.kill();
      await master.moveFrom(replica?.port ?? 0);
    },
    stall: () => master.stall(),
    resume: () => master.resume(),
  };
  return { server, port: master.port, proxyPort: proxy.port };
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

/** Scripts may not call SCRIPT, CONFIG or ACL, so those are sent directly. */
function throughScript(
  engine: Engine,
  run: (engine: ScriptClient, ...request: string[]) => Promise<unknown>,
) {
  return async (name = '', ...args: string[]) =>
    ['SCRIPT', 'CONFIG', 'ACL'].includes(name) ? engine.call(name, ...args) : run(engine, name, ...args);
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
  ...GROUPS.map(({ name, start }) => ({
    ...withConnections(`ioredis on a node of a ${name}`, async () => {
      const { node } = await start();
      return withClients(embeddedServer(node.engine), () =>
        openIoredis(new Redis(node.port, node.host, IOREDIS_OPTIONS)),
      );
    }),
    isNode: true,
  })),
  withConnections(
    'ioredis on redis-server',
    async (options) => {
      const { server, ...ports } = await realServer();
      const port = options?.hasNetworkFaults ? ports.proxyPort : ports.port;
      return withClients(server, () => openIoredis(new Redis(port, '127.0.0.1', IOREDIS_OPTIONS)));
    },
    oracleAvailable,
  ),
];
