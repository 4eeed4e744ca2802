/**
 * Plans for service runs: short simulations of tidelock as a service uses it, with default options, locks that outlive the
 * grace period, scheduled jobs, elections and transfers. A plan is drawn from a seed. Durations are multiples of the
 * default TTL, so a smaller `ttlMs` scales the whole run down.
 */
import type { Fault } from '../../../../src/lab/run/plan.ts';
import { Chance } from '../../../../src/lab/world/chance.ts';

export type WorkloadName = 'locks' | 'jobs' | 'leader' | 'transfer';

/**
 * How a server can be identified: by everything; by the witness and the client's own INFO, as on Redis Cloud; by the
 * witness alone; by INFO in scripts, as on Dragonfly; by the client's own INFO alone; or not at all.
 */
export type Identity = 'all' | 'witness-and-client' | 'witness' | 'info' | 'client' | 'none';

/** An instance gets another server process, which has the data of `ageMs` ago or none. */
export interface DataLoss {
  /**
   * `slow-start`: the new process starts at once, but clients can't reach it for `forMs`, as while it loads a large snapshot.
   * `overlap`: a failover after which the old master serves its connections for `forMs`. `failback`: the same process is
   * the master again after two failovers.
   */
  readonly kind: 'snapshot' | 'slow-start' | 'empty' | 'failover' | 'overlap' | 'failback';
  readonly instance: string;
  readonly atMs: number;
  readonly ageMs: number;
  /** The downtime, or how long the old master lives on. */
  readonly forMs: number;
}

export type ClientFault = Extract<Fault, { kind: 'pause' | 'kill' | 'partition' | 'slow' | 'reset' }>;

export interface ServicePlan {
  readonly seed: number;
  readonly workload: WorkloadName;
  readonly instances: readonly string[];
  readonly clients: readonly string[];
  readonly identity: Identity;
  /** The default TTL, which is also the longest that the grace period covers. */
  readonly ttlMs: number;
  /** The share of locks with `LONG_TTLS` times that TTL. */
  readonly longShare: number;
  /** Whether c1 sets `maxTtlMs` to the long TTL, while the other clients keep the default. */
  readonly declares: boolean;
  readonly periodMs: number;
  readonly endMs: number;
  readonly losses: readonly DataLoss[];
  readonly faults: readonly ClientFault[];
}

/** The values that plans are drawn from. */
export interface ServiceSpace {
  readonly workloads: readonly WorkloadName[];
  readonly instances: readonly number[];
  readonly identities: readonly Identity[];
  readonly ttlMs: readonly number[];
  readonly longShares: readonly number[];
  readonly declares: readonly boolean[];
  readonly losses: readonly DataLoss['kind'][];
  readonly lossCounts: readonly number[];
  readonly faults: readonly ClientFault['kind'][];
  readonly maxFaults: number;
  /** The length of a run, in TTLs. */
  readonly length: number;
}

export const LONG_TTLS = 5;
/** How long an old master may live on, in TTLs: 15 s by default. */
export const OVERLAP_TTLS = 1.5;
export const CLOCK_RATE_BOUND = 0.005;

export const SERVICE_SPACE: ServiceSpace = {
  workloads: ['locks', 'locks', 'locks', 'jobs', 'leader', 'transfer'],
  instances: [1, 1, 3],
  identities: ['all', 'all', 'all', 'witness-and-client', 'witness', 'info', 'client', 'none'],
  ttlMs: [1_000, 10_000],
  longShares: [0, 0.5, 1],
  declares: [false, false, false, true],
  losses: ['snapshot', 'slow-start', 'empty', 'failover', 'overlap', 'failback'],
  lossCounts: [0, 1, 1, 1, 2, 3],
  faults: ['pause', 'kill', 'partition', 'slow', 'reset'],
  maxFaults: 6,
  length: 8,
};

/** Runs that end soon after one grace period, for many seeds. */
export const SHORT_RUNS: Partial<ServiceSpace> = {
  instances: [1, 1, 1, 1, 3],
  ttlMs: [1_000],
  lossCounts: [1],
  maxFaults: 3,
  length: 3.5,
};

