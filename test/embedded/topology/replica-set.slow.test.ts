import { Redis } from 'ioredis';
import ioredis50 from 'ioredis-5.0';
import { Redis as Ioredis5 } from 'ioredis5';
import { Redis as Iovalkey } from 'iovalkey';
import { Redis as Iovalkey02 } from 'iovalkey-0.2';
import * as redis6 from 'redis';
import * as redis50 from 'redis-5.0';
import * as redis5 from 'redis5';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ReplicaSet, type ReplicaSetOptions } from '../../../src/index.ts';
import { until } from '../../support/until.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

async function start(options: ReplicaSetOptions = {}): Promise<ReplicaSet> {
  const group = await ReplicaSet.start({ replicas: 2, ...options });
  onTestFinished(() => group.close());
  return group;
}

/** Starts a replica set with a manual clock. */
function startManual(options: ReplicaSetOptions = {}): Promise<ReplicaSet> {
  return start({ clock: 'manual', downAfterMs: 1000, failoverTimeoutMs: 3000, ...options });
}

const FAST_RETRIES = { sentinelRetryStrategy: () => 20, retryStrategy: () => 20, maxRetriesPerRequest: null };

describe('ReplicaSet', () => {
  it('starts with a master, replicas that receive its writes, and three sentinels', async () => {
    const { master, replicas, sentinels } = await startManual();
    master.engine.call('SET', 'k', 'v');
    expect(replicas.map(({ engine, role }) => [role, engine.call('GET', 'k')])).toEqual([
      ['replica', 'v'],
      ['replica', 'v'],
    ]);
    expect(sentinels).toHaveLength(3);
  });

  it('passes sentinelPassword on to ioredis and node-redis, and refuses clients without it', async () => {
    const group = await start({ password: 'secret', sentinelPassword: 'other' });
    const anonymous = await RawConnection.connect(group.sentinels[0]!.port);
    const redis = new Redis(group.ioredis());
    const nodeRedis = await redis6.createSentinel(group.nodeRedis()).connect();
    onTestFinished(async () => {
      anonymous.close();
      redis.disconnect();
      await nodeRedis.destroy();
    });
    expect(await anonymous.call('SENTINEL', 'FAILOVER', 'mymaster')).toMatch(/^-NOAUTH/);
    await redis.set('k', 'v');
    expect(await nodeRedis.get('k')).toBe('v');
  });

  it('fails over when the master is killed, and the old master rejoins as a replica', async () => {
    const group = await startManual();
    const { master } = group;
    master.engine.call('SET', 'k', 'old');
    await master.kill();
    group.advance(999);
    expect(group.master).toBe(master);
    group.advance(251);
    expect(group.master).not.toBe(master);
    group.master.engine.call('SET', 'k', 'new');
    await master.restart();
    expect(master.role).toBe('master');
    group.advance(250);
    expect(master.role).toBe('replica');
    for (const { engine } of group.nodes) expect(engine.call('GET', 'k')).toBe('new');
  });

  it.each([
    [{}, 'job'],
    [{ overlapMs: 50 }, 'job'],
    [{ planned: true }, 'UNBLOCKED'],
  ])("after failover(%o), ioredis's blocked call gets %s", async (options, expected) => {
    const group = await start();
    const redis = new Redis({ ...group.ioredis(), ...FAST_RETRIES }).on('error', () => {});
    onTestFinished(() => redis.disconnect());
    const popped = redis.blpop('jobs', 0).then(String, String);
    await until('BLPOP', () => String(group.master.engine.call('INFO')).includes('blocked_clients:1'));
    group.failover(options).engine.call('RPUSH', 'jobs', 'job');
    expect(await popped).toContain(expected);
  });

  it('fails over when a client shuts the master down', async () => {
    const group = await startManual({ password: 'secret' });
    const { master } = group;
    const redis = new Redis({ port: master.port, password: 'secret', retryStrategy: () => null });
    redis.on('error', () => {});
    await redis.shutdown('NOSAVE').catch(() => {});
    await until('the server to be gone', () => !master.isRunning);
    group.advance(2000);
    expect(group.master).not.toBe(master);
  });

  it("keeps a node's password and settings when it restarts without data", async () => {
    const group = await startManual({ password: 'secret', config: { timeout: 7 }, compat: 'valkey-9.1' });
    const [replica] = group.replicas;
    await replica?.restart({ memory: 'lost' });
    for (const { engine } of group.nodes)
      expect(engine.call('CONFIG', 'GET', 'requirepass', 'timeout')).toEqual({
        requirepass: 'secret',
        timeout: '7',
      });
    expect(new Set(group.nodes.map(({ engine }) => engine.core.compat.server))).toEqual(
      new Set(['valkey-9.1']),
    );
  });

  it('tracks the new master after a client sends FAILOVER', async () => {
    const group = await startManual();
    const { master } = group;
    master.engine.call('SET', 'k', 'v');
    master.engine.call('FAILOVER');
    await until('the handover', () => master.role === 'replica');
    group.advance(2000);
    expect(group.master).not.toBe(master);
    expect(group.replicas.map((node) => node.master)).toEqual([group.master, group.master]);
    group.master.engine.call('SET', 'k', 'w');
    for (const { engine } of group.nodes) expect(engine.call('GET', 'k')).toBe('w');
  });

  it('has exactly one master after the old master restarts following a FAILOVER', async () => {
    const group = await startManual();
    const old = group.master;
    old.engine.call('FAILOVER');
    await until('the old master to follow', () => old.role === 'replica');
    const next = old.master;
    if (next === undefined) throw new Error('it follows nobody');
    group.cut(old, next);
    await old.restart();
    expect([old.role, old.isConnectedToMaster]).toEqual(['replica', false]);
    group.advance(3000);
    group.heal();
    group.advance(3000);
    expect(group.nodes.filter(({ role }) => role === 'master')).toEqual([next]);
    expect(group.master).toBe(next);
  });

  it('failover() with loseLastMs discards the most recent writes', async () => {
    const group = await startManual();
    group.master.engine.call('SET', 'k', 'sent');
    group.advance(100);
    group.master.engine.call('SET', 'k', 'lost');
    const next = group.failover({ loseLastMs: 50 });
    expect(next).toBe(group.master);
    for (const { engine } of group.nodes) expect(engine.call('GET', 'k')).toBe('sent');
  });

  it('does not fail over while a majority of sentinels is down', async () => {
    const group = await startManual();
    const { master, sentinels } = group;
    await sentinels[0]?.kill();
    await sentinels[1]?.kill();
    await master.kill();
    group.advance(20_000);
    expect(group.master).toBe(master);
    await sentinels[0]?.restart();
    group.advance(20_000);
    expect(group.master).not.toBe(master);
  });

  it('keeps its master when only one sentinel cannot reach it', async () => {
    const group = await startManual();
    const { master, sentinels } = group;
    group.cut(master, sentinels[0]!);
    group.advance(20_000);
    expect(group.master).toBe(master);
  });

  it("in a partition, the side with most sentinels wins and the other side's writes are lost", async () => {
    const group = await startManual({ replicas: 1 });
    const [master, replica] = group.nodes as [ReplicaSet['master'], ReplicaSet['master']];
    const [alone, ...others] = group.sentinels as [ReplicaSet['sentinels'][0]];
    const far = [master, alone];
    for (const a of far) for (const b of [replica, ...others]) group.cut(a, b);
    group.advance(5000);
    expect([master.role, replica.role]).toEqual(['master', 'master']);
    master.engine.call('SET', 'k', 'wrong side');
    replica.engine.call('SET', 'k', 'right side');
    group.heal();
    group.advance(2000);
    expect([master.role, replica.role]).toEqual(['replica', 'master']);
    expect(master.engine.call('GET', 'k')).toBe('right side');
    expect(alone.monitor.master).toBe(replica);
  });

  it('promotes the most up-to-date replica', async () => {
    const group = await startManual();
    const [first, second] = group.replicas as [ReplicaSet['master'], ReplicaSet['master']];
    first.lag(10_000);
    group.master.engine.call('SET', 'k', 'v');
    await group.master.kill();
    group.advance(2000);
    expect(group.master).toBe(second);
  });

  it('rejects unknown options and an invalid quorum', async () => {
    await expect(ReplicaSet.start({ slaves: 2 } as never)).rejects.toThrow('replicas');
    await expect(ReplicaSet.start({ quorum: 4 })).rejects.toThrow(
      'quorum must be a whole number from 1 to 3, got 4',
    );
  });
});

