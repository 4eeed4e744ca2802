/** A time limit for one wait, which can be shortened while the wait is in progress. */
import type { World } from '../../../base/world.ts';
import { sleep, wakerOf } from './sleep.ts';

export class TimeLimit {
  readonly #world: World;
  readonly #finished = Promise.withResolvers<void>();

  constructor(world: World, ms: number, event: Promise<void>) {
    this.#world = world;
    this.shortenTo(ms);
    void event.then(() => this.#finished.resolve());
  }

  /** Resolves when the event has happened or the time is up. */
  get whenFinished(): Promise<void> {
    return this.#finished.promise;
  }

  /** Finishes the wait this long from now at the latest. */
  shortenTo(ms: number): void {
    void sleep(this.#world, ms, undefined, wakerOf(this.whenFinished)).then(() => this.#finished.resolve());
  }
}
