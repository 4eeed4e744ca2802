/** Closes a Redlock, in the phases that `Phase` lists. */
import type { Duration } from '../../../base/input/duration.ts';
import { createUnavailable, type LockUnavailable } from '../error.ts';
import type { HeldLock } from '../hold/held-lock.ts';
import { lockScopes } from '../hold/scope.ts';
import { instanceTimeoutOf } from '../option.ts';
import { sleep, wakerOf } from '../scheduling/sleep.ts';
import type { SharedServices } from '../wait/caller.ts';
import type { RunningWork } from './running-work.ts';

/** Options for `close`. */
export interface CloseOptions {
  /**
   * How long running work may take to finish before its signals abort, in milliseconds. Set it in a SIGTERM handler.
   * With this option, `close` also waits for the locks from `acquire`.
   * @defaultValue No draining: the signals abort at once
   */
  readonly drainMs?: Duration | undefined;
  /**
   * How long running work has to stop after its signals have aborted, in milliseconds. Its locks are then left to expire.
   * @defaultValue `10_000`
   */
  readonly timeoutMs?: Duration | undefined;
  /**
   * Also waits until you have released the locks from `acquire`, `tryAcquire` and `adopt`. Otherwise, those are
   * left to expire at once, unless you release them later. `drainMs` implies it.
   * @defaultValue `false`
   */
  readonly waitForLocks?: boolean | undefined;
}

/** The options of `close`, once they have been checked. */
export interface CloseTerms {
  readonly drainMs?: number | undefined;
  readonly timeoutMs?: number | undefined;
  readonly waitForLocks?: boolean;
}

/** A time limit for one wait, which can be shortened while the wait is in progress. */
interface TimeLimit {
  /** Resolves when the work is done or the time is up. */
  readonly whenFinished: Promise<void>;
  /** Finishes the wait this long from now at the latest. */
  shortenTo(ms: number): void;
}

/** The phases, in their order. */
type Phase =
  | { readonly kind: 'open' }
  /** Only with `drainMs`: new calls from outside are refused, elections are left, and everything else may finish. */
  | { readonly kind: 'draining'; readonly limit: TimeLimit }
  /** Waiting calls are rejected, signals abort, and the work has `timeoutMs` to stop. Renewals continue. */
  | { readonly kind: 'stopping'; readonly limit: TimeLimit }
  /** The remaining locks are left to expire, because their work may still be running. Then the timers and subscriptions stop. */
  | { readonly kind: 'releasing' }
  | { readonly kind: 'closed' };

const DEFAULT_TIMEOUT_MS = 10_000;
const MAX_NAMES_IN_WARNING = 5;

export class Shutdown {
  /** The functions that leave each election. */
  readonly elections = new Set<() => void>();
  /** The functions that stop each `runOnce` call with `retries` from waiting. */
  readonly standbyJobs = new Set<() => void>();
  readonly #services: SharedServices;
  /** The services of every quorum that this shutdown closes. */
  readonly #allServices: SharedServices[];
  readonly #work: RunningWork;
  #phase: Phase = { kind: 'open' };
  /** The options of the first call of `close`. A call that hurries it can add `drainMs`. */
  #options: CloseTerms = {};
  #timeoutMs = DEFAULT_TIMEOUT_MS;
  #closed: Promise<void> | undefined;
  /** The locks that have ended since `close` was called. Their releases may still be on their way to the servers. */
  readonly #endedLocks: HeldLock[] = [];

  constructor(services: SharedServices, work: RunningWork) {
    this.#services = services;
    this.#allServices = [services];
    this.#work = work;
  }

  /** Whether new calls can still get a lock, at least those from running callbacks. */
  get admitsCalls(): boolean {
    return this.#phase.kind === 'open' || this.#phase.kind === 'draining';
  }

  /** Also closes another quorum, which must share the running work. Only call it while `admitsCalls` is true. */
  include(services: SharedServices): void {
    this.#allServices.push(services);
  }

  /** Whether `close` has been called with `drainMs`. */
  get isDraining(): boolean {
    return this.#options.drainMs !== undefined;
  }

  /** @throws LockUnavailable during a drain, unless the call comes from a running callback */
  assertAdmitted(resources: readonly string[]): void {
    if (this.isDraining && lockScopes.enclosing().length === 0) throw this.createRefusal(resources);
  }

  createRefusal(resources: readonly string[]): LockUnavailable {
    const { quorum } = this.#services.context;
    return createUnavailable(quorum, { resources, verdicts: [], attempts: 0, isClosing: true });
  }

