/**
 * Makes sure that a time in a row depends on the schedule before a schedule is blamed for it. It may instead be random, be rounded
 * to a day that has just ended, or keep growing because `setup` doesn't reset it. Reruns show that, and the column is then left out.
 */
import type { Outcome } from '../check/outcome.ts';
import { repeatsRowTimes } from '../check/row-times.ts';
import type { SerialOutcomes } from '../check/serial-outcomes.ts';
import { type FinishedRun, followPlan, type Runner } from '../run/runner.ts';
import { limitToCallersOf } from './serial-replays.ts';

/** A time that the database picks from a few choices may repeat by chance. */
const RERUNS = 3;

/** Classifies each new column whose times are all that keeps an outcome from matching a serial execution. */
export async function classifyTimeColumns(
  runner: Runner,
  { scope, outcome }: FinishedRun,
  serial: SerialOutcomes,
): Promise<void> {
  if (!outcome.rowTimes?.times.length) return;
  const { stableTimeColumns: stable, unstableTimeColumns: unstable } = runner;
  // The reruns have other random numbers, so that jitter in JavaScript counts as chance too.
  const reseeded = { ...scope, reseedWithDelaysMs: outcome.readings.map(() => []) };
  const repeats = async (first: Outcome, column: string) => {
    for (let count = 0; count < RERUNS; count++) {
      const rerun = await runner.run(limitToCallersOf(first, reseeded), followPlan(first.moves));
      if (rerun.outcome === undefined || !repeatsRowTimes(first, rerun.outcome, column)) return false;
    }
    return true;
  };
  for (const { differences, serialOutcome } of serial.compareWithEach(outcome))
    for (const difference of differences) {
      const column = difference.kind === 'rows' ? difference.timeColumn : undefined;
      if (column === undefined || stable.has(column) || unstable.has(column)) continue;
      const isStable = (await repeats(outcome, column)) && (await repeats(serialOutcome, column));
      (isStable ? stable : unstable).add(column);
    }
}
