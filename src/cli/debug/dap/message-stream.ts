/** The wire format of the Debug Adapter Protocol: JSON, preceded by an HTTP-style Content-Length header. */

/** A request from the editor. */
export interface Request {
  readonly seq: number;
  readonly type: string;
  readonly command: string;
  readonly arguments?: unknown;
}

const HEADER_TERMINATOR = '\r\n\r\n';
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
    if (end < 0) return undefined;
    const length = Number(
      CONTENT_LENGTH_PATTERN.exec(this.#input.toString('latin1', 0, end))?.[1] ?? Number.NaN,
    );
    if (!(length <= MAX_MESSAGE_BYTES))
      throw new Error('invalid Debug Adapter Protocol message: missing or invalid Content-Length');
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
