/**
 * A caller's place in the queue that a semaphore's permits share. It works like that of a mutex, except that an instance
 * may *offer* another permit than the one that the caller asked for. If a quorum doesn't grant the same one, the next request
 * takes an offer over. All other offers are released, which passes them to the next waiter.
 */
import type { NewClaim } from '../../core/request.ts';
import { type HandOver, parseHandOver } from '../../core/vote.ts';
import type { RoundRunner, RoundTerms } from '../../voting/round-runner.ts';
import type { Caller, SharedServices } from '../../wait/caller.ts';
import { inboxChannelOf, type LockQueue, QueueEntry, type QueueEntryParams } from '../../wait/queue-entry.ts';
import type { Subscription } from '../../wait/release-feed.ts';
import type { Permits } from './permits.ts';

const MAX_PERMITS_OF_OLDER_VERSIONS = 128;
/** An older client can take a permit and release it between two scans, so it is expected for this long after it was last seen. */
const OLDER_CLIENT_MEMORY_MS = 60_000;

export function permitQueueOf({ services, context, options }: Caller, permits: Permits): LockQueue {
  const keys = permits.keysOf(0);
  const client = `+${permits.count}.${services.clientId}`;
  const inbox = `${keys.queue}:to:${client}`;
  // The ticket is the time of the call, because the caller may first have to wait for others in its process.
  const ticket = context.settings.world.nowMicros();
  return {
    inbox,
    onOrphanedGrant: (message, instance) =>
      services.onOrphanedGrant(permits.keysOf(parseHandOver(message)?.slot ?? 0), message, instance),
    createEntry: (wake) =>
      new PermitEntry(services, { keys, client, inbox, ticket, ttlMs: options.ttlMs, wake }, permits),
  };
}

export class PermitEntry extends QueueEntry {
  readonly #permits: Permits;
  #olderInboxes: Subscription | undefined;

  constructor(services: SharedServices, params: QueueEntryParams, permits: Permits) {
    super(services, params);
    this.#permits = permits;
    void this.listenToOlderHolders();
  }

  /** The permit that the most instances have offered. */
  get offeredSlot(): number | undefined {
    const slots = [...this.grants.values()].map(({ slot }) => slot);
    const countOf = (slot: number | undefined) => slots.filter((other) => other === slot).length;
    return slots.toSorted((a, b) => countOf(b) - countOf(a))[0];
  }

  override createRound(claim: NewClaim, terms: RoundTerms): RoundRunner {
    this.#declineOffers(claim.slot);
    return super.createRound(claim, terms);
  }

  override onMessage(message: string, instance: number): void {
    this.#handleMessage(message, instance, parseHandOver(message));
  }

  /** @param offer the permit that the message offers, or undefined if it only tells the caller to retry */
  #handleMessage(message: string, instance: number, offer: HandOver | undefined): void {
    if (offer === undefined) super.onMessage(message, instance);
    else if (offer.value === this.lastRound?.claim.value) this.addGrant(instance, offer);
    else this.services.onOrphanedGrant(this.#permits.keysOf(offer.slot ?? 0), message, instance);
  }

  override takeHandedOverLock(): RoundRunner | undefined {
    const slot = this.offeredSlot;
    // A grant that a release has made isn't known to be on disk.
    if (slot === undefined || this.context.settings.waitForDisk) return undefined;
    const won = this.lastRound?.acceptHandOver(this.grants, {
      resources: [this.#permits.keysOf(slot)],
      slot,
    });
    this.lastRound = won ?? this.lastRound;
    return won;
  }

  /** A permit that a younger caller has passed on doesn't count as acquired here. */
  override leave(): void {
    this.#declineOffers(this.lastRound?.claim.slot);
    super.leave(this.lastRound?.isWon === true);
    this.#olderInboxes?.close();
  }

  /**
   * Up to 0.8, a release looks for its waiter on a channel of that permit, and removes a waiter that doesn't listen there.
   * Resolves to true if the caller has only now subscribed, and must therefore ask again.
   */
  async listenToOlderHolders(): Promise<boolean> {
    const permits = this.#permits;
    const { releaseFeed, onOrphanedGrant, olderClientSeenAtMs } = this.services;
    const isNeeded = this.context.settings.world.monotonicMs() < olderClientSeenAtMs + OLDER_CLIENT_MEMORY_MS;
    if (!isNeeded || this.#olderInboxes !== undefined) return false;
    const length = Math.min(permits.count, MAX_PERMITS_OF_OLDER_VERSIONS);
    const inboxes = Array.from({ length }, (_, slot) =>
      inboxChannelOf(permits.keysOf(slot), this.params.client),
    );
    const onMessage = (message: string, instance: number, inbox: string) =>
      this.#handleMessage(message, instance, this.#parseOlderOffer(message, inboxes.indexOf(inbox)));
    this.#olderInboxes = releaseFeed.subscribe(
      inboxes,
      { onMessage, onMissedMessages: this.params.wake },
      (message, instance, inbox) =>
        onOrphanedGrant(permits.keysOf(inboxes.indexOf(inbox)), message, instance),
    );
    await this.#olderInboxes.ready(this.params.ttlMs);
    return true;
  }

  /** Parses a message from version 0.8 or earlier. @param slot the permit on whose channel the message has arrived */
  #parseOlderOffer(message: string, slot: number): HandOver | undefined {
    // Those versions announce a reservation with just `try`, so assume that it is for the last request.
    if (message === 'try' && this.lastRound !== undefined)
      return { value: this.lastRound.claim.value, token: 0, waitedMs: 0, slot };
    const offer = parseHandOver(message);
    return offer && { ...offer, slot: offer.slot ?? slot };
  }

  /** Releases the permits, other than `keptSlot`, that instances have offered to the last request or may have. */
  #declineOffers(keptSlot: number | undefined): void {
    for (const [instance, { value, slot = 0 }] of this.grants)
      if (slot !== keptSlot) this.#permits.release(value, slot, instance);
    const round = this.lastRound;
    if (round?.isWon === false && round.askedInstances.some((instance) => !this.grants.has(instance)))
      this.#permits.abandon(round.claim.value);
  }
}
