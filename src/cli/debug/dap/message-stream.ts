/** The wire format of the Debug Adapter Protocol: JSON, preceded by an HTTP-style Content-Length header. */

/** A request from the editor. */
export interface Request {
  readonly seq: number;
  readonly type: string;
  readonly command: string;
  readonly arguments?: unknown;
}

const HEADER_TERMINATOR = '\r\n\r\n';
/**
 * A web page can send a POST to the port, with a Content-Length and a `launch` request as its body. But it can't leave out
 * the request line, which isn't a header field.
 */
const HEADER_START_PATTERN = /^\s*[\w-]+:/;
const MAX_HEADER_BYTES = 2 ** 16;
const CONTENT_LENGTH_PATTERN = /^Content-Length: *(\d+)$/im;
/**
 * The maximum message size, far above what any editor sends. Without a limit, a corrupt length would make the adapter
 * wait forever.
 */
const MAX_MESSAGE_BYTES = 2 ** 26;

/** Splits a byte stream into messages. */
export class MessageReader {
  #input = Buffer.alloc(0);

  /**
   * Buffers a chunk, and returns the messages that are now complete.
   * @throws Error if the input is malformed
   */
  read(chunk: Buffer): Request[] {
    this.#input = Buffer.concat([this.#input, chunk]);
    const messages: Request[] = [];
    for (let next = this.#takeNextBody(); next !== undefined; next = this.#takeNextBody())
      messages.push(JSON.parse(next) as Request);
    return messages;
  }

  #takeNextBody(): string | undefined {
    const end = this.#input.indexOf(HEADER_TERMINATOR);
    if (end < 0 && this.#input.length > MAX_HEADER_BYTES)
      throw new Error('invalid Debug Adapter Protocol message: the header is too long');
    if (end < 0) return undefined;
    const header = this.#input.toString('latin1', 0, end);
    const length = Number(CONTENT_LENGTH_PATTERN.exec(header)?.[1] ?? Number.NaN);
    if (!(length <= MAX_MESSAGE_BYTES))
      throw new Error('invalid Debug Adapter Protocol message: missing or invalid Content-Length');
    if (!HEADER_START_PATTERN.test(header))
      throw new Error(
        'invalid Debug Adapter Protocol message: it must start with a header field, so HTTP requests are refused',
      );
    const start = end + HEADER_TERMINATOR.length;
    if (this.#input.length < start + length) return undefined;
    const body = this.#input.toString('utf8', start, start + length);
    this.#input = this.#input.subarray(start + length);
    return body;
  }
}

export function encodeMessage(message: object): string {
  const body = JSON.stringify(message);
  return `Content-Length: ${Buffer.byteLength(body)}${HEADER_TERMINATOR}${body}`;
}
