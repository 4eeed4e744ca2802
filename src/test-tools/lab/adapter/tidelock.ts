/** The adapter for tidelock's own Redlock, which connects through the Instance interface. */

import { type Optional, omitUndefined } from '../../../base/input/optional.ts';
import { checkOptions, optionNames } from '../../../base/option-name.ts';
import type { Lock } from '../../../locks/redlock/api/lock.ts';
import { LockLost, LockUnavailable } from '../../../locks/redlock/error.ts';
import { Election } from '../../../locks/redlock/job/election.ts';
import { runOnce } from '../../../locks/redlock/job/run-once.ts';
import type { LockOptions, RedlockOptions } from '../../../locks/redlock/option.ts';
import type { Safeguards } from '../../../locks/redlock/voting/safeguards.ts';
import { QuorumLocks } from '../../../locks/redlock/wiring/quorum-locks.ts';
import { WITHOUT_OVERLAP_CHECK } from '../../simulation/virtual-host.ts';
import type { AcquireRequest, LockKeyReader, LockLibrary, PortAdapter, PortContext } from './adapter.ts';

/** Options for {@link tidelockAdapter}. */
export interface TidelockOptions {
  /** Options for the `Redlock` under test. They override the values that the lab derives from the plan. */
  readonly locks?: RedlockOptions | undefined;
  /**
   * The kind of lock to test: set `permits` for a semaphore, with `count` if each client takes several, or `fair` for a fair lock.
   *
   * @defaultValue a plain mutex
   */
  readonly kind?: Pick<LockOptions, 'permits' | 'count' | 'fair'> | undefined;
  /**
   * Whether some clients request read locks.
   *
   * @defaultValue `false`
   */
  readonly sharing?: boolean | undefined;
  /** Safeguards to turn off, for mutation tests which check that the lab notices. */
  readonly without?: Optional<Safeguards & ClientOverrides> | undefined;
  /**
   * The library's name in reports and replay tokens.
   *
   * @defaultValue `'tidelock'`
   */
  readonly name?: string | undefined;
}

/** The ways in which the drop-in's locks differ, which a test can also switch. */
interface ClientOverrides {
  /** Whether a request gives up at once if the client is known to be disconnected. */
  readonly failsFast: boolean;
  /** The clients' own key prefix. */
  readonly keyPrefix: string;
}

const OPTION_NAMES = optionNames<TidelockOptions>({
  locks: true,
  kind: true,
  sharing: true,
  without: true,
  name: true,
});
const SAFEGUARD_NAMES = optionNames<Safeguards & ClientOverrides>({
  validity: true,
  drift: true,
  releaseOnAll: true,
  protectedTtlMs: true,
  overlapMs: true,
  reasserts: true,
  scripts: true,
  limits: true,
  slots: true,
  failsFast: true,
  keyPrefix: true,
});

/** `maxTtlMs` as a multiple of the plan's TTL. An instance that has lost data is quarantined for `maxTtlMs`. */
const MAX_TTL_TO_TTL_RATIO = 2;
/** The extra grace period after a failover, in TTLs. This matches the real defaults of 15 s and a 10 s TTL. */
const FAILOVER_GRACE_TTLS = 1.5;
/**
 * The maximum time that a holder needs to notice that a clock jump has expired its lock. The holder checks its clocks
 * once per second, and timer precision adds 1 ms.
 */
const CLOCK_CHECK_INTERVAL_US = 1_001_000;

/**
 * Creates an adapter for tidelock's own locks.
 *
 * @example
 * ```ts
 * lockSafetySuite(tidelockAdapter({ kind: { permits: 2 } }));
 * ```
 */
