/** Explains the gaps in a search that found no race, and throws if the search checked nothing at all. */
import { callerLetter } from '../runtime/actor.ts';
import type { Budget } from '../search/budget.ts';
import { type SearchCoverage, SHARED_MEMORY_PREEMPTION_BOUND } from '../search/explorer.ts';
import type { Runner } from '../search/runner.ts';
import { describeCollision, describeDoubt } from './tolerated-difference.ts';

const MAX_NAMES_SHOWN = 5;
const REUSED_SETUP_WARNING =
  '`setup` does something different each time, so the Redis data of one call was used for all schedules. Make `setup` repeatable, so that it can reset your variables too';
const NO_WRITES_WARNING =
  'no caller changed anything in any schedule, so they may never reach the code that you want to test. Check the rows that `setup` creates. If they have to be due, date them a minute back, because `Date` stands still while the clock of the database runs on';
const OWN_ENGINE_ERROR =
  "Nothing was checked: your Redlock uses an `Engine`, which the explorer can't reset or take a lock from. In this test, pass it `new Redis(engine.ioredis())` or another Redis client instead";
const LOST_LOCK_WARNINGS = {
  'no loss':
    "no caller lost a lock, because none ran a step or slept while it held a tidelock lock. For another library's lock, or that of tidelock-redlock 0.11 or older, use the `expiry` fault",
  'no successor':
    'nobody took over a lock while the caller that had lost it was still working. Add a caller that has to wait for the same lock',
  'taken over': undefined,
};

export interface SearchCaveats {
  /** The reasons why the search was incomplete. */
  readonly incompleteReasons: readonly string[];
  /** Signs that a complete search may not have tested what the user meant it to. */
  readonly warnings: readonly string[];
}

/**
 * Lists everything that a search or a replay has set aside.
 * @throws Error if a client's hooks missed a command
 */
export function listBlindSpots(runner: Runner): readonly string[] {
  const { io, host, databases, runtime, unhookedDrivers } = runner.sandbox;
  if (host.hasSharedConnectionQueue && host.escapedCommand !== undefined)
    throw new Error(
      `Your Redis client sent ${host.escapedCommand.toUpperCase()} in a way that the explorer can't hold back, so races around that command weren't checked. Update tidelock, or give each caller its own client`,
    );
  const leaks = formatTruncatedList([...databases.leakedTablesAndColumns]);
  return [
    ...runner.doubts.likeliestFirst.map(describeDoubt),
    unhookedDrivers.length > 0 &&
      `the explorer doesn't support this version of ${formatTruncatedList(unhookedDrivers)}, and can't see its queries. Use a supported database driver, or update tidelock`,
    io.uncontrolledIo.length > 0 &&
      `the callers talked to ${formatTruncatedList(io.uncontrolledIo)}, which the explorer doesn't control. Use a supported database driver, mock that service, or add the object whose async methods send the requests to \`steps\``,
    io.usesPrisma &&
      databases.isEmpty &&
      "the explorer can't see the queries of Prisma's own engine. Use a driver adapter, or add the Prisma client to `steps`",
    host.hasSharedConnectionQueue &&
      "the callers share a Redis client whose commands the explorer can't reorder. Give each caller its own client, as `load` does",
    ...runtime.setAsideReasons,
    host.connectSteps.incompleteReason,
    runner.nondeterminismMasker.incompleteReason ??
      (leaks !== '' &&
        `the schedules didn't start from the same rows, because \`setup\` doesn't reset ${leaks}. Reset that too, or set \`restoreDatabase: true\``),
    runner.randomIdMasker.incompleteReason,
  ].filter((each) => typeof each === 'string');
}

