import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DriftingClock, MAX_DRIFT_PPM } from '../../../../src/test-tools/lab/world/drifting-clock.ts';

describe('DriftingClock', () => {
  it('advances with true time from its initial reading', () => {
    expect(new DriftingClock(1_000).readAt(250)).toBe(1_250);
  });

  it('keeps its reading when the drift changes, then advances at the new rate', () => {
    const clock = new DriftingClock(0);
    clock.setDrift(5_000, 1_000_000);
    expect(clock.readAt(1_000_000)).toBe(1_000_000);
    expect(clock.readAt(2_000_000)).toBe(2_005_000);
  });

  it('can jump forward and backward', () => {
    const clock = new DriftingClock(0);
    clock.stepBy(-60, 100);
    expect(clock.readAt(100)).toBe(40);
    clock.stepBy(100, 110);
    expect(clock.readAt(120)).toBe(160);
  });

  it('does not advance while stopped, and resumes from its reading plus any jump', () => {
    const clock = new DriftingClock(0);
    clock.stop(10);
    clock.stepBy(5, 20);
    expect(clock.trueTimeOfReading(16, 30)).toBeUndefined();
    clock.resume(50);
    expect(clock.readAt(60)).toBe(25);
  });

  it('throws for a drift above the maximum', () => {
    expect(() => new DriftingClock(0).setDrift(MAX_DRIFT_PPM + 1, 0)).toThrow(RangeError);
  });

  it('computes the first microsecond at which it reaches a given reading', async () => {
    const driftPpm = fc.integer({ min: -MAX_DRIFT_PPM, max: MAX_DRIFT_PPM });
    await fc.assert(
      fc.property(driftPpm, fc.nat(10 ** 9), fc.nat(10 ** 9), (drift, changedUs, wantedUs) => {
        const clock = new DriftingClock(0);
        clock.setDrift(drift, changedUs);
        const reading = clock.readAt(changedUs) + 1 + wantedUs;
        const atUs = clock.trueTimeOfReading(reading, changedUs) ?? Number.NaN;
        expect(clock.readAt(atUs)).toBeGreaterThanOrEqual(reading);
        expect(clock.readAt(atUs - 1)).toBeLessThan(reading);
      }),
    );
  });
});
