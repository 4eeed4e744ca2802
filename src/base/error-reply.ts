/**
 * Error replies shared by several directories, worded as in redis-server 7.0. An error that only one command uses is
 * defined in that command's file.
 */
import type { ByteString } from './bytes.ts';
import { ErrorReply } from './reply.ts';
import type { ServerVersion } from './version.ts';

export const WRONG_TYPE = new ErrorReply('WRONGTYPE Operation against a key holding the wrong kind of value');
export const SYNTAX_ERROR = new ErrorReply('ERR syntax error');
export const NOT_INTEGER = new ErrorReply('ERR value is not an integer or out of range');
export const NOT_FLOAT = new ErrorReply('ERR value is not a valid float');
export const OUT_OF_RANGE = new ErrorReply('ERR index out of range');
export const NOT_POSITIVE = new ErrorReply('ERR value is out of range, must be positive');
export const NO_SUCH_KEY = new ErrorReply('ERR no such key');
export const INVALID_CURSOR = new ErrorReply('ERR invalid cursor');
export const STRING_TOO_LONG = new ErrorReply('ERR string exceeds maximum allowed size (proto-max-bulk-len)');
export const OUT_OF_MEMORY = new ErrorReply("OOM command not allowed when used memory > 'maxmemory'.");
export const REPLY_TOO_LARGE = new ErrorReply('ERR not enough memory for the reply');
export const NO_AUTH = new ErrorReply('NOAUTH Authentication required.');
const NO_SCRIPT = new ErrorReply('NOSCRIPT No matching script. Please use EVAL.');
const NO_SCRIPT_IN_VALKEY = new ErrorReply('NOSCRIPT No matching script.');
export const BAD_DUMP_PAYLOAD = new ErrorReply('ERR DUMP payload version or checksum are wrong');
export const BUSY_SCRIPT = new ErrorReply(
  'BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.',
);
export const BUSY_FUNCTION = new ErrorReply(
  'BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE.',
);
export const EXEC_ABORT = new ErrorReply('EXECABORT Transaction discarded because of previous errors.');
export const TIMEOUT_NOT_FLOAT = new ErrorReply('ERR timeout is not a float or out of range');
export const TIMEOUT_NOT_INTEGER = new ErrorReply('ERR timeout is not an integer or out of range');
export const TIMEOUT_TOO_LARGE = new ErrorReply('ERR timeout is out of range');
export const TIMEOUT_NEGATIVE = new ErrorReply('ERR timeout is negative');
export const DB_OUT_OF_RANGE = new ErrorReply('ERR DB index is out of range');
export const NUMKEYS_TOO_LARGE = new ErrorReply("ERR Number of keys can't be greater than number of args");
export const NUMKEYS_NEGATIVE = new ErrorReply("ERR Number of keys can't be negative");

/** Builds an ERR reply from a message that may quote user input, so line breaks are removed. */
export function errorReply(text: string): ErrorReply {
  return new ErrorReply(replaceLineBreaks(`ERR ${text}`));
}

/** The error for a script that is not in the cache. */
export function noScript({ product }: Pick<ServerVersion, 'product'>): ErrorReply {
  return product === 'valkey' ? NO_SCRIPT_IN_VALKEY : NO_SCRIPT;
}

/** Builds `ERR wrong number of arguments for 'get' command`. For a subcommand, `fullName` looks like `config|get`. */
export function wrongArity(fullName: string): ErrorReply {
  return new ErrorReply(`ERR wrong number of arguments for '${fullName}' command`);
}

/** Maximum number of characters of the command name, and of its arguments, that an error message quotes. */
const MAX_QUOTED_LENGTH = 128;

/** The error for an unknown command, which quotes the start of its arguments. */
export function unknownCommand(name: ByteString, args: readonly ByteString[]): ErrorReply {
  let shown = '';
  for (const arg of args) {
    if (shown.length >= MAX_QUOTED_LENGTH) break;
    shown += `'${untilNul(arg).slice(0, MAX_QUOTED_LENGTH - shown.length)}' `;
  }
  return new ErrorReply(
    `ERR unknown command '${replaceLineBreaks(untilNul(name).slice(0, MAX_QUOTED_LENGTH))}', with args beginning with: ${replaceLineBreaks(shown)}`,
  );
}

/** The error for an unknown subcommand of a container such as CONFIG. */
export function unknownSubcommand(container: string, given: ByteString): ErrorReply {
  return new ErrorReply(
    `ERR unknown subcommand '${replaceLineBreaks(untilNul(given).slice(0, MAX_QUOTED_LENGTH))}'. Try ${container.toUpperCase()} HELP.`,
  );
}

/** The error for a subcommand that was called with the wrong arguments. */
export function subcommandSyntaxError(container: string, given: ByteString): ErrorReply {
  return new ErrorReply(
    `ERR unknown subcommand or wrong number of arguments for '${replaceLineBreaks(untilNul(given).slice(0, MAX_QUOTED_LENGTH))}'. Try ${container.toUpperCase()} HELP.`,
  );
}

/** Truncates a string at the first NUL, as C's printf does. */
export function untilNul(value: string): string {
  const nul = value.indexOf('\0');
  return nul < 0 ? value : value.slice(0, nul);
}

/** Replaces CR and LF with spaces, because a RESP error must fit on one line. */
export function replaceLineBreaks(text: string): string {
  return text.replace(/[\r\n]/g, ' ');
}
