/** Parses the lab's command-line options. The error for an invalid value lists the valid ones. */
import { InvalidArgumentError } from 'commander';
import { LIBRARIES, libraryOf } from '../../test-tools/lab/adapter/library.ts';
import type { AssumptionName } from '../../test-tools/lab/check/guarantee/violation.ts';
import { TOPOLOGIES, type Topology } from '../../test-tools/lab/instance/deployment.ts';
import { CLIENT_BEHAVIOURS, type ClientBehaviour, type FaultKind } from '../../test-tools/lab/run/plan.ts';
import { FAULT_KINDS } from '../../test-tools/lab/search/plan-schema.ts';
import { SPACE, type SpaceChanges } from '../../test-tools/lab/search/space.ts';

/** Options that `run` and `compare` have in common. */
export interface SearchFlags {
  readonly instances?: number;
  readonly topology?: Topology;
  readonly clients?: number;
  readonly callers?: number;
  readonly ttl?: number;
  readonly rounds: number;
  readonly faults?: readonly FaultKind[];
  readonly habits?: readonly ClientBehaviour[];
  readonly beyond: readonly AssumptionName[];
  readonly dataLoss: number;
  /** The deprecated name of `dataLoss`. */
  readonly amnesia?: number;
  readonly clockStep: number;
  readonly seconds?: number;
  readonly seeds?: number;
  readonly seed: number;
  readonly shrink: number;
  readonly level: 'port' | 'socket';
  readonly html?: string;
  readonly json?: string;
  readonly junit?: string;
}

/** Alternative names that `--faults` accepts. */
const FAULT_ALIASES: Readonly<Record<string, FaultKind>> = { drift: 'clock-rate', step: 'clock-step' };

/** The assumptions, by their names on the command line. */
export const ASSUMPTIONS_BY_FLAG: Readonly<Record<string, AssumptionName>> = {
  'clock-rate': 'clockRateBound',
  'clock-step': 'clockStepUs',
  'data-loss': 'amnesia',
  evictions: 'evictions',
  pause: 'pauseUs',
  delay: 'delayUs',
};

const US_PER_MS = 1_000;

export function parseFaultKinds(list: string): readonly FaultKind[] {
  return splitList(list).map((arg) => {
    const kind = FAULT_ALIASES[arg] ?? arg;
    if (!(FAULT_KINDS as readonly string[]).includes(kind))
      throw unknownValueError('fault', arg, FAULT_KINDS);
    return kind as FaultKind;
  });
}

export function parseClientBehaviours(list: string): readonly ClientBehaviour[] {
  return splitList(list).map((arg) => {
    const habit = CLIENT_BEHAVIOURS.find(
      (one) => one.toLowerCase() === arg.replaceAll('-', '').toLowerCase(),
    );
    if (habit === undefined) throw unknownValueError('habit', arg, CLIENT_BEHAVIOURS);
    return habit;
  });
}

export function parseAssumptions(list: string): readonly AssumptionName[] {
  return splitList(list).map((arg) => {
    if (arg === 'amnesia') return arg; // `amnesia` is the deprecated name of `data-loss`.
    const name = Object.hasOwn(ASSUMPTIONS_BY_FLAG, arg) ? ASSUMPTIONS_BY_FLAG[arg] : undefined;
    if (name === undefined) throw unknownValueError('assumption', arg, Object.keys(ASSUMPTIONS_BY_FLAG));
    return name;
  });
}

export function parseLibraryName(arg: string): string {
  try {
    return libraryOf(arg).name;
  } catch {
    throw unknownValueError(
      'library',
      arg,
      LIBRARIES.map(({ name }) => name),
    );
  }
}

export function parseLibraryNames(list: string): readonly string[] {
  return splitList(list).map(parseLibraryName);
}

export function parseTopology(arg: string): Topology {
  const topology = TOPOLOGIES.find((one) => one === arg);
  if (topology === undefined) throw unknownValueError('topology', arg, TOPOLOGIES);
  return topology;
}

export function parseLevel(arg: string): 'port' | 'socket' {
  if (arg !== 'port' && arg !== 'socket') throw unknownValueError('level', arg, ['port', 'socket']);
  return arg;
}

/** Returns a parser for an integer in an inclusive range. */
export function integerParser(min: number, max: number): (arg: string) => number {
  return (arg) => {
    const value = Number(arg);
    if (!Number.isInteger(value) || value < min || value > max)
      throw new InvalidArgumentError(`Expected an integer from ${min} to ${max}.`);
    return value;
  };
}

/** The search space that the options describe. */
export function searchSpaceOf(args: SearchFlags): SpaceChanges {
  const { instances, topology, clients, callers, ttl, rounds, faults, habits, beyond, clockStep } = args;
  const amnesia = args.amnesia ?? args.dataLoss;
  return {
    rounds,
    beyond,
    assume: { ...SPACE.assume, amnesia, clockStepUs: clockStep * US_PER_MS },
    ...(instances !== undefined && { instances: [instances] }),
    ...(topology !== undefined && { topologies: [topology] }),
    ...(clients !== undefined && { clients: [clients] }),
    ...(callers !== undefined && { callers: [callers] }),
    ...(ttl !== undefined && { ttlMs: [ttl] }),
    ...(faults !== undefined && { faults }),
    ...(habits !== undefined && { habits }),
  };
}

function splitList(list: string): readonly string[] {
  return list
    .split(',')
    .map((arg) => arg.trim())
    .filter((arg) => arg !== '' && arg !== 'none');
}

function unknownValueError(what: string, arg: string, known: readonly string[]): InvalidArgumentError {
  return new InvalidArgumentError(`Unknown ${what} ${arg}: expected one of ${known.join(', ')}.`);
}
