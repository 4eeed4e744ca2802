/**
 * Checks schedules in which callers name something after the clock, as in `order:${Date.now()}`. The virtual clock stands still
 * between steps, so two such orders look like one. That can hide a race, or mix the data of correct callers.
 *
 * So one schedule of each kind runs again, while time passes at each context switch. If it then stores more items, its names have
 * collided, and that run is compared with the serial executions at the same times.
 */
import { type Comparison, isExactMatch, type SerialOutcomes } from '../check/serial-outcomes.ts';
import { type FinishedRun, followPlan, type Run, type Runner } from '../run/runner.ts';
import { sharesFewerKeys } from '../run/shared-keys.ts';
import { losesLock } from '../schedule/move.ts';
import { countAllItems, mayUseWallClock } from './same-millisecond.ts';
import { compareWithReplays, isReplayable } from './serial-replays.ts';

/** The gaps after which a name from the clock changes: one in milliseconds, and one in seconds. */
const [MILLISECOND_GAP_MS, SECOND_GAP_MS] = [1, 1_000];

/** Returns a failed run if a schedule that has passed stores more items than any serial execution once time passes. */
export async function findHiddenItems(
  runner: Runner,
  run: FinishedRun,
  serial: SerialOutcomes,
): Promise<Run | undefined> {
  if (!isReplayable(run)) return undefined;
  const { clockNameVerdicts: verdicts } = runner;
  for (const turnGapMs of [MILLISECOND_GAP_MS, SECOND_GAP_MS]) {
    const kind = describeKind(run, turnGapMs);
    const spaced = verdicts.get(kind) === 'passed' ? undefined : await separateNames(runner, run, turnGapMs);
    if (spaced === undefined) continue;
    const problem = await findExtraItems(runner, spaced, serial);
    // A kind that has failed is checked each time, so that the failure can be shrunk and confirmed.
    if (problem !== undefined || !verdicts.has(kind)) verdicts.set(kind, problem ? 'failed' : 'passed');
    if (problem !== undefined) return { ...spaced, outcome: run.outcome, problem: { ...problem, turnGapMs } };
  }
  return undefined;
}

/**
 * Losing a lock and granting it again takes more than a millisecond. Returns the comparison that explains a schedule
 * with a loss, if it only fails because its names collide.
 */
export async function explainByCollision(
  runner: Runner,
  run: FinishedRun,
  serial: SerialOutcomes,
): Promise<Comparison | undefined> {
  const spaced = losesLock(run.moves) ? await separateNames(runner, run, MILLISECOND_GAP_MS) : undefined;
  const comparison = spaced && (await compareWithReplays(runner, spaced, serial));
  return isExactMatch(comparison?.match) ? comparison : undefined;
}

/** Returns the run with time between its turns, if its names have collided: it stores more items, or shares fewer keys after a loss. */
async function separateNames(
  runner: Runner,
  run: FinishedRun,
  turnGapMs: number,
): Promise<FinishedRun | undefined> {
  const { clockNameVerdicts: verdicts, budget, sandbox } = runner;
  const kind = describeKind(run, turnGapMs);
  if (verdicts.get(kind) === 'no collision') return undefined;
  if (!sandbox.runtime.hasReadMonotonicClock && !mayUseWallClock(runner, [run.outcome])) return undefined;
  // This check must not make a search incomplete that would fit its budget without it.
  const spaced = await budget.withRefund(() =>
    runner.run({ ...run.scope, turnGapMs }, followPlan(run.moves), run.level),
  );
  const { outcome } = spaced;
  const hasSameSteps = `${outcome?.stepNames}` === `${run.outcome.stepNames}`;
  const hasMoreItems = outcome && hasSameSteps && countAllItems(outcome) > countAllItems(run.outcome);
  if (outcome && (hasMoreItems || (losesLock(run.moves) && sharesFewerKeys(spaced, run))))
    return { ...spaced, scope: run.scope, outcome };
  if (!verdicts.has(kind)) verdicts.set(kind, 'no collision');
  return undefined;
}

/** Only the number of items counts, because time also changes values that correct callers may store in any order. */
async function findExtraItems(runner: Runner, spaced: FinishedRun, serial: SerialOutcomes) {
  const { outcome, serialOutcomes, match, isExhaustive } = await compareWithReplays(runner, spaced, serial);
  const counts = serialOutcomes.outcomes.map(countAllItems);
  const hasMore = counts.length > 0 && countAllItems(outcome) > Math.max(...counts);
  if (!isExhaustive || !hasMore || match?.differences.length === 0) return undefined;
  return { kind: 'not serializable', outcome, serialOutcomes, isProven: true } as const;
}

/** Schedules are of one kind if each caller makes the same writes, and they store as many items. */
function describeKind({ events, execution, outcome }: FinishedRun, turnGapMs: number): string {
  const writes = execution.actors.map((actor) =>
    events.flatMap((each) =>
      each.kind === 'step' && each.actor === actor && each.hasWritten ? [each.operations[0]?.name] : [],
    ),
  );
  return JSON.stringify([turnGapMs, countAllItems(outcome), writes]);
}
