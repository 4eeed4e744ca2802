/** Locks on a real Kvrocks, which has no run ID, and whose SET NX overwrites a key of another type. */
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Redlock, redisFence } from '../../../../src/redlock.ts';
import { findOnPath } from '../../../support/installed.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';

const KVROCKS = findOnPath('kvrocks');

describe.skipIf(KVROCKS === undefined)('on Kvrocks (needs kvrocks)', () => {
  let server: RedisProcess;
  let clients: readonly Redis[];
  let [one, other] = [] as unknown as [Redlock, Redlock];

  beforeAll(async () => {
    server = await RedisProcess.start([], 'kvrocks');
    const { port } = server;
    clients = [new Redis(port, '127.0.0.1'), new Redis(port, '127.0.0.1')];
    [one, other] = clients.map((client) => new Redlock([client])) as [Redlock, Redlock];
  });
  afterAll(async () => {
    await Promise.all([one.close(), other.close()]);
    for (const client of clients) client.disconnect();
    await server.stop();
  });

  it('INFO has no run ID or replication ID, as the manual says', async () => {
    expect(await clients[0]?.info()).not.toMatch(/run_id|master_replid/);
  });

  it.each([
    ['one name', ['book']],
    ['two names', ['book', 'shelf']],
  ])('a write lock on %s waits for a reader', async (_, names) => {
    const reader = await one.acquire('book', { shared: true });
    expect(await other.tryAcquire(names)).toBeUndefined();
    const writing = other.acquire(names);
    await reader.release();
    const writer = await writing;
    expect(writer.token).toBeGreaterThan(reader.token);
    expect(await one.tryAcquire('book', { shared: true })).toBeUndefined();
    await writer.release();
  });

  it('a fenced script can return a verbatim string', async () => {
    const fence = redisFence(clients[0]!);
    const reply = await one.using('note', async (lock) => {
      await fence.enter(lock);
      return fence.eval(lock, "return {verbatim_string = {format = 'txt', string = 'a'}}", []);
    });
    expect(reply).toBe('a');
  });

  it('a transferred lock can only be adopted once, and runOnce runs a job once', async () => {
    const ticket = await (await one.acquire('export')).transfer();
    expect(await other.adopt(ticket, () => 'adopted')).toBe('adopted');
    await expect(one.adopt(ticket)).rejects.toThrow('adopted before');
    expect((await one.runOnce('report', { periodMs: 60_000 }, () => {})).ran).toBe(true);
    expect((await other.runOnce('report', { periodMs: 60_000 }, () => {})).ran).toBe(false);
  });
});
