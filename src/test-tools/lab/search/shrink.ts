/**
 * Shrinks a failing plan to a smaller one that still fails: fewer faults, clients, rounds and client behaviours, and
 * shorter, rounder durations. The search is greedy, bounded, and deterministic unless it runs out of time.
 */

import { MS_PER_S } from '../../../base/clock/time-units.ts';
import { checkOptions } from '../../../base/option-name.ts';
import { RealWorld } from '../../../base/world.ts';
import {
  CLIENT_BEHAVIOURS,
  type CompletePlan,
  completePlan,
  type Fault,
  type NodeName,
  type Plan,
} from '../run/plan.ts';

/** Runs a plan, and resolves to whether it still shows the violation. */
export type StillFails = (plan: CompletePlan) => Promise<boolean>;

/** Options for {@link shrink}. */
export interface ShrinkOptions {
  /**
   * The maximum number of plans to try.
   *
   * @defaultValue `500`
   */
  readonly mostRuns?: number | undefined;
  /**
   * The time limit, in real seconds. No plan is tried after that.
   *
   * @defaultValue no limit
   */
  readonly seconds?: number | undefined;
  /** Stops shrinking early. The result is the smallest plan found so far. */
  readonly signal?: AbortSignal | undefined;
}

/** The result of {@link shrink}. */
export interface ShrinkResult {
  /** The smallest plan that still fails. */
  readonly plan: CompletePlan;
  /** The number of plans that were tried. */
  readonly runs: number;
  /** `true` if no smaller candidate fails, and `false` if a limit or `signal` stopped the shrinking first. */
  readonly isSmallest: boolean;
}

/** Yields smaller variants of a plan, most aggressive first. */
type ShrinkStrategy = (plan: CompletePlan) => Iterable<CompletePlan>;

const DEFAULT_MAX_SHRINK_RUNS = 500;
/**
 * Shrinking keeps at least this many instances, because a violation with fewer instances says nothing about quorums.
 */
const MIN_INSTANCES = 3;

const WORKLOAD_DURATION_FIELDS = ['thinkMs', 'workMs', 'waitMs'] as const;

const STRATEGIES: readonly ShrinkStrategy[] = [
  withoutClockErrors,
  fewerFaults,
  fewerDelayedMessages,
  fewerNodes,
  fewerRounds,
  fewerBehaviours,
  fewerRandomDisturbances,
  shorterDurations,
];

/**
 * Shrinks a failing plan: removes faults, clients and rounds, and shortens durations, as long as `stillFails` resolves
 * to `true`. {@link search} does this for you.
 *
 * @example
 * ```ts
 * const smallest = await shrink(plan, async (candidate) => {
 *   return checkHistory(await run({ seed, plan: candidate, adapter })).status === 'inside';
 * });
 * ```
 */
export async function shrink(
  plan: Plan,
  stillFails: StillFails,
  options: ShrinkOptions = {},
): Promise<ShrinkResult> {
  checkOptions(options, ['mostRuns', 'seconds', 'signal'], { ownerName: 'shrink' });
  const { mostRuns = DEFAULT_MAX_SHRINK_RUNS, seconds = Number.POSITIVE_INFINITY, signal } = options;
  const world = new RealWorld();
  const stopAtMs = world.monotonicMs() + seconds * MS_PER_S;
  let smallest = completePlan(plan);
  const tried = new Set([JSON.stringify(smallest)]);
  let runs = 0;
  const mayGoOn = () => runs < mostRuns && world.monotonicMs() < stopAtMs && signal?.aborted !== true;
  const step = async (move: ShrinkStrategy): Promise<boolean> => {
    for (const candidate of move(smallest)) {
      if (!mayGoOn()) return false;
      const key = JSON.stringify(candidate);
      if (tried.has(key)) continue;
      tried.add(key);
      runs++;
      if (!(await stillFails(candidate))) continue;
      smallest = candidate;
      return true;
    }
    return false;
  };
  let hasMoved = true;
  while (hasMoved && mayGoOn()) {
    hasMoved = false;
    for (const move of STRATEGIES) while (await step(move)) hasMoved = true;
  }
  return { plan: smallest, runs, isSmallest: !hasMoved && mayGoOn() };
}

/** Comes first, because a report points out any offsets and drift that remain, even if shrinking runs out of time. */
function* withoutClockErrors(plan: CompletePlan): Iterable<CompletePlan> {
  yield { ...plan, clocks: { ...plan.clocks, offsetMs: 0 } };
  yield { ...plan, clocks: { ...plan.clocks, driftPpm: 0 } };
}

/**
 * Removes chunks of faults, as in delta debugging: all of them, then each half, each quarter, and so on down to one.
 */
function* fewerFaults(plan: CompletePlan): Iterable<CompletePlan> {
  const { faults } = plan;
  for (let size = faults.length; size >= 1; size = Math.floor(size / 2))
    for (let from = 0; from < faults.length; from += size)
      yield { ...plan, faults: [...faults.slice(0, from), ...faults.slice(from + size)] };
}

