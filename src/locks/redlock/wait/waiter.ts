/**
 * Listens for the events that can end one caller's wait for a lock. A caller in the lock's queue has its own channel,
 * its *inbox*, on which it is handed the lock or told to retry. All other waiters are woken together by a release on
 * the lock's channel.
 */
import type { Verdict } from '../error.ts';
import { WakeFlag } from '../scheduling/sleep.ts';
import type { SharedServices } from './caller.ts';
import type { LockQueue, QueueEntry } from './queue-entry.ts';
import type { Subscription } from './release-feed.ts';

export interface WaiterParams {
  readonly ttlMs: number;
  /** The channels of the lock's resources. */
  readonly channels: readonly string[];
  /** Undefined if the caller doesn't join a queue. */
  readonly queue: LockQueue | undefined;
}

export class Waiter {
  /** A wake-up during a round sets it, so that the next wait ends immediately. */
  readonly wakeFlag = new WakeFlag();
  /**
   * The value of the last release seen. It filters out duplicates, because several instances may publish the same
   * release.
   */
  lastReleasedValue = '';
  readonly #services: SharedServices;
  readonly #params: WaiterParams;
  #queueEntry: QueueEntry | undefined;
  #inboxSubscription: Subscription | undefined;
  #broadcastSubscription: Subscription | undefined;
  /** How many duplicates have been filtered out since the last round began. */
  #duplicateCount = 0;

  constructor(services: SharedServices, params: WaiterParams) {
    this.#services = services;
    this.#params = params;
  }

  /**
   * The caller's place in the lock's queue. It is undefined until a quorum of instances can reach the caller's own
   * pub/sub channel (its inbox).
   */
  get queueEntry(): QueueEntry | undefined {
    if (this.#inboxSubscription?.isConfirmedByQuorum === true)
      this.#queueEntry ??= this.#params.queue?.createEntry(this.wakeFlag.set);
    return this.#queueEntry;
  }

  /** Whether the next release can be expected to wake the caller. */
  get isSubscribedToReleases(): boolean {
    return (this.#broadcastSubscription ?? this.#inboxSubscription)?.isConfirmedByQuorum === true;
  }

  /** Call this before a round, whose answers will reflect the releases so far. */
  forgetWakeUps(): void {
    this.wakeFlag.clear();
    this.#duplicateCount = 0;
  }

  /**
   * Also wakes the caller when another instance publishes the last release. The caller's request may have overtaken that
   * release, which can then leave the lock free or reserved for the caller, with no holder to publish another.
   */
  wakeOnDuplicateRelease(): void {
    // The next duplicate then counts as a new release.
    this.lastReleasedValue = '';
    if (this.#duplicateCount > 0) this.wakeFlag.set();
  }

  /**
   * Reuses a pub/sub subscription that earlier callers left open, so that this caller can join the lock's queue with
   * its very first request.
   */
  reuseSubscription(): void {
    const { releaseFeed } = this.#services;
    const { queue, channels } = this.#params;
    if (!releaseFeed.isActive || (this.#inboxSubscription ?? this.#broadcastSubscription) !== undefined)
      return;
    if (queue !== undefined) {
      if (releaseFeed.isOpen(queue.inbox)) this.#openInbox(queue);
    } else if (channels.every((name) => releaseFeed.isOpen(name))) this.#openBroadcasts();
  }

  /**
   * Subscribes to the channels that will announce the release, depending on who holds the lock.
   * @returns true if a subscription is new. The caller must then retry, because it may have missed the release
   */
  async subscribeToReleases(verdicts: readonly Verdict[]): Promise<boolean> {
    const { queue, ttlMs } = this.#params;
    const ignoresQueue = verdicts.some(
      (one) => one.kind === 'held' && (one.by !== undefined || one.ignoresQueue),
    );
    const opened = [
      queue !== undefined && this.#inboxSubscription === undefined && this.#openInbox(queue),
      (queue === undefined || ignoresQueue) &&
        this.#broadcastSubscription === undefined &&
        this.#openBroadcasts(),
    ].filter((subscription) => subscription !== false);
    if (opened.length === 0) return false;
    const refusing = [...verdicts.keys()].filter((index) => verdicts[index]?.kind === 'held');
    await Promise.all(opened.map((subscription) => subscription.ready(ttlMs, refusing)));
    return opened.some(({ isConfirmedByQuorum }) => isConfirmedByQuorum);
  }

  close(isAcquired: boolean): void {
    this.#queueEntry?.leave(isAcquired);
    this.#inboxSubscription?.close();
    this.#broadcastSubscription?.close();
  }

  #openInbox({ inbox, onOrphanedGrant }: LockQueue): Subscription {
    const onMessage = (message: string, instance: number) =>
      this.#queueEntry === undefined
        ? onOrphanedGrant(message, instance)
        : this.#queueEntry.onMessage(message, instance);
    const listener = { onMessage, onMissedMessages: this.wakeFlag.set };
    this.#inboxSubscription = this.#services.releaseFeed.subscribe([inbox], listener, onOrphanedGrant);
    return this.#inboxSubscription;
  }

  #openBroadcasts(): Subscription {
    const onMessage = (value: string) => {
      if (value === this.lastReleasedValue) this.#duplicateCount++;
      else this.wakeFlag.set();
      this.lastReleasedValue = value;
    };
    this.#broadcastSubscription = this.#services.releaseFeed.subscribe(this.#params.channels, {
      onMessage,
      onMissedMessages: this.wakeFlag.set,
    });
    return this.#broadcastSubscription;
  }
}
