/** Options of the locks: defaults, limits, and the errors for values beyond them. */
import { hostname } from 'node:os';
import { RealWorld, type World } from '../../base/world.ts';
import type { FaultBudget } from '../round/quorum.ts';
import { driftMs } from '../round/validity.ts';
import type { LockTelemetry } from '../telemetry/event-reporter.ts';

/**
 * How tidelock notices that a server may have lost locks. Such a server grants nothing new for a grace period.
 *
 * - `record` (default): notices restarts, failovers and slot migrations, at almost no cost.
 * - `run-id`: also compares the server's run id in every call, which takes about 16 µs of the server's time.
 * - `disk`: notices only the loss of all data. For servers that never lose a write.
 * - `nothing`: never waits. For locks whose loss is harmless, or together with `tolerate: { amnesia }`.
 */
export type RestartSign = 'record' | 'run-id' | 'disk' | 'nothing';

/** Returns how long to wait before the next round, in milliseconds; `attempt` counts from 1. */
export type RetryDelay = (attempt: number) => number;

/** Exponential backoff with full jitter: a uniform delay below min(capMs, baseMs · 2^(attempt − 1)). */
export interface Backoff {
  /** Default 5. */
  readonly baseMs?: number;
  /** Default 1000. */
  readonly capMs?: number;
}

/** Options of one lock. */
export interface LockOptions {
  /** TTL of the lock, ms, an integer. Default: `ttlMs` of the locks, 10,000. */
  readonly ttlMs?: number;
  /** A lock that would be valid for less than this is not accepted, ms. Default: the option of the locks, 0. */
  readonly minValidityMs?: number;
  /**
   * How long to wait for the lock, ms; `Infinity` for no limit. Default: the option of the locks. If neither is set,
   * 10,000, not counting the grace period after a restart or failover.
   */
  readonly waitMs?: number;
  /** Delay between rounds: exponential with full jitter, or a function. Default: the option of the locks. */
  readonly retry?: Backoff | RetryDelay;
  /** Cancels the call at once and releases everything; the call rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /**
   * Acquires the lock as a reader: any number of readers can hold it together, but not with a holder that did not use
   * this option. While a writer waits, no new readers are admitted. Default false.
   */
  readonly shared?: boolean;
  /**
   * The number of permits, 1 to 128: the resource is a semaphore, and the lock is one permit. All clients must use
   * the same number. Permits are independent of other locks on the same resource. Default: a mutex.
   */
  readonly permits?: number;
  /**
   * In the routine of a `using` with this option, a request that has it, too, enters the held lock again, with the
   * same token; this also works after an `await`. Default false.
   */
  readonly reentrant?: boolean;
  /**
   * First come, first served among all callers with this option: nobody is overtaken by a caller that came after its
   * place in the queue was final. Costs one more round trip, and for each waiting caller one request at every release
   * and two per second. A waiting process that dies holds up the others for up to 2 s. Only for exclusive locks.
   * Default false: waiters are then served in the order of their own clocks, without a guarantee.
   */
  readonly fair?: boolean;
  /** Names the holder in `inspect` and `tidelock locks`; up to 200 characters. Default: `hostname:pid`. */
  readonly label?: string;
  /**
   * The lock expires this long after it was granted, however often it is renewed, ms. Keeps a callback that hangs from
   * holding its lock for ever. Default: no limit.
   */
  readonly maxHoldMs?: number;
}

