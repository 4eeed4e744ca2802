/** Two servers that take turns as the master. Each comes back with its script cache intact, but with the other's data. */
import { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';
import { toInstances } from '../../../../src/client/lock/to-instance.ts';
import { QuorumLocks } from '../../../../src/locks/redlock/quorum-locks.ts';
import { LockUnavailable } from '../../../../src/redlock.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { type RedisProcess, startServers } from '../../../support/redis/redis-process.ts';
import { until } from '../../../support/until.ts';

const TERMS = { ttlMs: 4_000, maxTtlMs: 4_000, waitMs: 0 } as const;

describe.skipIf(!oracleAvailable)('a master that was replaced and comes back (needs redis-server)', () => {
  it.each([
    ['its own last lock', false],
    ["the other master's last lock", true],
  ])('grants no lock while %s may have been lost in the failover', async (_, isUsedMeanwhile) => {
    const [first, second] = (await startServers(2, ['--repl-diskless-sync-delay', '0'])) as [
      RedisProcess,
      RedisProcess,
    ];
    const clients = [first, second].map(({ port }) => new Redis(port).on('error', () => {}));
    const [atFirst, atSecond] = clients.map(
      (client) => new QuorumLocks(toInstances([client]), TERMS, { overlapMs: 100 }),
    ) as [QuorumLocks, QuorumLocks];
    try {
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
    } finally {
      for (const client of clients) client.disconnect();
      await Promise.all([first.stop(), second.stop()]);
    }
  });
});

async function replicate(replica: RedisProcess, master: RedisProcess): Promise<void> {
  await replica.call('REPLICAOF', '127.0.0.1', String(master.port));
  await until('the replica to have the data', async () =>
    (await replica.call('INFO', 'replication')).includes('master_link_status:up'),
  );
}
