/**
 * ServerTimers: the timers of the test servers, which follow a test's fake timers without disturbing them.
 *
 * A delay that the test has asked for, such as the timeout of BLPOP, is an ordinary fake timer. Housekeeping must not
 * be one: the test would count it, and running all timers would jump to the last key's expiry. So housekeeping only joins the
 * fake timers while the test advances them by a given time. No library announces that, so their methods are wrapped.
 *
 * Each timer also has a real one behind it, which takes over when the fake timers are removed.
 */
import { BOUNDED_NEXT_KEY } from '../../../base/clock/test-servers.ts';
import { realClearTimeout, realMonotonicMs, realSetTimeout } from '../../../base/event-loop.ts';
import { MAX_TIMEOUT_MS, type Timer, type TimerOptions } from '../../../base/world.ts';
import { bunControls, type FakeTimers } from './fake-timers.ts';

/** How often to check whether the test has set the date, or has installed or removed fake timers. */
const POLL_INTERVAL_MS = 100;
/** The methods of fake timers that jump from timer to timer. */
const JUMPING_METHODS = [
  'next',
  'runAll',
  'runToLast',
  // Bun's timers, and Jest's legacy ones.
  'advanceTimersToNextTimer',
  'runAllTimers',
  'runOnlyPendingTimers',
].flatMap((name) => [name, `${name}Async`]);

/** The test's side of the clock. */
export interface TimerHost {
  nowMs(): number;
  /** Whether the test has set a later date without using the servers since. It may well restore the date before it does. */
  isDateUnobserved(): boolean;
  findFakeTimers(): FakeTimers | undefined;
  haveTestsEnded(): boolean;
}

interface PendingTimer extends TimerOptions {
  readonly callback: () => void;
  readonly delayMs: number;
  /** The deadline by the test's `Date`. */
  readonly dueAtMs: number;
  /** The deadline by the real monotonic clock. */
  realDueAtMs: number;
  realHandle?: NodeJS.Timeout;
  fake?: { readonly owner: FakeTimers; readonly handle: unknown } | undefined;
}

export class ServerTimers {
  readonly #host: TimerHost;
  readonly #pending = new Set<PendingTimer>();
  /** The pending timers that have no real one yet, because of native fake timers. */
  readonly #postponed = new Set<PendingTimer>();
  readonly #wrappedControls = new WeakSet<object>();
  /** The calls in progress that advance the fake timers by a given time. They can nest and overlap. */
  #advanceCount = 0;
  isClosed = false;

