/**
 * HeldLock: a lock that is held. It knows its deadline, notifies the holder when that is reached, and can be
 * extended. Users get a `Lock`, a handle on it; a lock that is re-entered has several.
 */
import type { Timer } from '../../base/world.ts';
import { type Claim, extendRequest, joinRequest } from '../instance/request.ts';
import type { Timed } from '../instance/shared-timer.ts';
import { minValidityOf, patienceOf, SHORTEST_TTL_MS, signalOf, ttlOf } from '../quorum/option.ts';
import { driftOf, type QuorumContext } from '../quorum/quorum-context.ts';
import { RoundRunner, type RoundTerms } from '../quorum/round-runner.ts';
import { type LockLost, LockUnavailable, type LossReason, type Verdict } from '../round/error.ts';
import { readersOf } from '../round/quorum.ts';
import { missingOf } from '../round/round.ts';
import {
  elapsedMs,
  LEAST_VALIDITY_MS,
  type Lease,
  type Moment,
  momentOf,
  remainingMs,
} from '../round/validity.ts';
import { cannotVote, readVote } from '../round/vote.ts';
import type { Turn } from '../wait/local-queue.ts';
import { Ending, newSignal } from './ending.ts';
import { reportExtension, reportLoss, reportRelease } from './lock-event.ts';
import { Reassertion } from './reassertion.ts';
import { type Release, releaseClaim } from './release.ts';
import { formatTicket } from './ticket.ts';

/** The deadline is checked at least this often, because a timer does not notice when the wall clock jumps. */
const CHECK_EVERY_MS = 1_000;
/**
 * After this time, the lock is also brought to the instances that did not take part in its round. Most short locks
 * are released before.
 */
const JOIN_REMAINING_AFTER_MS = 10;

/** How many rounds an extension may take, because instances that are needed may only just have got the lock. */
const MAX_EXTENSION_TRIES = 3;

/** Options for {@link Lock.extend} and {@link Lock.transfer}. */
export interface ExtendOptions {
  /**
   * The new TTL, counted from now, in milliseconds.
   * @defaultValue The lock's current TTL
   */
  readonly ttlMs?: number;
  /**
   * Fails the extension if less than this is left of the new TTL when Redis confirms it, in milliseconds.
   * @defaultValue The `minValidityMs` passed to `new Redlock`, or `0`
   */
  readonly minValidityMs?: number;
  /** Stops waiting for the extension. You keep the lock. */
  readonly signal?: AbortSignal;
}

/** The terms of a HeldLock, besides its round. */
export interface HeldLockTerms {
  /** The names that the caller used. */
  readonly resources: readonly string[];
  /** The channels that are listened to while it is waited for. */
  readonly channels: readonly string[];
  /** The turn of its caller among those of this process. */
  readonly turn: Turn;
  readonly owner: HeldLockOwner;
  /** A mutex on one resource that its first round has won. */
  readonly wasFree: boolean;
  /** Extensions don't go beyond this time after the grant, ms. */
  readonly maxHoldMs: number;
}

/** Hears what happens to the locks that it has given out. */
export interface HeldLockOwner {
  /** Called once when the lock is no longer held. */
  onEnd(heldLock: HeldLock, reason: LossReason): void;
  /** Called when its release has been published, with the number of subscribers; 0 if that is not known. */
  onNotified(heldLock: HeldLock, listeners: number): void;
}

export class HeldLock implements Timed {
  readonly resources: readonly string[];
  /** Identifies the holder at the instances. */
  readonly value: string;
  readonly token: number;
  readonly terms: HeldLockTerms;
  /** The round that granted it. */
  readonly won: RoundRunner;
  readonly claim: Claim;
  /** When its timer is set. Most locks are released before. */
  readonly dueAtMs: number;
  readonly #context: QuorumContext;
  /** Whether it has been handed to another process, which holds it now. */
  isTransferred = false;
  #runner: RoundRunner;
  #reassertion: Reassertion | undefined;
  #onEnd: (() => void)[] | undefined;
  /** The instances without the lock have been asked to join, so any of them may have it now. */
  #hasAskedAll = false;
  #lease: Lease;
  #ending: Ending | undefined;
  #signal: AbortController | undefined;
  /** Fires for the deadline. */
  #timer: Timer | undefined;
  #hasJoinedRemaining = false;
  #releasing: Promise<Release> | undefined;

