/**
 * A lock that a client currently holds. Records the client's work and what the library reports about the lock. The
 * client stops working when the library reports that the lock has expired or been lost.
 */
import type { HoldEvent } from '../history/event.ts';
import type { FencedStore } from './fenced-store.ts';

/** The properties of a newly acquired lock. */
export interface AcquiredLockInfo {
  /** The number of the call that acquired the lock. */
  readonly acquireCallNumber: number;
  readonly resources: readonly string[];
  readonly token: number | undefined;
  /** Whether this is a read lock, under which the client never writes. */
  readonly isReader: boolean;
}

/** The event recorder and the protected resources. */
export interface CriticalSectionContext {
  readonly recordEvent: (event: NewHoldEvent) => void;
  readonly store: FencedStore;
}

type WithoutTimeAndClient<Event> = Event extends unknown ? Omit<Event, 'at' | 'client'> : never;
/** An event without its time and client, which are added later. */
export type NewHoldEvent = WithoutTimeAndClient<HoldEvent>;

export class CriticalSection {
  readonly acquireCallNumber: number;
  readonly #lockInfo: AcquiredLockInfo;
  readonly #context: CriticalSectionContext;
  /** The value of each protected resource when the work began. */
  readonly #initialResourceValues: readonly number[];
  #isReleasedOrLost = false;
  #isInSection = true;
  #wasNotifiedOfLoss = false;

  /** Enters the critical section. */
  constructor(lockInfo: AcquiredLockInfo, context: CriticalSectionContext) {
    this.acquireCallNumber = lockInfo.acquireCallNumber;
    this.#lockInfo = lockInfo;
    this.#context = context;
    context.recordEvent({ kind: 'enter', lock: this.acquireCallNumber });
    this.#initialResourceValues = lockInfo.isReader
      ? []
      : lockInfo.resources.map((resource) => context.store.readWithToken(resource, lockInfo.token));
  }

  /** Whether the lock was released, or reported as lost. */
  get isReleasedOrLost(): boolean {
    return this.#isReleasedOrLost;
  }

  /** Whether the library reported the lock as lost before it was released. */
  get wasNotifiedOfLoss(): boolean {
    return this.#wasNotifiedOfLoss;
  }

  /** Stops the work when the library's signal aborts. */
  stopOnAbort(
    signal: AbortSignal | undefined,
    causeOf: (reason: unknown) => 'deadline' | 'lost' | 'failed',
  ): void {
    if (signal === undefined) return;
    const tell = () => {
      if (this.#isReleasedOrLost) return;
      this.#isReleasedOrLost = true;
      this.#wasNotifiedOfLoss = true;
      this.#context.recordEvent({
        kind: 'told',
        lock: this.acquireCallNumber,
        cause: causeOf(signal.reason),
      });
      this.leave();
    };
    if (signal.aborted) tell();
    else signal.addEventListener('abort', tell, { once: true });
  }

  /**
   * Records the library's answer to whether the lock is still held.
   * @param untilUs the lock's deadline, if known
   */
  recordIsHeldResult(held: boolean, untilUs?: number): boolean {
    const { acquireCallNumber: lock } = this;
    const isKnown = held && untilUs !== undefined;
    this.#context.recordEvent(
      isKnown ? { kind: 'asked', lock, held, untilUs } : { kind: 'asked', lock, held },
    );
    return held;
  }

  /** Writes to each protected resource. Does nothing under a read lock. */
  writeResources(): void {
    const { acquireCallNumber: lock, resources, token } = this.#lockInfo;
    for (const [place, read] of this.#initialResourceValues.entries()) {
      const resource = resources[place]!;
      const { value, accepted } = this.#context.store.write(resource, token);
      this.#context.recordEvent(
        token === undefined
          ? { kind: 'write', lock, resource, read, value, accepted }
          : { kind: 'write', lock, resource, read, value, accepted, token },
      );
    }
  }

  leave(): void {
    if (!this.#isInSection) return;
    this.#isInSection = false;
    this.#context.recordEvent({ kind: 'leave', lock: this.acquireCallNumber });
  }

  /** Marks the lock as released. Later notifications from the library are ignored. */
  markReleased(): void {
    this.#isReleasedOrLost = true;
  }
}
