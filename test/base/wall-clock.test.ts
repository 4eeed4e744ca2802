import { expect, it } from 'vitest';
import { WallClock } from '../../src/base/wall-clock.ts';

/** A fake machine whose monotonic clock starts at 5. */
function fakeClocks() {
  const now = { wall: 1_700_000_000_000.25, steady: 5 };
  const asked = { times: 0 };
  const clock = new WallClock(
    () => {
      asked.times++;
      return Math.floor(now.wall);
    },
    () => now.steady,
  );
  const pass = (ms: number): number => {
    now.wall += ms;
    now.steady += ms;
    return clock.nowMicros();
  };
  return { now, pass, asked };
}

it('has microsecond resolution and never goes backwards', () => {
  const { now, pass } = fakeClocks();
  let last = pass(0);
  for (let i = 0; i < 1000; i++) {
    const micros = pass(0.0371);
    expect(micros).toBeGreaterThanOrEqual(last);
    expect(Math.floor(micros / 1000)).toBe(Math.floor(now.wall));
    last = micros;
  }
  expect(pass(0.01) - last).toBeLessThanOrEqual(11);
});

it('the microsecond clock reads the system clock only near a millisecond boundary, yet agrees on the millisecond', () => {
  const { now, pass, asked } = fakeClocks();
  for (let i = 0; i < 5000; i++) expect(Math.floor(pass(0.0021) / 1000)).toBe(Math.floor(now.wall));
  expect(asked.times).toBeLessThan(1000);
  now.wall += 60_000;
  expect(Math.floor(pass(1) / 1000)).toBe(Math.floor(now.wall));
});

it.each([
  ['after the machine has been suspended', 3_600_000],
  ['when the clock is set back', -90_000],
])('the microsecond clock jumps with the system clock %s', (_title, stepMs) => {
  const { now, pass } = fakeClocks();
  const before = pass(1);
  now.wall += stepMs;
  const passed = pass(1) - before;
  expect(Math.abs(passed - (stepMs + 1) * 1000)).toBeLessThan(1000);
  expect(Math.floor(pass(0.3) / 1000)).toBe(Math.floor(now.wall));
});
