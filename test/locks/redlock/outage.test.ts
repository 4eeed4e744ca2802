/** Distinguishing an outage from contention, slow networks, and shutting down. */
import { Redis } from 'ioredis';
import { describe, expect, it, vi } from 'vitest';
import { Lock } from '../../../src/locks/redlock/api/lock.ts';
import { LockLost, Redlock } from '../../../src/redlock.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  serviceFixture,
} from '../../support/redlock/quorum.ts';
import { expectWarning } from '../../support/warnings.ts';

describe.each([1, 3])('on %i servers', (count) => {
  it.each([
    ['WRONGPASS invalid username-password pair'],
    ["OOM command not allowed when used memory > 'maxmemory'"],
    ['connect ECONNREFUSED 127.0.0.1:6379'],
  ])(
    'calls such as tryAcquire reject during an outage instead of reporting the lock as taken: %s',
    async (message) => {
      const cause = new Error(message);
      const locks = serviceFixture(count).pod({}, ({ name }) => ({
        name,
        evaluate: () => Promise.reject(cause),
      }));
      const calls = [
        locks.tryAcquire('job'),
        locks.tryUsing('job', () => {}),
        locks.runOnce('job', { periodMs: 1_000 }, () => {}),
        locks.inspect('job'),
        locks.forceRelease('job', { token: 1 }),
      ];
      const reason = {
        name: 'LockUnavailable',
        isContention: false,
        cause,
        message: expect.stringContaining(message),
      };
      expect(await Promise.allSettled(calls)).toMatchObject(calls.map(() => ({ reason })));
    },
  );

  it('the error names a missing ACL permission', async () => {
    const { nodes, pod } = serviceFixture(count);
    for (const { engine } of nodes) engine.call('ACL', 'SETUSER', 'default', '-time');
    const { Redis } = await import('ioredis');
    const clients = nodes.map(({ engine }) => new Redis(engine.ioredis()));
    const locks = pod({}, ({ name }) => ({
      name,
      evaluate: ({ source }, keys, args) =>
        clients[Number(name.at(-1)) - 1]?.eval(source, keys.length, ...keys, ...args),
    }));
    await expect(locks.tryAcquire('job')).rejects.toThrow(/can't run this command/);
    for (const client of clients) client.disconnect();
  });

  it.each([20, 0])(
    'tryAcquire on a held lock makes at most one call per server and writes nothing (option spareAfterMs: %i)',
    async (spareAfterMs) => {
      const { trueClock, nodes, pod } = serviceFixture(count);
      const rival = pod({ spareAfterMs });
      await rival.using('warm-up', () => {});
      await pod().acquire('job');
      await advanceTime(trueClock, 50, 10);
      let writes = 0;
      for (const node of nodes) {
        node.receivedScriptNames.length = 0;
        node.engine.on('effect', () => writes++);
      }
      expect(await rival.tryAcquire('job')).toBeUndefined();
      await advanceTime(trueClock, 500, 100);
      expect([writes, nodes.every(({ receivedScriptNames }) => receivedScriptNames.length <= 1)]).toEqual([
        0,
        true,
      ]);
      await expect(rival.acquire('job', { waitMs: 0 })).rejects.toMatchObject({
        isContention: true,
        message: expect.stringMatching(
          /^the lock on job is taken by another client \(held\)\. The holder is process \d+ on ".*", with [\d.]+ s left$/,
        ),
      });
    },
  );

  it.each([80, 250])(
    'a new process gets, renews and releases its first lock with round trips of %i ms',
    async (ms) => {
      const { trueClock, nodes, pod } = serviceFixture(count);
      for (const node of nodes) node.linkBehaviour = () => ({ requestDelayMs: ms / 2, replyDelayMs: ms / 2 });
      const locks = pod();
      const work = () => new Promise((resolve) => trueClock.setTimer(() => resolve('done'), 5_000));
      expect((await advanceUntilSettled(trueClock, locks.tryUsing('job', 1_000, work), 20)).value).toEqual({
        ran: true,
        value: 'done',
      });
      const lock = (await advanceUntilSettled(trueClock, locks.tryAcquire('job'), 20)).value as Lock;
      expect((await advanceUntilSettled(trueClock, lock.release(), 20)).value).toMatchObject({
        wasHeld: true,
      });
      expect(
        (
          await advanceUntilSettled(
            trueClock,
            locks.runOnce('cron', { periodMs: 60_000 }, () => 1),
            20,
          )
        ).value,
      ).toEqual({ ran: true, value: 1 });
    },
  );

  it.each([400, 4_000])(
    'exactly one of three processes gets a free lock during a network stall of %i ms',
    async (ms) => {
      const { trueClock, nodes, pod } = serviceFixture(count);
      const pods = [pod(), pod(), pod()];
      for (const each of pods) await each.using('warm-up', () => {});
      const endsAtMs = trueClock.monotonicMs() + ms;
      for (const node of nodes)
        node.linkBehaviour = () => ({ requestDelayMs: Math.max(0, endsAtMs - trueClock.monotonicMs()) });
      const { value } = await advanceUntilSettled(
        trueClock,
        Promise.all(pods.map((each) => each.tryAcquire('job'))),
        20,
      );
      expect((value as unknown[]).filter((lock) => lock !== undefined)).toEqual([expect.any(Lock)]);
    },
  );

  it('a failed release is retried in the background', async () => {
    const { trueClock, nodes, pod } = serviceFixture(count);
    const lock = await pod().acquire('job', 60_000);
    for (const node of nodes) node.linkBehaviour = () => ({ fault: 'refused' });
    expect((await lock.release()).wasHeld).toBe(false);
    await advanceTime(trueClock, 500, 50);
    for (const node of nodes) node.linkBehaviour = () => ({});
    await advanceTime(trueClock, 500, 50);
    expect(nodes.map((node) => node.holder('job'))).toEqual(nodes.map(() => null));
  });

  it('a resource that was locked once leaves no keys behind after five minutes', async () => {
    const { trueClock, nodes, pod } = serviceFixture(count);
    await pod().using('webhook:1', () => {});
    await advanceTime(trueClock, 301_000, 100_000);
    expect(nodes.flatMap(({ engine }) => engine.call('KEYS', '*webhook*'))).toEqual([]);
  });
});

it('one tryAcquire succeeds when three processes split the votes of three servers', async () => {
  const { trueClock, pod } = serviceFixture(3);
  await pod().using('warm-up', () => {});
  const pods = [1, 2, 3].map((near) =>
    pod({ spareAfterMs: 0 }, (instance) => ({
      name: instance.name,
      isEngine: true,
      evaluate: async (...call) => {
        await new Promise((resolve) =>
          trueClock.setTimer(() => resolve(0), instance.name === `node-${near}` ? 1 : 2),
        );
        return instance.evaluate(...call);
      },
    })),
  );
  const { value } = await advanceUntilSettled(
    trueClock,
    Promise.all(pods.map((each) => each.tryAcquire('job'))),
  );
  expect((value as unknown[]).filter((lock) => lock !== undefined)).toHaveLength(1);
});

describe('close', () => {
  async function running(workMs: number) {
    const fixture = serviceFixture();
    const locks = fixture.pod();
    let held: Lock | undefined;
    const result = locks.using('job', 1_000, (lock) => {
      held = lock;
      return new Promise((resolve) => fixture.trueClock.setTimer(() => resolve('done'), workMs));
    });
    await flushPending();
    return { ...fixture, locks, lock: held as Lock, result: result.catch((error: unknown) => error) };
  }

  it('aborts the signal of every kind of lock, and keeps it until its holder releases it', async () => {
    expectWarning('TIDELOCK_SHUTDOWN');
    const { pod } = serviceFixture();
    const locks = pod();
    const held = await Promise.all([
      locks.acquire('a', { shared: true }),
      locks.acquire('b', { permits: 2 }),
      locks.acquire('c', { fair: true }),
      locks.acquire(['d', 'e']),
      locks.adopt(await (await pod().acquire('f')).transfer()),
    ]);
    await locks.close();
    expect(held.filter(({ signal }) => !signal.aborted)).toEqual([]);
    for (const name of 'abcdef') expect(await pod().inspect(name), name).toBeDefined();
    for (const lock of held) expect((await lock.release()).wasHeld).toBe(true);
    for (const name of 'abcdef') expect(await pod().inspect(name), name).toBeUndefined();
  });

  it('aborts the signal of a callback, and renews its lock until it finishes', async () => {
    const { trueClock, pod, node, locks, lock, result } = await running(3_000);
    const closed = locks.close();
    expect(lock.signal.reason).toEqual(expect.any(LockLost));
    await advanceTime(trueClock, 2_900, 100);
    expect(await pod().tryAcquire('job')).toBeUndefined();
    expect((await advanceUntilSettled(trueClock, closed, 100)).tookMs).toBe(100);
    expect([await result, node.holder('job')]).toEqual(['done', null]);
  });

  it.each([
    [undefined, 10_000],
    [{ timeoutMs: 2_000 }, 2_000],
  ])(
    'with the options %o, leaves the lock of a callback that never returns to expire after %i ms',
    async (options, ms) => {
      expectWarning('TIDELOCK_SHUTDOWN');
      const { trueClock, node, locks, result } = await running(60_000);
      expect((await advanceUntilSettled(trueClock, locks.close(options), 100)).tookMs).toBe(ms);
      expect([node.holder('job'), (await advanceUntilSettled(trueClock, result, 100)).value]).toEqual([
        expect.any(String),
        expect.any(LockLost),
      ]);
    },
  );

  it("called inside a callback, doesn't wait for it, and keeps its lock until it returns", async () => {
    const { node, pod } = serviceFixture();
    const locks = pod();
    const shutDown = async () => {
      await flushPending();
      await Promise.all([locks.close()]);
    };
    const holder = await locks.using('job', async () => {
      await shutDown();
      return node.holder('job');
    });
    expect([typeof holder, node.holder('job')]).toEqual(['string', null]);
    await locks.close();
  });
});

describe('close with waitForLocks', () => {
  it('keeps a lock from acquire until its holder releases it', async () => {
    const { trueClock, node, pod } = serviceFixture();
    const locks = pod();
    const lock = await locks.acquire('job');
    trueClock.setTimer(() => void lock.release(), 4_000);
    const closed = advanceUntilSettled(trueClock, locks.close({ waitForLocks: true }), 100);
    expect([lock.signal.aborted, lock.isHeld]).toEqual([true, true]);
    expect([(await closed).tookMs, node.holder('job')]).toEqual([4_000, null]);
  });

  it('leaves a lock from acquire to expire after timeoutMs', async () => {
    expectWarning('TIDELOCK_SHUTDOWN');
    const { trueClock, node, pod } = serviceFixture();
    const locks = pod();
    await locks.acquire('job');
    const { tookMs } = await advanceUntilSettled(
      trueClock,
      locks.close({ waitForLocks: true, timeoutMs: 500 }),
      100,
    );
    expect([tookMs, node.holder('job')]).toEqual([500, expect.any(String)]);
  });
});

it('an outage error has the connection error as its cause, even if the ioredis client has no error listener', async () => {
  const quiet = vi.spyOn(console, 'error').mockImplementation(() => {});
  const redis = new Redis(await freePort(), '127.0.0.1');
  const error = await new Redlock([redis]).acquire('job', { waitMs: 300 }).catch((thrown: Error) => thrown);
  redis.disconnect();
  quiet.mockRestore();
  expect(error).toMatchObject({ cause: { code: 'ECONNREFUSED' } });
});
