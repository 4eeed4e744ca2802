/**
 * Finds code that may fail or behave differently on a `--target` service. This rule covers the cases in which the
 * source alone can't prove that the code will fail.
 */
import type { Command } from '../../../embedded/core/command/command.ts';
import { suggestFix } from '../../../embedded/portable/explanation.ts';
import { warningRule } from '../diagnostic/rule.ts';
import type { Lua54Difference } from '../portable/lua-54.ts';
import type { PortabilityContext } from '../portable/portability-context.ts';
import { describeResponses, type PortabilityProblem } from '../portable/target-response.ts';
import { PLACEHOLDER_NAME } from '../syntax/placeholder.ts';
import type { CallArgument, CallArguments } from '../value/call-argument.ts';
import { type ArgumentUsage, SOURCE, type Value } from '../value/value.ts';

export const DIFFERS_ON_TARGET = warningRule(
  'code that may fail or behave differently on a `--target` service, such as SCAN on a cluster',
);

/** Commands whose arguments after the key are numbers. */
const NUMERIC_ARGUMENT_COMMAND_PATTERN = /expire(?:at)?$|^(?:in|de)crby$/;

/** Commands whose arguments after the key are hash fields and values. */
const HASH_FIELD_COMMAND_PATTERN = /^h(?!ello)/;

/** Reports a command or function that no target is known to reject, but that doesn't work the same on all of them. */
export function reportDifference(
  subject: string,
  portabilityProblem: PortabilityProblem,
  context: PortabilityContext,
): void {
  reportIfTargetsDiffer(`${subject} may behave differently on your target`, portabilityProblem, context);
}

/** Reports code that Lua 5.4 runs differently, on the targets that use that version. */
export function reportLuaDifference({ at, behaviour }: Lua54Difference, context: PortabilityContext): void {
  const names = context
    .collectAffectedTargets(at, (target) => (target.runsLua54 ? behaviour : undefined))
    .map(({ target }) => target.displayName);
  if (names.length > 0)
    context.report('differs-on-target', at, `on ${names.join(' and ')}, ${behaviour.note}`, {
      lua54Behaviour: behaviour,
    });
}

/** Reports a script that uses no keys, on targets that require at least one. */
export function checkKeylessCall(keys: ArgumentUsage | undefined, context: PortabilityContext): void {
  const { source, start: at } = context.script;
  const usesKeys = keys !== undefined && (keys.isUsedDynamically || keys.firstUseOffsetByIndex.size > 0);
  if (usesKeys || source.includes(PLACEHOLDER_NAME)) return;
  const responses = context.collectAffectedTargets(at, (target) => target.rules['keyless-call']);
  const problem = 'this script uses no keys, but your target may require at least one';
  reportIfTargetsDiffer(problem, { at, responses, fix: suggestFix('keyless-call') }, context);
}

/** Finds numbers and hash fields that are passed in KEYS. A cluster hashes them like key names, usually to another slot. */
export class ValuesInKeysCheck {
  readonly #context: PortabilityContext;
  /** The positions in KEYS that commands use as keys. */
  readonly #usedKeyPositions = new Set<number | undefined>();
  /** The arguments of hash commands, other than their keys. */
  readonly #hashFieldArguments: CallArgument[] = [];

  constructor(context: PortabilityContext) {
    this.#context = context;
  }

  checkCommand({ fullName }: Command, request: CallArguments, keys: readonly CallArgument[]): void {
    for (const { value } of keys) this.#usedKeyPositions.add(positionInKeys(value));
    const others = request.args.filter((arg) => !keys.includes(arg));
    if (NUMERIC_ARGUMENT_COMMAND_PATTERN.test(fullName))
      for (const { value, at } of others) this.checkUsedAsNumber(value, at);
    if (HASH_FIELD_COMMAND_PATTERN.test(fullName)) this.#hashFieldArguments.push(...others);
  }

  checkUsedAsNumber(value: Value, at: number): void {
    this.#report(positionInKeys(value), at, 'a number');
  }

  /**
   * Reports KEYS entries that are used as hash fields or values. This runs after the whole script has been analysed,
   * because a later command may also use the entry as a key.
   */
  reportHashFields(): void {
    for (const { value, at } of this.#hashFieldArguments) {
      const position = positionInKeys(value);
      if (!this.#usedKeyPositions.has(position)) this.#report(position, at, 'a hash field or value');
    }
  }

  #report(position: number | undefined, at: number, what: string): void {
    if (position === undefined) return;
    const responses = this.#context.collectAffectedTargets(at, (target) => target.rules['several-slots']);
    const problem = `KEYS[${position}] is used as ${what}, but your target treats it as a key, probably in another hash slot`;
    reportIfTargetsDiffer(problem, { at, responses, fix: 'pass it in ARGV' }, this.#context);
  }
}

function reportIfTargetsDiffer(
  problem: string,
  portabilityProblem: PortabilityProblem,
  context: PortabilityContext,
): void {
  const { at, responses, cause, addition } = portabilityProblem;
  if (responses.length > 0)
    context.report('differs-on-target', at, describeResponses(problem, portabilityProblem), {
      cause,
      addition,
    });
}

/** Returns `n` if the value is `KEYS[n]`, unchanged. */
function positionInKeys({ scriptArgument, sourceBits, isComputed }: Value): number | undefined {
  return sourceBits === SOURCE.keys && isComputed !== true ? scriptArgument?.position : undefined;
}
