/**
 * Runs one round: passes answers, time-outs and the caller's signal to the reducer (round/), and sends the requests
 * that it asks for. Continues to listen after the round is decided, because grants may arrive late and must be
 * released.
 *
 * The instance timeout decides when to ask the other instances and when to repeat a request. It ends a round only if
 * waiting can't help or holds others up; otherwise a slow answer counts until the caller's patience or the lease runs out.
 */

import type { Instance } from '../../client/instance.ts';
import type { ResourceKeys } from '../instance/key.ts';
import { type Claim, type Request, raiseRequest } from '../instance/request.ts';
import { TIMER_GRAIN_MS, type Timed } from '../instance/shared-timer.ts';
import type { Verdict } from '../round/error.ts';
import {
  askedOf,
  type InstanceState,
  notifierOf,
  openRound,
  type Round,
  type RoundEffect,
  type RoundEvent,
  type RoundRule,
  stepRound,
} from '../round/round.ts';
import { elapsedMs, LEAST_VALIDITY_MS, type Lease, type Moment, momentOf } from '../round/validity.ts';
import { cannotVote, readExtension, readVote, type Vote } from '../round/vote.ts';
import type { Cancellation } from './cancellation.ts';
import { instanceTimeoutOf } from './option.ts';
import { PendingReleases } from './pending-releases.ts';
import { driftOf, type QuorumContext } from './quorum-context.ts';

/** What a round asks for. */
export interface RoundTerms {
  readonly claim: Claim;
  readonly request: Request;
  readonly ttlMs: number;
  readonly minValidityMs: number;
  /** True for an acquisition: if it is lost, its grants are released. False for an extension, which keeps them. */
  readonly givesBack: boolean;
  /** Undefined if the caller has no signal: then only the end of all locks cancels the round. */
  readonly cancellation: Cancellation | undefined;
  /** The instances that are asked at once. The others are asked later, if they are still needed. */
  readonly asked: readonly number[];
  /** How long to wait for answers that are still needed, ms. */
  readonly patienceMs: number;
  /** The start of the lease, if that is before this round. */
  readonly since?: Moment;
  /** Gives a grant back if the round is lost. Default: a release. */
  readonly undo?: Request | undefined;
}

/** A request without an answer is repeated after this many instance timeouts, and then after twice as many each time. */
const FIRST_REPEAT_AFTER_TIMEOUTS = 3;

