/** Clients with different lists of five redis-server processes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Redlock, type RedlockOptions } from '../../../../src/redlock.ts';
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
  const start = (indexes: readonly number[], host = '127.0.0.1', options: RedlockOptions = OPTIONS) => {
    const clients = indexes.map((index) =>
      new Redis({ host, port: servers[index]!.port, family: 4, retryStrategy: () => 20 }).on(
        'error',
        () => {},
      ),
    );
    const locks = new Redlock(clients, options);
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

  it("a majority that answers late doesn't grant the locks of a list that was admitted meanwhile", async () => {
    const { servers, start } = await startFleet();
    const options = { quarantineNewServers: false, ttlMs: 2_000, waitMs: 1_500 };
    const everyServer = start([0, 1, 2, 3, 4], undefined, { ...options, ttlMs: 1_000 });
    await everyServer.using('job', { waitMs: 10_000 }, () => sleep(500));
    await everyServer.close();
    await sleep(2_500);

    const service = start([0, 1, 2], undefined, options);
    await service.using('job', { waitMs: 10_000 }, () => {});
    let isWorking = true;
    const work = Promise.try(async () => {
      while (isWorking) await lock(service).then(() => sleep(200));
    });
    await sleep(3_000);
    for (const server of servers.slice(0, 2)) server.stall();
    await sleep(4_000);

    const stray = start([3, 4, 2], undefined, { ...options, ttlMs: 15_000, waitMs: 20_000 });
    const names = Array.from({ length: 8 }, (_, index) => `order-${index}`);
    const held = await Array.fromAsync(names, (name) => stray.acquire(name));
    const attempts = [];
    for (const name of names) {
      attempts.push(lock(service, name));
      await sleep(10);
    }
    for (const server of servers.slice(0, 2)) server.resume();
    const results = await Promise.all(attempts);
    isWorking = false;
    await work;
    expect(held.filter(({ isHeld }) => isHeld)).toHaveLength(names.length);
    expect(results).not.toContain('granted');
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