/** Options of the locks of one quorum. */
export interface RedlockOptions
  extends Omit<LockOptions, 'signal' | 'shared' | 'permits' | 'reentrant' | 'fair'> {
  /** How many instances may lose their data at once without any recovery: makes the quorum larger. Default none. */
  readonly tolerate?: FaultBudget;
  /** How many votes a lock needs. Default: as many as `tolerate` requires; fewer are refused. */
  readonly quorum?: number;
  /**
   * ρ: every clock runs at a rate within 1 ± ρ of real time. The validity of each lock is reduced by 2ρ of the TTL
   * and 2 ms. Default 0.005.
   */
  readonly clockRateBound?: number;
  /**
   * After this time without an answer, an instance is considered slow, and the others are asked first, ms. An answer that
   * is still needed counts even if it comes later. Default: a tenth of the TTL, at most 200; with `waitForDisk` a quarter,
   * at most 2,000.
   */
  readonly instanceTimeoutMs?: number;
  /**
   * A quorum of instances is asked first, the others after this time, ms. Most locks are decided without them, and a
   * lock that is held for longer is then brought to them. 0 asks all at once. Default 20.
   */
  readonly spareAfterMs?: number;
  /** How a restart is detected. Default `record`. */
  readonly restart?: RestartSign;
  /**
   * A grant or an extension only counts when it is on the instance's own disk (WAITAOF, Redis 7.2 with `appendonly
   * yes`). So an instance that restarts from its disk has lost no vote. Each request waits for an fsync, up to a
   * second with `appendfsync everysec`, and so does its connection. Redis 7.4, and Valkey from 8.0 on, need
   * `appendfsync always`: with `everysec` they answer too early and are refused. Default false.
   */
  readonly waitForDisk?: boolean;
  /**
   * The longest allowed TTL, and the length of the grace period after data loss, ms. With it, every lock survives a restart
   * even if its holder is cut off. Default: any TTL is allowed, the grace period is 10 s, and a longer lock survives if its
   * holder reaches the server within that time.
   */
  readonly maxTtlMs?: number;
  /**
   * How long a release leaves a tombstone, which stops requests of the same holder that arrive later, ms. Default
   * 10,000.
   */
  readonly tombstoneMs?: number;
  /** How long the fencing counter of an unused resource is kept, ms. Tokens still increase after that. Default 300,000 (5 minutes). */
  readonly counterIdleMs?: number;
  /** Prefix of every key and channel. Default `lock:`. */
  readonly prefix?: string;
  /** Receives spans and measurements, such as `openTelemetry(api)`. Default none. */
  readonly telemetry?: LockTelemetry;
  /** Time, random numbers and timers. Default: real ones. */
  readonly world?: World;
}

/** The options with all defaults filled in. */
export interface Settings {
  readonly ttlMs: number;
  readonly minValidityMs: number;
  readonly waitMs: number;
  readonly retry: Backoff | RetryDelay;
  readonly clockRateBound: number;
  readonly instanceTimeoutMs: number | undefined;
  readonly spareAfterMs: number;
  readonly restart: RestartSign;
  readonly waitForDisk: boolean;
  readonly maxTtlMs: number;
  /** The longest TTL that survives data loss without its holder's help, ms. */
  readonly protectedTtlMs: number;
  /** False if the user has chosen `waitMs`. */
  readonly waitsOutGrace: boolean;
  /** The label as it is stored. */
  readonly label: string;
  readonly maxHoldMs: number;
  readonly tombstoneMs: number;
  readonly counterIdleMs: number;
  readonly prefix: string;
  readonly telemetry: LockTelemetry | undefined;
  readonly world: World;
}

/** The options of one lock, with all defaults filled in. */
export interface Terms {
  readonly ttlMs: number;
  readonly minValidityMs: number;
  readonly waitMs: number;
  readonly retry: Backoff | RetryDelay;
  readonly signal: AbortSignal | undefined;
  readonly isShared: boolean;
  /** 0 for a mutex. */
  readonly permits: number;
  readonly reentrant: boolean;
  readonly isFair: boolean;
  /** Whether a grace period extends `waitMs`. */
  readonly waitsOutGrace: boolean;
  /** The label as it is stored. */
  readonly label: string;
  /** Infinite without a limit. */
  readonly maxHoldMs: number;
}

