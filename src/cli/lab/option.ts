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

export function parseFaultKinds(words: string): readonly FaultKind[] {
  return splitList(words).map((word) => {
    const kind = FAULT_ALIASES[word] ?? word;
    if (!(FAULT_KINDS as readonly string[]).includes(kind))
      throw unknownValueError('fault', word, FAULT_KINDS);
    return kind as FaultKind;
  });
}

export function parseClientBehaviours(words: string): readonly ClientBehaviour[] {
  return splitList(words).map((word) => {
    const habit = CLIENT_BEHAVIOURS.find(
      (one) => one.toLowerCase() === word.replaceAll('-', '').toLowerCase(),
    );
    if (habit === undefined) throw unknownValueError('habit', word, CLIENT_BEHAVIOURS);
    return habit;
  });
}

export function parseAssumptions(words: string): readonly AssumptionName[] {
  return splitList(words).map((word) => {
    if (word === 'amnesia') return word; // `amnesia` is the deprecated name of `data-loss`.
    const name = Object.hasOwn(ASSUMPTIONS_BY_FLAG, word) ? ASSUMPTIONS_BY_FLAG[word] : undefined;
    if (name === undefined) throw unknownValueError('assumption', word, Object.keys(ASSUMPTIONS_BY_FLAG));
    return name;
  });
}

export function parseLibraryName(word: string): string {
  try {
    return libraryOf(word).name;
  } catch {
    throw unknownValueError(
      'library',
      word,
      LIBRARIES.map(({ name }) => name),
    );
  }
}

export function parseLibraryNames(words: string): readonly string[] {
  return splitList(words).map(parseLibraryName);
}

export function parseTopology(word: string): Topology {
  const topology = TOPOLOGIES.find((one) => one === word);
  if (topology === undefined) throw unknownValueError('topology', word, TOPOLOGIES);
  return topology;
}

export function parseLevel(word: string): 'port' | 'socket' {
  if (word !== 'port' && word !== 'socket') throw unknownValueError('level', word, ['port', 'socket']);
  return word;
}

/** Returns a parser for an integer in an inclusive range. */
export function integerParser(min: number, max: number): (word: string) => number {
  return (word) => {
    const value = Number(word);
    if (!Number.isInteger(value) || value < min || value > max)
      throw new InvalidArgumentError(`Expected an integer from ${min} to ${max}.`);
    return value;
  };
}

/** The search space that the options describe. */
export function searchSpaceOf(words: SearchFlags): SpaceChanges {
  const { instances, topology, clients, callers, ttl, rounds, faults, habits, beyond, clockStep } = words;
  const amnesia = words.amnesia ?? words.dataLoss;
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

function splitList(words: string): readonly string[] {
  return words
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '' && word !== 'none');
}

function unknownValueError(what: string, word: string, known: readonly string[]): InvalidArgumentError {
  return new InvalidArgumentError(`Unknown ${what} ${word}: expected one of ${known.join(', ')}.`);
}
