/** Implements `ManualClock`: clocks that read one timeline, each at its own rate. */

import { realSetImmediate } from '../event-loop.ts';
import { describeValue } from '../input/option-value.ts';
import { omitUndefined } from '../input/optional.ts';
import { checkOptions, optionNames } from '../option-name.ts';
import { ManualWorld, RealWorld, readStartMs, type Timer, type World } from '../world.ts';
import type { ClockWorld, ManualClockOptions, ManualClockWithFaults } from './manual-clock.ts';
import { countTestServerActivity, listTestServerRunIds } from './test-servers.ts';
import { FakeTimerTimeline, OwnTimeline, type Timeline } from './timeline.ts';

const OPTION_NAMES = optionNames<ManualClockOptions>({ startMs: true, seed: true, fakeTimers: true });
const DEFAULT_MAX_WAIT_MS = 600_000;
/** As in Node. Otherwise, a timer that sets itself again would keep time from moving. */
const MIN_DELAY_MS = 1;
/** A client needs up to this many turns of the event loop to connect, to read a reply or to notice a fault. */
const IDLE_TURNS = 8;
/** Time moves on after this many turns, even if a client keeps sending requests. */
const MAX_SETTLE_TURNS = 10_000;
/** The part of a random name that differs between two clocks with the same seed. */
const SALT_BYTES = 4;

/** Creates the clock that shows true time. */
export function createTrueClock(options: ManualClockOptions): ManualClockWithFaults {
  checkOptions(options, OPTION_NAMES, { ownerName: 'manualClock' });
  const { fakeTimers = false, ...start } = options;
  const seeded = new ManualWorld(omitUndefined(start));
  const timeline = fakeTimers ? new FakeTimerTimeline() : new OwnTimeline(seeded.nowMs());
  const shared = new SharedTime(timeline, seeded);
  if (fakeTimers) shared.activityCounters.set(countTestServerActivity, listTestServerRunIds);
  return new RatedClock(shared, { rate: 1, startMs: readStartMs(start.startMs ?? timeline.startMs) });
}

/** A pending call of `advanceAsync` or `advanceUntil`. */
interface Advance {
  readonly untilMs: number;
  readonly isDone: () => boolean;
  resolve(): void;
  reject(error: unknown): void;
}

/** The state that a clock shares with all those that derive from it. */
class SharedTime {
  readonly timeline: Timeline;
  readonly seeded: World;
  /** Makes lock values unique, even if a test creates two clocks with the same seed. */
  readonly salt = new RealWorld().randomName(SALT_BYTES);
  /** Maps each counter to a function that lists the run IDs of its servers. */
  readonly activityCounters = new Map<() => number, () => readonly string[]>();
  /** The last values of the counters that were removed, so that the sum never returns to an earlier value. */
  finishedActivityCount = 0;
  deferredCount = 0;
  readonly pendingIo = new Set<Promise<unknown>>();
  readonly #advances = new Set<Advance>();

  constructor(timeline: Timeline, seeded: World) {
    this.timeline = timeline;
    this.seeded = seeded;
  }

