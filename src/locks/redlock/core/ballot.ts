/**
 * Counts the votes of one round against the clock. A won Ballot is the only source of a lease: deadline.ts accepts
 * nothing else. It takes a quorum of grants, which is at least a majority. Any two quorums share a server, and that server
 * stores one value for a name, so two clients can't both win.
 *
 * The reducer in round.ts defines the result. In most rounds a quorum grants the same fencing token, which `EqualGrants` counts
 * faster: with 64 locks at once, using only the reducer took 5 to 9% more CPU time. A ballot has one of the two at a time.
 */

import type { World } from '../../../base/world.ts';
import type { Claim, LeaseRequest } from '../message/request.ts';
import type { HandOver } from '../script/wait.ts';
import { isQuorum, type Quorum } from './quorum.ts';
import {
  askedInstances,
  createRound,
  DECIDE_EFFECTS,
  isHeldByOther,
  NO_EFFECTS,
  type Round,
  type RoundEffect,
  type RoundEvent,
  stepRound,
} from './round.ts';
import {
  driftMs,
  earliestGrantTime,
  elapsedMs,
  type Lease,
  MIN_VALIDITY_MS,
  readClocks,
} from './validity.ts';
import type { Vote } from './vote.ts';

/** The safety measures of a round. Tests turn them off one by one to show that each is needed. */
export interface RoundSafeguards {
  /** Whether a round fails if its replies arrive too late for the TTL. */
  readonly validity: boolean;
  /** Whether the allowance for clock drift is subtracted from the TTL. */
  readonly drift: boolean;
  /** Whether a failed round is released on every instance that was asked, rather than only where it was granted. */
  readonly releaseOnAll: boolean;
  /** The longest TTL for which a lock survives a server's data loss even if its holder never reclaims it. */
  readonly protectedTtlMs: number;
}

/** The rules that all rounds of a quorum share. */
export interface BallotRules {
  readonly settings: { readonly world: World; readonly clockRateBound: number };
  readonly quorum: Quorum;
  readonly safeguards: RoundSafeguards;
}

export interface BallotParams {
  readonly request: LeaseRequest;
  readonly minValidityMs: number;
  /** The instances to ask first. The others are asked later, if they are still needed. */
  readonly instancesToAsk: readonly number[];
}

export function driftAllowanceMs({ safeguards, settings }: BallotRules, ttlMs: number): number {
  return safeguards.drift ? driftMs(ttlMs, settings.clockRateBound) : 0;
}

/** The state of a round in which nothing has arrived but grants of one token. It equals the reducer's after the same votes. */
class EqualGrants {
  phase: Round['phase'] = 'voting';
  /** 0 until the round is won. */
  token = 0;
  readonly instances: number[] = [];
  #grantedToken = 0;

  accepts(instance: number, token: number): boolean {
    if (this.instances.length === 0) return true;
    return this.phase !== 'released' && token === this.#grantedToken && !this.instances.includes(instance);
  }

  add(instance: number, token: number, wins: boolean): void {
    this.#grantedToken = token;
    this.instances.push(instance);
    if (!wins) return;
    this.phase = 'won';
    this.token = token;
  }

  replayInto(initial: Round): Round {
    const vote: Vote = { kind: 'granted', token: this.#grantedToken };
    let round = initial;
    for (const instance of this.instances)
      [round] = stepRound(round, { kind: 'vote', instance, vote, elapsedMs: 0 });
    return this.phase === 'released' ? stepRound(round, { kind: 'release' })[0] : round;
  }
}

export class Ballot {
  /** The round must be won within this time. */
  readonly budgetMs: number;
  /** How long it took to decide the round. */
  tookMs = 0;
  readonly #rules: BallotRules;
  readonly #params: BallotParams;
  #lease: Lease;
  #tally: EqualGrants | Round = new EqualGrants();

  /** Starts the lease, so create the ballot before the first request is sent. */
  constructor(rules: BallotRules, params: BallotParams) {
    const { request, minValidityMs } = params;
    const { ttlMs, isAcquisition } = request;
    const { validity, protectedTtlMs } = rules.safeguards;
    this.#rules = rules;
    this.#params = params;
    this.#lease = { since: readClocks(rules.settings.world), ttlMs, driftMs: driftAllowanceMs(rules, ttlMs) };
    const validMs = ttlMs - this.#lease.driftMs - Math.max(minValidityMs, MIN_VALIDITY_MS);
    // An instance may restart right after its grant. A lock that outlasts the grace period must be reclaimed there before
    // that period ends, so the round may take at most half of it.
    const budgetMs =
      isAcquisition && ttlMs > protectedTtlMs ? Math.min(validMs, protectedTtlMs / 2) : validMs;
    this.budgetMs = validity ? budgetMs : Number.POSITIVE_INFINITY;
  }

  get claim(): Claim {
    return this.#params.request.claim;
  }

  get lease(): Lease {
    return this.#lease;
  }

