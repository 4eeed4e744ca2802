/**
 * Finds commands, `redis.*` functions and `#!lua` headers that a `--target` service rejects. Code that the service
 * accepts but runs differently is reported as `differs-on-target` instead.
 */
import { bytes } from '../../../base/bytes.ts';
import type { Release } from '../../../embedded/compat/release.ts';
import type { Command } from '../../../embedded/core/command/command.ts';
import { mayWrite } from '../../../embedded/core/command/request.ts';
import { suggestFix } from '../../../embedded/portable/explanation.ts';
import { findWithWorstVerdict } from '../../../embedded/portable/predict-response.ts';
import {
  addedFeatureRestriction,
  commandRestriction,
  flagRestriction,
  memberRestriction,
} from '../../../embedded/portable/target/target.ts';
import type { AddedFeature, PortabilityRule } from '../../../embedded/portable/target/target-types.ts';
import { rulesTriggeredByCommand } from '../../../embedded/portable/triggered-rules.ts';
import { hasShebang } from '../../../embedded/scripting/shebang.ts';
import { errorRule } from '../diagnostic/rule.ts';
import { displayName } from '../diagnostic/usage.ts';
import type { PortabilityContext } from '../portable/portability-context.ts';
import { describeResponses, failsOnAnyTarget, type PortabilityProblem } from '../portable/target-response.ts';
import type { CallArgument, CallArguments } from '../value/call-argument.ts';
import { reportDifference } from './differs-on-target.ts';
import { findNewOption, NEW_FUNCTIONS } from './too-new.ts';

export const REFUSED_BY_TARGET = errorRule('a command or function that a `--target` service rejects');

/**
 * Placeholder for an argument that is only known at run time. '0' triggers no portability rule, because it is the
 * default database for SELECT and is not a SORT pattern.
 */
const UNKNOWN_ARGUMENT = bytes('0');

/** Only options that are newer than this release are checked against the services. */
const REDIS_8_0: Release = { product: 'redis', version: [8, 0] };

const FIX_BY_COMMAND: Readonly<Record<string, string>> = { time: 'pass the time in ARGV' };

interface CommandCall {
  readonly request: CallArguments;
  readonly keys: readonly CallArgument[];
  /** The script uses `redis.pcall`, so it can continue if the command is rejected. */
  readonly isCaught: boolean;
}

export function checkRefusedCommand(
  command: Command,
  { request, keys, isCaught }: CommandCall,
  context: PortabilityContext,
): void {
  const { fullName } = command;
  const name = displayName(fullName);
  const rules = portabilityRulesOf(request, keys);
  const at = request.args[0]?.at ?? 0;
  const responses = context.collectAffectedTargets(at, (target) => {
    const refusal = context.checksServerVersion ? undefined : commandRestriction(target, fullName);
    const facts = [refusal, ...rules.map((rule) => target.rules[rule])].filter((fact) => fact !== undefined);
    return findWithWorstVerdict(facts.filter(({ verdict }) => !isCaught || verdict !== 'fails'));
  });
  const fix =
    FIX_BY_COMMAND[fullName] ??
    rules.map((rule) => suggestFix(rule)).find((each) => each !== undefined) ??
    (mayWrite(command) ? undefined : 'call it with redis.pcall if the script can do without it');
  reportIfAnyTargetFails(name, { at, responses, fix, command: name, cause: name }, context);
  const option = isCaught ? undefined : findNewOption(command, request, REDIS_8_0);
  if (option !== undefined) checkRefusedFeature(option, at, context);
}

function checkRefusedFeature(addition: AddedFeature, at: number, context: PortabilityContext): void {
  if (context.checksServerVersion) return;
  const responses = context.collectAffectedTargets(at, (target) => addedFeatureRestriction(target, addition));
  reportIfAnyTargetFails(addition.name, { at, responses, cause: addition.name, addition }, context);
}

/** Checks a call of a sandbox function, such as `redis.set_repl`. */
export function checkRefusedMember(name: string, at: number, context: PortabilityContext): void {
  const added = NEW_FUNCTIONS.find((each) => each.name === name);
  if (added !== undefined && !isReferencedWithoutCall(name.slice(name.indexOf('.') + 1), context))
    checkRefusedFeature(added, at, context);
  const member = /^(?:redis|server)\.(\w+)$/.exec(name)?.[1];
  if (member === undefined || context.checksServerVersion) return;
  const responses = context.collectAffectedTargets(at, (target) => {
    const refusal = memberRestriction(target, name);
    return refusal === undefined || isReferencedWithoutCall(member, context) ? undefined : refusal;
  });
  reportIfAnyTargetFails(
    name,
    { at, responses, fix: `guard the call with 'if ${name} then'`, cause: name },
    context,
  );
}

/** Whether the script names a function without calling it, presumably to test whether it exists. */
function isReferencedWithoutCall(member: string, { script }: PortabilityContext): boolean {
  return new RegExp(`\\.\\s*${member}\\b(?!\\s*\\()`).test(script.source);
}

/** Checks the `#!lua` line and its flags. */
export function checkRefusedHeader(isLibrary: boolean, context: PortabilityContext): void {
  const { source, start: at } = context.script;
  const check = (rule: PortabilityRule, subject: string): void => {
    const responses = context.collectAffectedTargets(at, (target) => target.rules[rule]);
    reportIfAnyTargetFails(subject, { at, responses, fix: suggestFix(rule) }, context);
  };
  if (isLibrary) check('function', 'a function library');
  if (hasShebang(source)) check('shebang', 'the #!lua line');
  for (const flag of context.flags) {
    const answers = context.collectAffectedTargets(at, (target) =>
      flag === 'no-cluster' ? target.rules[flag] : flagRestriction(target, flag),
    );
    reportIfAnyTargetFails(`the flag ${flag}`, { at, responses: answers }, context);
  }
}

function reportIfAnyTargetFails(
  subject: string,
  portabilityProblem: PortabilityProblem,
  context: PortabilityContext,
): void {
  const { at, responses, cause, addition } = portabilityProblem;
  if (failsOnAnyTarget(responses))
    context.report(
      'refused-by-target',
      at,
      describeResponses(`${subject} fails on your target`, portabilityProblem),
      {
        cause,
        addition,
      },
    );
  else reportDifference(subject, portabilityProblem, context);
}

/** The portability rules that apply to a command as a whole. `refused-key` covers its individual keys. */
function portabilityRulesOf(
  { args }: CallArguments,
  keys: readonly CallArgument[],
): readonly PortabilityRule[] {
  const argv = args.map(({ text }) => text ?? UNKNOWN_ARGUMENT);
  const known = keys.flatMap(({ text }) => (text === undefined ? [] : [text]));
  // If a SORT pattern has a hash tag and the key isn't a constant, the two may well share that tag, so don't report the
  // pattern.
  const isUnsure = known.length === 0 && argv.some((arg) => arg.includes('{'));
  return rulesTriggeredByCommand({ declared: [] }, { argv, keys: known })
    .filter(({ key, rule }) => key === undefined && !(isUnsure && rule === 'sort-pattern'))
    .map(({ rule }) => rule);
}
