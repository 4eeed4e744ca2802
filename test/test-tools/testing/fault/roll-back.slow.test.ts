/** `servers.reset()` ends every fault that the manual teaches. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Cluster, type ClusterNode, Engine, ReplicaSet, type ReplicaSetNode } from '../../../../src/index.ts';
import { servers } from '../../../../src/ioredis.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { Servers } from '../../../../src/test-tools/testing/servers.ts';
import { connectIoredis, URL } from './clients.ts';

const ENGINE_FAULTS: Readonly<Record<string, (engine: Engine) => unknown>> = {
  OOM: (engine) => engine.call('CONFIG', 'SET', 'maxmemory', 1),
  NOREPLICAS: (engine) => engine.call('CONFIG', 'SET', 'min-replicas-to-write', 2),
  'a crash': (engine) => engine.kill(),
  'a stall': (engine) => engine.stall(),
  'CLIENT PAUSE': (engine) => engine.call('CLIENT', 'PAUSE', 3_600_000),
  loading: (engine) => engine.restart({ loadingMs: 3_600_000 }),
  'half-open connections': (engine) => engine.silenceConnections(),
};

it.each(
  Object.entries<(engine: Engine) => unknown>({
    ...ENGINE_FAULTS,
    'a planned failover': (engine) => engine.failover({ planned: true }),
    'a host that hangs': () => servers.stop(URL, { connect: 'hang' }),
    BUSY: (engine) => void engine.evalAsync('while true do end').catch(() => {}),
    async REPLICAOF(engine) {
      const master = new Engine();
      onTestFinished(() => master.close());
      engine.call('REPLICAOF', '127.0.0.1', (await master.listen()).port);
    },
  }),
)('after %s, a reset lets the same client write and lock', async (_, inject) => {
  onTestFinished(() => servers.reset());
  const redis = connectIoredis({ connectTimeout: 0 });
  await using locks = new Redlock([redis]);
  await using onEngine = new Redlock([servers.at(URL)]); // it reconnects in the middle of the reset
  for (const each of [locks, onEngine]) await each.using('order', () => {});
  await inject(servers.at(URL));
  servers.reset();
  expect(await redis.incr('n')).toBe(1);
  expect(await locks.tryAcquire('order')).toBeDefined();
});

it('a restore after a promotion starts no grace period', async () => {
  const engine = new Engine();
  onTestFinished(() => engine.close());
  const blank = engine.snapshot();
  await using locks = new Redlock([engine]);
  await locks.using('order', () => {});
  engine.call('REPLICAOF', '127.0.0.1', (await engine.listen()).port);
  engine.call('REPLICAOF', 'NO', 'ONE');
  engine.restore(blank);
  expect(await locks.tryAcquire('order')).toBeDefined();
});

it('a reset after a replica set has failed over and back starts no grace period', async () => {
  const replicaSet = await ReplicaSet.start({ clock: 'manual', replicas: 1 });
  onTestFinished(() => replicaSet.close());
  const { master } = replicaSet;
  await using locks = new Redlock([master.engine]);
  await locks.using('order', () => {});
  for (let count = 0; count < 2; count++) {
    replicaSet.failover({ planned: true });
    replicaSet.advance(30_000);
  }
  expect(replicaSet.master).toBe(master);
  Object.assign(new Servers(), { replicaSet }).reset();
  expect(await locks.tryAcquire('order')).toBeDefined();
});

type Node = ClusterNode & ReplicaSetNode;

describe.each(['cluster', 'replicaSet'] as const)('on the nodes of servers.%s', (kind) => {
  async function start() {
    const options = { clock: 'manual', replicas: 1 } as const;
    const group = await (kind === 'cluster'
      ? Cluster.start({ masters: 3, ...options })
      : ReplicaSet.start(options));
    onTestFinished(() => group.close());
    const findMaster = () => (group instanceof Cluster ? group.masterOf('n') : group.master) as Node;
    const nodes = group.nodes as readonly Node[];
    return { own: Object.assign(new Servers(), { [kind]: group }), group, nodes, findMaster };
  }

  it.each(
    Object.entries<(engine: Engine, started: Awaited<ReturnType<typeof start>>) => unknown>({
      ...ENGINE_FAULTS,
      lag: (_, { nodes }) => nodes.map((node) => node.lag(3_600_000)),
      'a partition': (_, { group, nodes, findMaster }) =>
        [...nodes, ...('sentinels' in group ? group.sentinels : [])].map(
          (node) => node === findMaster() || group.cut(findMaster(), node as Node),
        ),
      'a crash of all but one': (_, { group, nodes }) =>
        Promise.all(
          [...nodes.slice(1), ...('sentinels' in group ? group.sentinels : [])].map((node) => node.kill()),
        ),
      ...(kind === 'cluster' && {
        'a slot move': (_, { group, nodes }) => (group as Cluster).moveSlot('n', nodes[1]!),
      }),
    }),
  )('after %s, a reset lets a client write, replicate and lock', async (_, inject) => {
    const started = await start();
    const { own, group, findMaster } = started;
    await new Redlock([findMaster().engine]).using('n', () => {});
    await inject(findMaster().engine, started);
    group.advance(10_000);
    own.reset();
    const redis = new Redis({ port: findMaster().port, retryStrategy: () => 1 }).on('error', () => {});
    onTestFinished(() => redis.disconnect());
    expect([await redis.incr('n'), await redis.wait(1, 0)]).toEqual([1, 1]);
    await using locks = new Redlock([redis]);
    expect(await locks.tryAcquire('n')).toBeDefined();
    const members = [...group.nodes, ...('sentinels' in group ? group.sentinels : [])];
    expect(members.filter(({ isRunning }) => !isRunning)).toEqual([]);
  });

  it('a reset keeps the settings that cause no fault', async () => {
    const { own, nodes } = await start();
    const settings = { maxmemory: 100_000_000, 'min-replicas-to-write': 1, 'busy-reply-threshold': 50 };
    for (const { engine } of nodes) engine.call('CONFIG', 'SET', ...Object.entries(settings).flat());
    own.reset();
    for (const { engine } of nodes) expect(engine.core.config).toMatchObject(settings);
  });

  it("a reset doesn't revive a group that is closed", async () => {
    const { own, group, nodes } = await start();
    await group.close();
    own.reset();
    expect(nodes.some(({ isRunning }) => isRunning)).toBe(false);
  });
});

it('a process that a restart has replaced is freed', async () => {
  const redis = connectIoredis();
  const processes: WeakRef<object>[] = [];
  for (let count = 0; count < 4; count++) {
    await redis.ping();
    processes.push(new WeakRef(servers.at(URL).core));
    await servers.restart(URL);
  }
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  expect(processes[1]!.deref() === undefined).toBe(true);
});
