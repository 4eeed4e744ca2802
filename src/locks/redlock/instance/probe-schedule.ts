/**
 * Decides when to probe a server whose client is backing off (see client/server-probe.ts): soon after each request, and
 * then periodically for as long as a lock or call depends on the server. The timer doesn't keep the process alive.
 */
import type { Timer, World } from '../../../base/world.ts';
import type { InternalInstance } from '../../../client/internal-instance.ts';
import { MIN_PROBE_INTERVAL_MS } from '../../../client/server-probe.ts';

/** Without new requests, the server is only probed at every third interval. */
const INTERVALS_PER_IDLE_PROBE = 3;

export interface ProbeListeners {
  /** Whether a lock is held or a call is waiting. */
  readonly isInUse?: () => boolean;
  /** Called when the server is back. Some clients, such as a pool, never report that themselves. */
  readonly onReachable?: () => void;
}

export class ProbeSchedule {
  readonly #instance: InternalInstance;
  readonly #world: World;
  readonly #listeners: ProbeListeners;
  #timer: Timer | undefined;
  /** Cancels a running probe. It is created in the first outage. */
  #closing: AbortController | undefined;
  #hasNewRequest = false;
  #idleIntervals = 0;
  #isClosed = false;

  constructor(instance: InternalInstance, world: World, listeners: ProbeListeners) {
    this.#instance = instance;
    this.#world = world;
    this.#listeners = listeners;
  }

  onRequest(): void {
    if (this.#instance.isReconnecting?.() !== true || this.#isClosed) return;
    this.#hasNewRequest = true;
    if (this.#timer === undefined) this.#probeIfDue();
  }

  /** Starts probing for a caller that waits without sending a request. */
  onWait(): void {
    if (this.#timer === undefined) this.onRequest();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#closing?.abort();
  }

  #probeIfDue(): void {
    this.#timer = undefined;
    if (this.#instance.isReconnecting?.() !== true) {
      this.#listeners.onReachable?.();
      return;
    }
    if (!this.#hasNewRequest && !this.#listeners.isInUse?.()) return;
    if (this.#hasNewRequest || ++this.#idleIntervals >= INTERVALS_PER_IDLE_PROBE) {
      this.#hasNewRequest = false;
      this.#idleIntervals = 0;
      this.#closing ??= new AbortController();
      this.#instance.probeServer?.(this.#world, this.#closing.signal);
    }
    this.#timer = this.#world.setTimer(() => this.#probeIfDue(), MIN_PROBE_INTERVAL_MS);
  }
}
