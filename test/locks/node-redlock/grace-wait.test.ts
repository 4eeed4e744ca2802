/** Calls of the drop-in during a grace period or an outage, and the order of its commands. */
import { beforeEach, describe, expect, it, vi } from 'vitest';
import Redlock, { ExecutionError, Lock, LockError, type Settings } from '../../../src/node-redlock.ts';
import { LockUnavailable } from '../../../src/redlock.ts';
import { dropInFixture } from '../../support/redlock/drop-in.ts';
import { advanceTime, advanceUntilSettled, flushPending } from '../../support/redlock/quorum.ts';
import { expectWarning } from '../../support/warnings.ts';

async function restarted(servers: number, settings: Settings = {}, maxQueueMs?: number) {
  const all = dropInFixture(servers);
  for (const { instance } of all.nodes) instance.maxQueueMs = () => maxQueueMs;
  const [holder, rival] = [all.pod(), all.pod(settings)];
  await (await rival.acquire(['warm'], 1_000)).release();
  const lock = await holder.acquire(['a'], 60_000);
  await advanceTime(all.trueClock, 100, 20);
  for (const node of all.nodes) node.restartEmpty();
  for (const node of all.nodes) node.reconnect();
  await flushPending();
  return { ...all, lock, rival };
}

describe.each([1, 3])('after %i servers have restarted without their data', (servers) => {
  beforeEach(() => expectWarning('TIDELOCK_NEW_SERVER'));

  it.each([0, 10])(
    'a call with retryCount: %i waits for the grace period, and reports no error',
    async (retryCount) => {
      const { trueClock, rival } = await restarted(servers, { retryCount });
      const errors = vi.fn();
      rival.on('error', errors);
      const { value, tookMs } = await advanceUntilSettled(trueClock, rival.acquire(['b'], 1_000), 20);
      expect(value).toBeInstanceOf(Lock);
      expect([tookMs > 10_000, tookMs < 10_600, (value as Lock).attempts.length]).toEqual([true, true, 1]);
      expect(errors).not.toHaveBeenCalled();
    },
  );

  it('the holder reclaims its lock, and a rival has all its retries after the grace period', async () => {
    const { trueClock, everywhere, lock, rival } = await restarted(servers);
    expect(everywhere('GET', 'a')).toEqual(Array(servers).fill(lock.value));
    const { value, tookMs } = await advanceUntilSettled(trueClock, rival.acquire(['a'], 1_000), 20);
    expect((value as ExecutionError).cause).toMatchObject({ isContention: true });
    expect([(value as ExecutionError).attempts.length, tookMs > 11_500, tookMs < 13_000]).toEqual([
      11,
      true,
      true,
    ]);
  });

  it('callers of one name take turns afterwards', async () => {
    const { trueClock, rival, sleep } = await restarted(servers);
    const calls = Array.from({ length: 4 }, () => rival.using(['b'], 1_000, () => sleep(300).then(() => 1)));
    expect((await advanceUntilSettled(trueClock, Promise.all(calls), 20)).value).toEqual([1, 1, 1, 1]);
  });
});

describe('with a client that is configured to fail fast', () => {
  beforeEach(() => expectWarning('TIDELOCK_NEW_SERVER'));

  const ADVICE = /grace period, for \d+ s more\. .*restart: 'nothing' turns the grace period off/;

  it('a call without retries fails at once, and its message says how to turn the grace period off', async () => {
    const { trueClock, rival } = await restarted(1, { retryCount: 0 }, 0);
    const outages = vi.fn();
    rival.on('clientError', outages);
    const { value, tookMs } = await advanceUntilSettled(trueClock, rival.acquire(['b'], 1_000));
    expect([(value as Error).message, tookMs]).toEqual([expect.stringMatching(ADVICE), 0]);
    expect((value as ExecutionError).cause).toBeInstanceOf(LockUnavailable);
    expect(outages.mock.calls).toMatchObject([[{ message: expect.stringContaining('grace period') }]]);
  });

  it("redlock 4's error has the same advice", async () => {
    const { rival } = await restarted(1, { retryCount: 0 }, 0);
    const error = await rival.lock('b', 1_000).catch((thrown: unknown) => thrown);
    expect([error instanceof LockError, (error as Error).message]).toEqual([
      true,
      expect.stringMatching(ADVICE),
    ]);
  });

  it('a call fails when its retries are used up, and leaves no lock behind', async () => {
    const { trueClock, node, rival } = await restarted(1, {}, 100);
    const { value, tookMs } = await advanceUntilSettled(trueClock, rival.acquire(['b'], 30_000), 50);
    expect([value instanceof ExecutionError, tookMs < 2_500]).toEqual([true, true]);
    await advanceTime(trueClock, 12_000, 500);
    expect(node.engine.call('EXISTS', 'b')).toBe(0);
  });

  it('a call still waits if its attempts would have been queued for long enough', async () => {
    const { trueClock, rival } = await restarted(1, {}, 1_000);
    expect((await advanceUntilSettled(trueClock, rival.acquire(['b'], 1_000), 50)).value).toBeInstanceOf(
      Lock,
    );
  });
});

