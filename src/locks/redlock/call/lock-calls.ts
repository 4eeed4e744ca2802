/**
 * A lock call from start to finish, in the order of this file: `using` acquires the lock, runs the callback while the lock is
 * renewed, and releases it. An uncontended mutex takes one round of acquire.lua, and one call of unlock.lua.
 *
 * That first round uses no LockKind and no promise of its own, because before V8 has warmed up, each promise costs as much as a
 * network message. Every other call, and a mutex whose first round is lost, continues in acquisition.ts.
 */

import { RealWorld } from '../../../base/world.ts';
import type { Lock } from '../api/lock.ts';
import { PermitsLock } from '../api/permits-lock.ts';
import { findLossAtRelease, isUnconfirmed } from '../api/work-end.ts';
import type { Release } from '../hold/release.ts';
import { startRenewal } from '../hold/renewal.ts';
import { type LockOptions, replyTimeoutMs } from '../option.ts';
import { acquireRequest } from '../script/acquire.ts';
import type { RunningWork } from '../shutdown/running-work.ts';
import type { Shutdown } from '../shutdown/shutdown.ts';
import { traceAcquisition } from '../telemetry/acquisition-span.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import { RoundRunner } from '../voting/round-runner.ts';
import { inferBlocker } from '../wait/blocker.ts';
import { Caller, type SharedServices } from '../wait/caller.ts';
import { LocalQueue, NO_TURN, type Turn } from '../wait/local-queue.ts';
import { inboxChannelOf } from '../wait/queue-entry.ts';
import { acquire } from './acquisition.ts';
import { addCause, type LockCallback, runWhileHeld, withLockScope } from './callback.ts';
import { LockRegistry } from './lock-registry.ts';
import { isPlainMutex, LockKinds, type LockRequest, parseRequest } from './lock-request.ts';
import type { ReentrantLocks } from './reentrant.ts';
import { gatherPermits, runWithPermits } from './several-permits.ts';

export class LockCalls {
  readonly context: QuorumContext;
  readonly registry: LockRegistry;
  readonly #reentrantLocks: ReentrantLocks;
  readonly #services: SharedServices;
  readonly #work: RunningWork;
  readonly #shutdown: Shutdown;
  readonly #lockKinds = new LockKinds();

  constructor(
    services: SharedServices,
    work: RunningWork,
    shutdown: Shutdown,
    reentrantLocks: ReentrantLocks,
  ) {
    this.#reentrantLocks = reentrantLocks;
    this.context = services.context;
    this.registry = new LockRegistry(services, work, shutdown);
    this.#services = services;
    this.#work = work;
    this.#shutdown = shutdown;
  }

  async using<T>(
    resources: string | readonly string[],
    options: LockOptions,
    callback: LockCallback<T>,
  ): Promise<T> {
    return await this.runWithLock(await this.acquire(resources, options), options, withLockScope(callback));
  }

