/** `Date` for a simulated process. It behaves like the real one, but reads the process's simulated wall clock. */
import type { World } from '../../base/world.ts';

/**
 * Creates a Date constructor that reads `world`'s clock. Its instances are real Dates, so it can replace the global.
 */
export function createVirtualDate(world: World): DateConstructor {
  const RealDate = Date;
  function VirtualDate(this: unknown, ...parts: unknown[]): unknown {
    const isNow = parts.length === 0 || new.target === undefined;
    const date = Reflect.construct(RealDate, isNow ? [world.nowMs()] : parts, new.target ?? RealDate);
    return new.target === undefined ? String(date) : date;
  }
  VirtualDate.prototype = RealDate.prototype;
  const now = () => world.nowMs();
  return Object.assign(VirtualDate, {
    now,
    parse: RealDate.parse,
    UTC: RealDate.UTC,
  }) as unknown as DateConstructor;
}