it('a call whose client quits during the grace period fails soon, and leaves no lock behind', async () => {
  expectWarning('TIDELOCK_NEW_SERVER');
  const { trueClock, node, rival } = await restarted(1);
  const call = rival.acquire(['b'], 30_000);
  await advanceTime(trueClock, 1_000, 50);
  node.linkBehaviour = () => ({ fault: 'refused' });
  const { value, tookMs } = await advanceUntilSettled(trueClock, call, 50);
  expect([value instanceof ExecutionError, tookMs < 4_000]).toEqual([true, true]);
  node.linkBehaviour = () => ({});
  await advanceTime(trueClock, 12_000, 500);
  expect(node.engine.call('EXISTS', 'b')).toBe(0);
});

it('a call outlasts an outage of 30 s, as it does with redlock', async () => {
  const { trueClock, node, pod } = dropInFixture();
  const redlock = pod();
  await (await redlock.acquire(['a'], 5_000)).release();
  node.linkBehaviour = () => ({ requestDelayMs: Math.max(0, 30_000 - trueClock.monotonicMs()) });
  const { value, tookMs } = await advanceUntilSettled(trueClock, redlock.acquire(['a'], 5_000), 50);
  expect([value instanceof Lock, tookMs < 31_000]).toEqual([true, true]);
});

describe('while the client queues its commands during an outage of 90 s', () => {
  const OUTAGE_MS = 90_000;

  async function beforeOutage(settings: Settings) {
    const { trueClock, node, pod } = dropInFixture();
    const redlock = pod(settings);
    const lock = await redlock.acquire(['held'], 200_000);
    node.linkBehaviour = () => ({ requestDelayMs: Math.max(0, OUTAGE_MS - trueClock.monotonicMs()) });
    const settle = async <T>(call: Promise<T>) => (await advanceUntilSettled(trueClock, call, 100)).value;
    return { trueClock, node, redlock, lock, settle };
  }

  it('acquire, extend and release succeed without any retries', async () => {
    const calls = [
      (redlock: Redlock) => redlock.acquire(['a'], 1_000),
      (_: Redlock, lock: Lock) => lock.extend(200_000),
      (_: Redlock, lock: Lock) => lock.release(),
    ];
    for (const call of calls) {
      const { trueClock, redlock, lock, settle } = await beforeOutage({ retryCount: 0 });
      expect(await settle<unknown>(call(redlock, lock))).not.toBeInstanceOf(Error);
      expect(trueClock.monotonicMs()).toBeLessThan(OUTAGE_MS + 1_000);
    }
  });

  it('callers of one name keep their retries, and take turns afterwards', async () => {
    const { trueClock, redlock, settle } = await beforeOutage({});
    const work = () => new Promise<number>((resolve) => trueClock.setTimer(() => resolve(1), 200));
    await advanceTime(trueClock, OUTAGE_MS - 3_000, 1_000);
    const calls = Array.from({ length: 4 }, () => redlock.using(['a'], 5_000, work));
    expect(await settle(Promise.all(calls))).toEqual([1, 1, 1, 1]);
  });

  it('a call fails once the client has rejected as many commands as redlock would send', async () => {
    const { trueClock, node, redlock, settle } = await beforeOutage({ retryCount: 2 });
    const call = redlock.acquire(['a'], 1_000);
    await advanceTime(trueClock, 5_000, 100);
    node.linkBehaviour = () => ({ fault: 'refused' });
    expect(await settle(call)).toBeInstanceOf(ExecutionError);
    expect(trueClock.monotonicMs()).toBeLessThan(OUTAGE_MS / 3);
  });
});

it('releases and extensions reach the client before the call returns, even while it is busy', async () => {
  const { node, pod } = dropInFixture();
  const redlock = pod();
  const [first, ...others] = await Promise.all(['a', 'b', 'c'].map((name) => redlock.acquire([name], 5_000)));
  const calls = [first?.extend(60_000), ...others.map((lock) => lock.release())];
  expect([node.engine.call('PTTL', 'a'), node.engine.call('EXISTS', 'b', 'c')]).toEqual([60_000, 0]);
  await Promise.all(calls);
});

it('a release needs no second request if a waiter has queued meanwhile', async () => {
  const { trueClock, node, pod } = dropInFixture();
  const lock = await pod().acquire(['a'], 5_000);
  const waiting = pod().acquire(['a'], 5_000);
  await flushPending();
  expect(node.engine.call('EXISTS', 'tidelock:wait:{a}')).toBe(1);
  const released = lock.release();
  expect(node.engine.call('GET', 'a')).not.toBe(lock.value);
  await released;
  expect((await advanceUntilSettled(trueClock, waiting)).tookMs).toBe(0);
});

it("tidelockPrefix moves tidelock's own keys, but not the lock", async () => {
  const { node, pod } = dropInFixture();
  await pod({ tidelockPrefix: 'app:locks:' }).acquire(['a'], 5_000, { retryCount: 0 });
  const keys = ['a', 'app:locks:record', 'app:locks:record:memory'];
  expect((node.engine.call('KEYS', '*') as string[]).sort()).toEqual(keys);
  expect(() => new Redlock([node.instance], { tidelockPrefix: '{x}' })).toThrow(
    'tidelockPrefix must be a string without braces',
  );
});
