/** Counts the preemptions that a move costs in a context-bounded search. */
import { callerOfMove, delaysReply, isFault, isLatency, type Move } from '../schedule/move.ts';

/** A point in a schedule at which one of several moves is chosen. */
export interface SchedulingPoint {
  readonly moves: readonly Move[];
  readonly runningCallers: readonly number[];
  /** Whether the last move has kept its caller waiting, and so has already paid for a context switch. */
  readonly isAfterLateStep: boolean;
}

const isHousekeeping = (move: Move): boolean => move.kind === 'step' && move.isHousekeeping === true;

/** Returns the caller that ran last after a move. Once time has passed between calls, any caller may be next. */
export function findLastCaller(
  { runningCallers }: SchedulingPoint,
  move: Move,
  last: number | undefined,
): number | undefined {
  if (isHousekeeping(move)) return last;
  // A loss pays for the context switch that follows it.
  if (move.kind === 'lost lock') return undefined;
  return move.kind === 'wait' && runningCallers.length === 0 ? undefined : (callerOfMove(move) ?? last);
}

/** Whether a move switches away from a caller that could continue, is only sleeping, or waits for a late reply. */
function preempts(
  { moves, runningCallers, isAfterLateStep }: SchedulingPoint,
  move: Move,
  last: number | undefined,
): boolean {
  if (last === undefined || isHousekeeping(move) || (callerOfMove(move) ?? last) === last) return false;
  const couldGoOn = moves.some(
    (each) =>
      callerOfMove(each) === last ||
      (each.kind === 'wait' && !each.isLatency && runningCallers.includes(last)),
  );
  return couldGoOn || isAfterLateStep;
}

/** A key expiring between two calls doesn't count as a fault, because that can also happen in a serial execution. */
function injectsFault({ runningCallers }: SchedulingPoint, move: Move): boolean {
  return isFault(move) && !(move.kind === 'expiry' && runningCallers.length === 0);
}

/** Whether a schedule with this move is no longer serial. */
export function breaksSerialExecution(state: SchedulingPoint, move: Move, last: number | undefined): boolean {
  return preempts(state, move, last) || injectsFault(state, move) || isLatency(move);
}

/** Returns the preemptions that a move costs. A late step has already paid for the context switch that follows it. */
export function preemptionCost(state: SchedulingPoint, move: Move, last: number | undefined): number {
  const reorders =
    move.kind === 'step' &&
    (delaysReply(move) ||
      state.moves.some(
        (each) =>
          each.kind === 'step' && each.caller === move.caller && each.operationIndex < move.operationIndex,
      ));
  const switches = preempts(state, move, last) && !state.isAfterLateStep;
  return Number(switches) + Number(injectsFault(state, move)) + Number(reorders || isLatency(move));
}
