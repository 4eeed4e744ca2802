/** The observable result of a schedule, which the default check compares with that of serial executions. */
import { isError } from '../../base/error.ts';
import { type FinalData, readFinalData } from '../redis/final-data.ts';
import type { RedisServer } from '../redis/server.ts';
import type { Actor } from '../runtime/actor.ts';
import type { Execution } from '../schedule/execution.ts';
import type { CallResult } from './call-result.ts';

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
  /** The calls to objects in the `steps` option that changed something, sorted. */
  readonly writes: readonly string[];
  readonly hasCrash: boolean;
  /** Returns everything that each caller sent. This is used to work out which caller generated a random ID. */
  readonly sent: () => readonly (readonly [caller: number, text: string])[];
}

export function captureOutcome(
  { actors, events }: Execution,
  server: RedisServer,
  refused: ((result: unknown) => unknown) | undefined,
): Outcome {
  const steps = events.filter((event) => event.kind === 'step');
  return {
    results: actors.map(resultText),
    refusals: actors.map((actor) => {
      const { ending } = actor;
      if (ending?.kind !== 'returned') return ending !== undefined && findBug(actor) === undefined;
      const result = ending.value as CallResult;
      return result.looksRefused || Boolean(refused?.(result.value));
    }),
    data: readFinalData(server),
    writes: actors.flatMap(({ writes }) => writes).sort(),
    hasCrash: actors.some(({ hasCrashed }) => hasCrashed),
    sent: () =>
      steps.flatMap(({ actor, operations }) =>
        operations.map((each) => [actor.index, each.describe()] as const),
      ),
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
