/**
 * Searches for a linearization of one mutex's steps. It solves the same problem as the Porcupine checker, but works
 * through the history chronologically: at each return, it keeps every state that the calls so far allow. Only pending
 * calls are stored, so with few concurrent calls the cost per step doesn't grow with the history.
 */
import { applyOperation, freeMutex, INITIAL_STATE, type MutexOperation, type MutexState } from './mutex.ts';

/** The maximum number of states to explore for one return. Beyond that, the result is `unknown`. */
export const MAX_STATES = 20_000;

/**
 * The result of the search. If the history is illegal (not linearizable), `operation` is the call whose result no ordering
 * of the calls can explain, and `pendingOperations` contains the calls that were pending when it returned.
 */
export type LinearizationResult =
  | { readonly kind: 'legal' | 'unknown' }
  | {
      readonly kind: 'illegal';
      readonly operation: MutexOperation;
      readonly pendingOperations: readonly MutexOperation[];
    };

/** A state of the model, plus the numbers of the pending steps that have already taken effect in it. */
interface SearchState {
  readonly mutexState: MutexState;
  readonly appliedOperationIndexes: readonly number[];
}

interface LinearizeOperationParams {
  /** The step whose return is being processed. */
  readonly operation: MutexOperation;
  readonly pendingOperations: readonly MutexOperation[];
  readonly maxStates: number;
}

/** Searches for an order that the model allows. `steps` must be sorted by when they returned. */
export function linearize(steps: readonly MutexOperation[], maxStates = MAX_STATES): LinearizationResult {
  const calls = [...steps].sort((a, b) => a.requestedAtUs - b.requestedAtUs);
  let pendingOperations: MutexOperation[] = [];
  let called = 0;
  let configs: readonly SearchState[] = [{ mutexState: INITIAL_STATE, appliedOperationIndexes: [] }];
  for (const operation of steps) {
    for (; (calls[called]?.requestedAtUs ?? Number.POSITIVE_INFINITY) <= operation.fromUs; called++)
      pendingOperations.push(calls[called]!);
    const next = findStatesAfterReturn(configs, { operation, pendingOperations, maxStates });
    if (next === undefined) return { kind: 'unknown' };
    if (next.length === 0) return { kind: 'illegal', operation, pendingOperations };
    configs = next;
    pendingOperations = pendingOperations.filter((other) => other !== operation);
  }
  return { kind: 'legal' };
}

/**
 * Returns all reachable configurations in which the returning step has taken effect, or undefined if there are too many
 * to explore.
 */
function findStatesAfterReturn(
  configs: readonly SearchState[],
  moment: LinearizeOperationParams,
): readonly SearchState[] | undefined {
  const { index } = moment.operation;
  const seen = new Set<string>();
  const found: SearchState[] = [];
  const stack = [...configs];
  for (let config = stack.pop(); config !== undefined; config = stack.pop()) {
    const key = keyOf(config);
    if (seen.has(key)) continue;
    if (seen.size >= moment.maxStates) return undefined;
    seen.add(key);
    if (config.appliedOperationIndexes.includes(index))
      found.push({
        mutexState: config.mutexState,
        appliedOperationIndexes: config.appliedOperationIndexes.filter((other) => other !== index),
      });
    stack.push(...generateSuccessorStates(config, moment));
  }
  return found;
}

function* generateSuccessorStates(
  { mutexState, appliedOperationIndexes }: SearchState,
  { operation: { fromUs }, pendingOperations }: LinearizeOperationParams,
): Iterable<SearchState> {
  const free = freeMutex(mutexState, fromUs);
  if (free !== undefined) yield { mutexState: free, appliedOperationIndexes };
  for (const step of pendingOperations) {
    const next = appliedOperationIndexes.includes(step.index) ? undefined : applyOperation(mutexState, step);
    if (next !== undefined)
      yield {
        mutexState: next,
        appliedOperationIndexes: [...appliedOperationIndexes, step.index].sort((a, b) => a - b),
      };
  }
}

function keyOf({ mutexState, appliedOperationIndexes }: SearchState): string {
  return `${mutexState.owningOperation?.index ?? ''} ${mutexState.lastFencingToken} ${appliedOperationIndexes.join(' ')}`;
}