describe('Sentinel clients find the current master', () => {
  for (const [name, Client] of [
    ['ioredis 5.0', ioredis50],
    ['the newest ioredis 5', Ioredis5],
    ['the newest ioredis 6', Redis],
    ['iovalkey 0.2', Iovalkey02],
    ['the newest iovalkey', Iovalkey],
  ] as readonly (readonly [string, unknown])[])
    it(name, async () => {
      const group = await start({ password: 'secret' });
      const redis = new (Client as typeof Redis)({ ...group.ioredis(), ...FAST_RETRIES });
      redis.on('error', () => {});
      onTestFinished(() => redis.disconnect());
      await redis.set('k', 'v');
      await group.master.kill();
      expect(await redis.get('k')).toBe('v');
      const next = group.failover();
      await redis.set('k', 'w');
      expect(next.engine.call('GET', 'k')).toBe('w');
    });

  it("ioredis with role 'slave' connects to a replica instead", async () => {
    const group = await start();
    const redis = new Redis({ ...group.ioredis(), ...FAST_RETRIES, role: 'slave' });
    onTestFinished(() => redis.disconnect());
    group.master.engine.call('SET', 'k', 'v');
    expect(await redis.get('k')).toBe('v');
    await expect(redis.set('k', 'w')).rejects.toThrow('READONLY');
  });

  it.each([
    ['node-redis 5.0', redis50],
    ['the newest node-redis 5', redis5],
    ['the newest node-redis 6', redis6],
  ] as readonly (readonly [string, unknown])[])(
    '%s connects through the sentinels, and follows a failover to the new master',
    async (_version, module) => {
      const { createSentinel } = module as typeof redis6;
      const group = await start({ password: 'secret' });
      const sentinel = createSentinel({ ...group.nodeRedis(), replicaPoolSize: 1 });
      sentinel.on('error', () => {});
      await sentinel.connect();
      onTestFinished(() => sentinel.destroy());
      await sentinel.set('k', 'v');
      const old = group.master;
      await old.kill();
      await until('the failover', () => group.master !== old);
      expect(await sentinel.set('k', 'w')).toBe('OK');
      expect(group.master.engine.call('GET', 'k')).toBe('w');
      expect(await sentinel.get('k')).toBe('w');
    },
  );
});
