/** Read-write locks. */
import { describe, expect, it } from 'vitest';
import { Lock } from '../../../../src/locks/redlock/api/lock.ts';
import { LockUnavailable } from '../../../../src/locks/redlock/error.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  quorumFixture,
} from '../../../support/redlock/quorum.ts';

const READ = { shared: true, ttlMs: 1_000 } as const;
const WRITE = { ttlMs: 1_000 } as const;
const NO_WAIT = { waitMs: 0 } as const;

async function reason(promise: Promise<unknown>): Promise<string> {
  const error = await promise.catch((caught: unknown) => caught);
  return error instanceof LockUnavailable ? error.message : String(error);
}

describe('readers', () => {
  it('cause no error replies in Redis, which operators alert on', async () => {
    const { client, nodes } = quorumFixture(1);
    const [locks, writer] = [client(), client()];
    const countErrors = () =>
      /total_error_replies:\d+/.exec(String(nodes[0]!.engine.call('INFO', 'stats')))![0];
    const readThenWrite = async () => {
      const reader = await locks.acquire('a', READ);
      const waiting = writer.acquire('a', WRITE);
      await flushPending();
      await reader.extend();
      await reader.release();
      await (await waiting).release();
    };
    // The first calls load the scripts, and check the server.
    await readThenWrite();
    const before = countErrors();
    await readThenWrite();
    expect(countErrors()).toBe(before);
  });

  it('share the lock, within one process and across several, and block writers until the last releases', async () => {
    const { client } = quorumFixture(3);
    const one = client();
    const readers = [await one.acquire('a', READ), await one.acquire('a', READ)];
    readers.push(await client().acquire('a', READ));
    expect(await reason(client().acquire('a', { ...WRITE, ...NO_WAIT }))).toContain('(held by readers)');
    for (const reader of readers) {
      expect(await client().tryAcquire('a', WRITE)).toBeUndefined();
      expect((await reader.release()).wasHeld).toBe(true);
    }
    const writer = await client().acquire('a', { ...WRITE, ...NO_WAIT });
    expect(writer.token).toBeGreaterThan(Math.max(...readers.map(({ token }) => token)));
    expect(await reason(client().acquire('a', { ...READ, ...NO_WAIT }))).toMatch(/\(held\).*with 1.0 s left/);
    await writer.release();
    const next = await client().acquire('a', { ...READ, ...NO_WAIT });
    expect(next.token).toBeGreaterThan(writer.token);
  });

  it('expire independently: a crashed reader stops blocking writers, and an extended one keeps the lock', async () => {
    const { client, trueClock } = quorumFixture(3);
    await client().acquire('a', { ...READ, ttlMs: 100 });
    const other = await client().acquire('a', { ...READ, ttlMs: 300 });
    await advanceTime(trueClock, 200);
    expect(await other.extend({ ttlMs: 400 })).toBe(394);
    await advanceTime(trueClock, 200);
    expect(await client().tryAcquire('a', WRITE)).toBeUndefined();
    await advanceTime(trueClock, 201);
    expect(other.isHeld).toBe(false);
    expect((await client().acquire('a', { ...WRITE, ...NO_WAIT })).isHeld).toBe(true);
    await expect(other.extend()).rejects.toThrow('has expired');
  });

  it("are all woken by the writer's release, and the last of them wakes the waiting writer", async () => {
    const { client, trueClock } = quorumFixture(3);
    const writer = await client().acquire('a', { ttlMs: 60_000 });
    const readers = Promise.all([0, 1, 2].map(() => client().acquire('a', { ...READ, ttlMs: 60_000 })));
    await advanceTime(trueClock, 100);
    await writer.release();
    const { value, tookMs } = await advanceUntilSettled(trueClock, readers);
    expect([(value as readonly Lock[]).length, tookMs <= 3]).toEqual([3, true]);
    const writing = client().acquire('a', WRITE);
    await advanceTime(trueClock, 100);
    for (const reader of value as readonly Lock[]) await reader.release();
    expect(await advanceUntilSettled(trueClock, writing)).toMatchObject({
      value: expect.any(Lock),
      tookMs: 0,
    });
  });

  it('get one fencing token in a second round trip if counters differ, and their lock is copied to the other servers', async () => {
    const { nodes, client, trueClock } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    const high = 2_000_000_000_000;
    nodes.forEach(({ engine }, index) => void engine.call('SET', 'lock:token:{a}', high + index));
    const [, , third] = nodes;
    if (third !== undefined) third.linkBehaviour = () => ({ fault: 'refused' });
    const reader = await client().acquire('a', { ...READ, ttlMs: 5_000 });
    expect(reader.token).toBe(high + 2);
    expect(nodes[0]?.engine.call('GET', 'lock:token:{a}')).toBe(String(high + 2));
    if (third !== undefined) third.linkBehaviour = () => ({});
    await advanceTime(trueClock, 60);
    expect(third?.engine.call('ZSCORE', 'lock:{a}', reader.value)).not.toBeNull();
    await reader.release();
    await flushPending();
    expect(nodes.map(({ engine }) => engine.call('EXISTS', 'lock:{a}'))).toEqual([0, 0, 0]);
  });
});

