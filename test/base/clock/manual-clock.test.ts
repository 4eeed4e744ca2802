import { Redis } from 'ioredis';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Engine, type ManualClock, type ManualClockWithFaults, manualClock } from '../../../src/index.ts';

afterEach(() => void vi.useRealTimers());

function onFakeTimers(): ManualClockWithFaults {
  vi.useFakeTimers();
  return manualClock({ fakeTimers: true });
}

describe.each([
  ['its own time', manualClock],
  ['fake timers', onFakeTimers],
])('a manual clock on %s', (_, create) => {
  it('runs each derived clock at its own rate, from the time at which it was derived', () => {
    const time = create();
    time.advance(500);
    const startMs = time.nowMs();
    const clocks = [time, time.withRate(2), time.withRate(2).withRate(0.25)];
    clocks[1]!.advance(2_000);
    expect(clocks.map((clock) => clock.nowMs() - startMs)).toEqual([1_000, 2_000, 500]);
  });

  it('runs timers in the order of true time, and promise callbacks before the next timer', async () => {
    const time = create();
    const startMs = time.nowMs();
    const events: string[] = [];
    const tick = async (name: string, clock: ManualClock, ms: number) => {
      for (let i = 0; i < 2; i++)
        events.push(`${name} ${await clock.sleep(ms).then(() => time.nowMs() - startMs)}`);
    };
    void tick('slow', time.withRate(0.5), 15);
    void tick('fast', time.withRate(2), 40);
    await time.advanceAsync(59);
    expect(events).toEqual(['fast 20', 'slow 30', 'fast 40']);
    await time.advanceAsync(1);
    expect(events.at(-1)).toBe('slow 60');
  });

  it('waits for the round trips of a client before time moves on', async () => {
    const time = create();
    const redis = new Redis(new Engine({ clock: time }).ioredis());
    const count = async () => {
      await time.sleep(10);
      for (let i = 0; i < 300; i++) await redis.incr('n');
      return time.nowMs();
    };
    const [startMs, counted] = [time.nowMs(), count()];
    await time.advanceAsync(1_000);
    expect((await counted) - startMs).toBe(10);
    redis.disconnect();
  });

  it('advances until a promise settles, and no further', async () => {
    const time = create();
    const startMs = time.nowMs();
    expect(await time.advanceUntil(time.sleep(250).then(() => 'done'))).toBe('done');
    await expect(time.advanceUntil(Promise.reject(new Error('own')))).rejects.toThrow('own');
    expect(time.nowMs() - startMs).toBe(250);
    await expect(time.advanceUntil(new Promise(() => {}), 50)).rejects.toThrow('still pending after 50 ms');
  });

  it("holds back a paused clock's timers, and continues the paused code first", async () => {
    const time = create();
    const [paused, startMs] = [time.withRate(1), time.nowMs()];
    const events: string[] = [];
    const note = (name: string) => () => events.push(`${name} ${time.nowMs() - startMs}`);
    void paused.sleep(10).then(note('held back'));
    void time.sleep(20).then(note('other clock'));
    void paused.pause(100).then(note('continued'));
    await time.advanceAsync(200);
    expect(events).toEqual(['other clock 20', 'continued 100', 'held back 100']);
  });

  it.each([-5_000, 5_000])('steps one wall clock by %i ms, but not its monotonic time or timers', (ms) => {
    const time = create();
    const clock = time.withRate(1);
    const firedAtMs: number[] = [];
    clock.world.setTimer(() => firedAtMs.push(clock.world.monotonicMs()), 100);
    clock.stepWallClock(ms);
    time.advance(1_000);
    expect([clock.nowMs() - time.nowMs(), clock.world.monotonicMs(), firedAtMs]).toEqual([ms, 1_000, [100]]);
    expect(clock.withRate(2).nowMs()).toBe(clock.nowMs());
  });

  it("expires an engine's keys early if its wall clock is set forward", () => {
    const clock = create().withRate(1);
    const engine = new Engine({ clock });
    engine.call('SET', 'session', 'x', 'EX', 60);
    clock.stepWallClock(-10_000);
    expect(engine.call('TTL', 'session')).toBe(70);
    clock.stepWallClock(70_001);
    expect(engine.call('EXISTS', 'session')).toBe(0);
  });

  it("stops a suspended clock's monotonic time and timers, but not its wall time", async () => {
    const time = create();
    const [clock, startMs] = [time.withRate(2), time.nowMs()];
    const events: unknown[] = [];
    const note = (name: string) => () =>
      events.push([name, clock.nowMs() - startMs, clock.world.monotonicMs()]);
    void clock.sleep(300).then(note('due during it'));
    void clock.sleep(5_000).then(note('due after it'));
    await clock.advanceAsync(100);
    void clock.suspend(1_000).then(note('awake'));
    await clock.advanceAsync(400);
    void clock.suspend(200).then(note('a shorter one within it'));
    void clock.sleep(50).then(note('set during it'));
    await clock.advanceAsync(1_500);
    void clock.suspend(2_000);
    await clock.advanceAsync(10_000);
    expect(events).toEqual([
      ['a shorter one within it', 700, 100],
      ['awake', 1_100, 100],
      ['set during it', 1_150, 150],
      ['due during it', 1_300, 300],
      ['due after it', 8_000, 5_000],
    ]);
    expect(time.world.monotonicMs()).toBe(6_000);
  });

  it('lets concurrent and nested advances share the time that passes', async () => {
    const time = create();
    const startMs = time.nowMs();
    await Promise.all([time.advanceAsync(100), time.advanceAsync(200)]);
    await time.advanceUntil(time.sleep(10).then(() => time.advanceAsync(20)));
    expect(time.nowMs() - startMs).toBe(230);
  });
});

