/** A real-time world that tracks every timer, so that the chaos test finds those that the locks leak. */
import { RealWorld, type Timer, type World } from '../../../src/base/world.ts';

export class TimerTrackingWorld extends RealWorld implements World {
  readonly #pendingTimerStacks = new Set<Error>();

  /** The places where the pending timers were set. */
  get timers(): readonly string[] {
    return [...this.#pendingTimerStacks].map(({ stack = '' }) => stack.split('\n').slice(2, 5).join(' '));
  }

  override setTimer(...[callback, delayMs, options]: Parameters<World['setTimer']>): Timer {
    const origin = new Error('a timer');
    this.#pendingTimerStacks.add(origin);
    const fire = () => {
      this.#pendingTimerStacks.delete(origin);
      callback();
    };
    const timer = super.setTimer(fire, delayMs, options);
    return {
      cancel: () => {
        this.#pendingTimerStacks.delete(origin);
        timer.cancel();
      },
    };
  }
}
