/** The backup copies of locks, in the cases that the model checker doesn't cover. */
import { Cluster as IoredisCluster } from 'ioredis';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../src/embedded/topology/cluster.ts';
import { Engine, manualClock } from '../../src/index.ts';
import DropIn, { Lock as DropInLock } from '../../src/node-redlock.ts';
import { LockLost, Redlock } from '../../src/redlock.ts';
import { allowWarning, expectWarning } from '../support/warnings.ts';

const KINDS = [
  ['a mutex', {}],
  ['a read lock', { shared: true }],
  ['a permit', { permits: 1 }],
] as const;

/** Evicts every key that the policy allows, and then turns eviction off. */
function evict(engine: Engine): void {
  engine.call('CONFIG', 'SET', 'maxmemory-policy', 'volatile-lru', 'maxmemory', '1');
  engine.call('CONFIG', 'SET', 'maxmemory-policy', 'noeviction', 'maxmemory', '0');
}

function createEngine(policy = 'noeviction') {
  const clock = manualClock();
  const engine = new Engine({ clock });
  engine.call('CONFIG', 'SET', 'maxmemory-policy', policy);
  const connect = () => {
    const locks = new Redlock([engine], { clock });
    onTestFinished(() => locks.close());
    return locks;
  };
  return { clock, engine, connect };
}

function backupsIn(engine: Engine): readonly string[] {
  const records = (engine.call('KEYS', '*lock:record*') as string[]).filter(
    (key) => engine.call('TYPE', key) === 'hash',
  );
  const fields = records.flatMap((record) => engine.call('HKEYS', record) as string[]);
  return fields.filter((field) => field.startsWith('held:'));
}

async function evictingCluster(policy = 'volatile-lru') {
  const clock = manualClock();
  const cluster = await Cluster.start({ masters: 2, replicas: 0, clock });
  onTestFinished(() => cluster.close());
  for (const { engine } of cluster.nodes) engine.call('CONFIG', 'SET', 'maxmemory-policy', policy);
  const connect = () => {
    const [nodes, options] = cluster.ioredis();
    const redis = new IoredisCluster(nodes, { ...options, keyPrefix: 'app:', retryDelayOnTryAgain: 0 });
    const locks = new Redlock([redis], { clock, quarantineNewServers: false });
    onTestFinished(() => locks.close().then(() => redis.disconnect()));
    return locks;
  };
  return { clock, cluster, connect, backups: () => cluster.nodes.flatMap(({ engine }) => backupsIn(engine)) };
}

// Many tests end with a lock that is still held.
beforeEach(() => allowWarning('TIDELOCK_SHUTDOWN'));

it('removes the backups of expired locks, even while the clock stands still', async () => {
  const { clock, engine, connect } = createEngine();
  const locks = connect();
  for (let index = 0; index < 300; index++) await locks.acquire(`order:${index}`, { ttlMs: 100 });
  expect(backupsIn(engine)).toHaveLength(300);
  await clock.advanceAsync(201);
  for (let index = 0; index < 100; index++) await locks.using('job', () => {});
  expect(backupsIn(engine)).toEqual([]);
});

it.each(KINDS)('keeps %s when a full server is told to evict', async (_, options) => {
  const { engine, connect } = createEngine();
  const rival = connect();
  await rival.using('other', () => {});
  const lock = await connect().acquire('job', options);
  evict(engine);
  expect(engine.call('KEYS', 'lock:*{job}')).toEqual([]);
  expect(await rival.tryAcquire('job', 'permits' in options ? options : {})).toBeUndefined();
  await lock.extend();
  expect(await lock.release()).toMatchObject({ wasHeld: true });
  expect(backupsIn(engine)).toEqual([]);
});

it.each(KINDS)('lets DEL free %s on a server that has evicted nothing', async (_, options) => {
  const { engine, connect } = createEngine();
  const lock = await connect().acquire('job', options);
  engine.call('DEL', ...(engine.call('KEYS', 'lock:[p{]*') as string[]));
  await connect().using('job', 'permits' in options ? options : {}, () => {});
  await expect(lock.extend()).rejects.toThrow(LockLost);
  expect(backupsIn(engine)).toEqual([]);
});

