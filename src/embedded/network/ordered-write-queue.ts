/**
 * Keeps what in-process clients have written until it runs, in the order of the writes. Over loopback, a server reads
 * each write at once, so a command can't overtake one that was written earlier on another connection.
 */
import { type InputReceiver, PendingInput } from './pending-input.ts';

export class OrderedWriteQueue {
  /** The latest writes, which all belong to `#lastWriter`. Usually there are no others. */
  readonly #latestWrites = new PendingInput();
  #lastWriter: InputReceiver | undefined;
  readonly #earlierWrites: { readonly writer: InputReceiver; readonly chunk: Buffer }[] = [];
  /** The index of the first of `#earlierWrites` that hasn't been delivered. */
  #nextEarlierIndex = 0;

  add(writer: InputReceiver, chunk: string | Buffer): void {
    if (this.#lastWriter !== undefined && this.#lastWriter !== writer)
      this.#earlierWrites.push({ writer: this.#lastWriter, chunk: this.#latestWrites.take() });
    this.#lastWriter = writer;
    this.#latestWrites.add(chunk);
  }

  hasWritesOf(writer: InputReceiver): boolean {
    return (
      this.#lastWriter === writer ||
      this.#earlierWrites.some((each, i) => i >= this.#nextEarlierIndex && each.writer === writer)
    );
  }

  /** Delivers every write. An event listener may add more meanwhile, or call this method again. */
  drain(): void {
    if (this.#earlierWrites.length > 0) this.#drainEarlierWrites();
    const writer = this.#lastWriter;
    this.#lastWriter = undefined;
    if (writer !== undefined) this.#latestWrites.drainInto(writer);
  }

  #drainEarlierWrites(): void {
    for (
      let write = this.#earlierWrites[this.#nextEarlierIndex];
      write !== undefined;
      write = this.#earlierWrites[this.#nextEarlierIndex]
    ) {
      this.#nextEarlierIndex++;
      write.writer.receive(write.chunk, 0, write.chunk.length);
    }
    this.#earlierWrites.length = 0;
    this.#nextEarlierIndex = 0;
  }
}
