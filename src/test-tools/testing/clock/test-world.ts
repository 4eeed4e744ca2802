/**
 * TestWorld: the `World` of the test servers. It follows the test's date and fake timers, so that they drive TTLs and
 * blocking commands, and ignores all other mocks. Replies are delivered without timers.
 */
import { realDateNow, realMonotonicMs } from '../../../base/event-loop.ts';
import { RealWorld, type Timer, type TimerOptions } from '../../../base/world.ts';
import { haveTestsEnded, type TestRealm } from '../../intercept/base/test-realm.ts';
import { findFakeTimers, findSinonClock, type SinonClock } from './fake-timers.ts';
import { ServerTimers } from './server-timers.ts';
import { readTestDate } from './test-date.ts';

/** The test's date may run ahead of real time by this much before that counts as setting it. */
const MAX_DATE_JITTER_MS = 50;

interface TestWorldHost {
  usesRealTime(): boolean;
  /** Whether a client would notice an expiring key without sending a command. */
  hasExpiryListener(): boolean;
}

export class TestWorld extends RealWorld {
  readonly #realm: TestRealm;
  readonly #host: TestWorldHost;
  readonly #timers: ServerTimers = new ServerTimers({
    nowMs: () => this.#readDate(),
    isDateUnobserved: () =>
      this.#readDate() - realMonotonicMs() > this.#observedOffsetMs + MAX_DATE_JITTER_MS &&
      !this.#host.hasExpiryListener(),
    findFakeTimers: () => (this.#followsTest ? findFakeTimers(this.#realm) : undefined),
    haveTestsEnded: () => haveTestsEnded(this.#realm),
  });
  #lastDate: DateConstructor | undefined;
  /** The test's date minus the real monotonic time, when a server last read the date. */
  #observedOffsetMs = Number.POSITIVE_INFINITY;
  #lastMicros = 0;
  #monotonicMs = 0;
  /** The fake clock that `monotonicMs` read last, if any, and its last readings. */
  #lastClock: SinonClock | undefined;
  #lastFakeMs = 0;
  #lastRealMs = realMonotonicMs();

  constructor(realm: TestRealm, host: TestWorldHost) {
    super();
    this.#realm = realm;
    this.#host = host;
  }

  /** Jest removes the globals when a test file ends. */
  get #followsTest(): boolean {
    return !this.#timers.isClosed && !this.#host.usesRealTime();
  }

  override nowMs(): number {
    const realMs = realMonotonicMs();
    const nowMs = this.#readDate();
    this.#observedOffsetMs = nowMs - realMs;
    return nowMs;
  }

  #readDate(): number {
    if (!this.#followsTest) return realDateNow();
    const date = this.#realm.global.Date;
    if (date !== this.#lastDate) this.#timers.watchFakeTimers();
    this.#lastDate = date;
    return readTestDate(date) ?? findSinonClock(this.#realm, 'Date')?.now ?? realDateNow();
  }

  /**
   * The test's clock only has millisecond resolution, so each call within one millisecond returns the next microsecond.
   */
  override nowMicros(): number {
    const ms = this.nowMs() * 1000;
    const within = this.#lastMicros >= ms && this.#lastMicros < ms + 999;
    this.#lastMicros = within ? this.#lastMicros + 1 : ms;
    return this.#lastMicros;
  }

  /** Follows a fake `performance`. Each fake clock starts at 0, so this adds up the steps between readings. */
  override monotonicMs(): number {
    const performance = this.#followsTest ? this.#realm.global.performance : undefined;
    const clock = (performance as { readonly clock?: SinonClock } | undefined)?.clock;
    const time = clock?.hrtime?.();
    const fakeMs = time === undefined ? 0 : time[0] * 1000 + time[1] / 1e6;
    const realMs = realMonotonicMs();
    this.#monotonicMs +=
      time !== undefined && clock === this.#lastClock
        ? Math.max(0, fakeMs - this.#lastFakeMs)
        : Math.max(0, realMs - this.#lastRealMs) + fakeMs;
    // Without this, rounding errors would decide whether a whole number of fake milliseconds has passed.
    if (clock !== this.#lastClock) this.#monotonicMs = Math.ceil(this.#monotonicMs);
    this.#lastClock = clock;
    this.#lastFakeMs = fakeMs;
    this.#lastRealMs = realMs;
    return this.#monotonicMs;
  }

  override setTimer(callback: () => void, delayMs: number, options?: TimerOptions): Timer {
    return this.#timers.set(callback, delayMs, options);
  }

  /** Cancels all timers, and ignores any that are set later. */
  close(): void {
    this.#timers.close();
  }
}
