/** Handles the cluster bus messages that a node receives. */

import type { ClusterStep } from '../state/cluster-step.ts';
import { isMaster, isSameAddress, type Member } from '../state/member.ts';
import type { Body, Message } from '../state/message.ts';
import { applyClaim, resolveEpochCollision, sendUpdateIfOutdated } from './claim.ts';
import { clearFailure, processGossip } from './failure.ts';
import { runReplicaTasks } from './replica.ts';
import { answerVoteRequest, countVote } from './vote.ts';

type MessageOfType<Type extends Body['type']> = Message & { readonly type: Type };
type GossipMessage = Extract<Message, { gossip: unknown }>;

/** Handles one message. Messages from unknown nodes are ignored, except for MEET and the handshake. */
export function handleMessage(step: ClusterStep, message: Message): void {
  const { state } = step;
  const sender = state.members.get(message.header.sender);
  if (sender !== undefined && sender !== state.myself) applyHeader(step, sender, message);
  dispatchMessage(step, sender, message);
  const isCandidate = state.election.hasAsked || state.manualFailover !== undefined;
  if (isCandidate && !isMaster(state.myself)) runReplicaTasks(step);
}

function dispatchMessage(step: ClusterStep, sender: Member | undefined, message: Message): void {
  if (isGossipMessage(message)) {
    handleGossipMessage(step, sender, message);
    return;
  }
  if (sender === undefined) return;
  switch (message.type) {
    case 'fail':
      handleFailMessage(step, message);
      break;
    case 'publish':
    case 'publishshard':
      step.receivedPublishes.push({ ...message, isShard: message.type === 'publishshard' });
      break;
    case 'auth-req':
      answerVoteRequest(step, sender, message);
      break;
    case 'auth-ack':
      countVote(step, sender, message.header);
      break;
    case 'mfstart':
      beginManualFailover(step, sender);
      break;
    case 'update':
      handleUpdateMessage(step, message);
      break;
    default:
      message satisfies never;
  }
}

function isGossipMessage(message: Message): message is GossipMessage {
  return 'gossip' in message;
}

/** Handles a FAIL message, which means that a majority of masters consider a node failed. */
function handleFailMessage({ state, nowMs }: ClusterStep, { failedNodeId: id }: MessageOfType<'fail'>): void {
  const failed = state.members.get(id);
  if (failed === undefined || failed === state.myself || failed.health === 'failed') return;
  failed.health = 'failed';
  failed.failedAtMs = nowMs;
}

/** How long a master pauses its clients for a manual failover. */
export const MANUAL_FAILOVER_TIMEOUT_MS = 5000;

function beginManualFailover(step: ClusterStep, replica: Member): void {
  const { state, nowMs } = step;
  if (replica.master !== state.myself) return;
  state.manualFailover = {
    endsAtMs: nowMs + MANUAL_FAILOVER_TIMEOUT_MS,
    masterOffset: undefined,
    replica: replica.id,
    mayStartElection: false,
  };
  step.sendPing(replica);
}

function applyHeader({ state, nowMs }: ClusterStep, sender: Member, { header }: Message): void {
  sender.dataReceivedAtMs = nowMs;
  state.currentEpoch = Math.max(state.currentEpoch, header.currentEpoch);
  if (header.master === undefined) sender.configEpoch = Math.max(sender.configEpoch, header.configEpoch);
  sender.replicationOffset = header.replicationOffset;
  sender.shardId = header.shardId;
  if (sender === state.myself.master) state.myself.shardId = header.shardId;
  const { manualFailover } = state;
  const isOfMyMaster = sender === state.myself.master && header.isPausedForFailover;
  if (isOfMyMaster && manualFailover?.masterOffset === undefined && manualFailover !== undefined)
    manualFailover.masterOffset = header.replicationOffset;
}

function handleGossipMessage(step: ClusterStep, sender: Member | undefined, message: GossipMessage): void {
  const { header, type } = message;
  const { state } = step;
  if (type === 'meet' && sender === undefined) {
    startHandshake(step, header.address, 'ping');
    processGossip(step, undefined, message.gossip);
  }
  if (type !== 'pong') step.send(header.address, { type: 'pong', gossip: step.buildGossip() });
  const known = type === 'pong' ? (completeHandshake(step, sender, message) ?? sender) : sender;
  if (known === undefined || known === state.myself || known.handshake !== 'none') return;
  if (!isSameAddress(known.address, header.address)) updateAddress(step, known, header.address);
  known.noFailover = header.noFailover;
  if (type === 'pong') {
    known.pongReceivedAtMs = step.nowMs;
    known.pingSentAtMs = 0;
    clearFailure(step, known);
  }
  updateSenderRole(step, known, header);
  updateSenderSlots(step, known, header);
  processGossip(step, known, message.gossip);
}

/** Starts a handshake to learn the ID of the node at an address, unless one is already in progress. */
export function startHandshake(step: ClusterStep, address: Member['address'], kind: 'meet' | 'ping'): void {
  if (findPendingHandshake(step, address) !== undefined) return;
  const member = step.newMember(step.newId(), address);
  member.handshake = kind;
  step.sendPing(member);
}

function findPendingHandshake({ state }: ClusterStep, { ip, port }: Member['address']): Member | undefined {
  for (const member of state.members.values())
    if (member.handshake !== 'none' && member.address.ip === ip && member.address.port === port)
      return member;
  return undefined;
}

/** Completes a handshake once the node has sent its ID. Returns the node if it is a new member. */
function completeHandshake(
  step: ClusterStep,
  sender: Member | undefined,
  { header }: Pick<Message, 'header'>,
): Member | undefined {
  const { state } = step;
  const stranger = findPendingHandshake(step, header.address);
  if (stranger === undefined) return undefined;
  state.members.delete(stranger.id);
  if (sender !== undefined) return undefined;
  stranger.id = header.sender;
  stranger.handshake = 'none';
  stranger.dataReceivedAtMs = step.nowMs;
  state.members.set(stranger.id, stranger);
  state.forgottenUntilMsByNode.delete(stranger.id);
  step.needsBroadcast = true;
  return stranger;
}

function updateAddress({ state }: ClusterStep, member: Member, address: Member['address']): void {
  member.address = address;
  member.hasNoAddress = false;
  state.version++;
}

function updateSenderRole(step: ClusterStep, sender: Member, header: Message['header']): void {
  const { state } = step;
  if (header.master === undefined) {
    state.setMasterOf(sender, undefined);
    return;
  }
  const master = state.members.get(header.master);
  if (master !== undefined && master !== sender) state.setMasterOf(sender, master);
}

/**
 * Compares the slots that the sender claims for itself or its master with this node's view, and resolves any
 * difference.
 */
function updateSenderSlots(step: ClusterStep, sender: Member, header: Message['header']): void {
  const { state } = step;
  const master = sender.master ?? sender;
  if (!master.slots.equals(header.slots)) {
    if (isMaster(sender)) applyClaim(step, sender, header);
    sendUpdateIfOutdated(step, header);
  }
  if (isMaster(sender) && isMaster(state.myself) && header.configEpoch === state.myself.configEpoch)
    resolveEpochCollision(step, sender);
}

function handleUpdateMessage(step: ClusterStep, message: MessageOfType<'update'>): void {
  const { state } = step;
  const owner = state.members.get(message.owner);
  if (owner === undefined || owner.configEpoch >= message.configEpoch) return;
  if (owner === state.myself) return;
  state.setMasterOf(owner, undefined);
  owner.configEpoch = message.configEpoch;
  applyClaim(step, owner, message);
}