/** The most permits of one semaphore: each is a key and, while clients wait, a channel. */
export const MAX_PERMITS = 128;
/** The most resources of one lock. */
export const MAX_RESOURCES = 256;
/** The most characters of a resource's name. */
export const MAX_RESOURCE_LENGTH = 1_024;
export const SHORTEST_TTL_MS = 5;
const DEFAULT_TTL_MS = 10_000;
const MAX_LABEL_LENGTH = 200;
/** Even a call that is short of time waits this long for an answer that it needs, unless its TTL is shorter. */
const MIN_PATIENCE_MS = 1_000;
/** The same for a call without a time limit of its own, such as `tryAcquire`. */
const MAX_PATIENCE_MS = 10_000;
/** More than a year is probably a mistake of units. */
export const LONGEST_MS = 366 * 86_400_000;
const INSTANCE_TIMEOUT_CAP_MS = 200;
const INSTANCE_SHARE_OF_TTL = 0.1;
/** With `everysec`, an fsync comes within a second; a slow disk may take longer for it. */
const DISK_TIMEOUT_CAP_MS = 2_000;
const DISK_SHARE_OF_TTL = 0.25;
const RESTART_SIGNS: readonly string[] = ['record', 'run-id', 'disk', 'nothing'];

/** @throws RangeError for a number out of bounds, TypeError for another type */
export function settingsOf(options: RedlockOptions): Settings {
  const maxTtlMs = whole('maxTtlMs', options.maxTtlMs ?? LONGEST_MS, SHORTEST_TTL_MS, LONGEST_MS);
  const restart = options.restart ?? 'record';
  if (!RESTART_SIGNS.includes(restart))
    throw new TypeError(`restart must be one of ${RESTART_SIGNS.join(', ')}, got ${String(restart)}`);
  const timeoutMs = options.instanceTimeoutMs;
  return {
    ttlMs: whole('ttlMs', options.ttlMs ?? Math.min(DEFAULT_TTL_MS, maxTtlMs), SHORTEST_TTL_MS, maxTtlMs),
    minValidityMs: real('minValidityMs', options.minValidityMs ?? 0, 0, maxTtlMs),
    waitMs: waitOf(options.waitMs ?? 10_000),
    retry: retryOf(options.retry ?? {}),
    clockRateBound: real('clockRateBound', options.clockRateBound ?? 0.005, 0, 0.25),
    instanceTimeoutMs:
      timeoutMs === undefined ? undefined : real('instanceTimeoutMs', timeoutMs, 1, maxTtlMs),
    spareAfterMs: real('spareAfterMs', options.spareAfterMs ?? 20, 0, maxTtlMs),
    restart,
    waitForDisk: flag('waitForDisk', options.waitForDisk ?? false),
    maxTtlMs,
    protectedTtlMs: options.maxTtlMs ?? DEFAULT_TTL_MS,
    waitsOutGrace: options.waitMs === undefined,
    label: labelOf(options.label ?? `${hostname()}:${process.pid}`.slice(-MAX_LABEL_LENGTH)),
    maxHoldMs: options.maxHoldMs === undefined ? Number.POSITIVE_INFINITY : maxHoldOf(options.maxHoldMs),
    tombstoneMs: whole('tombstoneMs', options.tombstoneMs ?? 10_000, 0, LONGEST_MS),
    counterIdleMs: whole('counterIdleMs', options.counterIdleMs ?? 300_000, 1_000, LONGEST_MS),
    prefix: textOption('prefix', options.prefix ?? 'lock:'),
    telemetry: options.telemetry,
    world: options.world ?? new RealWorld(),
  };
}

