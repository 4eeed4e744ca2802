/** Explains the gaps in a search that found no race, and throws if the search checked nothing at all. */
import { callerLetter } from '../runtime/actor.ts';
import type { Coverage } from '../search/explorer.ts';
import type { Runner } from '../search/runner.ts';

const MAX_NAMES_SHOWN = 5;

/**
 * Returns a message for each reason why the search was incomplete.
 * @throws Error if the test checked nothing, so that it couldn't have found a race
 */
export function findGaps(
  runner: Runner,
  coverage: Coverage,
  skippedWork: string | undefined,
): readonly string[] {
  const { io, host } = runner.sandbox;
  const blindSpots = [
    io.uncontrolled.size > 0 &&
      `the callers talked to ${shortList([...io.uncontrolled])}, which the explorer doesn't control. Add that client to \`steps\`, or mock it`,
    host.hasFixedOrder &&
      "the callers share a Redis client whose commands the explorer can't reorder. Give each caller its own client, as `load` does",
    skippedWork,
  ].filter((each) => typeof each === 'string');
  const reason = whyNothingWasChecked(runner, coverage);
  if (reason !== undefined)
    throw new Error(
      [`Nothing was checked: ${reason}.`, ...blindSpots.map((each) => `Note that ${each}.`)].join('\n'),
    );
  return coverage.bound === Number.POSITIVE_INFINITY
    ? blindSpots
    : [describeBudgetGap(runner, coverage), ...blindSpots];
}

function whyNothingWasChecked(
  { contention, scenario, budget }: Runner,
  coverage: Coverage,
): string | undefined {
  if (contention.isEmpty)
    return (
      'no caller sent a Redis command or called a method in `steps`. ' +
      'If your application skips Redis while its client is disconnected, load `tidelock/register` before it'
    );
  // Callers usually have to share data for a test to find anything. Injected faults and `always` assertions are the
  // exception, because they can reveal a bug in a single caller.
  const needsSharing =
    scenario.callers.length > 1 && scenario.faults.length === 0 && scenario.always === undefined;
  if (needsSharing && contention.contested.length === 0) {
    const uses = scenario.callers
      .slice(0, MAX_NAMES_SHOWN)
      .map((_, at) => `caller ${callerLetter(at)} uses ${shortList(contention.usedBy(at)) || 'nothing'}`);
    return `no caller writes anything that another one uses, so they can't race (${uses.join('; ')}). Let them work on the same data, and add any database or mock that they share to \`steps\``;
  }
  if (coverage.interleavings > 0 || coverage.bound === Number.POSITIVE_INFINITY) return undefined;
  return `the budget ran out after ${budget.used} serial schedules, before any interleaving. Raise \`seconds\` or \`schedules\`, or use fewer callers`;
}

function describeBudgetGap(
  { contention, budget }: Runner,
  { bound, pairBound = -1, randomSchedules }: Coverage,
): string {
  const upTo = (count: number) =>
    count === Number.POSITIVE_INFINITY
      ? 'all interleavings'
      : `all interleavings with up to ${count} preemption${count === 1 ? '' : 's'}`;
  const covered = [
    bound > 0 && upTo(bound),
    pairBound > Math.max(0, bound) && `${upTo(pairBound)} for each pair of callers`,
    randomSchedules > 0 && `${randomSchedules} random schedules`,
  ].filter((each) => each !== false);
  return (
    `the budget ran out after ${budget.used} schedules${covered.length > 0 ? `, which cover ${covered.join(', and ')}` : ''}. ` +
    `Raise \`seconds\` or \`schedules\`, use fewer callers, or reduce their steps on shared data (${shortList(contention.contested)})`
  );
}

function shortList(names: readonly string[]): string {
  return [...names.slice(0, MAX_NAMES_SHOWN), ...(names.length > MAX_NAMES_SHOWN ? ['…'] : [])].join(', ');
}
