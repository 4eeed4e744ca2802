/** Command lookups for editors: completions, return types and the current argument of a call that is being typed. */
import { type ByteString, bytes, fromText } from '../../../base/bytes.ts';
import { commandTable } from '../../../embedded/commands/table.ts';
import { type Command, FLAGS } from '../../../embedded/core/command/command.ts';
import { resolveSubcommand } from '../../../embedded/core/command/request.ts';
import { type Argument, parseSyntax } from '../../../embedded/core/command/syntax.ts';
import { formatType, formatUnionType } from '../value/format-type.ts';
import { inferReply, possibleRepliesOf, scanReplyOf } from '../value/reply.ts';
import { isOptional, optionsAfter } from '../value/syntax-match.ts';
import { UNKNOWN } from '../value/value.ts';

/** The arguments of a `redis.call`, starting with the command name. Non-constant arguments are undefined. */
type ConstantArguments = readonly (string | undefined)[];

/** The commands that scripts may call. */
export function scriptCommands(): readonly Command[] {
  return [...commandTable.values()].filter(isAllowedInScripts);
}

/** Returns what may follow these arguments: commands, subcommands or option names. */
export function completionsAfter(args: ConstantArguments): readonly (Command | string)[] {
  if (args.length === 0) return scriptCommands();
  const command = commandOf(args);
  if (command === undefined) return [];
  if (args.length === 1 && command.subcommands !== undefined) return command.subcommands;
  return optionsAfter(parseSyntax(command), args.slice(nameArgumentCount(command)).map(bytesOf));
}

export function isAllowedInScripts({ mask, isInternal }: Command): boolean {
  return (mask & FLAGS.noscript) === 0 && isInternal !== true;
}

/** Looks up the command or subcommand that these arguments name. Returns undefined if it doesn't exist. */
export function commandOf([name, second]: ConstantArguments): Command | undefined {
  const command = name === undefined ? undefined : commandTable.get(name.toLowerCase());
  return (
    command &&
    resolveSubcommand(command, [name, second].map((arg) => bytes(arg ?? '')).slice(0, second ? 2 : 1))
  );
}

/** Returns the Lua type of the command's reply, for display. */
export function replyTypeText(command: Command, argv: ConstantArguments): string {
  const request = {
    args: argv.map((text) => ({ text: bytesOf(text), value: UNKNOWN, at: 0, expression: undefined })),
    mayHaveMore: false,
  };
  const reply = scanReplyOf(command.fullName) ?? inferReply(command, request);
  return reply === UNKNOWN ? formatUnionType(possibleRepliesOf(command)) : formatType(reply);
}

function bytesOf(text: string | undefined): ByteString | undefined {
  return text === undefined ? undefined : fromText(text);
}

/** The number of words in a command's name: 2 for a subcommand, otherwise 1. */
function nameArgumentCount({ fullName }: Command): number {
  return fullName.includes('|') ? 2 : 1;
}

/**
 * Maps the index of an argument in a call to the index of its parameter in the command's syntax. Returns undefined for
 * the command name.
 */
export function parameterIndexAt(
  command: Command,
  argv: ConstantArguments,
  index: number,
): number | undefined {
  const args = parseSyntax(command);
  const at = index - nameArgumentCount(command);
  if (at < 0 || args.length === 0) return undefined;
  const firstOption = args.findIndex(isOptional);
  const fixed = firstOption < 0 ? args.length : firstOption;
  if (at < fixed) return at;
  for (let i = index; i >= fixed + nameArgumentCount(command); i--) {
    const arg = argv[i]?.toUpperCase();
    const found = arg === undefined ? -1 : args.findIndex((argument) => hasToken(argument, arg));
    if (found >= 0) return found;
  }
  return Math.min(fixed, args.length - 1);
}

function hasToken({ token, parts = [] }: Argument, arg: string): boolean {
  return token === arg || parts.some((part) => hasToken(part, arg));
}
