/**
 * Decides which schedules to run, in what order, and confirms and shrinks a failure before it is reported.
 *
 * Two searches take turns. The reduced search skips schedules that only swap steps on unrelated data, and so finds most
 * races quickly. It proves nothing about variables that the callers share. The exhaustive search covers those, and
 * skips a schedule only if it is equivalent to another whatever the callers' code does.
 */
import { describeEnding, describeThrown } from '../check/call-result.ts';
import type { SerialOutcomes } from '../check/serial-outcomes.ts';
import { callerLetter } from '../runtime/actor.ts';
import type { Move } from '../schedule/move.ts';
import type { ReplayCode } from '../schedule/replay-code.ts';
import { Budget } from './budget.ts';
import { ContextBoundedSearch, Divergence } from './context-bounding.ts';
import {
  findDifference,
  findOutcomeDifference,
  findSkippedWork,
  leakError,
  NotRepeatable,
  nondeterminismError,
} from './determinism.ts';
import { createProbe, randomStrategy } from './random-schedules.ts';
import { replay } from './replay.ts';
import { type Detail, follow, Restart, type Run, type Runner, type Scope } from './runner.ts';
import { dropCallers, removeSwitches } from './shrink.ts';

/** With more callers than this, the search first tries the callers two at a time. */
const MAX_CALLERS_WITHOUT_PAIRS = 3;
const MAX_PAIR_PREEMPTIONS = 2;
/**
 * The fractions of the budget at which the pairwise search and the systematic search stop. Random schedules get the
 * rest.
 */
const PAIR_SHARE = 0.5;
const SEARCH_SHARE = 0.7;
/** The number of schedules with two preemptions that are tried on shared memory, even if the search can't finish. */
const MAX_MEMORY_RUNS = 150;
/** The number of random schedules from which the size of the exhaustive search is estimated. */
const PROBES = 12;
/** The estimate is rough, so a search is also attempted if it seems this much too large. */
const ESTIMATE_TOLERANCE = 1.5;
const MAX_RESTARTS = 100;
const MAX_PATIENCE = 16;
const MAX_SHRINK_SECONDS = 0.5;
const UNLIMITED = Number.POSITIVE_INFINITY;

/** How much was covered by a search that found no race. */
export interface Coverage {
  /** All schedules with up to this many preemptions have passed. */
  readonly bound: number;
  /** The preemption bound reached for every pair of callers, if pairs were explored. */
  readonly pairBound: number | undefined;
  readonly randomSchedules: number;
  /** The number of schedules that were checked and are not serial. */
  readonly interleavings: number;
  /** Set if the reduced search is complete, but the exhaustive one isn't. */
  readonly memoryGap: MemoryGap | undefined;
}

export interface MemoryGap {
  /** The preemption bound that the exhaustive search reached for every pair of callers. */
  readonly bound: number;
  /** The estimated number of schedules of a complete search, if there was time to estimate it. */
  readonly estimate: number | undefined;
}

export class Explorer {
  /**
   * A warning, set if later schedules skipped a Redis command that the first one sent, for example because of an
   * in-memory cache.
   */
  skippedWork: string | undefined;
  readonly #runner: Runner;
  readonly #options = { reduces: true, hasStableValues: true };
  readonly #searches = new Map<string, ContextBoundedSearch>();

  constructor(runner: Runner) {
    this.#runner = runner;
  }

  /** Runs the search. Returns a failing run or, if no schedule fails, a summary of how much the search covered. */
  async search(): Promise<Run | Coverage> {
    try {
      return await this.#search();
    } catch (error) {
      if (!(error instanceof NotRepeatable) || !(await this.#stopCallingSetup())) throw error;
      return this.#search().catch((second: unknown) =>
        Promise.reject(second instanceof NotRepeatable ? error : second),
      );
    }
  }

  /**
   * In tidelock 0.1, `setup` ran once, so it may count or append. Tries to start every schedule from the Redis data of
   * one call instead: the first, or else the latest, whose variables the callers now see. Returns whether the callers
   * then behave as they did in the very first run.
   */
  async #stopCallingSetup(): Promise<boolean> {
    const runner = this.#runner;
    const { sandbox, scenario, first } = runner;
    // Only `setup` can reset databases and mocks.
    if (!scenario.hasSetup || first === undefined || sandbox.steps.hasTargets || !sandbox.databases.isEmpty)
      return false;
    const behavesAsAtFirst = async (detail: 'names' | 'values') => {
      const run = await this.#withRestarts(() => runner.run(runner.everyone, follow([]), 'log'));
      return run.problem === undefined && findDifference(first, run, detail) === undefined;
    };
    sandbox.quiescence.patience = 1;
    runner.setupData = runner.firstSetupData;
    if (await behavesAsAtFirst('values')) return true;
    sandbox.host.server.reset();
    await scenario.prepare();
    runner.setupData = sandbox.host.server.copyData();
    return behavesAsAtFirst('names');
  }

