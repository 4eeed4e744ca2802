/**
 * Checks a failure in which one caller's command overtook another's on a shared connection.
 *
 * No connection allows that. The first stage of the search does, because two processes would have two connections. But
 * two processes wouldn't share variables either, so the failure is only real if it doesn't depend on them. To find out,
 * the same commands run again in the same order, while the overtaken caller's code is held back until its turn. If the
 * failure disappears, the application relies on having one connection, and is explored with its commands in order.
 * Other races between two processes are then left out, so the search is incomplete.
 */

import { lastCallerOf, type Run, type Runner, type Strategy } from '../run/runner.ts';
import type { Execution } from '../schedule/execution.ts';
import { callerOfMove, pickDefaultMove } from '../schedule/move.ts';

/** Returns a strategy that repeats a run, but delivers a reply late if the command that it leads to was overtaken. */
export function createLateReplyStrategy({ sandbox }: Runner, { moves: plan, execution }: Run): Strategy {
  let at = 0;
  return {
    choose(moves, { actors, moves: made }) {
      for (; ; at++) {
        const planned = plan[at];
        for (const actor of planned?.kind === 'wait' ? [] : actors) {
          const reply = sandbox.runtime.lateReplies.findDeferred(actor);
          if (reply !== undefined && actor.index === (callerOfMove(planned) ?? actor.index))
            return {
              kind: 'step',
              caller: actor.index,
              operationIndex: actor.readyOperations.indexOf(reply),
            };
        }
        if (planned === undefined) return pickDefaultMove(moves, lastCallerOf(made));
        if (planned.kind === 'step' && !actors[planned.caller]?.readyOperations[planned.operationIndex])
          continue;
        const isReplyDeferred = execution.overtakenMoveIndexes.has(at++);
        return planned.kind === 'wait' || (planned.kind === 'step' && !planned.isReplyLate)
          ? { ...planned, isReplyDeferred }
          : planned;
      }
    },
  };
}

/**
 * Whether a caller was overtaken in the middle of the commands that it sent at its start, by one that had seen it start.
 * No reply precedes those commands, so there is no code to hold back.
 */
export function splitsInitialOperations(
  { initialOperationsWhenFirst }: Runner,
  { moves, overtakenMoveIndexes, initialOperationsByCaller }: Execution,
): boolean {
  const hasReacted = [...initialOperationsByCaller].some(
    ([caller, names]) => String(initialOperationsWhenFirst.get(caller) ?? names) !== String(names),
  );
  const isInBatch = (at: number) => {
    const caller = callerOfMove(moves[at]) ?? -1;
    const steps = moves.slice(0, at + 1).filter((move) => move.kind === 'step' && move.caller === caller);
    return steps.length < (initialOperationsByCaller.get(caller)?.length ?? 0);
  };
  return hasReacted && [...overtakenMoveIndexes].some(isInBatch);
}
