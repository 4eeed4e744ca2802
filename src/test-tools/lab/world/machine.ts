/**
 * A simulated machine with a wall clock, a monotonic clock, random numbers and timers. It is the World of the code that
 * runs on it, and can be running, paused or dead. As in Node, timers use the monotonic clock, so drift and suspension
 * affect them.
 */

import { US_PER_MS } from '../../../base/clock/time-units.ts';
import { HOST_KEY, type Host } from '../../../base/host/host.ts';
import { randomHex, type Timer, type World } from '../../../base/world.ts';
import { VIRTUAL_HOST } from '../../simulation/virtual-host.ts';
import { DriftingClock } from './drifting-clock.ts';
import type { ScheduledEvent } from './event-queue.ts';
import type { SeededRandom } from './random.ts';
import { removeItem } from './remove-item.ts';
import type { EventOwner, Timeline } from './timeline.ts';

/** Node rounds shorter delays up to one millisecond. */
const MIN_DELAY_MS = 1;
/** The longest timer delay. Node replaces any longer delay with one millisecond. No simulated run lasts this long. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** The initial time and the rate of a machine's clocks. */
export interface InitialClockState {
  /** The time of the wall clock, µs since the epoch. */
  readonly wallUs: number;
  readonly monotonicUs: number;
  /** The drift of both clocks, which use the same oscillator. */
  readonly driftPpm: number;
}

/** The clocks of one machine. */
export interface Clocks {
  readonly wall: DriftingClock;
  readonly monotonic: DriftingClock;
}

export function createClocks({ wallUs, monotonicUs, driftPpm }: InitialClockState): Clocks {
  const wall = new DriftingClock(wallUs);
  const monotonic = new DriftingClock(monotonicUs);
  wall.setDrift(driftPpm, 0);
  monotonic.setDrift(driftPpm, 0);
  return { wall, monotonic };
}

/** A timer of a machine. */
export interface MachineTimer extends Timer {
  /** Marks the timer as not keeping the process alive, so it isn't reported as a leak. */
  unref(): void;
  ref(): void;
}

const NO_TIMER: MachineTimer = { cancel: () => {}, ref: () => {}, unref: () => {} };
/** A machine has no environment variables, even if a test runs the simulation. */
export const MACHINE_HOST: Partial<Host> = { ...VIRTUAL_HOST, listNewServerFlags: () => [] };

interface PendingTimer {
  readonly dueAtMonotonicUs: number;
  isReferenced: boolean;
  callback: (() => void) | undefined;
  scheduledEvent: ScheduledEvent<EventOwner> | undefined;
}

type State = 'running' | 'paused' | 'dead';

export class Machine implements World, EventOwner {
  readonly name: string;
  /** @internal */
  readonly [HOST_KEY] = MACHINE_HOST;
  readonly #timeline: Timeline;
  readonly #random: SeededRandom;
  readonly #wall: DriftingClock;
  readonly #monotonic: DriftingClock;
  readonly #timers: PendingTimer[] = [];
  /**
   * Timer events have their own `Owner`, which collects them in `#timersQueuedWhilePaused` while the machine is paused. That lets
   * them run before the queued messages when the machine resumes, as in Node.
   */
  readonly #timerOwner: EventOwner;
  readonly #timersQueuedWhilePaused: ScheduledEvent<EventOwner>[] = [];
  readonly #eventsQueuedWhilePaused: ScheduledEvent<EventOwner>[] = [];
  #state: State = 'running';
  /** Called after a clock jumps or changes rate, so that events that depend on it can be rescheduled. */
  onClockChange: (() => void) | undefined;

