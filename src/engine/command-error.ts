/** CommandError: what calls inside the process throw for an error reply. */
import { type ByteString, toText } from '../base/bytes.ts';
import { recogniseCopies } from '../base/error.ts';

/**
 * An error reply of the engine. `message` is the server's text, `code` its first word (`ERR`,
 * `WRONGTYPE`, `NOSCRIPT`, …). Thrown by calls; in the array that EXEC returns, it is an element.
 */
export class CommandError extends Error {
  static {
    recogniseCopies(CommandError, 'CommandError');
  }
  readonly code: string;

  constructor(reply: { readonly text: ByteString; readonly code: string }) {
    super(toText(reply.text));
    this.name = 'CommandError';
    this.code = reply.code;
  }
}
