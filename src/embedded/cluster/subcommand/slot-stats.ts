/** Valkey's CLUSTER SLOT-STATS and CLUSTER FLUSHSLOT, which count and delete the keys in a node's slots. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SLOT_COUNT } from '../../../base/cluster/hash-slot.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import { ErrorReply, MapReply, OK, type Reply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import { slotArg } from '../../core/command/slot-argument.ts';
import type { ClusterHandler } from './request.ts';

const UNKNOWN_SUBCOMMAND = new ErrorReply(
  "ERR unknown subcommand or wrong number of arguments for 'SLOT-STATS'. Try CLUSTER HELP.",
);
const UNKNOWN_SORT_METRIC = new ErrorReply('ERR Unrecognized sort metric for ORDERBY.');
const BAD_LIMIT = new ErrorReply(
  `ERR Limit has to lie in between 1 and ${SLOT_COUNT} (maximum number of slots).`,
);

/**
 * Handles CLUSTER SLOT-STATS. It reports only the key count, as Valkey does unless `cluster-slot-stats-enabled` is set.
 */
export const slotStats: ClusterHandler = ({ step, args }) => {
  const { slotOwners, myMaster } = step.state;
  const [first, ...others] = args;
  const isRange = isKeyword(first, 'SLOTSRANGE') && args.length === 3;
  if (!isRange && !(isKeyword(first, 'ORDERBY') && args.length >= 2)) throw UNKNOWN_SUBCOMMAND;
  const [from, to] = isRange ? parseSlotRange(others) : [0, SLOT_COUNT - 1];
  const order = isRange ? undefined : parseOrderBy(others);
  let slots: (readonly [slot: number, keys: number])[] = [];
  for (let slot = from; slot <= to; slot++)
    if (slotOwners.ownerOf(slot) === myMaster) slots.push([slot, step.data.countKeys(slot)]);
  if (order !== undefined) {
    const sign = order.isAscending ? 1 : -1;
    slots = slots.sort((a, b) => sign * (a[1] - b[1]) || a[0] - b[0]).slice(0, order.limit);
  }
  return slots.map(([slot, keys]): Reply => [slot, new MapReply([bytes('key-count'), keys])]);
};

function parseSlotRange([start, stop]: readonly ByteString[]): readonly [number, number] {
  const [from, to] = [slotArg(start as ByteString), slotArg(stop as ByteString)];
  if (from > to) throw new ErrorReply(`ERR Start slot number ${from} is greater than end slot number ${to}`);
  return [from, to];
}

function parseOrderBy(args: readonly ByteString[]): {
  readonly isAscending: boolean;
  readonly limit: number;
} {
  if (!isKeyword(args[0], 'KEY-COUNT')) throw UNKNOWN_SORT_METRIC;
  let limit = SLOT_COUNT;
  let isAscending = false;
  for (let i = 1; i < args.length; i++) {
    if (isKeyword(args[i], 'ASC') || isKeyword(args[i], 'DESC')) isAscending = isKeyword(args[i], 'ASC');
    else if (isKeyword(args[i], 'LIMIT') && i + 1 < args.length) {
      limit = Number(parseInt64(args[++i]!) ?? 0);
      if (limit < 1 || limit > SLOT_COUNT) throw BAD_LIMIT;
    } else throw SYNTAX_ERROR;
  }
  return { isAscending, limit };
}

export const flushSlot: ClusterHandler = ({ core, step, args: [slot, how, ...others] }) => {
  const wanted = slotArg(slot as ByteString);
  if (others.length > 0 || (how !== undefined && !isKeyword(how, 'ASYNC') && !isKeyword(how, 'SYNC')))
    throw SYNTAX_ERROR;
  const { ctx } = core.executor;
  for (const key of step.data.newestKeys(wanted, Number.POSITIVE_INFINITY)) {
    ctx.db.delete(key);
    ctx.recordWrite('g', 'del', key);
    ctx.propagateAs('DEL', key);
  }
  return OK;
};
