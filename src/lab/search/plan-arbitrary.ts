/**
 * Generates random plans with fast-check. As in swarm testing (Groce et al., 2012), each run enables only a subset of
 * the faults and client behaviours. Durations are biased towards the TTL. Faults stay within the declared assumptions,
 * except for the assumptions that the search space lists in `beyond`.
 */
import type * as FastCheck from 'fast-check';
import type { AssumptionName } from '../check/promise/violation.ts';
import type { Topology } from '../instance/deployment.ts';
import {
  type CompletePlan,
  type Fault,
  type FaultKind,
  type Habit,
  type LaterHabit,
  type Plan,
  planOf,
  type Workload,
} from '../run/plan.ts';
import { firstGenerator } from './random-generator.ts';
import { hasGroups, NEEDS, type SearchSpace, type SpaceChanges, spaceOf } from './space.ts';

/**
 * The parts of fast-check 4 or 5 that the lab uses. fast-check is an optional peer dependency, so you pass it as an
 * argument.
 */
export type Fast = Pick<
  typeof FastCheck,
  'Random' | 'array' | 'boolean' | 'constant' | 'constantFrom' | 'integer' | 'nat' | 'record' | 'subarray'
>;

/** The upper bound of raw random numbers, which are scaled to their real range once the run's length is known. */
const FULL = 65_535;
/** In runs that inject faults during startup, all faults begin within this time. */
const OPENING_MS = 400;
/**
 * In runs that don't inject faults during startup, faults begin after this time. By then, the clients have connected to
 * a quorum.
 */
const BEGUN_MS = 200;
const US_PER_MS = 1_000;
const PPM = 1e6;
/** A duration that is "about the TTL" differs from the TTL by at most this much. */
const EDGE_MS = 30;
/** The longest faults last two TTLs, plus up to this many additional TTLs. */
const LONG_TTLS = 20;
/** The longest downtime of an instance that loses data. */
const AWAY_MS = 500;
/** The longest downtime of a quick restart, which clients barely notice. */
const SOON_MS = 30;
/**
 * Controls how far a fault goes beyond an assumption that the search breaks on purpose. Clock drift exceeds the assumed
 * bound by a factor of up to about TIMES_BEYOND. A duration exceeds its assumed bound by at least LEAST_BEYOND_MS.
 */
const TIMES_BEYOND = 10;
const LEAST_BEYOND_MS = 100;
/** The bias factor that fast-check uses for its first sample. It controls how often edge values are generated. */
const FIRST_BIAS = 2;
const WAYS = ['to', 'from', 'both'] as const;

/** The raw random numbers for one fault. `faultOf` scales them once the length of the run is known. */
interface FaultDraft {
  readonly kind: FaultKind;
  readonly at: number;
  readonly edge: number;
  readonly length: number;
  readonly client: number;
  readonly instance: number;
  readonly amount: number;
  readonly sign: number;
  /** Whether the fault targets an instance rather than a client, if it could target either. */
  readonly isServer: boolean;
}

/** The properties of the run that a fault is generated for. */
interface FaultScope {
  readonly space: Required<SearchSpace>;
  readonly clients: number;
  readonly instances: number;
  readonly topology: Topology;
  readonly ttlMs: number;
  /** Faults begin between `fromMs` and `fromMs + spanMs`. */
  readonly fromMs: number;
  readonly spanMs: number;
  /** Identifies the only instance that may lose data in a run that stays within the declared assumptions. */
  readonly forgetful: number;
}

/**
 * Returns a fast-check arbitrary that generates plans, for use in your own property tests.
 *
 * @param fc the fast-check module
 * @param changes overrides for the default search space, {@link SPACE}
 *
 * @example
 * ```ts
 * await fc.assert(
 *   fc.asyncProperty(fc.nat(), planArbitrary(fc), async (seed, plan) => {
 *     return checkHistory(await run({ seed, plan, adapter })).status !== 'inside';
 *   }),
 * );
 * ```
 */
