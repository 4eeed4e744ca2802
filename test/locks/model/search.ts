/**
 * An explicit-state model checker for the locks, in the manner of TLC and SPIN: a breadth-first search with state
 * hashing, so the first counterexample is a shortest one.
 *
 * A move is a call, a fault, or the passing of time. After it, messages are delivered until none is left. Any of those
 * deliveries can be delayed instead, which stalls its connection until a later move lets it flow again. Bounding the
 * number of delays (delay-bounded scheduling) and of the other moves makes the search finite.
 */
import type { Script } from '../../../src/client/transport/script.ts';
import { loadScripts, type ScriptName } from '../../../src/locks/redlock/script/scripts.ts';
import { Clients } from './machine/client.ts';
import { ScriptRunner } from './machine/server.ts';
import { type Assumption, LOADED_KEYS } from './world/assumption.ts';
import { UPTIME_MS } from './world/fault.ts';
import { type Goal, PROBES } from './world/liveness.ts';
import { findMove, type MoveKind, movesOf } from './world/move.ts';
import type { Property, Violation } from './world/property.ts';
import { type Observer, Run, type Step } from './world/run.ts';
import {
  allRulesOf,
  type Deployment,
  libraryOf,
  optionsOf,
  rateOf,
  type Setting,
  type Subject,
  serverCountOf,
} from './world/setting.ts';
import { type Budget, keyOf, type State } from './world/state.ts';

export interface Scenario {
  readonly name: string;
  readonly deployment: Deployment;
  /** The labels of the moves that lead to the initial state. They use no budget. */
  readonly setup: readonly string[];
  readonly moves: readonly MoveKind[];
  readonly bounds: Budget;
  /** The liveness properties that are checked from every state. */
  readonly goals: readonly Goal[];
  /** Set for a random walk, which follows only one run. */
  readonly isLinear?: boolean;
  /** Set if the scenario checks that one property holds even without some assumptions. */
  readonly despite?: Pick<SearchOptions, 'switchedOff' | 'only'> | undefined;
}

/** A move, and the numbers of the deliveries after it that are delayed. */
export interface Choice {
  readonly label: string;
  readonly delays: readonly number[];
}

export interface Counterexample extends Violation {
  readonly choices: readonly Choice[];
  /** The liveness check that fails after the choices, if they are safe themselves. */
  readonly goal: Goal | undefined;
}

export interface SearchOptions extends Subject {
  readonly switchedOff?: readonly Assumption[];
  /** Goes on until this property is violated. A run still ends at any violation. */
  readonly only?: Property;
  readonly caches?: Caches;
  readonly onProgress?: (states: number, depth: number) => void;
}

export interface SearchResult {
  readonly states: number;
  /** The length of the longest run. */
  readonly depth: number;
  readonly counterexample: Counterexample | undefined;
}

export type Caches = Pick<Setting, 'tree' | 'runner'>;

interface Path {
  readonly choice: Choice;
  readonly before: Path | undefined;
}

interface Node {
  readonly state: State;
  readonly path: Path | undefined;
  readonly violation: Violation | undefined;
}

/** The search yields to the event loop after this many states. */
const STATES_PER_TURN = 500;

export function newCaches(): Caches {
  return { tree: new Clients(), runner: new ScriptRunner() };
}

export function search(scenario: Scenario, options: SearchOptions = {}): Promise<SearchResult> {
  const { caches = newCaches() } = options;
  const work = explore(scenario, { ...optionsFor(scenario, options), caches });
  return outsideMicrotasks(work).finally(() => caches.tree.stopAll());
}

function optionsFor({ despite }: Scenario, options: SearchOptions): SearchOptions {
  return {
    ...despite,
    ...options,
    switchedOff: [...(despite?.switchedOff ?? []), ...(options.switchedOff ?? [])],
  };
}

/** Repeats a counterexample, including its setup and its liveness check, for an observer. */
export function replay(
  scenario: Scenario,
  found: Counterexample,
  options: SearchOptions,
  observer: Observer,
): Promise<Run> {
  return outsideMicrotasks(
    (function* () {
      yield;
      return repeat(scenario, found, optionsFor(scenario, options), observer);
    })(),
  );
}

