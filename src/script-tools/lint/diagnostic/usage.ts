/** Formats a command's syntax as the Redis documentation does: `SET key value [NX|XX] [EX seconds|PX milliseconds]`. */

import type { Command } from '../../../embedded/core/command/command.ts';
import { type Argument, parseSyntax } from '../../../embedded/core/command/syntax.ts';

export function usageOf(command: Command): string {
  return usageParts(command).join(' ');
}

/** Returns the command's name, followed by the syntax of each argument. */
export function usageParts(command: Command): readonly string[] {
  return [displayName(command.fullName), ...parseSyntax(command).map(formatArgument)];
}

/** Converts `config|get` to `CONFIG GET`. */
export function displayName(fullName: string): string {
  return fullName.replace('|', ' ').toUpperCase();
}

function formatArgument(argument: Argument): string {
  const { flags = [], token } = argument;
  const value = formatValue(argument);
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

/** Formats the value that follows an argument's keyword. It is empty for a bare keyword such as NX. */
function formatValue({ name, type, parts }: Argument): string {
  if (type === 'pure-token') return '';
  return parts === undefined ? name : parts.map(formatArgument).join(type === 'oneof' ? '|' : ' ');
}
