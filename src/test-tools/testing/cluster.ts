/**
 * Emulates a single-node cluster for cluster clients when the test hasn't started a real one. The node owns all slots
 * and rejects what a real cluster would reject. Other clients of the same engine still see a standalone server.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { hashSlotOf, SLOT_COUNT } from '../../base/cluster/hash-slot.ts';
import { ErrorReply, OK, type Reply } from '../../base/reply.ts';
import { checkCommandInCluster } from '../../embedded/cluster/route/rejected-command.ts';
import { integerArg } from '../../embedded/core/command/argument.ts';
import { type Argv, arg, type Command, FLAGS } from '../../embedded/core/command/command.ts';
import type { CommandsByName } from '../../embedded/core/command/command-table.ts';
import { keyPositions } from '../../embedded/core/command/key-spec.ts';
import type { Core } from '../../embedded/core/core.ts';
import type { Context } from '../../embedded/core/run/context.ts';
import { command, handlerOf } from '../../embedded/core/run/handler.ts';
import { createStandaloneCommands, type NodeAddress } from './client-commands.ts';

const NODE_ID = bytes('0'.repeat(40));
const CROSS_SLOT_ERROR = new ErrorReply("CROSSSLOT Keys in request don't hash to the same slot");

/**
 * Returns the command table for a cluster client. `node` is the address that CLUSTER SLOTS and CLUSTER NODES report.
 */
export function createClusterCommands(core: Core, node: NodeAddress): CommandsByName {
  const commands = createStandaloneCommands(core);
  const discard = commands.get('discard');
  return {
    get(name) {
      if (name === 'cluster') return createClusterCommand(node);
      if (NO_OP_COMMANDS.has(name)) return { ...clusterRow, name, arity: 1 };
      const row = commands.get(name);
      if (row === undefined) return undefined;
      if (name === 'multi') return wrapMulti(row);
      return name === 'exec' ? wrapExec(row, discard) : withClusterChecks(row);
    },
  };
}

/** Cluster commands that have no effect on a single node, and just reply OK. */
const NO_OP_COMMANDS: ReadonlySet<string> = new Set(['readonly', 'readwrite', 'asking']);

const clusterRow = command(
  {
    name: 'cluster',
    summary: 'Tells a client about its cluster.',
    since: '3.0.0',
    group: 'cluster',
    complexity: 'O(1)',
    arity: -2,
    flags: 'loading stale',
    acl: 'slow',
    syntax: 'subcommand',
  },
  () => OK,
);

/** Returns a CLUSTER command that describes one node with all slots. */
export function createClusterCommand(node: NodeAddress): Command {
  return { ...clusterRow, handler: (ctx: Context, argv) => replyToClusterCommand(ctx, node, argv) };
}

/**
 * Wraps a command so that it rejects cross-slot keys, and anything else that cluster mode forbids, such as other
 * databases.
 */
function withClusterChecks(row: Command): Command {
  const handler = handlerOf(row);
  if (handler === undefined) return row;
  return {
    ...row,
    handler: (ctx: Context, argv) => {
      if (isCrossSlot(slotsOf(row, argv))) throw CROSS_SLOT_ERROR;
      return checkCommandInCluster(row.fullName, argv, ctx.compat) ?? handler(ctx, argv);
    },
  };
}

/** Wraps MULTI so that a cross-slot command is rejected as soon as it is queued. */
function wrapMulti(multi: Command): Command {
  return {
    ...multi,
    handler: (ctx: Context, argv) => {
      const reply = handlerOf(multi)?.(ctx, argv) as Reply;
      const { transaction } = ctx.session;
      if (transaction !== undefined)
        transaction.checkBeforeQueueing = (command, args) =>
          isCrossSlot(slotsOf(command, args)) ? CROSS_SLOT_ERROR : undefined;
      return reply;
    },
  };
}

/** Wraps EXEC so that the keys of all queued commands must be in the same slot. */
function wrapExec(exec: Command, discard: Command | undefined): Command {
  return {
    ...exec,
    handler: (ctx: Context, argv) => {
      const queue = ctx.session.transaction?.queue ?? [];
      if (!isCrossSlot(queue.flatMap((queued) => slotsOf(queued.command, queued.argv))))
        return handlerOf(exec)?.(ctx, argv) as Reply;
      if (discard !== undefined) handlerOf(discard)?.(ctx, argv);
      throw CROSS_SLOT_ERROR;
    },
  };
}

function slotsOf({ keys = [], mask }: Command, argv: readonly ByteString[]): readonly number[] {
  if ((mask & FLAGS.pubsub) !== 0) return [];
  return keyPositions(keys, argv)?.map((position) => hashSlotOf(argv[position]!)) ?? [];
}

function isCrossSlot(slots: readonly number[]): boolean {
  return slots.some((slot) => slot !== slots[0]);
}

function replyToClusterCommand({ db }: Context, { host, port }: NodeAddress, argv: Argv): Reply {
  const subcommand = arg(argv, 1).toLowerCase();
  const keysIn = (arg: string | undefined): ByteString[] => {
    const slot = integerArg((arg ?? '') as ByteString);
    return db.keys((key) => hashSlotOf(key) === slot);
  };
  switch (subcommand) {
    case 'slots':
      return [[0, SLOT_COUNT - 1, [bytes(host), port, NODE_ID, []]]];
    case 'nodes':
      return bytes(
        `${NODE_ID} ${host}:${port}@${port + 10_000} myself,master - 0 0 1 connected 0-${SLOT_COUNT - 1}\n`,
      );
    case 'info':
      return bytes(CLUSTER_INFO.join('\r\n'));
    case 'myid':
      return NODE_ID;
    case 'keyslot':
      return hashSlotOf((argv[2] ?? '') as ByteString);
    case 'countkeysinslot':
      return keysIn(argv[2]).length;
    case 'getkeysinslot':
      return keysIn(argv[2]).slice(0, integerArg((argv[3] ?? '') as ByteString));
    default:
      return new ErrorReply(`ERR unknown subcommand '${arg(argv, 1)}'. Try CLUSTER HELP.`);
  }
}

const CLUSTER_INFO = [
  'cluster_enabled:1',
  'cluster_state:ok',
  'cluster_slots_assigned:16384',
  'cluster_slots_ok:16384',
  'cluster_slots_pfail:0',
  'cluster_slots_fail:0',
  'cluster_known_nodes:1',
  'cluster_size:1',
  'cluster_current_epoch:1',
  'cluster_my_epoch:1',
  '',
];
