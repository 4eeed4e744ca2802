/** Parses a library's shebang line, which gives its engine and name: `#!lua name=mylib`. */
import { type ByteString, bytes, EMPTY } from '../../../base/bytes.ts';
import { errorReply, untilNul } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { splitArguments } from '../../../base/split-arguments.ts';
import type { ScriptCompat } from '../host.ts';
import { hasShebang, splitFirstLine } from '../shebang.ts';

export interface LibraryShebang {
  readonly name: ByteString;
  /** The source without the shebang. The line break is kept, so that line numbers don't change. */
  readonly body: ByteString;
}

export const BAD_NAME_MESSAGE =
  'Library names can only contain letters, numbers, or underscores(_) and must be at least one character long';

const MISSING_METADATA = new ErrorReply('ERR Missing library metadata');
const INVALID_METADATA = new ErrorReply('ERR Invalid library metadata');
const DUPLICATE_NAME_OPTION = new ErrorReply(
  'ERR Invalid metadata value, name argument was given multiple times',
);
const MISSING_NAME = new ErrorReply('ERR Library name was not given');
const INVALID_NAME = new ErrorReply(`ERR ${BAD_NAME_MESSAGE}`);

/** Whether a string is a valid library or function name. */
export function isValidName(text: string): boolean {
  return /^[A-Za-z0-9_]+$/.test(text);
}

/**
 * Parses a library's shebang line.
 * @throws ErrorReply if it is missing or malformed
 */
export function parseLibraryShebang(
  source: ByteString,
  { joinsQuotedWords = false }: Partial<Pick<ScriptCompat, 'joinsQuotedWords'>> = {},
): LibraryShebang {
  if (!hasShebang(source)) throw MISSING_METADATA;
  const head = splitFirstLine(source);
  const args = head && splitArguments(head.line, { continuesAfterQuote: joinsQuotedWords });
  if (head === undefined || args === undefined) throw INVALID_METADATA;
  const [shebang = EMPTY, ...options] = args;
  const name = readName(options);
  if (!isValidName(name)) throw INVALID_NAME;
  const engine = shebang.slice('#!'.length);
  if (engine.toLowerCase() !== 'lua') throw errorReply(`Engine '${engine}' not found`);
  return { name: bytes(name), body: head.body };
}

function readName(options: readonly ByteString[]): string {
  let name: string | undefined;
  for (const option of options) {
    if (!/^name=/i.test(option)) throw errorReply(`Invalid metadata value given: ${untilNul(option)}`);
    if (name !== undefined) throw DUPLICATE_NAME_OPTION;
    name = option.slice('name='.length);
  }
  if (name === undefined) throw MISSING_NAME;
  return name;
}
