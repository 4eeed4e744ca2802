/** Defines `RaceFound`, the error that reports a failing schedule, and builds the first sentence of its message. */
import { enableCrossCopyInstanceof, isError } from '../../../base/error.ts';
import { ERROR_MESSAGE_KEY } from '../check/call-result.ts';
import { type Difference, hasTtl } from '../check/difference.ts';
import type { Outcome } from '../check/outcome.ts';
import { isHttpHeaderPartOfResult, type SerialOutcomes } from '../check/serial-outcomes.ts';
import { callerLetter } from '../runtime/actor.ts';
import { callerOfMove, isFault } from '../schedule/move.ts';
import type { Problem, Run } from '../search/runner.ts';
import { excerpt } from './excerpt.ts';

/** The maximum number of alternatives or differences that a headline lists. */
const MAX_LISTED_ITEMS = 4;
const UNPROVEN_RACE_NOTE =
  '\nThere were too many serial executions to try them all. If the order within a `Promise.all` explains this outcome, check the callers with `finally` instead.';

interface RaceDetails {
  readonly tried: number;
  readonly cause: unknown;
  readonly draw: () => string;
}

/** `order` is the former name of `schedule`. */
type Replay = { readonly schedule: string } | { readonly order: string };

/**
 * The error that {@link explore} rejects with when a schedule fails. Its message lists every step with its file and
 * line. If one of your invariants threw an error, that error is the `cause`.
 *
 * @example
 * ```ts
 * try {
 *   await explore({ clients: [reserve, reserve] });
 * } catch (error) {
 *   if (error instanceof RaceFound) writeFileSync('race.svg', error.svg);
 *   throw error;
 * }
 * ```
 */
export class RaceFound extends Error {
  static {
    enableCrossCopyInstanceof(RaceFound, 'RaceFound');
  }
  override readonly name = 'RaceFound';
  /**
   * The replay code of the failing schedule, such as `'abba'`. Pass it as the `schedule` option to run only that
   * schedule.
   */
  readonly schedule: string;
  /**
   * The former name of `schedule`.
   *
   * @deprecated Use `schedule`.
   */
  readonly order: string;
  /** The number of schedules that were run. */
  readonly tried: number;
  readonly #renderSvg: () => string;

  constructor(message: string, facts: RaceDetails & Replay) {
    const { tried, cause, draw } = facts;
    super(message, cause === undefined ? {} : { cause });
    this.schedule = 'schedule' in facts ? facts.schedule : facts.order;
    this.order = this.schedule;
    this.tried = tried;
    this.#renderSvg = draw;
  }

  /** A picture of the schedule, as the contents of an SVG file. */
  get svg(): string {
    return this.#renderSvg();
  }
}

export function formatRaceHeadline({ problem, moves }: Run): string {
  const headline = describeProblem(problem as Problem);
  const turns = moves
    .map(callerOfMove)
    .filter((caller) => caller !== undefined)
    .filter((caller, at, all) => caller !== all[at - 1]);
  const isSerial = turns.length > 1 && new Set(turns).size === turns.length && !moves.some(isFault);
  const isAtEnd = problem?.kind === 'invariant' && problem.invariantName === 'finally';
  return isSerial && isAtEnd
    ? `${headline}\nThe callers ran one at a time, so check the assertion and \`setup\` first.`
    : headline;
}

function describeProblem(problem: Problem): string {
  switch (problem.kind) {
    case 'stuck':
      return problem.callers.length > 1
        ? `Callers ${formatList(problem.callers.map(callerLetter))} never finish.`
        : `Caller ${formatList(problem.callers.map(callerLetter))} never finishes.`;
    case 'deadlock':
      return `Deadlock: the database aborted a query of caller ${callerLetter(problem.caller)}, which then threw.`;
    case 'invariant':
      return `The \`${problem.invariantName}\` check ${describeInvariantFailure(problem.error)}.`;
    case 'not serializable':
      return `Race condition: ${describeMismatch(problem.outcome, problem.serialOutcomes)}.${problem.isProven ? '' : UNPROVEN_RACE_NOTE}`;
    default:
      return problem satisfies never;
  }
}

