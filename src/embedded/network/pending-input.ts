/**
 * Collects what a client has written to an in-process connection. This is a hot path: ioredis writes most commands as
 * strings, and encoding them into a reused buffer is much cheaper than creating a Buffer for each.
 */
const SCRATCH_BYTES = 16 * 1024;
/** UTF-8 needs at most this many bytes for one UTF-16 code unit. */
const MAX_BYTES_PER_CODE_UNIT = 3;
/** Longer input is kept as Buffers, so that a huge pipeline can't exceed the maximum length of a string. */
const MAX_TEXT_LENGTH = Math.floor(SCRATCH_BYTES / MAX_BYTES_PER_CODE_UNIT);

export interface InputReceiver {
  /**
   * Receives the bytes of `chunk` from `start` to `end`. Copy them if you need them later, because the buffer may be
   * reused after the call.
   */
  receive(chunk: Buffer, start: number, end: number): void;
}

export class PendingInput {
  /** Input that came before `#text`. */
  #buffers: Buffer[] = [];
  #text = '';
  #scratch: Buffer | undefined;

  add(chunk: string | Buffer): void {
    if (typeof chunk === 'string' && this.#text.length + chunk.length <= MAX_TEXT_LENGTH) {
      this.#text += chunk;
      return;
    }
    this.#encodeText();
    this.#buffers.push(typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
  }

  /** Removes all input, and returns it. */
  take(): Buffer {
    this.#encodeText();
    const buffers = this.#buffers.splice(0);
    return buffers.length === 1 ? buffers[0]! : Buffer.concat(buffers);
  }

  /** Passes all input to the receiver in one piece. */
  drainInto(receiver: InputReceiver): void {
    if (this.#buffers.length > 0) {
      const chunk = this.take();
      receiver.receive(chunk, 0, chunk.length);
    } else if (this.#text !== '') {
      const scratch = this.#scratch ?? Buffer.allocUnsafeSlow(SCRATCH_BYTES);
      const length = scratch.write(this.#text);
      this.#text = '';
      // Detach the scratch buffer while it is in use, because an engine event listener may write to this connection and
      // re-enter this method.
      this.#scratch = undefined;
      receiver.receive(scratch, 0, length);
      this.#scratch = scratch;
    }
  }

  #encodeText(): void {
    if (this.#text !== '') this.#buffers.push(Buffer.from(this.#text));
    this.#text = '';
  }
}
