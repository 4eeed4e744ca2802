/**
 * The subscriptions through which waiting callers hear of releases. A channel stays open for a while after its last
 * listener, so that callers who compete often don't have to subscribe each time.
 */

import type { Timer } from '../../../base/world.ts';
import type { LeaseReply } from '../core/vote.ts';
import type { ReplyListener } from '../instance/request-batcher.ts';
import { instanceTimeoutOf, replyTimeoutMs } from '../option.ts';
import { sleep, wakerOf } from '../scheduling/sleep.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import { type ChannelListener, ReleaseChannel } from './release-channel.ts';

const IDLE_CHANNEL_TIMEOUT_MS = 5_000;
/**
 * After releasing a lock that other processes are waiting for, this process waits this long before it asks for the lock
 * again. That is enough for one of them to complete a round.
 */
const YIELD_AFTER_RELEASE_MS = 3;
/** The most locks for which a recent contended release is remembered. */
const MAX_CONTENDED_LOCKS = 256;
/** A server behind a proxy may never see a subscriber, so the pause between attempts to move one doubles up to this. */
const MAX_MOVE_PAUSE_MS = 60_000;
const FIRST_MOVE_PAUSE_MS = 500;

/** One caller's subscription to some channels. */
export interface Subscription {
  /** Whether a quorum has confirmed the subscription, so that messages can be expected to arrive. */
  readonly isConfirmedByQuorum: boolean;
  /**
   * Resolves once the subscription is open on a quorum, or the attempts have failed or timed out.
   * @param ttlMs the TTL of the awaited lock, from which the timeout is derived
   * @param needed instances that must be among that quorum, because the caller is about to queue there
   */
  ready(ttlMs: number, needed?: readonly number[]): Promise<void>;
  close(): void;
}

export class ReleaseFeed {
  readonly #context: QuorumContext;
  readonly #channels = new Map<string, ReleaseChannel>();
  readonly #closeTimers = new Map<string, Timer>();
  /**
   * The time at which this process last released each lock that other processes were waiting for. The map is keyed by
   * the name of the lock's first channel.
   */
  readonly #contendedReleaseAtMs = new Map<string, number>();
  /** The last time that each instance's subscriptions were moved, and how long to wait before the next. */
  readonly #lastMoves = new Map<number, { readonly atMs: number; readonly pauseMs: number }>();

  constructor(context: QuorumContext) {
    this.#context = context;
  }

  /**
   * Whether there are any subscriptions or recently contended locks. If not, an acquisition can skip all other checks
   * of this class.
   */
  get isActive(): boolean {
    return this.#channels.size > 0 || this.#contendedReleaseAtMs.size > 0;
  }

  /** Whether a quorum has confirmed a subscription to this channel. */
  isOpen(name: string): boolean {
    return this.#channels.get(name)?.isOpen ?? false;
  }

  isOpenOn(name: string, instance: number): boolean {
    return this.#channels.get(name)?.isConfirmedBy(instance) ?? false;
  }

  /**
   * Returns how many more milliseconds this process should wait before it requests the lock again, so that other
   * processes can go first. Zero or less means that it may request the lock now.
   */
  remainingYieldMs([name = '']: readonly string[]): number {
    const atMs = this.#contendedReleaseAtMs.get(name);
    return atMs === undefined
      ? 0
      : atMs + YIELD_AFTER_RELEASE_MS - this.#context.settings.world.monotonicMs();
  }

