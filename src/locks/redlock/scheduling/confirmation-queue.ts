/** Confirms many locks on one server, as fast as it answers. Few wait at once, so polls and new calls don't queue behind them all. */
import type { World } from '../../../base/world.ts';

export interface QueuedLock {
  /** Confirms the lock on a server, and calls back when that answers. Returns false if there is nothing to send. */
  confirmOn(instance: number, onAnswer: () => void): boolean;
}

interface QueueOptions {
  readonly instance: number;
  readonly maxInFlight: number;
  /** After this long without an answer, the confirmations in flight count as lost. */
  readonly timeoutMs: number;
}

export class ConfirmationQueue {
  readonly #world: World;
  readonly #options: QueueOptions;
  readonly #waiting = new Set<QueuedLock>();
  readonly #inFlight = new Set<QueuedLock>();
  #sentAtMs = 0;

  constructor(world: World, options: QueueOptions) {
    this.#world = world;
    this.#options = options;
  }

  get hasBacklog(): boolean {
    return this.#waiting.size > 0;
  }

  add(locks: readonly QueuedLock[]): void {
    for (const lock of locks) this.#waiting.add(lock);
    this.#send();
  }

  abandon(): void {
    this.#waiting.clear();
  }

  /** Call this when the server has answered another request. A client may have dropped ours, or one node of a cluster may hang. */
  resumeIfStuck(): void {
    if (this.#inFlight.size === 0 || this.#world.monotonicMs() - this.#sentAtMs < this.#options.timeoutMs)
      return;
    this.#inFlight.clear();
    this.#send();
  }

  #send(): void {
    const { instance, maxInFlight } = this.#options;
    for (const lock of this.#waiting) {
      if (this.#inFlight.size >= maxInFlight) return;
      this.#waiting.delete(lock);
      this.#sentAtMs = this.#world.monotonicMs();
      if (lock.confirmOn(instance, () => this.#onAnswer(lock))) this.#inFlight.add(lock);
    }
  }

  #onAnswer(lock: QueuedLock): void {
    this.#inFlight.delete(lock);
    if (this.#inFlight.size <= this.#options.maxInFlight / 2) this.#send();
  }
}