export function planArbitrary(fc: Fast, changes: SpaceChanges = {}): FastCheck.Arbitrary<CompletePlan> {
  const space = spaceOf(changes);
  const kinds = space.faults.filter((kind) => hasRoom(space, kind));
  const scaled = fc.integer({ min: 0, max: FULL });
  const sometimes = (habit: Habit) => shareArbitrary(fc, space, habit);
  return fc
    .record<DraftPlan>({
      instances: fc.constantFrom(...space.instances),
      clients: fc.constantFrom(...space.clients),
      work: workArbitrary(fc, space),
      workShare: scaled,
      waitTtls: fc.integer({ min: 1, max: 4 }),
      network: fc.record({
        leastUs: fc.integer({ min: 50, max: 500 }),
        mostUs: fc.integer({ min: 500, max: 8_000 }),
        lossShare: fc.constantFrom(0, 0, 0.01),
        jitterShare: fc.constantFrom(1, 1, 0.02),
      }),
      swarm: fc.subarray(kinds),
      forgetful: fc.nat(8),
      duringStart: fc.constantFrom(false, false, false, true),
      heals: fc.boolean(),
      healing: scaled,
      faults: fc.array(faultArbitrary(fc, kinds), { maxLength: space.mostFaults, size: 'max' }),
      // Newer options are generated last, so that existing seeds give the same plans when those options aren't used.
      crowd: fc.record({
        callers: fc.constantFrom(...space.callers),
        joins: sometimes('joins'),
        nests: sometimes('nests'),
      }),
      topology: fc.constantFrom(...space.topologies),
      services: fc.record({
        schedules: sometimes('schedules'),
        leads: sometimes('leads'),
        transfers: sometimes('transfers'),
      }),
    })
    .map((draft) => planOfDraft(draft, space));
}

/** The random numbers for a plan, before they are scaled. */
interface DraftPlan {
  readonly instances: number;
  readonly clients: number;
  readonly work: Omit<Workload, 'waitMs' | 'workMs' | 'callers' | LaterHabit>;
  readonly workShare: number;
  /** How many TTLs a caller waits. */
  readonly waitTtls: number;
  readonly network: Plan['network'];
  readonly swarm: readonly FaultKind[];
  readonly forgetful: number;
  /** Whether faults are injected while the clients are still connecting. */
  readonly duringStart: boolean;
  /** Whether faults end while the clients are still working. `healing` determines when. */
  readonly heals: boolean;
  readonly healing: number;
  readonly faults: readonly FaultDraft[];
  readonly crowd: Pick<Workload, 'callers' | 'joins' | 'nests'>;
  readonly topology: Topology;
  readonly services: Pick<Workload, 'schedules' | 'leads' | 'transfers'>;
}

/** For each client behaviour, the fraction of rounds in which it occurs, in runs where it is enabled. */
const SHARES: Readonly<Record<Habit, number>> = {
  extends: 0.3,
  overruns: 0.05,
  releasesTwice: 0.1,
  abandons: 0.02,
  aborts: 0.05,
  uses: 0.5,
  joins: 0.3,
  nests: 0.3,
  schedules: 0.5,
  leads: 0.3,
  transfers: 0.5,
};

function shareArbitrary(fc: Fast, { habits }: SearchSpace, habit: Habit): FastCheck.Arbitrary<number> {
  return fc.constantFrom(0, habits.includes(habit) ? SHARES[habit] : 0);
}

function workArbitrary(fc: Fast, space: SearchSpace): FastCheck.Arbitrary<DraftPlan['work']> {
  const { ttlMs, rounds } = space;
  const sometimes = (habit: Habit) => shareArbitrary(fc, space, habit);
  return fc.record({
    ttlMs: fc.constantFrom(...ttlMs),
    rounds: fc.integer({ min: Math.min(2, rounds), max: rounds }),
    resources: fc.integer({ min: 1, max: 3 }),
    thinkMs: fc.integer({ min: 1, max: 20 }),
    extends: sometimes('extends'),
    overruns: sometimes('overruns'),
    releasesTwice: sometimes('releasesTwice'),
    abandons: sometimes('abandons'),
    aborts: sometimes('aborts'),
    uses: sometimes('uses'),
  });
}

