/** Defines the error that in-process calls throw for an error reply. */
import { type ByteString, toText } from '../bytes.ts';
import { enableCrossCopyInstanceof } from '../error.ts';

/**
 * Thrown when a command replies with an error. The message is the same as redis-server's. In the array that `EXEC`
 * returns, a failed command appears as a `CommandError` instead of throwing.
 *
 * @example
 * ```ts
 * engine.call('SET', 'name', 'Ada');
 * try {
 *   engine.call('LPUSH', 'name', 'x');
 * } catch (error) {
 *   if (error instanceof CommandError) console.log(error.code); // 'WRONGTYPE'
 * }
 * ```
 */
export class CommandError extends Error {
  static {
    enableCrossCopyInstanceof(CommandError, 'CommandError');
  }
  /** The first word of the message, such as `ERR`, `WRONGTYPE` or `NOSCRIPT`. */
  readonly code: string;

  constructor(reply: { readonly text: ByteString; readonly code: string }) {
    super(toText(reply.text));
    this.name = 'CommandError';
    this.code = reply.code;
  }
}
