/** Finds commands and options that are newer than the `--target` version. */
import { isIn, type Origin } from '../../compat/release.ts';
import type { Command } from '../../core/command/command.ts';
import { type Argument, readSyntax } from '../../core/command/syntax.ts';
import { error, type Report } from '../finding/rule.ts';
import { describeOrigin, type Target } from '../finding/target.ts';
import { shownName } from '../finding/usage.ts';
import type { Settings } from '../value/frame.ts';
import type { Word } from '../value/word.ts';

export const TOO_NEW = error('a command or option that is newer than the `--target` version');

export function checkTooNew(
  command: Origin & Pick<Command, 'fullName'>,
  at: number,
  { report, target }: Pick<Settings, 'report' | 'target'>,
): void {
  if (target === undefined || isIn(target.release, command)) return;
  const name = shownName(command.fullName);
  report('too-new', at, `${name} is not available in ${target.text}; it requires ${describeOrigin(command)}`);
}

/** Reports an option that the target version lacks. `text` is that option, as written in the script. */
export function reportTooNewOption(
  command: Command,
  { at, text, target }: Pick<Word, 'at' | 'text'> & { readonly target: Target },
  report: Report,
): void {
  const origin = originOfOption(readSyntax(command), text?.toUpperCase(), target);
  const required = origin === undefined ? 'a newer server' : describeOrigin(origin);
  report(
    'too-new',
    at,
    `${shownName(command.fullName)} does not support '${text}' in ${target.text}; it requires ${required}`,
  );
}

/** Finds the argument that the target lacks and that contains the keyword. */
function originOfOption(
  syntax: readonly Argument[],
  keyword: string | undefined,
  target: Target,
): Origin | undefined {
  const contains = ({ token, parts = [] }: Argument): boolean => token === keyword || parts.some(contains);
  const argument = keyword === undefined ? undefined : syntax.find(contains);
  if (argument === undefined || !isIn(target.release, argument)) return argument;
  return originOfOption(argument.parts ?? [], keyword, target);
}

/** Reports a call of a library function that the target version lacks. */
export function checkTooNewFunction(
  name: string | undefined,
  at: number,
  { report, target }: Pick<Settings, 'report' | 'target'>,
): void {
  const origin = { since: '8.4.0' };
  if (name !== 'cjson.decode_array_with_array_mt' || target === undefined || isIn(target.release, origin))
    return;
  report('too-new', at, `${name} is not available in ${target.text}; it requires ${describeOrigin(origin)}`);
}