function faultArbitrary(fc: Fast, kinds: readonly FaultKind[]): FastCheck.Arbitrary<FaultDraft> {
  const scaled = fc.integer({ min: 0, max: FULL });
  return fc.record<FaultDraft>({
    kind: kinds.length === 0 ? fc.constant('reset') : fc.constantFrom(...kinds),
    at: scaled,
    edge: fc.integer({ min: 0, max: 4 }),
    length: scaled,
    client: fc.nat(63),
    instance: fc.nat(8),
    amount: scaled,
    sign: fc.constantFrom(1, -1),
    isServer: fc.boolean(),
  });
}

function planOfDraft(draft: DraftPlan, space: Required<SearchSpace>): CompletePlan {
  const { instances, clients, work, network, forgetful, topology } = draft;
  const { ttlMs, rounds } = work;
  const workMs = 1 + scale(draft.workShare, Math.min(ttlMs, 40) - 1);
  // Estimate how long the clients will work. Half of the `using` callbacks are long, and those take one TTL on average.
  const spanMs = Math.ceil(rounds * (workMs + 10 + (work.uses * ttlMs) / 2));
  const scope: FaultScope = {
    space,
    clients,
    instances,
    topology,
    ttlMs,
    fromMs: draft.duringStart ? 0 : BEGUN_MS,
    spanMs: draft.duringStart ? OPENING_MS : spanMs,
    forgetful: 1 + (forgetful % instances),
  };
  const isIn = new Set(draft.swarm);
  const faults = draft.faults.filter(({ kind }) => isIn.has(kind)).flatMap((one) => faultOf(one, scope));
  return planOf({
    instances,
    topology,
    clients,
    network,
    late: [],
    faults: faults.sort((one, other) => one.atMs - other.atMs),
    healMs: draft.heals ? BEGUN_MS + scale(draft.healing, spanMs) : 0,
    workload: { ...work, ...draft.crowd, ...draft.services, workMs, waitMs: ttlMs * draft.waitTtls },
    clocks: { driftPpm: Math.floor(space.assume.clockRateBound * PPM), offsetMs: 1_000 },
    assumptions: space.assume,
    promises: space.promises,
  });
}

/**
 * Returns a function that generates a plan from a seed, for the `planOf` option of {@link search}. The same seed,
 * search space and fast-check version always give the same plan: the first value that `fc.sample` produces for that
 * seed. Unlike `fc.sample` in fast-check 5, the function is synchronous.
 *
 * @param fc the fast-check module
 * @param changes overrides for the default search space, {@link SPACE}
 *
 * @example
 * ```ts
 * await search({ adapter, planOf: planner(fc, { faults: ['partition'] }), seeds: 100 });
 * ```
 */
export function planner(fc: Fast, changes: SpaceChanges = {}): (seed: number) => CompletePlan {
  const arbitrary = planArbitrary(fc, changes);
  return (seed) => arbitrary.generate(new fc.Random(firstGenerator(seed)), FIRST_BIAS).value;
}

/**
 * The kinds of fault that need replicas. Within one run they all target the same instance, because the `failover`
 * guarantee only covers failovers of a single instance.
 */
const OF_GROUPS: ReadonlySet<FaultKind> = new Set(['failover', 'lag', 'isolate']);

/**
 * Whether the search space allows a kind of fault. It does if the fault stays within the declared assumptions, or if
 * `beyond` lists the assumption that the fault breaks.
 */
