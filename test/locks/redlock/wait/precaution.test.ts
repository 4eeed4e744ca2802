/** The waits on a healthy server: one without lock data, one that has evicted it, and one that can't be identified. */
import { Redis } from 'ioredis';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { REDIRECTED_FLAG_KEY, SERVERS_KEY } from '../../../../src/base/clock/test-servers.ts';
import type { InternalInstance } from '../../../../src/client/internal-instance.ts';
import { toInstance } from '../../../../src/client/lock/to-instance.ts';
import { Engine, manualClock } from '../../../../src/index.ts';
import DropIn from '../../../../src/node-redlock.ts';
import { LockUnavailable, Redlock } from '../../../../src/redlock.ts';
import { advanceTime, advanceUntilSettled, serviceFixture } from '../../../support/redlock/quorum.ts';
import { captureWarnings, expectWarning } from '../../../support/warnings.ts';

const GRACE_MS = 10_102;
const MINUTE_MS = 60_000;
/** The variables that each runner sets, and that child processes inherit. Only Vitest is really running here. */
const VITEST = { VITEST: 'true', VITEST_WORKER_ID: '1' };
const NODE_TEST = { NODE_TEST_CONTEXT: 'child-v8', NODE_TEST_WORKER_ID: '1' };
const PLAYWRIGHT = { TEST_WORKER_INDEX: '0', TEST_PARALLEL_INDEX: '0' };

/** Makes an engine look like a Redis on this host. */
const at =
  (host: string) =>
  ({ isEngine: _, ...instance }: InternalInstance): InternalInstance => ({ ...instance, host: () => host });
const remote = at('redis.internal');

