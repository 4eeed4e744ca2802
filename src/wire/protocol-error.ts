/**
 * Protocol errors: the server's messages and limits. The server replies `-ERR ` with the message and closes the
 * connection.
 */

/** An inline request, or a length line, may hold this many bytes without ending (PROTO_INLINE_MAX_SIZE). */
export const INLINE_LIMIT = 64 * 1024;

/** Arguments in one request (INT_MAX, as in the server). Connections limit the bytes of all of them together. */
export const MULTIBULK_LIMIT = 2 ** 31 - 1;

/** Default of `proto-max-bulk-len`. */
export const BULK_LIMIT = 512 * 1024 * 1024;

/** Arguments of one request, and bytes in one of them, before a client has authenticated. */
export const RESTRICTED_MULTIBULK_LIMIT = 10;
export const RESTRICTED_BULK_LIMIT = 16 * 1024;

/** The server's messages. */
export type Violation =
  | 'invalid multibulk length'
  | 'invalid bulk length'
  | 'unauthenticated multibulk length'
  | 'unauthenticated bulk length'
  | 'too big mbulk count string'
  | 'too big bulk count string'
  | 'too big inline request'
  | 'unbalanced quotes in request'
  | `expected '$', got '${string}'`;

/** Thrown by a decoder that cannot go on; `message` begins with `Protocol error: `. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';

  constructor(violation: Violation) {
    super(`Protocol error: ${violation}`);
  }
}

/** The error for an argument that does not begin with `$`. CR and LF are shown as a space. */
export function expectedBulk(got: string): ProtocolError {
  return new ProtocolError(`expected '$', got '${got === '\r' || got === '\n' ? ' ' : got}'`);
}
