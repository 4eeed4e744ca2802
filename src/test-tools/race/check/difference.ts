/** Lists how the data, rows and writes of two outcomes differ. */
import { ageSeededValue, haveSameMetadata, type KeySnapshot } from '../redis/final-data.ts';
import { isPossibleWrite, type Write } from '../runtime/actor.ts';
import { subtract } from '../runtime/multiset.ts';
import type { Outcome } from './outcome.ts';

/** A value in this schedule, and in the serial one. */
export type Sides<Value> = Readonly<Record<'actual' | 'expected', Value>>;

export type Difference =
  | ({ readonly kind: 'key'; readonly name: string } & Sides<KeySnapshot>)
  /** The rows of a table that only this outcome has, and those that only the serial one has. With `timeColumn`, only their times differ. */
  | ({ readonly kind: 'rows'; readonly table: string; readonly timeColumn?: string } & Sides<
      readonly string[]
    >)
  | ({ readonly kind: 'write'; readonly call: string } & Sides<readonly Write[]>);

export function compareEffects(own: Outcome, serial: Outcome): readonly Difference[] {
  const differences: Difference[] = [];
  for (const name of new Set([...own.data.keys(), ...serial.data.keys()])) {
    const [actual, expected] = [readKey(own, name, serial), readKey(serial, name, own)];
    if (
      !haveSameValue(actual, expected) ||
      hasTtl(actual) !== hasTtl(expected) ||
      !haveSameMetadata(actual, expected)
    )
      differences.push({ kind: 'key', name: name.replace(/^0 /, ''), actual, expected });
  }
  // Reports name the first difference, so certain writes come before possible ones.
  const certain = compareWrites(own, serial, (write) => !isPossibleWrite(write));
  return [
    ...differences,
    ...compareRows(own, serial),
    ...certain,
    ...compareWrites(own, serial, isPossibleWrite),
  ];
}

/** If only the other outcome lists a key, it is either missing from this one, or still as `setup` has left it. */
function readKey({ data, clockTimesMs }: Outcome, name: string, other: Outcome): KeySnapshot {
  return data.get(name) ?? ageSeededValue(other.data.get(name)?.seeded, clockTimesMs.at(-1) ?? 0);
}

/** The members of a sorted set are in another order after their IDs have been renamed. Each includes its score. */
export function haveSameValue(one: KeySnapshot, other: KeySnapshot): boolean {
  if (one.text === other.text) return true;
  if (one.members === undefined || one.members.length !== other.members?.length) return false;
  return one.type === other.type && subtract(one.members, other.members).length === 0;
}

function compareWrites(
  own: Outcome,
  serial: Outcome,
  accepts: (write: Write) => boolean,
): readonly Difference[] {
  const [ones, others] = [own.writes.filter(accepts), serial.writes.filter(accepts)];
  return [...new Set([...ones, ...others].map(({ text }) => text).sort())].flatMap((call) => {
    const list = (writes: readonly Write[]) => writes.filter(({ text }) => text === call);
    const [actual, expected] = [list(ones), list(others)];
    const isAllowed = expected.length > actual.length && expected.every(({ mayBeMissing }) => mayBeMissing);
    return actual.length === expected.length || isAllowed ? [] : { kind: 'write', call, actual, expected };
  });
}

/** A second charge with another idempotency key is no repetition. Any extra read is one, because a retry may ask about newer data. */
export function isRepetition({ actual, expected }: Sides<readonly Write[]>): boolean {
  return actual.length > expected.length && (expected.length > 0 || actual[0]?.kind === 'presumed read');
}

export function hasTtl({ expiresAtMs }: KeySnapshot): boolean {
  return expiresAtMs !== undefined;
}

function compareRows(own: Outcome, serial: Outcome): readonly Difference[] {
  const tables = new Set([...own.rowChanges, ...serial.rowChanges].map(({ table }) => table));
  return [...tables].flatMap((table) => {
    // A row that only one outcome has removed is one that only the other still has.
    const ones = [...listRows(own, table, 1), ...listRows(serial, table, -1)];
    const others = [...listRows(serial, table, 1), ...listRows(own, table, -1)];
    const [actual, expected] = [subtract(ones, others), subtract(others, ones)];
    return actual.length + expected.length === 0 ? [] : { kind: 'rows', table, actual, expected };
  });
}

function listRows({ rowChanges }: Outcome, table: string, countDelta: 1 | -1): readonly string[] {
  return rowChanges
    .filter((row) => row.table === table && row.countDelta === countDelta)
    .map(({ values }) => Object.entries(values).map(([column, text]) => `${column}: ${text}`))
    .map((fields) => `{${fields.join(', ')}}`);
}
