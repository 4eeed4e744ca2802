/**
 * Names the differences that the default check has excused without a warning, for the summary. Correct code has each of them
 * all the time, but each can also be the only sign of a bug.
 */
import { nameOfWrite } from '../runtime/actor.ts';
import { groupBy } from '../runtime/multiset.ts';
import type { Difference } from './difference.ts';
import { listOutcomeValues, type Outcome } from './outcome.ts';
import type { SerialMatch, SerialOutcomes } from './serial-outcomes.ts';

/** The placeholders that replace values before outcomes are compared. */
const NAME_BY_PLACEHOLDER = {
  '<now>': 'timestamps',
  '<later>': 'timestamps',
  '<time>': 'timestamps',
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
  const isAlwaysExcused =
    match.excusedDifferences.length > 0 &&
    serial
      .compareWithEach(actual)
      .every((each) => each.differences.length + each.excusedDifferences.length > 0);
  return [
    ...Object.entries(NAME_BY_PLACEHOLDER).flatMap(([text, name]) => (values.includes(text) ? name : [])),
    ...(isAlwaysExcused ? match.excusedDifferences.map(nameDifference) : []),
    ...(hasOtherTtl(match) ? ['the length of TTLs'] : []),
    ...(hasSeveralJobs(actual) ? ['the order of jobs'] : []),
    ...listUnorderedWrites(actual),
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
function listUnorderedWrites({ writes }: Outcome): readonly string[] {
  const byName = groupBy(
    writes.filter(({ kind }) => kind === 'call' || kind === 'message'),
    (write) => (write.kind === 'message' ? 'messages' : `calls to ${nameOfWrite(write)}`),
  );
  return [...byName].flatMap(([name, own]) =>
    new Set(own.map(({ text }) => text)).size > 1 ? `the order of ${name}` : [],
  );
}
