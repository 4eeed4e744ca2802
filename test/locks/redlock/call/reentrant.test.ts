/** Reentrant locks: acquiring a lock again inside its own callback. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import type { Lock } from '../../../../src/locks/redlock/api/lock.ts';
import { LockLost, LockUnavailable } from '../../../../src/locks/redlock/error.ts';
import type { LockOptions, Redlock } from '../../../../src/redlock.ts';
import {
  advanceTime,
  advanceUntilSettled,
  quorumFixture,
  serviceFixture,
} from '../../../support/redlock/quorum.ts';

const REENTRANT = { reentrant: true, ttlMs: 1_000, waitMs: 0 } as const;

describe('a reentrant lock', () => {
  it('is re-entered across awaits by using, acquire and tryAcquire, with the same fencing token', async () => {
    const { client, nodes, trueClock } = quorumFixture(3);
    const locks = client();
    const inner = async (outer: Lock) => {
      await Promise.resolve();
      const again = await locks.acquire('a', REENTRANT);
      expect(await again.release()).toEqual({ wasHeld: true, verdicts: [] });
      const tried = await locks.tryAcquire('a', REENTRANT);
      expect([again.token, tried?.token, again.value]).toEqual([outer.token, outer.token, outer.value]);
      expect(await again.release()).toEqual({ wasHeld: true, verdicts: [] });
      expect([again.isHeld, tried?.isHeld, outer.isHeld]).toEqual([false, true, true]);
      expect(() => again.ensureValid()).toThrow('the lock on a was released');
      await expect(again.extend()).rejects.toThrow('was released');
      return again.token;
    };
    const work = locks.using('a', REENTRANT, (outer) =>
      locks.using('a', REENTRANT, async () => inner(outer)),
    );
    expect((await advanceUntilSettled(trueClock, work)).value).toBeTypeOf('number');
    expect(nodes.map((node) => node.holder('a'))).toEqual([null, null, null]);
  });

  it("blocks callers outside its callback, and callers that don't pass reentrant: true", async () => {
    const { client, trueClock } = quorumFixture(3);
    const locks = client();
    let go = () => {};
    const gate = new Promise<void>((resolve) => {
      go = resolve;
    });
    const holding = locks.using('a', REENTRANT, async () => {
      await expect(locks.acquire('a', { waitMs: 0 })).rejects.toBeInstanceOf(LockUnavailable);
      await gate;
    });
    await advanceTime(trueClock, 5);
    expect(await locks.tryAcquire('a', REENTRANT)).toBeUndefined();
    expect(await client().tryAcquire('a', REENTRANT)).toBeUndefined();
    go();
    await advanceUntilSettled(trueClock, holding);
    expect(await locks.tryAcquire('a', REENTRANT)).toBeDefined();
  });

  it("is extended to the inner call's TTL, and aborts the inner lock when the outer one is released", async () => {
    const { client, trueClock } = quorumFixture(3);
    const locks = client();
    const work = locks.using('a', { ...REENTRANT, ttlMs: 100 }, async (outer) => {
      const inner = await locks.acquire('a', { ...REENTRANT, ttlMs: 900 });
      expect([inner.remainingMs, outer.remainingMs]).toEqual([889, 889]);
      await outer.release();
      expect([inner.isHeld, inner.signal.aborted]).toEqual([false, true]);
      const anew = await locks.tryAcquire('a', REENTRANT);
      expect(anew?.token).toBeGreaterThan(outer.token);
      await anew?.release();
    });
    await expect(advanceUntilSettled(trueClock, work)).resolves.toMatchObject({
      value: { reason: 'released' },
    });
  });

  it('re-enters a subset of its resources, and throws for a call that would deadlock', async () => {
    const { client } = quorumFixture(3);
    const locks = client();
    await locks.using(['a', 'b'], REENTRANT, async (outer) => {
      expect((await locks.acquire('b', REENTRANT)).token).toBe(outer.token);
      await expect(locks.acquire(['b', 'c'], REENTRANT)).rejects.toThrow(
        'the outer call holds b but not c, so this call would wait for itself: lock all of them in the outer call',
      );
      await locks.using('c', REENTRANT, async (other) => {
        expect((await locks.acquire('a', REENTRANT)).token).toBe(outer.token);
        expect((await locks.acquire('c', REENTRANT)).token).toBe(other.token);
      });
    });
    await locks.using('r', { ...REENTRANT, shared: true }, async (outer) => {
      expect((await locks.acquire('r', { ...REENTRANT, shared: true })).token).toBe(outer.token);
      await expect(locks.acquire('r', REENTRANT)).rejects.toThrow('cannot upgrade the read lock on r');
    });
    await locks.using('p', { ...REENTRANT, permits: 2 }, async (outer) => {
      expect((await locks.acquire('p', { ...REENTRANT, permits: 2 })).value).toBe(outer.value);
      expect((await locks.acquire('p', REENTRANT)).value).not.toBe(outer.value);
    });
  });

  it('does not keep finished nested calls in memory', async () => {
    const locks = quorumFixture(1).client();
    await locks.using('a', REENTRANT, async () => {
      const nested: WeakRef<object>[] = [];
      for (let i = 0; i < 100; i++)
        await locks.using('a', REENTRANT, (lock) => nested.push(new WeakRef(lock)));
      await new Promise(setImmediate);
      setFlagsFromString('--expose-gc');
      runInNewContext('gc')();
      expect(nested.filter((lock) => lock.deref() !== undefined).length).toBeLessThan(10);
    });
  });
});

describe.each<readonly [string, LockOptions]>([
  ['a mutex', {}],
  ['a fair lock', { fair: true }],
  ['a read lock', { shared: true }],
  ['a permit', { permits: 2 }],
])('a nested call for %s', (_, kind) => {
  const options = { ...kind, reentrant: true, ttlMs: 1_000 };
  const CALLS: Readonly<Record<string, (locks: Redlock) => Promise<unknown>>> = {
    acquire: (locks) => locks.acquire('a', options),
    tryAcquire: (locks) => locks.tryAcquire('a', options),
    using: (locks) => locks.using('a', options, () => {}),
    tryUsing: (locks) => locks.tryUsing('a', options, () => {}),
  };

  /** Makes the nested call from wherever `run` calls it, and returns its outcome with the number of locks that Redis has granted. */
  async function runNested(
    run: (
      scene: ReturnType<typeof serviceFixture> & { locks: Redlock; nest: () => Promise<void> },
    ) => unknown,
    call = CALLS.using!,
  ) {
    const fixture = serviceFixture();
    const locks = fixture.pod();
    let outcome: unknown = 'not called';
    const nest = async () => {
      outcome = await call(locks).then(
        () => 'granted',
        (error: unknown) => error,
      );
    };
    void Promise.allSettled([run({ ...fixture, locks, nest })]);
    await fixture.trueClock.advanceAsync(10_000);
    return { outcome, grants: locks.counters.grants };
  }

  // `using` waits for its callback for one second after the loss, and then releases the lock itself.
  describe.each([
    ['at once', 0],
    ['after using has stopped waiting for the callback', 3_000],
  ])('%s', (_when, delayMs) => {
    it.each(Object.entries(CALLS))('makes %s throw the LockLost of the outer lock', async (_name, call) => {
      let loss: unknown;
      const result = await runNested(
        ({ locks, nest, node, pause }) =>
          locks.using('a', options, async ({ signal }) => {
            for (const key of node.engine.call('KEYS', 'lock:*{a}*') as string[])
              node.engine.call('DEL', key);
            await new Promise((resolve) => signal.addEventListener('abort', resolve));
            loss = signal.reason;
            await pause(delayMs);
            await nest();
          }),
        call,
      );
      expect(loss).toBeInstanceOf(LockLost);
      expect(result.outcome).toBe(loss);
      expect(result.grants).toBe(1);
    });
  });

  it('throws LockLost in a re-entered callback that has outlived the outer one', async () => {
    const result = await runNested(({ locks, nest, pause }) =>
      locks.using('a', options, async () => {
        void Promise.allSettled([locks.using('a', options, () => pause(200).then(nest))]);
        await pause(100);
      }),
    );
    expect(result).toEqual({ outcome: expect.any(LockLost), grants: 1 });
  });

  it.each([
    ['released', 0],
    ['expired', 3_000],
  ])('acquires a new lock in a job that outlives a callback whose lock has been %s', async (_end, workMs) => {
    const result = await runNested(({ locks, nest, pause }) =>
      locks.using('a', { ...options, maxHoldMs: 1_000 }, () => {
        void pause(5_000).then(nest);
        return pause(workMs);
      }),
    );
    expect(result).toEqual({ outcome: 'granted', grants: 2 });
  });

  it.each([
    ['held', 0],
    ['lost', 3_000],
  ])('acquires a new lock after the callback has released its %s lock', async (_state, workMs) => {
    const result = await runNested(({ locks, nest, pause }) =>
      locks.using('a', { ...options, maxHoldMs: 1_000 }, async (outer) => {
        await pause(workMs);
        await outer.release();
        await nest();
      }),
    );
    expect(result).toEqual({ outcome: 'granted', grants: 2 });
  });
});

