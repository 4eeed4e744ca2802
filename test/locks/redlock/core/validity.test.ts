import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import {
  CLOCK_RESOLUTION_MS,
  driftMs,
  elapsedMs,
  type Lease,
  readClocks,
  remainingMs,
} from '../../../../src/locks/redlock/core/validity.ts';

const TTL_MS = 10_000;

/** Returns the time that the client believes is left when the server's key expires, given the rates of both clocks. */
function remainingAtExpiry(rateBound: number, clientRate: number, serverRate: number): number {
  const realMs = TTL_MS / serverRate;
  const lease: Lease = {
    since: { wallMs: 0, monotonicMs: 0 },
    ttlMs: TTL_MS,
    driftMs: driftMs(TTL_MS, rateBound) - CLOCK_RESOLUTION_MS,
  };
  const shownMs = realMs * clientRate;
  return remainingMs(lease, { wallMs: shownMs, monotonicMs: shownMs });
}

describe('the time for which a client considers its lock valid', () => {
  it.each([
    // The client's clock rate, the server's clock rate, and the lease as the client sees it when the key expires.
    [1, 1, 'over'],
    [0.995, 1.005, 'over'],
    [1.005, 0.995, 'over'],
    [0.9949, 1.0051, 'valid'],
    [0.994, 1.005, 'valid'],
    [0.995, 1.0061, 'valid'],
  ])(
    'with a clock drift bound of 0.005 and clock rates of %d (client) and %d (server), is %s when the key expires',
    (client, server, is) => {
      expect(remainingAtExpiry(0.005, client, server) > 0 ? 'valid' : 'over').toBe(is);
    },
  );

  it('ends before the key expires, for every pair of clock rates within the drift bound', async () => {
    const bound = fc.double({ min: 0, max: 0.1, noNaN: true });
    const part = fc.double({ min: -1, max: 1, noNaN: true });
    await fc.assert(
      fc.property(bound, part, part, (rho, client, server) => {
        expect(remainingAtExpiry(rho, 1 + client * rho, 1 + server * rho)).toBeLessThanOrEqual(1e-6);
      }),
    );
  });

  it('would outlast the key if the drift bound were subtracted once instead of twice', () => {
    const rho = 0.005;
    expect(remainingAtExpiry(rho / 2, 1 - rho, 1 + rho)).toBeGreaterThan(0);
  });

  it('subtracts 2 ms for clock resolution in addition to the drift', () => {
    expect(driftMs(10_000, 0.005)).toBe(102);
    expect(driftMs(10_000, 0)).toBe(2);
  });

  it.each([
    ['both clocks run normally', 300, 300, 300],
    ['the wall clock stepped back an hour', -3_599_700, 300, 300],
    ['the wall clock stepped forward a minute', 60_300, 300, 60_300],
    ['the machine was suspended, which stops the monotonic clock', 60_300, 0, 60_300],
  ])(
    'uses the larger of wall-clock and monotonic elapsed time when %s',
    (_, wallMs, monotonicMs, expected) => {
      expect(elapsedMs({ wallMs: 0, monotonicMs: 0 }, { wallMs, monotonicMs })).toBe(expected);
    },
  );

  it('counts down to zero at the TTL minus the drift allowance', () => {
    const world = new ManualWorld({ startMs: 5_000 });
    const lease: Lease = { since: readClocks(world), ttlMs: 100, driftMs: 3 };
    world.advance(96);
    expect(remainingMs(lease, readClocks(world))).toBe(1);
    world.advance(1);
    expect(remainingMs(lease, readClocks(world))).toBe(0);
  });
});
