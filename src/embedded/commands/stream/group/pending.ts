/** XACK and XPENDING: entries that were delivered and not yet acknowledged. */

import { type ByteString, bytes, EMPTY } from '../../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../../base/error-reply.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../../base/memory/allocation-meter.ts';
import { EMPTY_ARRAY, NULL_ARRAY, type Reply } from '../../../../base/reply.ts';
import { compareStreamIds, type StreamId } from '../../../../base/structs/stream-id.ts';
import { integerArg, isKeyword } from '../../../core/command/argument.ts';
import { type Argv, arg } from '../../../core/command/command.ts';
import { keyAt } from '../../../core/command/key-spec.ts';
import { command } from '../../../core/run/handler.ts';
import type { ConsumerGroup } from '../../../keyspace/value/stream/group.ts';
import { formatStreamId } from '../../../keyspace/value/stream/id.ts';
import type { Nack, PendingList } from '../../../keyspace/value/stream/pending-list.ts';
import { lookUpStreamForRead, lookUpStreamForWrite } from '../../../keyspace/value/stream/stream.ts';
import { endArg, idArg, startArg } from '../id.ts';
import { requireGroup } from './lookup.ts';

export const xack = command(
  {
    name: 'xack',
    summary: 'Acknowledges entries and returns how many of them were pending.',
    since: '5.0.0',
    group: 'stream',
    complexity: 'O(log n) for each ID, where n is the number of pending entries',
    arity: -4,
    flags: 'write fast',
    acl: 'write stream fast',
    keys: [keyAt(1, 'RW UPDATE')],
    syntax: 'key group id ...',
    reply: 'integer',
  },
  (ctx, argv) => {
    const group = lookUpStreamForWrite(ctx, argv[1])?.group(argv[2]);
    if (group === undefined) return 0;
    const ids = argv.slice(3).map(idArg);
    let acknowledged = 0;
    for (const id of ids) if (group.acknowledge(id)) acknowledged++;
    ctx.dirty += acknowledged;
    if (acknowledged > 0) ctx.keyspace.touchForLrm(ctx.db, argv[1]);
    return acknowledged;
  },
);

/** The arguments of the extended form of XPENDING, which lists entries. */
interface PendingFilter {
  readonly minIdleMs: number;
  readonly from: StreamId;
  readonly to: StreamId;
  readonly count: number;
  readonly consumer: ByteString | undefined;
}

export const xpending = command(
  {
    name: 'xpending',
    summary: 'Summarises or lists the pending entries of a consumer group.',
    since: '5.0.0',
    group: 'stream',
    complexity: 'O(n) where n is the number of entries examined, or of consumers for the summary form',
    cost: 'pending-range',
    arity: -3,
    flags: 'readonly',
    acl: 'read stream slow',
    tips: ['nondeterministic_output'],
    keys: [keyAt(1, 'RO ACCESS')],
    syntax:
      'key group [filters([IDLE min-idle-time<integer> +6.2.0] start<string> end<string> count [consumer])]',
  },
  (ctx, argv) => {
    const filter = parseFilter(argv);
    const key = argv[1];
    const { group } = requireGroup(lookUpStreamForRead(ctx, key), { key, name: argv[2] });
    return filter === undefined ? summaryReply(group) : extendedReply(group, filter, ctx.nowMs());
  },
);

function parseFilter(argv: Argv): PendingFilter | undefined {
  if (argv.length === 3) return undefined;
  if (argv.length < 6 || argv.length > 9) throw SYNTAX_ERROR;
  const hasIdle = isKeyword(argv[3], 'IDLE');
  const minIdleMs = hasIdle ? integerArg(arg(argv, 4)) : 0;
  if (hasIdle && argv.length < 8) throw SYNTAX_ERROR;
  const at = hasIdle ? 5 : 3;
  const count = Math.max(0, integerArg(arg(argv, at + 2)));
  const from = startArg(arg(argv, at));
  const to = endArg(arg(argv, at + 1));
  return { minIdleMs, from, to, count, consumer: argv[at + 3] };
}

function summaryReply({ pending, consumers }: ConsumerGroup): Reply {
  const first = pending.first();
  const last = pending.last();
  if (first === undefined || last === undefined) return [0, null, null, NULL_ARRAY];
  const counts: Reply[] = [];
  for (const { name, pending: own } of consumers)
    if (own.size > 0) counts.push([name, bytes(String(own.size))]);
  return [pending.size, formatStreamId(first), formatStreamId(last), counts];
}

function extendedReply(group: ConsumerGroup, filter: PendingFilter, nowMs: number): Reply {
  const list = filter.consumer === undefined ? group.pending : group.consumers.get(filter.consumer)?.pending;
  return list === undefined ? EMPTY_ARRAY : list.size === 0 ? [] : pendingEntriesReply(list, filter, nowMs);
}

function pendingEntriesReply(
  list: PendingList,
  { minIdleMs, from, to, count }: PendingFilter,
  nowMs: number,
): Reply {
  const found: Reply[] = [];
  list.visitFrom(from, (nack) => {
    if (found.length >= count || compareStreamIds(nack, to) > 0) return false;
    if (nack.isIdle(minIdleMs, nowMs)) found.push(nackReply(nack, nowMs));
    return true;
  });
  return found;
}

function nackReply(nack: Nack, nowMs: number): Reply {
  allocationMeter.reserveOrThrow(ESTIMATED_BYTES.pushed + ESTIMATED_BYTES.tuple + ESTIMATED_BYTES.object);
  const idleMs = nack.consumer === undefined ? -1 : Math.max(0, nowMs - nack.deliveredAtMs);
  return [formatStreamId(nack), nack.consumer?.name ?? EMPTY, idleMs, nack.deliveryCount];
}