export function planFor(seed: number, changes: Partial<ServiceSpace> = {}): ServicePlan {
  const space = { ...SERVICE_SPACE, ...changes };
  const chance = new Chance(seed, 'plan');
  const ttlMs = pick(chance, space.ttlMs);
  const outline: Outline = {
    instances: names('i', pick(chance, space.instances)),
    clients: names('c', chance.whole(2, 3)),
    ttlMs,
    endMs: space.length * ttlMs,
  };
  const identity = pick(chance, space.identities);
  // Only the witness shows that the same process has other data.
  const hasWitness = identity === 'all' || identity.startsWith('witness');
  const kinds = space.losses.map((kind) => (kind === 'failback' && !hasWitness ? 'failover' : kind));
  const losses = drawLosses(chance, outline, { ...space, losses: kinds });
  const faultCount = space.faults.length === 0 ? 0 : chance.whole(0, space.maxFaults);
  return {
    ...outline,
    seed,
    workload: pick(chance, space.workloads),
    identity,
    longShare: pick(chance, space.longShares),
    declares: pick(chance, space.declares),
    periodMs: pick(chance, [0.4, 1, 4]) * ttlMs,
    losses,
    faults: Array.from({ length: faultCount }, () =>
      drawFault(chance, { ...outline, losses }, pick(chance, space.faults)),
    ),
  };
}

type Outline = Pick<ServicePlan, 'instances' | 'clients' | 'ttlMs' | 'endMs'>;

/** The losses of one instance follow each other; those of different instances may coincide. */
function drawLosses(chance: Chance, { instances, ttlMs, endMs }: Outline, space: ServiceSpace): DataLoss[] {
  const count = pick(chance, space.lossCounts);
  const freeAtMs = new Map<string, number>();
  return Array.from({ length: count }, () => {
    const kind = pick(chance, space.losses);
    const instance = pick(chance, instances);
    const atMs = (freeAtMs.get(instance) ?? 0.2 * ttlMs) + chance.whole(1, endMs / 3);
    const overlapMs = OVERLAP_TTLS * ttlMs * (1 - CLOCK_RATE_BOUND);
    const downMs = kind === 'snapshot' || kind === 'empty' ? chance.whole(1, 0.3 * ttlMs) : 0;
    const forMs =
      kind === 'overlap' || kind === 'slow-start' ? chance.whole(overlapMs / 2, overlapMs) : downMs;
    freeAtMs.set(instance, atMs + forMs);
    return { kind, instance, atMs, forMs, ageMs: Math.min(atMs, pick(chance, [0, 0.02, 0.3, 1]) * ttlMs) };
  });
}

/** Half of the faults begin around a data loss, where they do the most harm. */
function drawFault(
  chance: Chance,
  { clients, instances, ttlMs, endMs, losses }: Outline & Pick<ServicePlan, 'losses'>,
  kind: ClientFault['kind'],
): ClientFault {
  const nearMs = losses.length > 0 && chance.happens(0.5) ? pick(chance, losses).atMs : undefined;
  const atMs =
    nearMs === undefined ? chance.whole(0, endMs) : Math.max(0, nearMs + chance.whole(-ttlMs / 2, ttlMs / 2));
  const forMs = chance.whole(1, pick(chance, [0.1, 1, 3]) * ttlMs);
  const link = { client: pick(chance, clients), instance: pick(chance, instances) };
  switch (kind) {
    case 'pause':
    case 'kill':
      return { kind, atMs, forMs, node: link.client };
    case 'partition':
      return { kind, atMs, forMs, ...link, way: pick(chance, ['to', 'from', 'both'] as const) };
    case 'slow':
      return { kind, atMs, forMs, ...link, byMs: chance.whole(1, pick(chance, [0.02, 0.2, 1]) * ttlMs) };
    case 'reset':
      return { kind, atMs, ...link };
  }
}

export function pick<T>(chance: Chance, values: readonly T[]): T {
  return values[chance.whole(0, values.length - 1)] as T;
}

function names(letter: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `${letter}${index + 1}`);
}
