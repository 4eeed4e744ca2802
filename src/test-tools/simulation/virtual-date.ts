/** `Date`, `Intl` and `Temporal` for a simulated process. They behave like the real ones, but read its simulated wall clock. */
import type { World } from '../../base/world.ts';
import { cloneWithOverrides } from './clone.ts';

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

/** Creates an `Intl` whose `DateTimeFormat` formats `world`'s time when it is given no date. */
export function createVirtualIntl(world: World): typeof Intl {
  const RealFormat = Intl.DateTimeFormat;
  function DateTimeFormat(...settings: unknown[]): Intl.DateTimeFormat {
    const formatter: Intl.DateTimeFormat = Reflect.construct(RealFormat, settings, new.target ?? RealFormat);
    for (const name of ['format', 'formatToParts'] as const) {
      const original = formatter[name].bind(formatter);
      const value = (date: Date | number = world.nowMs()) => original(date);
      Object.defineProperty(formatter, name, { value, writable: true, configurable: true });
    }
    return formatter;
  }
  DateTimeFormat.prototype = RealFormat.prototype;
  DateTimeFormat.supportedLocalesOf = RealFormat.supportedLocalesOf;
  return cloneWithOverrides(Intl, { DateTimeFormat });
}

/** Creates the functions of `Temporal.Now` that tell the time. */
export function createVirtualNow(world: World): Omit<typeof Temporal.Now, 'timeZoneId'> {
  const instant = () => Temporal.Instant.fromEpochMilliseconds(Math.floor(world.nowMs()));
  const zoned = (zone: Temporal.TimeZoneLike = Temporal.Now.timeZoneId()) =>
    instant().toZonedDateTimeISO(zone);
  return {
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone) => zoned(zone).toPlainTime(),
  };
}

/** Returns undefined if Node was built without `Temporal`. */
export function createVirtualTemporal(world: World): typeof Temporal | undefined {
  if (typeof Temporal === 'undefined') return undefined;
  return cloneWithOverrides(Temporal, { Now: cloneWithOverrides(Temporal.Now, createVirtualNow(world)) });
}