  /**
   * Adds a listener to these channels, and subscribes to any that aren't open yet.
   * @param onIdleMessage receives the messages that arrive while a channel has no listeners
   */
  subscribe(
    names: readonly string[],
    listener: ChannelListener,
    onIdleMessage?: ChannelListener['onMessage'],
  ): Subscription {
    const { settings } = this.#context;
    const channels = names.map((name) => this.#open(name, onIdleMessage));
    for (const channel of channels) channel.add(listener);
    const hearsQuorum = () => names.every((name) => this.isOpen(name));
    return {
      get isConfirmedByQuorum() {
        return hearsQuorum();
      },
      ready: async (ttlMs, needed = []) => {
        if (hearsQuorum()) return;
        const limitMs = Math.min(instanceTimeoutOf(settings, ttlMs), replyTimeoutMs(settings, 0));
        await sleep(
          settings.world,
          limitMs,
          undefined,
          wakerOf(Promise.all(channels.map((channel) => channel.whenReady(needed)))),
        );
      },
      close: () => {
        for (const channel of channels) channel.remove(listener);
        for (const name of names) this.#closeLater(name);
      },
    };
  }

  /**
   * Returns a listener for the answers to a request that is about to join a queue. If an instance has confirmed the
   * subscription but answers that it has no subscriber, the two have reached different servers, as after a planned
   * failover. The subscriptions then follow the requests.
   */
  followRequest(inbox: string): ReplyListener<LeaseReply> {
    const wasConfirmed = this.#context.allInstances.map((instance) => this.isOpenOn(inbox, instance));
    return (reply, instance) => {
      const isUnheard = reply.kind === 'held' && reply.isUnsubscribed;
      if (isUnheard && wasConfirmed[instance] && this.isOpenOn(inbox, instance))
        this.#moveSubscriptions(instance);
    };
  }

  /**
   * Records a release by this process, so that it yields if other processes are waiting.
   * @param awaited the channels on which callers wait for this lock
   * @param listeners how many subscribers received the release, including this process
   */
  recordLocalRelease(
    awaited: readonly string[],
    locks: readonly { readonly channel: string }[],
    listeners: number,
  ): void {
    if (listeners === 0 && this.#contendedReleaseAtMs.size === 0) return;
    const [name = ''] = awaited;
    this.#contendedReleaseAtMs.delete(name);
    if (listeners <= locks.filter(({ channel }) => this.#channels.has(channel)).length) return;
    if (this.#contendedReleaseAtMs.size >= MAX_CONTENDED_LOCKS) this.#contendedReleaseAtMs.clear();
    this.#contendedReleaseAtMs.set(name, this.#context.settings.world.monotonicMs());
  }

  /** Closes all subscriptions. */
  close(): void {
    for (const name of [...this.#channels.keys()]) this.#close(name);
  }

  #moveSubscriptions(instance: number): void {
    const { batchers, settings } = this.#context;
    const nowMs = settings.world.monotonicMs();
    const { atMs = Number.NEGATIVE_INFINITY, pauseMs = 0 } = this.#lastMoves.get(instance) ?? {};
    if (nowMs < atMs + pauseMs) return;
    const hasLastMoveHelped = nowMs > atMs + pauseMs + IDLE_CHANNEL_TIMEOUT_MS;
    const nextPauseMs = hasLastMoveHelped ? FIRST_MOVE_PAUSE_MS : Math.min(2 * pauseMs, MAX_MOVE_PAUSE_MS);
    this.#lastMoves.set(instance, { atMs: nowMs, pauseMs: nextPauseMs });
    batchers[instance]?.instance.dropSubscriptions?.();
  }

  #open(name: string, onIdleMessage: ChannelListener['onMessage'] | undefined): ReleaseChannel {
    const channel = this.#channels.get(name) ?? new ReleaseChannel(this.#context, name, onIdleMessage);
    this.#channels.set(name, channel);
    return channel;
  }

  /**
   * Closes an idle channel after a delay. The timer isn't reset on each use; when it fires, it checks whether the
   * channel was used meanwhile.
   */
  #closeLater(name: string): void {
    const channel = this.#channels.get(name);
    if (channel === undefined || channel.hasListeners || this.#closeTimers.has(name)) return;
    const { totalListenersAdded } = channel;
    const timer = this.#context.settings.world.setTimer(() => {
      this.#closeTimers.delete(name);
      if (channel.totalListenersAdded === totalListenersAdded) this.#close(name);
      else this.#closeLater(name);
    }, IDLE_CHANNEL_TIMEOUT_MS);
    this.#closeTimers.set(name, timer);
  }

  #close(name: string): void {
    this.#closeTimers.get(name)?.cancel();
    this.#closeTimers.delete(name);
    this.#channels.get(name)?.close();
    this.#channels.delete(name);
  }
}
