/**
 * Runs callbacks at the end of the current tick. The instances of a quorum share one EndOfTickQueue, so that all their
 * requests are sent from a single scheduled callback.
 */

import { nextTick } from '../../../base/event-loop.ts';
import type { Host } from '../../../base/host/host.ts';

export class EndOfTickQueue {
  readonly #host: Host;
  readonly #scheduleCallback: (callback: () => void) => void;
  #callbacks: (() => void)[] = [];
  /** The number of ticks in which callbacks have run. It serves as an ID for the current tick. */
  tickCount = 0;
  readonly #runCallbacks = () => {
    this.tickCount++;
    const due = this.#callbacks;
    this.#callbacks = [];
    for (let i = 0; i < due.length; i++) due[i]?.();
  };

  constructor(host: Host, schedule: (callback: () => void) => void = nextTick) {
    this.#host = host;
    this.#scheduleCallback = schedule;
  }

  /** Whether any callback is scheduled. */
  get hasCallbacks(): boolean {
    return this.#callbacks.length > 0;
  }

  /** Schedules a callback to run once at the end of this tick, in the current async context. Callbacks run in the order in which they were added. */
  add(callback: () => void): void {
    if (this.#callbacks.length === 0) {
      this.#scheduleCallback(this.#runCallbacks);
      this.#callbacks.push(callback);
      return;
    }
    // Only the first callback inherits its context through the scheduler.
    const context = this.#host.captureContext();
    this.#callbacks.push(() => context.runInAsyncScope(callback));
  }

  /** Resolves after all callbacks added so far have run. */
  whenDrained(): Promise<void> {
    return new Promise((resolve) => this.add(resolve));
  }
}
