/**
 * Group commit for `appendfsync always`: decides which replies wait for the same fsync. A client that has just been
 * answered usually sends its next request immediately. If the AOF were synced without it, half of the clients would
 * always be waiting for the other half's fsync. So the group waits for such clients, but for no longer than an fsync
 * takes.
 */
import type { Core } from '../core/core.ts';

/** A connection that has something to send at the end of the turn. */
export interface Flushable {
  flush(): void;
}

/**
 * If an fsync takes less than this, don't wait for more clients: it is faster to let some clients do their own work
 * while the others' writes are synced.
 */
const FAST_FSYNC_THRESHOLD_MS = 0.5;
/** The server stops delaying an fsync once at most this fraction of the expected clients has yet to send a request. */
const MAX_MISSING_CLIENT_FRACTION = 1 / 8;
/**
 * After a wait for more clients times out, the next few fsyncs happen without waiting. The number of such fsyncs
 * doubles with each timeout, up to this limit.
 */
const MAX_SKIPPED_WAITS = 64;

export class GroupCommit {
  readonly #core: Pick<Core, 'logSync' | 'world'>;
  /** The clients of the previous group that haven't sent another request yet. */
  #expectedClients = new Set<Flushable>();
  #previousGroupSize = 0;
  /** How many of the waiting connections have already been removed from `#expectedClients`. */
  #checkedWaitingCount = 0;
  #deadlineAtMs = Number.NaN;
  /** The number of upcoming fsyncs that won't wait for more clients. */
  #remainingWaitsToSkip = 0;
  #nextWaitsToSkip = 1;

  constructor(core: Pick<Core, 'logSync' | 'world'>) {
    this.#core = core;
  }

  /** Whether to wait for more clients before syncing the AOF and answering the `waiting` connections. */
  shouldWaitForMore(waiting: readonly Flushable[]): boolean {
    const { logSync, world } = this.#core;
    const { beforeReplies } = logSync;
    if (logSync.lastFsyncDurationMs < FAST_FSYNC_THRESHOLD_MS) return false;
    for (; this.#checkedWaitingCount < waiting.length; this.#checkedWaitingCount++)
      this.#expectedClients.delete(waiting[this.#checkedWaitingCount]!);
    if (beforeReplies === undefined || this.#remainingWaitsToSkip > 0) return false;
    if (this.#expectedClients.size <= this.#previousGroupSize * MAX_MISSING_CLIENT_FRACTION) return false;
    const nowMs = world.monotonicMs();
    if (Number.isNaN(this.#deadlineAtMs)) this.#deadlineAtMs = nowMs + logSync.lastFsyncDurationMs;
    if (nowMs < this.#deadlineAtMs) return true;
    this.#remainingWaitsToSkip = this.#nextWaitsToSkip;
    this.#nextWaitsToSkip = Math.min(this.#nextWaitsToSkip * 2, MAX_SKIPPED_WAITS);
    return false;
  }

  /**
   * Ends the current group of connections that share an fsync. Call it before sending the replies of the `waiting`
   * connections.
   */
  endGroup(waiting: readonly Flushable[]): void {
    this.#checkedWaitingCount = 0;
    this.#deadlineAtMs = Number.NaN;
    const { logSync } = this.#core;
    const { beforeReplies } = logSync;
    if (logSync.lastFsyncDurationMs < FAST_FSYNC_THRESHOLD_MS || beforeReplies === undefined) return;
    if (this.#remainingWaitsToSkip > 0) this.#remainingWaitsToSkip--;
    else this.#nextWaitsToSkip = 1;
    this.#expectedClients = new Set(waiting);
    this.#previousGroupSize = waiting.length;
  }
}
