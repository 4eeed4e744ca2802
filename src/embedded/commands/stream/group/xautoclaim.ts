/** XAUTOCLAIM: scans a group's pending entries and claims those that have been idle long enough. */

import type { ByteString } from '../../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../../base/error-reply.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../../base/memory/allocation-meter.ts';
import { ErrorReply, type Reply } from '../../../../base/reply.ts';
import { MIN_STREAM_ID, type StreamId } from '../../../../base/structs/stream-id.ts';
import { int64Arg, integerArg, isKeyword } from '../../../core/command/argument.ts';
import { type Argv, arg } from '../../../core/command/command.ts';
import { keyAt } from '../../../core/command/key-spec.ts';
import type { Context } from '../../../core/run/context.ts';
import { command } from '../../../core/run/handler.ts';
import { formatStreamId } from '../../../keyspace/value/stream/id.ts';
import type { Consumer, Nack } from '../../../keyspace/value/stream/pending-list.ts';
import { lookUpStreamForRead } from '../../../keyspace/value/stream/stream.ts';
import { entryReply, estimateEntryReplyBytes } from '../entry.ts';
import { startArg } from '../id.ts';
import {
  type GroupLookup,
  propagateClaim,
  requireGroup,
  resolveClaimingConsumer,
  touchConsumer,
} from './lookup.ts';
import { dropDeletedPendingEntry } from './xclaim.ts';

const INVALID_MIN_IDLE = new ErrorReply('ERR Invalid min-idle-time argument for XAUTOCLAIM');
const INVALID_COUNT = new ErrorReply('ERR COUNT must be > 0');

const DEFAULT_COUNT = 100;
/** The scan examines at most COUNT times this many entries. */
const SCAN_LIMIT_FACTOR = 10;
/**
 * The largest valid COUNT. Redis multiplies it by 16 (the size of an ID in bytes, which exceeds SCAN_LIMIT_FACTOR), and
 * the product must fit in a signed 64-bit integer.
 */
const MAX_COUNT = (2n ** 63n - 1n) / 16n;

interface Options {
  readonly count: number;
  readonly justId: boolean;
}

interface AutoClaimRequest extends GroupLookup, Options {
  readonly consumerName: ByteString;
  readonly minIdleMs: number;
  readonly from: StreamId;
}

export const xautoclaim = command(
  {
    name: 'xautoclaim',
    summary: 'Scans for pending entries that have been idle long enough, and transfers them to a consumer.',
    since: '6.2.0',
    group: 'stream',
    complexity: 'O(n) where n is the count',
    arity: -6,
    flags: 'write fast',
    acl: 'write stream fast',
    tips: ['nondeterministic_output'],
    keys: [keyAt(1, 'RW DELETE')],
    syntax: 'key group consumer min-idle-time start<string> [COUNT count] [JUSTID]',
    history: ['7.0.0 Also returns the IDs of pending entries that were deleted from the stream.'],
  },
  (ctx, argv) => {
    const key = argv[1];
    const minIdleMs = Math.max(0, integerArg(argv[4], INVALID_MIN_IDLE));
    const from = startArg(argv[5]);
    const options = parseOptions(argv);
    const found = requireGroup(lookUpStreamForRead(ctx, key), { key, name: argv[2] });
    allocationMeter.reserveOrThrow(
      Math.min(options.count, found.group.pending.size) *
        (estimateEntryReplyBytes([]) + ESTIMATED_BYTES.effect),
    );
    ctx.propagateAs();
    ctx.db.beforeValueChange(key);
    return claimNextBatch(ctx, { ...found, ...options, consumerName: argv[3], minIdleMs, from });
  },
);

function parseOptions(argv: Argv): Options {
  let count = DEFAULT_COUNT;
  let justId = false;
  for (let at = 6; at < argv.length; at++) {
    if (isKeyword(argv[at], 'COUNT') && at + 1 < argv.length) count = countArg(arg(argv, ++at));
    else if (isKeyword(argv[at], 'JUSTID')) justId = true;
    else throw SYNTAX_ERROR;
  }
  return { count, justId };
}

function countArg(text: ByteString): number {
  const count = int64Arg(text, INVALID_COUNT);
  if (count < 1 || count > MAX_COUNT) throw INVALID_COUNT;
  return Number(count);
}

/** Returns the cursor for the next call (`0-0` when done), the claimed entries, and the IDs of deleted entries. */
function claimNextBatch(ctx: Context, claim: AutoClaimRequest): Reply {
  const { stream, group, count, minIdleMs } = claim;
  const claimed: Reply[] = [];
  const deleted: Reply[] = [];
  let consumer = resolveClaimingConsumer(ctx, claim, claim.consumerName);
  let attempts = count * SCAN_LIMIT_FACTOR;
  let nack = group.pending.ceiling(claim.from);
  while (nack !== undefined && attempts-- > 0 && claimed.length + deleted.length < count) {
    const fields = stream.log.get(nack);
    if (fields === undefined) {
      deleted.push(formatStreamId(nack));
      dropDeletedPendingEntry(ctx, claim, nack);
    } else if (nack.isIdle(minIdleMs, ctx.nowMs())) {
      consumer ??= touchConsumer(ctx, claim, claim.consumerName);
      claimEntry(ctx, claim, { nack, consumer });
      claimed.push(claim.justId ? formatStreamId(nack) : entryReply(nack, fields));
    }
    nack = group.pending.after(nack);
  }
  return [formatStreamId(nack ?? MIN_STREAM_ID), claimed, deleted];
}

function claimEntry(
  ctx: Context,
  claim: AutoClaimRequest,
  { nack, consumer }: { nack: Nack; consumer: Consumer },
): void {
  claim.group.assign(nack, consumer, ctx.nowMs());
  consumer.activeAtMs = ctx.nowMs();
  if (!claim.justId) nack.incrementDeliveryCount();
  propagateClaim(ctx, claim, nack);
  ctx.dirty++;
}