function describeInvariantFailure(error: unknown): string {
  if (error === undefined) return 'returned false';
  return `failed: ${isError(error) ? error.message.trim().replace(/\.$/, '') : String(error)}`;
}

function describeMismatch(actual: Outcome, serial: SerialOutcomes): string {
  const match = serial.match(actual);
  if (match === undefined) return describeResults(actual, serial);
  const nearest = match.serialOutcome;
  const differences = match.differences.map((each) => describeDifference(each, match.differences));
  const [found, expected] = [0, 1].map((side) => formatList(differences.map((pair) => pair[side] as string)));
  const refused = actual.results.findIndex(
    (result, at) => result !== undefined && nearest.results[at] === undefined,
  );
  if (refused < 0) return `${found}, but if the calls run one at a time, ${expected}`;
  const result = actual.results[refused] as string;
  const verb = result.startsWith('throws') ? 'threw' : `returned ${excerpt(result, [])}`;
  return `caller ${callerLetter(refused)} ${verb} as if it had done nothing, but ${found}. Without that call, ${expected}`;
}

/** Lists the callers' results, with the message of each error and the headers that are part of an answer. */
function listResults({ results, resultDetails }: Outcome): readonly string[] {
  return results.flatMap((result, caller) => {
    const { [ERROR_MESSAGE_KEY]: error, ...headers } = resultDetails[caller] ?? {};
    const shown = Object.entries(headers).flatMap(([name, text]) =>
      isHttpHeaderPartOfResult(name) ? ` (${name}: ${text})` : [],
    );
    return result === undefined ? [] : error === undefined ? result + shown.join('') : `throws ${error}`;
  });
}

export function describeResults(actual: Outcome, serial: SerialOutcomes): string {
  const [own, others] = [listResults(actual), serial.outcomesWithMostCallers.map(listResults)];
  const all = [...new Set([...own, ...others.flat()])];
  const show = (results: readonly string[]) => `[${results.map((each) => excerpt(each, all)).join(', ')}]`;
  return `the calls returned ${show(own)}, but one at a time they return ${formatList([...new Set(others.map(show))], 'or')}`;
}

/** Returns two phrases: what happened in this schedule, and what happens in a serial execution. */
export function describeDifference(
  difference: Difference,
  all: readonly Difference[],
): readonly [string, string] {
  if (difference.kind === 'write') {
    const call = excerpt(
      difference.call,
      all.map((each) => (each.kind === 'write' ? each.call : '')),
    );
    return [
      `${call} ${describeRunCount(difference.actual)}`,
      `${all.length > 1 ? call : 'it'} ${describeRunCount(difference.expected)}`,
    ];
  }
  if (difference.kind === 'rows') {
    const { table, actual, expected } = difference;
    const show = (rows: readonly string[]) =>
      formatList(rows.map((row) => excerpt(row, [...actual, ...expected])));
    const subject = all.length > 1 ? table : 'it';
    if (expected.length === 0) return [`${table} has an extra row ${show(actual)}`, `${subject} doesn't`];
    return [
      actual.length === 0 ? `${table} lacks a row` : `${table} has ${show(actual)}`,
      `${subject} has ${show(expected)}`,
    ];
  }
  const { name: key, actual, expected } = difference;
  const subject = all.length > 1 ? key : 'it';
  if (actual.text === expected.text)
    return hasTtl(actual)
      ? [`${key} has a TTL`, `${subject} has none`]
      : [`${key} has no TTL`, `${subject} has one`];
  const texts = [actual.text ?? 'missing', expected.text ?? 'missing'] as const;
  return [`${key} is ${excerpt(texts[0], texts)}`, `${subject} is ${excerpt(texts[1], texts)}`];
}

function describeRunCount(count: number): string {
  return ['never runs', 'runs once', 'runs twice'][count] ?? `runs ${count} times`;
}

function formatList(all: readonly string[], conjunction = 'and'): string {
  const items =
    all.length > MAX_LISTED_ITEMS
      ? [...all.slice(0, MAX_LISTED_ITEMS), `${all.length - MAX_LISTED_ITEMS} more`]
      : all;
  return items.length < 2
    ? items.join('')
    : `${items.slice(0, -1).join(', ')} ${conjunction} ${items.at(-1)}`;
}
