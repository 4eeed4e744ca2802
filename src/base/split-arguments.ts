/**
 * Splits a line into arguments with shell-like quoting (sdssplitargs in sds.c). Used for inline commands typed in
 * telnet, and for the shebang line of scripts and libraries. Double quotes support \n \r \t \b \a \xHH, and drop a
 * backslash before any other character. Single quotes only support \'. `quoteArgument` does the reverse.
 */
import { type ByteString, bytes } from './bytes.ts';

const CHARACTER_BY_ESCAPE: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  b: '\b',
  a: '\x07',
};

const ESCAPE_BY_CHARACTER: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(CHARACTER_BY_ESCAPE).map(([letter, char]) => [char, `\\${letter}`])),
  '"': '\\"',
  '\\': '\\\\',
};

/** Wraps a string in double quotes, escaping everything except printable ASCII (sdscatrepr in Redis). */
export function quoteArgument(arg: ByteString): string {
  const body = arg.replace(
    /[\x00-\x1f"\\\x7f-\xff]/g,
    (char) => ESCAPE_BY_CHARACTER[char] ?? `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
  return `"${body}"`;
}

/** Options for splitting a line. */
export interface SplitOptions {
  /** Allows a word to continue after its closing quote, like `'a'b` in a shell. */
  readonly continuesAfterQuote?: boolean;
}

/** Splits a line into arguments. Returns undefined if a quote is not closed, or is not followed by a space. */
export function splitArguments(line: string, options: SplitOptions = {}): ByteString[] | undefined {
  const args: ByteString[] = [];
  let at = skipSpace(line, 0);
  while (at < line.length) {
    const arg = readArgument(line, at, options);
    if (arg === undefined) return undefined;
    args.push(bytes(arg.text));
    at = skipSpace(line, arg.end);
  }
  return args;
}

/** A parsed fragment and the position after it. */
interface ParsedFragment {
  readonly text: string;
  readonly end: number;
}

/** Reads one word. A quote may open mid-word, and the closing quote ends the word unless `continuesAfterQuote` is set. */
function readArgument(line: string, start: number, options: SplitOptions): ParsedFragment | undefined {
  let at = start;
  while (at < line.length && !endsBareArgument(line.charAt(at))) at++;
  const bare = line.slice(start, at);
  const quote = line.charAt(at);
  if (quote !== '"' && quote !== "'") return { text: bare, end: at };
  const quoted = quote === '"' ? readDoubleQuoted(line, at + 1) : readSingleQuoted(line, at + 1);
  if (quoted === undefined) return undefined;
  const isWhole = quoted.end >= line.length || isSpace(line.charAt(quoted.end));
  const rest = isWhole
    ? { text: '', end: quoted.end }
    : options.continuesAfterQuote && readArgument(line, quoted.end, options);
  return rest ? { text: bare + quoted.text + rest.text, end: rest.end } : undefined;
}

function readDoubleQuoted(line: string, start: number): ParsedFragment | undefined {
  let text = '';
  let at = start;
  while (at < line.length) {
    const char = line.charAt(at);
    if (char === '"') return { text, end: at + 1 };
    const next =
      char === '\\' && at + 1 < line.length ? readEscape(line, at + 1) : { text: char, end: at + 1 };
    text += next.text;
    at = next.end;
  }
  return undefined;
}

function readEscape(line: string, at: number): ParsedFragment {
  const hex = /^x([0-9a-fA-F]{2})/.exec(line.slice(at, at + 3))?.[1];
  if (hex !== undefined) return { text: String.fromCharCode(Number.parseInt(hex, 16)), end: at + 3 };
  const char = line.charAt(at);
  return { text: CHARACTER_BY_ESCAPE[char] ?? char, end: at + 1 };
}

function readSingleQuoted(line: string, start: number): ParsedFragment | undefined {
  let text = '';
  for (let at = start; at < line.length; at++) {
    if (line.charAt(at) === "'") return { text, end: at + 1 };
    if (line.startsWith("\\'", at)) at++;
    text += line.charAt(at);
  }
  return undefined;
}

function skipSpace(line: string, start: number): number {
  let at = start;
  while (at < line.length && isSpace(line.charAt(at))) at++;
  return at;
}

/** C's isspace: the characters that separate words. */
function isSpace(char: string): boolean {
  return char === ' ' || (char >= '\t' && char <= '\r');
}

/**
 * Whether a character ends an unquoted word. As in Redis, quotes and whitespace do, except vertical tab and form feed.
 */
function endsBareArgument(char: string): boolean {
  return ' \n\r\t"\''.includes(char);
}
