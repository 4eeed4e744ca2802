/** Parses EVAL, EVALSHA and FCALL commands, as slow logs, MONITOR, loggers and Node's `inspect` print them. */
import { bytes, fromText } from '../../base/bytes.ts';
import { sha1Hex } from '../../embedded/scripting/redis-library.ts';
import { SourceFile } from '../../script-tools/project/embedded/source/file-position.ts';
import { decodeStringLiteral } from '../../script-tools/project/embedded/source/string-literal.ts';
import { identify, type LoggedCall, type LoggedScript } from './mention.ts';

export const COMMAND_PATTERN = /\b(evalsha|eval|fcall)(?:_ro)?(?=["'\s]|$)/gi;
/** Matches the next word of a command: a string, a number or a Buffer. `+` continues a word. */
const QUOTED_WORD_PATTERN =
  /(?:[\s,[]|\d+\) |["']?args["']?:)*(\+\s*)?(?:(["'`])((?:(?!\2)[^\\\n]|\\.)*)\2|(-?[\d.]+)(?=\s*[,\]])|<Buffer ([\da-f ]*)>)/gy;
/** Matches what follows the last word: the end of the array, or of MONITOR's line. */
const END_PATTERN = /^(?:\s*\]|[ \t]*\n(?![ \t]+\S))/;
/** Matches what follows unquoted words: the end of the line, or of the JSON or Python string that contains them. */
const UNQUOTED_END_PATTERN = /\n|["'][,}]/;
const ESCAPE_PATTERN = /(?:\\u[\da-f]{4})+|\\u\{[\da-f]+\}|\\x[\da-f]{2}|\\./gi;
/** A logger that decodes binary data as UTF-8 leaves these in place of the bytes. */
const REPLACEMENT_CHARACTER = '\xef\xbf\xbd';
/** In the slow log, the client's address follows the command. */
const ADDRESS_PATTERN = /^(?:[\d.]{7,}|\[[\da-f:.]+\]|\/\S+):\d+$/;
const TRUNCATION_PATTERN = /(?:\.\.\. ?)?\(\d+ more (?:bytes|arguments)\)/;

/** Parses the text after a command's name. */
export function parseCall(command: string, after: string): (LoggedScript & LoggedCall) | undefined {
  // Without quotes, the script's own line breaks look like the ends of arguments.
  const truncated = command === 'eval' && /^\n([\s\S]{128})\.\.\. \(\d+ more bytes\)/.exec(after)?.[1];
  if (truncated) return { prefix: truncated, isTruncated: true };
  if (command === 'eval' && after.startsWith(' ')) return undefined;
  const { words, hasEnd } = splitWords(after);
  const end = hasEnd ? undefined : findClientAddress(words);
  const call = describeCall(command, words.slice(0, end), hasEnd || end !== undefined);
  return call && { ...call, isUnquoted: after.startsWith(' ') };
}

/**
 * Returns the index of the address that ends a slow log entry's command. An argument may be an address too, so it prefers
 * one that is followed by the client's name, and then by nothing or by the next entry's ID and time.
 */
function findClientAddress(words: readonly string[]): number | undefined {
  const isAddress = (at: number): boolean => ADDRESS_PATTERN.test(words[at] ?? '');
  const endsEntry = (at: number): boolean =>
    !isAddress(at + 1) && /^(?:\d+ \d{10})?$/.test(words.slice(at + 2, at + 4).join(' '));
  const addresses = [...words.keys()].filter((at) => at > Number(words[1]) + 1 && isAddress(at));
  // In a log with other lines between the entries, an address after the next command belongs to that command.
  const next = words.findIndex((word) => /^(?:evalsha|eval|fcall)(?:_ro)?$/i.test(word));
  return addresses.find((at) => (next < 0 || at < next) && endsEntry(at)) ?? addresses[0];
}

/** @param hasEnd whether no word is missing at the end */
export function describeCall(
  command: string,
  [name = '', ...words]: readonly string[],
  hasEnd: boolean,
): (LoggedScript & LoggedCall) | undefined {
  const hasKeyCount = /^\d+$/.test(words[0] ?? '');
  const text = words.join(' ');
  const isIntact = !TRUNCATION_PATTERN.test(text) && !text.includes(REPLACEMENT_CHARACTER);
  const isComplete = hasEnd && hasKeyCount && words.length > Number(words[0]) && isIntact;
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
  if (after.startsWith(' ')) {
    const [line = '', rest] = after.split(UNQUOTED_END_PATTERN, 2);
    return { words: line.trim().split(/ +/), hasEnd: rest !== undefined };
  }
  const words: string[] = [];
  let end = 1;
  for (const match of after.slice(1).matchAll(QUOTED_WORD_PATTERN)) {
    const { 0: all, 1: plus, 3: quoted, 4: number = '', 5: hex } = match;
    const value =
      hex === undefined
        ? decodeEscapes(quoted ?? number, after.startsWith('"'))
        : Buffer.from(hex.replaceAll(' ', ''), 'hex').latin1Slice();
    words.push(plus === undefined ? value : (words.pop() ?? '') + value);
    end += all.length;
  }
  // A numbered list is a slow log entry, whose last words are the client's address and name.
  return { words, hasEnd: !/^"\n\s*\d+\) /.test(after) && END_PATTERN.test(after.slice(end)) };
}

/** @param hasByteEscapes whether `\xff` is a byte, as in Redis's output, or a character, as in that of `inspect` */
function decodeEscapes(word: string, hasByteEscapes: boolean): string {
  return word.replace(ESCAPE_PATTERN, (sequence) => {
    if (sequence === '\\a') return '\x07';
    const { value } = decodeStringLiteral(
      new SourceFile('', sequence),
      { start: 0, end: sequence.length },
      false,
    );
    return sequence[1] === 'u' || (sequence[1] === 'x' && !hasByteEscapes) ? fromText(value) : value;
  });
}
