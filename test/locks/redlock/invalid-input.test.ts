/** The errors for invalid arguments and options. */
import { describe, expect, it } from 'vitest';
import type { World } from '../../../src/base/world.ts';
import { LockLost } from '../../../src/locks/redlock/error.ts';
import type { LockOptions, RedlockOptions } from '../../../src/locks/redlock/option.ts';
import { advanceUntilSettled, flushPending, quorumFixture } from '../../support/redlock/quorum.ts';
import { expectWarning } from '../../support/warnings.ts';

const TTL = { ttlMs: 1_000 } as const;

describe('invalid input', () => {
  it.each<[string | readonly string[], LockOptions, string]>([
    [[], {}, 'a lock needs at least one resource'],
    ['', {}, 'a resource name must have 1 to 1024 characters, got 0'],
    ['x'.repeat(1_025), {}, 'a resource name must have 1 to 1024 characters, got 1025'],
    [[1] as unknown as string[], {}, 'a resource name must be a string, got number'],
    [null as unknown as string, {}, 'resources must be a string or an array of strings'],
    [Array.from({ length: 257 }, (_, i) => `r${i}`), {}, 'a lock can have at most 256 resources, got 257'],
    ['a', { ttlMs: 0 }, 'ttlMs must be a whole number from 5 to 31622400000, got 0'],
    ['a', { ttlMs: -1 }, 'ttlMs must be a whole number from 5 to 31622400000, got -1'],
    ['a', { ttlMs: 1.5 }, 'ttlMs must be a whole number from 5 to 31622400000, got 1.5'],
    ['a', { ttlMs: Number.NaN }, 'ttlMs must be a whole number from 5 to 31622400000, got NaN'],
    ['a', { ttlMs: 4e10 }, 'ttlMs must be a whole number from 5 to 31622400000, got 40000000000'],
    [
      'a',
      { ttlMs: '10' as unknown as number },
      "ttlMs must be a whole number from 5 to 31622400000, got the string '10'",
    ],
    // This can't be compared with a number.
    [
      'a',
      { ttlMs: Object.create(null) },
      'ttlMs must be a number of milliseconds or a Temporal.Duration, got an object',
    ],
    ['a', { waitMs: -1 }, 'waitMs must be a number from 0 to 31622400000, got -1'],
    ['a', { minValidityMs: -1 }, 'minValidityMs must be a number from 0 to 31622400000, got -1'],
    [
      'a',
      { ttlMs: 100, minValidityMs: 100 },
      'minValidityMs must be less than 97, the validity of a lock with a ttlMs of 100, got 100',
    ],
    ['a', { retry: { baseMs: -1 } }, 'retry.baseMs must be a number from 0 to 31622400000, got -1'],
    ['a', { signal: 'stop' as unknown as AbortSignal }, 'signal must be an AbortSignal'],
    [
      'a',
      { signal: new AbortController() as unknown as AbortSignal },
      'signal must be an AbortSignal: pass controller.signal',
    ],
  ])(
    'acquire rejects the resources %o with the options %o, with the error: %s',
    async (resources, options, message) => {
      await expect(quorumFixture(1).client().acquire(resources, options)).rejects.toThrow(message);
    },
  );

  it.each<[RedlockOptions, string]>([
    [{ ttlMs: 0 }, 'ttlMs must be a whole number from 5 to 31622400000, got 0'],
    [{ clockRateBound: -0.1 }, 'clockRateBound must be a number from 0 to 0.25, got -0.1'],
    [{ quorum: 1 }, 'a quorum of 1 of 3 would let two clients hold the same lock: it must be at least 2'],
    [{ prefix: 'a{b}' }, 'prefix must be a string without braces, which Redis would treat as a hash tag'],
    [
      { restart: 'hope' as 'record' },
      "restart must be one of record, run-id, disk, nothing, got the string 'hope'",
    ],
    [{ maxTtlMs: 100, ttlMs: 200 }, 'ttlMs must be at most maxTtlMs, 100, got 200'],
  ])('the constructor throws for the options %o: %s', (options, message) => {
    expect(() => quorumFixture(3).client(options)).toThrow(message);
  });

  it.each([
    ['nothing', undefined],
    ['a negative token', -7],
    ['a grant without a token', [['granted']]],
    ['a token above Number.MAX_SAFE_INTEGER', [['granted', 2 ** 60]]],
    ['an error', new Error('READONLY You can’t write against a read only replica.')],
  ])(
    'an instance that replies with %s counts as down, and the others still grant the lock',
    async (_, answer) => {
      const { nodes, client } = quorumFixture(3);
      await (await client().acquire('begin')).release();
      const [first] = nodes;
      if (first !== undefined)
        Object.assign(first.instance, {
          evaluate: () => (answer instanceof Error ? Promise.reject(answer) : answer),
        });
      const lock = await client().acquire('a');
      await flushPending();
      expect(lock.verdicts[0]?.kind).toBe('down');
    },
  );

  it('close leaves the held locks to expire, and makes later calls reject', async () => {
    expectWarning('TIDELOCK_SHUTDOWN');
    const { nodes, client } = quorumFixture(3);
    const locks = client();
    const lock = await locks.acquire('a');
    await locks.close();
    await flushPending();
    expect([lock.isHeld, nodes[0]?.holder('a')]).toEqual([false, `${lock.value}|${lock.token}`]);
    expect(lock.signal.reason).toBeInstanceOf(LockLost);
    await expect(locks.acquire('a')).rejects.toThrow('the locks are closed');
  });

  it('close leaves no timer running', async () => {
    expectWarning('TIDELOCK_SHUTDOWN');
    const { trueClock, nodes, client } = quorumFixture(3);
    const live = new Set<object>();
    const world: World = {
      nowMs: () => trueClock.nowMs(),
      nowMicros: () => trueClock.nowMicros(),
      monotonicMs: () => trueClock.monotonicMs(),
      random: () => trueClock.random(),
      randomName: (bytes) => trueClock.randomName(bytes),
      defer: (callback) => trueClock.defer(callback),
      setTimer(callback, delayMs) {
        const timer = trueClock.setTimer(callback, delayMs);
        live.add(timer);
        return { cancel: () => void (live.delete(timer) && timer.cancel()) };
      },
    };
    const locks = client({ world });
    await locks.acquire('a', TTL);
    await flushPending();
    expect(live.size).toBeGreaterThan(0);
    for (const node of nodes) node.linkBehaviour = () => ({ replyDelayMs: 1 });
    const closed = locks.close().then(() => live.size);
    expect((await advanceUntilSettled(trueClock, closed)).value).toBe(0);
  });
});
