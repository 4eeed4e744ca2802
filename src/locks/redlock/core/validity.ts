/**
 * Calculates how long a client can rely on a lease when clocks are inaccurate.
 *
 * Every clock runs at a rate within 1 ± ρ of real time. So a key lives for at least TTL / (1 + ρ) of real time, during
 * which the client's clock advances by at least TTL · (1 − ρ) / (1 + ρ), which exceeds TTL · (1 − 2ρ). An allowance of
 * 2ρ · TTL therefore covers both clocks. Another 2 ms cover the resolution of Redis's expiry (1 ms) and of the wall
 * clock (1 ms).
 */
import type { World } from '../../../base/world.ts';

/** The sum of the resolutions of Redis's key expiry (1 ms) and of the wall clock (1 ms). */
export const CLOCK_RESOLUTION_MS = 2;

/**
 * A lock with less validity than this counts as expired. Timers aren't more precise, and the holder must be notified
 * early rather than late.
 */
export const MIN_VALIDITY_MS = 1;

/** A reading of the wall clock and the monotonic clock at the same moment. */
export interface ClockReading {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/** The lease that a quorum has granted. Its TTL counts from just before the first request was sent. */
export interface Lease {
  readonly since: ClockReading;
  readonly ttlMs: number;
  readonly driftMs: number;
}

export function readClocks(world: World): ClockReading {
  return { wallMs: world.nowMs(), monotonicMs: world.monotonicMs() };
}

/**
 * Returns the elapsed time by whichever clock shows more. Both are needed, because the wall clock can be set back, and
 * the monotonic clock stops while the machine is suspended.
 */
export function elapsedMs(since: ClockReading, now: ClockReading): number {
  return Math.max(now.wallMs - since.wallMs, now.monotonicMs - since.monotonicMs);
}

/** The allowance that is subtracted from a TTL if the rate of every clock is within 1 ± `rateBound`. */
export function driftMs(ttlMs: number, rateBound: number): number {
  return 2 * rateBound * ttlMs + CLOCK_RESOLUTION_MS;
}

/**
 * Returns the earliest time at which a server can have granted a request that was sent at `sent`, and that waited in its
 * queue for `waitedMs` by the server's clock.
 */
export function earliestGrantTime(
  sent: ClockReading,
  waitedMs: number,
  now: ClockReading,
  rateBound: number,
): ClockReading {
  const minMs = Math.max(0, waitedMs * (1 - 2 * rateBound) - CLOCK_RESOLUTION_MS);
  return {
    wallMs: Math.min(sent.wallMs + minMs, now.wallMs),
    monotonicMs: Math.min(sent.monotonicMs + minMs, now.monotonicMs),
  };
}

/** Returns a lease's remaining time, which is zero or negative once it has expired. */
export function remainingMs(lease: Lease, now: ClockReading): number {
  return lease.ttlMs - lease.driftMs - elapsedMs(lease.since, now);
}
