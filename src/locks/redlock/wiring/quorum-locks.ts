/**
 * Wires up the parts of a Redlock, and offers its calls. Whether a caller holds a lock is decided in core/, which
 * lua/locks/README.md lists in reading order.
 */

import { createPerProcess } from '../../../base/host/host.ts';
import type { InternalInstance } from '../../../client/internal-instance.ts';
import type { Lock } from '../api/lock.ts';
import { type LockCallback, withLockScope } from '../call/callback.ts';
import { LockCalls } from '../call/lock-calls.ts';
import { type LockRequest, parseRequest } from '../call/lock-request.ts';
import { ReentrantLocks } from '../call/reentrant.ts';
import type { Quorum } from '../core/quorum.ts';
import { ignoreContention } from '../error.ts';
import type { HeldLock } from '../hold/held-lock.ts';
import { parseTicket } from '../hold/ticket.ts';
import { permitKeysOf, type ResourceKeys } from '../message/key.ts';
import type { LockOptions, RedlockOptions } from '../option.ts';
import { parseHandOver } from '../script/wait.ts';
import { RunningWork } from '../shutdown/running-work.ts';
import { type CloseTerms, Shutdown } from '../shutdown/shutdown.ts';
import type { LockCounters } from '../telemetry/event-reporter.ts';
import { type ApiProfile, resolveProfile } from '../voting/api-profile.ts';
import { areClientsClosed, buildContext, type QuorumContext } from '../voting/quorum-context.ts';
import { Recovery } from '../voting/recovery.ts';
import type { Safeguards } from '../voting/safeguards.ts';
import type { CampaignTerms, SharedServices } from '../wait/caller.ts';
import { checkHealth, type LockHealth } from '../wait/health-check.ts';
import { LocalQueue } from '../wait/local-queue.ts';
import { Pause } from '../wait/pause.ts';
import { PAUSE_POLICIES, PauseBudget } from '../wait/pause-policy.ts';
import { passOn } from '../wait/queue-entry.ts';
import { ReleaseFeed } from '../wait/release-feed.ts';
import { UnreleasedLocks } from '../wait/unreleased-locks.ts';
import { seemsProduction } from './environment.ts';
import { resolveHost } from './host.ts';

/** The result of `tryUsing` and `runOnce`: whether the callback ran, and if so, what it returned. */
export type Outcome<T> = { readonly ran: true; readonly value: T } | { readonly ran: false };

