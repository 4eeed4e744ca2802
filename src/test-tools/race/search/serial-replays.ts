/**
 * Tells time and chance from a race, without looking at any value.
 *
 * A caller that waits or retries reads a later clock, and draws other random numbers, than in a serial execution. So the serial
 * schedules run again, and each caller gets the times and the numbers that it had in the schedule in question. If one of them then
 * has the same outcome, the schedule is serializable, however its tokens, hashes and dates are written.
 */
import { compareEffects } from '../check/difference.ts';
import type { Outcome } from '../check/outcome.ts';
import { type Comparison, countCalls, isExactMatch, type SerialOutcomes } from '../check/serial-outcomes.ts';
import {
  type FinishedRun,
  followPlan,
  type Run,
  type Runner,
  type RunScope,
  type Strategy,
} from '../run/runner.ts';
import type { Reading } from '../runtime/actor.ts';
import { callerOfMove, delaysReply, isLatency, isPlainStep, type Move, moveId } from '../schedule/move.ts';
import { breaksSerialExecution, findLastCaller } from './preemption.ts';

/** Enough for every order of three callers. */
const MAX_REPLAYED_ORDERS = 6;
const MAX_CACHED_REPLAYS = 1_000;

export interface ReplayComparison extends Comparison {
  /** Whether every order of the callers that could match was replayed. */
  readonly isExhaustive: boolean;
}

/** Compares an outcome with the serial executions at its own times. It stops at the first exact match. */
export async function compareWithReplays(
  runner: Runner,
  { scope, outcome: actual }: FinishedRun,
  serial: SerialOutcomes,
): Promise<ReplayComparison> {
  // More IDs may have been found to be random since an outcome was masked.
  const mask = (each: Outcome) => runner.randomIdMasker.mask(each.withRandomIds ?? each);
  const [outcome, serialOutcomes] = [mask(actual), serial.createEmpty()];
  const models = listModels(actual, serial);
  const comparison = { outcome, serialOutcomes, isExhaustive: models.length <= MAX_REPLAYED_ORDERS };
  const seen = new Set<Outcome>();
  for (const isLate of [false, true])
    for (const model of models.slice(0, MAX_REPLAYED_ORDERS)) {
      const readings = model.readings.map((own, caller) => align(own, actual.readings[caller]!, isLate));
      const replayed = await replayWith(runner, { ...scope, readings }, model);
      if (replayed === undefined || seen.has(replayed)) continue;
      seen.add(replayed);
      serialOutcomes.add({ ...mask(replayed), clockTimesMs: actual.clockTimesMs });
      const match = serialOutcomes.match(outcome);
      if (isExactMatch(match)) return { ...comparison, match };
    }
  return { ...comparison, match: serialOutcomes.match(outcome) };
}

/** Many schedules have the same readings, and shrinking repeats them, so most replays come from the cache. */
async function replayWith(runner: Runner, scope: RunScope, model: Outcome): Promise<Outcome | undefined> {
  if (JSON.stringify(scope.readings) === JSON.stringify(model.readings)) return model;
  const { serialReplays: cache, sandbox } = runner;
  const { startMs, freezesClock } = sandbox.runtime;
  const key = JSON.stringify([startMs, freezesClock, scope, model.moves.map(moveId)]);
  if (cache.has(key)) return cache.get(key);
  const { outcome } = await runner.run(limitToCallersOf(model, scope), followSerially(model.moves));
  if (cache.size >= MAX_CACHED_REPLAYS) cache.clear();
  cache.set(key, outcome);
  return outcome;
}

/** Whether a replay gives the callers' code the times that it had. Only then does a mismatch with it prove anything. */
export function isReplayable({ moves }: Run): boolean {
  return moves.every((move) =>
    move.kind === 'step'
      ? isPlainStep(move) && move.operationIndex === 0
      : move.kind !== 'crash' && !isLatency(move),
  );
}

/** A serial outcome may be that of only some of the callers. */
export function limitToCallersOf({ readings }: Outcome, scope: RunScope): RunScope {
  return { ...scope, callers: scope.callers.filter((caller) => readings[caller]!.length > 0) };
}

/** Picks the most similar serial execution for each order of the callers, and sorts them from the likeliest match. */
function listModels(actual: Outcome, serial: SerialOutcomes): readonly Outcome[] {
  const requiredCallCount = actual.results.filter(
    (result, caller) =>
      result !== undefined && !actual.refusalKinds[caller] && !actual.uncertainCallers.includes(caller),
  ).length;
  const ranked = serial.outcomes
    .filter((model) => countCalls(model) >= requiredCallCount)
    .map((model) => ({
      model,
      order: `${listFinishOrder(model)}`,
      differenceCount: compareEffects(...serial.align(actual, model)).length,
    }));
  const ownOrder = `${listFinishOrder(actual)}`;
  const rankOrder = ({ order }: { readonly order: string }) => Number(order !== ownOrder);
  ranked.sort((a, b) => rankOrder(a) - rankOrder(b) || a.differenceCount - b.differenceCount);
  const modelByOrder = new Map<string, Outcome>();
  for (const { model, order } of ranked) {
    const key = `${order} ${model.expiredKey}`;
    if (!modelByOrder.has(key)) modelByOrder.set(key, model);
  }
  return [...modelByOrder.values()];
}

/** Lists the callers with a result, from the last one to finish to the first. */
function listFinishOrder({ moves, results }: Outcome): readonly number[] {
  const callers = moves.flatMap((move) => callerOfMove(move) ?? []);
  return [...new Set(callers.reverse())].filter((caller) => results[caller] !== undefined);
}

/** Follows a plan, but stays serial even if other times lead the callers down another path. */
function followSerially(plan: readonly Move[]): Strategy {
  const planned = followPlan(plan);
  let last: number | undefined;
  return {
    choose(moves, execution) {
      const previous = execution.moves.at(-1);
      const point = {
        moves,
        runningCallers: execution.runningActors.map(({ index }) => index),
        isAfterLateStep: previous !== undefined && delaysReply(previous),
      };
      const serialMoves = moves.filter((each) => !breaksSerialExecution(point, each, last));
      const move = planned.choose(serialMoves, execution);
      if (move !== undefined) last = findLastCaller(point, move, last);
      return move;
    },
  };
}

/**
 * Gives each step of a serial caller the reading of the same step in another run. They are paired from the end, because the
 * attempts that failed come first.
 * @param isLate whether the code between two steps runs just before the second, instead of just after the first
 */
function align(serial: readonly Reading[], actual: readonly Reading[], isLate: boolean): readonly Reading[] {
  const aligned = [...serial];
  let end = actual.length;
  for (let at = serial.length - 1; at >= 0; at--) {
    const [own, next, partnerOfNext] = [serial[at]!, serial[at + 1], actual[end]];
    const found = actual.findLastIndex(({ name }, index) => index < end && name === own.name);
    if (found >= 0) [aligned[at], end] = [actual[found]!, found];
    if (next === undefined || partnerOfNext === undefined || (found >= 0 && !isLate)) continue;
    aligned[at] = {
      name: own.name,
      elapsedMs: Math.max(0, partnerOfNext.elapsedMs - (next.elapsedMs - own.elapsedMs)),
      drawCount: Math.max(0, partnerOfNext.drawCount - (next.drawCount - own.drawCount)),
    };
  }
  return aligned;
}
