/**
 * Reports commands and subcommands that don't exist. A command that may come from a module or a newer server only gets
 * the `unfamiliar-command` warning.
 */
import { nearestName } from '../../../base/option-name.ts';
import { commandTable } from '../../../embedded/commands/table.ts';
import { type IntroducedIn, includesFeature } from '../../../embedded/compat/release.ts';
import { findUnsupportedCommand } from '../../../embedded/compat/unsupported.ts';
import type { Command } from '../../../embedded/core/command/command.ts';
import { errorRule, type Report, warningRule } from '../diagnostic/rule.ts';
import { describeSinceVersions } from '../diagnostic/target.ts';
import { displayName } from '../diagnostic/usage.ts';
import { type CallArgument, spellingFix } from '../value/call-argument.ts';
import type { AnalysisSettings } from '../value/frame.ts';
import { checkTooNew } from './too-new.ts';

export const UNFAMILIAR_COMMAND = warningRule(
  'an unknown command that may belong to a module or a newer server',
);

export const UNKNOWN_COMMAND = errorRule('a command or subcommand that does not exist');

/** From these releases on, a target may have commands that tidelock doesn't know. */
const FIRST_UNKNOWN_RELEASES: Readonly<Record<string, IntroducedIn>> = {
  redis: { since: '8.4.0' },
  valkey: { valkeySince: '9.1.0' },
};

/**
 * Reports an unknown command. A name that resembles no known command is probably not a typo, and a newer server may
 * have it.
 */
export function reportUnknownCommand(
  arg: CallArgument,
  { report, target }: Pick<AnalysisSettings, 'report' | 'target'>,
): void {
  const { at, text: name = '' } = arg;
  const unsupported = findUnsupportedCommand(name);
  if (unsupported !== undefined) {
    const origin = { since: `${unsupported.since}.0`, fullName: name };
    if (target !== undefined && !includesFeature(target.release, origin))
      checkTooNew(origin, at, { report, target });
    else reportUnsupported(displayName(name), { ...unsupported, at }, report);
    return;
  }
  const nearest = nearestName(name, commandTable.declaredNames)?.toUpperCase();
  const isSlip = nearest !== undefined && isMisspelt(name.toUpperCase(), nearest);
  const isNewer =
    target === undefined ||
    includesFeature(target.release, FIRST_UNKNOWN_RELEASES[target.release.product] ?? {});
  const text = withSuggestion(`unknown command '${name}'`, isSlip ? nearest : undefined);
  if (!isSlip && isNewer)
    report(
      'unfamiliar-command',
      at,
      `${text}: it is not in Redis 8.12 or Valkey 9.1; if it comes from a module or a newer server, silence this warning`,
    );
  else report('unknown-command', at, text, { fix: spellingFix(arg, isSlip ? nearest : undefined) });
}

/** Warns about a command or option that Redis has but tidelock lacks. */
export function reportUnsupported(
  name: string,
  { since, at }: { readonly since: string; readonly at: number },
  report: Report,
): void {
  report(
    'unfamiliar-command',
    at,
    `${name} requires Redis ${since}; tidelock does not support it, so its arguments are not checked`,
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
  report: Report,
): void {
  const known = subcommands.map((each) => each.name.toUpperCase());
  const wrong = `${displayName(fullName)} has no subcommand '${arg.text}'`;
  const nearest = nearestName(arg.text ?? '', known);
  report('unknown-command', arg.at, withSuggestion(wrong, nearest), { fix: spellingFix(arg, nearest) });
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
