/** Parses a script's shebang line, which may declare flags: `#!lua flags=no-writes,allow-stale`. */
import { type ByteString, bytes, EMPTY } from '../../base/bytes.ts';
import { replaceLineBreaks, untilNul } from '../../base/error-reply.ts';
import { ErrorReply } from '../../base/reply.ts';
import { splitArguments } from '../../base/split-arguments.ts';
import type { ServerVersion } from '../../base/version.ts';
import { findScriptFlag, type ScriptFlag } from './flag.ts';
import type { ScriptCompat } from './host.ts';

/** A script's parsed shebang line and remaining source. */
export interface ParsedShebang {
  /** The source without the shebang. The line break is kept, so that line numbers don't change. */
  readonly body: ByteString;
  readonly flags: ReadonlySet<ScriptFlag>;
  /**
   * True if there is no shebang. The server then checks each command that the script calls, instead of the whole script
   * up front.
   */
  readonly lacksShebang: boolean;
}

const NO_FLAGS: ReadonlySet<ScriptFlag> = new Set();
const INVALID_SHEBANG = new ErrorReply('ERR Invalid script shebang');
const INVALID_ENGINE = new ErrorReply('ERR Invalid engine in script shebang');

/** Whether a source starts with a shebang. */
export function hasShebang(source: ByteString): boolean {
  return source.startsWith('#!');
}

/** Whether a source is a function library, judging by its shebang. */
export function isLibrary(source: string): boolean {
  return /^#!lua[ \t][^\n]*\bname=/i.test(source);
}

/** Splits off the first line. Returns undefined if there is no line break before the first NUL. */
export function splitFirstLine(
  source: ByteString,
): { readonly line: string; readonly body: ByteString } | undefined {
  const newline = source.indexOf('\n');
  const line = source.slice(0, newline);
  return newline < 0 || line.includes('\0') ? undefined : { line, body: bytes(source.slice(newline)) };
}

/** The parsing rules that differ between servers. */
type ShebangRules = Pick<ServerVersion, 'product'> &
  Partial<Pick<ScriptCompat, 'joinsQuotedWords'>> & { readonly acceptsKeyLocking?: boolean };

/**
 * Parses a script's shebang line, if it has one.
 * @throws ErrorReply if the line is malformed
 */
export function parseShebang(
  source: ByteString,
  { product, joinsQuotedWords, acceptsKeyLocking = false }: ShebangRules = { product: 'redis' },
): ParsedShebang {
  if (!hasShebang(source)) return { body: source, flags: NO_FLAGS, lacksShebang: true };
  const head = splitFirstLine(source);
  if (head === undefined) throw INVALID_SHEBANG;
  const args = splitArguments(head.line, { continuesAfterQuote: joinsQuotedWords === true });
  if (args === undefined) throw INVALID_ENGINE;
  const [engine = EMPTY, ...options] = args;
  const isLua = product === 'valkey' ? /^#!lua$/i.test(engine) : engine === '#!lua';
  // Valkey parses the options before it checks the engine name, so an invalid option is reported first.
  const readFlags = (option: string) =>
    parseFlagsOption(option).map((name) => readFlag(name, acceptsKeyLocking));
  const flags = isLua || product === 'valkey' ? new Set(options.flatMap(readFlags)) : NO_FLAGS;
  if (!isLua)
    throw errorReply(
      product === 'valkey'
        ? `Could not find scripting engine '${engine.slice('#!'.length)}'`
        : `Unexpected engine in script shebang: ${engine}`,
    );
  return { body: head.body, flags, lacksShebang: false };
}

function parseFlagsOption(option: string): readonly string[] {
  if (!option.startsWith('flags=')) throw errorReply(`Unknown lua shebang option: ${option}`);
  const listed = option.slice('flags='.length);
  return listed === '' ? [] : listed.split(',').map(untilNul);
}

function readFlag(name: string, acceptsKeyLocking: boolean): ScriptFlag {
  const flag = findScriptFlag(name, acceptsKeyLocking);
  if (flag === undefined) throw unexpectedFlagError(name);
  return flag;
}

/** The error for a flag that the server doesn't have. */
export function unexpectedFlagError(name: string): ErrorReply {
  return errorReply(`Unexpected flag in script shebang: ${name}`);
}

/**
 * Builds an error that quotes part of the shebang, which may contain a line break. redis-server sends the line break
 * unchanged; we replace it with a space.
 */
function errorReply(text: string): ErrorReply {
  return new ErrorReply(replaceLineBreaks(`ERR ${untilNul(text)}`));
}
