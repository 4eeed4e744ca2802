/**
 * Limits how much work of one kind is in flight, and lets a burst of calls start in order as that work finishes. Their
 * leases and timeouts only start then, so a healthy server doesn't look slow because of this process's own backlog.
 */

import { LinkedList } from '../../../base/structs/linked-list.ts';
import type { Timer, World } from '../../../base/world.ts';
import type { Cancellation } from './cancellation.ts';
import { sleep, type Waker } from './sleep.ts';

const STALL_CHECK_INTERVAL_MS = 250;

export class Throttle implements Waker {
  readonly #world: World;
  readonly #limit: number;
  readonly #isStalled: () => boolean;
  readonly #waiting = new LinkedList<() => void>();
  #inFlightCount = 0;
  #timer: Timer | undefined;

  /** @param isStalled whether there is an outage. All waiting calls then start, and fail as they would without a burst */
  constructor(world: World, limit: number, isStalled: () => boolean) {
    this.#world = world;
    this.#limit = limit;
    this.#isStalled = isStalled;
  }

  get isFull(): boolean {
    return this.#inFlightCount >= this.#limit || this.#waiting.size > 0;
  }

  enter(): void {
    this.#inFlightCount++;
  }

  leave(): void {
    this.#inFlightCount--;
    while (this.#inFlightCount < this.#limit && this.#waiting.size > 0) this.#waiting.first?.();
  }

  /** Enters once there is room, the call is cancelled, or `maxMs` has passed. In each case, call `leave` afterwards. */
  whenEntered(cancellation: Cancellation, maxMs = Number.POSITIVE_INFINITY): Promise<void> {
    if (this.isFull && !cancellation.isCancelled) return sleep(this.#world, maxMs, cancellation, this);
    this.enter();
    return Promise.resolve();
  }

  onWake(wake: () => void): () => void {
    const link = this.#waiting.add(wake);
    this.#timer ??= this.#scheduleStallCheck();
    return () => {
      this.#waiting.remove(link);
      this.enter();
      if (this.#waiting.size > 0) return;
      this.#timer?.cancel();
      this.#timer = undefined;
    };
  }

  #scheduleStallCheck(): Timer {
    return this.#world.setTimer(() => {
      if (!this.#isStalled()) this.#timer = this.#scheduleStallCheck();
      else for (const wake of this.#waiting.toArray()) wake();
    }, STALL_CHECK_INTERVAL_MS);
  }
}
