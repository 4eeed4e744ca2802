/**
 * Validates option names. For an unknown name, the error suggests the right one. As in other libraries, a number is
 * accepted as the TTL.
 */
import { checkOptions } from '../../base/option-name.ts';
import type { FaultBudget } from './core/quorum.ts';
import type { ExtendOptions } from './hold/extend-options.ts';
import type { Backoff, LockOptions, RedlockOptions } from './option.ts';

type OptionNames<Options> = { readonly [Name in keyof Required<Options>]: true };

const EXTEND_OPTION_NAMES: OptionNames<ExtendOptions> = { ttlMs: true, minValidityMs: true, signal: true };
const COMMON_OPTION_NAMES = {
  ttlMs: true,
  minValidityMs: true,
  waitMs: true,
  retry: true,
  renew: true,
  label: true,
  maxHoldMs: true,
} as const;
const LOCK_OPTION_NAMES: OptionNames<LockOptions> = {
  ...COMMON_OPTION_NAMES,
  signal: true,
  shared: true,
  permits: true,
  reentrant: true,
  fair: true,
};
const REDLOCK_OPTION_NAMES: OptionNames<RedlockOptions> = {
  ...COMMON_OPTION_NAMES,
  tolerate: true,
  quorum: true,
  clockRateBound: true,
  instanceTimeoutMs: true,
  spareAfterMs: true,
  restart: true,
  waitForDisk: true,
  quarantineNewServers: true,
  maxTtlMs: true,
  tombstoneMs: true,
  counterIdleMs: true,
  prefix: true,
  telemetry: true,
  clock: true,
  world: true,
};

const BACKOFF_OPTION_NAMES: OptionNames<Backoff> = { baseMs: true, capMs: true };
const TOLERATE_OPTION_NAMES: OptionNames<FaultBudget> = { dataLoss: true, amnesia: true };

/** Maps the option names of redlock, redis-semaphore and other libraries to ours, for error messages. */
const OPTION_ALIASES: Readonly<Record<string, string>> = {
  ttl: 'ttlMs',
  duration: 'ttlMs',
  lockTimeout: 'ttlMs',
  expiry: 'ttlMs',
  timeout: 'waitMs',
  acquireTimeout: 'waitMs',
  acquireAttemptsLimit: 'waitMs',
  retryCount: 'waitMs',
  retryAttempts: 'waitMs',
  retryDelay: 'retry',
  retryJitter: 'retry',
  retryInterval: 'retry',
  driftFactor: 'clockRateBound',
  clockDriftFactor: 'clockRateBound',
  refreshInterval: 'renew',
  limit: 'permits',
  keyPrefix: 'prefix',
  automaticExtensionThreshold:
    'using() renews the lock automatically by the time half of its remaining time has passed',
};

/** @throws TypeError for an unknown option */
export function checkRedlockOptions(options: RedlockOptions): RedlockOptions {
  const known = checkOptionNames(options, REDLOCK_OPTION_NAMES, 'Redlock');
  checkOptions(known?.tolerate, Object.keys(TOLERATE_OPTION_NAMES), { ownerName: 'tolerate' });
  return known;
}

/**
 * Normalises the options of a call, which may be an object, a TTL, or a TTL followed by an object.
 * @throws TypeError for an unknown option
 */
export function normalizeLockOptions(given: LockOptions | number = {}, more?: LockOptions): LockOptions {
  if (typeof given !== 'number') return checkOptionNames(given, LOCK_OPTION_NAMES, 'a lock');
  return { ...checkOptionNames(more ?? {}, LOCK_OPTION_NAMES, 'a lock'), ttlMs: given };
}

/** @throws TypeError for an option that isn't in `names` */
export function assertKnownOptionNames<Options extends object>(
  options: Options,
  names: readonly (keyof Options & string)[],
  ownerName: string,
): Options {
  checkOptions(options, names, {
    ownerName,
    aliases: { ...OPTION_ALIASES, period: 'periodMs', interval: 'periodMs' },
  });
  return options;
}

/** Normalises the options of an extension, which may be an object or a TTL. */
export function normalizeExtendOptions(given: ExtendOptions | number = {}): ExtendOptions {
  return typeof given === 'number'
    ? { ttlMs: given }
    : checkOptionNames(given, EXTEND_OPTION_NAMES, 'an extension');
}

/** Checks the option names. The fast path confirms that all are known without allocating an array. */
function checkOptionNames<Options extends object>(
  options: Options,
  names: OptionNames<Options>,
  ownerName: string,
): Options {
  if (typeof options === 'object' && options !== null) {
    let isKnown = true;
    for (const name in options) isKnown &&= Object.hasOwn(names, name);
    if (isKnown && !('retry' in options)) return options;
  }
  checkOptions(options, Object.keys(names), { ownerName, aliases: OPTION_ALIASES });
  const { retry } = Object(options) as LockOptions;
  if (typeof retry !== 'function')
    checkOptions(retry, Object.keys(BACKOFF_OPTION_NAMES), { ownerName: 'retry' });
  return options;
}
