/** Two servers that take turns as the master. Each comes back with its script cache intact, but with the other's data. */
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { toInstances } from '../../../../src/client/lock/to-instance.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { QuorumLocks } from '../../../../src/locks/redlock/wiring/quorum-locks.ts';
import { LockUnavailable, Redlock } from '../../../../src/redlock.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { type RedisProcess, startServers } from '../../../support/redis/redis-process.ts';
import { until } from '../../../support/until.ts';

const TERMS = { ttlMs: 4_000, maxTtlMs: 4_000, waitMs: 0 } as const;

describe.skipIf(!oracleAvailable)('a master that was replaced and comes back (needs redis-server)', () => {
  it.each([
    ['its own last lock', false],
    ["the other master's last lock", true],
  ])('grants no lock while %s may have been lost in the failover', async (_, isUsedMeanwhile) => {
    const { master: first, other: second, connect } = await startPair();
    const clients = [connect(first), connect(second)];
    const [atFirst, atSecond] = clients.map(
      (client) => new QuorumLocks(toInstances([client]), TERMS, { overlapMs: 100 }),
    ) as [QuorumLocks, QuorumLocks];
    await (await atFirst.acquire('begin', { waitMs: 1_000 })).release();
    await replicate(second, first);
    await second.call('REPLICAOF', 'NO', 'ONE');
    // The replica that takes over misses this lock.
    let lost = isUsedMeanwhile ? undefined : await atFirst.acquire('job');
    await replicate(first, second);
    if (isUsedMeanwhile) {
      // The promoted replica has a grace period too, and then works like any master.
      await expect(atSecond.acquire('job')).rejects.toThrow(LockUnavailable);
      await (await atSecond.acquire('job', { waitMs: 10_000 })).release();
      await until(
        'the replica to have it all',
        async () => (await first.call('GET', 'lock:{job}')) === '$-1\r\n',
      );
    }
    await first.call('REPLICAOF', 'NO', 'ONE');
    lost ??= await atSecond.acquire('job');
    expect(await first.call('EXISTS', 'lock:{job}')).toContain(':0');
    await expect(atFirst.acquire('job')).rejects.toThrow('has been promoted from a replica');
    expect(lost.isHeld).toBe(true);
    const next = await atFirst.acquire('job', { waitMs: 10_000 });
    expect(next.token).toBeGreaterThan(lost.token);
  });

  it.each([
    ['the same Redlock', false],
    ['a new Redlock on the same client', true],
  ])('protects a lock from %s if the other master was empty', async (_, isNew) => {
    const { master, other, connect } = await startPair();
    const client = connect();
    const earlier = new Redlock([client]);
    await earlier.using('warm-up', () => {});
    const lock = await new Redlock([connect()]).acquire('job');
    await replicate(master, other);
    await master.call('REPLICAOF', 'NO', 'ONE');
    const rival = isNew ? new Redlock([client]) : earlier;
    await expect(rival.acquire('job', { waitMs: 0 })).rejects.toThrow('grace period');
    await lock.extend();
    expect(await client.get('lock:{job}')).toBe(`${lock.value}|${lock.token}`);
    await lock.release();
  });

  it('protects that lock even if CONFIG RESETSTAT has hidden the resync', async () => {
    const { master, other, connect } = await startPair();
    const rival = new Redlock([connect()]);
    await rival.using('warm-up', () => {});
    await replicate(master, other);
    await master.call('REPLICAOF', 'NO', 'ONE');
    await master.call('CONFIG', 'RESETSTAT');
    await expect(rival.acquire('job', { waitMs: 0 })).rejects.toThrow('grace period');
  });

  it.each([
    ['redis-server', async () => (await startPair()).connect()],
    ['an engine', connectToEngine],
  ])('has no grace period after REPLICAOF to a dead port and FLUSHALL, on %s', async (_, connect) => {
    const client = await connect();
    const locks = new Redlock([client]);
    await locks.using('job', () => {});
    await client.replicaof('127.0.0.1', await freePort());
    await expect(client.set('key', 1)).rejects.toThrow('READONLY');
    await client.replicaof('NO', 'ONE');
    await client.flushall();
    expect(await locks.using('job', { waitMs: 0 }, () => 'granted')).toBe('granted');
  });

  it('has a grace period after REPLICAOF to a dead port alone, where a master may have granted locks', async () => {
    const { master, connect } = await startPair();
    await new Redlock([connect()]).using('job', () => {});
    await master.call('REPLICAOF', '127.0.0.1', String(await freePort()));
    await master.call('REPLICAOF', 'NO', 'ONE');
    await expect(new Redlock([connect()]).acquire('job', { waitMs: 0 })).rejects.toThrow('grace period');
  });

  it('has no grace period after a later FLUSHALL', async () => {
    const { master, other, connect } = await startPair();
    await replicate(master, other);
    await master.call('REPLICAOF', 'NO', 'ONE');
    const locks = new Redlock([connect()]);
    await locks.using('job', () => {});
    await master.call('FLUSHALL');
    expect(await locks.using('job', { waitMs: 0 }, () => 'granted')).toBe('granted');
  });
});

async function startPair() {
  const [master, other] = (await startServers(2, ['--repl-diskless-sync-delay', '0'])) as [
    RedisProcess,
    RedisProcess,
  ];
  onTestFinished(async () => {
    await Promise.all([master.stop(), other.stop()]);
  });
  const connect = ({ port } = master) => {
    const client = new Redis(port).on('error', () => {});
    onTestFinished(() => client.disconnect());
    return client;
  };
  return { master, other, connect };
}

async function connectToEngine(): Promise<Redis> {
  const server = await new Engine().listen();
  onTestFinished(() => server.close());
  const client = new Redis(server.url);
  onTestFinished(() => client.disconnect());
  return client;
}

async function replicate(replica: RedisProcess, master: RedisProcess): Promise<void> {
  await replica.call('REPLICAOF', '127.0.0.1', String(master.port));
  await until('the replica to have the data', async () =>
    (await replica.call('INFO', 'replication')).includes('master_link_status:up'),
  );
}
