/**
 * Failure detection: a node is first suspected (PFAIL), is marked as failed (FAIL) when enough masters agree, and is
 * cleared when it returns.
 */

import type { ClusterStep } from '../state/cluster-step.ts';
import { isMaster, isSameAddress, type Member } from '../state/member.ts';
import type { Gossip } from '../state/message.ts';

/** A failure report stays valid for this many node timeouts. */
const FAIL_REPORT_VALIDITY_FACTOR = 2;
/**
 * A failed master that still owns slots stays marked as failed for this many node timeouts, even if it responds again.
 */
const FAIL_UNDO_TIMEOUT_FACTOR = 2;

/** Processes another node's gossip. `sender` is undefined for a node that is asking to join. */
export function processGossip(
  step: ClusterStep,
  sender: Member | undefined,
  gossip: readonly Gossip[],
): void {
  const { state, nowMs } = step;
  for (const entry of gossip) {
    const member = state.members.get(entry.id);
    if (member === undefined) {
      if (sender !== undefined) addGossipedNode(step, entry);
      continue;
    }
    if (sender === undefined || member === state.myself || member === sender) continue;
    if (isMaster(sender)) recordFailureReport(step, sender, { member, fails: entry.health !== 'ok' });
    const hasNewAddress = !entry.hasNoAddress && !isSameAddress(member.address, entry.address);
    if (hasNewAddress && member.health !== 'ok' && entry.health === 'ok') member.address = entry.address;
    const isTrusted =
      member.health === 'ok' && member.pingSentAtMs === 0 && member.failReportAtMsByNode.size === 0;
    if (isTrusted && entry.health === 'ok' && entry.pongReceivedAtMs <= nowMs)
      member.pongReceivedAtMs = Math.max(member.pongReceivedAtMs, entry.pongReceivedAtMs);
  }
}

/** Adds a node learned through gossip, unless CLUSTER FORGET has recently removed it. */
function addGossipedNode(step: ClusterStep, { id, address, hasNoAddress }: Gossip): void {
  const { state, nowMs } = step;
  const forgottenUntilMs = state.forgottenUntilMsByNode.get(id) ?? 0;
  if (hasNoAddress || forgottenUntilMs > nowMs) return;
  state.forgottenUntilMsByNode.delete(id);
  step.sendPing(step.newMember(id, address));
}

function recordFailureReport(
  step: ClusterStep,
  reporter: Member,
  { member, fails }: { readonly member: Member; readonly fails: boolean },
): void {
  if (!fails) {
    member.failReportAtMsByNode.delete(reporter.id);
    return;
  }
  member.failReportAtMsByNode.set(reporter.id, step.nowMs);
  markFailedIfQuorum(step, member);
}

/** Drops expired failure reports, and returns how many remain. */
export function countValidFailureReports({ state, nowMs }: ClusterStep, member: Member): number {
  const oldestMs = nowMs - state.settings.nodeTimeoutMs * FAIL_REPORT_VALIDITY_FACTOR;
  for (const [id, atMs] of member.failReportAtMsByNode)
    if (atMs < oldestMs) member.failReportAtMsByNode.delete(id);
  return member.failReportAtMsByNode.size;
}

/** Marks a suspected node as failed if a majority of masters suspect it, and broadcasts that. */
export function markFailedIfQuorum(step: ClusterStep, member: Member): void {
  const { state } = step;
  if (member.health !== 'suspected') return;
  const agreeing = countValidFailureReports(step, member) + (isMaster(state.myself) ? 1 : 0);
  if (agreeing < state.quorum) return;
  member.health = 'failed';
  member.failedAtMs = step.nowMs;
  step.broadcast({ type: 'fail', failedNodeId: member.id });
}

/**
 * Clears the failure state of a node that has responded. A failed master that still owns slots is only cleared after a
 * delay, which gives its replicas time to take over.
 */
export function clearFailure({ state, nowMs }: ClusterStep, member: Member): void {
  if (member.health === 'suspected') member.health = 'ok';
  if (member.health !== 'failed') return;
  const isStillMaster = isMaster(member) && member.slots.size > 0;
  if (isStillMaster && nowMs - member.failedAtMs <= state.settings.nodeTimeoutMs * FAIL_UNDO_TIMEOUT_FACTOR)
    return;
  member.health = 'ok';
}

/** Suspects a member that has not answered for the node timeout. */
export function suspectIfUnresponsive(step: ClusterStep, member: Member): void {
  const { state, nowMs } = step;
  if (member.pingSentAtMs === 0 || member.health !== 'ok') return;
  const silentMs = Math.min(nowMs - member.pingSentAtMs, nowMs - member.dataReceivedAtMs);
  if (silentMs <= state.settings.nodeTimeoutMs) return;
  member.health = 'suspected';
  step.needsBroadcast = true;
  markFailedIfQuorum(step, member);
}
