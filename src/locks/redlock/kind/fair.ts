/**
 * Fair locks. Callers wait in a queue on every instance, ordered by ticket, and only the first one asks for the lock.
 * Tickets follow Lamport's bakery algorithm: a waiter takes the largest ticket that a quorum gave it. A later client
 * shares at least one instance with that quorum. There it gets a larger ticket, and finds the earlier waiter ahead of
 * it until that waiter gets the lock, gives up, or fails to renew its place for `QUEUE_ENTRY_TTL_MS`.
 *
 * So a waiter is never overtaken by clients that arrive after its ticket is final, only by those that took their
 * tickets concurrently or don't use `fair`. The queues only decide the order; mutual exclusion doesn't depend on them.
 */

import { textOf, toNumber } from '../../../client/normalise-reply.ts';
import { keysOf, type ResourceKeys } from '../core/key.ts';
import { queueRequest } from '../core/request.ts';
import { askAll } from '../quorum/ask-all.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';
import { ExclusiveKind, type LockKindParams } from './lock-kind.ts';

/**
 * How long a waiter's place in the queue lasts without renewal, measured on the Redis instance's clock. This is how a
 * crashed waiter is removed.
 */
const QUEUE_ENTRY_TTL_MS = 2_000;
/** A waiter renews its place at least this often. */
const QUEUE_RENEW_INTERVAL_MS = 500;
/**
 * Special tickets for leaving the queue. LEAVE: the waiter has the lock, and its release will wake the next waiter.
 * GIVE_UP_TICKET: the script must wake the next waiter now.
 */
const LEAVE_TICKET = -1;
const GIVE_UP_TICKET = -2;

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

/** A waiter's position on one instance: how many are ahead of it, and its ticket. */
interface QueuePosition {
  readonly aheadCount: number;
  readonly ticket: number;
}

export class FairKind extends ExclusiveKind {
  readonly #context: QuorumContext;
  readonly #keys: readonly QueueKeys[];
  readonly #waiterId: string;
  #queueTicket = 0;
  #firstInQueueSinceMs: number | undefined;

  constructor(
    context: QuorumContext,
    terms: LockKindParams & { readonly waiter: string },
    want?: (ms: number) => void,
  ) {
    super(terms, want);
    this.#context = context;
    this.#keys = terms.keys.map((keys) => queueKeysOf(context.settings.prefix, keys));
    this.#waiterId = terms.waiter;
    this.channels = [...this.channels, ...this.#keys.map(({ queueKey }) => queueKey)];
    // Callers in this process wait in the queues in Redis, like all others.
    this.localQueueNames = [];
  }

  override get maxRetryDelayMs(): number {
    return QUEUE_RENEW_INTERVAL_MS;
  }

  /**
   * Renews this waiter's place, and returns whether it is first in the queue on a quorum of instances. If too few
   * instances answer, this returns true, so that the following attempt to acquire the lock reports why they failed.
   */
  async mayRequest(): Promise<boolean> {
    const nowMs = this.#context.settings.world.monotonicMs();
    if (
      this.#firstInQueueSinceMs !== undefined &&
      nowMs - this.#firstInQueueSinceMs < QUEUE_RENEW_INTERVAL_MS
    )
      return true;
    let positions = await this.#enqueue();
    const ticket = Math.max(...positions.map((position) => position.ticket), this.#queueTicket);
    const isSettled = positions.every((position) => position.ticket === ticket);
    this.#queueTicket = ticket;
    if (!isSettled) positions = await this.#enqueue();
    const { votes } = this.#context.quorum;
    const isFirst =
      positions.length < votes || positions.filter(({ aheadCount }) => aheadCount === 0).length >= votes;
    this.#firstInQueueSinceMs = isFirst ? nowMs : undefined;
    return isFirst;
  }

  override onFinished(isAcquired: boolean): void {
    super.onFinished(isAcquired);
    const ticket = isAcquired ? LEAVE_TICKET : GIVE_UP_TICKET;
    const request = queueRequest(this.#keys, this.#waiterId, ticket, QUEUE_ENTRY_TTL_MS);
    for (const batcher of this.#context.batchers) batcher.send(request, () => {});
  }

  /**
   * Takes or renews the caller's place in the queue on every instance. Resolves to the positions that a quorum of
   * instances report. If the request times out, there may be fewer.
   */
  #enqueue(): Promise<readonly QueuePosition[]> {
    return askAll(this.#context, {
      request: queueRequest(this.#keys, this.#waiterId, this.#queueTicket, QUEUE_ENTRY_TTL_MS),
      ttlMs: this.params.ttlMs,
      parse: parsePosition,
      isEnough: (positions) => isTurnDecided(positions, this.#context.quorum.votes),
    });
  }
}

/**
 * Returns true once a quorum says that the caller is first in the queue, or a quorum says that it isn't. Until then,
 * the caller waits for the remaining instances, so that one stale instance doesn't hold it back.
 */
function isTurnDecided(positions: readonly QueuePosition[], votes: number): boolean {
  const first = positions.filter(({ aheadCount }) => aheadCount === 0).length;
  return first >= votes || positions.length - first >= votes;
}

function parsePosition(answer: unknown): QueuePosition | undefined {
  if (!Array.isArray(answer) || textOf(answer[0]) !== 'place') return undefined;
  const [aheadCount, ticket] = [toNumber(answer[1]), toNumber(answer[2])];
  return aheadCount >= 0 && ticket >= 0 ? { aheadCount, ticket } : undefined;
}
