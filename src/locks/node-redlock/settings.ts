/** The settings of the drop-in for `redlock`, with that package's defaults. */
import { checkPrefix, type RedlockOptions } from '../redlock/option.ts';

/** The options of `tidelock/redlock` on which a guarantee depends. `driftFactor` stands for `clockRateBound`. */
const SAFETY_OPTION_NAMES = [
  'restart',
  'quarantineNewServers',
  'maxTtlMs',
  'tolerate',
  'waitForDisk',
] as const;

type SafetyOptions = Pick<RedlockOptions, (typeof SAFETY_OPTION_NAMES)[number]>;

/** Settings for a `Redlock`, or for one call. */
export interface Settings
  extends Pick<
    RedlockOptions,
    'restart' | 'quarantineNewServers' | 'maxTtlMs' | 'tolerate' | 'waitForDisk' | 'label'
  > {
  /**
   * The fraction of a lock's duration that is subtracted for clock drift.
   * @defaultValue `0.01`
   */
  readonly driftFactor?: number | undefined;
  /**
   * How many times to retry before giving up, or -1 for no limit.
   * @defaultValue `10`
   */
  readonly retryCount?: number | undefined;
  /**
   * The time between attempts, in milliseconds. A release ends the wait early.
   * @defaultValue `200`
   */
  readonly retryDelay?: number | undefined;
  /**
   * The most that is randomly added to or subtracted from each delay, in milliseconds.
   * @defaultValue `100`
   */
  readonly retryJitter?: number | undefined;
  /**
   * `using` extends its lock when this much time is left, in milliseconds.
   * @defaultValue `500`
   */
  readonly automaticExtensionThreshold?: number | undefined;
  /**
   * The database that stores the locks, from 0 to 15. `@sesamecare-oss/redlock` uses database 0 unless you set this.
   * As in that package, only the constructor reads it, and any other value means 0.
   * @defaultValue The client's own database
   */
  readonly db?: number | undefined;
  /**
   * Allows a proxy such as twemproxy in front of several shards. The `redlock` package doesn't see tidelock's locks there,
   * so only set this if no process uses that package.
   * @defaultValue `false`
   */
  readonly allowShardingProxy?: boolean | undefined;
  /**
   * The prefix of tidelock's own keys and channels, such as fencing counters. The locks themselves keep your names. All
   * processes must use the same value, without braces. Only the constructor reads it.
   * @defaultValue `'tidelock:'`
   */
  readonly tidelockPrefix?: string | undefined;
}

/** Settings in which the defaults have been filled in. */
export interface FullSettings extends Settings {
  readonly driftFactor: number;
  readonly retryCount: number;
  readonly retryDelay: number;
  readonly retryJitter: number;
  readonly automaticExtensionThreshold: number;
}

const DEFAULT_SETTINGS: FullSettings = Object.freeze({
  driftFactor: 0.01,
  retryCount: 10,
  retryDelay: 200,
  retryJitter: 100,
  automaticExtensionThreshold: 500,
});

/** Returns the settings of a new `Redlock`. */
export function initialSettings(given: Settings | undefined): FullSettings {
  const { tidelockPrefix } = given ?? {};
  if (tidelockPrefix !== undefined) checkPrefix('tidelockPrefix', tidelockPrefix);
  const settings = {
    ...withSettings(DEFAULT_SETTINGS, given),
    ...(tidelockPrefix !== undefined && { tidelockPrefix }),
  };
  const db = given?.db;
  if (db === undefined) return settings;
  return { ...settings, db: Number.isInteger(db) && db >= 0 && db <= 15 ? db : 0 };
}

/** Overrides settings. As in `redlock`, unknown names are ignored, and so is anything but a number for a number. */
export function withSettings(base: FullSettings, given: Settings | undefined): FullSettings {
  if (given === undefined || given === null || given === base) return base;
  const numberOf = (value: unknown, fallback: number) => (typeof value === 'number' ? value : fallback);
  const { label = base.label } = given;
  return {
    driftFactor: numberOf(given.driftFactor, base.driftFactor),
    retryCount: numberOf(given.retryCount, base.retryCount),
    retryDelay: numberOf(given.retryDelay, base.retryDelay),
    retryJitter: numberOf(given.retryJitter, base.retryJitter),
    automaticExtensionThreshold: numberOf(
      given.automaticExtensionThreshold,
      base.automaticExtensionThreshold,
    ),
    ...(base.db !== undefined && { db: base.db }),
    ...(base.tidelockPrefix !== undefined && { tidelockPrefix: base.tidelockPrefix }),
    ...((given.allowShardingProxy ?? base.allowShardingProxy) === true && { allowShardingProxy: true }),
    ...pickSafetyOptions(base),
    ...pickSafetyOptions(given),
    ...(typeof label === 'string' && { label }),
  };
}

/** Returns those that are set. */
export function pickSafetyOptions(settings: Settings): SafetyOptions {
  const options: Record<string, unknown> = {};
  for (const name of SAFETY_OPTION_NAMES) if (settings[name] !== undefined) options[name] = settings[name];
  return options;
}

/** Whether calls with these settings can share their locks' state. This runs for every call, so it has no loop. */
export function isSameQuorum(a: FullSettings, b: FullSettings): boolean {
  return (
    a.driftFactor === b.driftFactor &&
    a.db === b.db &&
    a.tidelockPrefix === b.tidelockPrefix &&
    a.restart === b.restart &&
    a.quarantineNewServers === b.quarantineNewServers &&
    a.maxTtlMs === b.maxTtlMs &&
    a.waitForDisk === b.waitForDisk &&
    (a.tolerate?.dataLoss ?? a.tolerate?.amnesia) === (b.tolerate?.dataLoss ?? b.tolerate?.amnesia)
  );
}

export function maxRetriesOf({ retryCount }: FullSettings): number {
  return retryCount === -1 ? Number.POSITIVE_INFINITY : Math.max(Math.ceil(retryCount), 0) || 0;
}

/** Returns the time between two attempts. @param random from 0 to 1 */
export function retryDelayMsOf({ retryDelay, retryJitter }: FullSettings, random: number): number {
  return Math.max(1, retryDelay + (2 * random - 1) * retryJitter || 0);
}

/** The mean of `retryDelayMsOf`. It exceeds `retryDelay` if the jitter is larger, because a delay can't be negative. */
export function meanRetryDelayMsOf({ retryDelay, retryJitter }: FullSettings): number {
  const mean = retryJitter > retryDelay ? (retryDelay + retryJitter) ** 2 / (4 * retryJitter) : retryDelay;
  return Math.max(1, mean || 0);
}
