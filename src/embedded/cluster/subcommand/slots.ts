/** The CLUSTER subcommands that assign slots: ADDSLOTS, DELSLOTS, FLUSHSLOTS and SETSLOT. */
import type { ByteString } from '../../../base/bytes.ts';
import { SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import { wrongArity } from '../../../base/error-reply.ts';
import { ErrorReply, OK } from '../../../base/reply.ts';
import { parseSlotList, parseSlotRanges, slotArg } from '../../core/command/slot-argument.ts';
import { becomeReplicaOf, bumpConfigEpoch } from '../gossip/claim.ts';
import { updateClusterHealth } from '../gossip/health.ts';
import type { ClusterStep } from '../state/cluster-step.ts';
import { isMaster, type Member } from '../state/member.ts';
import type { ClusterHandler, ClusterRequest } from './request.ts';

const NOT_EMPTY = new ErrorReply('ERR DB must be empty to perform CLUSTER FLUSHSLOTS.');
const ONLY_MASTERS = new ErrorReply('ERR Please use SETSLOT only with masters.');
const NOT_A_MASTER = new ErrorReply('ERR Target node is not a master');
const UNKNOWN_ACTION = new ErrorReply(
  'ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP',
);
const errorReply = (text: string): ErrorReply => new ErrorReply(`ERR ${text}`);

type SlotListParser = (args: readonly ByteString[]) => readonly number[];

const createAddSlotsHandler =
  (read: SlotListParser): ClusterHandler =>
  ({ step, args }) => {
    const { state } = step;
    const slots = read(args);
    validateSlots(
      slots,
      (slot) => state.slotOwners.ownerOf(slot) !== undefined && `Slot ${slot} is already busy`,
    );
    for (const slot of slots) {
      state.importSourceBySlot.delete(slot);
      state.assignSlot(slot, state.myself);
    }
    step.needsBroadcast = true;
    refreshClusterState(step);
    return OK;
  };

const createDeleteSlotsHandler =
  (read: SlotListParser): ClusterHandler =>
  ({ step, args }) => {
    const { state } = step;
    const slots = read(args);
    validateSlots(
      slots,
      (slot) => state.slotOwners.ownerOf(slot) === undefined && `Slot ${slot} is already unassigned`,
    );
    for (const slot of slots) state.assignSlot(slot, undefined);
    return OK;
  };

/**
 * Validates all slots before any is changed. @throws ErrorReply for the first slot that has a problem or is listed
 * twice
 */
function validateSlots(slots: readonly number[], problemOf: (slot: number) => string | false): void {
  const seen = new Set<number>();
  for (const slot of slots) {
    const problem = problemOf(slot);
    if (problem !== false) throw errorReply(problem);
    if (seen.has(slot)) throw errorReply(`Slot ${slot} specified multiple times`);
    seen.add(slot);
  }
}

function createRangeParser(name: string): SlotListParser {
  return (args) => {
    if (args.length % 2 === 1) throw wrongArity(`cluster|${name}`);
    return parseSlotRanges(args);
  };
}

export const addSlots = createAddSlotsHandler(parseSlotList);
export const addSlotsRange = createAddSlotsHandler(createRangeParser('addslotsrange'));
export const deleteSlots = createDeleteSlotsHandler(parseSlotList);
export const deleteSlotsRange = createDeleteSlotsHandler(createRangeParser('delslotsrange'));

export const flushSlots: ClusterHandler = ({ step, core }) => {
  if (core.keyspace.databases[0]?.size !== 0) throw NOT_EMPTY;
  const { state } = step;
  for (let slot = 0; slot < SLOT_COUNT; slot++)
    if (state.slotOwners.ownerOf(slot) === state.myself) state.assignSlot(slot, undefined);
  return OK;
};

export const setSlot: ClusterHandler = (request) => {
  const { step, args } = request;
  const { state } = step;
  if (!isMaster(state.myself)) throw ONLY_MASTERS;
  const slot = slotArg(args[0]!);
  const action = args[1]?.toLowerCase() ?? '';
  if (action === 'stable' && args.length === 2) {
    state.migrationTargetBySlot.delete(slot);
    state.importSourceBySlot.delete(slot);
    return OK;
  }
  const act = args.length === 3 ? SETSLOT_ACTIONS.get(action) : undefined;
  if (act === undefined) throw UNKNOWN_ACTION;
  act(request, slot, args[2]!);
  return OK;
};

const SETSLOT_ACTIONS: ReadonlyMap<string, (request: ClusterRequest, slot: number, id: ByteString) => void> =
  new Map([
    ['migrating', markSlotMigrating],
    ['importing', markSlotImporting],
    ['node', assignSlotToNode],
  ]);

function markSlotMigrating({ step: { state } }: ClusterRequest, slot: number, id: ByteString): void {
  if (state.slotOwners.ownerOf(slot) !== state.myself)
    throw errorReply(`I'm not the owner of hash slot ${slot}`);
  state.migrationTargetBySlot.set(
    slot,
    requireMaster(state.members.get(id), `I don't know about node ${id}`).id,
  );
}

function markSlotImporting({ step: { state } }: ClusterRequest, slot: number, id: ByteString): void {
  if (state.slotOwners.ownerOf(slot) === state.myself)
    throw errorReply(`I'm already the owner of hash slot ${slot}`);
  state.importSourceBySlot.set(
    slot,
    requireMaster(state.members.get(id), `I don't know about node ${id}`).id,
  );
}

function requireMaster(member: Member | undefined, unknown: string): Member {
  if (member === undefined) throw errorReply(unknown);
  if (!isMaster(member)) throw NOT_A_MASTER;
  return member;
}

function assignSlotToNode({ step }: ClusterRequest, slot: number, id: ByteString): void {
  const { state } = step;
  const owner = requireMaster(state.members.get(id), `Unknown node ${id}`);
  const wasMine = state.slotOwners.ownerOf(slot) === state.myself;
  const keys = step.data.countKeys(slot);
  if (wasMine && owner !== state.myself && keys > 0)
    throw errorReply(
      `Can't assign hashslot ${slot} to a different node while I still hold keys for this hash slot.`,
    );
  if (keys === 0) state.migrationTargetBySlot.delete(slot);
  state.assignSlot(slot, owner);
  const isLeftEmpty = wasMine && owner !== state.myself && state.myself.slots.size === 0;
  if (isLeftEmpty && state.settings.allowsReplicaMigration) becomeReplicaOf(step, owner);
  if (owner === state.myself && state.importSourceBySlot.delete(slot)) announceImport(step);
  refreshClusterState(step);
}

/**
 * Recomputes the cluster state immediately. `redis-cli --cluster fix` unassigns a slot, reassigns it and moves keys
 * straight away, so it would fail if a tick in between left the cluster marked as down.
 */
function refreshClusterState(step: ClusterStep): void {
  if (!step.state.isOk) updateClusterHealth(step);
}

/**
 * After importing a slot, takes a new config epoch and broadcasts it, so that the other nodes accept this node's claim
 * to the slot.
 */
function announceImport(step: ClusterStep): void {
  bumpConfigEpoch(step);
  step.needsBroadcast = true;
}
