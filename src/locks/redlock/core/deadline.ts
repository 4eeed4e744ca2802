/**
 * Answers "may this caller believe that it holds the lock?". Everything that a holder sees, such as `isHeld`,
 * `remainingMs` and its signal, comes from here. Only a won Ballot starts or extends a Deadline, and other code can
 * only end it.
 *
 * A lease lasts for its TTL less an allowance for clock drift, from before the first request was sent. Each server starts
 * the same TTL later, so the holder stops trusting its lock before any server lets it expire.
 */
import type { World } from '../../../base/world.ts';
import type { Claim } from '../message/request.ts';
import type { Ballot } from './ballot.ts';
import { elapsedMs, type Lease, MIN_VALIDITY_MS, readClocks, remainingMs } from './validity.ts';

export class Deadline {
  readonly claim: Claim;
  readonly #world: World;
  #lease: Lease;
  #hasExpired: boolean;

  constructor(world: World, won: Ballot) {
    this.claim = won.claim;
    this.#world = world;
    this.#lease = won.lease;
    this.#hasExpired = won.phase !== 'won';
  }

  get lease(): Lease {
    return this.#lease;
  }

  /** The time for which the lock is still held. Once it has been 0, it stays 0. */
  get remainingMs(): number {
    if (this.#hasExpired) return 0;
    const leftMs = remainingMs(this.#lease, readClocks(this.#world));
    this.#hasExpired = leftMs < MIN_VALIDITY_MS;
    return this.#hasExpired ? 0 : leftMs;
  }

  /** When the current lease runs out, by the wall clock as it was when the lease began. */
  get expiresAtMs(): number {
    const { since, ttlMs, driftMs } = this.#lease;
    return since.wallMs + ttlMs - driftMs;
  }

  /** The TTL with which a server that stores the lock now would keep it until the deadline. */
  get keyTtlMs(): number {
    return Math.floor(this.#lease.ttlMs - elapsedMs(this.#lease.since, readClocks(this.#world)));
  }

  /**
   * Applies an extension, and returns whether it counts. It doesn't if the lock has expired meanwhile, because a restarted
   * instance may have granted it by recreating the lock. The longer lease wins, because extensions can finish out of order.
   */
  extend(ballot: Ballot): boolean {
    if (this.remainingMs === 0 || ballot.phase !== 'won' || ballot.claim !== this.claim) return false;
    const now = readClocks(this.#world);
    if (remainingMs(ballot.lease, now) > remainingMs(this.#lease, now)) this.#lease = ballot.lease;
    return true;
  }

  expire(): void {
    this.#hasExpired = true;
  }
}
