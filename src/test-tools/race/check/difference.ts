/** Lists how the data, rows and writes of two outcomes differ. */
import type { KeySnapshot } from '../redis/final-data.ts';
import { isPossibleWrite, type Write } from '../runtime/actor.ts';
import type { Outcome } from './outcome.ts';

const MISSING_KEY_SNAPSHOT: KeySnapshot = { text: undefined, expiresAtMs: undefined };

export type Difference =
  | {
      readonly kind: 'key';
      readonly name: string;
      readonly actual: KeySnapshot;
      readonly expected: KeySnapshot;
    }
  /** The rows of a table that only this outcome has, and those that only the serial one has. */
  | {
      readonly kind: 'rows';
      readonly table: string;
      readonly actual: readonly string[];
      readonly expected: readonly string[];
    }
  | { readonly kind: 'write'; readonly call: string; readonly actual: number; readonly expected: number };

export function compareEffects(own: Outcome, serial: Outcome): readonly Difference[] {
  const differences: Difference[] = [];
  for (const name of new Set([...own.data.keys(), ...serial.data.keys()])) {
    const [actual, expected] = [
      own.data.get(name) ?? MISSING_KEY_SNAPSHOT,
      serial.data.get(name) ?? MISSING_KEY_SNAPSHOT,
    ];
    if (actual.text !== expected.text || hasTtl(actual) !== hasTtl(expected))
      differences.push({ kind: 'key', name: name.replace(/^0 /, ''), actual, expected });
  }
  differences.push(...compareRows(own, serial));
  const writes = [...own.writes, ...serial.writes];
  const listCalls = (all: readonly Write[]) => all.map(({ text }) => text).sort();
  // Reports name the first difference, so certain writes come before possible ones.
  for (const call of new Set([
    ...listCalls(writes.filter((each) => !isPossibleWrite(each))),
    ...listCalls(writes),
  ])) {
    const count = (outcome: Outcome) => outcome.writes.filter(({ text }) => text === call).length;
    if (count(own) !== count(serial))
      differences.push({ kind: 'write', call, actual: count(own), expected: count(serial) });
  }
  return differences;
}

export function hasTtl({ expiresAtMs }: KeySnapshot): boolean {
  return expiresAtMs !== undefined;
}

function compareRows(own: Outcome, serial: Outcome): readonly Difference[] {
  const tables = new Map<string, Map<string, number>>();
  for (const [{ rowChanges }, sign] of [
    [own, 1],
    [serial, -1],
  ] as const)
    for (const { table, countDelta, values } of rowChanges) {
      const surplus = tables.get(table) ?? new Map<string, number>();
      const row = `{${Object.entries(values)
        .map(([column, text]) => `${column}: ${text}`)
        .join(', ')}}`;
      tables.set(table, surplus.set(row, (surplus.get(row) ?? 0) + countDelta * sign));
    }
  return [...tables].flatMap(([table, surplus]) => {
    const list = (sign: number) =>
      [...surplus].flatMap(([row, count]) => Array<string>(Math.max(0, count * sign)).fill(row));
    const [actual, expected] = [list(1), list(-1)];
    return actual.length + expected.length === 0 ? [] : [{ kind: 'rows' as const, table, actual, expected }];
  });
}