export function tidelockAdapter(options: TidelockOptions = {}): PortAdapter {
  checkOptions(options, OPTION_NAMES, { ownerName: 'tidelockAdapter' });
  const { locks, kind, sharing = false, without, name = 'tidelock' } = options;
  checkOptions(kind, ['permits', 'count', 'fair'], { ownerName: "tidelockAdapter's kind" });
  checkOptions(without, SAFEGUARD_NAMES, { ownerName: "tidelockAdapter's without" });
  const { failsFast = true, keyPrefix, ...safeguards } = omitUndefined(without);
  return {
    name,
    // Each permit has its own sequence of fencing tokens, so a semaphore as a whole is not fenced.
    fenced: kind?.permits === undefined,
    ...(kind?.permits !== undefined && { permits: Math.floor(kind.permits / (kind.count ?? 1)) }),
    takesSeveral: kind === undefined && !sharing,
    tells: { byUs: 1_000, afterJumpUs: CLOCK_CHECK_INTERVAL_US },
    start: ({ world, instances, terms }: PortContext) => {
      const { ttlMs, waitMs, clockRateBound } = terms;
      const options = {
        world,
        ttlMs,
        waitMs,
        clockRateBound,
        maxTtlMs: MAX_TTL_TO_TTL_RATIO * ttlMs,
        label: '',
        ...locks,
      };
      const scaled = { overlapMs: FAILOVER_GRACE_TTLS * ttlMs, ...safeguards };
      const quorum = new QuorumLocks(instances, options, scaled, { failsFast, keyPrefix });
      Object.assign(quorum.context.overlapCheck ?? {}, WITHOUT_OVERLAP_CHECK);
      return wrapLibrary(quorum, kind, kind === undefined && !sharing);
    },
    readLock: parseLockKey,
    ...(sharing && { readReader: parseReaderMember }),
  };
}

function wrapLibrary(locks: QuorumLocks, kind: TidelockOptions['kind'], isMutex: boolean): LockLibrary<Lock> {
  const optionsOf = ({ ttlMs, waitMs, signal, shared = false }: AcquireRequest): LockOptions => ({
    ttlMs,
    waitMs,
    shared,
    ...kind,
    ...(signal !== undefined && { signal }),
  });
  return {
    acquire: (request) => locks.acquire(request.resources ?? request.resource, optionsOf(request)),
    extend: async (held, ttlMs) => {
      await held.extend({ ttlMs });
      return held;
    },
    release: (held) => held.release(),
    using: (request, callback) =>
      locks.using(request.resources ?? [request.resource], optionsOf(request), callback),
    ...(isMutex && wrapOptionalMethods(locks)),
    remainingMs: (held) => held.remainingMs,
    signal: (held) => held.signal,
    causeOf: (reason) => (reason instanceof LockLost && reason.reason === 'expired' ? 'deadline' : 'lost'),
    token: (held) => held.token,
    holder: (held) => held.value,
    isRefusal: (error) => error instanceof LockUnavailable,
    close: () => locks.close(),
  };
}

function wrapOptionalMethods(
  locks: QuorumLocks,
): Pick<LockLibrary<Lock>, 'runOnce' | 'elect' | 'transfer' | 'adopt'> {
  return {
    runOnce: ({ resource, ttlMs, signal }, callback) =>
      runOnce(locks, resource, { ttlMs, periodMs: ttlMs, ...(signal && { signal }) }, callback),
    elect: ({ resource, ttlMs }, callback) => {
      const election = new Election(locks, resource, callback, { ttlMs, onError: () => {} });
      return () => election.resign();
    },
    transfer: (held) => held.transfer(),
    adopt: (ticket, { ttlMs, waitMs, signal }) =>
      locks.adopt(ticket, { ttlMs, waitMs, ...(signal && { signal }) }),
  };
}

/** A lock's key is `lock:{resource}` and its value is `holder|token`. A permit's key is `lock:permit:n:{resource}`. */
const parseLockKey: LockKeyReader = (key, value) => {
  // This is a hot path. Fencing counters and tombstones are written as often as locks, so reject them first: their keys
  // don't end in `}`. For the same reason, plain lock keys are parsed with `slice` instead of a regular expression.
  if (!key.endsWith('}')) return undefined;
  const resource = key.startsWith('lock:{') ? key.slice(6, -1) : /^lock:permit:\d+:\{(.+)\}$/.exec(key)?.[1];
  const end = value.lastIndexOf('|');
  return resource === undefined || end <= 0 ? undefined : { resource, holder: value.slice(0, end) };
};

/** Readers are members of a sorted set at the lock's key. The member `!` only marks a waiting writer. */
const parseReaderMember: LockKeyReader = (key, reader) => {
  const resource = /^lock:\{(.+)\}$/.exec(key)?.[1];
  return resource === undefined || reader === '!' ? undefined : { resource, holder: reader };
};