function stubEnvironment(variables: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

describe('the first lock on a server without lock data', () => {
  it('waits in a process that also imports tidelock/ioredis', async () => {
    await import('../../../../src/test-tools/testing/drop-in/ioredis.ts');
    captureWarnings('TIDELOCK_NEW_SERVER');
    await using engine = new Engine();
    const locks = new Redlock([remote(toInstance(engine, 'redis'))]);
    await expect(locks.acquire('job', { waitMs: 0 })).rejects.toThrow('is new or was emptied');
  });

  it.each<[string, number, Record<string, string>, number]>([
    ['redis.internal', 0, {}, GRACE_MS],
    ['redis.internal', 14 * MINUTE_MS, {}, GRACE_MS],
    ['redis.internal', 16 * MINUTE_MS, {}, 0],
    ['redis.internal', 0, { NODE_ENV: 'test' }, GRACE_MS],
    ['redis.internal', 0, { TIDELOCK_TEST: '1' }, GRACE_MS],
    ['redis.internal', 0, VITEST, 0],
    ['redis.internal', 0, { ...VITEST, NODE_ENV: 'production' }, GRACE_MS],
    ['redis.internal', 0, { JEST_WORKER_ID: '1' }, GRACE_MS],
    ['redis.internal', 0, NODE_TEST, GRACE_MS],
    ['redis.internal', 0, PLAYWRIGHT, GRACE_MS],
    ['localhost', 0, NODE_TEST, 0],
    ['localhost', 0, PLAYWRIGHT, 0],
    ['localhost', 0, { ...NODE_TEST, NODE_ENV: 'production' }, GRACE_MS],
    ['localhost', 0, { JEST_WORKER_ID: '1' }, GRACE_MS],
    ['localhost', 0, { VITEST: 'true', VITEST_WORKER_ID: '' }, GRACE_MS],
    ['localhost', 0, { NODE_TEST_CONTEXT: 'child-v8' }, GRACE_MS],
    ['localhost', 0, { TEST_WORKER_INDEX: '0' }, GRACE_MS],
    ['localhost', 0, {}, GRACE_MS],
    ['localhost', 6_000, {}, GRACE_MS - 6_000],
    ['localhost', 13_000, {}, 0],
    ['localhost', 13_000, { NODE_ENV: 'production' }, GRACE_MS],
    ['localhost', 13_000, { NODE_ENV: 'staging' }, GRACE_MS],
    ['localhost', 0, { NODE_ENV: 'test' }, 0],
    ['localhost', 0, { TIDELOCK_TEST: '1' }, 0],
  ])('on %s, up for %i ms, with the variables %j, waits %i ms', async (host, uptimeMs, variables, waitMs) => {
    stubEnvironment(variables);
    const warnings = captureWarnings('TIDELOCK_NEW_SERVER');
    const { trueClock, pod } = serviceFixture();
    trueClock.advance(uptimeMs);
    const { value, tookMs } = await advanceUntilSettled(
      trueClock,
      pod({}, at(host)).using('a', () => 1),
      250,
    );
    // A server reports its uptime in whole seconds, and tidelock rounds that down.
    expect([value, tookMs >= waitMs, tookMs <= (waitMs && waitMs + 2_500)]).toEqual([1, true, true]);
    const seconds = warnings.map((each) =>
      Number(/wait about (\d+) s.*quarantineNewServers: false/.exec(each)?.[1]),
    );
    expect(seconds).toEqual(waitMs === 0 ? [] : [expect.closeTo(tookMs / 1_000, -0.3)]);
  });

  const [suite, test] = [() => {}, () => {}];
  const MOCHA = { describe: suite, context: suite, it: test, specify: test };
  const JEST = { [Symbol.for('jest-native-promise')]: Promise };
  const REGISTER = { [SERVERS_KEY]: { [REDIRECTED_FLAG_KEY]: true } };

  it.each<[string, string, boolean, object]>([
    ['functions called describe and it', '', true, { describe: suite, it: test }],
    ["Mocha's globals", '', false, MOCHA],
    ["Mocha's globals", 'production', true, MOCHA],
    ["Jest's sandbox", '', false, JEST],
    ["Jest's sandbox", 'production', true, JEST],
    ['tidelock/register', '', false, REGISTER],
    ['tidelock/register', 'production', true, REGISTER],
  ])('with %s and NODE_ENV=%j, waits: %s', async (_, NODE_ENV, waits, globals) => {
    stubEnvironment({ NODE_ENV });
    captureWarnings('TIDELOCK_NEW_SERVER');
    for (const key of Reflect.ownKeys(globals)) vi.stubGlobal(key, Reflect.get(globals, key));
    onTestFinished(() => void vi.unstubAllGlobals());
    const call = serviceFixture().pod({}, remote).acquire('a', { waitMs: 0 });
    expect((await call.catch((error: unknown) => error)) instanceof LockUnavailable).toBe(waits);
  });

  it('is skipped under node --test without isolation, which sets no NODE_TEST_CONTEXT', async () => {
    process.execArgv.push('--test');
    onTestFinished(() => void process.execArgv.pop());
    expect(
      await serviceFixture()
        .pod({}, remote)
        .using('a', { waitMs: 0 }, () => 1),
    ).toBe(1);
  });

  it.each([1, 3])(
    'keeps a new process out after %i servers have restarted empty under a lock',
    async (count) => {
      expectWarning('TIDELOCK_NEW_SERVER');
      const { trueClock, nodes, pod } = serviceFixture(count);
      const lock = await pod().acquire('job');
      for (const node of nodes) node.restartEmpty();
      const isHeldAtGrant = pod({}, remote).using('job', { waitMs: MINUTE_MS }, () => lock.isHeld);
      expect((await advanceUntilSettled(trueClock, isHeldAtGrant, 250)).value).toBe(false);
    },
  );

  const CALLS: Readonly<Record<string, (locks: Redlock) => Promise<unknown>>> = {
    using: (locks) => locks.using('a', () => true),
    tryAcquire: async (locks) => (await locks.tryAcquire('a'))?.isHeld,
    tryUsing: async (locks) => (await locks.tryUsing('a', () => {})).ran,
    'a semaphore': async (locks) => (await locks.tryAcquire('a', { permits: 2 }))?.isHeld,
    runOnce: async (locks) => (await locks.runOnce('a', { periodMs: 5_000 }, () => {})).ran,
    elect: (locks) => new Promise((resolve, onError) => locks.elect('a', () => resolve(true), { onError })),
  };

  describe.each(Object.entries(CALLS))('%s', (_, call) => {
    beforeEach(() => expectWarning('TIDELOCK_NEW_SERVER'));

    it.each([10_000, MINUTE_MS, 100_000])(
      'waits out the first wait with a maxTtlMs of %i',
      async (maxTtlMs) => {
        const { trueClock, pod } = serviceFixture();
        const { value, tookMs } = await advanceUntilSettled(trueClock, call(pod({ maxTtlMs }, remote)), 500);
        expect([value, tookMs > maxTtlMs, tookMs < maxTtlMs + 4_000]).toEqual([true, true, true]);
      },
    );

    it('waits if it is the first call since two of three servers restarted empty, 16 minutes ago', async () => {
      const { trueClock, nodes, pod } = serviceFixture(3);
      const previous = pod();
      await previous.using('a', () => {});
      await previous.close();
      for (const node of nodes.slice(1)) node.restartEmpty();
      trueClock.advance(16 * MINUTE_MS);
      const { value, tookMs } = await advanceUntilSettled(trueClock, call(pod({}, remote)), 250);
      expect([value, tookMs >= GRACE_MS, tookMs < GRACE_MS + 4_000]).toEqual([true, true, true]);
    });
  });

  it('is waited out by the drop-in, even if that takes over a minute', async () => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { trueClock, node } = serviceFixture();
    const client = { ...remote(node.instance), [Symbol.for('tidelock.world')]: trueClock };
    const call = new DropIn([client], { maxTtlMs: MINUTE_MS, retryCount: 0 }).using(
      ['a'],
      5_000,
      async () => 1,
    );
    expect((await advanceUntilSettled(trueClock, call, 500)).value).toBe(1);
  });

  it.each<[string, (pod: (options?: object) => Redlock) => Promise<unknown>]>([
    ['acquire', (pod) => pod().acquire('a', { waitMs: 500 })],
    ['runOnce', (pod) => pod().runOnce('a', { periodMs: MINUTE_MS, waitMs: 500 }, () => {})],
    ['tryAcquire', (pod) => pod({ waitMs: 500 }).tryAcquire('a')],
  ])('%s keeps an explicit waitMs', async (_, call) => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { trueClock, pod } = serviceFixture();
    const { value, tookMs } = await advanceUntilSettled(
      trueClock,
      call((options) => pod(options, remote)),
      50,
    );
    expect([value, tookMs <= 600]).toEqual([expect.any(LockUnavailable), true]);
  });

  it.each(['its signal', 'close()'])('tryAcquire stops waiting at %s', async (cause) => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { trueClock, pod } = serviceFixture();
    const [locks, controller] = [pod({}, remote), new AbortController()];
    const call = locks.tryAcquire('a', { signal: controller.signal }).catch((error: unknown) => error);
    await advanceTime(trueClock, 1_000, 500);
    if (cause === 'close()') void locks.close();
    else controller.abort();
    expect(await advanceUntilSettled(trueClock, call)).toEqual({ value: expect.any(Error), tookMs: 0 });
  });
});

