/**
 * One process's view of a semaphore's queue in Redis, which all of its callers share. It delivers the coordinator's offers to
 * their bids. They normally arrive in one *inbox* channel. While any bid is open, the process also *sweeps* the permits once
 * a second and when one expires (see sweep.lua), so that neither a lost message nor a crashed holder leaves a permit idle.
 */
import type { Timer } from '../../../base/world.ts';
import { allPermitKeysOf, permitKeysOf, type ResourceKeys } from '../core/key.ts';
import { isMarkedAsBid, nameOf } from '../core/lock-value.ts';
import { hasKeyword } from '../core/reply.ts';
import { type PermitTerms, sweepRequest } from '../core/request.ts';
import { parseHandOver } from '../core/vote.ts';
import { askAll } from '../quorum/ask-all.ts';
import { instanceTimeoutOf } from '../quorum/option.ts';
import { areClientsClosed, areClientsReconnecting, type QuorumContext } from '../quorum/quorum-context.ts';
import { inboxChannelOf, YIELD_DELAY_MS } from '../wait/queue-entry.ts';
import type { Subscription } from '../wait/release-feed.ts';
import { MAX_POLL_INTERVAL_MS } from '../wait/retry.ts';
import { sleep, wakerOf } from '../wait/sleep.ts';
import type { WaiterServices } from '../wait/waiter.ts';
import type { Bid } from './bid.ts';
import { CallerLine } from './caller-line.ts';
import { Coordinator } from './coordinator.ts';
import { GrantBudget } from './grant-budget.ts';
import { SlotChooser } from './slot-chooser.ts';

/** Up to 0.8, a release is announced on a channel for each permit. Those are only subscribed to if such a holder is seen. */
const MAX_PERMITS_OF_OLDER_VERSIONS = 128;
/** Permits that expire one after another are swept together. */
const MIN_SWEEP_INTERVAL_MS = 10;

interface QueueParams {
  readonly resource: string;
  readonly permits: number;
  readonly onIdle: () => void;
}

export class PermitQueue {
  readonly line: CallerLine;
  readonly slots: SlotChooser;
  readonly coordinator: Coordinator;
  /** This client's name in the queue. */
  readonly client: string;
  readonly inbox: string;
  readonly grantBudget: GrantBudget;
  readonly #services: WaiterServices;
  readonly #context: QuorumContext;
  readonly #params: QueueParams;
  /** The bids that are in use or may still get an offer, by the name in their value. */
  readonly #bids = new Map<string, Bid>();
  /** The bids that have left the queue. The next sweep shows whether they got an offer before that. */
  readonly #retiredBids = new Set<Bid>();
  /** The calls in progress, and those that hold a permit. */
  readonly #users = new Set<object>();
  #subscription: Subscription | undefined;
  #olderVersionsSubscription: Subscription | undefined;
  #hasTriedToSubscribe = false;
  #sweeping: Promise<boolean> | undefined;
  #sweepTimer: Timer | undefined;
  #sweepAtMs = Number.POSITIVE_INFINITY;

  constructor(services: WaiterServices, params: QueueParams) {
    this.#services = services;
    this.#context = services.context;
    this.#params = params;
    const { lock, queue } = this.keysOf(0);
    this.line = new CallerLine(params.permits);
    this.coordinator = new Coordinator(services.context, lock);
    this.grantBudget = new GrantBudget(params.permits);
    this.client = `${params.permits}.${services.clientId}`;
    this.inbox = `${queue}:to:${this.client}`;
    this.slots = new SlotChooser(services.context, params.resource, params.permits);
    // A channel that is still open would deliver offers to the previous PermitQueue.
    if (services.releaseFeed.has(this.inbox)) this.#subscribeToInbox();
  }

