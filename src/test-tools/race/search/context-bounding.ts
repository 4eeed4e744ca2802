/**
 * Explores interleavings by iterative context bounding (Musuvathi and Qadeer, 2007): first all schedules with no
 * preemption, then those with one, and so on. So the first failure has the fewest preemptions. A fault counts as one
 * preemption, and so does latency, a late reply or any other change in the order of one caller's concurrent operations.
 *
 * Schedules that never interrupt a caller are the serial ones, and their outcomes define what the default check
 * accepts.
 *
 * Every schedule is a real run, so the search keeps a graph of the states it has seen and runs only to discover a new
 * edge. Three reductions avoid most runs. The first two rely on footprints, and are off if memory is shared:
 * - Two independent steps lead to the same state in either order, so once one order has run, the other's last edge is
 *   inferred.
 * - A caller is not preempted around steps that no other caller conflicts with.
 * - Callers that are the same function start in order, except in serial schedules.
 */
import { SerialOutcomes } from '../check/serial-outcomes.ts';
import type { Run, Runner, RunScope, Strategy } from '../run/runner.ts';
import { StateKey } from '../run/state-key.ts';
import type { Footprint } from '../runtime/actor.ts';
import { createInterner } from '../runtime/interner.ts';
import type { Execution } from '../schedule/execution.ts';
import {
  callerOfMove,
  delaysReply,
  isFault,
  isLatency,
  isPlainStep,
  type Move,
  moveId,
  type Poll,
  pickDefaultMove,
} from '../schedule/move.ts';
import { writesTo } from '../schedule/polling.ts';
import { DefaultCheck } from './default-check.ts';
import { breaksSerialExecution, findLastCaller, preemptionCost, type SchedulingPoint } from './preemption.ts';

/** With more callers than this, even the serial schedules skip permutations of identical callers. */
const MAX_PERMUTED_CALLERS = 4;
const UNLIMITED = Number.POSITIVE_INFINITY;

interface State extends SchedulingPoint {
  readonly edges: Map<string, Edge>;
  readonly incoming: Edge[];
  readonly hasSeveralActiveJobs: boolean;
  /**
   * The search contexts (last caller, and `isSymmetricDuplicate`) for which this state's moves have already been queued. A state
   * can be expanded more than once, because a move's cost depends on which caller ran last.
   */
  readonly expandedContexts: Set<string>;
}

interface Edge {
  readonly from: State;
  readonly move: Move;
  readonly to: State;
  readonly footprint: Footprint;
  /**
   * A description of the caller's next action after this move. If swapping two steps changes this description, the
   * callers share state that is missing from the footprint (the record of what a step reads and writes).
   */
  readonly nextActionDescription: string;
}

/** A schedule prefix that ends with `move`. */
interface Branch {
  readonly parent: Branch | undefined;
  readonly from: State;
  readonly move: Move;
  /** The caller that ran most recently in this schedule prefix, counting `move` itself. */
  readonly lastCaller: number | undefined;
  readonly preemptionCount: number;
  /** Whether the branch starts identical callers out of order, and so mirrors another branch. */
  readonly isSymmetricDuplicate: boolean;
  readonly hasLatency: boolean;
}

export interface SearchOptions {
  /** Whether steps with independent footprints may be assumed to commute. */
  readonly usesPartialOrderReduction: boolean;
  /** Whether arguments and results are the same whenever a schedule is repeated. */
  readonly hasStableValues: boolean;
  /** If set, only serial schedules are explored, and their outcomes are added to these. */
  readonly serialOutcomesToExtend?: SerialOutcomes;
}

/** Thrown when replaying a schedule prefix leads to a different state than it did before. */
export class DivergenceError extends Error {
  readonly run: Run;

  constructor(run: Run) {
    super();
    this.run = run;
  }
}

export class ContextBoundedSearch {
  readonly serialOutcomes: SerialOutcomes;
  readonly defaultCheck: DefaultCheck;
  /** Whether a schedule that isn't serial has run. */
  hasInterleaved = false;
  readonly #runner: Runner;
  readonly #scope: RunScope;
  readonly #options: SearchOptions;
  readonly #permutesIdenticalCallers: boolean;
  readonly #intern = createInterner();
  readonly #states = new Map<string, State>();
  /** The branches to explore, by their number of preemptions. */
  readonly #branchesByPreemptions: Branch[][] = [];
  /** The number of branches that have been explored, by their number of preemptions. */
  readonly #exploredCountByPreemptions: number[] = [];
  /** Branches that are redundant unless a later schedule reveals a conflict. */
  readonly #deferredBranches: Branch[] = [];
  /** Whether a caller has had several operations that could run. */
  #hasSeenConcurrentOperations = false;
  /** Serial runs in which calls overlapped a timer, or jobs each other. They are checked once all other serial outcomes are known. */
  readonly #overlappingRuns: Run[] = [];

