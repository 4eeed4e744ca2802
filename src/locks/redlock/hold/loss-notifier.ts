/** Tells a lock's holder when the lock has ended, through its signal and callbacks, and checks the deadline on a timer. */
import type { Timer, World } from '../../../base/world.ts';
import type { LockLost } from '../error.ts';
import { createLossController, type LossRecord } from './lock-loss.ts';

/** The deadline of a watched lock is checked this often, because a timer does not notice when the wall clock jumps. */
const DEADLINE_CHECK_INTERVAL_MS = 1_000;
const IDLE_DEADLINE_CHECK_INTERVAL_MS = 60_000;

export interface ExpiringLock {
  readonly world: World;
  /** Reading it ends the lock if its deadline has passed. */
  readonly remainingMs: number;
  readonly lossRecord: LossRecord | undefined;
}

export class LossNotifier {
  readonly #lock: ExpiringLock;
  #controller: AbortController | undefined;
  #listeners: Set<() => void> | undefined;
  #timer: Timer | undefined;

  constructor(lock: ExpiringLock) {
    this.#lock = lock;
  }

  get hasSignal(): boolean {
    return this.#controller !== undefined;
  }

  get hasListeners(): boolean {
    return this.#listeners !== undefined;
  }

  get isTiming(): boolean {
    return this.#timer !== undefined;
  }

  get signal(): AbortSignal {
    return this.#ensureController().signal;
  }

  /** Returns a function that removes the listener. */
  addListener(listener: () => void): () => void {
    this.#listeners ??= new Set();
    this.#listeners.add(listener);
    return () => this.#listeners?.delete(listener);
  }

  /** Starts the timer, or restarts it after the deadline has changed or somebody has begun to listen. */
  checkDeadline(): void {
    const { world, remainingMs } = this.#lock;
    if (remainingMs === 0) return;
    const isWatched = this.hasSignal || this.hasListeners;
    const intervalMs = isWatched ? DEADLINE_CHECK_INTERVAL_MS : IDLE_DEADLINE_CHECK_INTERVAL_MS;
    this.#timer?.cancel();
    this.#timer = world.setTimer(() => this.checkDeadline(), Math.min(remainingMs, intervalMs));
  }

  /** Aborts the signal of a lock that is still held. */
  abort(reason: LockLost): void {
    this.#ensureController().abort(reason);
  }

  notify(record: LossRecord): void {
    this.#timer?.cancel();
    this.#controller?.abort(record.loss);
    if (this.#listeners !== undefined) for (const listener of this.#listeners) listener();
  }

  #ensureController(): AbortController {
    this.#controller ??= createLossController(this.#lock.lossRecord, () => this.#lock.remainingMs);
    return this.#controller;
  }
}
