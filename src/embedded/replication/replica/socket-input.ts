/** Reads a socket by lines or chunks during the handshake, and then switches to streaming. */
import type { Socket } from 'node:net';

const LF = 10;
/** The maximum length of a line during the handshake. */
const MAX_LINE_BYTES = 64 * 1024;

export class SocketInput {
  readonly #socket: Socket;
  #chunks: Buffer[] = [];
  #wakeReader: () => void = () => {};
  #onData: ((chunk: Buffer) => void) | undefined;
  #closeError: Error | undefined;

  constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('data', (chunk: Buffer) => {
      if (this.#onData !== undefined) {
        this.#onData(chunk);
        return;
      }
      this.#chunks.push(chunk);
      socket.pause();
      this.#wakeReader();
    });
    socket.on('error', (error) => this.#closeWithError(error));
    socket.on('close', () => this.#closeWithError(new Error('the connection was closed')));
  }

  /** Returns the next chunk as it was received. @throws Error if the connection ends */
  async readChunk(): Promise<Buffer> {
    for (;;) {
      const chunk = this.#chunks.shift();
      if (chunk !== undefined) return chunk;
      if (this.#closeError !== undefined) throw this.#closeError;
      await new Promise<void>((resolve) => {
        this.#wakeReader = resolve;
        this.#socket.resume();
      });
    }
  }

  /** Puts back bytes that were read but not consumed. */
  unread(chunk: Buffer): void {
    if (chunk.length > 0) this.#chunks.unshift(chunk);
  }

  /** Returns the next non-empty line, without its line ending. Empty lines are only keepalives. */
  async readLine(): Promise<string> {
    let text = '';
    for (;;) {
      const chunk = await this.readChunk();
      const end = chunk.indexOf(LF);
      text += chunk.latin1Slice(0, end < 0 ? chunk.length : end);
      if (text.length > MAX_LINE_BYTES) throw new Error('the reply from the master is too long');
      if (end < 0) continue;
      this.unread(chunk.subarray(end + 1));
      const line = text.replace(/\r$/, '');
      if (line !== '') return line;
      text = '';
    }
  }

  /** The next `count` bytes. */
  async readBytes(count: number): Promise<Buffer> {
    const taken: Buffer[] = [];
    for (let missing = count; missing > 0;) {
      const chunk = await this.readChunk();
      taken.push(chunk.subarray(0, missing));
      this.unread(chunk.subarray(missing));
      missing -= Math.min(missing, chunk.length);
    }
    return Buffer.concat(taken);
  }

  /** Switches to streaming: all buffered and future input goes straight to `flow`. */
  streamTo(flow: (chunk: Buffer) => void): void {
    this.#onData = flow;
    const chunks = this.#chunks;
    this.#chunks = [];
    // This comes first, because `flow` may pause the socket again.
    this.#socket.resume();
    for (const chunk of chunks) flow(chunk);
  }

  #closeWithError(error: Error): void {
    this.#closeError ??= error;
    this.#wakeReader();
  }
}
