/** Says in one line how an outcome differs from the serial ones, by naming a single field. The table shows the rest. */
import { bytes, toText } from '../../../base/bytes.ts';
import { ERROR_MESSAGE_KEY } from '../check/call-result.ts';
import { type Difference, hasTtl, haveSameValue, type Sides } from '../check/difference.ts';
import type { Outcome } from '../check/outcome.ts';
import { isHttpHeaderPartOfResult, type SerialMatch, type SerialOutcomes } from '../check/serial-outcomes.ts';
import type { KeySnapshot } from '../redis/final-data.ts';
import { callerLetter } from '../runtime/actor.ts';
import { subtract } from '../runtime/multiset.ts';
import { excerpt } from './excerpt.ts';
import { type FieldPath, listDifferingFields, readField } from './field.ts';

const MAX_VALUE_LENGTH = 48;
/** The length beyond which a list of the callers' results is reduced to one field, or to one alternative. */
const MAX_RESULTS_LENGTH = 60;
const MAX_LISTED_ITEMS = 4;

/** The outcome of this schedule, and that of a serial execution. */
type Contrast = readonly [found: string, expected: string];

/**
 * Picks the serial execution that a report contrasts an outcome with. If a fence has kept a failed caller from changing any data,
 * that data is right, and the fault is the call that it had made before.
 */
export function pickReportedMatch(actual: Outcome, serial: SerialOutcomes): SerialMatch | undefined {
  const closest = serial.match(actual);
  const isOnlyCalls = ({ differences }: SerialMatch) =>
    differences.length > 0 && differences.every((each) => each.kind === 'write' && each.actual.length > 0);
  if (actual.uncertainCallers.length === 0 || closest?.differences.some(({ kind }) => kind === 'write'))
    return closest;
  return serial.compareWithEach(actual).find(isOnlyCalls) ?? closest;
}

/** Returns the serial execution whose data or writes a report's headline names, or undefined if the headline is about the results. */
export function findBlamedMatch(actual: Outcome, serial: SerialOutcomes): SerialMatch | undefined {
  const match = pickReportedMatch(actual, serial);
  const refused = match === undefined ? -1 : findOmittedCaller(actual, match);
  // A rate limiter counts the calls that it refuses in a serial execution too, so the count isn't to blame.
  const isUsualRefusal = serial.outcomesWithMostCallers.some(({ refusalKinds }) => refusalKinds[refused]);
  return isUsualRefusal && serial.hasSameEffects(actual) ? undefined : match;
}

function findOmittedCaller({ results }: Outcome, { serialOutcome }: SerialMatch): number {
  return results.findIndex((result, at) => result !== undefined && serialOutcome.results[at] === undefined);
}

export function describeMismatch(actual: Outcome, serial: SerialOutcomes): string {
  const match = findBlamedMatch(actual, serial);
  if (match === undefined) return describeResults(actual, serial);
  const others = serial.compareEffectsWithEach(actual);
  const listPeers = (one: Difference) => others.flat().filter((other) => subjectOf(other) === subjectOf(one));
  const telling = match.differences.filter((each) => listPeers(each).length >= others.length);
  const difference = pickDifference(telling.length > 0 ? telling : match.differences);
  const [found, expected] = describeDifference(difference, listPeers(difference));
  const refused = findOmittedCaller(actual, match);
  if (refused < 0) {
    const where =
      telling.length > 0 ? 'if the calls run one at a time' : 'in the most similar serial execution';
    return `${found}, but ${where}, ${expected}`;
  }
  const result = actual.results[refused]!;
  const verb = result.startsWith('throws') ? 'threw' : `returned ${shorten(result)}`;
  return `caller ${callerLetter(refused)} ${verb} as if it had done nothing, but ${found}. Without that call, ${expected}`;
}

export function subjectOf(difference: Difference): string {
  if (difference.kind === 'key') return `key ${difference.name}`;
  return difference.kind === 'rows' ? `rows ${difference.table}` : `write ${difference.call}`;
}

/** Prefers a call that ran too often, such as a second payment, to the data that went with it. */
function pickDifference(all: readonly Difference[]): Difference {
  const isRepeated = (each: Difference) =>
    each.kind === 'write' && each.actual.length > Math.max(1, each.expected.length);
  return all.find(isRepeated) ?? all[0]!;
}

/** Lists the callers' results, with the message of each error and the headers that are part of an answer. */
function listResults({ results, resultDetails }: Outcome, path: FieldPath = []): readonly string[] {
  return results.flatMap((result, caller) => {
    if (result === undefined) return [];
    const { [ERROR_MESSAGE_KEY]: error, ...headers } = resultDetails[caller] ?? {};
    if (error !== undefined) return `throws ${error}`;
    if (path.length > 0) return readField(result, path) ?? 'none';
    const shown = Object.entries(headers).filter(([name]) => isHttpHeaderPartOfResult(name));
    return result + shown.map(([name, text]) => ` (${name}: ${text})`).join('');
  });
}

export function describeResults(actual: Outcome, serial: SerialOutcomes): string {
  const [found, expected] = contrastResults(
    actual,
    serial.outcomesWithMostCallers.map((each) => serial.align(actual, each)[1]),
  );
  return `the calls returned ${found}, but one at a time they return ${expected}`;
}