  onLockEnded(held: HeldLock): void {
    if (this.#phase.kind !== 'open') this.#endedLocks.push(held);
  }

  async close(options: CloseTerms): Promise<void> {
    if (this.#phase.kind === 'open') {
      this.#options = options;
      this.#timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
      // An abort listener may call `close` again before `#run` has returned.
      let start = (_closed: Promise<void>) => {};
      this.#closed = new Promise((resolve) => (start = resolve));
      start(this.#run(options));
    } else this.#hurry(options);
    if (!this.#work.markAsClosing(lockScopes.enclosing())) return this.#closed;
    // The shutdown waits for the caller's own callbacks, so only wait for the rest.
    await Promise.race([this.#closed, this.#work.until(() => this.#isOnlyClosingLeft())]);
  }

  /** Applies the limits of a repeated call if they are shorter. Defaults don't count, so `await using` can't cut a drain short. */
  #hurry({ drainMs, timeoutMs = Number.POSITIVE_INFINITY }: CloseTerms): void {
    const phase = this.#phase;
    if (phase.kind === 'draining') {
      this.#timeoutMs = Math.min(this.#timeoutMs, timeoutMs);
      if (drainMs !== undefined) phase.limit.shortenTo(drainMs);
      return;
    }
    const totalMs = (drainMs ?? 0) + timeoutMs;
    if (phase.kind !== 'stopping' || totalMs >= this.#timeoutMs) return;
    if (drainMs !== undefined) this.#options = { ...this.#options, drainMs };
    phase.limit.shortenTo(totalMs);
  }

  async #run({ drainMs }: CloseTerms): Promise<void> {
    if (drainMs !== undefined) await this.#drain(drainMs);
    const stopped = this.#stopWork();
    // Without work to wait for, the locks are given up before `close` returns its promise.
    if (this.#hasWork) await stopped;
    await this.#release();
    this.#phase = { kind: 'closed' };
  }

  #drain(drainMs: number): Promise<void> {
    const limit = this.#waitAtMost(drainMs, () => this.#work.acquisitionCount === 0 && !this.#hasWork);
    this.#phase = { kind: 'draining', limit };
    for (const leave of [...this.elections, ...this.standbyJobs]) leave();
    return limit.whenFinished;
  }

  #stopWork(): Promise<void> {
    const limit = this.#waitAtMost(this.#timeoutMs, () => !this.#hasWork);
    this.#phase = { kind: 'stopping', limit };
    for (const leave of [...this.standbyJobs]) leave();
    for (const { context, recovery } of this.#allServices) {
      context.cancellations.close(this.isDraining ? (resources) => this.createRefusal(resources) : undefined);
      context.sharedTimer.cancelAll();
      recovery.close();
    }
    if (this.#hasWork)
      for (const held of this.#work.listLocks())
        held.askHolderToStop('is about to be released: close() was called');
    return limit.whenFinished;
  }

  async #release(): Promise<void> {
    this.#phase = { kind: 'releasing' };
    for (const { context } of this.#allServices) context.renewalCancellations.close();
    this.#work.abandonCallbacks();
    this.#giveUpLocksInUse();
    const locks = [...this.#work.listLocks(), ...this.#endedLocks];
    await Promise.all(locks.filter((held) => held.isReleased).map((held) => held.release()));
    await Promise.all(this.#allServices.map((services) => this.#stopServices(services)));
  }

  get #waitsForLocks(): boolean {
    return this.isDraining || this.#options.waitForLocks === true;
  }

  get #hasWork(): boolean {
    return this.#work.callbackCount > 0 || (this.#waitsForLocks && this.#work.lockCount > 0);
  }

  /** Whether all remaining work consists of callbacks that have called `close`. */
  #isOnlyClosingLeft(): boolean {
    return (
      this.#work.areAllCallbacksClosing() && !(this.#waitsForLocks && this.#work.hasLockWithoutCallback())
    );
  }

  #giveUpLocksInUse(): void {
    const inUse = this.#work.listLocks().filter((held) => held.checkHeld());
    if (inUse.length === 0) return;
    const names = [...new Set(inUse.flatMap(({ resources }) => resources))];
    const more =
      names.length > MAX_NAMES_IN_WARNING ? ` and ${names.length - MAX_NAMES_IN_WARNING} more` : '';
    this.#services.context.settings.host.warn(
      'TIDELOCK_SHUTDOWN',
      `close() has left the lock on ${names.slice(0, MAX_NAMES_IN_WARNING).join(', ')}${more} to expire, because it is still in use. ` +
        'If its work is still running, exit now, or another process may start the same work beside it.',
    );
    // A listener of one lock may release another.
    for (const held of inUse) if (held.checkHeld()) held.abandon('was left to expire by close()');
  }

  async #stopServices({ context, cleanUps, recovery, releaseFeed }: SharedServices): Promise<void> {
    const { sharedTimer, endOfTick, endOfTurn, batchers, settings } = context;
    const cleanUpMs = cleanUps.size > 0 ? instanceTimeoutOf(settings, settings.ttlMs) : 0;
    await sleep(settings.world, cleanUpMs, undefined, wakerOf(Promise.all(cleanUps)));
    releaseFeed.close();
    context.overlapCheck?.close();
    sharedTimer.fireAll();
    await Promise.all([endOfTick.whenDrained(), endOfTurn.whenDrained()]); // Flushes the releases queued by the steps above.
    recovery.stopRequests();
    await Promise.all(batchers.map((batcher) => batcher.close()));
    sharedTimer.stopIfIdle();
  }

  #waitAtMost(ms: number, isMet: () => boolean): TimeLimit {
    const { world } = this.#services.context.settings;
    const { promise: whenFinished, resolve } = Promise.withResolvers<void>();
    const shortenTo = (leftMs: number) =>
      void sleep(world, leftMs, undefined, wakerOf(whenFinished)).then(resolve);
    void this.#work.until(isMet).then(resolve);
    shortenTo(ms);
    return { whenFinished, shortenTo };
  }
}
