/** Clients with different lists of five redis-server processes. */
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Redlock } from '../../../../src/redlock.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { startServers } from '../../../support/redis/redis-process.ts';

const OPTIONS = { maxTtlMs: 3_000, ttlMs: 3_000, instanceTimeoutMs: 1_000, waitMs: 30_000 };

async function startFleet() {
  const servers = await startServers(5);
  const stops: (() => unknown)[] = [];
  onTestFinished(async () => {
    await Promise.all(stops.map((stop) => stop()));
    await Promise.all(servers.map((server) => server.stop()));
  });
  const start = (indexes: readonly number[], host = '127.0.0.1') => {
    const clients = indexes.map((index) =>
      new Redis({ host, port: servers[index]!.port, family: 4, retryStrategy: () => 20 }).on(
        'error',
        () => {},
      ),
    );
    const locks = new Redlock(clients, OPTIONS);
    stops.push(() => locks.close().finally(() => clients.map((client) => client.disconnect())));
    return locks;
  };
  return { servers, start };
}

const lock = (locks: Redlock, name = 'job') =>
  locks
    .using(name, () => 'granted')
    .catch(({ message }) => (message.includes('conflicting setup') ? 'refused' : message));

describe.skipIf(!oracleAvailable)('on redis-server', () => {
  it('one of two conflicting lists that start at once is refused, until the other has stopped', async () => {
    const { start } = await startFleet();
    const clients = [start([0, 1, 2]), start([0, 3, 4])];
    const results = await Promise.allSettled(clients.map((locks) => locks.acquire('order', { renew: true })));
    const winner = results.findIndex(({ status }) => status === 'fulfilled');
    expect(results[1 - winner]).toMatchObject({
      reason: { message: expect.stringContaining('conflicting setup') },
    });
    await clients[winner]!.close();
    await expect.poll(() => lock(clients[1 - winner]!)).toBe('granted');
  });

  it('new processes of a service work through the faults of a server, under any host name, while a stray one is refused', async () => {
    const { servers, start } = await startFleet();
    await start([0, 1, 2]).acquire('leader', { renew: true });
    const [stray, server] = [start([0, 3, 4]), servers[2]!];
    const faults = [() => {}, () => server.kill(), () => server.restart(), () => server.stall()];
    for (const fault of faults) {
      await fault();
      expect(await lock(stray)).toBe('refused');
      for (const host of ['127.0.0.1', 'localhost'])
        expect(await lock(start([0, 1, 2], host))).toBe('granted');
    }
    server.resume();
  });

  it('a server that is listed under two names is refused', async () => {
    const { servers } = await startFleet();
    const addresses = [
      ['127.0.0.1', 0],
      ['localhost', 0],
      ['127.0.0.1', 1],
    ] as const;
    const clients = addresses.map(
      ([host, index]) => new Redis({ host, port: servers[index]!.port, family: 4 }),
    );
    await using locks = new Redlock(clients, OPTIONS);
    onTestFinished(() => void clients.map((client) => client.disconnect()));
    await expect(locks.acquire('order')).rejects.toThrow('are the same server');
  });
});
