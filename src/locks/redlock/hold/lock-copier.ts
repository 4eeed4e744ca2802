/** Copies a held lock to instances that don't have it, so that it survives the loss of one that granted it. */

import type { Timer } from '../../../base/world.ts';
import { readClocks } from '../core/validity.ts';
import { toVote } from '../core/vote.ts';
import type { ReplyListener } from '../instance/request-batcher.ts';
import type { GrantReply } from '../script/acquire.ts';
import type { KeptLock } from './lock-state.ts';
import type { KnownCopies } from './trust.ts';

/** A copy that a contender's grant has blocked is sent again after this delay, which doubles up to the limit. */
const FIRST_RETRY_MS = 5;
const MAX_RETRY_MS = 1_000;

export class LockCopier {
  readonly #lock: KeptLock;
  readonly #copies: KnownCopies;
  /** The pending retry of each instance's copy. */
  readonly #timers: (Timer | undefined)[] = [];

  constructor(lock: KeptLock, copies: KnownCopies) {
    this.#lock = lock;
    this.#copies = copies;
  }

  copyTo(instances: readonly number[], retryMs = FIRST_RETRY_MS): void {
    const request = instances.length > 0 ? this.#lock.holder.copy() : undefined;
    if (request === undefined) return;
    const { batchers, settings } = this.#lock.context;
    const [{ lease }, sentAt] = [this.#lock.holder.deadline, readClocks(settings.world)];
    const onAnswer: ReplyListener<GrantReply> = (reply, index) => {
      const vote = toVote(reply);
      batchers[index]?.health.onVote(vote);
      if (vote.kind === 'granted') this.#copies.add(index, lease, sentAt);
      if (vote.kind === 'held' && this.#lock.checkHeld()) this.#retry(index, retryMs);
    };
    for (const index of instances) batchers[index]?.send(request, onAnswer, this.#lock);
  }

  stop(): void {
    for (const timer of this.#timers) timer?.cancel();
  }

  #retry(instance: number, delayMs: number): void {
    this.#timers[instance] ??= this.#lock.context.settings.world.setTimer(() => {
      this.#timers[instance] = undefined;
      this.copyTo([instance], Math.min(2 * delayMs, MAX_RETRY_MS));
    }, delayMs);
  }
}
