/**
 * One round of voting on a lock, as a pure reducer: (round, event) → (round, effects). It uses no clock, instance or
 * promise: events carry the elapsed time, and effects say what to send. So any sequence of votes, lost messages,
 * duplicates and late replies is just a list of events, which the tests enumerate.
 *
 * A quorum of instances is asked first. The others, the *spares*, are asked a little later, or as soon as the first
 * ones can't decide the round. So three of five instances decide most rounds, and a lock that is held only briefly
 * never reaches the spares.
 *
 * Invariant: a won round has a quorum of *confirmed* instances. Each of them stores our lock value, and its fencing
 * counter was at least our fencing token while it stored that value. Our token is the largest among the counted grants.
 * A later holder's quorum shares at least one instance with ours. That holder gets a larger token there, and uses the
 * largest token that it gets. So later holders have larger tokens, regardless of any clock. (An instance that grants a
 * larger token after ours has been chosen is `surplus`: it stores our lock value, but is never counted.)
 */
import { isQuorum } from './quorum.ts';
import type { Vote } from './vote.ts';

/** The state of one instance within the round. */
export type InstanceState =
  /** The instance hasn't been asked yet. */
  | { readonly kind: 'spare' }
  | { readonly kind: 'asked' }
  /** The instance has granted the lock, and the round hasn't chosen its fencing token yet. */
  | { readonly kind: 'granted'; readonly token: number }
  /** The instance has been asked to raise its fencing counter to the round's token. */
  | { readonly kind: 'raising' }
  | { readonly kind: 'confirmed' }
  /**
   * The instance granted the lock after the round had chosen its fencing token, and with a larger token, so its grant
   * isn't counted.
   */
  | { readonly kind: 'surplus' }
  /**
   * The instance refused, failed or timed out. After a timeout, its vote may still arrive. The exception is when
   * `hasAnswered` is set: then it has already voted, and only the request to raise its counter timed out.
   */
  | { readonly kind: 'against'; readonly vote: Vote; readonly hasAnswered?: true };

/** The rules by which a round is decided. */
export interface RoundRule {
  readonly instances: number;
  /** The number of confirmed instances needed to win the round. */
  readonly votes: number;
  /** The round must be won within this time: the TTL minus the drift allowance and the minimum validity. */
  readonly budgetMs: number;
  /**
   * The instances at which the lock is released if the round is lost: all of them, those that granted it, or none (when
   * the round extends a lock).
   */
  readonly releaseOnLoss: 'all' | 'granted' | 'nothing';
}

export interface Round {
  readonly rule: RoundRule;
  readonly phase: 'voting' | 'raising' | 'won' | 'lost' | 'released';
  /** The fencing token. It is 0 until a quorum of instances has granted the lock. */
  readonly token: number;
  readonly instanceStates: readonly InstanceState[];
  /** Whether the round was lost because it exceeded `budgetMs`. */
  readonly hasExceededBudget: boolean;
}

export type RoundEvent =
  /**
   * An instance's answer to the initial request (`vote`), or to a request to raise its fencing counter (`raise-vote`).
   */
  | {
      readonly kind: 'vote' | 'raise-vote';
      readonly instance: number;
      readonly vote: Vote;
      readonly elapsedMs: number;
    }
  /** The request timeout has passed. Instances that were asked and haven't answered yet are treated as failed. */
  | { readonly kind: 'time-out'; readonly afterMs: number; readonly elapsedMs: number }
  /** The time has come to also ask the spares, the instances that weren't asked at first. */
  | { readonly kind: 'ask-spares' }
  /** The caller no longer wants the lock. */
  | { readonly kind: 'cancel' }
  /** The holder is releasing the lock that this round won. */
  | { readonly kind: 'release' };

export type RoundEffect =
  | { readonly kind: 'ask'; readonly instance: number }
  | { readonly kind: 'raise'; readonly instance: number; readonly token: number }
  | { readonly kind: 'release'; readonly instance: number }
  /** Reports that the round has been won or lost. This effect occurs once per round. */
  | { readonly kind: 'decide' };

export type RoundTransition = readonly [Round, readonly RoundEffect[]];

export const NO_EFFECTS: readonly RoundEffect[] = [];
const SPARE_STATE: InstanceState = { kind: 'spare' };
export const DECIDE_EFFECTS: readonly RoundEffect[] = [{ kind: 'decide' }];
const ASKED_STATE: InstanceState = { kind: 'asked' };
const RAISING_TOKEN_STATE: InstanceState = { kind: 'raising' };
const CONFIRMED_STATE: InstanceState = { kind: 'confirmed' };
const SURPLUS_GRANT_STATE: InstanceState = { kind: 'surplus' };

/** Returns the initial state, in which all instances except the spares have just been asked. */
export function createRound(rule: RoundRule, spares: readonly number[] = []): Round {
  const instanceStates = new Array<InstanceState>(rule.instances).fill(ASKED_STATE);
  for (const spare of spares) instanceStates[spare] = SPARE_STATE;
  return { rule, phase: 'voting', token: 0, instanceStates, hasExceededBudget: false };
}

