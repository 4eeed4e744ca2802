/** A time limit for one wait, which can be shortened while the wait is in progress. */
import type { World } from '../../../base/world.ts';
import { Latch } from './latch.ts';
import { sleep, wakerOf } from './sleep.ts';

export class TimeLimit {
  readonly #world: World;
  readonly #finished = new Latch();

  constructor(world: World, ms: number, event: Promise<void>) {
    this.#world = world;
    this.shortenTo(ms);
    void event.then(() => this.#finished.open());
  }

  /** Resolves when the event has happened or the time is up. */
  get whenFinished(): Promise<void> {
    return this.#finished.whenOpen;
  }

  /** Finishes the wait this long from now at the latest. */
  shortenTo(ms: number): void {
    void sleep(this.#world, ms, undefined, wakerOf(this.whenFinished)).then(() => this.#finished.open());
  }
}
