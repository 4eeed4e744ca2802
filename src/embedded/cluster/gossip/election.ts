/** Runs the election in which a replica becomes master, after its master has failed or after CLUSTER FAILOVER. */
import type { ClusterState } from '../state/cluster-state.ts';
import type { ClusterStep } from '../state/cluster-step.ts';
import type { Member } from '../state/member.ts';

/**
 * Before an election, a replica waits this long plus a random delay of up to the same length, so that the other nodes
 * learn of its master's failure. The delay is capped at half the node timeout. redis-server has no such cap, but
 * in-process messages arrive instantly.
 */
const MAX_ELECTION_BASE_DELAY_MS = 500;
/** The additional delay for each replica that has newer data. */
const MAX_RANK_DELAY_MS = 1000;
const MIN_ELECTION_TIMEOUT_MS = 400;
/** A failed election is retried after this many election timeouts. */
const ELECTION_RETRY_TIMEOUT_FACTOR = 2;
/**
 * The default value of `repl-ping-replica-period`. A replica may only stand for election if its data is younger than a
 * maximum age, and this period is added to that maximum.
 */
const REPLICATION_PING_PERIOD_MS = 10_000;

/** Advances a replica's election. Called on every tick. */
export function runElection(step: ClusterStep): void {
  const { state, nowMs } = step;
  const { election, settings, manualFailover } = state;
  const isManual = manualFailover?.mayStartElection === true;
  if (!mayRunForElection(step, isManual)) return;
  const lastsMs = Math.max(settings.nodeTimeoutMs * 2, MIN_ELECTION_TIMEOUT_MS);
  const ageMs = nowMs - election.startsAtMs;
  if (election.startsAtMs === 0 || ageMs > lastsMs * ELECTION_RETRY_TIMEOUT_FACTOR) {
    scheduleElection(step, isManual);
    return;
  }
  if (!election.hasAsked && !isManual) postponeIfOutranked(step);
  if (nowMs < election.startsAtMs || ageMs > lastsMs) return;
  if (!election.hasAsked) askForVotes(step, isManual);
  else if (election.votes.size >= state.quorum) {
    state.myself.configEpoch = Math.max(state.myself.configEpoch, election.epoch);
    promoteToMaster(step);
  }
}

function mayRunForElection({ state, data }: ClusterStep, isManual: boolean): boolean {
  const { master, noFailover } = state.myself;
  if (master === undefined || master.slots.size === 0) return false;
  if (isManual) return true;
  if (master.health !== 'failed' || noFailover) return false;
  const { nodeTimeoutMs, replicaValidityFactor } = state.settings;
  const ageMs = Math.max(0, data.dataAgeMs - nodeTimeoutMs);
  return (
    replicaValidityFactor === 0 || ageMs <= REPLICATION_PING_PERIOD_MS + nodeTimeoutMs * replicaValidityFactor
  );
}

function scheduleElection(step: ClusterStep, isManual: boolean): void {
  const { state, nowMs } = step;
  const rank = isManual ? 0 : electionRankOf(state, step.data.replicationOffset);
  const minMs = Math.min(MAX_ELECTION_BASE_DELAY_MS, state.settings.nodeTimeoutMs / 2);
  const delayMs = isManual ? 0 : Math.floor(minMs * (1 + step.random())) + rank * rankDelayMs(state);
  state.election = { startsAtMs: nowMs + delayMs, hasAsked: false, epoch: 0, votes: new Set(), rank };
  step.needsBroadcast = true;
  if (isManual) askForVotes(step, isManual);
}

function rankDelayMs({ settings }: ClusterState): number {
  return Math.min(MAX_RANK_DELAY_MS, settings.nodeTimeoutMs);
}

/** Postpones the election if another replica turns out to have newer data. */
function postponeIfOutranked({ state, data }: ClusterStep): void {
  const { election } = state;
  const rank = electionRankOf(state, data.replicationOffset);
  if (rank <= election.rank) return;
  election.startsAtMs += (rank - election.rank) * rankDelayMs(state);
  election.rank = rank;
}

/** How many replicas of the same master have newer data. */
function electionRankOf(state: ClusterState, offset: number): number {
  const { myself } = state;
  const siblings = myself.master === undefined ? [] : state.replicasOf(myself.master);
  return siblings.filter((other) => other !== myself && !other.noFailover && other.replicationOffset > offset)
    .length;
}

function askForVotes(step: ClusterStep, isForced: boolean): void {
  const { state } = step;
  state.currentEpoch++;
  state.election.epoch = state.currentEpoch;
  state.election.hasAsked = true;
  step.broadcast({ type: 'auth-req', isForced });
}

/** Promotes this node to master, takes over its former master's slots, and announces that. */
export function promoteToMaster(step: ClusterStep): void {
  const { state } = step;
  const { myself } = state;
  const former = myself.master as Member;
  state.setMasterOf(myself, undefined);
  state.transferSlots(former, myself);
  state.manualFailover = undefined;
  state.election = { startsAtMs: 0, hasAsked: false, epoch: 0, votes: new Set(), rank: 0 };
  step.needsBroadcast = true;
}
