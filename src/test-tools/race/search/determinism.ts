/** Compares two runs of the same schedule, and explains what to do if they differ. */

import { describeCallOutcome, isFailure } from '../check/call-result.ts';
import { compareEffects } from '../check/difference.ts';
import { renameIds } from '../check/id-renaming.ts';
import type { Outcome } from '../check/outcome.ts';
import type { Databases } from '../database/databases.ts';
import type { Run } from '../run/runner.ts';
import { callerLetter, type Operation, type Step } from '../runtime/actor.ts';
import { subtract } from '../runtime/multiset.ts';
import type { Sandbox } from '../schedule/sandbox.ts';

const MAX_QUOTED_LENGTH = 200;
const RESET_STATE_ADVICE =
  '`setup` runs before every schedule and must reset everything that the callers change: caches, counters, mocks and database rows, including those in the table of a SQL fence. `restoreDatabase: true` resets rows and sequences.';

/** Thrown if two runs of the same schedule differ. */
export class NotRepeatableError extends Error {}

/** Describes the first difference in what the callers did: in the `names` of their steps, or also in the `values`. */
export function findDifference(first: Run, second: Run, detail: 'names' | 'values'): string | undefined {
  const length = Math.max(first.log.length, second.log.length);
  for (let at = 0; at < length; at++) {
    const [a, b] = [first.log[at], second.log[at]];
    if (a?.caller === b?.caller && a?.[detail] === b?.[detail]) continue;
    const letter = callerLetter((a ?? b)?.caller ?? 0);
    return `caller ${letter} continued with ${quote(a?.values)} the first time, and with ${quote(b?.values)} the second time`;
  }
  return undefined;
}

export function findOutcomeDifference(first: Outcome, rerun: Outcome): string | undefined {
  const second = renameIds(rerun, first);
  const caller = first.results.findIndex((result, at) => result !== second.results[at]);
  if (caller >= 0)
    return `caller ${callerLetter(caller)} returned ${quote(first.results[caller])} and then ${quote(second.results[caller])}`;
  const [one, other] = [first, second].map(({ resultDetails }) => JSON.stringify(resultDetails));
  if (one !== other) return `the headers and errors were ${quote(one)} and then ${quote(other)}`;
  const [difference] = compareEffects(first, second);
  if (difference === undefined) return undefined;
  if (difference.kind === 'write') return `only one of the runs called ${quote(difference.call)}`;
  if (difference.kind === 'rows')
    return `${difference.table} ended up with ${quote(difference.actual[0])} and then with ${quote(difference.expected[0])}`;
  const { name, actual, expected } = difference;
  const [own, rerunValue] = [actual, expected].map(({ text, metadata }) =>
    actual.text === expected.text ? (metadata?.join(', ') ?? text) : text,
  );
  return `${name} ended up as ${quote(own)} and then as ${quote(rerunValue)}`;
}

function quote(text: string | undefined): string {
  if (text === undefined) return 'nothing';
  return `\`${text.length > MAX_QUOTED_LENGTH ? `${text.slice(0, MAX_QUOTED_LENGTH)}…` : text}\``;
}

export function createNondeterminismError(difference: string, { isOnlyValues = false } = {}): Error {
  const alternative = isOnlyValues
    ? 'If the value is meant to differ, check the outcome yourself in `finally`.'
    : 'If the callers use another service, add its client to `steps`.';
  return new NotRepeatableError(
    `The test is not deterministic: in two runs of the same schedule, ${difference}.\n${RESET_STATE_ADVICE} ${alternative}`,
  );
}

export function createStateLeakError(cause: unknown): Error {
  return new NotRepeatableError(
    `State leaks from one schedule into the next: a schedule that passed at first fails when it is repeated.\n${RESET_STATE_ADVICE}`,
    { cause },
  );
}

/** @throws Error if rows that `setup` didn't reset have kept a later run from writing what the very first one wrote */
export function checkRowsAreReset(first: Run, later: Run, { leakedTablesAndColumns }: Databases): void {
  const queries = ({ writes }: Run) => writes.filter(({ kind }) => kind === 'query');
  const [skipped] = subtract(queries(first), queries(later), ({ text }) => firstWord(text));
  if (leakedTablesAndColumns.size === 0 || skipped === undefined) return;
  throw new Error(
    `The schedules don't start from the same rows: \`setup\` doesn't reset ${[...leakedTablesAndColumns].join(', ')}, so only the first one ran ${quote(skipped.text)}.\n${RESET_STATE_ADVICE}`,
  );
}

/**
 * Lists the operations on the application's data. Those of tidelock's locks and fences don't count: they catch up with what earlier
 * tests have left in a client or a fence's table.
 */
function listOperations({ events }: Run, { databases, host }: Sandbox, kind: 'all' | 'writes'): Operation[] {
  const usesData = ({ footprint, usesDatabase, operations }: Step) =>
    usesDatabase
      ? operations.some((each) => databases.mentionsAppTable(each.describe()))
      : [...footprint.reads, ...footprint.writes].some((name) => !host.server.isQueueMetadata(name));
  return events
    .filter((event) => event.kind === 'step')
    .flatMap((step) => ((kind === 'all' || step.hasWritten) && usesData(step) ? step.operations : []))
    .filter((each) => each.lockRole === undefined && !each.isOwnScript?.());
}

function findSkipped(first: readonly Operation[], later: readonly Operation[]): Operation | undefined {
  // Equal operations are paired first, so that the result is the one that is missing.
  const describe = (each: Operation) => each.describe();
  const verb = (each: Operation) => firstWord(each.describe());
  return subtract(subtract(first, later, describe), subtract(later, first, describe), verb)[0];
}

/** Describes a call that only succeeded in the first run, or a write that only the first run made. */
export function findUndoneWork(first: Run, later: Run, sandbox: Sandbox): string | undefined {
  for (const [caller, outcome] of later.callOutcomes.entries()) {
    const before = first.callOutcomes[caller];
    if (before && outcome && !isFailure(before) && isFailure(outcome))
      return `caller ${callerLetter(caller)} ${describeCallOutcome(outcome)}`;
  }
  const skipped = findSkipped(
    listOperations(first, sandbox, 'writes'),
    listOperations(later, sandbox, 'writes'),
  );
  return skipped && `no caller sends ${quote(skipped.describe())}`;
}

/**
 * Reports an operation that only the very first run sent, for example because that run filled an in-memory cache. If no other run
 * writes anything, that was the callers' work, and not just their start-up.
 */
export function reportSkippedWork(first: Run, later: Run, sandbox: Sandbox): void {
  const [write] = listOperations(first, sandbox, 'writes');
  const lostWork = listOperations(later, sandbox, 'writes').length === 0 ? write : undefined;
  const skipped =
    lostWork ?? findSkipped(listOperations(first, sandbox, 'all'), listOperations(later, sandbox, 'all'));
  if (skipped !== undefined)
    sandbox.runtime.setAside({
      kind: lostWork ? 'unreached code' : 'search limit',
      problem: `only the first schedule sent ${quote(skipped.describe())}, so the application keeps state that \`setup\` doesn't reset`,
      remedy: 'To check that work too, reset the state there',
    });
}

/** Operations are compared by their verbs, because their values may be random. */
function firstWord(text: string): string {
  return text.replace(/[ (].*/s, '');
}