export class QuorumLocks {
  readonly context: QuorumContext;
  readonly work: RunningWork;
  readonly shutdown: Shutdown;
  /** Returns the runs of `runOnce` jobs whose callback is running in this process, with or without its lock. */
  readonly getRunningJobs: () => Set<string>;
  /** When the running cleanup of unused jobs began on each instance, on the monotonic clock. */
  readonly jobCleanupStartsMs = new Map<number, number>();
  readonly #services: SharedServices;
  readonly #calls: LockCalls;
  readonly #reentrantLocks: ReentrantLocks;
  readonly #createWithoutGrace: () => QuorumLocks;
  /** Serves the calls with `skipGracePeriod`, whose restart policy is in every request. It is created for the first of them. */
  #withoutGrace: QuorumLocks | undefined;
  /** Stored in a field, because the instances only hold this listener weakly. */
  readonly #onClientClosed = () => {
    const { cancellations } = this.context;
    // Don't ask without need, because a lazy wrapper would open a new client during a shutdown.
    if (cancellations.hasWaitingCalls && areClientsClosed(this.context)) cancellations.interrupt();
  };

  /**
   * @param without safety measures to turn off, which only this package's tests do
   * @param parent the locks with which these share their counters, their reentrant locks and `close`
   */
  constructor(
    instances: readonly InternalInstance[],
    options: RedlockOptions = {},
    without: Partial<Safeguards> = {},
    givenProfile: Partial<ApiProfile> = {},
    parent?: QuorumLocks,
  ) {
    this.work = parent?.work ?? new RunningWork();
    this.#reentrantLocks = parent === undefined ? new ReentrantLocks() : parent.#reentrantLocks;
    // Options may be inherited, which a spread would drop.
    const withoutGrace = () =>
      Object.create(options, { restart: { value: 'nothing' }, quarantineNewServers: { value: false } });
    this.#createWithoutGrace = () => new QuorumLocks(instances, withoutGrace(), without, givenProfile, this);
    const [host, profile] = [resolveHost(options.world), resolveProfile(givenProfile)];
    // `restart: 'nothing'` already accepts two holders after data loss.
    const checklist = options.restart === 'nothing' ? undefined : { api: profile.api, seemsProduction };
    const context = buildContext(instances, options, {
      host,
      profile,
      checklist,
      without,
      heldLocks: {
        areAny: () => this.work.lockCount > 0,
        giveUp: (conflict) => this.#giveUpLocks(conflict),
      },
      reporter: parent?.context.reporter,
      onSilence: (keys, askedAtMs) => this.pause.recordSilence(this.context, keys, askedAtMs),
      onReconnect: (instance) => this.#onReconnect(instance),
      onGracePeriod: (record, leftMs) => this.#services.recovery.rejoinAfter(record, leftMs),
      isInUse: () => this.#isInUse(),
      onReachable: () => this.#services.pause.wakeAll(),
    });
    this.context = context;
    this.getRunningJobs = createPerProcess(host, () => new Set());
    for (const instance of instances) instance.onClosed?.(this.#onClientClosed);
    this.#services = {
      context,
      recovery: new Recovery(context),
      releaseFeed: new ReleaseFeed(context),
      localQueue: new LocalQueue(),
      pause: parent?.pause ?? new Pause(context),
      onOrphanedGrant: (keys, message, instance) => this.#releaseOrphanedGrant(keys, message, instance),
      unreleasedLocks: new UnreleasedLocks(),
      cleanUps: new Set(),
    };
    this.shutdown = parent?.shutdown ?? new Shutdown(this.#services, this.work);
    parent?.shutdown.include(this.#services);
    this.#calls = new LockCalls(this.#services, this.work, this.shutdown, this.#reentrantLocks);
  }

  /** Returns the locks that serve a call with these options. Once they are closed, any of them refuses it. */
  select({ skipGracePeriod }: LockOptions): QuorumLocks {
    const hasGrace = this.context.restartPolicy.mode !== 'nothing';
    if (skipGracePeriod !== true || !hasGrace || !this.shutdown.admitsCalls) return this;
    return (this.#withoutGrace ??= this.#createWithoutGrace());
  }

  checkHealth(): Promise<LockHealth> {
    return checkHealth(this.context, this.pause, (name, options) =>
      this.acquireValidated({ ...parseRequest(this.context, name, options), purpose: 'probe' }),
    );
  }

  get quorum(): Quorum {
    return this.context.quorum;
  }

  get pause(): Pause {
    return this.#services.pause;
  }

  get instances(): readonly string[] {
    return this.context.batchers.map(({ instance }) => instance.name);
  }

  get counters(): LockCounters {
    return this.context.reporter.counters({
      held: this.work.lockCount,
      waiting: this.work.acquisitionCount,
      pausedMs: this.#services.pause.pausedMs,
    });
  }

  /** Returns the lock with this value, if this object holds it. */
  findHeld(value: string): HeldLock | undefined {
    return this.work.listLocks().find((held) => held.value === value);
  }

  /** @throws LockUnavailable if the lock isn't acquired in time */
  acquire(resources: string | readonly string[], options: LockOptions = {}): Promise<Lock> {
    return this.#calls.acquire(resources, options);
  }

  /** Like `acquire`, for arguments that have been validated. */
  acquireValidated(request: LockRequest): Promise<Lock> {
    return this.#calls.acquireValidated(request);
  }

  /** Makes one attempt. Resolves to undefined if someone else holds the lock. @throws LockUnavailable for an outage */
  async tryAcquire(
    resources: string | readonly string[],
    options: LockOptions = {},
  ): Promise<Lock | undefined> {
    return this.acquireUnlessHeld(resources, options, true).catch(ignoreContention);
  }

  /**
   * Never waits for a holder, but waits out a precaution. A `waitMs` of the Redlock limits that.
   * @param isTry whether to reject with `LOCK_TAKEN` if someone else holds the lock
   * @throws LockUnavailable
   */
  acquireUnlessHeld(
    resources: string | readonly string[],
    options: LockOptions,
    isTry = false,
  ): Promise<Lock> {
    const { world, waitsOutGrace, waitMs } = this.context.settings;
    const request = parseRequest(this.context, resources, { ...options, waitMs: 0 });
    // Nobody would advance a manual clock for a call that isn't expected to wait.
    const pauseBudget = world.isManual
      ? undefined
      : new PauseBudget(this.context, PAUSE_POLICIES.try, (limitMs) => (waitsOutGrace ? limitMs : waitMs));
    return this.acquireValidated({ ...request, isTry, pauseBudget });
  }

  using<T>(
    resources: string | readonly string[],
    options: LockOptions,
    callback: LockCallback<T>,
  ): Promise<T> {
    return this.#calls.using(resources, options, callback);
  }

  /** Like `using`, but skips the callback if someone else holds the lock. */
  async tryUsing<T>(
    resources: string | readonly string[],
    options: LockOptions,
    callback: LockCallback<T>,
  ): Promise<Outcome<T>> {
    const lock = await this.tryAcquire(resources, options);
    return lock === undefined
      ? { ran: false }
      : { ran: true, value: await this.#calls.runWithLock(lock, options, withLockScope(callback)) };
  }

  /** Like `using`, for a caller to which a taken lock is normal. */
  async campaign<T>(
    name: string,
    options: LockOptions,
    term: (lock: Lock) => Promise<T>,
    campaignTerms: CampaignTerms,
  ): Promise<T> {
    const request = { ...parseRequest(this.context, name, options), isTry: true, ...campaignTerms };
    return this.#calls.runWithLock(await this.acquireValidated(request), options, term);
  }

  /** Takes over a transferred lock. @throws LockLost if it has expired, or has been adopted before */
  async adopt(text: string, options: LockOptions = {}): Promise<Lock> {
    const { settings } = this.context;
    const ticket = parseTicket(text, settings.prefix);
    const ttlMs = options.ttlMs ?? Math.min(ticket.ttlMs, settings.maxTtlMs);
    const request = parseRequest(this.context, ticket.resources, { ...options, ttlMs });
    const { prefix, resources, slot } = ticket;
    const keys = slot === undefined ? request.keys : [permitKeysOf(prefix, resources[0]!, slot)];
    return this.acquireValidated({ ...request, keys, transferTicket: ticket });
  }

  /** Adopts a lock, and then runs a callback under it as `using` does. */
  async usingAdopted<T>(text: string, options: LockOptions, callback: LockCallback<T>): Promise<T> {
    return this.#calls.runWithLock(
      await this.adopt(text, { ...options, renew: false }),
      { renew: false },
      withLockScope(callback),
    );
  }

  close(options: CloseTerms = {}): Promise<void> {
    return this.shutdown.close(options);
  }

  #onReconnect(instance: number): void {
    this.#calls.registry.onReconnect(instance);
    this.#services.pause.wakeAll();
    this.#services.recovery.onReconnect(instance);
    this.context.overlapCheck?.onReconnect();
  }

  #giveUpLocks(cause: Error): void {
    const verdicts = this.instances.map((instance) => ({ instance, kind: 'down', cause }) as const);
    const detail = 'was given up, because this client has been refused for a conflicting setup';
    for (const held of this.work.listLocks()) held.markLost(verdicts, detail);
  }

  #isInUse(): boolean {
    const { cancellations, sharedTimer } = this.context;
    return this.work.lockCount > 0 || cancellations.hasWaitingCalls || sharedTimer.hasOperations;
  }

  /** Releases a lock that an instance has handed over to a caller that is no longer waiting. */
  #releaseOrphanedGrant(keys: ResourceKeys, message: string, instance: number): void {
    const value = parseHandOver(message)?.value;
    if (value === undefined || this.#services.unreleasedLocks.mayContain(keys.lock, value)) return;
    passOn(this.context.batchers[instance], { resources: [keys], value }, this.context.settings.ttlMs);
  }
}
