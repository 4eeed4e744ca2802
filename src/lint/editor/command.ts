/** What an editor shows of a command, and of a request that is being written. */
import { type ByteString, bytes, fromText } from '../../base/bytes.ts';
import { commandTable } from '../../commands/table.ts';
import { type Command, FLAGS } from '../../core/command/command.ts';
import { resolveSubcommand } from '../../core/command/request.ts';
import { type Argument, readSyntax } from '../../core/command/syntax.ts';
import { pageOf, repliesOf, replyOf } from '../value/reply.ts';
import { isOptional, optionsAfter } from '../value/syntax-match.ts';
import { typeOfAny, typeText } from '../value/type-text.ts';
import { UNKNOWN } from '../value/value.ts';

/** The words of a request, as far as they are constant. */
type Words = readonly (string | undefined)[];

/** The commands that scripts may call. */
export function scriptCommands(): readonly Command[] {
  return [...commandTable.values()].filter(isForScripts);
}

/** What may follow in the request of a script: a command, a subcommand, or the name of an option. */
export function nextAfter(words: Words): readonly (Command | string)[] {
  if (words.length === 0) return scriptCommands();
  const command = commandOf(words);
  if (command === undefined) return [];
  if (words.length === 1 && command.subcommands !== undefined) return command.subcommands;
  return optionsAfter(readSyntax(command), words.slice(nameLength(command)).map(bytesOf));
}

export function isForScripts({ mask, isInternal }: Command): boolean {
  return (mask & FLAGS.noscript) === 0 && isInternal !== true;
}

/** The command of a request, or its subcommand. Undefined for one that does not exist. */
export function commandOf([name, second]: Words): Command | undefined {
  const command = name === undefined ? undefined : commandTable.get(name.toLowerCase());
  return (
    command &&
    resolveSubcommand(command, [name, second].map((word) => bytes(word ?? '')).slice(0, second ? 2 : 1))
  );
}

/** The type that a request has in Lua. */
export function replyText(command: Command, words: Words): string {
  const request = {
    words: words.map((text) => ({ text: bytesOf(text), value: UNKNOWN, at: 0, written: undefined })),
    isOpen: false,
  };
  const reply = pageOf(command.fullName) ?? replyOf(command, request);
  return reply === UNKNOWN ? typeOfAny(repliesOf(command)) : typeText(reply);
}

function bytesOf(text: string | undefined): ByteString | undefined {
  return text === undefined ? undefined : fromText(text);
}

/** How many words the name of a command has. */
function nameLength({ fullName }: Command): number {
  return fullName.includes('|') ? 2 : 1;
}

/** Which argument of its syntax the word at an index belongs to; undefined for the name itself. */
export function argumentAt(command: Command, words: Words, index: number): number | undefined {
  const args = readSyntax(command);
  const at = index - nameLength(command);
  if (at < 0 || args.length === 0) return undefined;
  const firstOption = args.findIndex(isOptional);
  const fixed = firstOption < 0 ? args.length : firstOption;
  if (at < fixed) return at;
  for (let i = index; i >= fixed + nameLength(command); i--) {
    const word = words[i]?.toUpperCase();
    const found = word === undefined ? -1 : args.findIndex((argument) => hasToken(argument, word));
    if (found >= 0) return found;
  }
  return Math.min(fixed, args.length - 1);
}

function hasToken({ token, parts = [] }: Argument, word: string): boolean {
  return token === word || parts.some((part) => hasToken(part, word));
}