export function contrastResults(actual: Outcome, outcomes: readonly Outcome[]): Contrast {
  const paths = outcomes.flatMap(({ results }) =>
    results.flatMap((result, caller) => listDifferingFields(actual.results[caller], result)),
  );
  const isTelling = (path: FieldPath) =>
    path.length > 0 &&
    outcomes.every((each) => `${listResults(each, path)}` !== `${listResults(actual, path)}`);
  const path = (`${listResults(actual)}`.length > MAX_RESULTS_LENGTH / 2 && paths.find(isTelling)) || [];
  const [own, others] = [listResults(actual, path), outcomes.map((each) => listResults(each, path))];
  const all = [...new Set([...own, ...others.flat()])];
  const show = (results: readonly string[]) => `[${results.map((each) => shorten(each, all)).join(', ')}]`;
  const alternatives = [...new Set(others.map(show))];
  const listed = formatList(alternatives, 'or');
  const expected =
    listed.length > MAX_RESULTS_LENGTH && alternatives.length > 1
      ? `${alternatives[0]}, for example`
      : listed;
  const field = path.length > 0 ? `${path.join('.')} ` : '';
  return [field + show(own), expected];
}

/** @param peers how the same key, table or call differs from the other serial executions */
export function describeDifference(difference: Difference, peers: readonly Difference[] = []): Contrast {
  if (difference.kind === 'write')
    return [
      `${excerpt(difference.call, [], 2 * MAX_VALUE_LENGTH)} ${describeRunCount(difference.actual)}`,
      `it ${describeRunCount(difference.expected)}`,
    ];
  if (difference.kind === 'rows') return contrastItems(difference.table, 'row', difference);
  const { actual, expected } = difference;
  const name = toText(bytes(difference.name));
  if (haveSameValue(actual, expected) && hasTtl(actual) === hasTtl(expected))
    return contrastMetadata(name, difference);
  if (haveSameValue(actual, expected))
    return hasTtl(actual) ? [`${name} has a TTL`, 'it has none'] : [`${name} has no TTL`, 'it has one'];
  const noun = actual.memberNoun ?? expected.memberNoun;
  if (noun === undefined || (noun === 'member' && !(actual.members && expected.members))) {
    const alternatives = peers.flatMap((each) => (each.kind === 'key' ? [each.expected.text] : []));
    return contrastValues(name, { actual: actual.text, expected: expected.text }, alternatives);
  }
  const [ones = [], others = []] = [actual.members, expected.members];
  return contrastItems(name, noun, { actual: subtract(ones, others), expected: subtract(others, ones) });
}

function contrastMetadata(name: string, { actual, expected }: Sides<KeySnapshot>): Contrast {
  const [ones = [], others = []] = [actual.metadata, expected.metadata];
  const [extra, missing] = [subtract(ones, others), subtract(others, ones)];
  const line = extra[0] ?? missing[0]!;
  const property = line.slice(0, line.lastIndexOf(': '));
  const read = (lines: readonly string[]) =>
    lines.find((each) => each.startsWith(`${property}: `))?.slice(property.length + 2) ?? 'missing';
  return [`${property} in ${name} is ${read(extra)}`, `it is ${read(missing)}`];
}

/** Prefers a field that also differs from the `alternatives` to the expected value. */
function contrastValues(
  name: string,
  { actual, expected }: Sides<string | undefined>,
  alternatives: readonly (string | undefined)[] = [],
): Contrast {
  const paths = listDifferingFields(actual, expected);
  const isTelling = (path: FieldPath) =>
    alternatives.every((other) => readField(other, path) !== readField(actual, path));
  const path = paths.find(isTelling) ?? paths[0] ?? [];
  const texts = [actual, expected].map((text) => readField(text, path) ?? 'missing');
  const [found, wanted] = texts.map((text) => shorten(text, texts));
  return [`${path.length > 0 ? `${path.join('.')} in ` : ''}${name} is ${found}`, `it is ${wanted}`];
}

/** Contrasts the rows, jobs or members that only this outcome has with those that only the serial one has. */
function contrastItems(name: string, noun: string, items: Sides<readonly string[]>): Contrast {
  const { actual, expected } = items;
  const show = (item = '') => excerpt(item, [], 1.5 * MAX_VALUE_LENGTH);
  if (actual.length > expected.length)
    return [`${name} has an extra ${noun} ${show(actual[0])}`, "it doesn't"];
  if (actual.length < expected.length) return [`${name} lacks the ${noun} ${show(expected[0])}`, 'it has it'];
  const distance = (item: string) => listDifferingFields(actual[0], item).length;
  const [nearest] = expected.toSorted((one, other) => distance(one) - distance(other));
  return contrastValues(`a ${noun} of ${name}`, { actual: actual[0], expected: nearest });
}

function shorten(text: string, others: readonly string[] = []): string {
  const toLine = (each: string) => each.replace(/(?<!\s)\s*\n\s*/g, ' ');
  return excerpt(toLine(text), others.map(toLine), MAX_VALUE_LENGTH);
}

function describeRunCount({ length: count }: readonly unknown[]): string {
  return ['never runs', 'runs once', 'runs twice'][count] ?? `runs ${count} times`;
}

export function formatList(all: readonly string[], conjunction = 'and'): string {
  const items =
    all.length > MAX_LISTED_ITEMS
      ? [...all.slice(0, MAX_LISTED_ITEMS), `${all.length - MAX_LISTED_ITEMS} more`]
      : all;
  return items.length < 2
    ? items.join('')
    : `${items.slice(0, -1).join(', ')} ${conjunction} ${items.at(-1)}`;
}
