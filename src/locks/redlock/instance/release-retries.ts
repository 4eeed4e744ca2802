/**
 * Retries the releases that failed on one instance, so that a short outage doesn't leave a lock in place for its whole
 * TTL. The timer doesn't keep the process alive.
 */
import type { Timer, World } from '../../../base/world.ts';
import type { Request } from '../message/request.ts';

/**
 * The maximum number of releases waiting for a retry. Newer ones are dropped, because the oldest matter most: their
 * locks were granted before the outage.
 */
const MAX_PENDING_RETRIES = 1_024;
const FIRST_RETRY_DELAY_MS = 50;
const MAX_RETRY_DELAY_MS = 1_000;

export class ReleaseRetries {
  readonly #world: World;
  readonly #send: (request: Request) => void;
  /** When each release first failed. */
  readonly #failedAtMs = new WeakMap<Request, number>();
  readonly #pendingRequests = new Set<Request>();
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(world: World, send: (request: Request) => void) {
    this.#world = world;
    this.#send = send;
  }

  /**
   * Schedules a retry of a failed release. The delay grows with the length of the outage, and retries stop once the
   * lock would have expired anyway.
   */
  add(request: Request): void {
    const nowMs = this.#world.monotonicMs();
    const failedAtMs = this.#failedAtMs.get(request) ?? nowMs;
    if (this.#isClosed || this.#pendingRequests.size >= MAX_PENDING_RETRIES) return;
    if (nowMs - failedAtMs >= (request.retryForMs ?? 0)) return;
    this.#failedAtMs.set(request, failedAtMs);
    this.#pendingRequests.add(request);
    const delayMs = Math.min(FIRST_RETRY_DELAY_MS + (nowMs - failedAtMs) / 2, MAX_RETRY_DELAY_MS);
    this.#timer ??= this.#world.setTimer(() => this.flush(), delayMs);
  }

  /** Retries all waiting releases now. */
  flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    const requests = [...this.#pendingRequests];
    this.#pendingRequests.clear();
    for (const request of requests) this.#send(request);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#pendingRequests.clear();
  }
}
