/** Finds the scripts that a log mentions: in the errors of Redis 6 to 8 and Valkey, in slow logs, and in MONITOR output. */
import { stripVTControlCharacters } from 'node:util';
import { type ByteString, bytes } from '../../base/bytes.ts';
import { sha1Hex } from '../../embedded/scripting/redis-library.ts';
import { decodeStringLiteral, SourceFile } from '../../script-tools/project/embedded/text.ts';
import { findMeaning } from './meaning.ts';

/** One script, or one line of it. Valkey 9.1 doesn't say which script failed, so a mention may have only a line. */
export interface Mention {
  readonly sha1?: string | undefined;
  readonly functionName?: string | undefined;
  /** The start of the text that was passed to EVAL. The slow log keeps 128 bytes of it. */
  readonly prefix?: string | undefined;
  readonly line?: number | undefined;
  /** Set if a typed function has replaced `user_script` with a file. `line` is then a line of that file. */
  readonly file?: string | undefined;
  readonly message?: string | undefined;
  /** The number of keys, the keys and the arguments, if the log has all of them. */
  readonly operands?: readonly string[] | undefined;
  /** How long the slowest call took, or had taken when the server logged it. */
  readonly durationMs?: number | undefined;
}

export interface CountedMention extends Mention {
  readonly count: number;
}

