/**
 * The default check: serializability, with the code as its own specification (as in Line-Up and Lincheck). An outcome is
 * correct if some serial execution of the callers has the same results, the same data and rows, and the same writes to `steps`.
 *
 * A refused call may be left out of that serial execution, so the outcomes of subsets of the callers are recorded too.
 */
import type { Value } from '../redis/final-data.ts';
import type { Outcome } from './outcome.ts';

const MISSING: Value = { text: undefined, canExpire: false };

export type Difference =
  | { readonly kind: 'key'; readonly name: string; readonly actual: Value; readonly expected: Value }
  /** The rows of a table that only this outcome has, and those that only the serial one has. */
  | {
      readonly kind: 'rows';
      readonly table: string;
      readonly actual: readonly string[];
      readonly expected: readonly string[];
    }
  | { readonly kind: 'write'; readonly call: string; readonly actual: number; readonly expected: number };

export class SerialOutcomes {
  readonly #outcomes: Outcome[] = [];
  readonly #groups: readonly (readonly number[])[];

  /** @param groups caller indexes, grouped so that callers in one group are interchangeable */
  constructor(groups: readonly (readonly number[])[]) {
    this.#groups = groups;
  }

  add(outcome: Outcome): void {
    this.#outcomes.push(outcome);
  }

  /** The distinct results of the serial executions with the largest number of callers. */
  get results(): readonly (readonly string[])[] {
    const all = this.#outcomes.map(({ results }) => results.filter((each) => each !== undefined));
    const most = Math.max(...all.map(({ length }) => length));
    return [
      ...new Map(all.filter(({ length }) => length === most).map((each) => [each.join('\n'), each])).values(),
    ];
  }

  /** Whether the caller throws, or gets an HTTP server error, in every serial execution. */
  alwaysFails(caller: number): boolean {
    const results = this.#outcomes.flatMap((outcome) => outcome.results[caller] ?? []);
    return results.length > 0 && results.every((result) => /^(throws|HTTP 5)/.test(result));
  }

  explains(actual: Outcome): boolean {
    return this.#outcomes.some(
      (serial) => this.#hasSameResults(actual, serial) && compareEffects(actual, serial).length === 0,
    );
  }

  /**
   * Returns the closest serial outcome with the same results: the one with the most callers, then the fewest
   * differences in data.
   */
  nearest(actual: Outcome): Outcome | undefined {
    const distance = (serial: Outcome) => compareEffects(actual, serial).length;
    return this.#outcomes
      .filter((serial) => this.#hasSameResults(actual, serial))
      .sort((a, b) => countCalls(b) - countCalls(a) || distance(a) - distance(b))[0];
  }

  #hasSameResults(actual: Outcome, serial: Outcome): boolean {
    return this.#groups.every((group) => {
      const unmatched = group.flatMap((caller) => serial.results[caller] ?? []);
      let crashes = 0;
      for (const caller of group) {
        const result = actual.results[caller];
        if (result === undefined) crashes += Number(actual.hasCrash);
        else if (unmatched.includes(result)) unmatched.splice(unmatched.indexOf(result), 1);
        else if (!this.#isRefusal(actual, caller, group)) return false;
      }
      return unmatched.length <= crashes;
    });
  }

  /**
   * Whether a caller's result means that the call was refused and did nothing. A result such as `false` is not treated
   * as a refusal if the call returns the same result when it runs alone, because it may then be an ordinary answer.
   */
  #isRefusal({ results, refusals }: Outcome, caller: number, group: readonly number[]): boolean {
    if (refusals[caller] !== true) return false;
    const first = group[0] as number;
    const [alone] = this.#outcomes
      .filter((serial) => serial.results[first] !== undefined)
      .sort((a, b) => countCalls(a) - countCalls(b));
    return results[caller] !== alone?.results[first];
  }
}

function countCalls({ results }: Outcome): number {
  return results.filter((each) => each !== undefined).length;
}

/**
 * Lists how an outcome's data and writes differ from those of a serial execution. Two differences are ignored: a key is
 * missing that has a TTL in the serial execution, or a caller crashed and the key that differs has a TTL.
 */
export function compareEffects(own: Outcome, serial: Outcome): readonly Difference[] {
  const differences: Difference[] = [];
  for (const name of new Set([...own.data.keys(), ...serial.data.keys()])) {
    const [actual, expected] = [own.data.get(name) ?? MISSING, serial.data.get(name) ?? MISSING];
    if (actual.text === expected.text && actual.canExpire === expected.canExpire) continue;
    if ((own.hasCrash && actual.canExpire) || (actual.text === undefined && expected.canExpire)) continue;
    differences.push({ kind: 'key', name, actual, expected });
  }
  differences.push(...compareRows(own, serial));
  for (const call of new Set([...own.writes, ...serial.writes])) {
    const count = ({ writes }: Outcome) => writes.filter((each) => each === call).length;
    if (count(own) !== count(serial))
      differences.push({ kind: 'write', call, actual: count(own), expected: count(serial) });
  }
  return differences;
}

function compareRows(own: Outcome, serial: Outcome): readonly Difference[] {
  const tables = new Map<string, Map<string, number>>();
  for (const [{ rows }, sign] of [
    [own, 1],
    [serial, -1],
  ] as const)
    for (const { table, count, values } of rows) {
      const surplus = tables.get(table) ?? new Map<string, number>();
      const row = `{${Object.entries(values)
        .map(([column, text]) => `${column}: ${text}`)
        .join(', ')}}`;
      tables.set(table, surplus.set(row, (surplus.get(row) ?? 0) + count * sign));
    }
  return [...tables].flatMap(([table, surplus]) => {
    const list = (sign: number) =>
      [...surplus].flatMap(([row, count]) => Array<string>(Math.max(0, count * sign)).fill(row));
    const [actual, expected] = [list(1), list(-1)];
    return actual.length + expected.length === 0 ? [] : [{ kind: 'rows' as const, table, actual, expected }];
  });
}