  constructor(runner: Runner, scope: RunScope, options: SearchOptions) {
    this.#runner = runner;
    this.#scope = scope;
    const usesPartialOrderReduction = options.usesPartialOrderReduction && scope.memoryModel !== 'shared';
    this.#options = { ...options, usesPartialOrderReduction };
    // Identical callers have different random seeds. If they use random numbers, the default check can't treat their
    // results as interchangeable, so the serial schedules must run them in every order.
    this.#permutesIdenticalCallers =
      scope.callers.length <= MAX_PERMUTED_CALLERS ||
      (runner.usesDefaultCheck && runner.sandbox.runtime.hasUsedRandom);
    const groupOf = (caller: number) =>
      this.#permutesIdenticalCallers ? caller : runner.scenario.firstIdenticalCallerIndexes[caller];
    const groups = [...new Set(scope.callers.map(groupOf))];
    this.serialOutcomes =
      options.serialOutcomesToExtend ??
      new SerialOutcomes(
        groups.map((group) => scope.callers.filter((caller) => groupOf(caller) === group)),
        runner.scenario.isCacheKey,
      );
    this.defaultCheck = new DefaultCheck(runner, scope, {
      serialOutcomes: this.serialOutcomes,
      createSerialSearch: () => this.#createSerialSearch(),
      mayLackSerialOutcomes: () =>
        this.#hasSeenConcurrentOperations ||
        (usesPartialOrderReduction && runner.sharesMemory && scope.callers.length > 2),
    });
  }

