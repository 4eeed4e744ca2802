/**
 * Finds the scripts that a log mentions: in errors, in slow logs, and in MONITOR output. It takes the log in chunks, and
 * keeps little more than the current line.
 */
import { stripVTControlCharacters } from 'node:util';
import { bytes, fromText, toText } from '../../base/bytes.ts';
import { identify, type Mention, MentionCounter } from './mention.ts';
import { COMMAND_PATTERN, describeCall, parseCall } from './parse-call.ts';

const SHA1_PATTERN = /(?<![\da-f])[\da-f]{40}(?![\da-f])/gi;
/** Most lines of a log contain none of these. */
const RELEVANT_PATTERN = /script|user_function|eval|fcall|\.[a-z]+:\d|(?<![\da-f])[\da-f]{40}/i;
/** Redis 6 has `f_` before the SHA1, and Dragonfly doesn't. */
const ERROR_PREFIX_PATTERN = /\(call to (f_)?([\da-f]{40})\): (.*)/;
const ERROR_SUFFIX_PATTERN = / script: (?:(\w+), )?on @(\S.{0,300}?):(\d+)/;
const POSITION_PATTERN = /(?:@|\[string \\?")?\buser_(?:script|function)(?:\\?"\])?: ?(\d+):? ?/g;
/** Matches the position that a typed script puts into its errors. A frame of a stack trace also has a column. */
const FILE_POSITION_PATTERN = /(?<=^|[ \t"'([=])@?([^ \t"'([=]{1,300}\.[a-z]+):(\d+)(?!:?\d)/g;
const OTHER_ERROR_PATTERN = /\bERR\b|[Ee]rror|ERROR|Exception/;
const SLOW_SCRIPT_PATTERN = /\bScript (?:name|SHA1) is: (\w+)/;
/** In a slow log entry, a Unix time and the microseconds precede the command. */
const DURATION_BEFORE_COMMAND_PATTERN = /\b\d{10}[\s,]+(\d+)[\s,["']+$/;
/** The same microseconds, as ElastiCache and redis-py name them. */
const NAMED_DURATION_PATTERN = /(?:"Duration \(us\)"|'start_time': \d+, 'duration'): ?(\d+)/;
const MAX_ENTRY_HEAD_LENGTH = 200;
const MAX_MESSAGE_LENGTH = 400;
const MAX_COMMAND_LENGTH = 20_000;
/** A longer line is read as several. */
const MAX_LINE_LENGTH = 4 * 2 ** 20;
const MAX_JSON_DEPTH = 12;

export class LogParser {
  readonly #counter = new MentionCounter();
  readonly #isKnown: (sha1: string) => boolean;
  readonly #hasLine: (file: string, line: number) => boolean;
  /** The end of what has been parsed, followed by the rest from `#position`. */
  #text = '';
  #position = 0;
  /** Not counted yet, because the command that it belongs to may follow. */
  #last: Mention | undefined;

  /**
   * @param isKnown whether a script has this SHA1, which tells it from a Git commit or a request ID
   * @param hasLine whether this line of a file belongs to a script, which tells it from other code and from a host and port
   */
  constructor(isKnown: (sha1: string) => boolean, hasLine = (_file: string, _line: number) => false) {
    this.#hasLine = hasLine;
    this.#isKnown = isKnown;
  }

  write(chunk: string): void {
    const text = this.#text.slice(this.#position) + chunk;
    const plain = text.includes('\x1b') ? stripColours(text) : text;
    const parsed = this.#text.slice(Math.max(0, this.#position - MAX_ENTRY_HEAD_LENGTH), this.#position);
    [this.#text, this.#position] = [parsed + plain.replace(/\r\n|\r(?!$)/g, '\n'), parsed.length];
    this.#parseLines(this.#text.length - MAX_COMMAND_LENGTH);
  }

  end(): MentionCounter {
    this.#text += '\n';
    this.#parseLines(this.#text.length);
    this.#add(undefined);
    return this.#counter;
  }

  #parseLines(limit: number): void {
    for (;;) {
      const start = this.#position;
      const lineBreak = this.#text.indexOf('\n', start);
      const end = Math.min(lineBreak < 0 ? Number.POSITIVE_INFINITY : lineBreak, start + MAX_LINE_LENGTH);
      if (end >= limit) return;
      const line = this.#text.slice(start, end);
      if (RELEVANT_PATTERN.test(line)) this.#parseLine(line, start);
      this.#position = end + 1;
    }
  }

  #parseLine(line: string, start: number): void {
    const record = parseJsonRecord(line);
    const errors = record?.strings.flatMap((each) => each.split('\n'));
    const error = this.#parseError(errors ?? [line]);
    if (error !== undefined && record?.call !== undefined && mayBeSameScript(error, record.call))
      this.#add({ ...error, ...record.call });
    else if (error !== undefined) this.#add(this.#identify(error, line));
    else if (record?.call !== undefined)
      this.#add({ ...this.#parseOtherError(errors ?? [], ''), ...record.call });
    if (record?.call !== undefined || this.#parseCalls(line, start) || error !== undefined) return;
    const other = this.#parseOtherError(errors ?? [line], line);
    if (other?.sha1 !== undefined) this.#add(other);
  }

  /** Reads an error in a server's wording, or any message that names a line of a script's file. */
  #parseError(strings: readonly string[]): Mention | undefined {
    const error = strings.map(parseError).find(Boolean);
    if (error?.line !== undefined) return error;
    for (const text of strings)
      for (const { index, 1: file = '', 2: line } of text.matchAll(FILE_POSITION_PATTERN))
        if (this.#hasLine(toText(bytes(file)), Number(line)))
          return {
            message: cleanMessage(text.slice(index).replace(/^.*?:\d+:? ?/, '')),
            ...error,
            file: toText(bytes(file)),
            line: Number(line),
          };
    return error;
  }

  /** Reads an error in a wording that we don't know. It only counts if its record has a script's SHA1. */
  #parseOtherError(strings: readonly string[], record: string): Mention | undefined {
    const text = strings.find((each) => OTHER_ERROR_PATTERN.test(each) && each.includes(' '));
    return text === undefined
      ? undefined
      : this.#identify({ message: cleanMessage(dropLogPrefix(text)) }, record);
  }

  /** Gives an error that names no script the first SHA1 in its record that belongs to one. */
  #identify(error: Mention, record: string): Mention {
    if ((error.sha1 ?? error.functionName) !== undefined) return error;
    const sha1 = record
      .match(SHA1_PATTERN)
      ?.map((word) => word.toLowerCase())
      .find(this.#isKnown);
    return sha1 === undefined ? error : { ...error, sha1 };
  }

  /** Returns whether the line begins a command. */
  #parseCalls(line: string, start: number): boolean {
    let hasCall = false;
    for (const { index, 0: word, 1: command = '' } of line.matchAll(COMMAND_PATTERN)) {
      const from = start + index + word.length;
      const call = parseCall(command.toLowerCase(), this.#text.slice(from, from + MAX_COMMAND_LENGTH));
      if (call === undefined) continue;
      hasCall = true;
      // ioredis attaches the command to its error, as `command: { name: 'evalsha', args: […] }`.
      const last = /\bname["']?: ?["']$/.test(line.slice(Math.max(0, index - 10), index))
        ? this.#last
        : undefined;
      if (last?.message === undefined || last.isTruncated !== undefined || !mayBeSameScript(last, call))
        this.#add({ ...call, durationMs: parseDurationMs(this.#text, start + index) });
      else this.#last = { ...last, ...call };
    }
    return hasCall;
  }

  #add(mention: Mention | undefined): void {
    if (this.#last !== undefined) this.#counter.add(this.#last);
    this.#last = mention;
  }
}

/** In UTF-8, the byte 0x9B is part of a character, but Node would take it for the start of an escape sequence. */
function stripColours(text: string): string {
  return text.split('\x9b').map(stripVTControlCharacters).join('\x9b');
}

interface JsonRecord {
  readonly strings: string[];
  /** The command that ioredis attaches to its errors. */
  call?: Mention | undefined;
}

/** Parses a line that ends with a JSON object, or returns undefined. */
function parseJsonRecord(line: string): JsonRecord | undefined {
  const record: JsonRecord = { strings: [] };
  const visit = (value: unknown, depth: number): void => {
    // Docker and log shippers wrap a record in a string of their own.
    const inner = typeof value === 'string' ? parseObject(value) : value;
    if (typeof value === 'string' && inner === undefined) record.strings.push(fromText(value));
    if (typeof inner !== 'object' || inner === null || depth > MAX_JSON_DEPTH) return;
    const call = describeCommandObject(inner);
    record.call ??= call;
    if (call === undefined) for (const each of Object.values(inner)) visit(each, depth + 1);
  };
  const parsed = line.includes('{"') ? parseObject(toText(bytes(line))) : undefined;
  visit(parsed, 0);
  return parsed && record;
}

function parseObject(text: string): object | undefined {
  try {
    return /\}\s*$/.test(text) ? JSON.parse(text.slice(text.indexOf('{"'))) : undefined;
  } catch {
    return undefined;
  }
}

function describeCommandObject({ name, args }: { name?: unknown; args?: unknown }): Mention | undefined {
  const command = /^(evalsha|eval|fcall)(?:_ro)?$/i.exec(typeof name === 'string' ? name : '')?.[1];
  if (command === undefined || !Array.isArray(args)) return undefined;
  const words = args.flat().map((arg) => {
    if (typeof arg === 'string' || typeof arg === 'number') return fromText(String(arg));
    return arg?.type === 'Buffer' && Array.isArray(arg.data)
      ? Buffer.from(arg.data).latin1Slice()
      : undefined;
  });
  return describeCall(
    command.toLowerCase(),
    words.map((word) => word ?? ''),
    !words.includes(undefined),
  );
}

/** Returns the duration of the slow log entry whose command starts at `at`. */
function parseDurationMs(text: string, at: number): number | undefined {
  const before = text.slice(Math.max(0, at - MAX_ENTRY_HEAD_LENGTH), at);
  const record = before.slice(before.search(/(?<![^{\n])[^{\n]*$/));
  const [, micros] =
    DURATION_BEFORE_COMMAND_PATTERN.exec(before.replace(/(?<!\d)\d+\) |\(integer\)/g, '')) ??
    NAMED_DURATION_PATTERN.exec(record) ??
    [];
  return micros === undefined ? undefined : Number(micros) / 1000;
}

function mayBeSameScript({ sha1 }: Mention, call: Mention): boolean {
  return sha1 === undefined || call.sha1 === undefined || sha1 === call.sha1;
}

function parseError(line: string): Mention | undefined {
  const [position] = line.includes('user_') ? line.matchAll(POSITION_PATTERN) : [];
  const [, marker, sha1, rest] = ERROR_PREFIX_PATTERN.exec(line) ?? [];
  if (rest !== undefined) {
    const mayBeOneLineLate = marker === undefined || undefined;
    return { sha1, line: position && Number(position[1]), mayBeOneLineLate, message: cleanMessage(rest) };
  }
  const suffix = ERROR_SUFFIX_PATTERN.exec(line);
  if (suffix !== null) {
    const [, name, file = '', number] = suffix;
    const before = line.slice(Math.max(0, suffix.index - MAX_MESSAGE_LENGTH), suffix.index);
    return {
      ...identify(name),
      line: Number(number),
      message: cleanMessage(dropLogPrefix(before)),
      file: file.startsWith('user_') ? undefined : toText(bytes(file)),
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

/** Drops what the log has put before a message, such as a time, or the start of a JSON record that was cut off. */
function dropLogPrefix(text: string): string {
  return text
    .slice(0, MAX_MESSAGE_LENGTH)
    .replace(/^.*(?:[^\\]": ?"|Error\]?: |\(error\) )|^.*?(?=\bERR )/, '');
}

/** Removes the positions from a message, and what follows it in a JSON record that was cut off. */
function cleanMessage(text: string): string {
  const [message = ''] = text.slice(0, MAX_MESSAGE_LENGTH).split(/\\n|(?<!\\)"[,}]/);
  return message
    .replace(POSITION_PATTERN, '')
    .replace(/^@enable_strict_lua:\d+: |^ERR |^\.$/g, '')
    .trim();
}