  /** @throws LockUnavailable if the lock isn't acquired in time */
  acquire(resources: string | readonly string[], options: LockOptions): Promise<Lock> {
    return new Promise((resolve) => this.#admit(parseRequest(this.context, resources, options), resolve));
  }

  acquireValidated(request: LockRequest): Promise<Lock> {
    return new Promise((resolve) => this.#admit(request, resolve));
  }

  /** Forgets the places in the queue and the hints of all callers so far, for a host that has ended their processes. */
  resetLocalQueue(): void {
    this.#services.localQueue = new LocalQueue();
    this.#lockKinds.permitHints.clear();
  }

  /** Starts the call. In a burst, it first waits for the rounds that are ahead of it. */
  #admit(request: LockRequest, resolve: (lock: Lock | Promise<Lock>) => void): void {
    const { throttle, cancellations, settings } = this.context;
    if (!request.isAdmitted) this.#shutdown.assertAdmitted(request.resources);
    if (request.asyncContext.deferCall?.(this, request, resolve)) return;
    if (request.options.count > 1) {
      resolve(gatherPermits(request, this.context, (part) => this.acquireValidated(part)));
      return;
    }
    this.#renewIdIfIdle();
    // A transferred lock is running out, so its adoption doesn't queue.
    if (!throttle.isFull || request.transferTicket !== undefined) {
      this.#start(request, resolve);
      return;
    }
    const { waitMs, awaitsSlowReplies, waitsOutGrace, signal } = request.options;
    const cancellation = cancellations.forSignal(signal, request.resources);
    const hasChosenWaitMs = !awaitsSlowReplies && !waitsOutGrace;
    const delayed = hasChosenWaitMs ? { calledAtMs: settings.world.monotonicMs(), ...request } : request;
    const start = () => {
      cancellation.throwIfCancelled();
      this.#start(delayed, resolve);
    };
    this.#work.addAcquisition();
    throttle
      .whenEntered(cancellation, hasChosenWaitMs ? waitMs : undefined)
      .then(start)
      .catch((error: unknown) => {
        const caller = new Caller(this.#services, delayed, delayed.calledAtMs);
        caller.explainAbort(() => inferBlocker(caller, undefined));
        resolve(Promise.reject(error));
      })
      .then(() => {
        throttle.leave();
        this.#work.removeAcquisition();
      });
  }

  #start(request: LockRequest, resolve: (lock: Lock | Promise<Lock>) => void): void {
    const turn = this.#takeTurnIfUncontended(request);
    const { rounds, grants } = this.context.reporter;
    // Listeners expect the caller's async context, which only the general path keeps.
    if (turn === undefined || rounds.hasListeners || grants.hasListeners) {
      const acquireOwn = () => this.#runGeneralPath(request, turn && { turn });
      resolve(this.#reentrantLocks.reenter(request, acquireOwn) ?? acquireOwn());
      return;
    }
    const round = this.#createFirstRound(request);
    this.#work.addAcquisition();
    round.start(() => {
      if (round.isWon) {
        // The Lock is held until the Deadline that the round's ballot gives it.
        round.reportRound(request, 1);
        this.#services.pause.recordAnswer(request);
        const channels = [request.keys[0]!.channel];
        const acquisition = { turn, channels, attempts: 1, waitedMs: round.tookMs, wasUncontended: true };
        resolve(this.registry.createLock(request, round, acquisition));
        this.#work.removeAcquisition();
      } else {
        // Continue in a microtask, so that the requests that undo the round's partial grants are sent first.
        resolve(Promise.resolve().then(() => this.#runGeneralPath(request, { turn, lost: round })));
        void Promise.resolve().then(() => this.#work.removeAcquisition());
      }
    });
  }

  /** Callers of one name take turns within a process, and let the waiters of other processes go first after a contended lock. */
  #takeTurnIfUncontended(request: LockRequest): Turn | undefined {
    const { releaseFeed, localQueue } = this.#services;
    const { clientId } = this.context.values;
    if (!isPlainMutex(request) || request.options.reentrant || request.transferTicket) return undefined;
    if (request.options.waitMs === 0) return NO_TURN;
    const keys = request.keys[0]!;
    const wasContended =
      releaseFeed.isActive &&
      (releaseFeed.isOpen(inboxChannelOf(keys, clientId)) ||
        releaseFeed.remainingYieldMs([keys.channel]) > 0);
    return wasContended ? undefined : localQueue.tryTakeTurn(request.resources);
  }

  #createFirstRound({ keys, options, calledAtMs }: LockRequest): RoundRunner {
    const { ttlMs, minValidityMs, signal, label, waitMs, awaitsSlowReplies } = options;
    const { tokenHints, cancellations, instanceSelector, settings } = this.context;
    const leftMs = calledAtMs === undefined ? waitMs : calledAtMs + waitMs - settings.world.monotonicMs();
    // No attempt of any client has had this value, so only this call can release or extend the lock.
    const claim = { resources: keys, value: this.context.values.next(label) };
    return new RoundRunner(this.context, {
      request: acquireRequest(claim, ttlMs, tokenHints.next()),
      minValidityMs,
      cancellation: signal === undefined ? undefined : cancellations.forSignal(signal),
      // A majority. The other servers are only asked if these don't all grant the lock at once.
      instancesToAsk: instanceSelector.selectFor(keys[0]!.lock),
      maxReplyWaitMs: replyTimeoutMs(settings, awaitsSlowReplies ? undefined : leftMs),
    });
  }

  /** Runs a callback under a lock, renews the lock meanwhile, and releases it afterwards. */
  async runWithLock<T>(lock: Lock, options: LockOptions, callback: (lock: Lock) => Promise<T>): Promise<T> {
    if (lock instanceof PermitsLock)
      return runWithPermits(lock, callback, (permit, work) => this.runWithLock(permit, options, work));
    const { renew } = this.context.settings;
    const { held } = lock;
    if (options.reentrant === true && !lock.isNested) this.#reentrantLocks.add(lock, options);
    const running = this.#work.addCallback(held);
    const renewsItself = (options.renew ?? renew) && !lock.isNested;
    const stopRenewal = renewsItself ? undefined : startRenewal(held);
    let outcome: { readonly result: T } | { readonly error: unknown };
    try {
      // This rejects with LockLost unless the lock is still within its deadline when the callback has finished.
      outcome = { result: await runWhileHeld(lock, () => (running.value.result = callback(lock))) };
    } catch (error) {
      outcome = { error };
    }
    stopRenewal?.();
    const wasUnconfirmed = isUnconfirmed(held);
    let release: Release | undefined;
    try {
      // The release ends the deadline, and then sends `unlockRequest`, or `releaseRequest` unless the lock is uncontended and new.
      // Work may still be running under an abandoned lock, even after its callback: a nested `using` stops waiting for its own.
      if (held.state !== 'abandoned') release = await (lock.isNested ? lock : held).release();
    } finally {
      this.#work.removeCallback(running);
    }
    const lossAtRelease = findLossAtRelease(held, release, wasUnconfirmed);
    if ('error' in outcome) {
      if (lossAtRelease !== undefined) addCause(outcome.error, lossAtRelease);
      throw outcome.error;
    }
    if (lossAtRelease !== undefined) throw lossAtRelease;
    return outcome.result;
  }

  /** Keeps the copies of a process's memory snapshot from sharing lock values. A seeded World would give them the same new ID. */
  #renewIdIfIdle(): void {
    const { settings, values } = this.context;
    const isIdle = this.#work.lockCount === 0 && this.#work.acquisitionCount === 0;
    if (isIdle && settings.world instanceof RealWorld) values.renewIdAfterPause();
  }

  /** @param fastPath the turn that the fast path has taken, and the round that it has lost, if it has run one */
  #runGeneralPath(
    request: LockRequest,
    fastPath?: { readonly turn: Turn; readonly lost?: RoundRunner },
  ): Promise<Lock> {
    const { isTry = false, calledAtMs = fastPath?.lost?.lease.since.monotonicMs } = request;
    const caller = new Caller(this.#services, request, calledAtMs);
    const run = async () => {
      this.#work.addAcquisition();
      try {
        const kind = this.#lockKinds.create(caller, request, fastPath?.turn);
        const grant = await acquire(caller, kind, fastPath?.lost);
        const [{ attempts, waitedMs }, { turn, channels }] = [caller, kind];
        const wasUncontended = fastPath !== undefined && attempts === 1;
        return this.registry.createLock(request, grant, {
          turn,
          channels,
          attempts,
          waitedMs,
          wasUncontended,
        });
      } finally {
        this.#work.removeAcquisition();
      }
    };
    const { reporter } = this.context;
    return reporter.hasSpans ? traceAcquisition(reporter, { isTry, caller }, run) : run();
  }
}
