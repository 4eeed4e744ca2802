/** Checks a call's arguments against the command's syntax: their number, their types and the names of options. */
import { nearestName } from '../../../base/input/name-suggestion.ts';
import { findUnsupportedForm } from '../../../embedded/compat/unsupported.ts';
import { type Command, fitsArity } from '../../../embedded/core/command/command.ts';
import { parseSyntax } from '../../../embedded/core/command/syntax.ts';
import { errorRule, type Report } from '../diagnostic/rule.ts';
import { reportUnverified } from '../diagnostic/unverified.ts';
import { displayName, usageOf } from '../diagnostic/usage.ts';
import { type CallArgument, type CallArguments, spellingFix } from '../value/call-argument.ts';
import type { AnalysisSettings } from '../value/frame.ts';
import { type ExpectedType, findMismatch, findOptionConflict, type Mismatch } from '../value/syntax-match.ts';
import { checkArityIfEmpty } from './empty-list.ts';
import { checkFractionArgument } from './fraction-argument.ts';
import { reportTooNewOption } from './too-new.ts';
import { reportUnsupported } from './unknown-command.ts';

export const COMMAND_ARGUMENTS = errorRule(
  'arguments that the command rejects: too few or too many, an unknown option, or a value of the wrong type',
);

export function reportNoCommand(at: number, report: Report): void {
  report('command-arguments', at, 'redis.call needs a command name as its first argument');
}

/** Checks the number and syntax of the arguments. Returns whether they are valid. */
export function checkCommandArguments(
  command: Command,
  request: CallArguments,
  at: number,
  around: Pick<AnalysisSettings, 'report' | 'target' | 'validRequests'>,
): boolean {
  const { args: argv, mayHaveMore } = request;
  const isTooMany = command.arity > 0 && argv.length > command.arity;
  const isCountRight = mayHaveMore ? !isTooMany : fitsArity(command.arity, argv.length);
  if (!isCountRight) {
    if (isTooMany && checkNewerOption(command, argv[command.arity], around)) return false;
    const few = argv.length < Math.abs(command.arity) ? 'few' : 'many';
    around.report('command-arguments', at, `too ${few} arguments; expected ${usageOf(command)}`);
    return false;
  }
  if (request.maybeEmptyUnpackAt !== undefined)
    checkArityIfEmpty(command, { at: request.maybeEmptyUnpackAt, count: argv.length }, around.report);
  if (command.syntax === '') return true;
  const args = withoutCombinedXx(command, argv.slice(command.fullName.includes('|') ? 2 : 1));
  const syntax = parseSyntax(command);
  const matching = { mayHaveMore, target: around.target };
  const texts = args.map(({ text }) => text);
  const shape = JSON.stringify([command.fullName, mayHaveMore, texts]);
  const mismatch = around.validRequests?.has(shape) ? undefined : findMismatch(syntax, texts, matching);
  if (mismatch === undefined) around.validRequests?.add(shape);
  if (mismatch === undefined) {
    const conflict = findOptionConflict(syntax, texts);
    if (conflict !== undefined) {
      const { at: place = at, text } = args[conflict.index] ?? {};
      around.report('command-arguments', place, `${text} cannot be used together with ${conflict.first}`);
      return false;
    }
    checkFractionArgument(command, args, matching, around.report);
    return true;
  }
  const wrong = args[mismatch.index];
  const place = wrong?.at ?? args.at(-1)?.at ?? at;
  const { target } = around;
  const isTooNew = target && findMismatch(syntax, texts, { ...matching, target: undefined }) === undefined;
  if (isTooNew) reportTooNewOption(command, { at: place, text: wrong?.text, target }, around.report);
  else if (
    mismatch.expected.type in DESCRIPTION_BY_TYPE ||
    !checkNewerOption(command, wrong, around, mismatch.validOptions)
  )
    reportMismatch(command, { ...mismatch, wrong, at: place }, around.report);
  return false;
}

/** EXPIRE's documented syntax has one condition, but Redis also accepts XX together with GT or LT. */
function withoutCombinedXx({ name }: Command, args: readonly CallArgument[]): readonly CallArgument[] {
  if (!/^p?expire(?:at)?$/.test(name)) return args;
  const options = args.map(({ text }, i) => (i < 2 ? undefined : text?.toUpperCase()));
  return options.includes('GT') || options.includes('LT') ? args.filter((_, i) => options[i] !== 'XX') : args;
}

const KEYWORD_PATTERN = /^[a-z][a-z_-]*$/i;

/** Reports an unexpected argument that is, or may be, an option of a newer server. Returns whether it did. */
function checkNewerOption(
  command: Command,
  arg: CallArgument | undefined,
  settings: Pick<AnalysisSettings, 'report' | 'target'>,
  validOptions: readonly string[] = [],
): boolean {
  if (arg?.text === undefined || !KEYWORD_PATTERN.test(arg.text)) return false;
  const { at, text } = arg;
  const { report, target } = settings;
  const name = `${displayName(command.fullName)} ${text.toUpperCase()}`;
  const origin = findUnsupportedForm(displayName(command.fullName), text);
  if (origin !== undefined) reportUnsupported(name, { origin, at }, settings);
  else if (target === undefined || target.knowledge === 'tested') return false;
  else reportUnverified(name, { at, target, suggestion: nearestName(text, validOptions) }, report);
  return true;
}

const DESCRIPTION_BY_TYPE: Partial<Record<ExpectedType, string>> = {
  integer: 'an integer',
  positive: 'a positive integer',
  double: 'a number',
};

function reportMismatch(
  command: Command,
  {
    expected,
    validOptions,
    wrong,
    at,
  }: Mismatch & { readonly wrong: CallArgument | undefined; readonly at: number },
  report: Report,
): void {
  const name = displayName(command.fullName);
  const type = DESCRIPTION_BY_TYPE[expected.type];
  const meant = wrong?.text === undefined ? undefined : nearestName(wrong.text, validOptions);
  if (wrong === undefined)
    report('command-arguments', at, `an argument is missing at the end; expected ${usageOf(command)}`);
  else if (type !== undefined)
    report(
      'command-arguments',
      at,
      `the ${expected.name} argument of ${name} must be ${type}, not '${wrong.text}'`,
    );
  else if (meant === undefined)
    report(
      'command-arguments',
      at,
      `unexpected argument '${wrong.text ?? '...'}'; expected ${usageOf(command)}`,
    );
  else
    report('command-arguments', at, `${name} has no option '${wrong.text}'; did you mean ${meant}?`, {
      fix: spellingFix(wrong, meant),
    });
}
