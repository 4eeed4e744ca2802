/**
 * Explores interleavings by iterative context bounding (Musuvathi and Qadeer, 2007): first all schedules with no
 * preemption, then those with one, and so on. So the first failure has the fewest preemptions. A fault counts as one
 * preemption.
 *
 * Schedules with no preemption are the serial ones, and their outcomes define what the default check accepts.
 *
 * Every schedule is a real run, so the search keeps a graph of the states it has seen and runs only to discover a new
 * edge. Three reductions avoid most runs:
 * - Two independent steps lead to the same state in either order, so once one order has run, the other's last edge is
 *   inferred.
 * - A caller is not preempted around steps that no other caller conflicts with.
 * - Callers that are the same function start in order, except in serial schedules.
 */
import { SerialOutcomes } from '../check/serial-outcomes.ts';
import type { Footprint } from '../runtime/actor.ts';
import type { Execution } from '../schedule/execution.ts';
import { defaultMove, isFault, type Move, moveId, runner } from '../schedule/move.ts';
import { lastRunner, type Run, type Runner, type Scope, type Strategy } from './runner.ts';
import { HistoryTable, StateKey } from './state-key.ts';

/** With more callers than this, even the serial schedules skip permutations of identical callers. */
const MAX_PERMUTED_CALLERS = 4;

interface State {
  readonly moves: readonly Move[];
  readonly running: readonly number[];
  readonly isPinned: boolean;
  readonly edges: Map<string, Edge>;
  readonly incoming: Edge[];
  /**
   * The search contexts (last caller, and `isMirror`) for which this state's moves have already been queued. A state
   * can be expanded more than once, because a move's cost depends on which caller ran last.
   */
  readonly expanded: Set<string>;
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
  readonly reaction: string;
}

/** A schedule prefix that ends with `move`. */
interface Branch {
  readonly parent: Branch | undefined;
  readonly from: State;
  readonly move: Move;
  /** The caller that ran most recently in this schedule prefix, counting `move` itself. */
  readonly last: number | undefined;
  readonly preemptions: number;
  /** Whether the branch starts identical callers out of order, and so mirrors another branch. */
  readonly isMirror: boolean;
}

export interface SearchOptions {
  /** Whether steps with independent footprints may be assumed to commute. */
  readonly reduces: boolean;
  /** Whether arguments and results are the same whenever a schedule is repeated. */
  readonly hasStableValues: boolean;
}

/** Thrown when replaying a schedule prefix leads to a different state than it did before. */
export class Divergence extends Error {
  readonly run: Run;

  constructor(run: Run) {
    super();
    this.run = run;
  }
}

export class ContextBoundedSearch {
  readonly serial: SerialOutcomes;
  /** The number of branches that reductions have skipped. */
  skipped = 0;
  /** The number of schedules with a preemption that have run. */
  interleavings = 0;
  readonly #runner: Runner;
  readonly #scope: Scope;
  readonly #options: SearchOptions;
  readonly #permutesTwins: boolean;
  readonly #histories = new HistoryTable();
  readonly #states = new Map<string, State>();
  /** The branches to explore, by their number of preemptions. */
  readonly #queues: Branch[][] = [];
  /** Branches that are redundant unless a later schedule reveals a conflict. */
  #deferred: Branch[] = [];

