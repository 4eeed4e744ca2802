/**
 * Finds keys that the script builds itself instead of taking them from KEYS. A helper function often gets its key as a
 * parameter, so those keys can only be resolved once all calls have been analysed.
 */
import type { Variable } from '../syntax/tree.ts';
import { isComputed, TYPE, type Value } from '../value/value.ts';

/**
 * A callback that receives the key's value if the script builds the key itself, and undefined otherwise. If the key is
 * a function parameter, the value is the argument that a caller passes.
 */
type ComputedKeyCallback = (computed: Value | undefined) => void;

/** The types that a key, or a table of keys, can have. */
const KEY_TYPES = TYPE.string | TYPE.number | TYPE.table;

export class ComputedKeys {
  readonly #argumentsByParameter = new Map<Variable, Value[]>();
  readonly #pendingParameters: (readonly [Variable, ComputedKeyCallback])[] = [];

  /** Records the arguments of a call to one of the script's own functions. */
  recordArguments(parameters: readonly Variable[], values: readonly Value[]): void {
    for (const [i, parameter] of parameters.entries()) {
      const value = values[i];
      if (value === undefined || (value.types & KEY_TYPES) === 0) continue;
      const all = this.#argumentsByParameter.get(parameter);
      if (all === undefined) this.#argumentsByParameter.set(parameter, [value]);
      else all.push(value);
    }
  }

  /**
   * Checks a key that is passed to a command. If the key is a function parameter, the `found` callback is deferred
   * until `resolvePending()` is called.
   */
  checkKey(key: Value, found: ComputedKeyCallback): void {
    if (key.parameter !== undefined) this.#pendingParameters.push([key.parameter, found]);
    else found(isComputed(key) ? key : undefined);
  }

  /** Resolves the keys that are parameters, now that the whole script has been analysed. */
  resolvePending(): void {
    for (const [parameter, found] of this.#pendingParameters)
      found(this.#findComputedArgument(parameter, new Set()));
  }

  /**
   * Returns a script-built value that some caller passes for this parameter. `seen` stops the search in recursive
   * functions.
   */
  #findComputedArgument(parameter: Variable, seen: Set<Variable>): Value | undefined {
    if (seen.has(parameter)) return undefined;
    seen.add(parameter);
    for (const value of this.#argumentsByParameter.get(parameter) ?? []) {
      if (isComputed(value)) return value;
      const computed = value.parameter && this.#findComputedArgument(value.parameter, seen);
      if (computed !== undefined) return computed;
    }
    return undefined;
  }
}