  get elapsedMs(): number {
    return elapsedMs(this.#lease.since, readClocks(this.#rules.settings.world));
  }

  get phase(): Round['phase'] {
    return this.#tally.phase;
  }

  /** The fencing token, or 0 until a quorum of instances has granted the lock. */
  get token(): number {
    return this.#tally.token;
  }

  /** The reducer's state if it has taken over. Otherwise nothing but equal grants has arrived. */
  get roundIfStarted(): Round | undefined {
    return this.#tally instanceof EqualGrants ? undefined : this.#tally;
  }

  /** Whether every instance that was asked has granted the lock, and no request is left in flight. */
  get isUnanimous(): boolean {
    return (
      this.#tally instanceof EqualGrants &&
      this.#tally.instances.length === this.#params.instancesToAsk.length
    );
  }

  /** The reducer's state after the votes so far. */
  get round(): Round {
    return this.#tally instanceof EqualGrants ? this.#tally.replayInto(this.#createRound()) : this.#tally;
  }

  /** Lets the reducer count all further votes. */
  startReducer(): void {
    this.#tally = this.round;
  }

  countVote(instance: number, vote: Vote): readonly RoundEffect[] {
    const tally = this.#tally;
    if (tally instanceof EqualGrants && vote.kind === 'granted' && tally.accepts(instance, vote.token)) {
      const wins = tally.phase === 'voting' && isQuorum(this.#rules.quorum, tally.instances.length + 1);
      if (wins) this.tookMs = this.elapsedMs;
      if (!wins || this.tookMs < this.budgetMs) {
        tally.add(instance, vote.token, wins);
        return wins ? DECIDE_EFFECTS : NO_EFFECTS;
      }
    }
    return this.step({ kind: 'vote', instance, vote, elapsedMs: this.elapsedMs });
  }

  /** Counts an instance's answer to a request to raise its fencing counter. */
  countTokenRaiseVote(instance: number, vote: Vote): readonly RoundEffect[] {
    return this.step({ kind: 'raise-vote', instance, vote, elapsedMs: this.elapsedMs });
  }

  /** Applies an event. Only votes can win a round, and those come through `countVote` and `countTokenRaiseVote`. */
  step(event: RoundEvent): readonly RoundEffect[] {
    const [round, effects] = stepRound(this.round, event);
    this.#tally = round;
    if (effects[0]?.kind === 'decide') this.tookMs = this.elapsedMs;
    return effects;
  }

  /** Records that the lock of a won round has been released, so that grants that arrive from now on are released too. */
  onLockReleased(): void {
    if (this.#tally instanceof EqualGrants && this.#tally.phase === 'won') this.#tally.phase = 'released';
    else this.step({ kind: 'release' });
  }

  /**
   * Counts grants that were handed over to this round's request while it waited in the queue. Returns a won ballot if a
   * quorum of them names its value and the permit, and has the same token. Every instance must have refused the request,
   * because otherwise a release of its value could be in flight.
   * @param permit the permit that was handed over, for a semaphore
   */
  acceptHandOver(
    grants: ReadonlyMap<number, HandOver>,
    permit?: Pick<Claim, 'resources' | 'slot'>,
  ): Ballot | undefined {
    const { round } = this;
    const { instanceStates } = round;
    const own = [...grants].filter(
      ([, { value, token, slot }]) => value === this.claim.value && slot === permit?.slot && token > 0,
    );
    const same = own.filter(([, { token }]) => token === own[0]?.[1].token);
    if (!instanceStates.every((state) => state.kind === 'spare' || isHeldByOther(state))) return undefined;
    const request = { ...this.#params.request, claim: { ...this.claim, ...permit } };
    const ballot = new Ballot(this.#rules, {
      ...this.#params,
      request,
      instancesToAsk: askedInstances(round),
    });
    const { lease } = ballot;
    const waitedMs = Math.min(...same.map(([, grant]) => grant.waitedMs));
    const since = earliestGrantTime(
      this.#lease.since,
      waitedMs,
      lease.since,
      this.#rules.settings.clockRateBound,
    );
    ballot.#lease = { ...lease, since };
    for (const [instance, { token }] of same) ballot.countVote(instance, { kind: 'granted', token });
    if (ballot.phase !== 'won') return undefined;
    for (const [instance, state] of instanceStates.entries())
      if (state.kind === 'against' && !same.some(([granter]) => granter === instance))
        ballot.countVote(instance, state.vote);
    return ballot;
  }

  #createRound(): Round {
    const { safeguards, quorum } = this.#rules;
    const { instances, votes } = quorum;
    const releases = safeguards.releaseOnAll ? 'all' : 'granted';
    const releaseOnLoss = this.#params.request.isAcquisition ? releases : 'nothing';
    return createRound({ instances, votes, budgetMs: this.budgetMs, releaseOnLoss }, this.#spareInstances());
  }

  #spareInstances(): readonly number[] {
    const spares: number[] = [];
    for (let instance = 0; instance < this.#rules.quorum.instances; instance++)
      if (!this.#params.instancesToAsk.includes(instance)) spares.push(instance);
    return spares;
  }
}
