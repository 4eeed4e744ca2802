/** Locks on a client that is backing off after an outage. Its back-off lasts an hour, so only a probe can end it. */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { Redis } from 'ioredis';
import ioredis50 from 'ioredis-5.0';
import { Redis as Redis5 } from 'ioredis5';
import { Redis as Valkey } from 'iovalkey';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Engine } from '../../src/embedded/engine/engine.ts';
import DropIn from '../../src/node-redlock.ts';
import { Redlock, type RedlockOptions } from '../../src/redlock.ts';
import { TimerTrackingWorld } from '../soak/chaos/timer-tracking-world.ts';
import { freePort } from '../support/redis/guarded-server.ts';
import { advanceTime, createTrueClock } from '../support/redlock/quorum.ts';

const HOST = '127.0.0.1';
const HOUR_MS = 3_600_000;

async function connected(Client: unknown, options?: RedlockOptions) {
  const [engine, port] = [new Engine(), await freePort()];
  const start = () => engine.listen({ host: HOST, port });
  const server = await start();
  const retryStrategy = vi.fn(() => HOUR_MS);
  const client = new (Client as typeof Redis)({ host: HOST, port, retryStrategy }).on('error', () => {});
  const locks = new Redlock([client], options);
  onTestFinished(async () => {
    client.disconnect();
    await engine.close();
  });
  await locks.using('warm', () => {});
  const probes = vi.spyOn(client, 'duplicate');
  const stop = () =>
    Promise.all([new Promise((resolve) => client.once('reconnecting', resolve)), server.close()]);
  return { client, locks, port, probes, retryStrategy, start, stop };
}

describe.each([
  ['ioredis 6', Redis],
  ['ioredis 5', Redis5],
  ['ioredis 5.0', ioredis50],
  ['iovalkey', Valkey],
])('while %s is backing off', (_, Client) => {
  it("a call reconnects it once the server is back, and uses up none of the client's retries", async () => {
    const { client, locks, probes, retryStrategy, start, stop } = await connected(Client);
    await stop();
    const call = locks.using('job', () => 'ran');
    await expect.poll(() => probes.mock.calls.length, { interval: 5 }).toBeGreaterThan(0);
    await start();
    expect(await call).toBe('ran');
    expect(retryStrategy).toHaveBeenCalledOnce();
    // A timer that was left running would reopen the client after `quit()`.
    expect(client).toHaveProperty('reconnectTimeout', null);
  });

  it('a probe that finds the server leaves a client closed that the user has closed meanwhile', async () => {
    const { client, locks, probes, start, stop } = await connected(Client);
    await stop();
    await start();
    const connect = vi.spyOn(client, 'connect');
    const call = locks.acquire('job').catch(({ name }) => name);
    await Promise.resolve();
    const probe = probes.mock.results[0]?.value as Redis;
    client.disconnect();
    await once(probe, 'end');
    expect(connect).not.toHaveBeenCalled();
    await locks.close();
    await call;
  });

  it("close() removes its requests from the offline queue, and leaves the user's commands in order", async () => {
    const { client, locks, start, stop } = await connected(Client, { instanceTimeoutMs: 5 });
    await locks.acquire('held');
    await stop();
    const first = client.rpush('list', 'first');
    const call = locks.acquire('waiting').catch(({ message }) => message);
    await new Promise(setImmediate);
    const second = client.rpush('list', 'second');
    await locks.close();
    expect(await call).toBe('the locks are closed');
    expect(client).toHaveProperty('offlineQueue.length', 2);
    await start();
    await client.connect().catch(() => {});
    expect([await first, await second]).toEqual([1, 2]);
  });
});

describe('probes', () => {
  it('are made for a held lock at a limited rate, and for nothing else', async () => {
    const world = createTrueClock();
    const { locks, probes, stop } = await connected(Redis, { world });
    await locks.acquire('held', { ttlMs: 5_000 });
    await stop();
    await advanceTime(world, 5_000, 20);
    const count = probes.mock.calls.length;
    expect([count > 0, count <= 5_000 / 100]).toEqual([true, true]);
    await advanceTime(world, 10_000, 100);
    expect(probes).toHaveBeenCalledTimes(count);
  });

  it('are stopped by close(), even if the server never replies', async () => {
    const world = new TimerTrackingWorld();
    const { locks, port, stop } = await connected(Redis, { world, instanceTimeoutMs: 5 });
    await stop();
    const silent = createServer().listen(port, HOST);
    onTestFinished(() => void silent.close());
    await once(silent, 'listening');
    const call = locks.acquire('job').catch(({ message }) => message);
    const [socket] = (await once(silent, 'connection')) as [Socket];
    const closed = once(socket.resume(), 'close');
    await locks.close();
    expect(world.timers).toEqual([]);
    expect(await call).toBe('the locks are closed');
    await closed;
  });

  it('are not made while nobody holds or wants a lock', async () => {
    const world = createTrueClock();
    const { probes, stop } = await connected(Redis, { world });
    await stop();
    await advanceTime(world, 10_000, 100);
    expect(probes).not.toHaveBeenCalled();
  });

  it("let the drop-in's calls wait with one request between them", async () => {
    const { client, start, stop } = await connected(Redis);
    const redlock = new DropIn([client], { retryCount: 0 });
    await stop();
    const calls = Array.from({ length: 50 }, (_, index) => redlock.acquire([`order:${index}`], 10_000));
    await new Promise(setImmediate);
    expect(client).toHaveProperty('offlineQueue.length', 1);
    await start();
    expect(await Promise.all(calls)).toHaveLength(50);
  });
});
