/** The settings of the drop-in for `redlock`, with that package's defaults. */
import type { RedlockOptions } from '../redlock/quorum/option.ts';

/** Settings for a `Redlock`, or for one call. */
export interface Settings extends Pick<RedlockOptions, 'restart' | 'quarantineNewServers'> {
  /**
   * The fraction of a lock's duration that is subtracted for clock drift.
   * @defaultValue `0.01`
   */
  readonly driftFactor: number;
  /**
   * How many times to retry before giving up, or -1 for no limit.
   * @defaultValue `10`
   */
  readonly retryCount: number;
  /**
   * The time between attempts, in milliseconds. A release ends the wait early.
   * @defaultValue `200`
   */
  readonly retryDelay: number;
  /**
   * The most that is randomly added to or subtracted from each delay, in milliseconds.
   * @defaultValue `100`
   */
  readonly retryJitter: number;
  /**
   * `using` extends its lock when this much time is left, in milliseconds.
   * @defaultValue `500`
   */
  readonly automaticExtensionThreshold: number;
  /**
   * The database that stores the locks. `@sesamecare-oss/redlock` uses database 0 unless you set this.
   * @defaultValue The client's own database
   */
  readonly db?: number;
}

/** Settings of which any may be missing or `undefined`. */
export type PartialSettings = { readonly [Name in keyof Settings]?: Settings[Name] | undefined };

export const DEFAULT_SETTINGS: Settings = Object.freeze({
  driftFactor: 0.01,
  retryCount: 10,
  retryDelay: 200,
  retryJitter: 100,
  automaticExtensionThreshold: 500,
});

/** Overrides settings. As in `redlock`, unknown names are ignored, and so is anything but a number for a number. */
export function withSettings(base: Settings, given: PartialSettings | undefined): Settings {
  if (given === undefined || given === null || given === base) return base;
  const numberOf = (value: unknown, fallback: number) => (typeof value === 'number' ? value : fallback);
  const { db = base.db, restart = base.restart, quarantineNewServers = base.quarantineNewServers } = given;
  return {
    driftFactor: numberOf(given.driftFactor, base.driftFactor),
    retryCount: numberOf(given.retryCount, base.retryCount),
    retryDelay: numberOf(given.retryDelay, base.retryDelay),
    retryJitter: numberOf(given.retryJitter, base.retryJitter),
    automaticExtensionThreshold: numberOf(
      given.automaticExtensionThreshold,
      base.automaticExtensionThreshold,
    ),
    ...(db !== undefined && { db }),
    ...(restart !== undefined && { restart }),
    ...(quarantineNewServers !== undefined && { quarantineNewServers }),
  };
}

/** Returns how long to wait after an attempt, or undefined if it was the last. `attempt` starts at 0. */
export function delayAfter(attempt: number, settings: Settings, random: number): number | undefined {
  const { retryCount, retryDelay, retryJitter } = settings;
  if (retryCount !== -1 && !(attempt < retryCount)) return undefined;
  return Math.max(1, retryDelay + (2 * random - 1) * retryJitter || 0);
}
