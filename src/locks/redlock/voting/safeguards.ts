/** The switches with which tests turn a safety measure off, or scale it to short TTLs. Production always uses the defaults. */
import type { Optional } from '../../../base/input/optional.ts';
import type { RoundSafeguards } from '../core/ballot.ts';
import { FAILOVER_OVERLAP_MS } from '../core/restart-check.ts';
import { DEFAULT_LIMITS, type Limits } from '../instance/limit.ts';
import type { Settings } from '../option.ts';
import type { Scripts } from '../script/scripts.ts';

/** The safety measures of the locks, which tests turn off or scale to short TTLs. */
export interface Safeguards extends RoundSafeguards {
  /** How long a replaced master may keep accepting writes. */
  readonly overlapMs: number;
  /** Whether holders confirm their locks in the background, and reclaim them during a grace period. */
  readonly reasserts: boolean;
  /** Replaces Lua scripts, for example with broken versions. */
  readonly scripts?: Optional<Scripts> | undefined;
  /** @internal */
  readonly limits: Limits;
  /** The hash slots that are checked after data loss in a cluster; by default, all. */
  readonly slots?: readonly number[] | undefined;
}

export function safeguardsOf({ protectedTtlMs }: Settings, without: Partial<Safeguards>): Safeguards {
  const switches = { validity: true, drift: true, releaseOnAll: true, reasserts: true };
  return { ...switches, overlapMs: FAILOVER_OVERLAP_MS, protectedTtlMs, limits: DEFAULT_LIMITS, ...without };
}
