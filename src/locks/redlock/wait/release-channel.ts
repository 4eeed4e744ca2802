/**
 * A subscription to one release channel on all instances. A failed or lost subscription is retried, and the listeners
 * are then told to check the lock, because they may have missed a message.
 */

import type { Timer } from '../../../base/world.ts';
import type { Unsubscribe } from '../../../client/instance.ts';
import { isQuorum } from '../core/quorum.ts';
import type { RequestBatcher } from '../instance/request-batcher.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';

/** The backoff for resubscribing to one instance. It doubles up to the limit, and half of each delay is random. */
const FIRST_RESUBSCRIBE_DELAY_MS = 100;
const MAX_RESUBSCRIBE_DELAY_MS = 5_000;

export interface ChannelListener {
  onMessage(message: string, instance: number, channel: string): void;
  /** Called when a release may have been published without being received. */
  onMissedMessages(): void;
}

export class ReleaseChannel {
  /** Each resolves when the first attempt to subscribe on that instance has succeeded or failed. */
  readonly #firstAttempts: readonly Promise<void>[];
  readonly #context: QuorumContext;
  readonly #name: string;
  readonly #listeners = new Set<ChannelListener>();
  readonly #unsubscribes = new Map<number, Unsubscribe>();
  readonly #retryTimers = new Set<Timer>();
  readonly #onIdleMessage: ChannelListener['onMessage'] | undefined;
  /** How many listeners have ever been added. */
  totalListenersAdded = 0;
  #isClosed = false;

  /** @param onIdleMessage receives the messages that arrive while the channel has no listeners */
  constructor(context: QuorumContext, name: string, onIdleMessage?: ChannelListener['onMessage']) {
    this.#onIdleMessage = onIdleMessage;
    this.#context = context;
    this.#name = name;
    this.#firstAttempts = context.batchers.map((batcher) => this.#subscribe(batcher, 0));
  }

  /** Resolves when a quorum has confirmed the subscription and these instances have answered, or when all have answered. */
  whenReady(needed: readonly number[]): Promise<unknown> {
    const attempts = this.#firstAttempts;
    const quorum = new Promise<void>((resolve) => {
      for (const attempt of attempts) void attempt.then(() => this.isOpen && resolve());
    });
    return Promise.race([
      Promise.all(attempts),
      Promise.all([quorum, ...needed.map((index) => attempts[index])]),
    ]);
  }

  /** Whether a quorum has confirmed the subscription. */
  get isOpen(): boolean {
    return isQuorum(this.#context.quorum, this.#unsubscribes.size);
  }

  isConfirmedBy(instance: number): boolean {
    return this.#unsubscribes.has(instance);
  }

  get hasListeners(): boolean {
    return this.#listeners.size > 0;
  }

  add(listener: ChannelListener): void {
    this.totalListenersAdded++;
    this.#listeners.add(listener);
  }

  remove(listener: ChannelListener): void {
    this.#listeners.delete(listener);
  }

  #dispatch(message: string, instance: number): void {
    if (this.#listeners.size === 0) this.#onIdleMessage?.(message, instance, this.#name);
    for (const listener of this.#listeners) listener.onMessage(message, instance, this.#name);
  }

  close(): void {
    this.#isClosed = true;
    for (const timer of this.#retryTimers) timer.cancel();
    for (const stop of this.#unsubscribes.values()) stop();
    this.#unsubscribes.clear();
  }

  async #subscribe(batcher: RequestBatcher, failures: number): Promise<void> {
    let [isConfirmed, isLost] = [false, false];
    const instance = this.#context.batchers.indexOf(batcher);
    const onLost = () => {
      if (isLost) return;
      isLost = true;
      if (isConfirmed && this.#unsubscribes.delete(instance)) this.#scheduleResubscribe(batcher, 0);
    };
    const unsubscribe = await batcher.subscribe(
      this.#name,
      (message) => this.#dispatch(message, instance),
      onLost,
    );
    if (this.#isClosed) return unsubscribe?.();
    if (unsubscribe === undefined || isLost) return this.#scheduleResubscribe(batcher, failures + 1);
    isConfirmed = true;
    this.#unsubscribes.set(instance, unsubscribe);
    if (failures > 0) for (const listener of this.#listeners) listener.onMissedMessages();
  }

  #scheduleResubscribe(batcher: RequestBatcher, failures: number): void {
    if (this.#isClosed || batcher.instance.subscribe === undefined) return;
    const { world } = this.#context.settings;
    const ceilingMs = Math.min(
      FIRST_RESUBSCRIBE_DELAY_MS * 2 ** Math.min(failures, 10),
      MAX_RESUBSCRIBE_DELAY_MS,
    );
    const timer = world.setTimer(
      () => {
        this.#retryTimers.delete(timer);
        void this.#subscribe(batcher, Math.max(failures, 1));
      },
      ceilingMs * (0.5 + world.random() / 2),
    );
    this.#retryTimers.add(timer);
  }
}
