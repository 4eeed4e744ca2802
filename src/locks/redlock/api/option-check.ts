/**
 * Parses the arguments of the lock calls, and checks their option names; option.ts checks the values. For an unknown
 * name, the error suggests the right one. As in other libraries, a length of time is accepted as the TTL.
 */

import { type Duration, isDuration, toMs } from '../../../base/input/duration.ts';
import { checkBooleans, checkInteger } from '../../../base/input/option-value.ts';
import { isPlainObject } from '../../../base/input/value-kind.ts';
import { checkOptions, optionNames } from '../../../base/option-name.ts';
import type { FaultBudget } from '../core/quorum.ts';
import type { ExtendOptions } from '../hold/extension.ts';
import {
  type Backoff,
  DEFAULT_OPTION_NAMES,
  LOCK_OPTION_NAMES,
  type LockOptions,
  MAX_DURATION_MS,
  type RedlockOptions,
} from '../option.ts';
import type { CloseOptions, CloseTerms } from '../shutdown/shutdown.ts';

const EXTEND_OPTION_NAMES = optionNames<ExtendOptions>({ ttlMs: true, minValidityMs: true, signal: true });
const REDLOCK_OPTION_NAMES = [
  ...DEFAULT_OPTION_NAMES,
  ...optionNames<Omit<RedlockOptions, keyof LockOptions>>({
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
    failoverClient: true,
    telemetry: true,
    clock: true,
    world: true,
  }),
];
const BACKOFF_OPTION_NAMES = optionNames<Backoff>({ baseMs: true, capMs: true });
const TOLERATE_OPTION_NAMES = optionNames<FaultBudget>({ dataLoss: true });

/** A call that takes a lock. Where it can't do something, the field names the call that can. */
interface LockCall {
  readonly name: string;
  readonly waitingCall?: string;
  readonly nonRenewingCall?: string;
  readonly callWithCallback?: string;
}

export const LOCK_CALLS = {
  acquire: { name: 'acquire', callWithCallback: 'using' },
  tryAcquire: { name: 'tryAcquire', waitingCall: 'acquire', callWithCallback: 'tryUsing' },
  using: { name: 'using', nonRenewingCall: 'acquire' },
  tryUsing: { name: 'tryUsing', waitingCall: 'using', nonRenewingCall: 'tryAcquire' },
  adopt: { name: 'adopt with a callback', nonRenewingCall: 'adopt without a callback' },
} satisfies Record<string, LockCall>;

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
  skipGracePeriod:
    'only acquire, using, their try forms and adopt take it. Without a grace period, a job could run twice, and an election could have two leaders',
  automaticExtensionThreshold: 'using() renews the lock automatically, while about half of its TTL is left',
};

/** For a job, a retry repeats the run, not the attempt to get its lock. */
const JOB_OPTION_ALIASES: Readonly<Record<string, string>> = {
  period: 'periodMs',
  interval: 'periodMs',
  retry: 'retries',
  retryCount: 'retries',
  retryAttempts: 'retries',
};

/** @throws TypeError for an unknown option */
export function checkRedlockOptions(options: RedlockOptions): RedlockOptions {
  const known = checkOptionNames(options, REDLOCK_OPTION_NAMES, 'Redlock');
  checkOptions(known?.tolerate, TOLERATE_OPTION_NAMES, { ownerName: 'tolerate' });
  return known;
}

/**
 * Returns the options of a call. They may be an object, a TTL, or a TTL followed by an object.
 * @param args the arguments after the resources, without the callback
 * @throws TypeError for an unknown option
 */
export function parseLockArguments(call: LockCall, args: readonly unknown[]): LockOptions {
  const first = args[0] as LockOptions | Duration | undefined;
  let options = isDuration(first)
    ? { ttlMs: first }
    : first === undefined
      ? {}
      : checkOptionNames(first, LOCK_OPTION_NAMES, 'a lock');
  for (let i = 1; i < args.length; i++) options = addOptions(call, options, args[i]);
  return checkApplicableOptions(call, options);
}