export class RoundRunner implements Timed {
  readonly claim: Claim;
  /** The lease if the round is won; its time is counted from before the first request. */
  readonly lease: Lease;
  readonly #context: QuorumContext;
  readonly #terms: RoundTerms;
  readonly #budgetMs: number;
  /** The instances that have granted the claim with `#token`, as long as nothing else has been answered. */
  readonly #granted: number[] = [];
  /** How long it took to decide the round. */
  tookMs = 0;
  /** When the spares are asked, or when the time of those that were asked is over. */
  dueAtMs = 0;
  #timeouts = 0;
  #repeatAtTimeout = FIRST_REPEAT_AFTER_TIMEOUTS;
  /** Instances that had not answered when others refused the round. They only need a release if they don't refuse, too. */
  #undecided: Set<number> | undefined;
  /** The token that is proposed, and from the first grant on that of the grants. */
  #token: number;
  /** How many more grants win the round; 0 if more than a count of them is needed to know that. */
  #missing: number;
  #isOver = false;
  /** Undefined as long as it is enough to count the grants. */
  #round: Round | undefined;
  #pendingReleases: PendingReleases | undefined;
  #onDecided: (() => void) | undefined;
  #forgetSignal: (() => void) | undefined;
  /** Most answers: another grant of the token that the round proposes, which does not decide it yet. */
  readonly #hear = (answer: unknown, instance: number) => {
    if (answer === this.#token && this.#missing > 1) {
      this.#missing--;
      this.#granted.push(instance);
    } else this.#weigh(answer, instance);
  };

  constructor(context: QuorumContext, terms: RoundTerms) {
    const { ttlMs, minValidityMs, claim } = terms;
    const { safeguards, settings } = context;
    this.#context = context;
    this.#terms = terms;
    this.claim = claim;
    this.#token = terms.request.usual ?? 0;
    this.#missing = terms.givesBack ? context.quorum.votes : 0;
    const lease = { since: terms.since ?? momentOf(settings.world), ttlMs, driftMs: driftOf(context, ttlMs) };
    this.lease = lease;
    const validMs = ttlMs - lease.driftMs - Math.max(minValidityMs, LEAST_VALIDITY_MS);
    // An instance may restart right after its vote. A long lock must be confirmed there before the grace period ends.
    const isLong = terms.givesBack && ttlMs > safeguards.protectedTtlMs;
    const budgetMs = isLong ? Math.min(validMs, safeguards.protectedTtlMs / 2) : validMs;
    this.#budgetMs = safeguards.validity ? budgetMs : Number.POSITIVE_INFINITY;
  }

  /**
   * The round as the reducer sees it. In most rounds a quorum grants with one token, and counting that takes a tenth of
   * the functions. So the reducer gets the votes only when something else happens, or when somebody wants to know more.
   */
  get round(): Round {
    this.#missing = 0;
    this.#round ??= this.#replay();
    return this.#round;
  }

  /** Whether the round is won, and its lock is not over. */
  get isWon(): boolean {
    if (this.#round !== undefined) return this.#round.phase === 'won';
    return this.#granted.length >= this.#context.quorum.votes && !this.#isOver;
  }

  /** The fencing token; 0 until a quorum has granted. */
  get token(): number {
    if (this.#round !== undefined) return this.#round.token;
    return this.isWon ? this.#token : 0;
  }

  /** The instances that were asked: only these can hold the lock. */
  get asked(): readonly number[] {
    return this.#round === undefined ? this.#terms.asked : askedOf(this.#round);
  }

  /** The instance that publishes the release of a won lock: one that certainly held it. */
  get notifier(): number {
    if (this.#round !== undefined) return notifierOf(this.#round);
    // The same for all locks that were asked for together, so that their releases are the same messages, too.
    const last = this.#terms.asked.at(-1) ?? 0;
    return this.#granted.includes(last) ? last : (this.#granted[0] ?? 0);
  }

  /** Whether an instance that was asked in this round may still grant the claim. */
  get mayGrantLate(): boolean {
    return this.#round !== undefined || this.#granted.length < this.#terms.asked.length;
  }

  /** Sends the releases of the claim. */
  get pendingReleases(): PendingReleases {
    this.#pendingReleases ??= new PendingReleases(
      this.#context,
      this.claim,
      this.#terms.ttlMs,
      this.#terms.undo,
    );
    return this.#pendingReleases;
  }

  /** Whether every instance that was asked has answered `held`, once. No release of the claim has been sent then. */
  get isCleanRefusal(): boolean {
    if (this.#pendingReleases !== undefined) return false;
    return this.round.states.every((state) => state.kind === 'spare' || isHeld(state));
  }

  /** Whether any instance has answered anything but a grant. */
  get hasRefusal(): boolean {
    return this.#round?.states.some(({ kind }) => kind === 'against') ?? false;
  }

  /** What each instance has answered so far. */
  get verdicts(): readonly Verdict[] {
    return this.#context.batchers.map(({ instance }, index) =>
      verdictOf(instance, verdictIn(this.round, index)),
    );
  }

  /** Asks the instances; resolves when the round is won or lost, which no instance can prevent. */
  run(): Promise<void> {
    return new Promise((resolve) => this.start(resolve));
  }

  /** The same, with a callback. If the round is lost, it comes before the releases are sent. */
  start(onDecided: () => void): void {
    const { cancellation, asked, request } = this.#terms;
    const { batchers, quorum } = this.#context;
    this.#onDecided = onDecided;
    for (let i = 0; i < asked.length; i++) batchers[asked[i] as number]?.send(request, this.#hear);
    this.#forgetSignal = cancellation?.onCancel(() => this.#cancel());
    this.#awaitAnswers(this.lease.since.monotonicMs, asked.length < quorum.instances);
  }

  /** Decides the round with answers that have come without a request: grants that a release has handed over. */
  replay(answers: readonly (readonly [instance: number, vote: Vote])[]): void {
    for (const [instance, vote] of answers)
      if (vote.kind === 'granted') this.#hear(vote.token, instance);
      else this.#take('vote', instance, vote);
  }

  /** The locks are being closed. Extensions go on, because callbacks that are still running keep their locks. */
  cancel(): void {
    if (this.#terms.givesBack) this.#cancel();
  }

  #cancel(): void {
    this.#dispatch({ kind: 'cancel' });
    this.#releaseUndecided();
  }

  /** Instances that have not answered by now are not among the first to be asked next time. */
  onDue(): void {
    const { states, phase } = this.round;
    states.forEach(({ kind }, index) => {
      if (kind === 'asked') this.#context.batchers[index]?.suspect();
    });
    if (phase === 'lost') this.#releaseUndecided();
    else if (states.some(({ kind }) => kind === 'spare')) this.#dispatch({ kind: 'ask-spares' });
    else if (this.#isWorthWaiting()) this.#keepWaiting();
    else this.#dispatch({ kind: 'time-out', afterMs: Math.round(this.#elapsedMs()), elapsedMs: 0 });
  }

  /** False if a client knows why its instance is silent, or if this round and a rival keep each other from a quorum. */
  #isWorthWaiting(): boolean {
    const { batchers, quorum, sharedTimer } = this.#context;
    const { states } = this.round;
    if (this.#leftMs() < TIMER_GRAIN_MS || sharedTimer.isClosing) return false;
    if (states.some(isHeld) && states.some(({ kind }) => kind === 'granted')) return false;
    const mayCount = states.filter(({ kind }, index) =>
      isSilent(kind) ? batchers[index]?.instance.connectionError?.() === undefined : kind !== 'against',
    );
    return mayCount.length >= quorum.votes;
  }

  #keepWaiting(): void {
    const { settings, sharedTimer } = this.#context;
    this.dueAtMs = settings.world.monotonicMs() + Math.min(this.#timeoutMs(), this.#leftMs());
    sharedTimer.add(this);
    if (++this.#timeouts < this.#repeatAtTimeout) return;
    this.#repeatAtTimeout *= 2;
    this.pendingReleases.expectsCopies = true;
    // The request or its answer may have been lost. The scripts give a second copy the same answer.
    this.round.states.forEach(({ kind }, instance) => {
      if (kind === 'raising') this.#raise(instance, this.round.token);
      else if (kind === 'asked') this.#context.batchers[instance]?.send(this.#terms.request, this.#hear);
    });
  }

  #leftMs(): number {
    return Math.min(this.#terms.patienceMs, this.#budgetMs) - this.#elapsedMs();
  }

  /** Reports the decided round of an acquisition. @param attempt counts from 1 */
  report(resources: readonly string[], attempt: number): void {
    this.#context.reporter.report('round', () => ({
      kind: 'round',
      resources,
      value: this.claim.value,
      attempt,
      outcome: this.isWon ? 'won' : this.round.isLate ? 'too-late' : 'refused',
      token: this.isWon ? this.token : 0,
      tookMs: this.tookMs,
      verdicts: this.verdicts,
    }));
  }

  /** The lock that this round has won is over: grants that still arrive are released. */
  over(): void {
    this.#missing = 0;
    this.#isOver = true;
    if (this.#round !== undefined) this.#dispatch({ kind: 'over' });
  }

  /**
   * Counts a grant with the same token as the others. The reducer gets any other answer, and a grant that comes too
   * late to win the round or to be used.
   */
  #weigh(answer: unknown, instance: number): void {
    const { votes } = this.#context.quorum;
    const { givesBack } = this.#terms;
    const vote = givesBack ? readVote(answer) : readExtension(answer);
    const granted = this.#granted.length;
    const isLast = granted === votes - 1;
    const isCounted =
      this.#round === undefined &&
      !this.#isOver &&
      vote.kind === 'granted' &&
      (granted === 0 || vote.token === this.#token);
    if (!isCounted || (isLast && !this.#isInTime())) {
      this.#take('vote', instance, vote);
      return;
    }
    this.#token = vote.token;
    this.#granted.push(instance);
    this.#missing = givesBack ? votes - this.#granted.length : 0;
    if (!isLast) return;
    this.#learn(vote.token);
    this.#decide();
  }

  #isInTime(): boolean {
    this.tookMs = this.#elapsedMs();
    return this.tookMs < this.#budgetMs;
  }

  #decide(): void {
    this.#context.sharedTimer.delete(this);
    this.#forgetSignal?.();
    this.#onDecided?.();
  }

  /** Gives the reducer the votes that were only counted. */
  #replay(): Round {
    const { safeguards, quorum } = this.#context;
    const { givesBack, asked } = this.#terms;
    const rule: RoundRule = {
      instances: quorum.instances,
      votes: quorum.votes,
      budgetMs: this.#budgetMs,
      givesBack: !givesBack ? 'nothing' : safeguards.releaseOnAll ? 'all' : 'granted',
    };
    const vote: Vote = { kind: 'granted', token: this.#token };
    if (this.#granted.length > 0) this.#learn(this.#token);
    const spares = [...this.#context.batchers.keys()].filter((instance) => !asked.includes(instance));
    let round = openRound(rule, spares);
    for (const instance of this.#granted)
      [round] = stepRound(round, { kind: 'vote', instance, vote, elapsedMs: 0 });
    return this.#isOver ? stepRound(round, { kind: 'over' })[0] : round;
  }

  #learn(token: number): void {
    const { resources } = this.claim;
    for (let i = 0; i < resources.length; i++)
      this.#context.hints.learn((resources[i] as ResourceKeys).resource, token);
  }

  #take(kind: 'vote' | 'raise-vote', instance: number, vote: Vote): void {
    if (vote.kind === 'granted' || vote.kind === 'held') this.#learn(vote.token);
    else if (cannotVote(vote)) this.#context.batchers[instance]?.suspect();
    this.#dispatch({ kind, instance, vote, elapsedMs: this.#elapsedMs() });
    if (this.#undecided?.delete(instance) !== true) return;
    if (this.#undecided.size === 0) this.#context.sharedTimer.delete(this);
    if (vote.kind !== 'held' && vote.kind !== 'granted') this.pendingReleases.releaseUnused(instance);
  }

  #dispatch(event: RoundEvent): void {
    const { phase } = this.round;
    const [round, effects] = stepRound(this.round, event);
    this.#round = round;
    for (const effect of effects) this.#perform(effect, phase !== 'lost');
    if (phase !== 'voting' || round.phase !== 'raising') return;
    const hasSpares = round.states.some(({ kind }) => kind === 'spare');
    this.#awaitAnswers(this.#context.settings.world.monotonicMs(), hasSpares);
  }

  #perform(effect: RoundEffect, wasOpen: boolean): void {
    const { batchers } = this.#context;
    switch (effect.kind) {
      case 'decide':
        this.tookMs = this.#elapsedMs();
        this.#decide();
        return;
      case 'ask':
        batchers[effect.instance]?.send(this.#terms.request, this.#hear);
        this.#awaitAnswers(this.#context.settings.world.monotonicMs(), false);
        return;
      case 'release':
        if (wasOpen) this.#giveBack(effect.instance);
        else this.pendingReleases.releaseLate(effect.instance);
        return;
      case 'raise':
        this.#raise(effect.instance, effect.token);
    }
  }

  #raise(instance: number, token: number): void {
    this.#context.batchers[instance]?.send(raiseRequest(this.claim, token), (answer) =>
      this.#take('raise-vote', instance, readVote(answer)),
    );
  }

  /** Releases the claim of a lost round, except where it was refused: a refusal writes nothing. */
  #giveBack(instance: number): void {
    const { states } = this.round;
    const state = states[instance];
    const wasSentOnce = this.#timeouts < FIRST_REPEAT_AFTER_TIMEOUTS;
    if (wasSentOnce && state !== undefined && isHeld(state)) return;
    if (!wasSentOnce || state?.kind !== 'asked' || !states.some(isHeld)) {
      this.pendingReleases.releaseUnused(instance);
      return;
    }
    this.#undecided ??= new Set();
    this.#undecided.add(instance);
    this.#context.sharedTimer.add(this);
  }

  #releaseUndecided(): void {
    if (this.#undecided === undefined) return;
    this.#context.sharedTimer.delete(this);
    for (const instance of this.#undecided) this.pendingReleases.releaseUnused(instance);
    this.#undecided = undefined;
  }

  /**
   * There is one time-out for all instances that were asked. If there are spares, it only begins when they are asked,
   * too. The second round trip gets the same time again.
   */
  #awaitAnswers(sinceMs: number, hasSpares: boolean): void {
    const { settings, sharedTimer } = this.#context;
    const timeoutMs = this.#timeoutMs();
    this.dueAtMs = sinceMs + (hasSpares ? Math.min(settings.spareAfterMs, timeoutMs) : timeoutMs);
    sharedTimer.add(this);
  }

  #timeoutMs(): number {
    return instanceTimeoutOf(this.#context.settings, this.#terms.ttlMs);
  }

  #elapsedMs(): number {
    return elapsedMs(this.lease.since, momentOf(this.#context.settings.world));
  }
}

function isHeld(state: InstanceState): boolean {
  return state.kind === 'against' && state.vote.kind === 'held';
}

function isSilent(kind: InstanceState['kind']): boolean {
  return kind === 'asked' || kind === 'raising';
}

/** The answer of an instance; if it is none, with what is wrong with the connection. */
export function verdictOf(instance: Instance, vote: Vote | { readonly kind: 'unanswered' }): Verdict {
  const isMissing = vote.kind === 'timed-out' || vote.kind === 'down' || vote.kind === 'unanswered';
  const connectionError = isMissing ? instance.connectionError?.() : undefined;
  const verdict: Verdict = { instance: instance.name, ...vote };
  return connectionError === undefined ? verdict : { ...verdict, connectionError };
}

function verdictIn(round: Round, index: number): Vote | { readonly kind: 'unanswered' } {
  const state = round.states[index];
  if (state === undefined || state.kind === 'asked' || state.kind === 'spare') return { kind: 'unanswered' };
  if (state.kind === 'against') return state.vote;
  return { kind: 'granted', token: state.kind === 'granted' ? state.token : round.token };
}