it('lets a callback that has lost its lock take another name, or its own after a transfer', async () => {
  const { pod, pause, trueClock } = serviceFixture();
  const locks = pod();
  const taken: string[] = [];
  const take = (name: string) => locks.using(name, { reentrant: true }, () => taken.push(name));
  void Promise.allSettled([
    locks.using('a', { ...REENTRANT, maxHoldMs: 1_000 }, () => pause(1_500).then(() => take('b'))),
    locks.using('c', REENTRANT, (lock) => lock.transfer().then(() => take('c'))),
  ]);
  await trueClock.advanceAsync(5_000);
  expect(taken.sort()).toEqual(['b', 'c']);
});

it.each([0, 100])(
  'says that its own process is the holder if the outer call uses another Redlock (waitMs %i)',
  async (waitMs) => {
    const { client, trueClock, nodes } = quorumFixture(1);
    const refusalOf = (name: string) =>
      client()
        .acquire(name, { ...REENTRANT, waitMs })
        .catch(String);
    const nested = client().using('a', { ...REENTRANT, label: 'outer' }, () => refusalOf('a'));
    expect((await advanceUntilSettled(trueClock, nested)).value).toMatch(
      /this process.* same Redlock object/,
    );

    nodes[0]!.engine.call('SET', 'lock:{b}', 'name@web-7:42|1', 'PX', 5_000);
    expect((await advanceUntilSettled(trueClock, refusalOf('b'))).value).toMatch(
      /process 42 on "web-7".* left$/,
    );
  },
);
