/** Valkey 9's CLUSTER MIGRATESLOTS and related subcommands, which migrate slots atomically. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SYNTAX_ERROR, untilNul } from '../../../base/error-reply.ts';
import { ErrorReply, MapReply, OK, type Reply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import { slotArg } from '../../core/command/slot-argument.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isMaster, type Member } from '../state/member.ts';
import type { SlotMigration } from '../state/slot-migration.ts';
import type { ClusterHandler, ClusterRequest } from './request.ts';

const errorReply = (text: string): ErrorReply => new ErrorReply(`ERR ${text}`);
const ONLY_MASTERS = errorReply('Slot migration can only be used on primary nodes.');
const NO_RANGES = errorReply('No slot ranges specified');
const TARGET_IS_MYSELF = errorReply('Target node can not be this node.');
const NOT_SERVED = errorReply('Slots are not served by this node.');
const SEVERAL_SHARDS = errorReply('Requested slots span multiple shards');
const MANUAL_MIGRATION = errorReply('Slots are being manually migrated');
const NO_ONGOING_MIGRATIONS = errorReply('No migrations ongoing');
const NODE_ID_LENGTH = 40;

type Range = readonly [first: number, last: number];

interface MigrationGroup {
  readonly ranges: readonly Range[];
  readonly target: Member;
}

export const migrateSlots: ClusterHandler = ({ step: { state }, args, migrations }) => {
  if (!isMaster(state.myself)) throw ONLY_MASTERS;
  const groups = readGroups(state, args);
  const moves = groups.map(({ ranges, target }) => ({ ranges, target, slots: ranges.flatMap(slotsOf) }));
  const slots = moves.flatMap((move) => move.slots);
  const mine = slots.filter((slot) => state.slotOwners.ownerOf(slot) === state.myself);
  if (mine.length < slots.length) throw mine.length === 0 ? NOT_SERVED : SEVERAL_SHARDS;
  const moving = slots.find((slot) => migrations.isMigrating(slot));
  if (moving !== undefined) throw errorReply(`I am already migrating slot ${moving}.`);
  if (state.migrationTargetBySlot.size > 0 || state.importSourceBySlot.size > 0) throw MANUAL_MIGRATION;
  for (const move of moves)
    migrations.begin(state.myself, move.target, {
      slots: move.slots,
      ranges: move.ranges.map((range) => range.join('-')).join(' '),
    });
  return OK;
};

/** Parses one or more groups of `SLOTSRANGE first last … NODE id`. @throws ErrorReply if they are invalid */
function readGroups(state: ClusterState, args: readonly ByteString[]): readonly MigrationGroup[] {
  const groups: MigrationGroup[] = [];
  const before: Range[] = [];
  for (let at = 0; at < args.length;) {
    if (!isKeyword(truncateAtNul(args[at++]), 'SLOTSRANGE')) throw SYNTAX_ERROR;
    const ranges: Range[] = [];
    for (; at < args.length && !isKeyword(args[at], 'NODE'); at += 2) {
      const range = readRange(args[at]!, args[at + 1]);
      const other = before.find(([first, last]) => first <= range[1] && range[0] <= last);
      if (other !== undefined)
        throw errorReply(`Slot range ${range.join('-')} overlaps with previous range ${other.join('-')}.`);
      ranges.push(range);
      before.push(range);
    }
    if (at + 1 >= args.length) throw SYNTAX_ERROR;
    if (ranges.length === 0) throw NO_RANGES;
    groups.push({ ranges, target: requireTargetNode(state, args[at + 1]!) });
    at += 2;
  }
  return groups;
}

/** Truncates an argument at its first NUL, as C would. valkey-cli 9.1.2 sends a NUL after SLOTSRANGE. */
function truncateAtNul(arg: ByteString | undefined): ByteString | undefined {
  return arg && bytes(untilNul(arg));
}

function readRange(first: ByteString, last: ByteString | undefined): Range {
  if (last === undefined) throw SYNTAX_ERROR;
  const range = [slotArg(first), slotArg(last)] as const;
  if (range[0] > range[1])
    throw errorReply(`Start slot number ${range[0]} is greater than end slot number ${range[1]}.`);
  return range;
}

function slotsOf([first, last]: Range): readonly number[] {
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

function requireTargetNode({ members, myself }: ClusterState, id: ByteString): Member {
  if (id.length !== NODE_ID_LENGTH) throw errorReply(`Invalid node name: ${id}`);
  const target = members.get(id);
  if (target === undefined) throw errorReply(`Unknown node name: ${id}`);
  if (target === myself) throw TARGET_IS_MYSELF;
  return target;
}

export const cancelSlotMigrations: ClusterHandler = ({ migrations }: ClusterRequest) => {
  if (!migrations.cancel()) throw NO_ONGOING_MIGRATIONS;
  return OK;
};

export const getSlotMigrations: ClusterHandler = ({ migrations }) =>
  migrations.history.map(describeMigration);

function describeMigration(migration: SlotMigration): Reply {
  const updated = Math.floor(migration.updatedAtMs / 1000);
  const facts = {
    name: migration.name,
    operation: migration.operation,
    slot_ranges: migration.ranges,
    target_node: migration.target,
    source_node: migration.source,
    create_time: Math.floor(migration.createdAtMs / 1000),
    last_update_time: updated,
    last_ack_time: updated,
    state: migration.state,
    message: migration.message,
    cow_size: 0,
    remaining_repl_size: 0,
  };
  return new MapReply(
    Object.entries(facts).flatMap(([name, value]): Reply[] => [
      bytes(name),
      typeof value === 'number' ? value : bytes(value),
    ]),
  );
}

/** CLUSTER SYNCSLOTS is internal to Valkey's migration protocol, which in-process nodes don't need. */
export const syncSlots: ClusterHandler = () => {
  throw SYNTAX_ERROR;
};
