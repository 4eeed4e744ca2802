/** Voting: masters elect a replica to replace a failed master. Each master has one vote per epoch. */

import type { ClusterStep } from '../state/cluster-step.ts';
import { isMaster, type Member } from '../state/member.ts';
import type { Header, Message } from '../state/message.ts';
import { claimedSlots } from '../state/slot-set.ts';

/**
 * After voting for a replica, a master waits this many node timeouts before it votes again to replace the same failed
 * master.
 */
const VOTE_COOLDOWN_TIMEOUT_FACTOR = 2;

export function answerVoteRequest(
  step: ClusterStep,
  candidate: Member,
  { header, isForced }: Extract<Message, { type: 'auth-req' }>,
): void {
  const { state, nowMs } = step;
  const { master } = candidate;
  if (!isMaster(state.myself) || state.myself.slots.size === 0) return;
  if (header.currentEpoch < state.currentEpoch || state.lastVoteEpoch === state.currentEpoch) return;
  if (master === undefined || (master.health !== 'failed' && !isForced)) return;
  if (nowMs - master.votedAtMs < state.settings.nodeTimeoutMs * VOTE_COOLDOWN_TIMEOUT_FACTOR) return;
  if (hasStaleSlotClaim(step, header)) return;
  master.votedAtMs = nowMs;
  state.lastVoteEpoch = state.currentEpoch;
  step.send(candidate.address, { type: 'auth-ack' });
}

/** Whether any slot that the candidate claims has an owner with a newer config epoch than the candidate's master. */
function hasStaleSlotClaim({ state }: ClusterStep, header: Header): boolean {
  for (const slot of claimedSlots(header.slots))
    if ((state.slotOwners.ownerOf(slot)?.configEpoch ?? 0) > header.configEpoch) return true;
  return false;
}

export function countVote({ state }: ClusterStep, voter: Member, { currentEpoch }: Header): void {
  const { election } = state;
  if (!isMaster(voter) || voter.slots.size === 0 || currentEpoch < election.epoch) return;
  election.votes.add(voter.id);
}