/** @throws RangeError, TypeError as `settingsOf` */
export function termsOf(settings: Settings, options: LockOptions): Terms {
  const { shared, permits, reentrant, fair } = options;
  const isMutex =
    shared === undefined && permits === undefined && reentrant === undefined && fair === undefined;
  const kind = isMutex ? MUTEX : kindOf(options);
  const maxHoldMs = options.maxHoldMs === undefined ? settings.maxHoldMs : maxHoldOf(options.maxHoldMs);
  const wantedMs = options.ttlMs ?? settings.ttlMs;
  // The settings have been checked.
  const ttlMs = Math.min(wantedMs === settings.ttlMs ? wantedMs : ttlOf(settings, wantedMs), maxHoldMs);
  const waitMs = options.waitMs ?? settings.waitMs;
  return {
    ttlMs,
    minValidityMs: minValidityOf(settings, ttlMs, options.minValidityMs),
    waitMs: waitMs === settings.waitMs ? waitMs : waitOf(waitMs),
    retry: options.retry === undefined ? settings.retry : retryOf(options.retry),
    signal: options.signal === undefined ? undefined : signalOf(options.signal),
    isShared: kind.isShared,
    permits: kind.permits,
    reentrant: kind.reentrant,
    isFair: kind.isFair,
    waitsOutGrace: settings.waitsOutGrace && options.waitMs === undefined,
    label: options.label === undefined ? settings.label : labelOf(options.label),
    maxHoldMs,
  };
}

type Kind = Pick<Terms, 'isShared' | 'permits' | 'reentrant' | 'isFair'>;

const MUTEX: Kind = { isShared: false, permits: 0, reentrant: false, isFair: false };

function kindOf({ shared = false, permits, reentrant = false, fair = false }: LockOptions): Kind {
  if (fair && (shared || permits !== undefined))
    throw new RangeError('fair locks are exclusive: neither shared nor permits');
  if (permits !== undefined && shared) throw new RangeError('permits are not shared: give one or the other');
  return {
    isShared: flag('shared', shared),
    permits: permits === undefined ? 0 : whole('permits', permits, 1, MAX_PERMITS),
    reentrant: flag('reentrant', reentrant),
    isFair: flag('fair', fair),
  };
}

/** Returns the TTL if it is within the limits. @throws RangeError */
export function ttlOf(settings: Settings, ttlMs: number): number {
  if (Number.isInteger(ttlMs) && ttlMs >= SHORTEST_TTL_MS && ttlMs <= settings.maxTtlMs) return ttlMs;
  if (ttlMs > settings.maxTtlMs && settings.maxTtlMs < LONGEST_MS)
    throw new RangeError(
      `ttlMs must be at most maxTtlMs, ${settings.maxTtlMs}, got ${shown(ttlMs)}: use a shorter TTL and let using() renew it, or remove maxTtlMs`,
    );
  return whole('ttlMs', ttlMs, SHORTEST_TTL_MS, settings.maxTtlMs);
}

/**
 * Returns the least validity, if a lock with this TTL can have it: a longer one would never be granted.
 * @throws RangeError
 */
export function minValidityOf(settings: Settings, ttlMs: number, given = settings.minValidityMs): number {
  if (given === 0) return given;
  const leastMs = real('minValidityMs', given, 0, settings.maxTtlMs);
  const longestMs = ttlMs - driftMs(ttlMs, settings.clockRateBound);
  if (leastMs < longestMs) return leastMs;
  throw new RangeError(
    `minValidityMs must be less than ${longestMs}, which is all that a ttlMs of ${ttlMs} gives, got ${leastMs}`,
  );
}

/** @throws TypeError for what is no AbortSignal, such as its controller */
export function signalOf(signal: AbortSignal): AbortSignal {
  if (typeof signal?.throwIfAborted === 'function') return signal;
  const isController = typeof (signal as Partial<AbortController> | null)?.abort === 'function';
  throw new TypeError(`signal must be an AbortSignal${isController ? ": give the controller's signal" : ''}`);
}

