/** Turns raw random numbers into faults that fit a run's length, its TTL and its assumptions. */

import { US_PER_MS } from '../../../base/clock/time-units.ts';
import type { Complete } from '../../../base/input/optional.ts';
import type { AssumptionName } from '../check/guarantee/violation.ts';
import type { Topology } from '../instance/deployment.ts';
import type { Fault, FaultKind } from '../run/plan.ts';
import type { SearchSpace } from './space.ts';

/** The upper bound of raw random numbers, which are scaled to their real range once the run's length is known. */
export const MAX_RAW_RANDOM = 65_535;
export const PARTS_PER_MILLION = 1e6;
/** A duration that is "about the TTL" differs from the TTL by at most this much. */
const NEAR_TTL_TOLERANCE_MS = 30;
/** The longest faults last two TTLs, plus up to this many additional TTLs. */
const MAX_EXTRA_FAULT_DURATION_TTLS = 20;
/** The longest downtime of an instance that loses data. */
const MAX_DOWNTIME_MS = 500;
/** The longest downtime of a quick restart, which clients barely notice. */
const MAX_QUICK_RESTART_MS = 30;
/**
 * Controls how far a fault goes beyond an assumption that the search breaks on purpose. Clock drift exceeds the assumed
 * bound by a factor of up to about MAX_OVER_LIMIT_FACTOR. A duration exceeds its assumed bound by at least MIN_OVER_LIMIT_MS.
 */
const MAX_OVER_LIMIT_FACTOR = 10;
const MIN_OVER_LIMIT_MS = 100;
const DIRECTIONS = ['to', 'from', 'both'] as const;

/** The raw random numbers for one fault. `createFaultFromDraft` scales them once the length of the run is known. */
export interface FaultDraft {
  readonly kind: FaultKind;
  readonly rawStartTime: number;
  readonly durationCategory: number;
  readonly rawDuration: number;
  readonly rawClientIndex: number;
  readonly rawInstanceIndex: number;
  readonly rawMagnitude: number;
  readonly clockErrorSign: number;
  /** Whether the fault targets an instance rather than a client, if it could target either. */
  readonly targetsServer: boolean;
}

/** The properties of the run that a fault is generated for. */
export interface FaultContext {
  readonly searchSpace: Complete<SearchSpace>;
  readonly clientCount: number;
  readonly instanceCount: number;
  readonly topology: Topology;
  readonly ttlMs: number;
  /** Faults begin between `faultWindowStartMs` and `fromMs + spanMs`. */
  readonly faultWindowStartMs: number;
  readonly faultWindowMs: number;
  /** Identifies the only instance that may lose data in a run that stays within the declared assumptions. */
  readonly dataLossInstanceNumber: number;
}

/**
 * The kinds of fault that need replicas. Within one run they all target the same instance, because the `failover`
 * guarantee only covers failovers of a single instance.
 */
export const REPLICATION_FAULTS: ReadonlySet<FaultKind> = new Set(['failover', 'lag', 'isolate']);

/** The kinds of fault that restore part of the data, which the servers of a group can't. */
const SINGLE_SERVER_FAULTS: ReadonlySet<FaultKind> = new Set(['snapshot', 'slow-start', 'failback']);

/**
 * Picks a duration that is likely to expose bugs: very short, a fraction of the TTL, about the TTL, up to two TTLs, or
 * longer than any caller waits.
 */
function pickDurationMs({ durationCategory, rawDuration }: FaultDraft, ttlMs: number): number {
  if (durationCategory === 0) return 1 + scaleRawRandom(rawDuration, 49);
  if (durationCategory === 1) return 1 + scaleRawRandom(rawDuration, ttlMs - 1);
  if (durationCategory === 4)
    return 2 * ttlMs + scaleRawRandom(rawDuration, MAX_EXTRA_FAULT_DURATION_TTLS * ttlMs);
  const min = Math.max(1, ttlMs - NEAR_TTL_TOLERANCE_MS);
  return (
    min +
    scaleRawRandom(
      rawDuration,
      durationCategory === 2 ? 2 * NEAR_TTL_TOLERANCE_MS : ttlMs + NEAR_TTL_TOLERANCE_MS,
    )
  );
}

export function scaleRawRandom(share: number, max: number): number {
  return Math.floor((share / (MAX_RAW_RANDOM + 1)) * (max + 1));
}

