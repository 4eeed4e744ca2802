import { describe, expect, it } from 'vitest';
import { OutputLimitMonitor } from '../../../../src/embedded/core/parameter/output-limit.ts';

describe('the soft output buffer limit', () => {
  it('may be exceeded temporarily, and its timer resets once the client catches up', () => {
    let nowMs = 1000;
    const clock = { monotonicMs: () => nowMs };
    const limit = { hardBytes: 100, softBytes: 50, softSeconds: 2 };
    const watch = new OutputLimitMonitor();
    expect(watch.remainingGraceMs(50, limit, clock)).toBeUndefined();
    expect(watch.remainingGraceMs(51, limit, clock)).toBe(2001);
    nowMs += 1500;
    expect(watch.remainingGraceMs(60, limit, clock)).toBe(501);
    expect(watch.remainingGraceMs(10, limit, clock)).toBeUndefined();
    nowMs += 600;
    expect(watch.remainingGraceMs(60, limit, clock)).toBe(2001);
    nowMs += 2001;
    expect(watch.remainingGraceMs(60, limit, clock)).toBe(0);
    expect(watch.remainingGraceMs(101, limit, clock)).toBe(0);
  });
});