  readonly keysOf = (slot: number): ResourceKeys =>
    permitKeysOf(this.#context.settings.prefix, this.#params.resource, slot);

  /** Returns the instances to ask besides the coordinator. A bid that will be refused would only get in others' way there. */
  selectInstances(): readonly number[] {
    return this.slots.isSaturated ? [] : this.#context.instanceSelector.selectForQueue(this.keysOf(0).lock);
  }

  get isBusy(): boolean {
    return this.#users.size > 1;
  }

  addUser(user: object): void {
    this.#users.add(user);
  }

  /** @param slot the permit that the user has released */
  removeUser(user: object, slot: number | undefined): void {
    if (this.#users.delete(user) && slot !== undefined) {
      this.grantBudget.onReleased();
      this.slots.onReleased(slot);
    }
    this.#closeIfIdle();
  }

  /** Returns what the next bid waits for. */
  chooseHandOver(instance: number): PermitTerms['waitsFor'] {
    if (!this.#canHear(instance)) return 'nothing';
    return this.grantBudget.isSpent ? 'reservation' : 'grant';
  }

  /** Whether a caller can expect to hear of an offer. Otherwise it stays out of the queue, and polls. */
  #canHear(instance: number): boolean {
    if (this.#hasTriedToSubscribe) return this.#services.releaseFeed.isOpenOn(this.inbox, instance);
    return this.#context.batchers[instance]?.instance.subscribe !== undefined;
  }

  add(bid: Bid): void {
    this.#bids.set(nameOf(bid.params.value), bid);
    if (bid.params.waitsFor === 'grant') this.grantBudget.bids.add(bid);
  }

  /** @param mayHaveMissedFreePermit whether the bid is alone in the queue, and hasn't named every permit */
  onQueued(mayHaveMissedFreePermit: boolean): void {
    this.line.setWindow(this.#params.permits);
    const isWatching = this.#subscription === undefined || this.#sweepTimer !== undefined;
    if (this.#subscription === undefined) this.#subscribeToInbox();
    if (mayHaveMissedFreePermit || !isWatching) void this.sweep();
  }

  /** Forgets a bid that its caller no longer needs, as soon as it can't have an unknown offer. */
  retire(bid: Bid): void {
    this.grantBudget.bids.delete(bid);
    if (!bid.isOpen) this.#forget(bid);
    else {
      this.#retiredBids.add(bid);
      this.#sweepWithin(MAX_POLL_INTERVAL_MS);
    }
  }

  /** Moves the callers to another instance, if there is one. @param forMs see `Coordinator.avoid` */
  onInstanceFailed(instance: number, forMs?: number): void {
    const before = this.coordinator.choose();
    this.coordinator.avoid(instance, forMs);
    if (this.coordinator.choose() !== before && !this.line.isThrottled) this.line.wake();
  }

  /** Resolves to whether any permit is free. Concurrent calls share one request. */
  sweep(): Promise<boolean> {
    this.#sweeping ??= this.#runSweep();
    return this.#sweeping;
  }

  #closeIfIdle(): void {
    if (this.#users.size > 0 || this.#bids.size > 0 || (this.#sweepTimer ?? this.#sweeping) !== undefined)
      return;
    this.#subscription?.close();
    this.#olderVersionsSubscription?.close();
    this.#params.onIdle();
  }

  /** Passes on the permits that are on their way to callers who have left, because the inbox is about to close. */
  async close(): Promise<void> {
    this.#sweepTimer?.cancel();
    for (const bid of this.#bids.values()) bid.leaveQueue();
    const { settings } = this.#context;
    await sleep(
      settings.world,
      instanceTimeoutOf(settings, settings.ttlMs),
      undefined,
      wakerOf(this.#sweepOpenBids()),
    );
  }

  #subscribeToInbox(): void {
    const isOpen = this.#services.releaseFeed.isOpen(this.inbox);
    this.#hasTriedToSubscribe = isOpen;
    this.#subscription = this.#subscribe([this.inbox], (message) => Number(message.split(' ')[3]));
    if (isOpen) return;
    void this.#subscription.ready(this.#context.settings.ttlMs).then(() => {
      this.#hasTriedToSubscribe = true;
      if (!this.#canHear(this.coordinator.choose())) this.line.wake();
      return this.#sweepOpenBids();
    });
  }

  #subscribeToOlderVersions(): void {
    if (this.#subscription === undefined || this.#olderVersionsSubscription !== undefined) return;
    const length = Math.min(this.#params.permits, MAX_PERMITS_OF_OLDER_VERSIONS);
    const inboxes = Array.from({ length }, (_, slot) => inboxChannelOf(this.keysOf(slot), `+${this.client}`));
    this.#olderVersionsSubscription = this.#subscribe(inboxes, (_, inbox) => inboxes.indexOf(inbox));
    // Until now, their releases have removed this client's callers from the queue.
    void this.#olderVersionsSubscription.ready(this.#context.settings.ttlMs).then(() => this.line.wake());
  }

  #subscribe(inboxes: readonly string[], slotOf: (message: string, inbox: string) => number): Subscription {
    const { releaseFeed, onOrphanedGrant } = this.#services;
    const onOrphan = (message: string, instance: number, inbox: string) =>
      onOrphanedGrant(this.keysOf(slotOf(message, inbox)), message, instance);
    const onMessage = (message: string, instance: number, inbox: string) => {
      const [grant, slot] = [parseHandOver(message), slotOf(message, inbox)];
      if (grant === undefined) return this.#sweepWithin(message === 'later' ? YIELD_DELAY_MS : 0);
      const bid = this.#bids.get(nameOf(grant.value));
      if (bid?.params.coordinator !== instance || !(slot < this.#params.permits))
        return onOrphan(message, instance, inbox);
      // A grant that a release has made isn't known to be on disk.
      bid.offer(slot, this.#context.settings.waitForDisk ? 0 : grant.token, grant.waitedMs);
    };
    const onMissedMessages = () => {
      this.line.wake();
      this.#sweepWithin(0);
    };
    return releaseFeed.subscribe(inboxes, { onMessage, onMissedMessages }, onOrphan);
  }

  #sweepWithin(ms: number): void {
    const { settings, cancellations } = this.#context;
    const atMs = settings.world.monotonicMs() + ms;
    if (atMs >= this.#sweepAtMs || cancellations.isClosed) return;
    this.#sweepAtMs = atMs;
    this.#sweepTimer?.cancel();
    this.#sweepTimer = settings.world.setTimer(() => {
      [this.#sweepTimer, this.#sweepAtMs] = [undefined, Number.POSITIVE_INFINITY];
      void this.#sweepOpenBids().then(() => this.#closeIfIdle());
    }, ms);
  }

  /** Starts a new sweep if a bid needs one. A sweep that is in flight may have run too early. */
  async #sweepOpenBids(): Promise<void> {
    await this.#sweeping;
    for (const bid of this.#retiredBids)
      if (!bid.isInUse && bid.round.ballot.elapsedMs > bid.params.ttlMs + 2 * MAX_POLL_INTERVAL_MS)
        this.#forget(bid);
    if (this.#bids.size === 0) return;
    if (areClientsReconnecting(this.#context) || areClientsClosed(this.#context))
      this.#sweepWithin(MAX_POLL_INTERVAL_MS);
    else await this.sweep();
  }

  async #runSweep(): Promise<boolean> {
    const { settings, batchers } = this.#context;
    const permits = allPermitKeysOf(settings.prefix, this.#params.resource, this.#params.permits);
    const needsHolders = this.#subscription !== undefined || this.#retiredBids.size > 0;
    const request = sweepRequest(permits, needsHolders ? 'holders' : 'free');
    const coordinator = this.coordinator.choose();
    const instances = new Set([
      coordinator,
      ...[...this.#bids.values()].map(({ params }) => params.coordinator),
    ]);
    const retired = [...this.#retiredBids];
    // The requests with which those have left the queue must run first.
    for (const instance of instances) batchers[instance]?.flush();
    let hasFreePermit = false;
    const answered = await askAll(this.#context, {
      request: (instance) => (instances.has(instance) ? request : undefined),
      ttlMs: settings.ttlMs,
      parse: (answer, instance) => {
        if (!hasKeyword(answer, 'swept')) return undefined;
        hasFreePermit = this.#onSwept(answer.slice(1), instance) || hasFreePermit;
        for (const bid of retired) if (bid.params.coordinator === instance && !bid.isInUse) this.#forget(bid);
        return instance;
      },
      isEnough: (answers) => answers.includes(coordinator),
    });
    this.#sweeping = undefined;
    if (!answered.includes(coordinator)) this.onInstanceFailed(coordinator);
    // A permit that is granted from now on may expire before any that this sweep has seen.
    this.#sweepWithin(
      Math.min(this.line.first?.caller.options.ttlMs ?? MAX_POLL_INTERVAL_MS, MAX_POLL_INTERVAL_MS),
    );
    return hasFreePermit;
  }

  /** Returns whether the coordinator has a free permit. */
  #onSwept(permits: readonly string[], instance: number): boolean {
    const free: number[] = [];
    let expiryMs = MAX_POLL_INTERVAL_MS;
    for (const [slot, word] of permits.entries()) {
      const [leftMs, name] = word.split('=');
      const bid = this.#bids.get(name ?? '');
      if (name === undefined) free.push(slot);
      else if (leftMs !== '?' && !isMarkedAsBid(name)) this.#subscribeToOlderVersions();
      else if (bid?.isOpen && bid.params.coordinator === instance) bid.offer(slot);
      if (Number(leftMs) >= 0) expiryMs = Math.min(expiryMs, Number(leftMs) + 1);
    }
    if (instance !== this.coordinator.choose()) return false;
    this.slots.onSwept(free);
    this.#sweepWithin(Math.max(expiryMs, MIN_SWEEP_INTERVAL_MS));
    // If permits are left over, any caller that still waits has lost its place in the queue.
    if (!this.line.isThrottled) this.line.wake(free.length);
    return free.length > 0;
  }

  #forget(bid: Bid): void {
    this.#bids.delete(nameOf(bid.params.value));
    this.#retiredBids.delete(bid);
  }
}