function hasRoom(space: Required<SearchSpace>, kind: FaultKind): boolean {
  const { assume, beyond } = space;
  const needed = NEEDS[kind];
  if (needed === undefined || beyond.includes(needed)) return true;
  if (hasGroups(space) && OF_GROUPS.has(kind)) return true;
  // On single servers, replication faults are only injected if `beyond` asks for data loss.
  return !OF_GROUPS.has(kind) && assume[needed] > 0;
}

/**
 * Picks a duration that is likely to expose bugs: very short, a fraction of the TTL, about the TTL, up to two TTLs, or
 * longer than any caller waits.
 */
function nearTtl({ edge, length }: FaultDraft, ttlMs: number): number {
  if (edge === 0) return 1 + scale(length, 49);
  if (edge === 1) return 1 + scale(length, ttlMs - 1);
  if (edge === 4) return 2 * ttlMs + scale(length, LONG_TTLS * ttlMs);
  const least = Math.max(1, ttlMs - EDGE_MS);
  return least + scale(length, edge === 2 ? 2 * EDGE_MS : ttlMs + EDGE_MS);
}

function scale(share: number, most: number): number {
  return Math.floor((share / (FULL + 1)) * (most + 1));
}

/** Converts a draft into a fault. Returns an empty array if the assumptions or the topology rule the fault out. */
function faultOf(draft: FaultDraft, scope: FaultScope): readonly Fault[] {
  const { kind } = draft;
  const { ttlMs, space } = scope;
  const atMs = scope.fromMs + scale(draft.at, scope.spanMs);
  const client = `c${1 + (draft.client % scope.clients)}`;
  const instance = `i${1 + (draft.instance % scope.instances)}`;
  const mayForget = goesBeyond(space, 'amnesia') ? instance : `i${scope.forgetful}`;
  if (OF_GROUPS.has(kind) && scope.topology === 'single' && !goesBeyond(space, 'amnesia')) return [];
  const limitMs = (name: 'pauseUs' | 'delayUs') => space.assume[name] / US_PER_MS;
  const forMs = nearTtl(draft, ttlMs);
  const within = (name: 'pauseUs' | 'delayUs') =>
    goesBeyond(space, name) ? beyondMs(draft, limitMs(name)) : Math.min(forMs, Math.floor(limitMs(name)));
  switch (kind) {
    case 'pause':
      return draft.isServer
        ? [{ kind, node: instance, atMs, forMs: within('delayUs') }]
        : [{ kind, node: client, atMs, forMs: within('pauseUs') }];
    case 'suspend':
      return [{ kind, node: client, atMs, forMs: within('pauseUs') }];
    case 'kill':
      return [{ kind, node: client, atMs, forMs }];
    case 'clock-step':
      return stepOf(draft, scope, { atMs, client, instance });
    case 'clock-rate':
      return rateOf(draft, scope, { atMs, client, instance });
    case 'crash':
      return [crashOf(draft, scope, { atMs, instance, forMs })];
    case 'flush':
      return [{ kind, node: mayForget, atMs }];
    case 'snapshot':
      return scope.topology === 'single' ? [snapshotOf(draft, scope, { atMs, instance })] : [];
    case 'slow-start':
      return scope.topology === 'single'
        ? [{ kind, node: mayForget, atMs, forMs, agoMs: scale(draft.amount, atMs) }]
        : [];
    case 'failback':
    case 'failover':
      if (kind === 'failback' && scope.topology !== 'single') return [];
      return [{ kind, node: mayForget, atMs, lagMs: scale(draft.amount, ttlMs) }];
    case 'lag':
      return [{ kind, node: mayForget, atMs, forMs, byMs: 1 + scale(draft.amount, ttlMs) }];
    case 'isolate':
      return scope.topology === 'single' ? [] : [{ kind, node: mayForget, atMs, forMs }];
    case 'evict':
      return [{ kind, node: instance, atMs }];
    case 'partition':
      return [
        { kind, client, instance, atMs, forMs: within('delayUs'), way: WAYS[draft.amount % 3] ?? 'both' },
      ];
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

interface FaultPlace {
  readonly atMs: number;
  readonly client: string;
  readonly instance: string;
}

/**
 * Creates a clock jump. In runs that stay within the declared assumptions, only clients' clocks jump, because a jump on
 * a server would expire locks early.
 */
function stepOf(
  draft: FaultDraft,
  { space, ttlMs }: FaultScope,
  { atMs, client, instance }: FaultPlace,
): readonly Fault[] {
  const kind = 'clock-step';
  const limitMs = Math.floor(space.assume.clockStepUs / US_PER_MS);
  if (goesBeyond(space, 'clockStepUs'))
    return [{ kind, node: instance, atMs, byMs: draft.sign * beyondMs(draft, limitMs) }];
  const byMs = scale(draft.amount, Math.min(2 * ttlMs, limitMs));
  return byMs === 0 ? [] : [{ kind, node: client, atMs, byMs: draft.sign * byMs }];
}

function rateOf(
  draft: FaultDraft,
  { space }: FaultScope,
  { atMs, client, instance }: FaultPlace,
): readonly Fault[] {
  const limitPpm = Math.floor(space.assume.clockRateBound * PPM);
  const ppm = goesBeyond(space, 'clockRateBound')
    ? limitPpm + 1_000 + scale(draft.amount, TIMES_BEYOND * limitPpm)
    : scale(draft.amount, limitPpm);
  if (ppm === 0) return [];
  return [{ kind: 'clock-rate', node: draft.isServer ? instance : client, atMs, driftPpm: draft.sign * ppm }];
}

/**
 * Creates a crash fault. A crash only loses data on the one instance where the assumptions allow that, unless `beyond`
 * asks for data loss.
 */
function crashOf(
  draft: FaultDraft,
  { space, forgetful, topology }: FaultScope,
  { atMs, instance, forMs }: Omit<FaultPlace, 'client'> & { readonly forMs: number },
): Fault {
  const kind = 'crash';
  if (!draft.isServer) return { kind, node: instance, atMs, forMs, losesMs: 0 };
  const awayMs = 1 + scale(draft.length, AWAY_MS - 1);
  if (goesBeyond(space, 'amnesia'))
    return {
      kind,
      node: instance,
      atMs,
      forMs: awayMs,
      losesMs: draft.edge < 2 || topology !== 'single' ? 'all' : scale(draft.amount, 1_000),
    };
  if (space.assume.amnesia === 0) return { kind, node: instance, atMs, forMs, losesMs: 0 };
  return { kind, node: `i${forgetful}`, atMs, forMs: awayMs, losesMs: 'all' };
}

/**
 * Creates a fault that restarts an instance from a snapshot. The snapshot is taken at any earlier time in the run, and
 * contains all or half of the keys. The downtime is usually shorter than a lock's TTL.
 */
function snapshotOf(
  draft: FaultDraft,
  { space, forgetful }: FaultScope,
  { atMs, instance }: Omit<FaultPlace, 'client'>,
): Fault {
  return {
    kind: 'snapshot',
    node: goesBeyond(space, 'amnesia') ? instance : `i${forgetful}`,
    atMs,
    forMs: 1 + scale(draft.length, draft.edge < 3 ? SOON_MS : AWAY_MS),
    agoMs: scale(draft.amount, atMs),
    losesShare: draft.edge === 0 ? 0.5 : 0,
  };
}

function goesBeyond({ beyond }: Required<SearchSpace>, name: AssumptionName): boolean {
  return beyond.includes(name);
}

function beyondMs({ amount }: FaultDraft, limitMs: number): number {
  const least = Math.floor(limitMs) + LEAST_BEYOND_MS;
  return least + scale(amount, Math.max(TIMES_BEYOND * LEAST_BEYOND_MS, Math.floor(limitMs)));
}