/** Applies one event. */
export function stepRound(round: Round, event: RoundEvent): RoundTransition {
  switch (event.kind) {
    case 'vote':
      return applyVote(round, event.instance, event.vote, event.elapsedMs);
    case 'raise-vote':
      return applyTokenRaiseVote(round, event.instance, event.vote, event.elapsedMs);
    case 'time-out':
      return applyTimeout(round, event.afterMs, event.elapsedMs);
    case 'ask-spares':
      return isUndecided(round) ? askSpares(round) : [round, NO_EFFECTS];
    case 'cancel':
      return isUndecided(round) ? loseRound(round, false) : [round, NO_EFFECTS];
    case 'release':
      return [round.phase === 'won' ? withPhase(round, 'released') : round, NO_EFFECTS];
  }
}

/** Whether nobody wants the round's grants any more, so that late ones must be released. */
export function isOver(phase: Round['phase']): boolean {
  return phase === 'lost' || phase === 'released';
}

/**
 * Returns the instances that are presumed not to hold the lock with this round's fencing token: those that refused,
 * failed, timed out or were never asked.
 */
export function instancesWithoutLock(round: Round): readonly number[] {
  return indexesOf(round.instanceStates, ({ kind }) => kind === 'against' || kind === 'spare');
}

/** Instances that were asked: only these can hold the lock. */
export function askedInstances(round: Round): readonly number[] {
  return indexesOf(round.instanceStates, ({ kind }) => kind !== 'spare');
}

export function hasSpares(round: Round): boolean {
  return countInstancesInState(round, 'spare') > 0;
}

/** Whether the instance refused because someone else holds the lock, in which case it wrote nothing. */
export function isHeldByOther(state: InstanceState): boolean {
  return state.kind === 'against' && state.vote.kind === 'held';
}

function applyVote(round: Round, instance: number, vote: Vote, elapsedMs: number): RoundTransition {
  const state = round.instanceStates[instance]!;
  // If a request was sent twice, the second reply may be a grant that needs releasing.
  if (!isAwaitingVote(state))
    return [
      round,
      isOver(round.phase) && vote.kind === 'granted' ? releaseLateGrant(round, instance) : NO_EFFECTS,
    ];
  if (vote.kind !== 'granted')
    return decideIfPossible(withState(round, instance, { kind: 'against', vote }), elapsedMs);
  switch (round.phase) {
    case 'voting':
      return decideIfPossible(withState(round, instance, vote), elapsedMs);
    case 'raising':
    case 'won':
      return applyGrantAfterTokenChosen(round, instance, vote.token, elapsedMs);
    case 'lost':
    case 'released':
      return [withState(round, instance, { kind: 'against', vote }), releaseLateGrant(round, instance)];
  }
}

/** Handles a grant that arrives after the round has chosen its fencing token. */
function applyGrantAfterTokenChosen(
  round: Round,
  instance: number,
  token: number,
  elapsedMs: number,
): RoundTransition {
  if (token === round.token) return decideIfPossible(withState(round, instance, CONFIRMED_STATE), elapsedMs);
  if (token > round.token)
    return decideIfPossible(withState(round, instance, SURPLUS_GRANT_STATE), elapsedMs);
  const [next, effects] = decideIfPossible(withState(round, instance, RAISING_TOKEN_STATE), elapsedMs);
  if (next.phase === 'lost') return [next, effects];
  return [next, [...effects, { kind: 'raise', instance, token: round.token }]];
}

function applyTokenRaiseVote(round: Round, instance: number, vote: Vote, elapsedMs: number): RoundTransition {
  if (round.instanceStates[instance]?.kind !== 'raising') return [round, NO_EFFECTS];
  const state: InstanceState = vote.kind === 'granted' ? CONFIRMED_STATE : { kind: 'against', vote };
  return decideIfPossible(withState(round, instance, state), elapsedMs);
}

function applyTimeout(round: Round, afterMs: number, elapsedMs: number): RoundTransition {
  const late = { kind: 'against', vote: { kind: 'timed-out', afterMs } } as const;
  const states = round.instanceStates.map((state): InstanceState => {
    if (state.kind === 'asked') return late;
    return state.kind === 'raising' ? { kind: 'against', vote: late.vote, hasAnswered: true } : state;
  });
  return decideIfPossible(withStates(round, states), elapsedMs);
}

/** Decides the round if the votes so far allow it. A round that has used up its time budget is always lost. */
function decideIfPossible(round: Round, elapsedMs: number): RoundTransition {
  if (!isUndecided(round)) return [round, NO_EFFECTS];
  if (elapsedMs >= round.rule.budgetMs) return loseRound(round, true);
  return round.phase === 'voting' ? decideVotingPhase(round) : decideTokenRaisePhase(round);
}

