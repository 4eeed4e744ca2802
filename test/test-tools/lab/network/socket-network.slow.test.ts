/** The socket level: unmodified Redis clients talk to embedded engines over simulated connections. */
import { fileURLToPath } from 'node:url';
import type { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';
import { Recorder } from '../../../../src/test-tools/lab/history/recorder.ts';
import { EnginePool } from '../../../../src/test-tools/lab/instance/engine-pool.ts';
import { Server } from '../../../../src/test-tools/lab/instance/server.ts';
import { PORT } from '../../../../src/test-tools/lab/instance/single-server.ts';
import { Link } from '../../../../src/test-tools/lab/network/link.ts';
import { addressOf, SocketNetwork } from '../../../../src/test-tools/lab/network/socket-network.ts';
import { createClocks, Machine } from '../../../../src/test-tools/lab/world/machine.ts';
import { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import { runTimeline } from '../../../../src/test-tools/lab/world/run-timeline.ts';
import { Timeline } from '../../../../src/test-tools/lab/world/timeline.ts';
import { type CompiledFiles, ModuleGraph } from '../../../../src/test-tools/simulation/module-graph.ts';

const here = fileURLToPath(import.meta.url);
const compiled: CompiledFiles = new Map();
const pool = new EnginePool();

/** Sets up one process and one instance, with 1 ms of latency between them. */
function setUp() {
  const chance = new SeededRandom(7);
  const timeline = new Timeline(chance.fork('ties'));
  const recorder = new Recorder(timeline, { recordsMessages: true });
  const clock = { wallUs: 1_700_000_000_000_000, monotonicUs: 0, driftPpm: 0 };
  const machine = (name: string) =>
    new Machine(timeline, name, { chance: chance.fork(name), clocks: createClocks(clock) });
  const client = machine('c1');
  const parseLockKey = (key: string, holder: string) => ({ resource: key, holder });
  const server = new Server(machine('i1'), {
    usesSocketClients: true,
    timeline,
    recorder,
    parseLockKey,
    plannedRecoveryCount: 9,
    pool,
  });
  const quality = { leastUs: 1_000, mostUs: 1_000, lossShare: 0, jitterShare: 1 };
  const link = new Link({ client, instance: server.machine }, quality, { recorder, chance });
  server.registerLink(link);
  const sender = () => ({ client: 'c1', op: 1 });
  const network = new SocketNetwork(client, [{ server, link }], { sender });
  const graph = new ModuleGraph(client, { compiledFiles: compiled, network });
  const thrown: unknown[] = [];
  timeline.onUncaughtError = (_, error) => void thrown.push(error);
  /** Runs a function on the simulated process's event loop. */
  const inTurn = (act: () => void) => void client.scheduleAfter(1, act);
  const wait = (ms: number) => runTimeline(timeline, { untilUs: timeline.nowUs + ms * 1000 });
  const nowMs = () => Math.round(timeline.nowUs / 1000);
  return { client, graph, inTurn, link, nowMs, recorder, server, thrown, timeline, wait };
}

type Fixture = ReturnType<typeof setUp>;

interface Commands {
  set(key: string, value: string): Promise<unknown>;
  get(key: string): Promise<unknown>;
  incr(key: string): Promise<unknown>;
}
type Start = (graph: ModuleGraph, clientEvents: string[]) => Commands;

const startIoredis =
  (name: string): Start =>
  (graph, clientEvents) => {
    const { Redis } = graph.require(name, here) as { Redis: new (options: object) => Redis };
    const redis = new Redis({ host: 'i1', port: PORT });
    redis.on('error', (error) => clientEvents.push(error.message));
    redis.on('ready', () => clientEvents.push('ready'));
    return redis;
  };

const startNodeRedis: Start = (graph, clientEvents) => {
  const { createClient } = graph.require('redis', here) as typeof import('redis');
  const redis = createClient({ socket: { host: 'i1', port: PORT } });
  redis.on('error', (error: Error) => clientEvents.push(error.message));
  redis.on('ready', () => clientEvents.push('ready'));
  redis.connect().catch((error: Error) => clientEvents.push(error.message));
  return redis as unknown as Commands;
};

/** Each client's connect timeout, and how many times a write runs if its reply is lost (ioredis resends it). */
const CLIENTS = [
  { name: 'ioredis 5', start: startIoredis('ioredis5'), timeoutMs: 10_000, writes: 2 },
  { name: 'ioredis 6', start: startIoredis('ioredis'), timeoutMs: 10_000, writes: 2 },
  { name: 'node-redis', start: startNodeRedis, timeoutMs: 5_000, writes: 1 },
];

/** Starts a client and lets it connect. */
async function connected(start: Start): Promise<Fixture & { redis: Commands; said: string[] }> {
  const world = setUp();
  const clientEvents: string[] = [];
  let redis: Commands | undefined;
  world.inTurn(() => {
    redis = start(world.graph, clientEvents);
  });
  await world.wait(100);
  return { ...world, said: clientEvents, redis: redis as Commands };
}

describe.each(CLIENTS)('an unmodified $name client on simulated sockets', ({ start, timeoutMs, writes }) => {
  it('connects, writes and reads with the latency of the link', async () => {
    const { redis, said: clientEvents, inTurn, nowMs, wait, thrown } = await connected(start);
    expect(clientEvents).toEqual(['ready']);
    const beganAtMs = nowMs();
    const seen: unknown[] = [];
    inTurn(() => {
      void redis
        .set('k', 'v')
        .then(() => redis.get('k'))
        .then((value) => seen.push(value, nowMs() - beganAtMs));
    });
    await wait(100);
    expect(seen).toEqual(['v', 4]);
    expect(thrown).toEqual([]);
  });

  it('reconnects after a connection reset', async () => {
    const { redis, said: clientEvents, inTurn, link, wait } = await connected(start);
    link.resetConnections();
    await wait(1_000);
    expect(clientEvents.at(-1)).toBe('ready');
    expect(clientEvents.length).toBeGreaterThan(1);
    const seen: unknown[] = [];
    inTurn(() => void redis.incr('n').then((value) => seen.push(value)));
    await wait(100);
    expect(seen).toEqual([1]);
  });

  it('receives a retransmitted reply after a partition heals', async () => {
    const { redis, inTurn, link, wait } = await connected(start);
    const seen: unknown[] = [];
    link.block('from');
    inTurn(() => void redis.incr('n').then((value) => seen.push(value)));
    await wait(3_000);
    expect(seen).toEqual([]);
    link.heal();
    await wait(1_000);
    expect(seen).toEqual([1]);
  });

  it(`runs a write ${writes} times in total when its first reply is lost`, async () => {
    const { redis, server, inTurn, link, wait } = await connected(start);
    inTurn(() => void redis.incr('n').catch(() => {}));
    link.block('from');
    await wait(10);
    link.resetConnections();
    link.heal();
    await wait(2_000);
    expect(Number(server.engine?.call('GET', 'n'))).toBe(writes);
  });

  it('fails to connect while the instance is down, and recovers when it restarts', async () => {
    const { redis, said: clientEvents, inTurn, server, wait } = await connected(start);
    inTurn(() => void redis.set('k', 'kept'));
    await wait(10);
    server.crash();
    await wait(500);
    expect(clientEvents.some((line) => line.includes('ECONNREFUSED 10.0.0.1:6379'))).toBe(true);
    server.restart('nothing');
    const seen: unknown[] = [];
    await wait(3_000);
    inTurn(() => void redis.get('k').then((value) => seen.push(value)));
    await wait(100);
    expect(seen).toEqual(['kept']);
  });

  it('gives up after its connect timeout when the server is unreachable', async () => {
    const world = setUp();
    const clientEvents: string[] = [];
    world.link.block('both');
    world.inTurn(() => void start(world.graph, clientEvents));
    await world.wait(timeoutMs - 10);
    expect(clientEvents).toEqual([]);
    await world.wait(20);
    expect(clientEvents.join()).toMatch(/time/i);
  });

  it('produces the same history for the same seed', async () => {
    const recordHistory = async () => {
      const { redis, inTurn, link, recorder, wait } = await connected(start);
      inTurn(() => void redis.set('k', 'v').then(() => link.resetConnections()));
      await wait(2_000);
      return JSON.stringify(recorder.buildHistory({} as never).events);
    };
    expect(await recordHistory()).toBe(await recordHistory());
  });
});

describe('a simulated connection', () => {
  it("shows the client's address to the server, and closes on the server after the one-way latency", async () => {
    const { graph, inTurn, server, wait, recorder } = setUp();
    const net = graph.require('net', here) as typeof import('node:net');
    const seen: unknown[] = [];
    inTurn(() => {
      const socket = net.connect(PORT, addressOf(0), () => {
        socket.write('CLIENT INFO\r\n');
        socket.on('data', (data) => {
          seen.push(/ addr=(\S+) laddr=(\S+)/.exec(String(data))?.slice(1));
          socket.destroy();
        });
      });
      socket.on('close', (hadError) => seen.push(hadError));
    });
    await wait(4);
    expect(server.engine?.core.clients.sessions.size).toBe(1);
    await wait(3);
    expect(seen).toEqual([['10.0.1.1:40001', '10.0.0.1:6379'], false]);
    expect(server.engine?.core.clients.sessions.size).toBe(0);
    expect(
      recorder.buildHistory({} as never).events.map((event) => ('text' in event ? event.text : '')),
    ).toEqual([
      'connect',
      'connect',
      'accepted',
      'accepted',
      'CLIENT INFO',
      'CLIENT INFO',
      '(text)',
      '(text)',
      'close',
      'close',
    ]);
  });
});