/** Like `replay`, for callers that run outside of a microtask. */
export function repeat(
  scenario: Scenario,
  { choices, goal }: Pick<Counterexample, 'choices' | 'goal'>,
  options: SearchOptions,
  observer?: Observer,
): Run {
  const run = start(scenario, options, observer);
  for (const choice of choices) if (!run.isOver) follow(run, choice);
  if (goal !== undefined && !run.isOver) PROBES[goal](run);
  run.setting.tree.stopAll();
  return run;
}

function* explore(scenario: Scenario, options: SearchOptions): Generator<void, SearchResult> {
  const { setting, state: initial, violation } = start(scenario, options);
  const visited = new Visited();
  const levels: Node[][] = [[{ state: initial, path: undefined, violation }]];
  let depth = 0;
  const isWanted = (found: Violation | undefined): found is Violation =>
    found !== undefined && (options.only ?? found.property) === found.property;
  const result = (found: Violation, path: Path | undefined, goal?: Goal) => ({
    states: visited.size,
    depth,
    counterexample: { ...found, choices: choicesOf(path), goal },
  });
  for (; depth < levels.length; depth++) {
    const level = levels[depth] ?? [];
    levels[depth] = [];
    for (const { violation, path } of level) if (isWanted(violation)) return result(violation, path);
    for (const { state, path, violation } of level) {
      const novelty = violation === undefined ? visited.add(state) : 'seen';
      if (novelty === 'seen') continue;
      if (novelty === 'new' && visited.size % STATES_PER_TURN === 0)
        yield options.onProgress?.(visited.size, depth);
      for (const goal of novelty === 'new' ? scenario.goals : []) {
        const probe = new Run(setting, state);
        PROBES[goal](probe);
        if (isWanted(probe.violation)) return result(probe.violation, path, goal);
      }
      for (const [run, choice] of successors(setting, state, scenario.moves)) {
        const nextDepth = depth + 1 + choice.delays.length;
        while (levels.length <= nextDepth) levels.push([]);
        levels[nextDepth]?.push({
          state: run.state,
          path: { choice, before: path },
          violation: run.violation,
        });
      }
    }
  }
  return { states: visited.size, depth: depth - 1, counterexample: undefined };
}

/** The states that have been expanded, each with the budgets that were left. A smaller budget can't reach anything new. */
class Visited {
  readonly #budgets = new Map<string, (readonly number[])[]>();

  get size(): number {
    return this.#budgets.size;
  }

  add(state: State): 'new' | 'seen' | 'with more budget' {
    const [key, left] = [keyOf(state), Object.values(state.left)];
    const earlier = this.#budgets.get(key);
    if (earlier?.some((other) => other.every((count, index) => count >= (left[index] ?? 0)))) return 'seen';
    this.#budgets.set(key, [...(earlier ?? []), left]);
    return earlier === undefined ? 'new' : 'with more budget';
  }
}

function* successors(
  setting: Setting,
  state: State,
  kinds: readonly MoveKind[],
): Iterable<readonly [Run, Choice]> {
  for (const { label, cost, make } of movesOf(new Run(setting, state), kinds)) {
    if (cost !== undefined && state.left[cost] === 0) continue;
    const run = new Run(setting, state);
    if (cost !== undefined) run.state.left[cost]--;
    make(run);
    yield* deliver(run, { label, delays: [] }, 0);
  }
}

/** Yields every way to deliver the pending messages. @param count the number of deliveries since the move */
function* deliver(run: Run, choice: Choice, count: number): Iterable<readonly [Run, Choice]> {
  for (let [step, number] = [run.nextStep(), count]; step !== undefined; step = run.nextStep(), number++) {
    if (run.state.left.delays > 0) {
      const delayed = new Run(run.setting, run.state);
      delayed.state.left.delays--;
      delay(delayed, step);
      yield* deliver(delayed, { ...choice, delays: [...choice.delays, number] }, number + 1);
    }
    run.step(step);
  }
  run.settle();
  if (!run.isExcluded) yield [run, choice];
}

export function delay(run: Run, { kind, client, server }: Step): void {
  run.stall(client, server, kind === 'reply' ? 'replies' : 'requests');
}

function follow(run: Run, { label, delays }: Choice): void {
  const move = findMove(run, label);
  if (move === undefined) {
    // A mutant can make the setup impossible.
    run.violates({ property: 'every move is possible', text: `The move "${label}" is not possible.` });
    return;
  }
  move.make(run);
  for (let [step, number] = [run.nextStep(), 0]; step !== undefined; step = run.nextStep(), number++)
    if (delays.includes(number)) delay(run, step);
    else run.step(step);
  run.settle();
}

