/**
 * Names the differences that the default check has excused without a warning, for the summary. Correct code has each of them
 * all the time, but each can also be the only sign of a bug.
 */
import { nameOfWrite, type Write } from '../runtime/actor.ts';
import type { Difference } from './difference.ts';
import { listOutcomeValues, type Outcome } from './outcome.ts';
import type { SerialMatch, SerialOutcomes } from './serial-outcomes.ts';

/** The placeholders that replace values before outcomes are compared. */
const NAME_BY_PLACEHOLDER = {
  '<time>': 'timestamps',
  '<job ID>': 'the IDs of jobs',
  '<token>': 'the values of fencing tokens',
};

/** @param match a serial execution that explains the outcome */
export function listIgnoredDifferences(
  actual: Outcome,
  match: SerialMatch,
  serial: SerialOutcomes,
): readonly string[] {
  // The message of a `StaleToken` contains tokens too.
  const values = listOutcomeValues({ ...match.actualOutcome, resultDetails: [] }).join();
  // A difference only counts if no other serial execution explains the outcome without it.
  const others = serial.compareWithEach(actual).filter(({ differences }) => differences.length === 0);
  const listUnavoidable = (list: (match: SerialMatch) => readonly string[]) =>
    others.some((each) => list(each).length === 0) ? [] : list(match);
  return [
    ...Object.entries(NAME_BY_PLACEHOLDER).flatMap(([text, name]) => (values.includes(text) ? name : [])),
    ...listUnavoidable((each) => each.excusedDifferences.map(nameDifference)),
    ...listUnavoidable((each) => [
      ...(hasOtherTtl(each) ? ['the length of TTLs'] : []),
      ...listReorderedWrites(each),
    ]),
    ...(hasSeveralJobs(actual) ? ['the order of jobs'] : []),
  ];
}

function nameDifference(difference: Difference): string {
  if (difference.kind !== 'write')
    return difference.kind === 'key' && difference.actual.text
      ? 'keys that a crash left behind'
      : 'missing keys';
  return `the calls of ${nameOfWrite((difference.actual[0] ?? difference.expected[0])!)}`;
}

/** Whether a TTL differs by more than the time that has passed. */
function hasOtherTtl({ actualOutcome: actual, serialOutcome: serial }: SerialMatch): boolean {
  const passedMs = Math.max(...actual.clockTimesMs, ...serial.clockTimesMs);
  return [...actual.data].some(
    ([name, { expiresAtMs }]) =>
      Math.abs(Number(expiresAtMs) - Number(serial.data.get(name)?.expiresAtMs)) > passedMs,
  );
}

function hasSeveralJobs({ data }: Outcome): boolean {
  return [...data.values()].some(
    ({ memberNoun, members }) => memberNoun === 'job' && new Set(members).size > 1,
  );
}

/** A stale `setCount(1)` after `setCount(2)` makes the same calls as a serial execution. */
function listReorderedWrites({ actualOutcome, serialOutcome }: SerialMatch): readonly string[] {
  const serial = groupWritesInOrder(serialOutcome);
  const join = (writes: readonly Write[] = []) => writes.map(({ text }) => text).join('\n');
  return [...groupWritesInOrder(actualOutcome)].flatMap(([name, own]) =>
    join(own) === join(serial.get(name)) ? [] : `the order of ${name}`,
  );
}

/** Messages have no `stepIndex`, because they are already in order. */
function groupWritesInOrder({ writes }: Outcome) {
  return Map.groupBy(
    writes
      .filter(({ kind }) => kind === 'call' || kind === 'message')
      .sort((a, b) => (a.stepIndex ?? -1) - (b.stepIndex ?? -1)),
    (write) => (write.kind === 'message' ? 'messages' : `calls to ${nameOfWrite(write)}`),
  );
}
