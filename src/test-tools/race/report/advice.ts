/**
 * Writes the line that makes a test pass, if only the callers' results differ from those of a serial execution. Correct
 * code does that when it skips a job or returns a shared count. So does a double sale, which is why the test still fails.
 * Likewise explains a list whose items only differ in their order.
 */

import { bytes, toText } from '../../../base/bytes.ts';
import { readCallResult } from '../check/call-result.ts';
import { type Difference, hasTtl } from '../check/difference.ts';
import type { Outcome } from '../check/outcome.ts';
import type { SerialOutcomes } from '../check/serial-outcomes.ts';
import type { KeySnapshot } from '../redis/final-data.ts';
import type { Run } from '../run/runner.ts';
import { callerLetter } from '../runtime/actor.ts';
import { subtract } from '../runtime/multiset.ts';
import { listDifferingFields, readField } from './field.ts';
import { findBlamedMatch } from './mismatch.ts';

export type ClientLibrary = 'ioredis' | 'redis';

/** The serial executions of all callers, even if the failing schedule has been shrunk to fewer. */
export interface AssertionSource {
  readonly serialOutcomes: SerialOutcomes;
  /** The same executions at another date and time of day. */
  readonly earlierOutcomes: SerialOutcomes;
  readonly library: ClientLibrary;
}

const MAX_ASSERTION_LENGTH = 240;
/** Matches what would be different in the next run of the test, or can't be printed: timestamps, masks and binary data. */
const UNSTABLE_TEXT_PATTERN = /\d{10}|\d{4}-\d\d-\d\d|<(random|time|now|later)|[\p{C}\ufffd]/u;

/** For each type, an expression that returns the `flatText` of a key. */
const READERS: Readonly<Record<string, Record<ClientLibrary, (key: string) => string>>> = {
  string: { ioredis: (key) => `await redis.get(${key})`, redis: (key) => `await redis.get(${key})` },
  list: {
    ioredis: (key) => `await redis.lrange(${key}, 0, -1)`,
    redis: (key) => `await redis.lRange(${key}, 0, -1)`,
  },
  set: {
    ioredis: (key) => `(await redis.smembers(${key})).sort()`,
    redis: (key) => `(await redis.sMembers(${key})).sort()`,
  },
  hash: {
    ioredis: (key) => `Object.entries(await redis.hgetall(${key})).sort()`,
    redis: (key) => `Object.entries(await redis.hGetAll(${key})).sort()`,
  },
  zset: {
    ioredis: (key) => `await redis.call('ZRANGE', ${key}, 0, -1, 'WITHSCORES')`,
    redis: (key) => `await redis.sendCommand(['ZRANGE', ${key}, '0', '-1', 'WITHSCORES'])`,
  },
};

/** Returns undefined if the stored data or the writes differ too, other than in the order of a list. */
export async function adviseOnResults(
  run: Run,
  loadSource: () => Promise<AssertionSource | undefined>,
): Promise<string | undefined> {
  if (run.problem?.kind !== 'not serializable') return undefined;
  const { outcome, serialOutcomes } = run.problem;
  // The advice must not say that the data matches if the headline says that it differs.
  const isAboutResults = findBlamedMatch(outcome, serialOutcomes) === undefined;
  const refusal = findRefusal(run, outcome, serialOutcomes);
  if (refusal !== undefined) {
    const name = `caller ${callerLetter(refusal.caller)}`;
    const opening = isAboutResults
      ? `Only a result differs: the stored data and the writes match a serial execution without ${name}.`
      : `This outcome would be correct if ${name} had been refused.`;
    return `${opening}\nIf its result means "I did nothing, try again", add this option:\n\n  refused: (result) => ${refusal.test},`;
  }
  if (!serialOutcomes.hasSameEffects(outcome)) return adviseOnListOrder(outcome, serialOutcomes);
  const source = await loadSource();
  const assertion = source && writeTimelessAssertion(source);
  return (
    (isAboutResults
      ? 'Only the results differ: the stored data and the writes match a serial execution.\n'
      : 'A serial execution can leave this data behind, but only with other results.\n') +
    "That is a bug if a caller got a wrong answer, as in a double sale. If it's harmless, " +
    (assertion === undefined
      ? 'return nothing from your callers, so that only their writes are compared, or assert what matters in `finally`.'
      : `check only the data:\n\n  finally: async (redis) => ${assertion},`)
  );
}

/** Correct code reorders a list if it takes an ID with INCR and then pushes it. */
function adviseOnListOrder(outcome: Outcome, serial: SerialOutcomes): string | undefined {
  if (!serial.compareEffectsWithEach(outcome).some((differences) => differences.every(isReorderedList)))
    return undefined;
  return (
    "The stored data only differs in the order of a list's items, as when callers take an ID with INCR and then push it.\n" +
    "If the order doesn't matter, assert what does in `finally`, such as that no item is missing or repeated."
  );
}

function isReorderedList(difference: Difference): boolean {
  if (difference.kind !== 'key' || hasTtl(difference.actual) !== hasTtl(difference.expected)) return false;
  const [actual, expected] = [difference.actual.items, difference.expected.items];
  if (actual === undefined || actual.length !== expected?.length) return false;
  return subtract(actual, expected).length === 0;
}