  constructor(host: TimerHost) {
    this.#host = host;
    for (const controls of bunControls) {
      this.#wrapControls(controls);
      wrapMethod(controls, 'useRealTimers', { after: () => this.#startPostponedTimers() });
    }
  }

  set(callback: () => void, requestedMs: number, options?: TimerOptions): Timer {
    if (this.#host.haveTestsEnded()) this.close();
    if (this.isClosed) return { cancel: () => {} };
    const delayMs = Math.min(Math.max(requestedMs, 0), MAX_TIMEOUT_MS);
    const [dueAtMs, realDueAtMs] = [this.#host.nowMs() + delayMs, realMonotonicMs() + delayMs];
    const timer: PendingTimer = { ...options, callback, delayMs, dueAtMs, realDueAtMs };
    this.#pending.add(timer);
    const fakes = this.watchFakeTimers();
    if (fakes !== undefined && (!timer.isHousekeeping || this.#advanceCount > 0))
      this.#setFake(timer, fakes, delayMs);
    this.#setReal(timer, delayMs);
    return { cancel: () => this.#cancel(timer) };
  }

  /** Cancels all timers, and ignores any that are set later. */
  close(): void {
    this.isClosed = true;
    for (const timer of this.#pending) this.#cancel(timer);
  }

  /** Returns the installed fake timers, and makes sure that advancing them runs the housekeeping. */
  watchFakeTimers(): FakeTimers | undefined {
    const fakes = this.#host.findFakeTimers();
    if (fakes?.controls !== undefined) this.#wrapControls(fakes.controls);
    return fakes;
  }

  #wrapControls(controls: object): void {
    if (this.#wrappedControls.has(controls)) return;
    this.#wrappedControls.add(controls);
    if ('next' in controls && !(BOUNDED_NEXT_KEY in controls))
      Reflect.set(controls, BOUNDED_NEXT_KEY, controls.next);
    for (const name of [
      'tick',
      'tickAsync',
      'advanceTimersByTime',
      'advanceTimersByTimeAsync',
      BOUNDED_NEXT_KEY,
    ])
      wrapMethod(controls, name, { before: () => this.#beginAdvance(), after: () => this.#endAdvance() });
    for (const name of JUMPING_METHODS) wrapMethod(controls, name, { after: () => this.#catchUp() });
  }

  #startPostponedTimers(): void {
    for (const timer of [...this.#postponed]) {
      this.#postponed.delete(timer);
      timer.fake = undefined;
      timer.realDueAtMs = realMonotonicMs() + timer.delayMs;
      this.#setReal(timer, timer.delayMs);
    }
  }

  #beginAdvance(): void {
    const fakes = this.#host.findFakeTimers();
    if (this.#advanceCount++ > 0 || fakes === undefined) return;
    const nowMs = this.#host.nowMs();
    for (const timer of this.#pending)
      if (timer.isHousekeeping)
        this.#setFake(timer, fakes, Math.max(0, Math.min(timer.dueAtMs - nowMs, timer.delayMs)));
  }

  #endAdvance(): void {
    if (--this.#advanceCount > 0) return;
    for (const timer of this.#pending) if (timer.isHousekeeping) this.#clearFake(timer);
  }

  /** Runs the housekeeping that the test has skipped by setting the date, or by jumping to one of its own timers. */
  #catchUp(): void {
    for (const timer of [...this.#pending]) if (this.#isOverdueHousekeeping(timer)) this.#fire(timer);
  }

  #isOverdueHousekeeping({ isHousekeeping = false, dueAtMs }: PendingTimer): boolean {
    return isHousekeeping && dueAtMs <= this.#host.nowMs();
  }

  #setFake(timer: PendingTimer, owner: FakeTimers, delayMs: number): void {
    const fire = (): void => {
      timer.fake = undefined;
      this.#fire(timer);
    };
    timer.fake = { owner, handle: owner.timers.setTimeout(fire, delayMs) };
  }

  #clearFake(timer: PendingTimer): void {
    if (this.#hasInstalledFake(timer)) timer.fake?.owner.timers.clearTimeout(timer.fake.handle as never);
    timer.fake = undefined;
  }

  #hasInstalledFake({ fake }: PendingTimer): boolean {
    return fake !== undefined && fake.owner.identity === this.#host.findFakeTimers()?.identity;
  }

  #setReal(timer: PendingTimer, delayMs: number): void {
    if (this.#host.findFakeTimers()?.isNative) {
      this.#postponed.add(timer);
      return;
    }
    const poll = () => (this.#host.haveTestsEnded() ? this.close() : this.#poll(timer));
    timer.realHandle = realSetTimeout(poll, Math.min(Math.ceil(delayMs), POLL_INTERVAL_MS));
    if (!timer.keepsAlive || this.#hasInstalledFake(timer)) timer.realHandle.unref();
  }

  #poll(timer: PendingTimer): void {
    this.watchFakeTimers();
    const leftMs = timer.realDueAtMs - realMonotonicMs();
    const isWithheld = timer.isHousekeeping && this.#host.isDateUnobserved();
    if (isWithheld) timer.onWithheld?.();
    if (isWithheld || this.#hasInstalledFake(timer)) this.#setReal(timer, POLL_INTERVAL_MS);
    else if (leftMs <= 0 || this.#isOverdueHousekeeping(timer)) this.#fire(timer);
    else this.#setReal(timer, leftMs);
  }

  #fire(timer: PendingTimer): void {
    if (!this.#pending.has(timer)) return;
    this.#cancel(timer);
    timer.callback();
  }

  #cancel(timer: PendingTimer): void {
    this.#pending.delete(timer);
    this.#postponed.delete(timer);
    realClearTimeout(timer.realHandle);
    this.#clearFake(timer);
  }
}

/** Runs hooks around a method, if the object has it. For an asynchronous method, `after` runs when its promise settles. */
function wrapMethod(
  target: object,
  name: PropertyKey,
  { before, after }: { before?(): void; after(): void },
): void {
  const method: unknown = Reflect.get(target, name);
  if (typeof method !== 'function') return;
  Reflect.set(target, name, function (this: unknown, ...args: unknown[]) {
    let settled: unknown;
    before?.();
    try {
      const result = method.apply(this, args);
      settled = result?.finally?.(after);
      return settled ?? result;
    } finally {
      if (settled === undefined) after();
    }
  });
}