/** Converts a draft into a fault. Returns an empty array if the assumptions or the topology rule the fault out. */
export function createFaultFromDraft(draft: FaultDraft, scope: FaultContext): readonly Fault[] {
  const { kind } = draft;
  const { ttlMs, searchSpace } = scope;
  const atMs = scope.faultWindowStartMs + scaleRawRandom(draft.rawStartTime, scope.faultWindowMs);
  const client = `c${1 + (draft.rawClientIndex % scope.clientCount)}`;
  const instance = `i${1 + (draft.rawInstanceIndex % scope.instanceCount)}`;
  const dataLossNode = pickDataLossNode(instance, scope);
  if (!suitsTopology(kind, scope)) return [];
  const limitMs = (name: 'pauseUs' | 'delayUs') => searchSpace.assume[name] / US_PER_MS;
  const forMs = pickDurationMs(draft, ttlMs);
  const within = (name: 'pauseUs' | 'delayUs') =>
    mayBreakAssumption(searchSpace, name)
      ? pickMsBeyondLimit(draft, limitMs(name))
      : Math.min(forMs, Math.floor(limitMs(name)));
  switch (kind) {
    case 'pause':
      return draft.targetsServer
        ? [{ kind, node: instance, atMs, forMs: within('delayUs') }]
        : [{ kind, node: client, atMs, forMs: within('pauseUs') }];
    case 'suspend':
      return [{ kind, node: client, atMs, forMs: within('pauseUs') }];
    case 'kill':
      return [{ kind, node: client, atMs, forMs }];
    case 'clock-step':
      return createClockStepFault(draft, scope, { atMs, client, instance });
    case 'clock-rate':
      return createClockRateFault(draft, scope, { atMs, client, instance });
    case 'crash':
      return [createCrash(draft, scope, { atMs, instance, forMs })];
    case 'flush':
      return [{ kind, node: dataLossNode, atMs }];
    case 'snapshot':
      return [createSnapshotRestart(draft, scope, { atMs, instance })];
    case 'slow-start':
      return [{ kind, node: dataLossNode, atMs, forMs, agoMs: scaleRawRandom(draft.rawMagnitude, atMs) }];
    case 'failback':
    case 'failover':
      return [{ kind, node: dataLossNode, atMs, lagMs: scaleRawRandom(draft.rawMagnitude, ttlMs) }];
    case 'lag':
      return [{ kind, node: dataLossNode, atMs, forMs, byMs: 1 + scaleRawRandom(draft.rawMagnitude, ttlMs) }];
    case 'isolate':
      return scope.topology === 'single' ? [] : [{ kind, node: dataLossNode, atMs, forMs }];
    case 'evict':
      return [{ kind, node: instance, atMs }];
    case 'partition': {
      const way = DIRECTIONS[draft.rawMagnitude % 3] ?? 'both';
      return [{ kind, client, instance, atMs, forMs: within('delayUs'), way }];
    }
    case 'slow': {
      const byMs = Math.max(1, Math.min(within('delayUs'), forMs));
      return [{ kind, client, instance, atMs, forMs: within('delayUs'), byMs }];
    }
    case 'loss':
      return [{ kind, client, instance, atMs, forMs, share: 0.3 }];
    case 'reset':
      return [{ kind, client, instance, atMs }];
    case 'unsubscribe':
      return [{ kind, client, instance, atMs, forMs }];
  }
}

/** Returns the instance that may lose data: this one, or else the only one that the assumptions allow. */
function pickDataLossNode(instance: string, { searchSpace, dataLossInstanceNumber }: FaultContext): string {
  return mayBreakAssumption(searchSpace, 'amnesia') ? instance : `i${dataLossInstanceNumber}`;
}

/** Whether a kind of fault can occur in the plan's topology. */
function suitsTopology(kind: FaultDraft['kind'], { topology, searchSpace }: FaultContext): boolean {
  if (topology !== 'single') return !SINGLE_SERVER_FAULTS.has(kind);
  return !REPLICATION_FAULTS.has(kind) || mayBreakAssumption(searchSpace, 'amnesia');
}

interface FaultTarget {
  readonly atMs: number;
  readonly client: string;
  readonly instance: string;
}

/**
 * Creates a clock jump. In runs that stay within the declared assumptions, only clients' clocks jump, because a jump on
 * a server would expire locks early.
 */
