/** Locks on a real cluster of six nodes: hash slots, sharded pub/sub, and the failure of a master. */
import { Cluster } from 'ioredis';
import { createCluster } from 'redis';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { resumeLocks } from '../../../../src/cli/lock/pause.ts';
import { slotOf } from '../../../../src/client/transport/key-slot.ts';
import { Redlock, type RedlockOptions, redisFence, StaleToken } from '../../../../src/redlock.ts';
import { clusterAvailable, type RedisCluster, startCluster } from '../../../support/redis/redis-cluster.ts';
import { until } from '../../../support/until.ts';

const RESOURCES = Array.from({ length: 24 }, (_, i) => `order:${i}`);

describe.skipIf(!clusterAvailable)('a cluster of six nodes (needs redis-server and redis-cli)', () => {
  let cluster: RedisCluster;
  const ends: (() => unknown)[] = [];

  beforeAll(async () => {
    cluster = await startCluster();
  });
  afterEach(async () => {
    for (const end of ends.splice(0)) await end();
  });
  afterAll(() => cluster.stop());

  function ioredis(options: RedlockOptions = {}): Redlock {
    const client = new Cluster([...cluster.nodes], {
      clusterRetryStrategy: () => 50,
      slotsRefreshInterval: 200,
    });
    const locks = new Redlock([client.on('error', () => {})], options);
    ends.push(
      () => locks.close(),
      () => client.disconnect(),
    );
    return locks;
  }

  async function nodeRedis(options: RedlockOptions = {}): Promise<Redlock> {
    const client = createCluster({
      rootNodes: cluster.nodes.map(({ port }) => ({ url: `redis://127.0.0.1:${port}` })),
    });
    client.on('error', () => {});
    await client.connect();
    const locks = new Redlock([client], options);
    ends.push(
      () => locks.close(),
      () => client.destroy(),
    );
    return locks;
  }

  it('grants concurrent locks in many hash slots, each to one holder', async () => {
    const [first, second] = [ioredis(), await nodeRedis()];
    const held = await Promise.all(RESOURCES.map((resource) => first.acquire(resource)));
    const rivals = await Promise.all(RESOURCES.map((resource) => second.tryAcquire(resource)));
    expect(rivals.filter((lock) => lock !== undefined)).toEqual([]);
    const released = await Promise.all(held.map((lock) => lock.release()));
    expect(released.every(({ wasHeld }) => wasHeld)).toBe(true);
    const after = await Promise.all(RESOURCES.map((resource) => second.acquire(resource)));
    expect(after.every(({ token }, i) => token > (held[i]?.token ?? Number.NaN))).toBe(true);
    await Promise.all(after.map((lock) => lock.release()));
  });

  it('locks several resources in one hash slot, and rejects resources in different slots before sending', async () => {
    const locks = ioredis();
    const lock = await locks.acquire(['{user:1}:cart', '{user:1}:purse']);
    expect(await locks.tryAcquire('{user:1}:cart')).toBeUndefined();
    expect((await lock.release()).wasHeld).toBe(true);
    await expect(locks.acquire(['user:1', 'user:2'])).rejects.toThrow(
      /different hash slots.*the same \{hash tag\}/,
    );
  });

  it("supports every kind of lock, and fences keys in the resource's hash slot", async () => {
    const [first, second] = [ioredis(), await nodeRedis()];
    const readers = [
      await first.acquire('{user:1}:kinds', { shared: true }),
      await second.acquire('{user:1}:kinds', { shared: true }),
    ];
    expect(await second.tryAcquire('{user:1}:kinds')).toBeUndefined();
    await Promise.all(readers.map((lock) => lock.release()));
    const permits = [
      await first.acquire('kinds', { permits: 2 }),
      await second.acquire('kinds', { permits: 2 }),
    ];
    expect(await first.tryAcquire('kinds', { permits: 2 })).toBeUndefined();
    await Promise.all(permits.map((lock) => lock.release()));
    const early = await first.acquire('kinds', { fair: true });
    const waiting = second.acquire('kinds', { fair: true });
    await early.release();
    const late = await waiting;
    const client = new Cluster([...cluster.nodes]).on('error', () => {});
    ends.push(() => client.disconnect());
    const fence = redisFence(client);
    await fence.enter(late);
    await fence.eval(late, "return redis.call('SET', KEYS[1], ARGV[1])", ['{kinds}:kept'], [1]);
    await expect(fence.enter(early)).rejects.toBeInstanceOf(StaleToken);
    await expect(fence.eval(late, 'return 1', ['elsewhere'])).rejects.toThrow(/different hash slots/);
    await late.release();
  });

  it.each<[string, (options: RedlockOptions) => Redlock | Promise<Redlock>]>([
    ['ioredis', ioredis],
    ['node-redis', nodeRedis],
  ])('a release wakes a waiter on %s, without any timer', async (_, open) => {
    const [holder, waiter] = [ioredis(), await open({ world: new ManualWorld({ startMs: Date.now() }) })];
    const lock = await holder.acquire('waited-for', { ttlMs: 60_000 });
    const waiting = waiter.acquire('waited-for', { waitMs: 20_000 });
    await until('the waiter to have been refused and to listen', async () => {
      const master = await cluster.masterOf(slotOf('lock:{waited-for}'));
      return (await master.call('PUBSUB', 'SHARDCHANNELS')).includes('lock:{waited-for}');
    });
    await lock.release();
    const next = await waiting;
    expect(next.token).toBeGreaterThan(lock.token);
    await next.release();
  });

  it("doesn't pause again for a process that only notices CLUSTER FAILOVER after its pause", async () => {
    const masterOf = (name: string) => cluster.masterOf(slotOf(name));
    const old = await masterOf('known');
    const unused: string[] = [];
    for (const name of RESOURCES) if ((await masterOf(name)) === old) unused.push(name);
    const running = [ioredis(), await nodeRedis()];
    for (const locks of running) await locks.using('known', () => {});
    const replication = () => old.call('INFO', 'replication');
    await until('the replica to follow', async () => (await replication()).includes('state=online'));
    const port = Number(/port=(\d+)/.exec(await replication())?.[1]);
    await cluster.servers.find((server) => server.port === port)?.call('CLUSTER', 'FAILOVER');
    await until('the failover to complete', async () =>
      (await replication()).includes('master_link_status:up'),
    );
    await resumeLocks({ url: [`redis://127.0.0.1:${port}`], prefix: 'lock:', authWarning: false });
    for (const [index, locks] of running.entries())
      expect(await locks.using(unused[index]!, { waitMs: 10_000 }, () => 'granted')).toBe('granted');
  });

  it("keeps granting locks in other slots when a master dies, and in its slots after the replica's grace period", async () => {
    const locks = ioredis({ ttlMs: 1_500, maxTtlMs: 1_500 });
    const slot = slotOf('lock:{struck}');
    const before = await locks.acquire('struck');
    const failedMaster = await cluster.masterOf(slot);
    const spared: string[] = [];
    for (const resource of RESOURCES)
      if ((await cluster.masterOf(slotOf(`lock:{${resource}}`))) !== failedMaster) spared.push(resource);
    await Promise.all(spared.map(async (resource) => (await locks.acquire(resource)).release()));
    for (const server of cluster.servers) await server.call('CONFIG', 'SET', 'cluster-node-timeout', '600');
    await failedMaster.kill();
    const held = await Promise.all(spared.map((resource) => locks.acquire(resource)));
    expect(held).toHaveLength(spared.length);
    await Promise.all(held.map((lock) => lock.release()));
    const after = await locks.acquire('struck', { waitMs: 20_000 });
    expect(before.isHeld).toBe(false);
    expect(after.token).toBeGreaterThan(before.token);
    await after.release();
  });
});
