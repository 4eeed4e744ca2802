/**
 * Adopts a lock that another process has transferred. Adoption is an ordinary voting round, except that an instance
 * only votes for the adopter if it still stores the transferring process's lock value. Each instance can hand the lock
 * over only once, so only one adopter gets a quorum.
 */

import type { ResourceKeys } from '../core/key.ts';
import type { NewValue } from '../core/lock-value.ts';
import { recoveryReadCountOf } from '../core/quorum.ts';
import { adoptRequest } from '../core/request.ts';
import { LockLost, type Verdict } from '../failure/error.ts';
import type { TransferTicket } from '../hold/ticket.ts';
import type { ResolvedLockOptions } from '../quorum/option.ts';
import type { QuorumContext } from '../quorum/quorum-context.ts';
import { MAX_POLL_INTERVAL_MS } from '../wait/retry.ts';
import type { LockKind, RoundRequest } from './lock-kind.ts';
import { permitKeysOf } from './semaphore.ts';

/**
 * How many times to retry an adoption after a split vote. If several processes try to adopt the lock at once, they may
 * all miss the quorum and undo their grants.
 */
const MAX_SPLIT_VOTE_RETRIES = 3;

export class AdoptedKind implements LockKind {
  readonly channels: readonly string[];
  /**
   * Empty, so that the adopter skips this process's LocalQueue. Waiting there would be pointless, because the callers
   * in it can't get the lock until the adopter has released it.
   */
  readonly localQueueNames: readonly string[] = [];
  readonly keepsTurnWhileHeld = false;
  readonly maxRetryDelayMs = MAX_POLL_INTERVAL_MS;
  readonly #context: QuorumContext;
  readonly #transferTicket: TransferTicket;
  readonly #keys: readonly ResourceKeys[];
  readonly #ttlMs: number;
  #splitVoteCount = 0;

  constructor(
    context: QuorumContext,
    { keys, options }: { readonly keys: readonly ResourceKeys[]; readonly options: ResolvedLockOptions },
    ticket: TransferTicket,
  ) {
    const { prefix, resources, slot } = ticket;
    this.#context = context;
    this.#transferTicket = ticket;
    this.#keys = slot === undefined ? keys : [permitKeysOf(prefix, resources[0] ?? '', slot)];
    this.#ttlMs = options.ttlMs;
    this.channels = this.#keys.map(({ lock }) => lock);
  }

  buildRequest(value: NewValue): RoundRequest {
    const { slot } = this.#transferTicket;
    const { tombstoneMs } = this.#context.settings;
    const claim = { resources: this.#keys, value, ...(slot !== undefined && { slot }) };
    return {
      request: adoptRequest(claim, { ttlMs: this.#ttlMs, tombstoneMs }, this.#transferTicket),
      undoRequest: {
        ...adoptRequest(claim, { ttlMs: 0, tombstoneMs }, this.#transferTicket),
        retryForMs: this.#ttlMs,
      },
      // An instance that isn't asked would keep the sender's value until the ticket expires.
      instancesToAsk: this.#context.allInstances,
    };
  }

  /** @throws LockLost if too few instances still store the transferring process's lock value to form a quorum */
  onRefused(verdicts: readonly Verdict[]): boolean {
    const { quorum, settings } = this.#context;
    if (verdicts.filter(({ kind }) => kind === 'lost').length < recoveryReadCountOf(quorum)) return false;
    if (verdicts.some(({ kind }) => kind === 'granted') && this.#splitVoteCount++ < MAX_SPLIT_VOTE_RETRIES)
      return false;
    throw new LockLost({
      resources: this.#transferTicket.resources,
      reason: 'lost',
      atMs: settings.world.nowMs(),
      verdicts,
      detail: "can't be adopted: it has been adopted before, has expired, or is on other servers",
    });
  }

  onFinished(): void {}
}