function createClockStepFault(
  draft: FaultDraft,
  { searchSpace, ttlMs }: FaultContext,
  { atMs, client, instance }: FaultTarget,
): readonly Fault[] {
  const kind = 'clock-step';
  const limitMs = Math.floor(searchSpace.assume.clockStepUs / US_PER_MS);
  if (mayBreakAssumption(searchSpace, 'clockStepUs'))
    return [{ kind, node: instance, atMs, byMs: draft.clockErrorSign * pickMsBeyondLimit(draft, limitMs) }];
  const byMs = scaleRawRandom(draft.rawMagnitude, Math.min(2 * ttlMs, limitMs));
  return byMs === 0 ? [] : [{ kind, node: client, atMs, byMs: draft.clockErrorSign * byMs }];
}

function createClockRateFault(
  draft: FaultDraft,
  { searchSpace }: FaultContext,
  { atMs, client, instance }: FaultTarget,
): readonly Fault[] {
  const limitPpm = Math.floor(searchSpace.assume.clockRateBound * PARTS_PER_MILLION);
  const ppm = mayBreakAssumption(searchSpace, 'clockRateBound')
    ? limitPpm + 1_000 + scaleRawRandom(draft.rawMagnitude, MAX_OVER_LIMIT_FACTOR * limitPpm)
    : scaleRawRandom(draft.rawMagnitude, limitPpm);
  if (ppm === 0) return [];
  return [
    {
      kind: 'clock-rate',
      node: draft.targetsServer ? instance : client,
      atMs,
      driftPpm: draft.clockErrorSign * ppm,
    },
  ];
}

/**
 * Creates a crash fault. A crash only loses data on the one instance where the assumptions allow that, unless `beyond`
 * asks for data loss.
 */
function createCrash(
  draft: FaultDraft,
  { searchSpace, dataLossInstanceNumber, topology }: FaultContext,
  { atMs, instance, forMs }: Omit<FaultTarget, 'client'> & { readonly forMs: number },
): Fault {
  const kind = 'crash';
  if (!draft.targetsServer) return { kind, node: instance, atMs, forMs, losesMs: 0 };
  const awayMs = 1 + scaleRawRandom(draft.rawDuration, MAX_DOWNTIME_MS - 1);
  if (mayBreakAssumption(searchSpace, 'amnesia'))
    return {
      kind,
      node: instance,
      atMs,
      forMs: awayMs,
      losesMs:
        draft.durationCategory < 2 || topology !== 'single'
          ? 'all'
          : scaleRawRandom(draft.rawMagnitude, 1_000),
    };
  if (searchSpace.assume.amnesia === 0) return { kind, node: instance, atMs, forMs, losesMs: 0 };
  return { kind, node: `i${dataLossInstanceNumber}`, atMs, forMs: awayMs, losesMs: 'all' };
}

/**
 * Creates a fault that restarts an instance from a snapshot. The snapshot is taken at any earlier time in the run, and
 * contains all or half of the keys. The downtime is usually shorter than a lock's TTL.
 */
function createSnapshotRestart(
  draft: FaultDraft,
  { searchSpace, dataLossInstanceNumber }: FaultContext,
  { atMs, instance }: Omit<FaultTarget, 'client'>,
): Fault {
  return {
    kind: 'snapshot',
    node: mayBreakAssumption(searchSpace, 'amnesia') ? instance : `i${dataLossInstanceNumber}`,
    atMs,
    forMs:
      1 +
      scaleRawRandom(draft.rawDuration, draft.durationCategory < 3 ? MAX_QUICK_RESTART_MS : MAX_DOWNTIME_MS),
    agoMs: scaleRawRandom(draft.rawMagnitude, atMs),
    losesShare: draft.durationCategory === 0 ? 0.5 : 0,
  };
}

function mayBreakAssumption({ beyond }: Complete<SearchSpace>, name: AssumptionName): boolean {
  return beyond.includes(name);
}

function pickMsBeyondLimit({ rawMagnitude }: FaultDraft, limitMs: number): number {
  const min = Math.floor(limitMs) + MIN_OVER_LIMIT_MS;
  return (
    min +
    scaleRawRandom(rawMagnitude, Math.max(MAX_OVER_LIMIT_FACTOR * MIN_OVER_LIMIT_MS, Math.floor(limitMs)))
  );
}