function decideVotingPhase(round: Round): RoundTransition {
  const { rule } = round;
  let [granted, asked, spare, token] = [0, 0, 0, 0];
  for (const state of round.instanceStates) {
    if (state.kind === 'granted') {
      granted++;
      if (state.token > token) token = state.token;
    } else if (state.kind === 'asked') asked++;
    else if (state.kind === 'spare') spare++;
  }
  if (!isQuorum(rule, granted + asked + spare)) return loseRound(round, false);
  // Ask the spares only after all others have replied, because if a quorum refuses, the spares can't help.
  if (!isQuorum(rule, granted)) return asked === 0 ? askSpares(round) : [round, NO_EFFECTS];
  return chooseToken(round, token);
}

/**
 * Sets the round's final fencing token once a quorum has granted the lock. Instances that granted a smaller token are
 * asked to raise their counters to this one.
 */
function chooseToken(round: Round, token: number): RoundTransition {
  const instanceStates = round.instanceStates.slice();
  const raises: RoundEffect[] = [];
  for (let instance = 0; instance < instanceStates.length; instance++) {
    const state = instanceStates[instance]!;
    if (state.kind !== 'granted') continue;
    instanceStates[instance] = state.token === token ? CONFIRMED_STATE : RAISING_TOKEN_STATE;
    if (state.token < token) raises.push({ kind: 'raise', instance, token });
  }
  const { rule, hasExceededBudget } = round;
  const [next, effects] = decideTokenRaisePhase({
    rule,
    phase: 'raising',
    token,
    instanceStates,
    hasExceededBudget,
  });
  return [next, raises.length === 0 ? effects : [...effects, ...raises]];
}

function decideTokenRaisePhase(round: Round): RoundTransition {
  const { rule } = round;
  const confirmed = countInstancesInState(round, 'confirmed');
  if (isQuorum(rule, confirmed)) return [withPhase(round, 'won'), DECIDE_EFFECTS];
  const open = confirmed + countInstancesInState(round, 'raising') + countInstancesInState(round, 'asked');
  if (isQuorum(rule, open)) return [round, NO_EFFECTS];
  return isQuorum(rule, open + countInstancesInState(round, 'spare'))
    ? askSpares(round)
    : loseRound(round, false);
}

function askSpares(round: Round): RoundTransition {
  const spares = indexesOf(round.instanceStates, ({ kind }) => kind === 'spare');
  if (spares.length === 0) return [round, NO_EFFECTS];
  const states = round.instanceStates.map((state) => (state.kind === 'spare' ? ASKED_STATE : state));
  return [withStates(round, states), spares.map((instance): RoundEffect => ({ kind: 'ask', instance }))];
}

function loseRound(round: Round, hasExceededBudget: boolean): RoundTransition {
  const { rule, token, instanceStates } = round;
  const { releaseOnLoss } = rule;
  const toRelease = indexesOf(
    round.instanceStates,
    (state) =>
      (releaseOnLoss === 'all' && state.kind !== 'spare') ||
      (releaseOnLoss === 'granted' && hasGranted(state)),
  );
  const releases = toRelease.map((instance): RoundEffect => ({ kind: 'release', instance }));
  return [
    { rule, phase: 'lost', token, instanceStates, hasExceededBudget },
    [{ kind: 'decide' }, ...releases],
  ];
}

/**
 * Releases a grant that arrives after the round has failed. A release was already sent at that point, but it may never
 * have reached the instance.
 */
function releaseLateGrant(round: Round, instance: number): readonly RoundEffect[] {
  return round.rule.releaseOnLoss === 'all' ? [{ kind: 'release', instance }] : NO_EFFECTS;
}

/** Whether a vote from an instance in this state could still change the round. */
function isAwaitingVote(state: InstanceState): boolean {
  if (state.kind === 'against') return state.vote.kind === 'timed-out' && state.hasAnswered !== true;
  return state.kind === 'asked';
}

export function isUndecided(round: Round): boolean {
  return round.phase === 'voting' || round.phase === 'raising';
}

export function hasGranted(state: InstanceState): boolean {
  return state.kind !== 'spare' && state.kind !== 'asked' && state.kind !== 'against';
}

function countInstancesInState(round: Round, kind: InstanceState['kind']): number {
  let found = 0;
  for (const state of round.instanceStates) if (state.kind === kind) found++;
  return found;
}

function indexesOf(
  states: readonly InstanceState[],
  holds: (state: InstanceState) => boolean,
): readonly number[] {
  const indexes: number[] = [];
  for (let i = 0; i < states.length; i++) if (holds(states[i]!)) indexes.push(i);
  return indexes;
}

function withState(round: Round, instance: number, state: InstanceState): Round {
  const states = round.instanceStates.slice();
  states[instance] = state;
  return withStates(round, states);
}

/**
 * Copies the round property by property, as `withPhase` does, because a spread that overwrites properties is twenty times
 * slower in V8.
 */
function withStates(
  { rule, phase, token, hasExceededBudget }: Round,
  instanceStates: readonly InstanceState[],
): Round {
  return { rule, phase, token, instanceStates, hasExceededBudget };
}

function withPhase({ rule, token, instanceStates, hasExceededBudget }: Round, phase: Round['phase']): Round {
  return { rule, phase, token, instanceStates, hasExceededBudget };
}