  /** Advances by `ms` of true time, or until `isDone`. Concurrent calls share the time that passes. */
  advanceAsync(ms: number, isDone = () => false): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#advances.add({ untilMs: this.timeline.elapsedMs + ms, isDone, resolve, reject });
      if (this.#advances.size === 1) void this.#runTimers();
    });
  }

  /** Runs one timer at a time, for as long as any call of `advanceAsync` is pending. */
  async #runTimers(): Promise<void> {
    const finish = (advance: Advance): void => {
      this.#advances.delete(advance);
      advance.resolve();
    };
    while (this.#advances.size > 0) {
      await this.#settle();
      const advances = [...this.#advances];
      const done = advances.filter(({ isDone }) => isDone());
      const first = advances.reduce((a, b) => (b.untilMs < a.untilMs ? b : a));
      try {
        if (done.length > 0) done.forEach(finish);
        else if (!this.timeline.runNextTimer(first.untilMs)) finish(first);
      } catch (error) {
        this.#advances.delete(first);
        first.reject(error);
      }
    }
  }

  /** Resolves when promise callbacks, engines and their clients have nothing left to do at the current time. */
  async #settle(): Promise<void> {
    for (let turn = 0, idleTurns = 0; idleTurns < IDLE_TURNS && turn < MAX_SETTLE_TURNS; turn++) {
      const before = this.deferredCount + this.countActivity();
      const io = [...this.pendingIo];
      await (io.length > 0 ? Promise.all(io) : new Promise((resolve) => realSetImmediate(resolve)));
      idleTurns = io.length === 0 && this.deferredCount + this.countActivity() === before ? idleTurns + 1 : 0;
    }
  }

  countActivity(): number {
    let sum = this.finishedActivityCount;
    for (const count of this.activityCounters.keys()) sum += count();
    return sum;
  }
}

class RatedClock implements ManualClockWithFaults, ClockWorld {
  readonly isManual = true;
  readonly trueTime: ClockWorld;
  readonly #shared: SharedTime;
  /** Relative to true time. */
  readonly #rate: number;
  /** The wall time at which this clock was created, plus its steps since. */
  #startMs: number;
  /** The true elapsed time at which this clock was created. */
  readonly #createdAtMs: number;
  /** The true elapsed time at which the last suspension ends, or else at which this clock was created. */
  #wakesAtMs: number;
  /** The true time for which the monotonic clock has run before `#wakesAtMs`. */
  #earlierAwakeMs = 0;
  /** The true elapsed time until which timers are held back. */
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(shared: SharedTime, setup: { rate: number; startMs: number; trueTime?: ClockWorld }) {
    this.trueTime = setup.trueTime ?? this;
    this.#shared = shared;
    this.#rate = setup.rate;
    this.#startMs = setup.startMs;
    this.#createdAtMs = this.#wakesAtMs = shared.timeline.elapsedMs;
  }

  get world(): ClockWorld {
    return this;
  }

  nowMs(): number {
    return Math.floor(this.#wallMs);
  }

  nowMicros(): number {
    return Math.floor(this.#wallMs * 1_000);
  }

  monotonicMs(): number {
    return this.#awakeMs * this.#rate;
  }

  get #wallMs(): number {
    return this.#startMs + (this.#shared.timeline.elapsedMs - this.#createdAtMs) * this.#rate;
  }

  /** The true time for which the monotonic clock has run. */
  get #awakeMs(): number {
    return this.#earlierAwakeMs + Math.max(0, this.#shared.timeline.elapsedMs - this.#wakesAtMs);
  }