function* fewerDelayedMessages(plan: CompletePlan): Iterable<CompletePlan> {
  for (let i = 0; i < plan.late.length; i++)
    yield { ...plan, late: plan.late.filter((_, other) => other !== i) };
}

function* fewerNodes(plan: CompletePlan): Iterable<CompletePlan> {
  const { clients, instances } = plan;
  for (const fewer of smallerCounts(clients, 1)) yield withNodeCounts(plan, { clients: fewer, instances });
  for (const fewer of smallerCounts(instances, MIN_INSTANCES))
    yield withNodeCounts(plan, { clients, instances: fewer });
  // Only the last client can be removed, so swap each of the others into that position in turn.
  for (let client = 1; client < clients; client++) {
    const faults = plan.faults.map((fault) => swapNodes(fault, `c${client}`, `c${clients}`));
    yield withNodeCounts({ ...plan, faults }, { clients: clients - 1, instances });
  }
}

/** Changes the number of machines, and removes faults of those that no longer exist. */
function withNodeCounts(
  plan: CompletePlan,
  { clients, instances }: Pick<Plan, 'clients' | 'instances'>,
): CompletePlan {
  const isThere = (node: NodeName) => Number(node.slice(1)) <= (node.startsWith('c') ? clients : instances);
  const faults = plan.faults.filter((fault) =>
    'node' in fault ? isThere(fault.node) : isThere(fault.client) && isThere(fault.instance),
  );
  return { ...plan, clients, instances, faults };
}

function swapNodes(fault: Fault, one: NodeName, other: NodeName): Fault {
  const swap = (node: NodeName) => (node === one ? other : node === other ? one : node);
  return 'node' in fault ? { ...fault, node: swap(fault.node) } : { ...fault, client: swap(fault.client) };
}

function* fewerRounds(plan: CompletePlan): Iterable<CompletePlan> {
  const { workload } = plan;
  for (const rounds of smallerCounts(workload.rounds, 1)) yield withWorkload(plan, { rounds });
  for (const resources of smallerCounts(workload.resources, 1)) yield withWorkload(plan, { resources });
  for (const callers of smallerCounts(workload.callers, 1)) yield withWorkload(plan, { callers });
}

function* fewerBehaviours(plan: CompletePlan): Iterable<CompletePlan> {
  for (const behaviour of CLIENT_BEHAVIOURS)
    if (plan.workload[behaviour] > 0) yield withWorkload(plan, { [behaviour]: 0 });
  const { lateCalls, ...punctual } = plan;
  if (lateCalls !== undefined) yield punctual;
}

/** Yields variants without early healing, network jitter, packet loss, clock drift or clock offsets. */
function* fewerRandomDisturbances(plan: CompletePlan): Iterable<CompletePlan> {
  const { network } = plan;
  const { leastUs } = network;
  if (plan.healMs > 0) yield { ...plan, healMs: 0 };
  yield { ...plan, network: { ...network, mostUs: leastUs, lossShare: 0 } };
  yield { ...plan, network: { ...network, lossShare: 0 } };
  yield { ...plan, clocks: { driftPpm: 0, offsetMs: 0 } };
}

/** Yields variants with shorter durations, first in the faults and then in the workload. */
function* shorterDurations(plan: CompletePlan): Iterable<CompletePlan> {
  const { faults, workload } = plan;
  for (const [index, fault] of faults.entries())
    for (const field of ['forMs', 'atMs', 'byMs', 'lagMs', 'agoMs', 'driftPpm'] as const) {
      const value = (fault as unknown as Readonly<Record<string, number>>)[field];
      if (value === undefined) continue;
      for (const less of candidatesTowardZero(value)) {
        const changed = { ...fault, [field]: less } as Fault;
        yield { ...plan, faults: faults.with(index, changed) };
      }
    }
  for (const field of WORKLOAD_DURATION_FIELDS)
    for (const less of candidatesTowardZero(workload[field])) yield withWorkload(plan, { [field]: less });
}

function withWorkload(plan: CompletePlan, work: Partial<CompletePlan['workload']>): CompletePlan {
  return { ...plan, workload: { ...plan.workload, ...work } };
}

function* smallerCounts(value: number, min: number): Iterable<number> {
  if (value <= min) return;
  yield min;
  const half = Math.floor((min + value) / 2);
  if (half > min) yield half;
  if (value - 1 > half) yield value - 1;
}

/** Yields candidates closer to zero: zero, half the value, rounder numbers, and finally the value minus one. */
function* candidatesTowardZero(value: number): Iterable<number> {
  const size = Math.abs(value);
  const sign = Math.sign(value);
  if (size === 0) return;
  yield 0;
  const half = Math.floor(size / 2);
  if (half > 0) yield sign * half;
  for (let grain = 10 ** Math.floor(Math.log10(size)); grain >= 1; grain /= 10) {
    const round = Math.floor(size / grain) * grain;
    if (round < size && round > half) yield sign * round;
  }
  if (size - 1 > half) yield sign * (size - 1);
}
