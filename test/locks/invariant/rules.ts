/** The numbers that a client's options imply, worked out from the manual instead of by the client's code. */
import { toMs } from '../../../src/base/input/duration.ts';
import type { RedlockOptions } from '../../../src/redlock.ts';

export interface Rules {
  readonly servers: number;
  readonly votes: number;
  readonly rateBound: number;
  /** The longest TTL that a grace period covers. A longer one is only trusted for this long after each confirmation. */
  readonly protectedTtlMs: number;
  /** The shortest grace period that does so despite clock drift. */
  readonly graceMs: number;
  readonly overlapMs: number;
  /** The effective value of the option `restart`. */
  readonly restart: NonNullable<RedlockOptions['restart']>;
  readonly quarantinesNewServers: boolean;
}

export function rulesOf(
  servers: number,
  { options, overlapMs = 15_000 }: { readonly options: RedlockOptions; readonly overlapMs?: number },
): Rules {
  const { clockRateBound: rateBound = 0.005 } = options;
  const protectedTtlMs = toMs('maxTtlMs', options.maxTtlMs ?? 10_000);
  const { restart = 'record', quarantineNewServers = restart !== 'nothing' } = options;
  return {
    servers,
    votes: options.quorum ?? Math.ceil((servers + (options.tolerate?.dataLoss ?? 0) + 1) / 2),
    rateBound,
    protectedTtlMs,
    graceMs: protectedTtlMs * (1 + 2 * rateBound) + 2,
    overlapMs: overlapMs * (1 + 2 * rateBound) + 2,
    restart: restart === 'nothing' && quarantineNewServers ? 'disk' : restart,
    quarantinesNewServers: quarantineNewServers,
  };
}

/** Returns the token clock's value at a time. */
export function tokenAt(ms: number): number {
  return ms <= 1_700_000_000_000 ? ms : 1_700_000_000_000 + 100 * (ms - 1_700_000_000_000);
}
