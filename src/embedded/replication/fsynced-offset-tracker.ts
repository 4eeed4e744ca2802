/**
 * Tracks the replication offset up to which an engine's AOF is on disk, for WAITAOF. The AOF reports its progress in
 * its own bytes, not in replication offsets, so this class occasionally records both numbers together to map one to the
 * other.
 */
import type { Core } from '../core/core.ts';

const NO_OFFSET = -1;

export class FsyncedOffsetTracker {
  readonly #core: Core;
  /** Returns the current replication offset. */
  readonly #getReplicationOffset: () => number;
  #syncedOffset = NO_OFFSET;
  /** A checkpoint: once `appendedBytes` of the AOF are synced, the data up to `offset` is on disk. */
  #pendingCheckpoint: { readonly appendedBytes: number; readonly offset: number } | undefined;

  constructor(core: Core, getReplicationOffset: () => number) {
    this.#core = core;
    this.#getReplicationOffset = getReplicationOffset;
  }

  /** The replication offset that is on disk, or -1 if the AOF is off. */
  get value(): number {
    const log = this.#core.logSync.progress();
    if (log === undefined) {
      this.#pendingCheckpoint = undefined;
      return (this.#syncedOffset = NO_OFFSET);
    }
    if (this.#pendingCheckpoint !== undefined && log.syncedBytes >= this.#pendingCheckpoint.appendedBytes) {
      this.#syncedOffset = this.#pendingCheckpoint.offset;
      this.#pendingCheckpoint = undefined;
    }
    if (log.syncedBytes >= log.appendedBytes) this.#syncedOffset = this.#getReplicationOffset();
    else
      this.#pendingCheckpoint ??= { appendedBytes: log.appendedBytes, offset: this.#getReplicationOffset() };
    return this.#syncedOffset;
  }
}