  constructor(runner: Runner, scope: Scope, options: SearchOptions) {
    this.#runner = runner;
    this.#scope = scope;
    this.#options = options;
    // Identical callers have different random seeds. If they use random numbers, the default check can't treat their
    // results as interchangeable, so the serial schedules must run them in every order.
    this.#permutesTwins =
      scope.callers.length <= MAX_PERMUTED_CALLERS ||
      (runner.usesDefaultCheck && runner.sandbox.stage.hasDrawnRandom);
    const groupOf = (caller: number) => (this.#permutesTwins ? caller : runner.scenario.twins[caller]);
    const groups = [...new Set(scope.callers.map(groupOf))];
    this.serial = new SerialOutcomes(
      groups.map((group) => scope.callers.filter((caller) => groupOf(caller) === group)),
    );
  }

  /**
   * The preemption bound reached so far: -1 if the serial schedules aren't finished, and Infinity if all schedules are.
   */
  get bound(): number {
    if (this.#states.size === 0) return -1;
    const next = this.#queues.findIndex((queue) => queue?.length > 0);
    return next < 0 ? Number.POSITIVE_INFINITY : next - 1;
  }

  /**
   * Continues the search until all schedules with up to `maxPreemptions` preemptions are explored, or until the
   * fraction `budgetShare` of the budget is spent. Returns the first run that fails.
   * @throws Divergence
   */
  async explore(maxPreemptions: number, budgetShare: number): Promise<Run | undefined> {
    if (this.#states.size === 0) {
      const run = await this.#run(undefined);
      if (run.problem !== undefined) return run;
      this.#expand(this.#states.values().next().value as State, undefined);
    }
    while (this.bound < maxPreemptions) {
      const queue = this.#queues[this.bound + 1] as Branch[];
      const branch = queue[0] as Branch;
      if (this.#isRedundant(branch)) this.#deferred.push(branch);
      else {
        if (this.#findEdge(branch) === undefined) {
          if (this.#runner.budget.isSpent(budgetShare)) return undefined;
          const run = await this.#run(branch);
          if (run.problem !== undefined) return run;
        }
        this.#expand((branch.from.edges.get(moveId(branch.move)) as Edge).to, branch);
      }
      queue.shift();
      if (queue.length === 0) this.#reviveDeferred();
    }
    return undefined;
  }

  #expand(state: State, parent: Branch | undefined): void {
    const { last, preemptions = 0, isMirror = false } = parent ?? {};
    const context = `${last} ${isMirror}`;
    if (state.expanded.has(context)) return;
    state.expanded.add(context);
    for (const move of state.moves) {
      const branch = {
        parent,
        from: state,
        move,
        last: runner(move) ?? last,
        preemptions: preemptions + cost(state, move, last),
        isMirror: isMirror || this.#startsOutOfOrder(state, move),
      };
      if (branch.isMirror && (branch.preemptions > 0 || !this.#permutesTwins)) continue;
      (this.#queues[branch.preemptions] ??= []).push(branch);
    }
  }

  #startsOutOfOrder({ moves }: State, move: Move): boolean {
    if (move.kind !== 'start') return false;
    const { twins } = this.#runner.scenario;
    return moves.some(
      (each) =>
        each.kind === 'start' && each.caller < move.caller && twins[each.caller] === twins[move.caller],
    );
  }

  /**
   * Whether the search can skip this branch. It can if the branch preempts a caller at a point that doesn't matter:
   * either that caller's next step conflicts with no other caller, or none of its steps so far has conflicted.
   */
  #isRedundant({ from, move, parent, last }: Branch): boolean {
    const preempted = parent?.last;
    // If the user passed an `always` invariant, no branch can be skipped, because the invariant may read keys that only
    // one caller uses.
    if (!this.#options.reduces || this.#runner.scenario.always !== undefined) return false;
    if (preempted === undefined || preempted === last || isFault(move)) return false;
    const isPrivate = (state: State, step: Move) => {
      const edge = state.edges.get(moveId(step));
      return edge !== undefined && this.#runner.contention.isPrivate(preempted, edge.footprint);
    };
    const own = from.moves.filter((each) => runner(each) === preempted && !isFault(each));
    if (own.length !== 1) return false;
    if (isPrivate(from, own[0] as Move)) return true;
    for (let at = parent; at !== undefined && runner(at.move) === preempted; at = at.parent) {
      if (!isPrivate(at.from, at.move) || isFault(at.move)) return false;
      if (at.move.kind === 'start') return true;
    }
    return false;
  }

  #reviveDeferred(): void {
    const deferred = this.#deferred;
    this.#deferred = [];
    for (const branch of deferred)
      (this.#isRedundant(branch) ? this.#deferred : (this.#queues[branch.preemptions] ??= [])).push(branch);
    this.skipped = Math.max(this.skipped, this.#deferred.length);
  }

  /**
   * Returns the state-graph edge for a branch's last move, if it has been run before or can be inferred from two steps
   * that commute.
   */
  #findEdge({ from, move }: Branch): Edge | undefined {
    const id = moveId(move);
    const known = from.edges.get(id);
    if (known !== undefined || !this.#options.reduces || move.kind !== 'step' || isFault(move)) return known;
    for (const first of from.incoming) {
      if (first.move.kind !== 'step' || first.move.caller === move.caller || isFault(first.move)) continue;
      const swapped = first.from.edges.get(id);
      const closing = swapped?.to.edges.get(moveId(first.move));
      if (swapped === undefined || closing?.reaction !== first.reaction) continue;
      if (
        !swapped.footprint.commutesWith(first.footprint) ||
        !swapped.footprint.commutesWith(closing.footprint)
      )
        continue;
      // Don't infer the edge if a caller is in the middle of a pipeline afterwards. With the two steps swapped, a
      // different caller would be in that position, so the resulting states aren't equal.
      if (closing.to.isPinned) continue;
      this.skipped++;
      return connect({ ...swapped, from, to: closing.to });
    }
    return undefined;
  }

  /** Runs a branch, continues until all callers finish, and adds the states and edges that it visits to the graph. */
  async #run(branch: Branch | undefined): Promise<Run> {
    const prefix: Branch[] = [];
    for (let at = branch; at !== undefined; at = at.parent) prefix.push(at);
    const isSerial = (branch?.preemptions ?? 0) === 0;
    const walk = this.#walk(prefix.reverse(), isSerial);
    const run = await this.#runner.run(this.#scope, walk);
    if (run.problem !== undefined) return run;
    if (walk.hasDiverged) throw new Divergence(run);
    if (!isSerial) this.interleavings++;
    const { outcome } = run;
    if (outcome === undefined) return run;
    if (isSerial) this.serial.add(outcome);
    if (isSerial || this.serial.explains(outcome)) return run;
    return { ...run, problem: { kind: 'not serializable', outcome, serial: this.serial } };
  }

  #walk(prefix: readonly Branch[], isSerial: boolean): Strategy & { hasDiverged: boolean } {
    let key: StateKey | undefined;
    let arrival: Omit<Edge, 'to'> | undefined;
    let state: State;
    const walk = {
      hasDiverged: false,
      choose: (moves: readonly Move[], execution: Execution) => {
        key ??= new StateKey(this.#histories, execution, this.#options.hasStableValues);
        const name = this.#options.reduces
          ? key.value
          : `${key.value} ${this.#histories.number(execution.moves.map(moveId).join())}`;
        state = this.#visit(`${name} ${moves.map(moveId)}`, moves, execution, isSerial);
        if (arrival !== undefined && !arrival.from.edges.has(moveId(arrival.move)))
          connect({ ...arrival, to: state });
        const planned = prefix[execution.moves.length];
        walk.hasDiverged ||= planned !== undefined && planned.from !== state;
        if (planned !== undefined && !walk.hasDiverged) return planned.move;
        const last = lastRunner(execution.moves);
        const fresh = moves.filter((move) => !state.edges.has(moveId(move)) && cost(state, move, last) === 0);
        return defaultMove(fresh, last) ?? defaultMove(moves, last);
      },
      observe: (move: Move, footprint: Footprint) => {
        arrival = { from: state, move, footprint, reaction: (key as StateKey).advance(move, footprint) };
      },
    };
    return walk;
  }

  #visit(name: string, moves: readonly Move[], execution: Execution, isSerial: boolean): State {
    const known = this.#states.get(name);
    if (known !== undefined) return known;
    const running = execution.running.map(({ index }) => index);
    const state = {
      moves,
      running,
      isPinned: execution.pinned !== undefined,
      edges: new Map(),
      incoming: [],
      expanded: new Set<string>(),
    };
    this.#states.set(name, state);
    // Between two calls of a serial schedule, record the outcome for the subset of callers that have run so far.
    if (isSerial && running.length === 0 && moves.length > 0 && this.#runner.usesDefaultCheck)
      this.serial.add(this.#runner.captureOutcome(execution));
    return state;
  }
}

function connect(edge: Edge): Edge {
  edge.from.edges.set(moveId(edge.move), edge);
  edge.to.incoming.push(edge);
  return edge;
}

/**
 * Returns the preemptions that a move costs: one for switching away from a caller that could continue or is only
 * sleeping, and one for a fault.
 */
function cost({ moves, running }: State, move: Move, last: number | undefined): number {
  const couldGoOn =
    last !== undefined &&
    moves.some((each) => runner(each) === last || (each.kind === 'wait' && running.includes(last)));
  // A key expiring between two calls doesn't count as a preemption, because that can also happen in a serial execution.
  const interrupts = isFault(move) && !(move.kind === 'expiry' && running.length === 0);
  return Number(couldGoOn && (runner(move) ?? last) !== last) + Number(interrupts);
}