it('tryAcquire still rejects at once after a restart with data', async () => {
  const { node, pod } = serviceFixture();
  const locks = pod();
  await locks.using('a', () => {});
  node.restartWith(node.engine.snapshot());
  await expect(locks.tryAcquire('a')).rejects.toThrow('grace period');
});

it('a server that can never grant a lock is refused at once, with the cause', async () => {
  // The clock stands still, so a call that waits would never return.
  const clock = manualClock();
  await using engine = new Engine({ clock });
  engine.call('ACL', 'SETUSER', 'default', '-info', '-object');
  const redis = new Redis({ ...engine.ioredis(), enableReadyCheck: false });
  onTestFinished(() => redis.disconnect());
  await expect(new Redlock([redis], { clock }).acquire('a', { waitMs: MINUTE_MS })).rejects.toThrow('+info');
  await expect(new DropIn([redis], { retryCount: -1 }).acquire(['a'], 1_000)).rejects.toThrow('+info');
});

it('the first wait is explained once, also for a quorum whose clients have reconnected before their first lock', async () => {
  const warnings = captureWarnings();
  const { trueClock, nodes, pod } = serviceFixture(3);
  const locks = pod({}, remote);
  for (const node of nodes) node.reconnect();
  await advanceUntilSettled(
    trueClock,
    locks.using('a', () => {}),
    250,
  );
  expect(warnings).toEqual([expect.stringContaining('node-1 or node-2 or node-3 has no lock data')]);
});
