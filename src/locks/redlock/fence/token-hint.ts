/**
 * Tracks token hints: the highest fencing counters that this client has seen. Each request carries a hint, and a server
 * always grants a fencing token that is larger than the hint. As a result, instances with different counters usually
 * grant the same token, and a second round trip is rarely needed. Mutual exclusion holds whatever the hint is.
 *
 * The first hint is derived from the client's clock, in milliseconds. Each counter starts at its server's clock time
 * and grows by only one per lock, so once the servers have been running for a while, that hint usually exceeds all
 * counters.
 */
import type { World } from '../../../base/world.ts';

/**
 * The first token hint is this client's clock time minus this margin. A server that loses all its data restarts its
 * fencing counters from its own clock, so fencing tokens only keep increasing if no hint has pushed them past the real
 * time. A margin of one day covers even a client whose clock is set to the wrong time zone.
 */
const CLOCK_ERROR_MARGIN_MS = 86_400_000;
/** How many resources have their own hint. All others use the highest counter seen for any resource. */
const MAX_HINTS = 1_024;

interface TokenHint {
  token: number;
  wasRecentlyUsed: boolean;
}

export class TokenHints {
  readonly #hintsByResource = new Map<string, TokenHint>();
  readonly #world: World;
  #highestToken = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** Returns the hint for a lock on these resources. */
  hintFor(resources: readonly string[]): number {
    if (this.#highestToken === 0) this.#highestToken = this.#world.nowMs() - CLOCK_ERROR_MARGIN_MS;
    let hint = 0;
    for (let i = 0; i < resources.length; i++) {
      const token = this.#hintsByResource.get(resources[i]!)?.token ?? this.#highestToken;
      if (token > hint) hint = token;
    }
    return hint;
  }

  recordToken(resource: string, token: number): void {
    if (token > this.#highestToken) this.#highestToken = token;
    const known = this.#hintsByResource.get(resource);
    if (known === undefined) this.#remember(resource, token);
    else if (token > known.token) {
      known.token = token;
      known.wasRecentlyUsed = true;
    }
  }

  /** Adds a hint. If the table is full, it first evicts one with the CLOCK (second chance) algorithm. */
  #remember(resource: string, token: number): void {
    if (this.#hintsByResource.size >= MAX_HINTS) this.#evictOne();
    this.#hintsByResource.set(resource, { token, wasRecentlyUsed: false });
  }

  #evictOne(): void {
    for (const [resource, hint] of this.#hintsByResource) {
      this.#hintsByResource.delete(resource);
      if (!hint.wasRecentlyUsed) return;
      hint.wasRecentlyUsed = false;
      this.#hintsByResource.set(resource, hint);
    }
  }
}