const SHA1_PATTERN = /^[\da-f]{40}$/i;
const REDIS_6_ERROR_PATTERN = /\(call to f_([\da-f]{40})\): (.*)/;
const ERROR_SUFFIX_PATTERN = / script: (?:(\w+), )?on @(\S+?):(\d+)/;
const POSITION_PATTERN = /@?\buser_(?:script|function): ?(\d+):? ?/g;
const SLOW_SCRIPT_PATTERN = /\bScript (?:name|SHA1) is: (\w+)/;
const COMMAND_PATTERN = /\b(evalsha|eval|fcall)(?:_ro)?(?=["'\s]|$)/gi;
/** Matches the next word of a command as redis-cli, MONITOR, JSON and Node's `inspect` print it. `+` continues a word. */
const QUOTED_WORD_PATTERN =
  /(?:[\s,[]|\d+\) |["']?args["']?:)*(\+\s*)?(?:(["'`])((?:(?!\2)[^\\\n]|\\.)*)\2|(-?[\d.]+)(?=\s*[,\]]))/gy;
/** In the slow log, the client's address follows the command. */
const ADDRESS_PATTERN = /^(?:[\d.]{7,}|\[[\da-f:.]+\]|\/\S+):\d+$/;
const TRUNCATION_PATTERN = /(?:\.\.\. ?)?\(\d+ more (?:bytes|arguments)\)/;
/** In a slow log entry, a Unix time and the microseconds precede the command. */
const DURATION_BEFORE_COMMAND_PATTERN = /\b\d{10}[\s,]+(\d+)[\s,["']+$/;
/** The same microseconds, as ElastiCache and redis-py name them. */
const NAMED_DURATION_PATTERN = /(?:"Duration \(us\)"|'start_time': \d+, 'duration'): ?(\d+)/;
const MAX_ENTRY_HEAD_LENGTH = 200;
const MAX_MESSAGE_LENGTH = 400;
const MAX_COMMAND_LENGTH = 20_000;

/** Returns each script, line and kind of error once, in the order in which they first appear. */
export function parseLog(log: ByteString): readonly CountedMention[] {
  const text = stripVTControlCharacters(log).replaceAll('\r\n', '\n');
  const found: Mention[] = [];
  let start = 0;
  for (const line of text.split('\n')) {
    const error = parseError(line);
    if (error !== undefined) found.push(error);
    for (const { index, 0: word, 1: command = '' } of line.matchAll(COMMAND_PATTERN)) {
      const from = start + index + word.length;
      const call = parseCall(command.toLowerCase(), text.slice(from, from + MAX_COMMAND_LENGTH));
      if (call === undefined) continue;
      // ioredis attaches the command to its error, as `command: { name: 'evalsha', args: […] }`.
      const last = /\bname["']?: ?["']$/.test(line.slice(Math.max(0, index - 10), index))
        ? found.at(-1)
        : undefined;
      if (last?.message === undefined || last.operands !== undefined || !mayBeSameScript(last, call))
        found.push({ ...call, durationMs: parseDurationMs(text, start + index) });
      else found[found.length - 1] = { ...call, ...last, ...(last.sha1 === undefined && call) };
    }
    start += line.length + 1;
  }
  const counted = new Map<string, CountedMention>();
  for (const each of found) {
    const script = each.sha1 ?? each.functionName ?? each.prefix ?? each.message;
    // One line can fail in several ways. Their messages may also contain values, so compare what they mean.
    const id = `${script} ${each.file} ${each.line} ${findMeaning(each.message ?? '')}`;
    const known = counted.get(id);
    const isSlower = (each.durationMs ?? -1) > (known?.durationMs ?? -1);
    const example = known?.operands === undefined || isSlower ? each : known;
    const { durationMs } = isSlower ? each : (known ?? each);
    counted.set(id, { ...example, durationMs, count: (known?.count ?? 0) + 1 });
  }
  return [...counted.values()];
}

/** Returns the duration of the slow log entry whose command starts at `at`. */
function parseDurationMs(text: string, at: number): number | undefined {
  const before = text.slice(Math.max(0, at - MAX_ENTRY_HEAD_LENGTH), at);
  const record = before.slice(before.search(/[^{\n]*$/));
  const [, micros] =
    DURATION_BEFORE_COMMAND_PATTERN.exec(before.replace(/\d+\) |\(integer\)/g, '')) ??
    NAMED_DURATION_PATTERN.exec(record) ??
    [];
  return micros === undefined ? undefined : Number(micros) / 1000;
}

function mayBeSameScript({ sha1 }: Mention, call: Mention): boolean {
  return sha1 === undefined || call.sha1 === undefined || sha1 === call.sha1;
}

function identify(name: string | undefined): Mention {
  if (name === undefined) return {};
  return SHA1_PATTERN.test(name) ? { sha1: name.toLowerCase() } : { functionName: name };
}

function parseError(line: string): Mention | undefined {
  const [position] = line.includes('user_') ? line.matchAll(POSITION_PATTERN) : [];
  const [, sha1, rest] = REDIS_6_ERROR_PATTERN.exec(line) ?? [];
  if (rest !== undefined) return { sha1, line: position && Number(position[1]), message: cleanMessage(rest) };
  const suffix = ERROR_SUFFIX_PATTERN.exec(line);
  if (suffix !== null) {
    const [, name, file = '', number] = suffix;
    // Drop the log's own prefix, such as a time or the start of a JSON record.
    const before = line.slice(Math.max(0, suffix.index - MAX_MESSAGE_LENGTH), suffix.index);
    const message = cleanMessage(
      before.replace(/^.*(?:[^\\]": ?"|Error\]?: |\(error\) )|^.*?(?=\bERR )/, ''),
    );
    return {
      ...identify(name),
      line: Number(number),
      message,
      file: file.startsWith('user_') ? undefined : file,
    };
  }
  if (position !== undefined)
    return { line: Number(position[1]), message: cleanMessage(line.slice(position.index)) };
  const name = SLOW_SCRIPT_PATTERN.exec(line)?.[1];
  const ms = /\bafter (\d+) milliseconds/.exec(name === undefined ? '' : line)?.[1];
  return name === undefined
    ? undefined
    : { ...identify(name), durationMs: ms === undefined ? undefined : Number(ms) };
}

/** Removes the positions from a message, and what follows it in a JSON record. */
function cleanMessage(text: string): string {
  const [message = ''] = text.slice(0, MAX_MESSAGE_LENGTH).split(/\\n|(?<!\\)"[,}]/);
  return message
    .replace(POSITION_PATTERN, '')
    .replace(/^@enable_strict_lua:\d+: |^ERR |^\.$/g, '')
    .trim();
}

function parseCall(command: string, after: string): Mention | undefined {
  const [name = '', ...rest] = splitWords(after);
  const end = rest.findIndex((word, i) => i > Number(rest[0]) && ADDRESS_PATTERN.test(word));
  const words = end < 0 ? rest : rest.slice(0, end);
  const hasKeyCount = /^\d+$/.test(words[0] ?? '');
  // With one word on each line, only the address shows where the command ends.
  const hasEnd = end >= 0 || !after.startsWith('\n');
  const isComplete =
    hasEnd && hasKeyCount && words.length > Number(words[0]) && !TRUNCATION_PATTERN.test(words.join(' '));
  const operands = isComplete ? words : undefined;
  if (command === 'evalsha') return SHA1_PATTERN.test(name) ? { ...identify(name), operands } : undefined;
  if (command === 'fcall') return hasKeyCount ? { functionName: name, operands } : undefined;
  // Without quotes, the script's own line breaks look like the ends of arguments.
  const truncated = after.startsWith('\n')
    ? /^\n([\s\S]{128})\.\.\. \(\d+ more bytes\)/.exec(after)?.[1]
    : undefined;
  if (truncated !== undefined) return { prefix: truncated };
  if (after.startsWith(' ')) return undefined;
  if (hasKeyCount && !TRUNCATION_PATTERN.test(name)) return { sha1: sha1Hex(bytes(name)), operands };
  const isScript = hasKeyCount || /\b(?:redis\.|KEYS|ARGV|local )|^(?:--|#!lua)/.test(name);
  return isScript ? { prefix: name.split(TRUNCATION_PATTERN)[0], operands } : undefined;
}

/** Splits the text after a command's name into words: quoted, one on each line, or separated by spaces. */
function splitWords(after: string): readonly string[] {
  if (after.startsWith('\n')) return after.trim().split('\n');
  if (after.startsWith(' ')) return (after.split(/\n|"[,}]/, 1)[0] ?? '').trim().split(/ +/);
  const words: string[] = [];
  for (const { 1: plus, 3: quoted, 4: number = '' } of after.slice(1).matchAll(QUOTED_WORD_PATTERN)) {
    const word = quoted ?? number;
    const { value } = decodeStringLiteral(new SourceFile('', word), { start: 0, end: word.length }, false);
    words.push(plus === undefined ? value : (words.pop() ?? '') + value);
  }
  return words;
}
