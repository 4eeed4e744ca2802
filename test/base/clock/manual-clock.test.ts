import { Redis } from 'ioredis';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Engine, type ManualClock, manualClock } from '../../../src/index.ts';

afterEach(() => void vi.useRealTimers());

function onFakeTimers(): ManualClock {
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

it.each<[string, () => unknown]>([
  ['call vi.useFakeTimers()', () => manualClock({ fakeTimers: true })],
  ["manualClock has no option 'rate'", () => manualClock({ rate: 2 } as never)],
  ['the rate of a clock must be a positive number', () => manualClock().withRate(0)],
  ['advanceAsync() requires a non-negative number', () => manualClock().advanceAsync(-1)],
  ['advanceUntil() needs a promise', () => manualClock().advanceUntil(1 as never)],
])('invalid use throws: %s', async (message, use) => {
  await expect(async () => use()).rejects.toThrow(message);
});