/** The names of a lock's resources, sorted and without duplicates. @throws TypeError, RangeError */
export function resourcesOf(given: string | readonly string[]): readonly string[] {
  if (typeof given === 'string' && given !== '' && given.length <= MAX_RESOURCE_LENGTH) return [given];
  const names = typeof given === 'string' ? [given] : given;
  if (!Array.isArray(names)) throw new TypeError('resources are a string or an array of strings');
  if (names.length === 0) throw new RangeError('a lock needs at least one resource');
  if (names.length > MAX_RESOURCES)
    throw new RangeError(`a lock has at most ${MAX_RESOURCES} resources, got ${names.length}`);
  for (const name of names) {
    if (typeof name !== 'string') throw new TypeError(`a resource is a string, got ${typeof name}`);
    if (name === '' || name.length > MAX_RESOURCE_LENGTH)
      throw new RangeError(
        `the name of a resource has 1 to ${MAX_RESOURCE_LENGTH} characters, got ${name.length}`,
      );
  }
  return names.length === 1 ? [...names] : [...new Set(names)].sort();
}

/**
 * How long to wait for an answer that is needed, ms.
 * @param leftMs the time that the caller has left. Default: it has no limit of its own
 */
export function patienceOf(settings: Settings, leftMs = MAX_PATIENCE_MS): number {
  const leastMs = Math.max(MIN_PATIENCE_MS, instanceTimeoutOf(settings, settings.maxTtlMs));
  return Math.max(leastMs, Math.min(leftMs, MAX_PATIENCE_MS));
}

/** The time after which an instance is considered slow, which is far below the TTL. */
export function instanceTimeoutOf(settings: Settings, ttlMs: number): number {
  const usual = settings.waitForDisk
    ? Math.min(DISK_TIMEOUT_CAP_MS, ttlMs * DISK_SHARE_OF_TTL)
    : Math.min(INSTANCE_TIMEOUT_CAP_MS, ttlMs * INSTANCE_SHARE_OF_TTL);
  return Math.min(settings.instanceTimeoutMs ?? usual, ttlMs);
}

/** Percent-encodes whatever the scripts could take for a separator. */
function labelOf(label: string): string {
  if (typeof label !== 'string') throw new TypeError(`label must be a string, got ${typeof label}`);
  if (label.length > MAX_LABEL_LENGTH)
    throw new RangeError(`label must have at most ${MAX_LABEL_LENGTH} characters, got ${label.length}`);
  return label.replace(/[^\w.:/-]+/g, (text) => Buffer.from(text).toString('hex').replace(/../g, '%$&'));
}

function maxHoldOf(maxHoldMs: number): number {
  if (maxHoldMs === Number.POSITIVE_INFINITY) return maxHoldMs;
  return whole('maxHoldMs', maxHoldMs, SHORTEST_TTL_MS, LONGEST_MS);
}

function waitOf(waitMs: number): number {
  return waitMs === Number.POSITIVE_INFINITY ? waitMs : real('waitMs', waitMs, 0, LONGEST_MS);
}

function retryOf(retry: Backoff | RetryDelay): Backoff | RetryDelay {
  if (typeof retry === 'function') return retry;
  for (const name of ['baseMs', 'capMs'] as const)
    if (retry[name] !== undefined) real(`retry.${name}`, retry[name], 0, LONGEST_MS);
  return retry;
}

/** @throws RangeError for a value that is not an integer within the limits */
export function whole(name: string, value: number, least: number, most: number): number {
  if (!Number.isInteger(value)) throw new RangeError(`${name} must be a whole number, got ${shown(value)}`);
  return real(name, value, least, most);
}

function real(name: string, value: number, least: number, most: number): number {
  if (typeof value !== 'number' || !(value >= least && value <= most))
    throw new RangeError(`${name} must be from ${least} to ${most}, got ${shown(value)}`);
  return value;
}

/** A text that looks like a number is seen to be one. */
function shown(value: unknown): string {
  return typeof value === 'string' ? `'${value}'` : String(value);
}

function flag(name: string, value: boolean): boolean {
  if (typeof value !== 'boolean') throw new TypeError(`${name} must be true or false, got ${String(value)}`);
  return value;
}

function textOption(name: string, value: string): string {
  if (typeof value !== 'string' || /[{}]/.test(value))
    throw new TypeError(`${name} must be a string without braces: they would be a hash tag`);
  return value;
}
