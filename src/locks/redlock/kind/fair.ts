/**
 * Fair locks. Callers wait in a queue on every instance, ordered by ticket, and only the first one asks for the lock.
 * Tickets follow Lamport's bakery algorithm: a waiter takes the largest ticket that a quorum gave it. A later client
 * shares at least one instance with that quorum. There it gets a larger ticket, and finds the earlier waiter ahead of
 * it until that waiter gets the lock, gives up, or fails to renew its place for `QUEUE_ENTRY_TTL_MS`.
 *
 * So a waiter is never overtaken by clients that arrive after its ticket is final, only by those that took their
 * tickets concurrently or don't use `fair`. The queues only decide the order; mutual exclusion doesn't depend on them.
 */

import { isQuorum, type Quorum } from '../core/quorum.ts';
import { keysOf, type ResourceKeys } from '../message/key.ts';
import { type Place, type QueueAction, queueRequest } from '../script/queue.ts';
import { runQuery, toVerdicts } from '../voting/ask-quorum.ts';
import { askForBlocker } from '../wait/blocker.ts';
import type { Caller } from '../wait/caller.ts';
import { NO_TURN } from '../wait/local-queue.ts';
import { ExclusiveKind } from './exclusive.ts';

/**
 * How long a waiter's place in the queue lasts without renewal, measured on the Redis instance's clock. This is how a
 * crashed waiter is removed.
 */
const QUEUE_ENTRY_TTL_MS = 2_000;
/** A waiter renews its place at least this often. */
const QUEUE_RENEW_INTERVAL_MS = 500;
/**
 * If the instances gave a waiter different tickets, others were taking theirs at the same time, and may only be ahead until
 * they have raised them. So the waiter checks its place this many more times, without waiting for a release.
 */
const CHECKS_AFTER_TICKET_RACE = 2;
/** Only the first waiter asks for the lock, so the others ask about a pause if their queue stands still for this long. */
const STANDSTILL_MS = 1_000;

/** The keys of one resource's queue. */
export interface QueueKeys {
  readonly queueKey: string;
  readonly livenessKey: string;
}

/** Returns the keys of a resource's queue, which are in the same hash slot as its lock. */
export function queueKeysOf(prefix: string, { resource }: ResourceKeys): QueueKeys {
  return {
    queueKey: keysOf(`${prefix}line:`, resource).lock,
    livenessKey: keysOf(`${prefix}alive:`, resource).lock,
  };
}

export class FairKind extends ExclusiveKind {
  readonly #keys: readonly QueueKeys[];
  readonly #waiterId: string;
  #queueTicket = 0;
  #firstInQueueSinceMs: number | undefined;
  #roundTripMs = 0;
  #aheadCount = Number.POSITIVE_INFINITY;
  /** When to ask whether a pause has stopped the queue. It is asked once for each standstill. */
  #asksAtMs = Number.POSITIVE_INFINITY;

  constructor(caller: Caller) {
    const keys = caller.keys.map((each) => queueKeysOf(caller.context.settings.prefix, each));
    // Callers in this process wait in the queues in Redis, like all others.
    super(caller, { otherChannels: keys.map(({ queueKey }) => queueKey), turn: NO_TURN });
    this.#keys = keys;
    this.#waiterId = caller.context.values.nextName();
  }

