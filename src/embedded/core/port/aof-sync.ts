/**
 * AofSync: state shared between the AOF and an engine's network servers, so that they can batch writes and fsyncs
 * (group commit).
 */

import { ErrorReply } from '../../../base/reply.ts';

export const AOF_DISABLED = new ErrorReply(
  'ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.',
);

/** How much has been appended to the AOF, in bytes, across all of its files. */
export interface AofProgress {
  readonly appendedBytes: number;
  /** How many of those bytes have been fsynced. -1 until the AOF has a base file. */
  readonly syncedBytes: number;
}

export class AofSync {
  /**
   * Flushes the AOF before replies are sent, and returns an error if that fails. Undefined while there is nothing to
   * flush.
   */
  beforeReplies: (() => ErrorReply | undefined) | undefined;
  /** The duration of the last fsync if replies had to wait for it (`appendfsync always`), otherwise 0. */
  lastFsyncDurationMs = 0;
  /** The number of servers that will send replies, and therefore flush the AOF, at the end of this event loop turn. */
  serversAboutToReplyCount = 0;
  /** Returns how much of the AOF has been appended and fsynced, or undefined while the AOF is disabled. */
  progress: () => AofProgress | undefined = () => undefined;
  /** Called when `appendfsync` changes, because the new policy also applies to the writes that aren't synced yet. */
  onPolicyChange = (): void => {};
}
