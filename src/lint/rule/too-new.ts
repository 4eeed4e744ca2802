/** Finds commands and options that are newer than the `--target` version. */
import { isIn, type Origin } from '../../compat/release.ts';
import type { Command } from '../../core/command/command.ts';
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
  { fullName }: Command,
  { at, text, target }: Pick<Word, 'at' | 'text'> & { readonly target: Target },
  report: Report,
): void {
  report(
    'too-new',
    at,
    `${shownName(fullName)} does not support '${text}' in ${target.text}; it requires a newer server`,
  );
}