it('lets DEL free a lock again once eviction has stopped, but not one that may have been evicted', async () => {
  const { engine, connect } = createEngine();
  await connect().acquire('evicted');
  evict(engine);
  const locks = connect();
  await locks.acquire('deleted');
  engine.call('DEL', 'lock:{deleted}');
  const rival = connect();
  expect(await rival.tryAcquire('evicted')).toBeUndefined();
  expect((await rival.tryAcquire('deleted'))?.isHeld).toBe(true);
});

it('restores a lock although CONFIG RESETSTAT has hidden its eviction', async () => {
  const { engine, connect } = createEngine();
  await connect().acquire('job');
  evict(engine);
  engine.call('CONFIG', 'RESETSTAT');
  expect(await connect().tryAcquire('job')).toBeUndefined();
});

it('renews a lock and its backup at the memory limit', async () => {
  const { engine, connect } = createEngine();
  const lock = await connect().acquire('job', { ttlMs: 1_000 });
  engine.call('CONFIG', 'SET', 'maxmemory', '1');
  await lock.extend(9_000);
  evict(engine);
  await expect(connect().inspect('job')).resolves.toMatchObject({ remainingMs: 9_000 });
});

it('writes nothing to confirm a lock', async () => {
  const { clock, engine, connect } = createEngine();
  const locks = connect();
  await Promise.all([locks.acquire('a', 600_000), locks.acquire('b', { shared: true, ttlMs: 600_000 })]);
  const countChanges = () =>
    /rdb_changes_since_last_save:\d+/.exec(String(engine.call('INFO', 'persistence')))![0];
  const before = countChanges();
  await clock.advanceAsync(60_000);
  expect(countChanges()).toBe(before);
});

it('keeps the readers of an evicted read lock, and frees it when the last has released it', async () => {
  const { engine, connect } = createEngine();
  const [locks, writer] = [connect(), connect()];
  const options = { shared: true, ttlMs: 600_000 };
  const readers = await Promise.all(Array.from({ length: 200 }, () => locks.acquire('catalogue', options)));
  for (const reader of readers) {
    evict(engine);
    expect(await writer.tryAcquire('catalogue')).toBeUndefined();
    evict(engine);
    expect(await reader.release()).toMatchObject({ wasHeld: true });
  }
  expect(backupsIn(engine)).toEqual([]);
  expect((await writer.tryAcquire('catalogue'))?.isHeld).toBe(true);
});

it('keeps writers out if the backup of a read lock lists no readers, as 0.17 stored it', async () => {
  const { clock, engine, connect } = createEngine('volatile-lru');
  await connect().using('other', () => {});
  engine.call('HSET', 'lock:record', 'held:lock:{catalogue}', `${clock.nowMs() + 5_000} readers`);
  expect(await connect().tryAcquire('catalogue')).toBeUndefined();
});

it("extends the backup of a lock that the drop-in has rebuilt from another process's value", async () => {
  const { engine } = createEngine();
  const [first, second] = [new DropIn([engine]), new DropIn([engine], { quarantineNewServers: false })];
  const { value, expiration } = await first.acquire(['job'], 1_000);
  const lock = await new DropInLock(second, ['job'], value, [], expiration).extend(60_000);
  evict(engine);
  await expect(second.acquire(['job'], 1_000, { retryCount: 0 })).rejects.toThrow();
  expect(engine.call('PTTL', 'job')).toBe(60_000);
  await lock.release();
  expect(backupsIn(engine)).toEqual([]);
});

it('extends the backup with a lock on a cluster, also while its hash slot migrates', async () => {
  const { clock, cluster, connect } = await evictingCluster();
  const lock = await connect().acquire('job', { ttlMs: 1_000 });
  const target = cluster.nodes.find((node) => node !== cluster.masterOf('job'))!;
  const move = cluster.moveSlot('job', target);
  await move.keys(1);
  await lock.extend(9_000);
  await move.finish();
  const [record] = target.engine.call('KEYS', 'app:lock:record:{*}') as string[];
  const backup = String(target.engine.call('HGET', record!, 'held:app:lock:{job}'));
  expect(Number.parseInt(backup, 10)).toBe(clock.nowMs() + 9_000);
});

