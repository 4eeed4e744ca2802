/** Tests locks on engines that share a manual clock and fail, as a user's own tests would. */
import { describe, expect, it } from 'vitest';
import { Engine, manualClock } from '../../../src/index.ts';
import NodeRedlock from '../../../src/node-redlock.ts';
import { LockUnavailable, Redlock, redisFence } from '../../../src/redlock.ts';
import { expectWarning } from '../../support/warnings.ts';

function createQuorum(rates = [1, 1, 1]) {
  const time = manualClock();
  const engines = rates.map((rate) => new Engine({ clock: time.withRate(rate), replica: true }));
  return { time, engines, locks: new Redlock(engines), rival: new Redlock(engines) };
}

const OUTAGES: Readonly<Record<string, (engine: Engine) => unknown>> = {
  killed: (engine) => engine.kill(),
  closed: (engine) => engine.close(),
  stalled: (engine) => engine.stall(),
  paused: (engine) => engine.call('CLIENT', 'PAUSE', 60_000, 'WRITE'),
};

describe.each(Object.keys(OUTAGES))('while engines are %s, and nobody advances the clock', (outage) => {
  const fail = OUTAGES[outage]!;

  it.each([0, 1, 2])('a quorum grants and releases locks without engine %i', async (index) => {
    const { engines, locks } = createQuorum();
    await (await locks.acquire('first')).release();
    await fail(engines[index]!);
    expect(await (await locks.acquire('order')).release()).toMatchObject({ wasHeld: true });
  });

  it('no lock is granted without a majority, but releasing and closing finish', async () => {
    const { engines, locks } = createQuorum();
    const held = await locks.acquire('first');
    for (const engine of engines.slice(1)) await fail(engine);
    await expect(locks.tryAcquire('order')).rejects.toBeInstanceOf(LockUnavailable);
    expect(await held.release()).toMatchObject({ wasHeld: false });
    await locks.close();
  });

  it('the drop-in gets no lock', async () => {
    const engine = new Engine({ clock: manualClock() });
    const redlock = new NodeRedlock([engine as never], { retryCount: 0 }).on('error', () => {});
    await fail(engine);
    await expect(redlock.acquire(['order'], 1_000)).rejects.toThrow();
  });
});

it('using() finishes quietly if its engine is closed meanwhile', async () => {
  const engine = new Engine();
  expect(await new Redlock([engine]).using('order', () => engine.close().then(() => 'done'))).toBe('done');
});

it('a waiting caller gets the lock when CLIENT PAUSE ends', async () => {
  const { time, engines, locks } = createQuorum([1]);
  const startMs = time.nowMs();
  engines[0]!.call('CLIENT', 'PAUSE', 2_000);
  await time.advanceUntil(locks.acquire('order'));
  expect(time.nowMs() - startMs).toSatisfy((ms: number) => ms >= 2_000 && ms <= 3_100);
});

it('a holder and its rival leave a demoted master, and the holder keeps its lock', async () => {
  const { time, engines, locks, rival } = createQuorum([1]);
  const held = await locks.acquire('order', { renew: true });
  await engines[0]!.failover({ planned: true });
  await time.advanceAsync(60_000);
  expect(await held.release()).toMatchObject({ wasHeld: true });
  expect((await time.advanceUntil(rival.acquire('order'))).token).toBeGreaterThan(held.token);
});

it('a renewed lock survives the loss of one engine, and then the data of another', async () => {
  const { time, engines, rival } = createQuorum([1, 1, 1.005]);
  const lock = await new Redlock(engines, { clock: time.withRate(0.995) }).acquire('order', { renew: true });
  await engines[0]!.kill();
  await engines[1]!.restart({ memory: 'lost' });
  await time.advanceAsync(30_000);
  expect(lock.isHeld).toBe(true);
  expect(await rival.tryAcquire('order')).toBeUndefined();
});

