/**
 * Token hints: the highest fencing counters that this client has seen. Each request carries a hint, and the granted
 * token is larger than it. So instances with different counters usually grant the same token, and a second round trip
 * is rarely needed. Mutual exclusion holds for any hint.
 *
 * The first hint comes from the clock, in ms. Counters start at the servers' clock time and grow by one per lock, so a
 * time well after the quorum started usually exceeds all of them.
 */
import type { World } from '../../base/world.ts';

/**
 * How far behind this client's clock the first hint is set. After losing all data, servers restart their counters from
 * their own clocks, so tokens only keep increasing if no hint has pushed them past the real time. A day's margin covers
 * even a client whose clock is set to the wrong time zone.
 */
const WRONG_CLOCK_MS = 86_400_000;
/** How many resources have their own hint. All others use the highest counter seen for any resource. */
const MAX_REMEMBERED = 1_024;

interface Hint {
  token: number;
  isInUse: boolean;
}

export class Hints {
  readonly #byResource = new Map<string, Hint>();
  readonly #world: World;
  #highest = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Returns the hint for a lock on these resources. */
  of(resources: readonly string[]): number {
    if (this.#highest === 0) this.#highest = this.#world.nowMs() - WRONG_CLOCK_MS;
    let hint = 0;
    for (let i = 0; i < resources.length; i++) {
      const token = this.#byResource.get(resources[i] as string)?.token ?? this.#highest;
      if (token > hint) hint = token;
    }
    return hint;
  }

  learn(resource: string, token: number): void {
    if (token > this.#highest) this.#highest = token;
    const known = this.#byResource.get(resource);
    if (known === undefined) this.#remember(resource, token);
    else if (token > known.token) {
      known.token = token;
      known.isInUse = true;
    }
  }

  /** Adds a hint. If the table is full, it first evicts one with the CLOCK (second chance) algorithm. */
  #remember(resource: string, token: number): void {
    if (this.#byResource.size >= MAX_REMEMBERED) this.#forgetOne();
    this.#byResource.set(resource, { token, isInUse: false });
  }

  #forgetOne(): void {
    for (const [resource, hint] of this.#byResource) {
      this.#byResource.delete(resource);
      if (!hint.isInUse) return;
      hint.isInUse = false;
      this.#byResource.set(resource, hint);
    }
  }
}
