/**
 * Finds keys that are not passed in KEYS, on `--target` services that reject them. If such a key fails only sometimes, as on a
 * cluster, it is reported as `undeclared-key` instead.
 */
import { suggestFix } from '../../../embedded/portable/explanation.ts';
import { errorRule } from '../diagnostic/rule.ts';
import { ComputedKeys } from '../portable/computed-key.ts';
import type { PortabilityContext } from '../portable/portability-context.ts';
import { describeResponses, failsOnAnyTarget } from '../portable/target-response.ts';
import { PLACEHOLDER_NAME } from '../syntax/placeholder.ts';
import type { Expression, Variable } from '../syntax/tree.ts';
import { type CallArgument, describeKey } from '../value/call-argument.ts';
import { SOURCE, type Value } from '../value/value.ts';

export const REFUSED_KEY = errorRule(
  'a key that is not passed in KEYS, on a `--target` service that rejects such keys',
);

export class RefusedKeyCheck {
  readonly #context: PortabilityContext;
  readonly #computedKeys = new ComputedKeys();

  constructor(context: PortabilityContext) {
    this.#context = context;
  }

  /** Records a call of one of the script's own functions, which may use its parameters as keys. */
  recordHelperCall(parameters: readonly Variable[], values: readonly Value[]): void {
    this.#computedKeys.recordArguments(parameters, values);
  }

  /** Checks one key of a command. `handlesErrors` is true if the script can continue after the command fails. */
  checkKey(key: CallArgument, handlesErrors: boolean): void {
    this.#computedKeys.checkKey(key.value, (computed) => this.#report(key, computed, handlesErrors));
  }

  /** Checks the keys that are function parameters, now that all calls are known. */
  checkPendingKeys(): void {
    this.#computedKeys.resolvePending();
  }

  /**
   * Reports a key if a target rejects it. `computed` is the key's value if the script builds it, and undefined if it may be
   * an element of KEYS.
   */
  #report({ at, text, expression }: CallArgument, computed: Value | undefined, handlesErrors: boolean): void {
    const context = this.#context;
    const rule =
      computed === undefined || mayShareHashTagWithKeys(computed) ? 'undeclared-key' : 'foreign-key';
    const responses = context.collectAffectedTargets(at, (target) => {
      // Targets with the `declared-key` rule inspect the script's source, and only accept keys that are written as a
      // literal `KEYS[n]`.
      if (target.rules['declared-key'] !== undefined)
        return expression === undefined || isElementOfKeys(expression)
          ? undefined
          : target.rules['undeclared-key'];
      const isAllowed = computed === undefined || handlesErrors || context.allowsAllKeys(target);
      return isAllowed ? undefined : target.rules[rule];
    });
    if (responses.length === 0) return;
    const [problem, fix] =
      computed === undefined
        ? ['this key is not written as a literal KEYS[n]', 'use KEYS[n] directly in the call']
        : [describeKey({ text, value: computed }), suggestFix(rule)];
    const message = describeResponses(problem, { at, responses, fix, key: text });
    context.report(failsOnAnyTarget(responses) ? 'refused-key' : 'undeclared-key', at, message, {
      cause: problem,
    });
  }
}

/** Whether a key that the script builds may be derived from an element of KEYS, and so share its hash tag. */
function mayShareHashTagWithKeys({ sourceBits }: Value): boolean {
  return (sourceBits & SOURCE.keys) !== 0 || (sourceBits & (SOURCE.unknown | SOURCE.args)) === SOURCE.unknown;
}

/** Whether an expression is a literal `KEYS[n]`, or a placeholder that the application may fill in with one. */
function isElementOfKeys(e: Expression): boolean {
  if (e.kind === 'name') return e.name.includes(PLACEHOLDER_NAME);
  return e.kind === 'index' && e.object.kind === 'name' && /^keys$/i.test(e.object.name);
}