/** Adds the options of a later argument. @throws TypeError if it isn't an object, or contradicts an earlier one */
function addOptions(call: LockCall, options: LockOptions, more: unknown): LockOptions {
  if (more === undefined || more === null) return options;
  if (typeof more !== 'object' || isDuration(more)) {
    const instead = typeof more === 'function' ? call.callWithCallback : undefined;
    const advice =
      instead === undefined ? 'pass a TTL, options, or both' : `use ${instead} to run a callback`;
    const kind = typeof more === 'object' ? 'duration' : typeof more;
    throw new TypeError(`${call.name} got an extra ${kind} argument: ${advice}`);
  }
  const merged: Record<string, unknown> = { ...checkOptionNames(more, LOCK_OPTION_NAMES, 'a lock') };
  for (const name in options) {
    const value = options[name as keyof LockOptions];
    if (value === undefined) continue;
    if ((merged[name] ?? value) !== value)
      throw new TypeError(`${call.name} got ${name} twice: pass it once`);
    merged[name] = value;
  }
  return merged;
}

/** Throws for an option that the call can't obey. Defaults of the Redlock are meant for other calls too, and are fine. */
export function checkApplicableOptions(call: LockCall, options: LockOptions): LockOptions {
  const { name, waitingCall, nonRenewingCall } = call;
  // `retry` does apply: it sets the delay before the attempt that follows a split vote.
  if (waitingCall !== undefined && toMs('waitMs', options.waitMs))
    throw new TypeError(
      `${name} never waits for a lock that is taken, so remove waitMs. ` +
        `To wait, use ${waitingCall}, and catch the LockUnavailable error whose isContention is true.`,
    );
  if (nonRenewingCall !== undefined && options.renew === false)
    throw new TypeError(
      `${name} always renews its lock, so remove renew: false. To let the lock expire, set maxHoldMs, or use ${nonRenewingCall}.`,
    );
  return options;
}

/** Checks the options of `close`. It may be used as an event listener, so a signal's name or an event is no mistake. */
export function parseCloseOptions(options: CloseOptions | undefined): CloseTerms {
  const { drainMs, timeoutMs, waitForLocks } = options ?? {};
  if (isPlainObject(options) || (isDuration(options) && toMs('timeoutMs', options) > 0)) {
    checkOptions(options, ['drainMs', 'timeoutMs', 'waitForLocks'], { ownerName: 'close' });
    checkBooleans({ waitForLocks });
  }
  const parseLimit = (name: string, given: Duration | undefined) =>
    given === undefined ? undefined : checkInteger(name, toMs(name, given), 0, MAX_DURATION_MS);
  return {
    drainMs: parseLimit('drainMs', drainMs),
    timeoutMs: parseLimit('timeoutMs', timeoutMs),
    waitForLocks: waitForLocks === true,
  };
}

/** @throws TypeError for an option that isn't in `names` */
export function assertKnownOptionNames<Options extends object>(
  options: Options,
  names: readonly (keyof Options & string)[],
  ownerName: string,
): Options {
  const aliases = names.some((name) => name === 'periodMs') ? JOB_OPTION_ALIASES : undefined;
  checkOptions(options, names, { ownerName, aliases: { ...OPTION_ALIASES, ...aliases } });
  return options;
}

/** Normalises the options of an extension, which may be an object or a TTL. */
export function normalizeExtendOptions(given: ExtendOptions | Duration = {}): ExtendOptions {
  return isDuration(given) ? { ttlMs: given } : checkOptionNames(given, EXTEND_OPTION_NAMES, 'an extension');
}

/** The fast path of the name checks, which allocates nothing. */
function hasOnlyNames(options: object, names: readonly string[]): boolean {
  for (const name in options) if (!names.includes(name)) return false;
  return true;
}

function checkOptionNames<Options extends object>(
  options: Options,
  names: readonly string[],
  ownerName: string,
): Options {
  if (isPlainObject(options) && hasOnlyNames(options, names) && !('retry' in options)) return options;
  checkOptions(options, names, { ownerName, aliases: OPTION_ALIASES });
  const { retry } = Object(options) as LockOptions;
  if (typeof retry !== 'function') checkOptions(retry, BACKOFF_OPTION_NAMES, { ownerName: 'retry' });
  return options;
}