/** Finds a caller that has changed nothing, and a test that tells its result from the one that it has when it runs alone. */
function findRefusal({ callOutcomes }: Run, outcome: Outcome, serial: SerialOutcomes) {
  for (const [caller, text] of outcome.results.entries()) {
    const result = readCallResult(callOutcomes[caller]);
    const test = result && text && writeRefusalTest(result.value, text, serial.findResultAlone(caller));
    if (!test) continue;
    const refusalKinds = outcome.refusalKinds.map((kind, at) =>
      outcome.results[at] === text ? 'declared' : kind,
    );
    const match = serial.match({ ...outcome, refusalKinds });
    if (match?.differences.length === 0 && match.toleratedDifferences.every(({ kind }) => kind !== 'effect'))
      return { caller, test };
  }
  return undefined;
}

function writeRefusalTest(value: unknown, text: string, textAlone: string | undefined): string | undefined {
  const tests = (text === textAlone ? [] : listDifferingFields(text, textAlone ?? '{}')).flatMap((path) => {
    // A result may be an object where the usual one isn't.
    const paths = path.length === 0 ? [path, ...listDifferingFields(text, '{}')] : [path];
    return [...paths, ...(`${path}` === 'status' ? [['statusCode']] : [])].flatMap((names) => {
      const field = names.reduce<unknown>((owner, name) => Object(owner)[name], value);
      const shown = readField(text, `${names}` === 'statusCode' ? path : names);
      if (!isMarker(field, names.at(-1)) || (JSON.stringify(field) ?? 'undefined') !== shown) return [];
      const access = names.map((name) =>
        /^[a-z_$][\w$]*$/i.test(name) ? `?.${name}` : `?.[${quote(name)}]`,
      );
      return `result${access.join('')} === ${typeof field === 'string' ? quote(field) : field}`;
    });
  });
  return tests.toSorted((one, other) => one.length - other.length)[0];
}

/** Whether a value can mark a refusal. Most numbers are data, such as a half-written total. */
function isMarker(value: unknown, name = ''): boolean {
  if (typeof value === 'number')
    return [0, -1, 503].includes(value) || /^(status|statusCode|code)$/.test(name);
  if (typeof value === 'string') return !UNSTABLE_TEXT_PATTERN.test(value);
  return typeof value === 'boolean' || value === null || value === undefined;
}

/** Returns undefined if the line would fail at another time, as it would with a key for each minute. */
function writeTimelessAssertion({ serialOutcomes, earlierOutcomes, library }: AssertionSource) {
  const line = writeAssertion(serialOutcomes, library);
  return line === writeAssertion(earlierOutcomes, library) ? line : undefined;
}

/** Returns undefined unless one line can check everything that the callers change. */
function writeAssertion(serialOutcomes: SerialOutcomes, library: ClientLibrary): string | undefined {
  const { outcomesWithMostCallers: finals, outcomes } = serialOutcomes;
  if (finals.some(({ rowChanges, writes }) => rowChanges.length + writes.length > 0)) return undefined;
  const describe = (key: KeySnapshot | undefined) => key && `${key.text} ${hasTtl(key)}`;
  const listValues = (name: string, all: typeof outcomes) => {
    const seeded = outcomes.find(({ data }) => data.has(name))?.data.get(name)?.seeded;
    return all
      .map(({ data }) => data.get(name) ?? seeded)
      .map((key) => (key?.text === undefined ? undefined : key));
  };
  const changed = [...new Set(outcomes.flatMap(({ data }) => [...data.keys()]))].filter(
    (name) => new Set(listValues(name, outcomes).map(describe)).size > 1,
  );
  const checks = changed.map((name) => writeKeyCheck(name, listValues(name, finals), library));
  const line = checks.join(' && ');
  const isUsable = checks.length > 0 && !checks.includes(undefined) && line.length <= MAX_ASSERTION_LENGTH;
  return isUsable && !UNSTABLE_TEXT_PATTERN.test(line) ? line : undefined;
}

function writeKeyCheck(name: string, values: readonly (KeySnapshot | undefined)[], library: ClientLibrary) {
  if (!/^0 [ -~]*$/.test(name)) return undefined;
  const key = quote(name.slice(2));
  if (values.every((each) => each === undefined)) return `!(await redis.exists(${key}))`;
  const read = READERS[values[0]?.type ?? '']?.[library];
  const isPrintable = (each: KeySnapshot | undefined) =>
    each?.flatText !== undefined &&
    each.type === values[0]?.type &&
    !UNSTABLE_TEXT_PATTERN.test(`${each.text} ${each.flatText}`);
  if (read === undefined || !values.every(isPrintable)) return undefined;
  const texts = [...new Set(values.map((each) => quote(each?.flatText ?? '')))];
  const actual = `String(${read(key)})`;
  const check =
    texts.length === 1 ? `${actual} === ${texts[0]}` : `[${texts.join(', ')}].includes(${actual})`;
  const expires = values.every((each) => each && hasTtl(each));
  return expires ? `${check} && (await redis.ttl(${key})) >= 0` : check;
}

/** Writes a string literal. */
export function quote(text: string): string {
  return `'${JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
}

/** Decodes a key's name, removes its database number, and replaces masked IDs with a wildcard. */
export function toKeyPattern(name: string): string {
  return toText(bytes(name)).replace(/^\d+ /, '').replace(/<.*/, '*');
}