export function start(
  { deployment, setup, bounds, isLinear = false }: Scenario,
  options: SearchOptions,
  observer?: Observer,
): Run {
  const { scripts = {}, safeguards = {}, switchedOff = [], caches = newCaches() } = options;
  const replacements = new Map(
    Object.entries<Script>(scripts).map(([name, script]) => [loadScripts()[name as ScriptName].sha1, script]),
  );
  const { servers, isCluster, clocksMs, limit, comparesLists } = deployment;
  const limits = limit && {
    limits: {
      sampledPermits: limit,
      busyFreeShare: 1,
      rounds: limit,
      idlePollers: limit,
      frequentPollers: limit,
      confirmations: limit,
      requestsInCall: limit,
      probedRecords: limit,
    },
  };
  const setting: Setting = {
    ...deployment,
    ...caches,
    replacements,
    rules: allRulesOf(deployment),
    isLinear,
    checksInvariants: options.only === undefined,
    switchedOff,
    delays: bounds.delays,
  };
  const data = caches.runner.empty;
  const each = <T>(length: number, create: (index: number) => T) =>
    Array.from({ length }, (_, index) => create(index));
  const rate = rateOf(deployment, 'clients');
  const state: State = {
    nowMs: 0,
    ids: servers,
    left: bounds,
    ledger: {
      tokens: {},
      targeted: [],
      revoked: [],
      ticket: undefined,
      runs: [],
      line: [],
      jobAtMs: undefined,
      hasLoss: false,
      hasLostRequest: false,
      restored: [],
      loss: 'none',
      trusted: [],
      isClockBehind: false,
    },
    servers: each(servers, (index) => ({
      master: {
        data,
        machine: 0,
        run: index + 1,
        startedAtMs: -UPTIME_MS,
        loadedKeys: LOADED_KEYS,
        term: 0,
        epoch: 0,
        wasReplica: false,
        clockMs: clocksMs[index] ?? 0,
      },
      ...{
        downAtMs: undefined,
        saved: data,
        onDisk: data,
        hasLostData: false,
        old: undefined,
        oldStopsAtMs: undefined,
        successor: undefined,
        strangers: 0,
        unsynced: [],
        owed: [],
        checked: [],
      },
    })),
    clients: each(deployment.clients, (index) => ({
      state: caches.tree.start({
        library: libraryOf(deployment, index),
        replies: deployment.replies,
        index: deployment.areClones ? 0 : index,
        servers: serverCountOf(deployment, index),
        isCluster,
        rate,
        options: optionsOf(deployment, index),
        comparesLists,
        safeguards: { ...safeguards, ...limits },
      }),
      ...{ status: 'running', isWriting: false, calledAtMs: 0 },
    })),
    links: each(deployment.clients, () =>
      each(servers, () => ({
        to: 'master',
        stalled: undefined,
        requests: [],
        replies: [],
        strays: [],
        channels: [],
        hasAnswered: false,
        hasChecked: false,
        knowsNewMaster: false,
        hasFollowed: false,
        awayAtMs: undefined,
      })),
    ),
  };
  const run = new Run(setting, state, observer);
  for (const label of setup) follow(run, { label, delays: [] });
  if (deployment.areClones) run.breaks('own-identity');
  if (run.isExcluded) throw new Error('the initial state breaks an assumption that is switched on');
  return run;
}

function choicesOf(path: Path | undefined): readonly Choice[] {
  return path === undefined ? [] : [...choicesOf(path.before), path.choice];
}

/** Runs a generator in turns of the event loop, because a client process can't be settled from within a microtask. */
export function outsideMicrotasks<T>(work: Generator<void, T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const turn = () => {
      // Clients create many errors, and capturing their stacks would take a fifth of the time.
      const { stackTraceLimit } = Error;
      Error.stackTraceLimit = 0;
      try {
        const { done, value } = work.next();
        if (done) resolve(value);
        else setImmediate(turn);
      } catch (error) {
        reject(error);
      } finally {
        Error.stackTraceLimit = stackTraceLimit;
      }
    };
    setImmediate(turn);
  });
}