  override async awaitTurn(): Promise<boolean> {
    const { caller, waiter } = this;
    if (caller.options.waitMs > 0) waiter.reuseSubscription();
    // A release that is published while the position is being read must still wake the caller.
    waiter.forgetWakeUps();
    const isFirst = await this.#renewPlace();
    caller.cancellation.throwIfCancelled();
    if (isFirst) return true;
    await this.#checkForPause();
    caller.unavailableReason = 'behind';
    const isSplit = caller.splitVotes.hasRechecksLeft && caller.options.waitMs === 0;
    caller.splitVotes.record(isSplit, this.#roundTripMs, false);
    return false;
  }

  /** A caller that has waited in the queue hasn't requested the lock, and so hasn't heard of its holder. */
  protected override get needsHolderQuery(): boolean {
    return this.caller.unavailableReason === 'behind' || super.needsHolderQuery;
  }

  protected override get maxRetryDelayMs(): number {
    return this.caller.splitVotes.hasRechecksLeft
      ? Math.min(this.#roundTripMs, QUEUE_RENEW_INTERVAL_MS)
      : QUEUE_RENEW_INTERVAL_MS;
  }

  /**
   * Renews this waiter's place, and returns whether it is first in the queue on a quorum of instances. If too few
   * instances answer, this returns true, so that the following attempt to acquire the lock reports why they failed.
   */
  async #renewPlace(): Promise<boolean> {
    const nowMs = this.context.settings.world.monotonicMs();
    if (
      this.#firstInQueueSinceMs !== undefined &&
      nowMs - this.#firstInQueueSinceMs < QUEUE_RENEW_INTERVAL_MS
    )
      return true;
    let positions = await this.#enqueue();
    const ticket = Math.max(...positions.map((position) => position.ticket), this.#queueTicket);
    const isSettled = positions.every((position) => position.ticket === ticket);
    this.#queueTicket = ticket;
    this.#roundTripMs = this.context.settings.world.monotonicMs() - nowMs;
    if (isSettled) this.caller.splitVotes.spendRecheck();
    else {
      this.caller.splitVotes.allowRechecks(CHECKS_AFTER_TICKET_RACE);
      positions = await this.#enqueue();
    }
    const { quorum } = this.context;
    const isFirst =
      !isQuorum(quorum, positions.length) ||
      isQuorum(quorum, positions.filter(({ aheadCount }) => aheadCount === 0).length);
    this.#firstInQueueSinceMs = isFirst ? nowMs : undefined;
    this.#recordPlace(Math.min(...positions.map(({ aheadCount }) => aheadCount)), nowMs);
    return isFirst;
  }

  #recordPlace(aheadCount: number, nowMs: number): void {
    if (aheadCount >= this.#aheadCount) return;
    this.#aheadCount = aheadCount;
    this.#asksAtMs = nowMs + STANDSTILL_MS;
  }

  async #checkForPause(): Promise<void> {
    const { caller } = this;
    if (!caller.options.waitsOutGrace || this.context.settings.world.monotonicMs() < this.#asksAtMs) return;
    this.#asksAtMs = Number.POSITIVE_INFINITY;
    const { outage } = await askForBlocker(caller, undefined);
    if (outage !== undefined) caller.recordOutage(outage);
  }

  protected override cleanUp(isAcquired: boolean): void {
    super.cleanUp(isAcquired);
    const request = this.#createQueueRequest(isAcquired ? 'leave' : 'give-up');
    for (const batcher of this.context.batchers) batcher.send(request, () => {});
  }

  #createQueueRequest(action: QueueAction): ReturnType<typeof queueRequest> {
    return queueRequest(this.#keys, action, {
      waiter: this.#waiterId,
      ticket: this.#queueTicket,
      lifeMs: QUEUE_ENTRY_TTL_MS,
    });
  }

  /**
   * Takes or renews the caller's place in the queue on every instance. Resolves to the positions that a quorum of
   * instances report. If the request times out, there may be fewer.
   * @throws LockUnavailable if the call's deadline passes first
   */
  async #enqueue(): Promise<readonly Place[]> {
    const { caller, context } = this;
    const sinceMs = caller.unansweredSinceMs ?? context.settings.world.monotonicMs();
    const { answers, failures } = await runQuery(context, {
      request: this.#createQueueRequest('stay'),
      ttlMs: caller.options.ttlMs,
      maxReplyWaitMs: caller.remainingReplyWaitMs(sinceMs),
      cancellation: caller.cancellation,
      select: (reply) => (reply.kind === 'place' ? reply : undefined),
      isEnough: (positions) => isTurnDecided(positions, context.quorum),
    });
    caller.unansweredSinceMs = isQuorum(context.quorum, answers.length) ? undefined : sinceMs;
    if (caller.unansweredSinceMs === undefined || caller.timeUntilDeadlineMs(sinceMs) > 0) return answers;
    caller.cancellation.throwIfCancelled();
    caller.attempts++;
    throw caller.createError({ holder: undefined, outage: toVerdicts(context, failures) });
  }
}

/**
 * Returns true once a quorum says that the caller is first in the queue, or a quorum says that it isn't. Until then,
 * the caller waits for the remaining instances, so that one stale instance doesn't hold it back.
 */
function isTurnDecided(positions: readonly Place[], quorum: Quorum): boolean {
  const first = positions.filter(({ aheadCount }) => aheadCount === 0).length;
  return isQuorum(quorum, first) || isQuorum(quorum, positions.length - first);
}