  #search(): Promise<Run | Coverage> {
    return this.#withRestarts(async () => {
      const result = (await this.#calibrate()) ?? (await this.#explore());
      return 'moves' in result ? this.#confirm(result) : result;
    });
  }

  /**
   * Replays one schedule. The serial executions for the default check run afterwards, so that a debugger stops in this
   * schedule first.
   */
  replay(code: ReplayCode): Promise<Run> {
    return this.#withRestarts(async () => {
      const run = await replay(this.#runner, code);
      const checked = await this.#check(run);
      if (checked.problem?.kind === 'not serializable')
        this.#compareRuns(run, await replay(this.#runner, code));
      return checked;
    });
  }

  async #withRestarts<Result>(work: () => Promise<Result>): Promise<Result> {
    for (let restarts = 0; restarts < MAX_RESTARTS; restarts++) {
      this.#searches.clear();
      try {
        return await work().catch((error: unknown) => this.#diagnose(error));
      } catch (error) {
        if (!(error instanceof Restart)) throw error;
      }
    }
    throw nondeterminismError('the callers kept using new clients or new methods');
  }

  /** Runs the first serial schedule twice, to find out early whether the test is deterministic. */
  async #calibrate(): Promise<Run | undefined> {
    const runner = this.#runner;
    const run = await runner.run(runner.everyone, follow([]), 'log');
    if (run.problem !== undefined) return run;
    const again = await this.#repeat(run);
    if (again.problem !== undefined) return again;
    this.skippedWork ??= findSkippedWork(runner.first as Run, again);
    // The very first run may differ from all others because it initialises things.
    if (run === runner.first && findDifference(run, again, 'values') !== undefined) throw new Restart();
    this.#compareRuns(run, again);
    return undefined;
  }

  #repeat({ scope, moves }: Run, detail: Detail = 'log'): Promise<Run> {
    return this.#runner.run(scope, follow(moves), detail);
  }

  /**
   * Compares two runs of the same schedule, and returns normally if they agree.
   * @throws Restart if they differ, after adjusting the search to tolerate the difference
   * @throws Error if the test is not deterministic
   */
  #compareRuns(first: Run, second: Run): void {
    const { sandbox, randomNames, unstableRows } = this.#runner;
    const difference = findDifference(first, second, 'names');
    if (difference !== undefined) {
      // A caller that seemed to be blocked may only have been slow, so retry with longer waits.
      if (sandbox.quiescence.patience >= MAX_PATIENCE) throw nondeterminismError(difference);
      sandbox.quiescence.patience *= 4;
      throw new Restart();
    }
    const outcomes = first.outcome && second.outcome && findOutcomeDifference(first.outcome, second.outcome);
    if (outcomes === undefined && findDifference(first, second, 'values') === undefined) return;
    const text = ({ log, outcome }: Run) => JSON.stringify([log, [...(outcome?.data ?? [])], outcome?.rows]);
    const hasLearned =
      randomNames.learn(text(first), text(second)) ||
      unstableRows.learn(first.outcome?.rows ?? [], second.outcome?.rows ?? []);
    if (outcomes !== undefined && !hasLearned) throw nondeterminismError(outcomes, { isOnlyValues: true });
    if (!this.#options.hasStableValues && outcomes === undefined) return;
    this.#options.hasStableValues = false;
    throw new Restart();
  }

  /**
   * Finds out why a schedule behaved differently from what earlier runs recorded in the state graph. Then adjusts the
   * search and restarts it, or throws if the test is not deterministic.
   */
  async #diagnose(error: unknown): Promise<never> {
    if (!(error instanceof Divergence)) throw error;
    this.#compareRuns(await this.#repeat(error.run), await this.#repeat(error.run));
    const { quiescence } = this.#runner.sandbox;
    // Two reruns of the schedule agreed, so the test is deterministic. That leaves two causes for the divergence: a
    // slow caller was once mistaken for a blocked one, or the callers share state that is missing from their steps'
    // footprints (the recorded reads and writes).
    if (quiescence.hasGuessed && quiescence.patience === 1) quiescence.patience *= 4;
    else if (this.#options.reduces) {
      this.#options.reduces = false;
      this.#runner.sharesMemory = true;
    } else throw nondeterminismError('the callers behaved differently from before');
    throw new Restart();
  }

  #searchOf(scope: Scope): ContextBoundedSearch {
    const name = JSON.stringify(scope);
    const search = this.#searches.get(name) ?? new ContextBoundedSearch(this.#runner, scope, this.#options);
    this.#searches.set(name, search);
    return search;
  }

  async #explore(): Promise<Run | Coverage> {
    const runner = this.#runner;
    const { everyone } = runner;
    const hasPairs = everyone.callers.length > MAX_CALLERS_WITHOUT_PAIRS;
    const pairs = hasPairs ? this.#searchPairs(everyone) : [];
    for (let bound = 1; bound <= MAX_PAIR_PREEMPTIONS; bound++)
      for (const pair of pairs) {
        const failure = runner.budget.isSpent(PAIR_SHARE) ? undefined : await pair.explore(bound, PAIR_SHARE);
        if (failure !== undefined) return failure;
      }
    const search = this.#searchOf(runner.everyone);
    const serialFailure = await search.explore(0, SEARCH_SHARE);
    if (serialFailure !== undefined) return serialFailure;
    if (search.bound >= 0) this.#rejectConstantErrors(search.serial);
    const failure =
      (await search.explore(MAX_PAIR_PREEMPTIONS, PAIR_SHARE)) ??
      (await this.#exploreMemoryInPairs(1, SEARCH_SHARE)) ??
      (await search.explore(UNLIMITED, SEARCH_SHARE));
    if (failure !== undefined) return failure;
    const memoryGap =
      search.bound === UNLIMITED && runner.sharesMemory ? await this.#exploreMemory() : undefined;
    if (memoryGap !== undefined && 'moves' in memoryGap) return memoryGap;
    const randomSchedules = await this.#sample(search);
    if (typeof randomSchedules !== 'number') return randomSchedules;
    return {
      bound: search.bound,
      pairBound: pairs.length === 0 ? undefined : Math.min(...pairs.map(({ bound }) => bound)),
      randomSchedules,
      memoryGap,
      interleavings: [search, ...pairs].reduce(
        (sum, { interleavings }) => sum + interleavings,
        randomSchedules,
      ),
    };
  }

  async #exploreMemoryInPairs(
    bound: number,
    budgetShare: number,
    maxRuns = UNLIMITED,
  ): Promise<Run | undefined> {
    const { everyone, sharesMemory, budget } = this.#runner;
    const pairs = sharesMemory ? this.#searchPairs({ ...everyone, memory: 'shared' }) : [];
    for (const pair of pairs) {
      if (budget.isSpent(budgetShare)) return undefined;
      const failure = await pair.explore(bound, budgetShare, maxRuns / pairs.length);
      if (failure !== undefined) return failure;
    }
    return undefined;
  }

  /** Runs the exhaustive search, unless it clearly can't finish. Returns undefined if it has covered everything. */
  async #exploreMemory(): Promise<Run | MemoryGap | undefined> {
    const { everyone, budget } = this.#runner;
    const scope: Scope = { ...everyone, memory: 'shared' };
    const search = this.#searchOf(scope);
    const early = await this.#exploreMemoryInPairs(MAX_PAIR_PREEMPTIONS, 1, MAX_MEMORY_RUNS);
    if (early !== undefined || search.bound === UNLIMITED) return early;
    const probed = budget.isSpent() ? undefined : await this.#estimate(scope);
    if (typeof probed === 'object') return probed;
    let estimate = probed;
    while (estimate !== undefined && estimate <= budget.remaining * ESTIMATE_TOLERANCE && !budget.isSpent()) {
      const queued = search.queued;
      const failure = await search.explore(search.bound + 1, 1);
      if (failure !== undefined || search.bound === UNLIMITED) return failure;
      // Probes can miss the largest subtrees. But the numbers of schedules for each bound form a bell curve, so while
      // they still grow, most schedules lie ahead.
      const growth = search.bound < MAX_PAIR_PREEMPTIONS ? 0 : search.queued / queued;
      estimate = search.queued * (1 + growth ** 2);
    }
    if (estimate !== undefined) estimate = Math.max(probed ?? 0, budget.used + estimate);
    return { bound: Math.min(...this.#searchPairs(scope).map(({ bound }) => bound)), estimate };
  }

  /** Returns the estimated number of schedules, or a random schedule that fails. */
  async #estimate(scope: Scope): Promise<Run | number> {
    const runner = this.#runner;
    const estimates: number[] = [];
    do {
      const probe = createProbe(estimates.length + 1);
      const run = await this.#check(await runner.run(scope, probe));
      if (run.problem !== undefined) return this.#simplify(run);
      estimates.push(probe.estimate);
    } while (estimates.length < PROBES && !runner.budget.isSpent());
    // The search starts identical callers in only one of their orders.
    const { twins } = runner.scenario;
    const orders = twins.reduce(
      (product, twin, at) => product * twins.slice(0, at + 1).filter((each) => each === twin).length,
      1,
    );
    return estimates.reduce((sum, each) => sum + each) / estimates.length / orders;
  }

  /**
   * Returns a search for each pair of callers. Callers that run the same function are interchangeable, so there is only
   * one pair for each combination of functions. If the user has given an invariant, the remaining callers run after the
   * pair, because the invariant may depend on all callers.
   */
  #searchPairs(everyone: Scope): readonly ContextBoundedSearch[] {
    const { scenario, usesDefaultCheck } = this.#runner;
    const { callers } = everyone;
    if (callers.length <= 2) return [this.#searchOf(everyone)];
    const pairs = new Map<string, Scope>();
    for (const second of callers)
      for (const first of callers.slice(0, second)) {
        const name = [scenario.twins[first], scenario.twins[second]].sort().join();
        if (!pairs.has(name))
          pairs.set(name, { ...everyone, callers: [first, second], othersFollow: !usesDefaultCheck });
      }
    return [...pairs.values()].map((scope) => this.#searchOf(scope));
  }

  /** Throws if a caller always fails, which more likely means a broken test than correct code. */
  #rejectConstantErrors(serial: SerialOutcomes): void {
    const { first, contention } = this.#runner;
    for (const [caller, ending] of first?.endings.entries() ?? []) {
      const failsEarly = contention.isEmpty && ending?.kind === 'threw';
      if (ending === undefined || !(failsEarly || serial.alwaysFails(caller))) continue;
      const when = failsEarly
        ? 'before anything has reached Redis or a database'
        : 'in every serial execution, so there is nothing to compare';
      const name = `Caller ${callerLetter(caller)}`;
      if (ending.kind === 'returned') throw new Error(`${name} fails ${when}: it ${describeEnding(ending)}`);
      throw new Error(`${name} throws ${when}: ${describeThrown(ending.error)}`, { cause: ending.error });
    }
  }

  /** Runs random schedules. Returns how many have passed, or the first that fails. */
  async #sample({ bound }: ContextBoundedSearch): Promise<Run | number> {
    const runner = this.#runner;
    // The default check needs the outcomes of all serial executions.
    if (bound === UNLIMITED || (runner.usesDefaultCheck && bound < 0)) return 0;
    const strategy = randomStrategy();
    let count = 0;
    for (; !runner.budget.isSpent(); count++) {
      const run = await this.#check(await runner.run(runner.everyone, strategy));
      if (run.problem !== undefined) return this.#simplify(run);
    }
    return count;
  }

  /** Shrinks a random schedule that fails. */
  #simplify(run: Run): Promise<Run> {
    const time = new Budget(MAX_SHRINK_SECONDS, UNLIMITED);
    return removeSwitches(run, this.#attempt, () => time.isSpent());
  }

  /** Applies the default check to a run. */
  async #check(run: Run): Promise<Run> {
    if (run.outcome === undefined) return run;
    const search = this.#searchOf(run.scope);
    return (await search.explore(0, UNLIMITED)) ?? search.check(run);
  }

  readonly #attempt = async (scope: Scope, plan: readonly Move[]): Promise<Run> =>
    this.#check(await this.#runner.run(scope, follow(plan)));

  /** Shrinks a failure and reruns it with call stacks. A failure that can't be reproduced is not reported as a race. */
  async #confirm(failure: Run): Promise<Run> {
    const runner = this.#runner;
    const { problem } = failure;
    const first = runner.first as Run;
    if (problem?.kind === 'invariant' && first.problem === undefined) {
      const again = await runner.run(runner.everyone, follow([]));
      if (again.problem?.kind === 'invariant') throw leakError(again.problem.error);
    }
    const shrunk =
      problem?.kind === 'stuck' || problem?.kind === 'deadlock'
        ? failure
        : await dropCallers(failure, runner.everyone, this.#attempt);
    const traced = await this.#repeat(shrunk, 'report');
    const isRepeated =
      traced.outcome && shrunk.outcome && findOutcomeDifference(traced.outcome, shrunk.outcome) === undefined;
    // The rerun had a different outcome, so the mismatch with the serial outcomes may come from a random value rather
    // than a race.
    if (problem?.kind === 'not serializable' && !isRepeated) throw new Divergence(shrunk);
    const checked = await this.#check(traced);
    if (checked.problem?.kind !== problem?.kind) throw new Divergence(shrunk);
    return checked;
  }
}
