/** Parses lines of MONITOR output, such as `1797867883.526758 [0 127.0.0.1:33982] "eval" "return 1" "0"`. */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { splitArguments } from '../../base/split-arguments.ts';

const MONITOR_LINE_PATTERN = /^\S+ \[\d+ (.*?)\] (".*)/s;
const SCRIPT_COMMAND_PATTERN = /^"(?:eval|fcall|script"|function")/i;

export interface MonitorLine {
  /** Whether a script sent the command, rather than a client. */
  readonly isFromScript: boolean;
  readonly argv: readonly ByteString[];
}

/**
 * Parses a line of MONITOR output if a script sent the command, or if the command runs or manages scripts (such as EVAL
 * or FUNCTION). Returns undefined for any other line.
 * @param isRaw whether the server leaves quotes and backslashes unescaped, as Valkey does
 */
export function readMonitorLine(line: string, isRaw: boolean): MonitorLine | undefined {
  const [, origin, args = ''] = MONITOR_LINE_PATTERN.exec(line) ?? [];
  const isFromScript = origin === 'lua';
  if (!isFromScript && !SCRIPT_COMMAND_PATTERN.test(args)) return undefined;
  return { isFromScript, argv: isRaw ? splitRawArguments(args) : (splitArguments(args) ?? []) };
}

const ARGUMENT_SEPARATOR = '" "';

/**
 * Splits an unescaped MONITOR line into arguments. A script's source may itself contain the separator `" "`, so the
 * source is assumed to continue until the `numkeys` argument, or to the end of the line.
 */
function splitRawArguments(line: string): readonly ByteString[] {
  const args = line.slice(1, -1).split(ARGUMENT_SEPARATOR);
  const name = args[0]?.toLowerCase() ?? '';
  const isCall = name === 'eval' || name === 'eval_ro';
  if (isCall || name === 'script' || name === 'function') {
    const start = isCall ? 1 : 2;
    const end = isCall ? args.findIndex((arg, i) => i > start && /^\d+$/.test(arg)) : args.length;
    args.splice(start, end - start, args.slice(start, end).join(ARGUMENT_SEPARATOR));
  }
  return args.map((arg) => bytes(arg.replace(LUA_TOKEN_PATTERN, unescapeArgument)));
}

/**
 * Matches Lua strings, comments and escapes. Inside a quoted Lua string, `\n` is part of the source; anywhere else it
 * is an escaped line break.
 */
const LUA_TOKEN_PATTERN =
  /(?:--)?\[(=*)\[(?:(?!\]\1\]).)*(?:\]\1\])?|--(?:(?!\\[nr]).)*|(["'])(?:\\.|(?!\2)[^\\])*\2?|\\(?:[nrtab]|x[\da-f]{2})/gs;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

function unescapeArgument(part: string): string {
  const isString = part.startsWith('"') || part.startsWith("'");
  return part.replace(isString ? /\\x[\da-f]{2}/g : /\\(?:[nrtab]|x[\da-f]{2})/g, (written) => {
    const [, letter = ''] = written;
    return ESCAPES[letter] ?? String.fromCharCode(Number.parseInt(written.slice(2), 16));
  });
}