it.each([
  { fault: 'restart', graceMs: 10_102 },
  { fault: 'failover', graceMs: 25_254 },
] as const)(
  'after a $fault, the holder keeps its lock and others wait $graceMs ms',
  async ({ fault, graceMs }) => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { time, engines, locks, rival } = createQuorum([1]);
    const lock = await locks.acquire('order', { renew: true });
    const startMs = time.nowMs();
    await (fault === 'restart'
      ? engines[0]!.restart({ memory: 'lost' })
      : engines[0]!.failover({ loseLastMs: 1 }));
    await time.advanceUntil(rival.acquire('other'));
    expect(time.nowMs() - startMs).toSatisfy((ms: number) => ms >= graceMs && ms < graceMs + 50);
    expect([lock.isHeld, await rival.tryAcquire('order')]).toEqual([true, undefined]);
  },
);

it('locks run on true time by default, so an engine that is too fast gives the lock two holders', async () => {
  const { time, locks, rival } = createQuorum([1.5]);
  const lock = await locks.acquire('order');
  await time.advanceAsync(7_000);
  expect([lock.isHeld, (await rival.tryAcquire('order'))?.isHeld]).toEqual([true, true]);
});

it.each(['manualClock', 'manual'])(
  'tryAcquire settles after a split vote, with the clock %s',
  async (kind) => {
    const time = manualClock();
    const engines = [1, 2, 3].map(
      (seed) => new Engine(kind === 'manual' ? { clock: 'manual', seed } : { clock: time }),
    );
    await new Redlock(engines, { spareAfterMs: 0 }).acquire('order');
    for (const index of [0, 1, 2]) {
      const value = String(engines[index]!.call('GETDEL', 'lock:{order}'));
      expect(await new Redlock(engines, { spareAfterMs: 0 }).tryAcquire('order')).toBeUndefined();
      engines[index]!.call('SET', 'lock:{order}', value, 'PX', 10_000);
    }
  },
);

it("a paused process doesn't renew its lock, and the fence refuses it afterwards", async () => {
  const { time, engines, rival } = createQuorum([1]);
  const [clock, fence] = [time.withRate(1), redisFence(engines[0]!.connect())];
  const job = new Redlock(engines, { clock }).using('order', async (lock) => {
    await fence.enter(lock);
    await clock.pause(15_000);
    await fence.eval(lock, "redis.call('SET', KEYS[1], 1)", ['paid']);
  });
  await fence.enter(await time.advanceUntil(rival.acquire('order', { waitMs: 20_000 })));
  await expect(time.advanceUntil(job)).rejects.toMatchObject({ name: 'StaleToken' });
});

it('a connection with a latency uses up that much of its lock', async () => {
  const { time, engines } = createQuorum([1]);
  const [near, far] = [0, 40].map((latencyMs) => new Redlock([engines[0]!.connect({ latencyMs })]));
  await time.advanceUntil(far!.acquire('first'));
  const nearMs = (await near!.acquire('a')).remainingMs;
  expect((await time.advanceUntil(far!.acquire('b'))).remainingMs).toBe(nearMs - 40);
});

it.each(['restart', 'failover'])(
  'a new process gets a larger token after a %s that loses all data',
  async (fault) => {
    const engine = new Engine({ clock: manualClock(), replica: true });
    const takeToken = async () => {
      await using locks = new Redlock([engine]);
      return await locks.using('order', ({ token }) => token);
    };
    const before = await takeToken();
    await (fault === 'restart' ? engine.restart({ memory: 'lost' }) : engine.failover({ loseLastMs: 1 }));
    expect(await takeToken()).toBeGreaterThan(before);
  },
);

it('two clocks with the same seed give their locks different values', async () => {
  const lockOn = () => new Redlock([new Engine({ clock: manualClock() })]).acquire('order');
  expect((await lockOn()).value).not.toBe((await lockOn()).value);
});

it('rejects a clock that is not from manualClock', () => {
  expect(() => new Redlock([new Engine()], { clock: 'manual' as never })).toThrow('result of manualClock()');
});

it('rejects two connections to the same engine', () => {
  const engine = new Engine();
  expect(() => new Redlock([engine.connect(), engine.connect()])).toThrow('listed twice');
});

it('tryAcquire with waitForDisk fails at once on a stalled engine', async () => {
  const engine = new Engine({ clock: manualClock() });
  engine.stall();
  await expect(new Redlock([engine], { waitForDisk: true }).tryAcquire('order')).rejects.toThrow('stalled');
});
