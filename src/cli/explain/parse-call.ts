/** Parses EVAL, EVALSHA and FCALL commands, as slow logs, MONITOR, loggers and Node's `inspect` print them. */
import { bytes } from '../../base/bytes.ts';
import { sha1Hex } from '../../embedded/scripting/redis-library.ts';
import { decodeStringLiteral, SourceFile } from '../../script-tools/project/embedded/text.ts';
import { identify, type Mention } from './mention.ts';

export const COMMAND_PATTERN = /\b(evalsha|eval|fcall)(?:_ro)?(?=["'\s]|$)/gi;
/** Matches the next word of a command: a string, a number or a Buffer. `+` continues a word. */
const QUOTED_WORD_PATTERN =
  /(?:[\s,[]|\d+\) |["']?args["']?:)*(\+\s*)?(?:(["'`])((?:(?!\2)[^\\\n]|\\.)*)\2|(-?[\d.]+)(?=\s*[,\]])|<Buffer ([\da-f ]*)>)/gy;
/** Matches what follows the last word: the end of the array, or of MONITOR's line. */
const END_PATTERN = /^(?:\s*\]|[ \t]*$|\n(?![ \t]))/;
/** In the slow log, the client's address follows the command. */
const ADDRESS_PATTERN = /^(?:[\d.]{7,}|\[[\da-f:.]+\]|\/\S+):\d+$/;
const TRUNCATION_PATTERN = /(?:\.\.\. ?)?\(\d+ more (?:bytes|arguments)\)/;

/** Parses the text after a command's name. */
export function parseCall(command: string, after: string): Mention | undefined {
  // Without quotes, the script's own line breaks look like the ends of arguments.
  const truncated = command === 'eval' && /^\n([\s\S]{128})\.\.\. \(\d+ more bytes\)/.exec(after)?.[1];
  if (truncated) return { prefix: truncated, isTruncated: true };
  if (command === 'eval' && after.startsWith(' ')) return undefined;
  const { words, hasEnd } = splitWords(after);
  const end = hasEnd
    ? -1
    : words.findIndex((word, i) => i > Number(words[1]) + 1 && ADDRESS_PATTERN.test(word));
  return describeCall(command, end < 0 ? words : words.slice(0, end), hasEnd || end >= 0);
}

/** @param hasEnd whether no word is missing at the end */
export function describeCall(
  command: string,
  [name = '', ...words]: readonly string[],
  hasEnd: boolean,
): Mention | undefined {
  const hasKeyCount = /^\d+$/.test(words[0] ?? '');
  const isComplete =
    hasEnd && hasKeyCount && words.length > Number(words[0]) && !TRUNCATION_PATTERN.test(words.join(' '));
  const call = { operands: isComplete ? words : undefined, isTruncated: !isComplete };
  if (command === 'evalsha')
    return identify(name).sha1 === undefined ? undefined : { ...identify(name), ...call };
  if (command === 'fcall') return hasKeyCount ? { functionName: name, ...call } : undefined;
  if (hasKeyCount && !TRUNCATION_PATTERN.test(name)) return { sha1: sha1Hex(bytes(name)), ...call };
  const isScript = hasKeyCount || /\b(?:redis\.|KEYS|ARGV|local )|^(?:--|#!lua)/.test(name);
  return isScript ? { prefix: name.split(TRUNCATION_PATTERN)[0], ...call } : undefined;
}

/** Splits the text after a command's name into words: quoted, one on each line, or separated by spaces. */
function splitWords(after: string): { readonly words: readonly string[]; readonly hasEnd: boolean } {
  // With one word on each line, only the address shows where the command ends.
  if (after.startsWith('\n')) return { words: after.trim().split('\n'), hasEnd: false };
  if (after.startsWith(' '))
    return { words: (after.split(/\n|"[,}]/, 1)[0] ?? '').trim().split(/ +/), hasEnd: true };
  const words: string[] = [];
  let end = 1;
  for (const match of after.slice(1).matchAll(QUOTED_WORD_PATTERN)) {
    const { 0: all, 1: plus, 3: quoted, 4: number = '', 5: hex } = match;
    const word = quoted ?? number;
    const value =
      hex === undefined
        ? decodeStringLiteral(new SourceFile('', word), { start: 0, end: word.length }, false).value
        : Buffer.from(hex.replaceAll(' ', ''), 'hex').latin1Slice();
    words.push(plus === undefined ? value : (words.pop() ?? '') + value);
    end += all.length;
  }
  // A numbered list is a slow log entry, whose last words are the client's address and name.
  return { words, hasEnd: !/^"\n\s*\d+\) /.test(after) && END_PATTERN.test(after.slice(end)) };
}
