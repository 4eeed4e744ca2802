/**
 * Checks a schedule that only matches a serial execution at other times. An amount that is computed from the time may then be equal
 * by accident: a second that is billed twice costs as much as two seconds. So the schedule must also match at its own times.
 */
import { listOutcomeValues, type Outcome } from '../check/outcome.ts';
import type { SerialMatch, SerialOutcomes } from '../check/serial-outcomes.ts';
import type { FinishedRun, Run, Runner } from '../run/runner.ts';
import { compareWithReplays, isReplayable } from './serial-replays.ts';

/** Returns a failed run if its match has hidden timestamps, and every serial replay with the same timestamps stores something else. */
export async function findAccidentalMatch(
  runner: Runner,
  run: FinishedRun,
  serial: SerialOutcomes,
): Promise<Run | undefined> {
  const hasTimePassed = [run.outcome, ...serial.outcomes].some(({ clockTimesMs }) => clockTimesMs.length > 1);
  if (!hasTimePassed || !isReplayable(run) || resumesBetweenSteps(run)) return undefined;
  const values = describeValues(run.outcome);
  if (runner.outcomesThatMatchAtOwnTimes.has(values)) return undefined;
  const plain = serial.match(run.outcome);
  if (plain?.differences.length !== 0 || !hidesTimestamps(plain, run.outcome)) return undefined;
  // This check must not make a search incomplete that would fit its budget without it.
  const { outcome, serialOutcomes, match, isExhaustive } = await runner.budget.withRefund(() =>
    compareWithReplays(runner, run, serial),
  );
  if (isExhaustive && match?.differences.length && !hidesTimestamps(match, outcome))
    return { ...run, problem: { kind: 'not serializable', outcome, serialOutcomes, isProven: true } };
  runner.outcomesThatMatchAtOwnTimes.add(values);
  return undefined;
}

function hidesTimestamps({ actualOutcome }: SerialMatch, outcome: Outcome): boolean {
  return describeValues(actualOutcome) !== describeValues(outcome);
}

function describeValues(outcome: Outcome): string {
  return JSON.stringify(listOutcomeValues(outcome));
}

/** A worker or a blocked caller runs code between two of its readings, so a replay may give that code another time. */
function resumesBetweenSteps({ events }: Run): boolean {
  return events.some((each) => each.kind === 'step' && (each.wasBlocked || each.actor.role === 'background'));
}
