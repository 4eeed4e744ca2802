/**
 * Delays replies until all readable sockets have been read in this event loop turn, as redis-server does. Writing to a
 * socket wakes the client's process if it is asleep, which costs more than the write itself. When the writes are sent
 * together, only the first pays that cost.
 */
import { realSetImmediate, sleepSync } from '../../base/event-loop.ts';
import type { Core } from '../core/core.ts';
import { type Flushable, GroupCommit } from './group-commit.ts';

/**
 * Node accepts one client per event loop turn, while redis-server accepts all that are waiting. When many clients
 * connect together, replies are held back until all of them, or this many, have been accepted. Otherwise the first
 * client could get a dozen replies before the last client gets one.
 */
const MAX_ACCEPTS_BEFORE_FLUSH = 64;
/** How long to sleep while waiting for more requests, which frees the CPU for the clients that will send them. */
const REQUEST_WAIT_SLEEP_MS = 0.05;

export class ReplyFlushQueue {
  readonly #core: Core;
  readonly #groupCommit: GroupCommit;
  #waitingConnections: Flushable[] = [];
  #isFlushScheduled = false;
  /**
   * The number of clients accepted during the current streak of event loop turns in which new clients kept connecting.
   */
  #acceptedCount = 0;
  #acceptedCountAtLastTurn = 0;

  constructor(core: Core) {
    this.#core = core;
    this.#groupCommit = new GroupCommit(core);
  }

  add(connection: Flushable): void {
    if (this.#waitingConnections.push(connection) === 1) this.#core.logSync.serversAboutToReplyCount++;
    this.#scheduleFlush();
  }

  recordAcceptedClient(): void {
    this.#acceptedCount++;
    this.#scheduleFlush();
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    realSetImmediate(this.#flushAtTurnEnd);
  }

  readonly #flushAtTurnEnd = (): void => {
    this.#isFlushScheduled = false;
    // A turn without a new client ends the streak.
    if (this.#acceptedCount === this.#acceptedCountAtLastTurn) this.#acceptedCount = 0;
    this.#acceptedCountAtLastTurn = this.#acceptedCount;
    if (this.#acceptedCount > 0) {
      this.#scheduleFlush();
      if (this.#acceptedCount < MAX_ACCEPTS_BEFORE_FLUSH) return;
    }
    const waiting = this.#waitingConnections;
    if (waiting.length === 0) return;
    if (this.#groupCommit.shouldWaitForMore(waiting)) {
      sleepSync(REQUEST_WAIT_SLEEP_MS);
      this.#scheduleFlush();
      return;
    }
    this.#groupCommit.endGroup(waiting);
    this.#waitingConnections = [];
    this.#core.logSync.serversAboutToReplyCount--;
    for (const connection of waiting) connection.flush();
  };
}
