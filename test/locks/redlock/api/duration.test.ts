import { expect, it, onTestFinished, vi } from 'vitest';
import { toMs } from '../../../../src/base/input/duration.ts';
import { Engine, manualClock } from '../../../../src/index.ts';
import { resolveSettings } from '../../../../src/locks/redlock/option.ts';
import { retryDelayMs } from '../../../../src/locks/redlock/wait/retry.ts';
import { resolveHost } from '../../../../src/locks/redlock/wiring/host.ts';
import { Redlock as DropIn } from '../../../../src/node-redlock.ts';
import { type Duration, Redlock, redisFence } from '../../../../src/redlock.ts';

const MINUTE = Temporal.Duration.from({ minutes: 1 });

function setUp() {
  const clock = manualClock();
  const engine = new Engine({ clock });
  const readTtlMs = (key = 'lock:{a}') => engine.call('PTTL', key);
  return {
    clock,
    engine,
    readTtlMs,
    locks: new Redlock([engine], { clock }),
    dropIn: new DropIn([engine.connect()]),
  };
}

type Call = (duration: Duration, setup: ReturnType<typeof setUp>) => Promise<unknown>;

/** Each call resolves to the milliseconds that Redis has received. */
const CALLS: Readonly<Record<string, Call>> = {
  acquire: (ttl, { locks, readTtlMs }) => locks.acquire('a', ttl).then(() => readTtlMs()),
  tryAcquire: (ttl, { locks, readTtlMs }) => locks.tryAcquire('a', ttl, {}).then(() => readTtlMs()),
  using: (ttl, { locks, readTtlMs }) => locks.using('a', ttl, () => readTtlMs()),
  ttlMs: (ttlMs, { locks, readTtlMs }) => locks.using('a', { ttlMs }, () => readTtlMs()),
  maxHoldMs: (maxHoldMs, { locks, readTtlMs }) =>
    locks.using('a', { ttlMs: 90_000, maxHoldMs }, () => readTtlMs()),
  extend: async (ttl, { locks, readTtlMs }) => (await locks.acquire('a')).extend(ttl).then(() => readTtlMs()),
  transfer: async (ttl, { locks, readTtlMs }) =>
    (await locks.acquire('a')).transfer(ttl).then(() => readTtlMs()),
  adopt: async (ttlMs, { locks, readTtlMs }) =>
    locks.adopt(await (await locks.acquire('a')).transfer(), { ttlMs }, () => readTtlMs()),
  elect: (ttlMs, { locks, readTtlMs }) =>
    new Promise((resolve) => locks.elect('a', () => resolve(readTtlMs()), { ttlMs })),
  idleMs: async (idleMs, { engine, readTtlMs }) =>
    redisFence(engine, { idleMs })
      .enter({ resources: ['a'], token: 1 })
      .then(() => readTtlMs('fence:{a}')),
  "the drop-in's acquire": (ttl, { dropIn, readTtlMs }) =>
    dropIn.acquire(['a'], ttl).then(() => readTtlMs('a')),
  "the drop-in's using": (ttl, { dropIn, readTtlMs }) => dropIn.using(['a'], ttl, async () => readTtlMs('a')),
  "the drop-in's extend": async (ttl, { dropIn, readTtlMs }) =>
    (await dropIn.lock('a', 1_000)).extend(ttl).then(() => readTtlMs('a')),
  "the drop-in's retryDelay": async (retryDelay, { engine }) =>
    new DropIn([engine.connect()], { retryDelay }).settings.retryDelay,
  "retry's result": async (delay) => retryDelayMs(() => delay, 1, { random: () => 1 }),
  "retry's backoff": async (delay) => retryDelayMs({ baseMs: delay, capMs: delay }, 3, { random: () => 1 }),
};

class Seconds {
  readonly #count = 60;
  get amount() {
    return this.#count;
  }
}

it.each(Object.entries(CALLS))('%s takes a Temporal.Duration, and no other object', async (_, call) => {
  expect(await call(MINUTE, setUp())).toBe(60_000);
  await expect(call(Temporal.Duration.from({ months: 1 }), setUp())).rejects.toThrow(
    "can't be P1M, because months have no fixed length",
  );
  for (const other of [
    new Date(60_000),
    Temporal.Now.instant(),
    Promise.resolve(60_000),
    Object(60_000),
    new Seconds(),
  ])
    await expect(call(other as never, setUp())).rejects.toThrow(
      /must be a number of milliseconds|takes an object of options/,
    );
});

it('every length of time of a Redlock may be a Temporal.Duration', () => {
  const names = [
    'ttlMs',
    'minValidityMs',
    'waitMs',
    'maxHoldMs',
    'instanceTimeoutMs',
    'spareAfterMs',
    'maxTtlMs',
    'tombstoneMs',
    'counterIdleMs',
  ];
  const toOptions = (value: Duration) => Object.fromEntries(names.map((name) => [name, value]));
  expect(resolveSettings(toOptions(MINUTE), resolveHost())).toMatchObject({
    ...toOptions(60_000),
    protectedTtlMs: 60_000,
  });
});

it('a job, a wait and a shutdown take a Temporal.Duration', async () => {
  const { locks, clock } = setUp();
  const run = async () => (await locks.runOnce('job', { periodMs: MINUTE, waitMs: MINUTE }, () => {})).ran;
  expect([await run(), await run(), await clock.advanceAsync(60_000).then(run)]).toEqual([true, false, true]);
  await (await locks.tryAcquire('a', { waitMs: new Temporal.Duration() } as object))?.release();
  await expect(locks.close(MINUTE as never)).rejects.toThrow(
    'close takes an object of options, not a Temporal.Duration',
  );
  await locks.close({ drainMs: MINUTE, timeoutMs: MINUTE });
});

it('a day is 24 hours, and a fraction of a millisecond is rounded up', () => {
  expect(
    [{ days: 1 }, { microseconds: 5_001 }].map((each) => toMs('ttlMs', Temporal.Duration.from(each))),
  ).toEqual([86_400_000, 6]);
});

it('an instance of a class of options is no length of time, even if it sets none', async () => {
  class Options {}
  expect((await setUp().locks.acquire('a', new Options())).isHeld).toBe(true);
});

it('locks work in a runtime without Temporal', async () => {
  vi.stubGlobal('Temporal', undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
  expect(await CALLS.ttlMs?.(60_000, setUp())).toBe(60_000);
});
