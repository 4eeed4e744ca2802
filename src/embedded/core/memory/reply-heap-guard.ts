/** Keeps a command that collects many replies, such as EXEC, from filling V8's heap, which would abort the process. */
import { REPLY_TOO_LARGE } from '../../../base/error-reply.ts';
import { bytesBetweenChecks, heapRoomBytes, MAX_UNCHECKED_BYTES } from '../../../base/memory/heap.ts';
import type { Reply } from '../../../base/reply.ts';

/** A reply of up to this size costs no more than the command that asked for it. */
const SMALL_REPLY_BYTES = 64;
/** A generous guess for one element of a collection, which isn't worth measuring. */
const ESTIMATED_ELEMENT_BYTES = 1024;

export class ReplyHeapGuard {
  #uncheckedBytes = 0;
  #initialFreeHeapBytes: number | undefined;
  #isHeapFull = false;

  /** Returns the reply, or an error in its place once the heap is full. */
  checkReply(reply: Reply): Reply {
    const size = estimateReplyBytes(reply);
    if (size <= SMALL_REPLY_BYTES) return reply;
    this.#uncheckedBytes += size;
    if (!this.#isHeapFull && this.#uncheckedBytes > MAX_UNCHECKED_BYTES) {
      this.#uncheckedBytes = 0;
      const margin = bytesBetweenChecks();
      const room = heapRoomBytes(margin);
      this.#initialFreeHeapBytes ??= room;
      // Replies may always use a little of the heap, so that reads keep working when writes no longer do.
      this.#isHeapFull = room < margin && this.#initialFreeHeapBytes - room > margin / 4;
    }
    return this.#isHeapFull ? REPLY_TOO_LARGE : reply;
  }
}

function estimateReplyBytes(reply: Reply): number {
  if (typeof reply === 'string') return reply.length;
  if (typeof reply !== 'object' || reply === null) return 0;
  if (!('kind' in reply)) return reply.length * ESTIMATED_ELEMENT_BYTES;
  if (reply.kind === 'map') return reply.flat.length * ESTIMATED_ELEMENT_BYTES;
  return reply.kind === 'set' ? reply.items.length * ESTIMATED_ELEMENT_BYTES : 0;
}