it('removes the backup of a lock that is released while its hash slot migrates', async () => {
  const { cluster, connect, backups } = await evictingCluster();
  const lock = await connect().acquire('job');
  expect(backups()).toEqual(['held:app:lock:{job}']);
  await cluster.moveSlot('job', cluster.nodes.find((node) => node !== cluster.masterOf('job'))!).keys(1);
  expect(await lock.release()).toMatchObject({ wasHeld: true });
  expect(backups()).toEqual([]);
});

it('waits after allkeys-lru has evicted the record, even if CONFIG RESETSTAT has hidden that', async () => {
  expectWarning('TIDELOCK_EVICTION');
  const { engine, connect } = createEngine();
  await connect().acquire('job');
  engine.call('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru', 'maxmemory', '1');
  engine.call('CONFIG', 'SET', 'maxmemory', '0');
  engine.call('CONFIG', 'RESETSTAT');
  await expect(connect().tryAcquire('job')).rejects.toMatchObject({ verdicts: [{ why: 'evicted' }] });
});

it('only waits for an unused hash slot until a grace period after the last eviction, also in a new process', async () => {
  expectWarning('TIDELOCK_EVICTION');
  const { clock, cluster, connect } = await evictingCluster('allkeys-lru');
  const evictAll = () => {
    for (const { engine } of cluster.nodes) {
      engine.call('SET', `{${engine === cluster.masterOf('a').engine ? 'a' : 'b'}}`, 'cached');
      engine.call('CONFIG', 'SET', 'maxmemory', '1');
      engine.call('CONFIG', 'SET', 'maxmemory', '0');
    }
  };
  const tryOrders = async (from: number) => {
    const locks = connect();
    const tried = Array.from({ length: 20 }, (_, index) => locks.tryAcquire(`order:${from + index}`));
    return new Set((await Promise.allSettled(tried)).map(({ status }) => status));
  };
  evictAll();
  expect(await tryOrders(0)).toEqual(new Set(['rejected']));
  await clock.advanceAsync(9_000);
  expect(await tryOrders(20)).toEqual(new Set(['rejected']));
  await clock.advanceAsync(1_200);
  expect(await tryOrders(40)).toEqual(new Set(['fulfilled']));
  evictAll();
  expect(await tryOrders(40)).toEqual(new Set(['rejected']));
});

it("doesn't take an eviction for the loss of a whole node, which would make it check every hash slot", async () => {
  expectWarning('TIDELOCK_EVICTION');
  const { clock, cluster, connect } = await evictingCluster('allkeys-lru');
  for (const { engine } of cluster.nodes) engine.call('CONFIG', 'RESETSTAT');
  await expect(connect().tryAcquire('order:0')).rejects.toThrow('evicted');
  await clock.advanceAsync(1_000);
  const locks = connect();
  await expect(locks.tryAcquire('order:0')).rejects.toThrow('evicted');
  await clock.advanceAsync(1_000);
  for (let index = 1; index < 10; index++)
    await expect(locks.tryAcquire(`order:${index}`)).rejects.toThrow('evicted');
  expect(cluster.nodes.flatMap(({ engine }) => engine.call('KEYS', 'app:lock:record:*}'))).toHaveLength(10);
});

it('removes thousands of expired backups within a few hundred locks', async () => {
  const { clock, engine, connect } = createEngine();
  const locks = connect();
  await Promise.all(
    Array.from({ length: 5_000 }, (_, index) => locks.acquire(`order:${index}`, { ttlMs: 100 })),
  );
  await clock.advanceAsync(201);
  for (let index = 0; index < 200; index++) await locks.using('job', () => {});
  expect(backupsIn(engine)).toEqual([]);
});
