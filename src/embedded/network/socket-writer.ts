/**
 * Writes a client's output to its socket, and counts the bytes that the client hasn't accepted yet.
 *
 * Node joins everything that is written to a full socket into one write, and counts all of it in `writableLength` until
 * the last byte has gone. A client that is catching up would then seem to fall behind, and exceed its output limit. So
 * the output waits in a queue here, and the socket gets one chunk at a time.
 */
import type { Socket } from 'node:net';
import { Ring } from '../../base/structs/ring.ts';
import { GrowingBuffer } from '../wire/growing-buffer.ts';

/** While the socket is full, smaller writes are merged into chunks of this size. */
const MERGED_CHUNK_BYTES = 32 * 1024;
/** Larger writes are split, so that `pendingBytes` falls while the client reads them. */
const MAX_CHUNK_BYTES = 1024 * 1024;

interface Chunk {
  readonly bytes: Buffer;
  readonly written: (() => void) | undefined;
}

export class SocketWriter {
  readonly #socket: Socket;
  /** Created when it is first needed, because most sockets are never full. */
  #queue: Ring<Chunk> | undefined;
  /** Small writes that follow the queue. An object for each would use many times a subscriber's output limit. */
  #merged: GrowingBuffer | undefined;
  /** The size of the queue and the merged writes. */
  #waitingBytes = 0;

  constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('drain', () => this.#sendUntilFull());
    socket.on('close', () => this.flush());
  }

  get pendingBytes(): number {
    return this.#socket.writableLength + this.#waitingBytes;
  }

  /** @param written called when the bytes have been sent, or the socket has closed */
  write(bytes: Buffer, written?: () => void): void {
    const isFull = this.#socket.writableNeedDrain;
    if (!isFull && this.#waitingBytes === 0 && bytes.length <= MAX_CHUNK_BYTES) {
      this.#socket.write(bytes, written);
      return;
    }
    this.#waitingBytes += bytes.length;
    if (written === undefined && bytes.length < MERGED_CHUNK_BYTES) this.#merge(bytes);
    else {
      this.#enqueueMerged();
      this.#enqueue(bytes, written);
    }
    if (!isFull) this.#sendUntilFull();
  }

  /** Passes all output to the socket, even if it is full. Call this before ending the socket. */
  flush(): void {
    while (this.#sendNext());
  }

  #merge(bytes: Buffer): void {
    this.#merged ??= new GrowingBuffer();
    this.#merged.append(bytes, 0, bytes.length);
    if (this.#merged.length >= MERGED_CHUNK_BYTES) this.#enqueueMerged();
  }

  #enqueueMerged(): void {
    const merged = this.#merged;
    if (merged === undefined) return;
    this.#merged = undefined;
    // The copy has no spare capacity.
    this.#enqueue(Buffer.from(merged.bytes.subarray(0, merged.length)), undefined);
  }

  #enqueue(bytes: Buffer, written: Chunk['written']): void {
    this.#queue ??= new Ring();
    let start = 0;
    for (; bytes.length - start > MAX_CHUNK_BYTES; start += MAX_CHUNK_BYTES)
      this.#queue.pushBack({ bytes: bytes.subarray(start, start + MAX_CHUNK_BYTES), written: undefined });
    this.#queue.pushBack({ bytes: bytes.subarray(start), written });
  }

  #sendUntilFull(): void {
    while (!this.#socket.writableNeedDrain && this.#sendNext());
  }

  /** Returns false if no output is waiting. */
  #sendNext(): boolean {
    if (!this.#queue?.length) this.#enqueueMerged();
    const chunk = this.#queue?.popFront();
    if (chunk === undefined) return false;
    this.#waitingBytes -= chunk.bytes.length;
    if (this.#socket.destroyed) chunk.written?.();
    else this.#socket.write(chunk.bytes, chunk.written);
    return true;
  }
}
