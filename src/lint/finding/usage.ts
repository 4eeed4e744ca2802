/** The syntax of a command as its documentation shows it: `SET key value [NX|XX] [EX seconds|PX milliseconds]`. */

import type { Command } from '../../core/command/command.ts';
import { type Argument, readSyntax } from '../../core/command/syntax.ts';

export function usageOf(command: Command): string {
  return usageParts(command).join(' ');
}

/** Its name, and each of its arguments. */
export function usageParts(command: Command): readonly string[] {
  return [shownName(command.fullName), ...readSyntax(command).map(show)];
}

/** `CONFIG GET` for `config|get`. */
export function shownName(fullName: string): string {
  return fullName.replace('|', ' ').toUpperCase();
}

function show(argument: Argument): string {
  const { flags = [], token } = argument;
  const value = shownValue(argument);
  const once =
    token === undefined || value === '' ? `${tokenText(token)}${value}` : `${tokenText(token)} ${value}`;
  let text = once;
  if (flags.includes('multiple_token')) text = `${once} [${once} ...]`;
  else if (flags.includes('multiple')) text = `${once} [${value} ...]`;
  return flags.includes('optional') ? `[${text}]` : text;
}

function tokenText(token: string | undefined): string {
  return token === '' ? '""' : (token ?? '');
}

/** What follows the token, if anything does. */
function shownValue({ name, type, parts }: Argument): string {
  if (type === 'pure-token') return '';
  return parts === undefined ? name : parts.map(show).join(type === 'oneof' ? '|' : ' ');
}
