/** The observable result of a schedule, which the default check compares with that of serial executions. */
import { isError } from '../../base/error.ts';
import type { RowChange } from '../database/row-changes.ts';
import { type FinalData, readFinalData } from '../redis/final-data.ts';
import type { Actor } from '../runtime/actor.ts';
import type { Execution } from '../schedule/execution.ts';
import type { Sandbox } from '../schedule/sandbox.ts';
import type { CallResult } from './call-result.ts';
import { maskTimestamps } from './timestamps.ts';

export interface Outcome {
  /**
   * Each caller's result as a string, or `'throws'`, with the error's name if it is a bug. Undefined if the caller hasn't finished, has crashed, or runs in
   * the background.
   */
  readonly results: readonly (string | undefined)[];
  /**
   * For each caller, whether its result looks like a refusal ("I did nothing, try again"), such as `false` or HTTP 409.
   */
  readonly refusals: readonly boolean[];
  readonly data: FinalData;
  readonly rows: readonly RowChange[];
  /** The calls to objects in the `steps` option that changed something, sorted. */
  readonly writes: readonly string[];
  readonly hasCrash: boolean;
  /** Returns everything that each caller sent. This is used to work out which caller generated a random ID. */
  readonly sent: () => readonly (readonly [caller: number, text: string])[];
}

export async function captureOutcome(
  { actors, events }: Execution,
  { host, databases }: Sandbox,
  refused: ((result: unknown) => unknown) | undefined,
): Promise<Outcome> {
  const steps = events.filter((event) => event.kind === 'step');
  const rows = await databases.readChanges();
  // Statements say less than rows do, so they only stand in for rows that couldn't be compared.
  const writes = actors
    .flatMap((actor) => actor.writes)
    .filter(({ isQuery }) => !isQuery || !databases.showsAllWrites);
  const outcome: Outcome = {
    results: actors.map(resultText),
    refusals: actors.map((actor) => {
      const { ending } = actor;
      if (ending?.kind !== 'returned') return ending !== undefined && findBug(actor) === undefined;
      const result = ending.value as CallResult;
      return result.looksRefused || Boolean(refused?.(result.value));
    }),
    data: readFinalData(host.server),
    rows,
    writes: writes.map(({ text }) => text).sort(),
    hasCrash: actors.some(({ hasCrashed }) => hasCrashed),
    sent: () =>
      steps.flatMap(({ actor, operations }) =>
        operations.map((each) => [actor.index, each.describe()] as const),
      ),
  };
  if (databases.isEmpty) return outcome;
  const wasSent = (date: string) => outcome.sent().some(([, text]) => text.includes(date));
  return mapTexts(outcome, (text) => maskTimestamps(text, wasSent));
}

/** Applies a function to every value in an outcome. */
export function mapTexts(outcome: Outcome, map: (text: string) => string): Outcome {
  return {
    ...outcome,
    results: outcome.results.map((text) => text && map(text)),
    writes: outcome.writes.map(map).sort(),
    data: new Map(
      [...outcome.data].map(([name, value]) => [
        map(name),
        { ...value, text: value.text && map(value.text) },
      ]),
    ),
    rows: outcome.rows.map((row) => ({
      ...row,
      values: Object.fromEntries(Object.entries(row.values).map(([column, text]) => [column, map(text)])),
    })),
  };
}

/** Errors that JavaScript throws when code meets a value that it didn't expect. No code refuses a call with them. */
const BUGS: ReadonlySet<string> = new Set(['TypeError', 'ReferenceError', 'SyntaxError']);

function findBug({ ending }: Actor): string | undefined {
  if (ending?.kind !== 'threw' || !isError(ending.error)) return undefined;
  const { name, message } = ending.error;
  // `fetch` reports network errors, such as an injected lost reply, as a TypeError.
  return BUGS.has(name) && message !== 'fetch failed' ? name : undefined;
}

function resultText(actor: Actor): string | undefined {
  const { ending, hasCrashed, role } = actor;
  if (ending === undefined || hasCrashed || role === 'background') return undefined;
  return ending.kind === 'threw'
    ? `throws ${findBug(actor) ?? ''}`.trim()
    : (ending.value as CallResult).text;
}