  constructor(
    timeline: Timeline,
    name: string,
    { chance: random, clocks }: { chance: SeededRandom; clocks: Clocks },
  ) {
    this.name = name;
    this.#timeline = timeline;
    this.#random = random;
    this.#wall = clocks.wall;
    this.#monotonic = clocks.monotonic;
    this.#timerOwner = {
      name,
      admitEvent: (event) => this.#admitOrQueueEvent(event, this.#timersQueuedWhilePaused),
    };
  }

  /** Creates the process that replaces this one after it has died. It keeps the same clocks. */
  createRestartedMachine(): Machine {
    const clocks = { wall: this.#wall, monotonic: this.#monotonic };
    this.#monotonic.resume(this.#timeline.nowUs);
    return new Machine(this.#timeline, this.name, { chance: this.#random, clocks });
  }

  get state(): State {
    return this.#state;
  }

  /** The number of timers that would keep the process alive. Any that remain at the end of a run are leaks. */
  get referencedTimerCount(): number {
    let count = 0;
    for (const { isReferenced } of this.#timers) if (isReferenced) count++;
    return count;
  }

  get wall(): DriftingClock {
    return this.#wall;
  }

  get monotonic(): DriftingClock {
    return this.#monotonic;
  }

  nowMs(): number {
    return Math.floor(this.nowMicros() / US_PER_MS);
  }

  nowMicros(): number {
    return this.#wall.readAt(this.#timeline.nowUs);
  }

  monotonicMs(): number {
    return this.#monotonic.readAt(this.#timeline.nowUs) / US_PER_MS;
  }

  random(): number {
    return this.#random.nextFloat();
  }

  randomName(bytes: number): string {
    return randomHex(() => this.random(), bytes);
  }

  setTimer(callback: () => void, delayMs: number): MachineTimer {
    // A dead process can still get here, because a process that is killed while it handles an event finishes that
    // event. Ignore its timers.
    if (this.#state === 'dead') return NO_TIMER;
    const delay = delayMs >= MIN_DELAY_MS && delayMs <= MAX_DELAY_MS ? delayMs : MIN_DELAY_MS;
    const dueAtMonotonicUs = this.#monotonic.readAt(this.#timeline.nowUs) + Math.ceil(delay * US_PER_MS);
    const pending: PendingTimer = {
      dueAtMonotonicUs,
      isReferenced: true,
      callback,
      scheduledEvent: undefined,
    };
    this.#timers.push(pending);
    this.#scheduleTimer(pending);
    return {
      cancel: () => this.#removeTimer(pending),
      unref: () => {
        pending.isReferenced = false;
      },
      ref: () => {
        pending.isReferenced = true;
      },
    };
  }

  defer(callback: () => void): void {
    this.scheduleAfter(1, callback);
  }

  /** Schedules an external event, such as a message's arrival. The delay is independent of this machine's clocks. */
  scheduleAfter(delayUs: number, action: () => void): ScheduledEvent<EventOwner> {
    return this.#timeline.scheduleAt(this.#timeline.nowUs + delayUs, this, action);
  }

  /**
   * Declares that the current event queues no microtasks or `nextTick` callbacks, so those queues needn't be drained.
   * That saves a tenth of the time per event.
   */
  skipMicrotaskDrain(): void {
    this.#timeline.skipMicrotaskDrain();
  }

  admitEvent(event: ScheduledEvent<EventOwner>): boolean {
    return this.#admitOrQueueEvent(event, this.#eventsQueuedWhilePaused);
  }

  /** Holds back all events until `resume`; the clocks continue. */
  pause(): void {
    if (this.#state === 'running') this.#state = 'paused';
  }

  /** Runs the events that were held back, in the order of the event loop: first timers, then messages. */
  resume(): void {
    if (this.#state !== 'paused') return;
    this.#state = 'running';
    const held = [...this.#timersQueuedWhilePaused.splice(0), ...this.#eventsQueuedWhilePaused.splice(0)];
    held.forEach(({ action }, index) => void this.scheduleAfter(index, action));
  }

  /** Kills the process and discards its pending events. */
  kill(): void {
    this.#state = 'dead';
    this.#eventsQueuedWhilePaused.length = 0;
    this.#timersQueuedWhilePaused.length = 0;
    for (const pending of [...this.#timers]) this.#removeTimer(pending);
  }

  /** Makes the wall clock jump forward or back. */
  stepWallClock(byUs: number): void {
    this.#wall.stepBy(byUs, this.#timeline.nowUs);
    this.onClockChange?.();
  }

  setDrift(driftPpm: number): void {
    this.#wall.setDrift(driftPpm, this.#timeline.nowUs);
    this.#monotonic.setDrift(driftPpm, this.#timeline.nowUs);
    this.#rescheduleTimers();
  }

  /** Suspends the machine. As in Linux, the monotonic clock stops while the wall clock continues. */
  suspend(): void {
    this.pause();
    this.#monotonic.stop(this.#timeline.nowUs);
    this.#rescheduleTimers();
  }

  wakeFromSuspend(): void {
    this.#monotonic.resume(this.#timeline.nowUs);
    this.#rescheduleTimers();
    this.resume();
  }

  #rescheduleTimers(): void {
    for (const pending of this.#timers) {
      if (pending.scheduledEvent !== undefined && !this.#timeline.cancel(pending.scheduledEvent)) continue;
      pending.scheduledEvent = undefined;
      this.#scheduleTimer(pending);
    }
    this.onClockChange?.();
  }

  #scheduleTimer(pending: PendingTimer): void {
    const atUs = this.#monotonic.trueTimeOfReading(pending.dueAtMonotonicUs, this.#timeline.nowUs);
    if (atUs === undefined) return;
    pending.scheduledEvent = this.#timeline.scheduleAt(atUs, this.#timerOwner, () => {
      const { callback } = pending;
      this.#removeTimer(pending);
      callback?.();
    });
  }

  #admitOrQueueEvent(event: ScheduledEvent<EventOwner>, held: ScheduledEvent<EventOwner>[]): boolean {
    if (this.#state === 'paused') held.push(event);
    return this.#state === 'running';
  }

  #removeTimer(pending: PendingTimer): void {
    removeItem(this.#timers, pending);
    pending.callback = undefined;
    if (pending.scheduledEvent !== undefined) this.#timeline.cancel(pending.scheduledEvent);
  }
}
