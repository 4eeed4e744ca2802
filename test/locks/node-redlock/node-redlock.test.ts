/** The drop-in for `redlock`, on engines with a manual clock. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Lock4 } from '../../../src/locks/node-redlock/lock.ts';
import Redlock, { ExecutionError, Lock, LockError, ResourceLockedError } from '../../../src/node-redlock.ts';
import { dropInFixture } from '../../support/redlock/drop-in.ts';
import { advanceTime, advanceUntilSettled } from '../../support/redlock/quorum.ts';

const NO_QUORUM = 'The operation was unable to achieve a quorum during its retry window.';

describe.each([1, 3])('the drop-in replacement for the redlock package, on %i servers', (count) => {
  it('stores the lock under the plain resource names, returns a new Lock on extend, and releases it', async () => {
    const { trueClock, pod, everywhere } = dropInFixture(count);
    const lock = await pod().acquire(['b', 'a', 'b'], 1_000);
    expect(lock).toMatchObject({ resources: ['b', 'a', 'b'], expiration: trueClock.nowMs() + 988 });
    expect(everywhere('MGET', 'a', 'b')).toEqual(Array(count).fill([lock.value, lock.value]));
    const longer = await lock.extend(5_000);
    expect([lock.expiration, longer.value, longer.token]).toEqual([0, lock.value, lock.token]);
    expect(everywhere('PTTL', 'a')).toEqual(Array(count).fill(5_000));
    await expect(lock.extend(5_000)).rejects.toThrow('Cannot extend an already-expired lock.');
    const { attempts } = await longer.release();
    expect((await attempts[0])?.votesFor.size).toBeGreaterThan(count / 2);
    expect(everywhere('EXISTS', 'a', 'b')).toEqual(Array(count).fill(0));
    await expect(longer.release()).rejects.toThrow(NO_QUORUM);
  });

  it("rejects after retryCount retries, with each attempt's votes and an error event for each vote", async () => {
    const { trueClock, pod, everywhere } = dropInFixture(count);
    const redlock = pod({ retryCount: 9, retryDelay: 50, retryJitter: 0 });
    const events: unknown[] = [];
    redlock.on('error', (error) => events.push(error)).on('clientError', () => events.push('client'));
    everywhere('SET', 'a', 'theirs');
    const { value, tookMs } = await advanceUntilSettled(
      trueClock,
      redlock.acquire(['a'], 1_000, { retryCount: 3 }),
    );
    const error = value as ExecutionError;
    expect(error).toMatchObject({
      name: 'ExecutionError',
      message: NO_QUORUM,
      cause: { isContention: true },
    });
    const votes = (await Promise.all(error.attempts)).map(({ votesAgainst }) => [...votesAgainst.values()]);
    expect([votes.length, tookMs]).toEqual([4, 150]);
    expect(events).toEqual(expect.arrayContaining(votes.flat()));
    expect(votes.every((each) => each.length > count / 2)).toBe(true);
    expect(events.every((each) => each instanceof ResourceLockedError)).toBe(true);
  });

  it('wakes a waiter on release, and gives it a larger fencing token', async () => {
    const { trueClock, pod, sleep } = dropInFixture(count);
    const first = await pod().acquire(['a'], 10_000);
    void sleep(30).then(() => first.release());
    const { value, tookMs } = await advanceUntilSettled(
      trueClock,
      pod({ retryDelay: 5_000 }).acquire(['a'], 1_000),
    );
    expect([(value as Lock).token, tookMs]).toEqual([(first.token as number) + 1, 30]);
  });

  it('acquires a lock on its last retry if the holder released it without a pub/sub message', async () => {
    const { trueClock, pod, everywhere, sleep } = dropInFixture(count);
    everywhere('SET', 'a', 'theirs', 'PX', '60000');
    void sleep(90).then(() => everywhere('DEL', 'a'));
    const { value } = await advanceUntilSettled(
      trueClock,
      pod({ retryCount: 1, retryDelay: 100, retryJitter: 0 }).acquire(['a'], 500),
    );
    expect((value as Lock).attempts).toHaveLength(2);
  });

  it.each(['tidelock', 'redlock'])(
    'extends and releases a Lock constructed from the value of a key that %s wrote, but not from a wrong value',
    async (owner) => {
      const { trueClock, pod, everywhere } = dropInFixture(count);
      const [api, worker] = [pod({ retryCount: 1, retryDelay: 20, retryJitter: 0 }), pod()];
      const value = owner === 'tidelock' ? (await api.acquire(['a'], 5_000)).value : 'c0ffee';
      if (owner === 'redlock') everywhere('SET', 'a', value, 'PX', '5000');
      const rebuilt = (text: string) => new Lock(worker, ['a'], text, [], trueClock.nowMs() + 1_000);
      await expect(rebuilt('other').extend(9_000)).rejects.toThrow(NO_QUORUM);
      await expect(rebuilt('other').release()).rejects.toThrow(NO_QUORUM);
      await rebuilt(value).extend(10);
      expect(everywhere('PTTL', 'a')).toEqual(Array(count).fill(5_000));
      const longer = await rebuilt(value).extend(9_000);
      expect(everywhere('PTTL', 'a')).toEqual(Array(count).fill(9_000));
      await longer.release();
      expect((await advanceUntilSettled(trueClock, api.acquire(['a'], 1_000))).tookMs).toBe(0);
    },
  );
});

it("keeps a waiter's queue position across its retries, and polls rarely", async () => {
  const { trueClock, node, pod, sleep } = dropInFixture();
  const order: number[] = [];
  const calls = [];
  for (let index = 0; index < 4; index++) {
    const redlock = pod({ retryCount: 1_000, retryDelay: 5, retryJitter: 5 });
    calls.push(redlock.using(['a'], 5_000, () => sleep(200).then(() => order.push(index))));
    await advanceTime(trueClock, 7);
  }
  await advanceUntilSettled(trueClock, Promise.all(calls));
  expect(order).toEqual([0, 1, 2, 3]);
  expect(node.receivedScriptNames.filter((script) => script === 'wait').length).toBeLessThan(20);
});

describe('callers in one process', () => {
  it('get the lock in call order, and only give up after all their attempts', async () => {
    const { trueClock, pod, sleep } = dropInFixture();
    const redlock = pod({ retryCount: 5, retryDelay: 100, retryJitter: 0 });
    const order: number[] = [];
    const calls = Array.from({ length: 6 }, (_, index) =>
      redlock.using(['a'], 5_000, () => sleep(140).then(() => order.push(index))).catch((error) => error),
    );
    await advanceTime(trueClock, 700, 10);
    expect(order).toEqual([0, 1, 2, 3]);
    expect((await Promise.all(calls.slice(4))).map(({ attempts }) => attempts.length)).toEqual([6, 6]);
  });

  it("aren't blocked by a caller that is waiting for several resources", async () => {
    const { trueClock, pod } = dropInFixture();
    const redlock = pod({ retryCount: -1 });
    const b = await redlock.acquire(['b'], 60_000);
    const both = redlock.acquire(['a', 'b'], 1_000);
    await advanceTime(trueClock, 50, 10);
    const { value, tookMs } = await advanceUntilSettled(trueClock, redlock.acquire(['a'], 60_000), 10);
    expect(tookMs).toBeLessThan(1_000);
    await Promise.all([b.release(), (value as Lock).release()]);
    expect((await advanceUntilSettled(trueClock, both, 10)).value).toBeInstanceOf(Lock);
  });
});

describe('using', () => {
  it('extends the lock at automaticExtensionThreshold, and passes an AbortSignal that stays unaborted', async () => {
    const { trueClock, pod, sleep, everywhere } = dropInFixture();
    const running = pod().using(['a'], 1_000, async (signal, context) => {
      await sleep(2_000);
      return { signal, context };
    });
    await advanceTime(trueClock, 2_010, 2);
    const { signal, context } = await running;
    expect([signal instanceof AbortSignal, signal.aborted, context.extensions]).toEqual([true, false, 4]);
    expect(everywhere('EXISTS', 'a')).toEqual([0]);
  });

  it("aborts the signal by the deadline if extensions are lost, and rethrows the callback's error", async () => {
    const { trueClock, pod, node } = dropInFixture();
    let seen: unknown;
    const running = pod().using(['a'], 1_000, async (signal) => {
      node.linkBehaviour = () => ({ fault: 'request-lost' });
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      seen = [signal.error instanceof ExecutionError, node.engine.call('EXISTS', 'a')];
      throw new Error('mine');
    });
    expect((await advanceUntilSettled(trueClock, running, 4)).value).toEqual(new Error('mine'));
    expect(seen).toEqual([true, 1]);
  });

  it("tries a failed extension again while the lock is valid, and doesn't abort the signal", async () => {
    const { trueClock, pod, sleep } = dropInFixture();
    const extend = vi.spyOn(Redlock.prototype, 'extend').mockRejectedValueOnce(new Error('unreachable'));
    onTestFinished(() => extend.mockRestore());
    const running = pod().using(['a'], 1_000, async (signal, context) => {
      await sleep(900);
      return [signal.aborted, context.extensions];
    });
    await advanceTime(trueClock, 910, 2);
    expect([await running, extend.mock.calls.length]).toEqual([[false, 1], 2]);
  });

  it('rejects if the lock was lost before the callback returned', async () => {
    const { pod, everywhere } = dropInFixture();
    await expect(pod().using(['a'], 1_000, async () => everywhere('DEL', 'a'))).rejects.toThrow(NO_QUORUM);
  });

  it('acquires and releases through the methods that a subclass overrides', async () => {
    const release = vi.fn(async () => ({ attempts: [] }));
    class Fake extends Redlock {
      override async acquire(resources: string[]): Promise<Lock> {
        const lock: Lock = {
          redlock: this,
          resources,
          value: '',
          attempts: [],
          expiration: 9e15,
          release,
          extend: async () => lock,
        } as never;
        return lock;
      }
    }
    expect(await new Fake([{} as never]).using(['a'], 1_000, async () => 7)).toBe(7);
    expect(release).toHaveBeenCalledOnce();
  });
});

describe('the redlock 4 API', () => {
  it('locks, extends in place and unlocks, with promises and callbacks', async () => {
    const { pod, everywhere } = dropInFixture();
    const redlock = pod();
    const lock = await new Promise<Lock4 | undefined>(
      (resolve) => void redlock.lock('a', 1_000, (_, got) => resolve(got)),
    );
    expect(lock).toMatchObject({
      resource: ['a'],
      attempts: 1,
      attemptsRemaining: 9,
      value: everywhere('GET', 'a')[0],
    });
    expect(lock).toBeInstanceOf(Redlock.Lock);
    expect(await lock?.extend(3_000)).toBe(lock);
    await new Redlock.Lock(redlock, 'a', lock?.value ?? '', 9e15, 1).unlock();
    expect(everywhere('EXISTS', 'a')).toEqual([0]);
  });

  it("extends and unlocks a plain object with a lock's resource, value and expiration", async () => {
    const { pod, everywhere } = dropInFixture();
    const { resource, value, expiration } = await pod().acquire('a', 1_000);
    const copy = { resource, value, expiration } as Lock4;
    expect(await pod().extend(copy, 3_000)).toMatchObject({ value, expiration: expiration + 1_980 });
    await expect(pod().unlock({ ...copy, resource: 'b' } as Lock4)).rejects.toBeInstanceOf(LockError);
    await pod().unlock(copy);
    expect(everywhere('EXISTS', 'a')).toEqual([0]);
  });

  it('throws LockError with the messages of redlock 4', async () => {
    const { trueClock, pod } = dropInFixture();
    const lock = await pod().lock('a', 100);
    await expect(pod({ retryCount: 0 }).lock('a', 100)).rejects.toMatchObject({
      name: 'LockError',
      message: 'Exceeded 0 attempts to lock the resource "a".',
      attempts: 1,
    });
    await advanceTime(trueClock, 200, 50);
    await expect(lock.extend(100)).rejects.toThrow(
      'Cannot extend lock on resource "a" because the lock has already expired.',
    );
    await expect(lock.unlock()).rejects.toBeInstanceOf(LockError);
  });
});

it('accepts any number of resource names, of any length, and very long durations', async () => {
  const { pod, everywhere } = dropInFixture();
  const names = ['', 'x'.repeat(5_000), ...Array.from({ length: 1_000 }, (_, i) => `n${i}`)];
  const lock = await pod().acquire(names, 9e14);
  expect(everywhere('EXISTS', ...names)).toEqual([names.length]);
  await (await lock.extend(27e14)).release();
  await (await (await pod().acquire([], 1_000)).extend(1_000)).release();
  expect(everywhere('EXISTS', ...names)).toEqual([0]);
});

it("doesn't overwrite other data that is stored under a lock's name", async () => {
  const { pod, everywhere } = dropInFixture();
  everywhere('ZADD', 'board', '1', 'ada');
  everywhere('EXPIRE', 'board', '60');
  await expect(pod({ retryCount: 0 }).acquire(['board'], 1_000)).rejects.toThrow(NO_QUORUM);
  expect(everywhere('ZCARD', 'board')).toEqual([1]);
});

it('stores locks in the database selected by the db setting', async () => {
  const { pod, node } = dropInFixture();
  const lock = await pod({ db: 3 }).acquire(['a'], 1_000);
  const read = "redis.call('SELECT', ARGV[1]) return redis.call('GET', 'a')";
  expect(['0', '3'].map((db) => node.engine.eval(read, [], [db]))).toEqual([null, lock.value]);
});

it('throws for a per-call db, and for an invalid one, which @sesamecare-oss/redlock takes for 0', async () => {
  const { pod, everywhere } = dropInFixture();
  await expect(pod().acquire(['a'], 1_000, { db: 3 })).rejects.toThrow('Pass it to the constructor');
  expect(everywhere('EXISTS', 'a')).toEqual([0]);
  for (const db of [-1, 0.5, 16, '3'])
    expect(() => pod({ db: db as number })).toThrow('db must be a whole number from 0 to 15');
});

it('rejects invalid arguments with the messages of redlock', async () => {
  const redlock = dropInFixture().pod();
  expect(() => new Redlock([])).toThrow('Redlock must be instantiated with at least one redis client.');
  expect(() => new Redlock(redlock.clients, {}, { acquireScript: String })).toThrow(
    "acquireScript isn't supported",
  );
  await expect(redlock.acquire(['a'], 1.5)).rejects.toThrow(
    'Duration must be an integer value in milliseconds.',
  );
  await expect(redlock.acquire(['a'], 0)).rejects.toThrow('at least 5 milliseconds');
  await expect(redlock.using(['a'], 550, async () => {})).rejects.toThrow('at least 100ms greater');
});
