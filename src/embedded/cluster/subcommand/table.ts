/** The subcommands of CLUSTER, by name. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { hashSlotOf, SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import { ErrorReply, OK } from '../../../base/reply.ts';
import { integerArg } from '../../core/command/argument.ts';
import { helpText } from '../../core/run/help.ts';
import { countValidFailureReports } from '../gossip/failure.ts';
import * as describe from './describe.ts';
import { HELP_LINES } from './help.ts';
import * as membership from './membership.ts';
import { cancelSlotMigrations, getSlotMigrations, migrateSlots, syncSlots } from './migrate-slots.ts';
import type { ClusterHandler } from './request.ts';
import { flushSlot, slotStats } from './slot-stats.ts';
import * as slots from './slots.ts';

const INVALID_SLOT = new ErrorReply('ERR Invalid slot');
const INVALID_COUNT = new ErrorReply('ERR Invalid slot or number of keys');

const countKeysInSlot: ClusterHandler = ({ step, args }) => {
  const slot = integerArg(args[0]!);
  if (slot < 0 || slot >= SLOT_COUNT) throw INVALID_SLOT;
  return step.data.countKeys(slot);
};

const getKeysInSlot: ClusterHandler = ({ step, args }) => {
  const slot = integerArg(args[0]!);
  const count = integerArg(args[1]!);
  if (slot < 0 || slot >= SLOT_COUNT || count < 0) throw INVALID_COUNT;
  return step.data.newestKeys(slot, count);
};

const countFailureReports: ClusterHandler = ({ step, args: [id] }) => {
  const member = step.state.members.get(id as ByteString);
  if (member === undefined) throw new ErrorReply(`ERR Unknown node ${id}`);
  return countValidFailureReports(step, member);
};

export const CLUSTER_HANDLERS: ReadonlyMap<string, ClusterHandler> = new Map<string, ClusterHandler>([
  ['addslots', slots.addSlots],
  ['addslotsrange', slots.addSlotsRange],
  ['bumpepoch', membership.bumpEpoch],
  ['cancelslotmigrations', cancelSlotMigrations],
  ['count-failure-reports', countFailureReports],
  ['countkeysinslot', countKeysInSlot],
  ['delslots', slots.deleteSlots],
  ['delslotsrange', slots.deleteSlotsRange],
  ['failover', membership.failover],
  ['flushslot', flushSlot],
  ['flushslots', slots.flushSlots],
  ['forget', membership.forget],
  ['getkeysinslot', getKeysInSlot],
  ['getslotmigrations', getSlotMigrations],
  ['help', () => helpText('CLUSTER', HELP_LINES)],
  ['info', describe.info],
  ['keyslot', ({ args }) => hashSlotOf(args[0]!)],
  ['links', describe.links],
  ['meet', membership.meet],
  ['migrateslots', migrateSlots],
  ['myid', ({ step }) => bytes(step.state.myself.id)],
  ['myshardid', ({ step }) => bytes(step.state.myself.shardId)],
  ['nodes', describe.nodes],
  ['replicas', describe.replicas],
  ['replicate', membership.replicate],
  ['reset', membership.reset],
  ['saveconfig', () => OK],
  ['set-config-epoch', membership.setConfigEpoch],
  ['setslot', slots.setSlot],
  ['shards', describe.shards],
  ['slaves', describe.replicas],
  ['slot-stats', slotStats],
  ['slots', describe.slots],
  ['syncslots', syncSlots],
]);
