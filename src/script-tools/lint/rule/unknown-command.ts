/**
 * Reports commands and subcommands that don't exist. A command that may come from a module or a newer server only gets
 * the `unfamiliar-command` warning.
 */
import { nearestName } from '../../../base/input/name-suggestion.ts';
import { commandTable } from '../../../embedded/commands/table.ts';
import { describeNewest } from '../../../embedded/compat/known-releases.ts';
import {
  describeSinceVersions,
  type IntroducedIn,
  includesFeature,
} from '../../../embedded/compat/release.ts';
import { findUnsupportedCommand, findUnsupportedForm } from '../../../embedded/compat/unsupported.ts';
import type { Command } from '../../../embedded/core/command/command.ts';
import { errorRule, warningRule } from '../diagnostic/rule.ts';
import { reportUnverified } from '../diagnostic/unverified.ts';
import { displayName } from '../diagnostic/usage.ts';
import { type CallArgument, spellingFix } from '../value/call-argument.ts';
import type { AnalysisSettings } from '../value/frame.ts';
import { checkAvailability } from './too-new.ts';

export const UNFAMILIAR_COMMAND = warningRule(
  'a command or option that may belong to a module or a newer server',
);

export const UNKNOWN_COMMAND = errorRule('a command or subcommand that does not exist');

/**
 * Reports an unknown command. A name that resembles no known command is probably not a typo, and a newer server may
 * have it.
 */
export function reportUnknownCommand(
  arg: CallArgument,
  settings: Pick<AnalysisSettings, 'report' | 'target'>,
): void {
  const { report, target } = settings;
  const { at, text: name = '' } = arg;
  const origin = findUnsupportedCommand(name);
  if (origin !== undefined) {
    reportUnsupported(displayName(name), { origin, at }, settings);
    return;
  }
  const nearest = nearestName(name, commandTable.declaredNames)?.toUpperCase();
  const suggestion = nearest !== undefined && isMisspelt(name.toUpperCase(), nearest) ? nearest : undefined;
  const text = withSuggestion(`unknown command '${name}'`, suggestion);
  if (target?.knowledge === 'none') reportUnverified(displayName(name), { at, target, suggestion }, report);
  else if (suggestion === undefined && mayHaveOtherCommands(target))
    report(
      'unfamiliar-command',
      at,
      `${text}: it is not in ${describeNewest('redis', 'documented')} or ${describeNewest('valkey', 'documented')}; if it comes from a module or a newer server, silence this warning`,
    );
  else report('unknown-command', at, text, { fix: spellingFix(arg, suggestion) });
}

/** On an unspecified or recent server, a name that resembles no command is more likely a module's than a mistake. */
function mayHaveOtherCommands(target: AnalysisSettings['target']): boolean {
  return target === undefined || includesFeature(target.release, { since: '8.4.0', valkeySince: '9.1.0' });
}

/** Reports a command or option that a real server has but tidelock lacks. It is only an error if the target lacks it too. */
export function reportUnsupported(
  name: string,
  { origin, at }: { readonly origin: IntroducedIn; readonly at: number },
  settings: Pick<AnalysisSettings, 'report' | 'target'>,
): void {
  const addition = { name, since: origin.since, valkeySince: origin.valkeySince };
  if (checkAvailability(name, { origin, at, addition }, settings)) return;
  settings.report(
    'unfamiliar-command',
    at,
    `${name} requires ${describeSinceVersions(origin)}; tidelock does not support it, so its arguments are not checked`,
  );
}

/** Warns about a JSON command on a target that only has it if a module is loaded. */
export function checkJsonModule(
  command: Command,
  at: number,
  { report, target }: Pick<AnalysisSettings, 'report' | 'target'>,
): void {
  if (target === undefined || includesFeature(target.release, command)) return;
  const required = `${describeSinceVersions(command)}, or a JSON module in ${target.displayName}`;
  report('unfamiliar-command', at, `${displayName(command.fullName)} requires ${required}`);
}

export function reportUnknownSubcommand(
  { fullName, subcommands = [] }: Command,
  arg: CallArgument,
  settings: Pick<AnalysisSettings, 'report' | 'target'>,
): void {
  const { report, target } = settings;
  const { at, text = '' } = arg;
  const name = `${displayName(fullName)} ${text.toUpperCase()}`;
  const origin = findUnsupportedForm(fullName, text);
  const suggestion = nearestName(
    text,
    subcommands.map((each) => each.name.toUpperCase()),
  );
  const wrong = `${displayName(fullName)} has no subcommand '${arg.text}'`;
  if (origin !== undefined) reportUnsupported(name, { origin, at }, settings);
  else if (target?.knowledge === 'none') reportUnverified(name, { at, target, suggestion }, report);
  else
    report('unknown-command', at, withSuggestion(wrong, suggestion), { fix: spellingFix(arg, suggestion) });
}

/**
 * Whether two names differ by at most one substitution, insertion, deletion or transposition (a Damerau-Levenshtein
 * distance of at most 1).
 */
function isMisspelt(name: string, right: string): boolean {
  let start = 0;
  while (start < name.length && name[start] === right[start]) start++;
  let end = 0;
  while (end < Math.min(name.length, right.length) - start && name.at(-1 - end) === right.at(-1 - end)) end++;
  const [a, b] = [name.slice(start, name.length - end), right.slice(start, right.length - end)];
  return Math.max(a.length, b.length) <= 1 || (a.length === 2 && a === `${b[1]}${b[0]}`);
}

function withSuggestion(text: string, nearest: string | undefined): string {
  return nearest === undefined ? text : `${text}; did you mean ${nearest}?`;
}
