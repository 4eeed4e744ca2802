/** Shrinks a failing schedule to fewer callers, context switches and faults, as long as it fails in the same way. */

import type { Run, RunScope } from '../run/runner.ts';
import { callerOfMove, isFault, type Move } from '../schedule/move.ts';

/** The maximum number of schedules to run while shrinking. */
const MAX_SHRINK_ATTEMPTS = 150;

/** Runs a planned schedule, skipping moves that aren't possible, and checks the result. */
export type PlanRunner = (scope: RunScope, plan: readonly Move[]) => Promise<Run>;

/** Shrinks a failing run by removing the callers that aren't needed to reproduce the race. */
export async function dropCallers(failure: Run, everyone: RunScope, attempt: PlanRunner): Promise<Run> {
  let best = failure;
  const tryOnly = async (callers: readonly number[]): Promise<void> => {
    const scope = { ...best.scope, callers, runsOtherCallersLast: false };
    const run = await attempt(scope, best.moves);
    if (run.problem?.kind !== best.problem?.kind) return;
    // Reject this smaller set of callers if the invariant fails even when they run serially. Such a failure is caused
    // by the missing caller, not by a race.
    if (run.problem?.kind === 'invariant' && (await attempt(scope, [])).problem !== undefined) return;
    best = run;
  };
  if (failure.scope.runsOtherCallersLast) await tryOnly(failure.scope.callers);
  else
    for (const caller of everyone.callers.toReversed()) {
      const { callers } = best.scope;
      if (callers.length > 2 && callers.includes(caller))
        await tryOnly(callers.filter((each) => each !== caller));
    }
  return best;
}

/** Removes faults and context switches from a failing schedule, by moving each caller's steps together. */
export async function removeContextSwitches(
  failure: Run,
  attempt: PlanRunner,
  isLate: () => boolean,
): Promise<Run> {
  let best = failure;
  for (let attempts = 0, at = 0; attempts < MAX_SHRINK_ATTEMPTS && at < best.moves.length && !isLate(); at++)
    for (const plan of listSimplerPlans(best.moves, at)) {
      attempts++;
      const run = await attempt(best.scope, plan);
      if (
        run.problem?.kind !== best.problem?.kind ||
        countSwitchesAndFaults(run.moves) >= countSwitchesAndFaults(best.moves)
      )
        continue;
      best = run;
      at = -1;
      break;
    }
  return best;
}

/**
 * Returns simpler variants of a schedule. If the move at index `at` is a fault, it is removed. Otherwise the
 * consecutive steps that start there are merged with the same caller's later steps.
 */
function listSimplerPlans(moves: readonly Move[], at: number): readonly (readonly Move[])[] {
  const move = moves[at]!;
  if (isFault(move)) return [moves.toSpliced(at, 1)];
  const isOwn = (each: Move | undefined): boolean => callerOfMove(each) === callerOfMove(move);
  if (at > 0 && isOwn(moves[at - 1])) return [];
  const end = endOfCallerBlock(moves, at);
  const next = moves.findIndex((each, index) => index >= end && isOwn(each));
  if (next < 0) return [];
  const nextEnd = endOfCallerBlock(moves, next);
  const [before, block, between] = [moves.slice(0, at), moves.slice(at, end), moves.slice(end, next)];
  // A caller that only sleeps between two steps can't take them any earlier.
  if (move.kind === 'wait' || between.every(({ kind }) => kind === 'wait')) return [];
  const rest = moves.slice(end);
  return [
    [...before, ...block, ...rest.filter(isOwn), ...rest.filter((each) => !isOwn(each))],
    [...before, ...block, ...moves.slice(next, nextEnd), ...between, ...moves.slice(nextEnd)],
    [...before, ...between, ...block, ...moves.slice(next)],
  ];
}

function endOfCallerBlock(moves: readonly Move[], from: number): number {
  let end = from;
  while (end < moves.length && callerOfMove(moves[end]) === callerOfMove(moves[from])) end++;
  return end;
}

/** The number of context switches and faults. */
function countSwitchesAndFaults(moves: readonly Move[]): number {
  return moves.filter(
    (move, at) => isFault(move) || (at > 0 && callerOfMove(move) !== callerOfMove(moves[at - 1])),
  ).length;
}
