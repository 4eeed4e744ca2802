/**
 * The discrete-event scheduler of a simulation. It keeps true time, the reference from which machines' clocks drift.
 *
 * Each event runs as one turn: its action, followed by all the microtasks and ticks that the action queued. An event's
 * owner decides whether it may run now.
 */

import { EventQueue, type ScheduledEvent } from './event-queue.ts';
import type { SeededRandom } from './random.ts';

/** The machine or other party on whose behalf an event runs. */
export interface EventOwner {
  readonly name: string;
  /** Returns whether the event may run now. If not, a paused owner keeps it for later and a dead one drops it. */
  admitEvent(event: ScheduledEvent<EventOwner>): boolean;
}

/** The owner of events that belong to no machine, such as faults. */
const EXTERNAL_OWNER: EventOwner = { name: 'environment', admitEvent: () => true };

/** How an error was thrown. */
export type UncaughtErrorKind = 'threw' | 'unhandled-rejection';

/** Called for an error that nothing has caught, with the owner of the turn. */
export type UncaughtErrorListener = (owner: EventOwner, error: unknown, kind: UncaughtErrorKind) => void;

export class Timeline {
  readonly #queue: EventQueue<EventOwner>;
  #nowUs = 0;
  #turnCount = 0;
  #currentOwner: EventOwner | undefined;
  #skipsMicrotaskDrain = false;
  #failure: { readonly error: unknown } | undefined;
  /**
   * Whether an uncaught error has escaped to Node. Node then runs the event's remaining microtasks itself, and `drive`
   * continues with the next event.
   */
  isTurnInterruptedByError = false;
  /** Called for uncaught errors; without it, an uncaught error ends the run. */
  onUncaughtError: UncaughtErrorListener | undefined;

  /** @param random the random number generator that decides the order of simultaneous events */
  constructor(random: SeededRandom) {
    this.#queue = new EventQueue(() => random.nextUint32());
  }

  /** The simulated time since the start of the run. */
  get nowUs(): number {
    return this.#nowUs;
  }

  /** The number of events that have run. */
  get turnCount(): number {
    return this.#turnCount;
  }

  /** The owner of the current turn; undefined between turns. */
  get currentOwner(): EventOwner | undefined {
    return this.#currentOwner;
  }

  scheduleAt(atUs: number, owner: EventOwner, action: () => void): ScheduledEvent<EventOwner> {
    return this.#queue.schedule(Math.max(atUs, this.#nowUs), owner, action);
  }

  /** Schedules an event that belongs to no machine, such as a fault. */
  scheduleExternal(atUs: number, action: () => void): ScheduledEvent<EventOwner> {
    return this.scheduleAt(atUs, EXTERNAL_OWNER, action);
  }

  cancel(event: ScheduledEvent<EventOwner>): boolean {
    return this.#queue.cancel(event);
  }

  /**
   * Runs the next event that is due by `untilUs`. If there is none, advances the time to `untilUs` and returns false.
   */
  runNextEvent(untilUs: number): boolean {
    const nextAtUs = this.#queue.nextAtUs;
    if (nextAtUs === undefined || nextAtUs > untilUs) {
      this.#nowUs = Math.max(this.#nowUs, untilUs);
      return false;
    }
    const event = this.#queue.takeNext() as ScheduledEvent<EventOwner>;
    this.#nowUs = event.atUs;
    if (!event.owner.admitEvent(event)) return true;
    this.#turnCount++;
    this.#currentOwner = event.owner;
    try {
      event.action();
    } catch (error) {
      this.reportUncaughtError(error);
    }
    return true;
  }

  get isInTurn(): boolean {
    return this.#currentOwner !== undefined;
  }

  /** Runs the lab's own work in the middle of a turn, without attributing it to the turn's owner. */
  runWithoutOwner<Result>(act: () => Result): Result {
    const current = this.#currentOwner;
    this.#currentOwner = undefined;
    try {
      return act();
    } finally {
      this.#currentOwner = current;
    }
  }

  /** Declares that this turn has queued no microtasks or ticks, so the next turn can start without draining them. */
  skipMicrotaskDrain(): void {
    this.#skipsMicrotaskDrain = true;
  }

  get skipsMicrotaskDrain(): boolean {
    return this.#skipsMicrotaskDrain;
  }

  /** To be called when all microtasks and ticks of a turn have run. */
  endTurn(): void {
    this.#currentOwner = undefined;
    this.#skipsMicrotaskDrain = false;
  }

  /** Reports an uncaught error, which is attributed to the owner of the current turn. */
  reportUncaughtError(error: unknown, kind: UncaughtErrorKind = 'threw'): void {
    if (this.onUncaughtError !== undefined && this.#currentOwner !== undefined)
      this.onUncaughtError(this.#currentOwner, error, kind);
    else this.#failure ??= { error };
  }

  /** An uncaught error that had no owner or no listener. It makes the run invalid. */
  get failure(): { readonly error: unknown } | undefined {
    return this.#failure;
  }
}
