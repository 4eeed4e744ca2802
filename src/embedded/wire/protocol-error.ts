/**
 * Protocol errors and limits, matching Redis. On an error, the server replies with `-ERR ` and the message, then closes
 * the connection.
 */

/** The maximum length of an unterminated inline request or length line (PROTO_INLINE_MAX_SIZE). */
export const MAX_INLINE_BYTES = 64 * 1024;

/**
 * The maximum number of arguments in a request (INT_MAX, as in Redis). Connections limit their total size separately.
 */
export const MAX_ARGUMENT_COUNT = 2 ** 31 - 1;

/** Default of `proto-max-bulk-len`. */
export const DEFAULT_MAX_BULK_BYTES = 512 * 1024 * 1024;

/** Limits on the argument count and on each argument's size, for clients that haven't authenticated. */
export const MAX_UNAUTHENTICATED_ARGUMENTS = 10;
export const MAX_UNAUTHENTICATED_BULK_BYTES = 16 * 1024;

/** Redis's protocol error messages. */
export type ProtocolErrorMessage =
  | 'invalid multibulk length'
  | 'invalid bulk length'
  | 'unauthenticated multibulk length'
  | 'unauthenticated bulk length'
  | 'too big mbulk count string'
  | 'too big bulk count string'
  | 'too big inline request'
  | 'unbalanced quotes in request'
  | `expected '$', got '${string}'`;

/** Thrown when a request can't be decoded. `message` starts with `Protocol error: `. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';

  constructor(violation: ProtocolErrorMessage) {
    super(`Protocol error: ${violation}`);
  }
}

/** The error for an argument that does not begin with `$`. CR and LF are shown as a space. */
export function expectedBulkError(got: string): ProtocolError {
  return new ProtocolError(`expected '$', got '${got === '\r' || got === '\n' ? ' ' : got}'`);
}
