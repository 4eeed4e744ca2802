/**
 * Adopts a lock that another process has transferred. Adoption is an ordinary voting round, except that an instance
 * only votes for the adopter if it still stores the transferring process's lock value. Each instance can hand the lock
 * over only once, so only one adopter gets a quorum.
 */

import { recoveryReadCountOf } from '../core/quorum.ts';
import { LockLost, type Verdict } from '../error.ts';
import type { TransferTicket } from '../hold/ticket.ts';
import type { NewValue } from '../message/lock-value.ts';
import { adoptRequest, undoAdoptionRequest } from '../script/adopt.ts';
import type { Caller } from '../wait/caller.ts';
import { ExclusiveKind, type RoundRequest } from './exclusive.ts';

/**
 * How many times to retry an adoption after a split vote. If several processes try to adopt the lock at once, they may
 * all miss the quorum and undo their grants.
 */
const MAX_SPLIT_VOTE_RETRIES = 3;

export class AdoptedKind extends ExclusiveKind {
  protected override readonly keepsTurnWhileHeld = false;
  readonly #transferTicket: TransferTicket;

  constructor(caller: Caller, ticket: TransferTicket) {
    // The adopter skips this process's LocalQueue, because the callers in it can't get the lock until it has been released.
    super(caller, { localQueueNames: [] });
    this.#transferTicket = ticket;
    caller.splitVotes.allowRechecks(MAX_SPLIT_VOTE_RETRIES);
  }

  protected override buildRequest(value: NewValue): RoundRequest {
    const { ttlMs } = this.caller.options;
    const { slot } = this.#transferTicket;
    const { tombstoneMs } = this.context.settings;
    const claim = {
      resources: this.caller.keys,
      value,
      ...(slot !== undefined && { slot }),
    };
    const adoption = { ttlMs, tombstoneMs, sender: this.#transferTicket };
    return {
      request: adoptRequest(claim, adoption),
      undo: undoAdoptionRequest(claim, adoption),
      // An instance that isn't asked would keep the sender's value until the ticket expires.
      instancesToAsk: this.context.allInstances,
    };
  }

  /** @throws LockLost if too few instances still store the transferring process's lock value to form a quorum */
  override onRefused(verdicts: readonly Verdict[]): void {
    const { quorum, settings } = this.context;
    if (verdicts.filter(({ kind }) => kind === 'lost').length < recoveryReadCountOf(quorum)) return;
    if (verdicts.some(({ kind }) => kind === 'granted') && this.caller.splitVotes.spendRecheck()) return;
    throw new LockLost({
      resources: this.#transferTicket.resources,
      reason: 'lost',
      atMs: settings.world.nowMs(),
      verdicts,
      detail: "can't be adopted: it has been adopted before, has expired, or is on other servers",
    });
  }
}
