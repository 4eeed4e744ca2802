/** The observable result of a schedule, which the default check compares with that of serial executions. */
import { type FinalData, readFinalData } from '../redis/final-data.ts';
import type { RedisServer } from '../redis/server.ts';
import { type Actor, callerLetter } from '../runtime/actor.ts';
import type { Execution } from '../schedule/execution.ts';
import type { CallResult } from './call-result.ts';

export interface Outcome {
  /**
   * Each caller's result as a string, or `'throws'`. Undefined if the caller hasn't finished, has crashed, or runs in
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

/** @throws Error for a result that can't be compared */
export function captureOutcome(
  { actors, events }: Execution,
  server: RedisServer,
  refused: ((result: unknown) => unknown) | undefined,
): Outcome {
  const steps = events.filter((event) => event.kind === 'step');
  return {
    results: actors.map(resultText),
    refusals: actors.map(({ ending }) => {
      if (ending?.kind !== 'returned') return ending !== undefined;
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

function resultText({ ending, hasCrashed, role, index }: Actor): string | undefined {
  if (ending === undefined || hasCrashed || role === 'background') return undefined;
  if (ending.kind === 'threw') return 'throws';
  const { text, opaquePart } = ending.value as CallResult;
  if (opaquePart === undefined) return text;
  throw new Error(
    `Caller ${callerLetter(index)} returns ${opaquePart}, which can't be compared between schedules, so a race could go unnoticed. ` +
      'Return plain data such as a status or an ID, or check the results yourself in `finally`.',
  );
}
