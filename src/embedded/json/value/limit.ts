/** The limits of JSON documents and paths. docs/embedded/limits.md lists them. */
import { OUT_OF_MEMORY } from '../../../base/error-reply.ts';
import { processMemoryBudget } from '../../../base/memory/free-memory.ts';
import { ErrorReply } from '../../../base/reply.ts';

/** The most nested arrays and objects in one argument, as in Redis. */
export const MAX_ARGUMENT_DEPTH = 127;

/** The most nested arrays and objects in a document. Redis has no such limit, but our algorithms are recursive. */
export const MAX_DOCUMENT_DEPTH = 1000;
export const TOO_DEEP = new ErrorReply(
  `ERR the JSON document would be nested more than ${MAX_DOCUMENT_DEPTH} levels deep`,
);

/** The largest heap size of a document. Its text then always fits into one string, which snapshots rely on. */
export const MAX_DOCUMENT_BYTES = 250 * 2 ** 20;
export const DOCUMENT_TOO_LARGE = new ErrorReply(
  'ERR the JSON document would take more than 250 MB of memory',
);

/** Free heap space is checked once for this many bytes. */
const RESERVATION_BATCH_BYTES = 2 ** 18;

/** Adds up the size of a value while it is being built, and stops before it gets too large. */
export class JsonSizeMeter {
  bytes = 0;
  #reservedBytes = RESERVATION_BATCH_BYTES;

  /** @throws ErrorReply if the value exceeds the limit for documents, or the heap is nearly full */
  add(bytes: number): void {
    this.bytes += bytes;
    if (this.bytes <= this.#reservedBytes) return;
    if (this.bytes > MAX_DOCUMENT_BYTES) throw DOCUMENT_TOO_LARGE;
    if (!processMemoryBudget.tryReserve(this.bytes + RESERVATION_BATCH_BYTES - this.#reservedBytes))
      throw OUT_OF_MEMORY;
    this.#reservedBytes = Math.min(this.bytes + RESERVATION_BATCH_BYTES, MAX_DOCUMENT_BYTES);
  }
}