describe('a waiting writer', () => {
  it("isn't starved by new readers", async () => {
    const { client, trueClock } = quorumFixture(3);
    const held = await client().acquire('a', READ);
    const writing = advanceUntilSettled(trueClock, client().acquire('a', { ...WRITE, waitMs: 10_000 }));
    await flushPending();
    expect(await reason(client().acquire('a', { ...READ, ...NO_WAIT }))).toContain(
      'reserved for a waiting writer',
    );
    await held.release();
    expect(await client().tryAcquire('a', READ)).toBeUndefined();
    expect((await writing).value).toBeInstanceOf(Lock);
  });

  it('stops blocking new readers when it gives up', async () => {
    const { client, trueClock } = quorumFixture(3);
    const first = await client().acquire('a', { ...READ, ttlMs: 60_000 });
    const abort = new AbortController();
    const waiting = client()
      .acquire('a', { signal: abort.signal })
      .catch(() => {});
    await flushPending();
    expect(await client().tryAcquire('a', READ)).toBeUndefined();
    abort.abort();
    await waiting;
    await flushPending();
    expect(await client().tryAcquire('a', READ)).toBeDefined();
    expect(first.isHeld).toBe(true);
    await advanceTime(trueClock, 1);
  });

  it("doesn't prevent a reader from extending its lock", async () => {
    const { client, trueClock } = quorumFixture(3);
    const reader = await client().acquire('a', READ);
    const writing = client().acquire('a', WRITE);
    await advanceTime(trueClock, 500, 10);
    expect(await reader.extend()).toBe(988);
    await reader.release();
    expect((await advanceUntilSettled(trueClock, writing)).value).toBeInstanceOf(Lock);
  });

  it("doesn't block new readers if it only called tryAcquire", async () => {
    const { client } = quorumFixture(3);
    await client().acquire('a', READ);
    expect(await client().tryAcquire('a')).toBeUndefined();
    expect(await client().tryAcquire('a', READ)).toBeDefined();
  });
});

it.each([
  [{ shared: 1 as unknown as boolean }, 'shared must be true or false, got 1'],
  [{ reentrant: 'yes' as unknown as boolean }, "reentrant must be true or false, got the string 'yes'"],
  [{ shared: true, permits: 2 }, 'permits cannot be combined with shared'],
  [{ permits: 0 }, 'permits must be a whole number from 1 to 1000, got 0'],
  [{ permits: 1_001 }, 'permits must be a whole number from 1 to 1000, got 1001'],
  [{ permits: 1.5 }, 'permits must be a whole number from 1 to 1000, got 1.5'],
])('acquire rejects the options %o with the error: %s', async (options, message) => {
  await expect(quorumFixture(1).client().acquire('a', options)).rejects.toThrow(message);
});
