import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { TokenHints } from '../../../../src/locks/redlock/fence/token-hint.ts';

const DAY_MS = 86_400_000;

const createHints = () => new TokenHints(new ManualWorld({ startMs: DAY_MS + 1_800 }));

describe("a client's estimate of the servers' fencing counter", () => {
  it('starts at the current time minus one day, and follows the highest token', () => {
    const hints = createHints();
    expect(hints.highest).toBe(1_800);
    hints.recordToken(1_900);
    hints.recordToken(1_850);
    expect(hints.highest).toBe(1_900);
  });

  it('differs for requests that are in flight together', () => {
    const hints = createHints();
    expect([hints.next(), hints.next(), hints.next(), hints.next()]).toEqual([1_800, 1_801, 1_802, 1_803]);
    hints.recordToken(1_801);
    expect(hints.next()).toBe(1_804);
  });

  it('is not raised by a refused request', () => {
    const hints = createHints();
    hints.recordToken(hints.next());
    expect(hints.next()).toBe(1_800);
  });

  it('stays close to the granted tokens if requests get no answer', () => {
    const hints = createHints();
    for (let i = 0; i < 10_000; i++) hints.next();
    expect(hints.next()).toBe(1_800 + 256);
  });
});
