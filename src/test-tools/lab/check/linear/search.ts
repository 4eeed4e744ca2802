/**
 * Searches for a linearization of one mutex's steps. It solves the same problem as the Porcupine checker, but works
 * through the history chronologically: at each return, it keeps every state that the calls so far allow. Only pending
 * calls are stored, so with few concurrent calls the cost per step doesn't grow with the history.
 */
import { applyStep, freeMutex, INITIAL_STATE, type MutexState, type Step } from './mutex.ts';

/** The maximum number of states to explore for one return. Beyond that, the result is `unknown`. */
export const MAX_STATES = 20_000;

/**
 * The result of the search. If the history is illegal (not linearizable), `step` is the call whose result no ordering
 * of the calls can explain, and `pendingSteps` contains the calls that were pending when it returned.
 */
export type LinearizationResult =
  | { readonly kind: 'legal' | 'unknown' }
  | { readonly kind: 'illegal'; readonly step: Step; readonly pendingSteps: readonly Step[] };

/** A state of the model, plus the numbers of the pending steps that have already taken effect in it. */
interface SearchState {
  readonly state: MutexState;
  readonly appliedStepIndexes: readonly number[];
}

interface ReturnPoint {
  /** The step whose return is being processed. */
  readonly step: Step;
  readonly pendingSteps: readonly Step[];
  readonly maxStates: number;
}

/** Searches for an order that the model allows. `steps` must be sorted by when they returned. */
export function linearize(steps: readonly Step[], maxStates = MAX_STATES): LinearizationResult {
  const calls = [...steps].sort((a, b) => a.requestedAtUs - b.requestedAtUs);
  let pendingSteps: Step[] = [];
  let called = 0;
  let configs: readonly SearchState[] = [{ state: INITIAL_STATE, appliedStepIndexes: [] }];
  for (const step of steps) {
    for (; (calls[called]?.requestedAtUs ?? Number.POSITIVE_INFINITY) <= step.fromUs; called++)
      pendingSteps.push(calls[called] as Step);
    const next = findStatesAfterReturn(configs, { step, pendingSteps, maxStates });
    if (next === undefined) return { kind: 'unknown' };
    if (next.length === 0) return { kind: 'illegal', step, pendingSteps };
    configs = next;
    pendingSteps = pendingSteps.filter((other) => other !== step);
  }
  return { kind: 'legal' };
}

/**
 * Returns all reachable configurations in which the returning step has taken effect, or undefined if there are too many
 * to explore.
 */
function findStatesAfterReturn(
  configs: readonly SearchState[],
  moment: ReturnPoint,
): readonly SearchState[] | undefined {
  const { index } = moment.step;
  const seen = new Set<string>();
  const found: SearchState[] = [];
  const stack = [...configs];
  for (let config = stack.pop(); config !== undefined; config = stack.pop()) {
    const key = keyOf(config);
    if (seen.has(key)) continue;
    if (seen.size >= moment.maxStates) return undefined;
    seen.add(key);
    if (config.appliedStepIndexes.includes(index))
      found.push({
        state: config.state,
        appliedStepIndexes: config.appliedStepIndexes.filter((other) => other !== index),
      });
    stack.push(...successors(config, moment));
  }
  return found;
}

function* successors(
  { state, appliedStepIndexes }: SearchState,
  { step: { fromUs }, pendingSteps }: ReturnPoint,
): Iterable<SearchState> {
  const free = freeMutex(state, fromUs);
  if (free !== undefined) yield { state: free, appliedStepIndexes };
  for (const step of pendingSteps) {
    const next = appliedStepIndexes.includes(step.index) ? undefined : applyStep(state, step);
    if (next !== undefined)
      yield { state: next, appliedStepIndexes: [...appliedStepIndexes, step.index].sort((a, b) => a - b) };
  }
}

function keyOf({ state, appliedStepIndexes }: SearchState): string {
  return `${state.owningStep?.index ?? ''} ${state.token} ${appliedStepIndexes.join(' ')}`;
}
