/**
 * The sequential model for the linearizability check: a mutex with an owner and fencing tokens.
 *
 * - A grant requires that the mutex is free and that the fencing token is larger than all earlier ones.
 * - A renewed claim requires that the same lock still owns the mutex.
 * - The mutex may become free once the current claim has ended.
 *
 * An operation may take effect at any point between its call and its return.
 */
import type { GrantedLock, OwnershipClaim } from '../facts/claim.ts';

/** An operation on the model: a grant or a renewed claim. It takes effect once, between its call and its return. */
export interface MutexOperation extends OwnershipClaim {
  /** The step's index in the mutex's history. */
  readonly index: number;
  readonly hold: GrantedLock;
  readonly isGrant: boolean;
}

/** The state of the model. `owningOperation` is the step that owns the mutex, or undefined while the mutex is free. */
export interface MutexState {
  readonly owningOperation: MutexOperation | undefined;
  readonly lastFencingToken: number;
}

/** The state before the first step. */
export const INITIAL_STATE: MutexState = { owningOperation: undefined, lastFencingToken: -1 };

/**
 * Converts the granted locks of one mutex into steps of the model, one for each grant or renewal. The steps are sorted
 * by the time at which their calls returned.
 */
export function listMutexOperations(holds: readonly GrantedLock[]): readonly MutexOperation[] {
  return holds
    .flatMap((hold) => hold.claims.map((claim, index) => ({ ...claim, hold, isGrant: index === 0 })))
    .sort((a, b) => a.fromUs - b.fromUs)
    .map((step, index) => ({ ...step, index }));
}

/** Applies a step and returns the new state, or undefined if the model doesn't allow the step. */
export function applyOperation(
  { owningOperation, lastFencingToken: last }: MutexState,
  step: MutexOperation,
): MutexState | undefined {
  if (!step.isGrant)
    return owningOperation?.hold === step.hold
      ? { owningOperation: step, lastFencingToken: last }
      : undefined;
  const lastFencingToken = step.hold.grantEvent.token ?? last;
  const rises = lastFencingToken > last || step.hold.grantEvent.token === undefined;
  return owningOperation === undefined && rises ? { owningOperation: step, lastFencingToken } : undefined;
}

/** Returns the state with the mutex freed, or undefined if it is already free or still claimed at `nowUs`. */
export function freeMutex(
  { owningOperation, lastFencingToken }: MutexState,
  nowUs: number,
): MutexState | undefined {
  return owningOperation !== undefined && owningOperation.untilUs <= nowUs
    ? { owningOperation: undefined, lastFencingToken }
    : undefined;
}
