/** The limits of the REST API. A request within them takes memory in proportion to its size, mostly outside V8's heap. */
import { heapRoomBytes, MAX_UNCHECKED_BYTES } from '../../base/memory/heap.ts';

/** Upstash's own limit, which it applies to responses too. */
export const MAX_BODY_BYTES = 10 * 2 ** 20;
/** Valid requests have two levels. */
export const MAX_JSON_DEPTH = 32;
export const MAX_RESPONSE_BYTES = 512 * 2 ** 20;

/** A request that is rejected as a whole. */
export class RestError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export const requestTooLargeError = (): RestError => new RestError(413, 'ERR max request size exceeded');

/** @throws RestError if the heap lacks this much room, because V8 would abort the process */
export function checkHeapSpace(bytes: number): void {
  if (bytes > MAX_UNCHECKED_BYTES && heapRoomBytes(bytes) < bytes)
    throw new RestError(
      413,
      'ERR the request does not fit into the Node.js heap: split it, or raise the limit with node --max-old-space-size',
    );
}