  constructor(context: QuorumContext, won: RoundRunner, terms: HeldLockTerms) {
    this.#context = context;
    this.won = won;
    this.#runner = won;
    this.#lease = won.lease;
    this.terms = terms;
    this.claim = won.claim;
    this.resources = terms.resources;
    this.value = won.claim.value;
    this.token = won.token;
    const { since, ttlMs, driftMs } = won.lease;
    this.dueAtMs = since.monotonicMs + Math.min(won.tookMs + JOIN_REMAINING_AFTER_MS, ttlMs - driftMs);
    context.sharedTimer.add(this);
  }

  /** Aborts when the lock ends, at the latest at its deadline; the reason is a LockLost. */
  get signal(): AbortSignal {
    this.#checkDeadline();
    if (this.#signal === undefined) {
      if (this.#ending === undefined && this.#timer === undefined) this.#watch();
      this.#signal = newSignal(this.#ending);
    }
    return this.#signal.signal;
  }

  /**
   * The remaining time by the less favourable of both clocks, without the allowance for drift, ms; 0 if the lock has
   * ended.
   */
  get remainingMs(): number {
    this.#checkDeadline();
    return this.#ending === undefined ? this.#leftMs() : 0;
  }

  /** Whether the lock is held now, according to the clocks of this process. */
  get isHeld(): boolean {
    return this.remainingMs > 0;
  }

  /** The wall clock. */
  get nowMs(): number {
    return this.#context.settings.world.nowMs();
  }

  get slot(): number | undefined {
    return this.claim.slot;
  }

  /** What each instance answered in the round that granted or last extended the lock. */
  get verdicts(): readonly Verdict[] {
    return this.#runner.verdicts;
  }

  /** Whether a lock with this TTL, if acquired now, would end later. */
  lessThan(ttlMs: number): boolean {
    return this.remainingMs < ttlMs - driftOf(this.#context, ttlMs);
  }

  /** Returns if the lock is held. @throws LockLost if it is not */
  ensureValid(): void {
    this.#checkDeadline();
    if (this.#ending !== undefined) throw this.#ending.loss;
  }

  /** Whether `maxHoldMs` allows a longer lease than the current one. */
  get mayExtend(): boolean {
    const { since, ttlMs } = this.#lease;
    return elapsedMs(this.won.lease.since, since) + ttlMs + SHORTEST_TTL_MS < this.terms.maxHoldMs;
  }

  /** Why the lock is no longer held; undefined while it is. */
  get loss(): LockLost | undefined {
    return this.#ending?.loss;
  }

  /** Calls back when the lock is no longer held. */
  onEnd(callback: () => void): void {
    this.#onEnd ??= [];
    this.#onEnd.push(callback);
  }

  /** Asks the holder to stop, by aborting its signal. The lock is still held, and can be extended. */
  interrupt(detail: string): void {
    const at = momentOf(this.#context.settings.world);
    this.#signal ??= newSignal(this.#ending);
    this.#signal.abort(new Ending(this.resources, { reason: 'released', verdicts: [], at, detail }).loss);
  }

  /** Confirms the lock now, which reclaims it on a server that has lost it. */
  reassert(): void {
    if (this.#checkDeadline() || !this.#context.safeguards.reasserts) return;
    this.#reassertionOf().send();
  }

  /** Extends the lock, ends it here, and leaves it on the servers. Resolves to the ticket with which it can be adopted. */
  async transfer(options: ExtendOptions): Promise<string> {
    if (this.claim.mode === 'shared') throw new RangeError("a shared lock can't be transferred");
    await this.extend(options);
    this.ensureValid();
    this.isTransferred = true;
    this.#releasing = Promise.resolve({ wasHeld: false, verdicts: [] });
    this.#end('released', [], undefined, 'was transferred');
    this.notified(0);
    const { resources, value, token, slot } = this;
    const { ttlMs } = this.won.lease;
    return formatTicket({ prefix: this.#context.settings.prefix, resources, value, token, ttlMs, slot });
  }

  /** Ends the lock because it has been removed from the servers. */
  lose(verdicts: readonly Verdict[] = []): void {
    this.#end('lost', verdicts);
  }

  /** Repeated if an instance whose vote was needed did not have the lock yet. */
  async extend(options: ExtendOptions): Promise<number> {
    this.ensureValid();
    const { settings, renewals } = this.#context;
    const wantedMs = ttlOf(settings, options.ttlMs ?? this.#lease.ttlMs);
    const minValidityMs = minValidityOf(settings, wantedMs, options.minValidityMs);
    if (!this.mayExtend) return this.remainingMs;
    const heldMs = elapsedMs(this.won.lease.since, momentOf(settings.world));
    const ttlMs = Math.min(wantedMs, Math.floor(this.terms.maxHoldMs - heldMs));
    const cancellation = renewals.of(options.signal === undefined ? undefined : signalOf(options.signal));
    cancellation.throwIfCancelled();
    this.#joinRemaining();
    for (let tries = 1; ; tries++) {
      const runner = this.#extension({ ttlMs, minValidityMs, cancellation });
      await this.#runExtension(runner);
      const { round } = runner;
      // Instances may have let it reclaim the lock, which only proves something while the old lease lasts.
      if (!this.#checkDeadline() && round.phase === 'won') {
        const leftMs = this.#take(runner);
        reportExtension(this.#context, this, { runner, outcome: 'extended' });
        return leftMs;
      }
      for (const [index, { kind }] of runner.verdicts.entries())
        if (kind === 'granted') this.#onPlaced(index);
      this.ensureValid();
      cancellation.throwIfCancelled();
      const failure = this.#extensionFailure(runner, round.isLate);
      const wasMissing = runner.verdicts.some(({ kind }) => kind === 'lost');
      if (this.#ending !== undefined || !wasMissing || tries === MAX_EXTENSION_TRIES) throw failure;
      this.#joinMissing(missingOf(round));
    }
  }

  #extension(terms: Pick<RoundTerms, 'ttlMs' | 'minValidityMs' | 'cancellation'>): RoundRunner {
    return new RoundRunner(this.#context, {
      ...terms,
      claim: this.claim,
      request: extendRequest(this.claim, { ttlMs: terms.ttlMs, token: this.token, action: 'extend' }),
      patienceMs: Math.min(patienceOf(this.#context.settings), this.#leftMs()),
      givesBack: false,
      asked: this.#context.everyone,
    });
  }

  #runExtension(runner: RoundRunner): Promise<void> {
    const describe = () => ({
      outcome: runner.isWon ? 'extended' : 'refused',
      token: this.token,
    });
    const span = { operation: 'extend', resources: this.resources, describe } as const;
    return this.#context.reporter.span(span, () => runner.run());
  }

  /** Its release has been published. @param listeners the number of subscribers; 0 if that is not known */
  notified(listeners: number): void {
    this.terms.owner.onNotified(this, listeners);
  }

  /** Releases the lock at every instance, once. Never rejects. */
  release(): Promise<Release> {
    if (this.#releasing === undefined) {
      const at = momentOf(this.#context.settings.world);
      // The requests are sent first: the instances work while the lock ends here.
      this.#releasing = this.#context.reporter.isHeard('release')
        ? reportRelease(this.#context, this, {
            at,
            hadEnded: this.#ending !== undefined,
            run: () => this.#releaseClaim(at),
          })
        : this.#quietRelease(at);
      this.#end('released', [], at);
    }
    return this.#releasing;
  }

  #quietRelease(at: Moment): Promise<Release> {
    this.#context.reporter.count('release');
    return this.#releaseClaim(at);
  }

  #releaseClaim({ monotonicMs }: Moment): Promise<Release> {
    const mayGrantLate = this.#hasAskedAll || this.won.mayGrantLate;
    return releaseClaim(this.#context, {
      lock: this,
      ttlMs: this.#lease.ttlMs,
      asked: this.#hasAskedAll ? this.#context.everyone : this.won.asked,
      notifier: this.won.notifier,
      pendingReleases: mayGrantLate ? this.won.pendingReleases : undefined,
      nowMs: monotonicMs,
      isUncontended: this.terms.wasFree && !this.#hasJoinedRemaining,
      isValid: (this.#ending?.reason ?? 'released') === 'released',
    });
  }

  /** The longer lease is kept, because two extensions may finish in the wrong order. */
  #take(runner: RoundRunner): number {
    this.#runner = runner;
    if (this.#leftOf(runner.lease) > this.#leftMs()) {
      this.#lease = runner.lease;
      this.#watch();
    }
    this.#joinMissing(missingOf(runner.round));
    return this.#leftMs();
  }

  #extensionFailure(runner: RoundRunner, isLate: boolean): Error {
    const { verdicts } = runner;
    const notOurs = verdicts.filter(({ kind }) => kind === 'lost').length;
    if (notOurs >= readersOf(this.#context.quorum)) {
      const loss = this.#end('lost', verdicts).loss;
      reportExtension(this.#context, this, { runner, outcome: 'lost' });
      return loss;
    }
    reportExtension(this.#context, this, { runner, outcome: isLate ? 'too-late' : 'refused' });
    return new LockUnavailable({
      resources: this.resources,
      reason: isLate ? 'too-late' : 'refused',
      verdicts,
      quorum: this.#context.quorum.votes,
      attempts: 1,
      action: 'extend',
    });
  }

  /** Asks instances without the lock to join, so that it is held by more than a bare majority. */
  #joinMissing(missing: readonly number[]): void {
    if (this.#ending !== undefined) return;
    const ttlMs = this.#ttlLeftMs();
    if (ttlMs <= 0) return;
    this.#hasAskedAll = true;
    for (const index of missing)
      this.#context.batchers[index]?.send(joinRequest(this.claim, ttlMs, this.token), (answer) => {
        const vote = readVote(answer);
        if (cannotVote(vote)) this.#context.batchers[index]?.suspect();
        if (vote.kind === 'granted') this.#onPlaced(index);
      });
  }

  /** An instance has the lock's key, perhaps written after the release. */
  #onPlaced(instance: number): void {
    if (this.#releasing !== undefined && !this.isTransferred) this.won.pendingReleases.releaseLate(instance);
  }

  /** The time after which the instances may forget the lock. */
  #ttlLeftMs(): number {
    return Math.floor(
      this.#lease.ttlMs - elapsedMs(this.#lease.since, momentOf(this.#context.settings.world)),
    );
  }

  #reassertionOf(): Reassertion {
    this.#reassertion ??= new Reassertion(this.#context, {
      request: () => {
        this.#hasAskedAll = true;
        return extendRequest(this.claim, { ttlMs: this.#ttlLeftMs(), token: this.token, action: 'assert' });
      },
      isHeld: () => !this.#checkDeadline(),
      onPlaced: (instance) => this.#onPlaced(instance),
      onLost: (verdicts) => this.lose(verdicts),
    });
    return this.#reassertion;
  }

  /** The lock is held for longer than most: it is brought to all instances, watched and confirmed. */
  onDue(): void {
    this.#joinRemaining();
    if (this.#timer === undefined) this.#onTimer();
    if (this.#ending === undefined && this.#context.safeguards.reasserts) this.#reassertionOf().schedule();
  }

  #watch(): void {
    this.#timer?.cancel();
    const delayMs = Math.min(this.#leftMs(), CHECK_EVERY_MS);
    this.#timer = this.#context.settings.world.setTimer(() => this.#onTimer(), delayMs);
  }

  #onTimer(): void {
    if (!this.#checkDeadline()) this.#watch();
  }

  /** Once: asks the instances that were not needed to win the round to join. */
  #joinRemaining(): void {
    if (this.#hasJoinedRemaining) return;
    this.#hasJoinedRemaining = true;
    this.#joinMissing(missingOf(this.won.round));
  }

  /** Ends the lock if its time is over. Returns whether it has ended. */
  #checkDeadline(): boolean {
    if (this.#ending === undefined && this.#leftMs() < LEAST_VALIDITY_MS) this.#end('expired');
    return this.#ending !== undefined;
  }

  #end(
    reason: LossReason,
    verdicts: readonly Verdict[] = [],
    at = momentOf(this.#context.settings.world),
    detail = reason === 'expired' && !this.mayExtend ? 'has reached its maxHoldMs' : undefined,
  ): Ending {
    if (this.#ending !== undefined) return this.#ending;
    const ending = new Ending(this.resources, { reason, verdicts, at, detail });
    this.#ending = ending;
    this.#reassertion?.stop();
    this.#timer?.cancel();
    this.#context.sharedTimer.delete(this);
    if (!this.isTransferred) this.won.over();
    this.#signal?.abort(ending.loss);
    if (this.#onEnd !== undefined) for (const callback of this.#onEnd) callback();
    this.terms.owner.onEnd(this, reason);
    reportLoss(this.#context, this, ending);
    return ending;
  }

  #leftMs(): number {
    return this.#leftOf(this.#lease);
  }

  #leftOf(lease: Lease): number {
    return remainingMs(lease, momentOf(this.#context.settings.world));
  }
}
