/** Defines `manualClock`. Every engine loads this file, so the implementation is in another. */
import type { ManualClockOptions, ManualClockWithFaults } from './manual-clock.ts';
import { createTrueClock } from './rated-clock.ts';

/**
 * Creates a clock that only moves when you advance it. Share it between engines and `Redlock`s, so that TTLs, renewals,
 * waits and grace periods take no real time.
 *
 * @throws TypeError if an option is unknown, or if `fakeTimers` is set and none are installed.
 * @example
 * ```ts
 * const time = manualClock();
 * const engines = [1, 1, 1.005].map((rate) => new Engine({ clock: time.withRate(rate) }));
 * const locks = new Redlock(engines, { clock: time.withRate(0.995) });
 *
 * const lock = await locks.acquire('order', { renew: true });
 * await time.advanceAsync(30_000);
 * lock.isHeld; // true
 * ```
 */
export function manualClock(options: ManualClockOptions = {}): ManualClockWithFaults {
  return createTrueClock(options);
}