  /** The true length of all suspensions, including the rest of the current one. */
  get #suspendedMs(): number {
    return this.#wakesAtMs - this.#createdAtMs - this.#earlierAwakeMs;
  }

  withRate(rate: number): ManualClockWithFaults {
    if (!(rate > 0 && Number.isFinite(rate)))
      throw new RangeError(
        `the rate of a clock must be a positive number, such as 1.005, got ${describeValue(rate)}`,
      );
    const startMs = this.#wallMs;
    return new RatedClock(this.#shared, { rate: this.#rate * rate, startMs, trueTime: this.trueTime });
  }

  advance(ms: number): void {
    const { timeline } = this.#shared;
    const untilMs = timeline.elapsedMs + this.#toTrueMs('advance', ms);
    while (timeline.runNextTimer(untilMs));
  }

  async advanceAsync(ms: number): Promise<void> {
    await this.#shared.advanceAsync(this.#toTrueMs('advanceAsync', ms));
  }

  async advanceUntil<Result>(promise: PromiseLike<Result>, maxMs = DEFAULT_MAX_WAIT_MS): Promise<Result> {
    if (typeof promise?.then !== 'function')
      throw new TypeError("advanceUntil() needs a promise, such as locks.acquire('order'), without await");
    let hasSettled = false;
    const onSettled = () => (hasSettled = true);
    promise.then(onSettled, onSettled);
    await this.#shared.advanceAsync(this.#toTrueMs('advanceUntil', maxMs), () => hasSettled);
    if (hasSettled) return promise;
    throw new Error(
      `the promise is still pending after ${maxMs} ms on the manual clock. Does it wait for a real timer or for I/O?`,
    );
  }

  async sleep(ms: number): Promise<void> {
    this.#toTrueMs('sleep', ms);
    if (ms > 0) await new Promise<void>((resolve) => this.setTimer(resolve, ms));
  }

  async pause(ms: number): Promise<void> {
    const { timeline } = this.#shared;
    const trueMs = this.#toTrueMs('pause', ms);
    if (trueMs === 0) return;
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, timeline.elapsedMs + trueMs);
    // This timer precedes those that are held back, so the paused code continues before it can learn what it has missed.
    await new Promise<void>((resolve) => timeline.setTimer(resolve, trueMs));
  }

  async suspend(ms: number): Promise<void> {
    const untilMs = this.#shared.timeline.elapsedMs + this.#toTrueMs('suspend', ms);
    this.#earlierAwakeMs = this.#awakeMs;
    this.#wakesAtMs = Math.max(this.#wakesAtMs, untilMs);
    await this.pause(ms);
  }

  stepWallClock(ms: number): void {
    if (!Number.isFinite(ms))
      throw new RangeError(
        `stepWallClock() requires a number of milliseconds, such as -5_000, got ${describeValue(ms)}`,
      );
    this.#startMs += ms;
  }

  setTimer(callback: () => void, delayMs: number): Timer {
    const { timeline } = this.#shared;
    // Timers run on monotonic time, so every suspension from now on postpones this one.
    let suspendedMs = this.#suspendedMs - Math.max(0, this.#wakesAtMs - timeline.elapsedMs);
    const onDue = (): void => {
      const lateMs = Math.max(this.#suspendedMs - suspendedMs, this.#pausedUntilMs - timeline.elapsedMs);
      suspendedMs = this.#suspendedMs;
      if (lateMs > 0) timer = timeline.setTimer(onDue, lateMs);
      else callback();
    };
    let timer = timeline.setTimer(onDue, Math.max(delayMs, MIN_DELAY_MS) / this.#rate);
    return { cancel: () => timer.cancel() };
  }

  defer(callback: () => void): void {
    this.#shared.deferredCount++;
    realSetImmediate(callback);
  }

  random(): number {
    return this.#shared.seeded.random();
  }

  /** The salt comes last, so that names sort in the same order in every run. */
  randomName(bytes: number): string {
    const { seeded, salt } = this.#shared;
    return bytes < 2 * SALT_BYTES ? seeded.randomName(bytes) : seeded.randomName(bytes - SALT_BYTES) + salt;
  }

  watchActivity(count: () => number, listRunIds: () => readonly string[] = () => []): () => void {
    const { activityCounters } = this.#shared;
    activityCounters.set(count, listRunIds);
    return () => {
      if (activityCounters.delete(count)) this.#shared.finishedActivityCount += count();
    };
  }

  countActivity(): number {
    return this.#shared.countActivity();
  }

  listRunIds(): readonly string[] {
    return [...this.#shared.activityCounters.values()].flatMap((list) => list());
  }

  holdTimeUntil(io: Promise<unknown>): void {
    const { pendingIo } = this.#shared;
    pendingIo.add(io);
    void io.then(() => pendingIo.delete(io));
  }

  /** @throws RangeError unless `ms` is a duration */
  #toTrueMs(method: string, ms: number): number {
    if (typeof ms === 'number' && ms >= 0 && Number.isFinite(ms)) return ms / this.#rate;
    throw new RangeError(
      `${method}() requires a non-negative number of milliseconds, got ${describeValue(ms)}`,
    );
  }
}