/** @throws Error if the test checked nothing, so that it couldn't have found a race */
export function findSearchCaveats(runner: Runner, coverage: SearchCoverage): SearchCaveats {
  const { databases, runtime } = runner.sandbox;
  const losesLocks = runner.scenario.faults.includes('lost lock');
  // The other caveats would only be symptoms of this.
  if (losesLocks && runtime.locks.usesOwnEngine) throw new Error(OWN_ENGINE_ERROR);
  const blindSpots = [
    coverage.collision && describeCollision(coverage.collision),
    ...listBlindSpots(runner),
    runner.callerFailures.coverageWarning,
    losesLocks && LOST_LOCK_WARNINGS[runtime.locks.coverage],
    !databases.isEmpty && !databases.hasSeenRowChange && !runner.hasWritten && NO_WRITES_WARNING,
  ].filter((each) => typeof each === 'string');
  const unshared = describeUnsharedData(runner);
  const reason = explainNothingChecked(runner, coverage) ?? (runner.usesDefaultCheck ? unshared : undefined);
  if (reason !== undefined)
    throw new Error(
      [`Nothing was checked: ${reason}.`, ...blindSpots.map((each) => `Note that ${each}.`)].join('\n'),
    );
  const budgetGap =
    coverage.preemptionBound === Number.POSITIVE_INFINITY
      ? describeSharedMemoryCaveat(runner, coverage)
      : describeBudgetCaveat(runner, coverage);
  const warnings = [unshared, runner.restoreSetupData && REUSED_SETUP_WARNING].filter(
    (each) => each !== undefined,
  );
  return { incompleteReasons: budgetGap === undefined ? blindSpots : [budgetGap, ...blindSpots], warnings };
}

function explainNothingChecked({ contention, budget }: Runner, coverage: SearchCoverage): string | undefined {
  if (contention.isEmpty)
    return (
      'no caller sent a Redis command, ran a query or called a method in `steps`. ' +
      'If your application skips Redis while its client is disconnected, load `tidelock/register` before it'
    );
  if (coverage.hasInterleaved || coverage.preemptionBound === Number.POSITIVE_INFINITY) return undefined;
  return `the budget ran out after ${budget.scheduleCount} serial schedules, before any interleaving. Raise ${describeExhaustedLimit(budget)}, or use fewer callers`;
}

function describeUnsharedData({ contention, scenario }: Runner): string | undefined {
  // Callers usually have to share data for a test to find anything. Injected faults and `always` assertions are the
  // exception, because they can reveal a bug in a single caller.
  const needsSharing =
    scenario.callers.length > 1 && scenario.faults.length === 0 && scenario.always === undefined;
  if (!needsSharing || contention.contendedResources.length > 0) return undefined;
  const listUses = (at: number) => formatTruncatedList(contention.resourcesUsedBy(at)) || 'nothing';
  const uses = scenario.callers
    .slice(0, MAX_NAMES_SHOWN)
    .map((_, at) => `caller ${callerLetter(at)} uses ${listUses(at)}`);
  return `no caller writes anything that another one uses (${uses.join('; ')}). Let them work on the same data, and add any mock that they share to \`steps\``;
}

function describeSharedMemoryCaveat(
  { scenario, budget }: Runner,
  { sharedMemoryPreemptionBound: bound }: SearchCoverage,
): string | undefined {
  if (bound >= (scenario.needsAllInterleavings ? Number.POSITIVE_INFINITY : SHARED_MEMORY_PREEMPTION_BOUND))
    return undefined;
  const covered = bound > 0 ? `only up to ${bound} preemption${bound === 1 ? '' : 's'}` : 'not';
  return (
    `races on Redis, databases and \`steps\` were fully checked, but races on shared variables ${covered}. ` +
    `If the callers share no variables, set \`sharesMemory: false\`. Otherwise raise ${describeExhaustedLimit(budget)}`
  );
}

function describeExhaustedLimit({ hasTimedOut }: Budget): string {
  return hasTimedOut ? 'the timeout of the test' : '`schedules` or `seconds`';
}

function describeBudgetCaveat(
  { contention, budget }: Runner,
  { preemptionBound, pairPreemptionBound = -1, randomScheduleCount }: SearchCoverage,
): string {
  const upTo = (count: number) =>
    count === Number.POSITIVE_INFINITY
      ? 'all interleavings'
      : `all interleavings with up to ${count} preemption${count === 1 ? '' : 's'}`;
  const covered = [
    preemptionBound > 0 && upTo(preemptionBound),
    pairPreemptionBound > Math.max(0, preemptionBound) &&
      `${upTo(pairPreemptionBound)} for each pair of callers`,
    randomScheduleCount > 0 && `${randomScheduleCount} random schedules`,
  ].filter((each) => each !== false);
  return (
    `the budget ran out after ${budget.scheduleCount} schedules${covered.length > 0 ? `, which cover ${covered.join(', and ')}` : ''}. ` +
    `Raise ${describeExhaustedLimit(budget)}, use fewer callers, or reduce their steps on shared data (${formatTruncatedList(contention.contendedResources)})`
  );
}

function formatTruncatedList(names: readonly string[]): string {
  return [...names.slice(0, MAX_NAMES_SHOWN), ...(names.length > MAX_NAMES_SHOWN ? ['…'] : [])].join(', ');
}
