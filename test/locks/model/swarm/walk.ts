/**
 * Random walks through the model, which reach far deeper than the exhaustive search. A walk checks every invariant
 * after every step, and ends with the scenario's goals. A move that would break an assumption is taken back.
 */
import { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import { Clients } from '../machine/client.ts';
import { ScriptRunner } from '../machine/server.ts';
import {
  type Choice,
  type Counterexample,
  delay,
  outsideMicrotasks,
  type Scenario,
  type SearchOptions,
  start,
} from '../search.ts';
import type { Move } from '../world/call.ts';
import { PROBES } from '../world/liveness.ts';
import { findMove, movesOf } from '../world/move.ts';
import { Run } from '../world/run.ts';
import { drawScenario, pick } from './draw.ts';
import { drawPast } from './past.ts';
import { shrink } from './shrink.ts';

export interface Failure {
  readonly scenario: Scenario;
  readonly counterexample: Counterexample;
}

export interface SwarmResult {
  readonly walks: number;
  readonly moves: number;
  /** The first failure, shrunk. */
  readonly failure: Failure | undefined;
}

const MAX_MOVES = 50;
const SHARE_WITH_PAST = 0.6;
/** A walk in which many clients poll ends early, because most of its steps are the same. */
const MAX_CLIENT_STEPS = 600;

/** Walks with each of these seeds, until one fails. */
export function swarm(seeds: Iterable<number>, subject: SearchOptions = {}): Promise<SwarmResult> {
  function* work(): Generator<void, SwarmResult> {
    const runner = new ScriptRunner();
    let [walks, moves] = [0, 0];
    for (const seed of seeds) {
      walks++;
      const options = { ...subject, caches: { runner: runner.reset(), tree: new Clients() } };
      const random = new SeededRandom(seed);
      const scenario = drawScenario(random, `walk ${seed}`);
      const { length, counterexample } = walk(scenario, random, options);
      options.caches.tree.stopAll();
      moves += length;
      if (counterexample !== undefined)
        return { walks, moves, failure: shrink({ scenario, counterexample }, options) };
      yield;
    }
    return { walks, moves, failure: undefined };
  }
  return outsideMicrotasks(work());
}

function walk(scenario: Scenario, random: SeededRandom, options: SearchOptions) {
  const weights = new Map<Move['cost'], number>([
    ['calls', pick(random, [3, 6])],
    ['waits', pick(random, [1, 2])],
    ['faults', pick(random, [0.5, 1, 2])],
    ['delays', pick(random, [0.5, 1.5])],
    ['saves', pick(random, [0.5, 1.5])],
    [undefined, pick(random, [0.5, 1, 3])],
  ]);
  const delayShare = pick(random, [0, 0.02, 0.08]);
  const choices: Choice[] = [];
  let run = start(scenario, options);
  const tryMove = ({ label, make }: Move, isDelayed: () => boolean) => {
    const next = new Run(run.setting, run.state);
    make(next);
    const delays = deliver(next, isDelayed);
    if (next.isExcluded) return;
    choices.push({ label, delays });
    run = next;
  };
  for (const label of random.chance(SHARE_WITH_PAST) ? drawPast(random, scenario.deployment) : []) {
    const move = findMove(run, label);
    if (move !== undefined && run.violation === undefined) tryMove(move, () => false);
  }
  const maxClientSteps = run.setting.tree.size + MAX_CLIENT_STEPS;
  for (let tries = 0; tries < MAX_MOVES && run.violation === undefined; tries++) {
    if (run.setting.tree.size > maxClientSteps) break;
    const moves = movesOf(run, scenario.moves);
    if (moves.length === 0) break;
    tryMove(drawMove(random, moves, weights), () => random.chance(delayShare));
  }
  const { length } = choices;
  if (run.violation !== undefined)
    return { length, counterexample: { ...run.violation, choices, goal: undefined } };
  const goal = pick(random, scenario.goals);
  PROBES[goal](run);
  const { violation } = run as Run;
  return { length, counterexample: violation && { ...violation, choices, goal } };
}

/** Draws the kind of a move first, so that kinds with many moves don't crowd out the others. */
function drawMove(
  random: SeededRandom,
  moves: readonly Move[],
  weights: ReadonlyMap<Move['cost'], number>,
): Move {
  const possible = [...weights].filter(([cost]) => moves.some((move) => move.cost === cost));
  let left = random.nextFloat() * possible.reduce((sum, [, weight]) => sum + weight, 0);
  const [cost] = possible.find(([, weight]) => (left -= weight) <= 0) ?? ['waits'];
  return pick(
    random,
    moves.filter((move) => move.cost === cost),
  );
}

/** Delivers all messages, and returns the numbers of the deliveries that it has delayed instead. */
function deliver(run: Run, isDelayed: () => boolean): readonly number[] {
  const delays: number[] = [];
  for (let [step, number] = [run.nextStep(), 0]; step !== undefined; step = run.nextStep(), number++) {
    if (isDelayed()) delays.push(number);
    if (delays.at(-1) === number) delay(run, step);
    else run.step(step);
  }
  run.settle();
  return delays;
}