it("shares one timeline with the application's fake timers, whichever of them is advanced", async () => {
  const time = onFakeTimers();
  const engine = new Engine({ clock: time });
  engine.call('SET', 'key', 'x', 'PX', 1_000);
  const seen: unknown[] = [];
  for (const ms of [400, 900]) setTimeout(() => seen.push(engine.call('PTTL', 'key')), ms);
  await time.advanceAsync(500);
  await vi.advanceTimersByTimeAsync(500);
  expect(seen).toEqual([600, 100]);
  expect(time.nowMs()).toBe(Date.now());
});

it('is independent of fake timers by default', async () => {
  vi.useFakeTimers();
  const [time, fakeMs] = [manualClock({ startMs: 5_000 }), Date.now()];
  await time.advanceAsync(100);
  vi.advanceTimersByTime(7);
  expect([time.nowMs(), Date.now() - fakeMs]).toEqual([5_100, 7]);
});

it('starts at a Date, and so does the manual clock of an engine', () => {
  const startMs = new Date('2030-01-01');
  for (const options of [{ clock: manualClock({ startMs }) }, { clock: 'manual', startMs } as const]) {
    const engine = new Engine(options);
    engine.call('SET', 'session', 'x', 'PX', 5_000);
    engine.clock.advance(1_000);
    expect([engine.clock.nowMs() - startMs.getTime(), engine.call('PTTL', 'session')]).toEqual([
      1_000, 4_000,
    ]);
  }
});

const advanceEngine = (ms: unknown) => new Engine({ clock: 'manual' }).clock.advance(ms as number);

it.each<[string, () => unknown]>([
  ["number of milliseconds, got the string '1000'", () => advanceEngine('1000')],
  ['number of milliseconds, got a Date', () => advanceEngine(new Date(0))],
  ['number of milliseconds, got null', () => advanceEngine(null)],
  ["or a Date, got the string '2030'", () => new Engine({ clock: 'manual', startMs: '2030' as never })],
  ['or a Date, got NaN', () => new Engine({ clock: 'manual', startMs: Number.NaN })],
  ['or a Date, got an invalid Date', () => manualClock({ startMs: new Date('soon') })],
  ['suspend() requires a non-negative number', () => manualClock().suspend(-1)],
  ['stepWallClock() requires a number', () => manualClock().stepWallClock(new Date(0) as never)],
  ['call vi.useFakeTimers()', () => manualClock({ fakeTimers: true })],
  ["manualClock has no option 'rate'", () => manualClock({ rate: 2 } as never)],
  ['the rate of a clock must be a positive number', () => manualClock().withRate(0)],
  ['advanceAsync() requires a non-negative number', () => manualClock().advanceAsync(-1)],
  ['advanceUntil() needs a promise', () => manualClock().advanceUntil(1 as never)],
])('invalid use throws: %s', async (message, use) => {
  await expect(async () => use()).rejects.toThrow(message);
});