  /** The preemption bound reached so far: -1 if the serial schedules aren't finished, and Infinity if all are. */
  get preemptionBound(): number {
    if (this.#states.size === 0) return -1;
    const next = this.#branchesByPreemptions.findIndex((queue) => queue?.length > 0);
    return next < 0 ? UNLIMITED : next - 1;
  }

  /**
   * Estimates the number of schedules that are left. The numbers for each bound form a bell curve, so while they still
   * grow, most schedules lie ahead.
   */
  get estimatedRemainingSchedules(): number {
    const queued = this.#branchesByPreemptions.reduce((sum, { length }) => sum + length, 0);
    return (
      queued * (1 + (queued / Math.max(1, this.#exploredCountByPreemptions[this.preemptionBound] ?? 0)) ** 2)
    );
  }

  /**
   * Continues the search until all schedules with up to `maxPreemptions` preemptions are explored, or until the
   * fraction `budgetShare` of the budget is spent, or `maxRuns` schedules have run. Returns the first run that fails.
   * @throws DivergenceError
   */
  async explore(maxPreemptions: number, budgetShare: number, maxRuns = UNLIMITED): Promise<Run | undefined> {
    const { budget } = this.#runner;
    const maxUsed = budget.scheduleCount + maxRuns;
    if (this.#states.size === 0) {
      const run = await this.#runBranch(undefined);
      if (run.problem !== undefined) return run;
      this.#expand(this.#states.values().next().value as State, undefined);
    }
    while (this.preemptionBound < maxPreemptions) {
      const queue = this.#branchesByPreemptions[this.preemptionBound + 1]!;
      const branch = queue[0]!;
      if (this.#isRedundant(branch)) this.#deferredBranches.push(branch);
      else {
        if (this.#findEdge(branch) === undefined) {
          if (budget.isExhausted(budgetShare) || budget.scheduleCount >= maxUsed) return undefined;
          const run = await this.#runBranch(branch);
          if (run.problem !== undefined) return run;
        }
        this.#expand((branch.from.edges.get(moveId(branch.move)) as Edge).to, branch);
      }
      queue.shift();
      this.#exploredCountByPreemptions[branch.preemptionCount] =
        (this.#exploredCountByPreemptions[branch.preemptionCount] ?? 0) + 1;
      if (queue.length === 0) this.#requeueDeferredBranches();
    }
    for (const run of this.#overlappingRuns.splice(0)) {
      const checked = await this.defaultCheck.check(run);
      if (checked.problem !== undefined) return checked;
    }
    return undefined;
  }

  #createSerialSearch(): ContextBoundedSearch {
    const { memoryModel } = this.#scope;
    return new ContextBoundedSearch(
      this.#runner,
      { ...this.#scope, memoryModel: memoryModel === 'ignored' ? 'separate' : memoryModel },
      {
        ...this.#options,
        usesPartialOrderReduction: this.#options.usesPartialOrderReduction && !this.#runner.sharesMemory,
        serialOutcomesToExtend: this.serialOutcomes,
      },
    );
  }

  #expand(state: State, parent: Branch | undefined): void {
    const { lastCaller, preemptionCount = 0, isSymmetricDuplicate = false } = parent ?? {};
    const context = `${lastCaller} ${isSymmetricDuplicate}`;
    if (state.expandedContexts.has(context)) return;
    state.expandedContexts.add(context);
    const isSerialOnly = this.#options.serialOutcomesToExtend !== undefined;
    for (const move of state.moves) {
      if (isSerialOnly && (state.hasSeveralActiveJobs || breaksSerialExecution(state, move, lastCaller)))
        continue;
      const branch = {
        parent,
        from: state,
        move,
        lastCaller: findLastCaller(state, move, lastCaller),
        preemptionCount: preemptionCount + preemptionCost(state, move, lastCaller),
        hasLatency: parent?.hasLatency === true || isLatency(move),
        isSymmetricDuplicate: isSymmetricDuplicate || this.#startsOutOfOrder(state, move),
      };
      const needsMirror = this.#permutesIdenticalCallers && (branch.preemptionCount === 0 || isSerialOnly);
      if (branch.isSymmetricDuplicate && !needsMirror) continue;
      // Latency comes last, because a race that needs no slow command is easier to understand.
      const queue = (this.#branchesByPreemptions[branch.preemptionCount] ??= []);
      const at = branch.hasLatency ? queue.length : queue.findLastIndex((each) => !each.hasLatency) + 1;
      queue.splice(at, 0, branch);
    }
  }

  #startsOutOfOrder({ moves }: State, move: Move): boolean {
    if (move.kind !== 'start') return false;
    const { scenario, sandbox } = this.#runner;
    const isInterchangeable = (other: number) =>
      scenario.firstIdenticalCallerIndexes[other] === scenario.firstIdenticalCallerIndexes[move.caller] &&
      (this.#scope.callers.length > MAX_PERMUTED_CALLERS ||
        sandbox.timerPolicy.haveSameWakeUps(other, move.caller));
    return moves.some(
      (each) => each.kind === 'start' && each.caller < move.caller && isInterchangeable(each.caller),
    );
  }

  /**
   * Whether the search can skip this branch. It can if the branch preempts a caller at a point that doesn't matter:
   * either that caller's next step conflicts with no other caller, or none of its steps so far has conflicted.
   */
  #isRedundant({ from, move, parent, lastCaller }: Branch): boolean {
    const preempted = parent?.lastCaller;
    // If the user passed an `always` invariant, no branch can be skipped, because the invariant may read keys that only
    // one caller uses.
    if (!this.#options.usesPartialOrderReduction || this.#runner.scenario.always !== undefined) return false;
    if (move.kind === 'wait' && move.polls?.every((poll) => this.#canWakeLater(poll, from))) return true;
    if (preempted === undefined || (preempted === lastCaller && !isLatency(move)) || isFault(move))
      return false;
    const isPrivate = (state: State, step: Move) => {
      const edge = state.edges.get(moveId(step));
      return edge !== undefined && this.#runner.contention.isUncontended(preempted, edge.footprint);
    };
    const own = from.moves.filter((each) => callerOfMove(each) === preempted && !isFault(each));
    if (own.length !== 1) return false;
    if (isPrivate(from, own[0]!)) return true;
    if (isLatency(move)) return false;
    for (let at = parent; at !== undefined && callerOfMove(at.move) === preempted; at = at.parent) {
      if (!isPrivate(at.from, at.move) || isFault(at.move)) return false;
      if (at.move.kind === 'start') return true;
    }
    return false;
  }

  /**
   * Whether waking a poller in this state shows nothing that waking it later wouldn't. A round of several steps must
   * still begin right before each write to its data, because that write may come in the middle of it.
   */
  #canWakeLater(poll: Poll, state: State): boolean {
    const round = this.#runner.sandbox.timerPolicy.findIdleRound(poll);
    if (round === undefined) return false;
    const leavesDataAlone = ({ moves, edges }: State): boolean =>
      moves.every((move) => {
        if (isLatency(move)) return true;
        const edge = edges.get(moveId(move));
        if (edge === undefined || edge.footprint.conflictsWithAll) return false;
        // A caller that has just started takes its first step before anybody can wake.
        if (move.kind === 'start') return leavesDataAlone(edge.to);
        return !round.resources.some((name) => writesTo(edge.footprint, name));
      });
    return round.stepCount === 1 || leavesDataAlone(state);
  }

  #requeueDeferredBranches(): void {
    for (const branch of this.#deferredBranches.splice(0))
      if (this.#isRedundant(branch)) this.#deferredBranches.push(branch);
      else (this.#branchesByPreemptions[branch.preemptionCount] ??= []).push(branch);
  }

  /**
   * Returns the state-graph edge for a branch's last move, if it has been run before or can be inferred from two steps
   * that commute.
   */
  #findEdge({ from, move }: Branch): Edge | undefined {
    const id = moveId(move);
    const known = from.edges.get(id);
    if (known !== undefined || !this.#options.usesPartialOrderReduction || !isPlainStep(move)) return known;
    for (const first of from.incoming) {
      if (!isPlainStep(first.move) || callerOfMove(first.move) === callerOfMove(move)) continue;
      const swapped = first.from.edges.get(id);
      const closing = swapped?.to.edges.get(moveId(first.move));
      if (swapped === undefined || closing?.nextActionDescription !== first.nextActionDescription) continue;
      if ([first, closing].every(({ footprint }) => swapped.footprint.commutesWith(footprint)))
        return linkEdge({ ...swapped, from, to: closing.to });
    }
    return undefined;
  }

  /** Runs a branch, continues until all callers finish, and adds the states and edges that it visits to the graph. */
  async #runBranch(branch: Branch | undefined): Promise<Run> {
    const prefix: Branch[] = [];
    for (let at = branch; at !== undefined; at = at.parent) prefix.push(at);
    const walk = this.#createPrefixStrategy(prefix.reverse());
    const run = await this.#runner.run(this.#scope, walk);
    if (run.problem !== undefined) return run;
    if (walk.hasDiverged) throw new DivergenceError(run);
    for (const outcome of run.outcomesByMoveCount.values()) this.serialOutcomes.add(outcome);
    if (!walk.isSerial) this.hasInterleaved = true;
    else if (run.outcome !== undefined) this.serialOutcomes.add(run.outcome);
    const overlaps = run.outcome?.startedDuringPendingTimer || run.outcome?.hasOverlappingJobs;
    if (walk.isSerial && overlaps && !this.#options.serialOutcomesToExtend) this.#overlappingRuns.push(run);
    return walk.isSerial || this.#options.serialOutcomesToExtend ? run : this.defaultCheck.check(run);
  }

  #createPrefixStrategy(prefix: readonly Branch[]): Strategy & { hasDiverged: boolean; isSerial: boolean } {
    let key: StateKey | undefined;
    let arrival: Omit<Edge, 'to'> | undefined;
    let state: State;
    let last: number | undefined;
    let isBetweenCalls = false;
    const walk = {
      hasDiverged: false,
      isSerial: true,
      choose: (moves: readonly Move[], execution: Execution) => {
        key ??= new StateKey(this.#intern, execution, this.#options.hasStableValues);
        const name = this.#options.usesPartialOrderReduction
          ? key.value
          : `${key.value} ${this.#intern(execution.moves.map(moveId).join())}`;
        const { size } = this.#states;
        state = this.#visitState(`${name} ${moves.map(moveId)}`, moves, execution);
        isBetweenCalls =
          this.#states.size > size && state.runningCallers.length === 0 && !execution.hasTrailingTimer;
        if (arrival !== undefined && !arrival.from.edges.has(moveId(arrival.move)))
          linkEdge({ ...arrival, to: state });
        const planned = prefix[execution.moves.length];
        walk.hasDiverged ||= planned !== undefined && planned.from !== state;
        if (planned !== undefined && !walk.hasDiverged) return planned.move;
        const fresh = moves.filter(
          (move) => !state.edges.has(moveId(move)) && preemptionCost(state, move, last) === 0,
        );
        return pickDefaultMove(fresh, last) ?? pickDefaultMove(moves, last);
      },
      // Between two calls of a serial schedule, record the outcome for the subset of callers that have run so far.
      wantsOutcome: () => isBetweenCalls && walk.isSerial && this.#runner.usesDefaultCheck,
      observe: (move: Move, footprint: Footprint) => {
        walk.isSerial &&= !breaksSerialExecution(state, move, last);
        last = findLastCaller(state, move, last);
        const nextActionDescription = (key as StateKey).advance(move, footprint);
        arrival = { from: state, move, footprint, nextActionDescription };
      },
    };
    return walk;
  }

  #visitState(name: string, moves: readonly Move[], execution: Execution): State {
    const known = this.#states.get(name);
    if (known !== undefined) return known;
    const runningCallers = execution.runningActors.map(({ index }) => index);
    const previous = execution.moves.at(-1);
    const state = {
      moves,
      runningCallers,
      isAfterLateStep: previous !== undefined && (delaysReply(previous) || isLatency(previous)),
      edges: new Map(),
      incoming: [],
      hasSeveralActiveJobs: execution.hasSeveralActiveJobs,
      expandedContexts: new Set<string>(),
    };
    this.#states.set(name, state);
    this.#hasSeenConcurrentOperations ||= moves.some(
      (move) => move.kind === 'step' && move.operationIndex > 0,
    );
    return state;
  }
}

function linkEdge(edge: Edge): Edge {
  edge.from.edges.set(moveId(edge.move), edge);
  edge.to.incoming.push(edge);
  return edge;
}
