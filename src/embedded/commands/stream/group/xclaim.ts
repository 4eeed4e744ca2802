/** XCLAIM: transfers pending entries that have been idle long enough to another consumer. */
import type { ByteString } from '../../../../base/bytes.ts';
import { replaceLineBreaks } from '../../../../base/error-reply.ts';
import { ErrorReply, type Reply } from '../../../../base/reply.ts';
import {
  compareStreamIds,
  MIN_STREAM_ID,
  type StreamId,
  type Uint64,
} from '../../../../base/structs/stream-id.ts';
import { int64Arg, integerArg, isKeyword } from '../../../core/command/argument.ts';
import { type Argv, arg } from '../../../core/command/command.ts';
import { keyAt } from '../../../core/command/key-spec.ts';
import type { Context } from '../../../core/run/context.ts';
import { command } from '../../../core/run/handler.ts';
import { formatStreamId, parseStreamId } from '../../../keyspace/value/stream/id.ts';
import type { Consumer, Nack } from '../../../keyspace/value/stream/pending-list.ts';
import { lookUpStreamForRead } from '../../../keyspace/value/stream/stream.ts';
import { entryReply } from '../entry.ts';
import { idArg } from '../id.ts';
import {
  type GroupLookup,
  propagateClaim,
  propagateLastId,
  requireGroup,
  resolveClaimingConsumer,
  touchConsumer,
} from './lookup.ts';

const INVALID_MIN_IDLE = new ErrorReply('ERR Invalid min-idle-time argument for XCLAIM');
const INVALID_IDLE = new ErrorReply('ERR Invalid IDLE option argument for XCLAIM');
const INVALID_TIME = new ErrorReply('ERR Invalid TIME option argument for XCLAIM');
const INVALID_RETRYCOUNT = new ErrorReply('ERR Invalid RETRYCOUNT option argument for XCLAIM');

interface Options {
  /** The delivery time given with IDLE or TIME. Undefined means the current time. */
  deliveredAtMs: number | undefined;
  deliveryCount: Uint64 | undefined;
  force: boolean;
  justId: boolean;
  lastId: StreamId;
}

/** A parsed XCLAIM request: the claiming consumer, its group, and the values to set on the claimed entries. */
interface ClaimRequest extends GroupLookup {
  readonly minIdleMs: number;
  readonly consumerName: ByteString;
  readonly deliveredAtMs: number;
  readonly options: Options;
  /** The claiming consumer, or undefined if it should only be looked up or created once an entry is claimed. */
  readonly consumer?: Consumer | undefined;
}

export const xclaim = command(
  {
    name: 'xclaim',
    summary: 'Transfers the given pending entries to a consumer if they have been idle long enough.',
    since: '5.0.0',
    group: 'stream',
    complexity: 'O(log n) for each ID, where n is the number of pending entries',
    arity: -6,
    flags: 'write fast',
    acl: 'write stream fast',
    tips: ['nondeterministic_output'],
    keys: [keyAt(1, 'RW UPDATE')],
    syntax:
      'key group consumer min-idle-time id ... [IDLE ms] [TIME unix-time-milliseconds] [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID id]',
  },
  (ctx, argv) => {
    const key = argv[1];
    const found = requireGroup(lookUpStreamForRead(ctx, key), { key, name: argv[2] });
    const minIdleMs = Math.max(0, integerArg(argv[4], INVALID_MIN_IDLE));
    const ids = parseIds(argv);
    const nowMs = ctx.nowMs();
    const options = parseOptions(argv, 5 + ids.length, nowMs);
    ctx.propagateAs();
    ctx.db.beforeValueChange(key);
    const moved = compareStreamIds(options.lastId, found.group.lastId) > 0;
    if (moved) found.group.lastId = options.lastId;
    const wantedMs = options.deliveredAtMs ?? nowMs;
    const deliveredAtMs = wantedMs < 0 || wantedMs > nowMs ? nowMs : wantedMs;
    const claim: ClaimRequest = { ...found, minIdleMs, consumerName: argv[3], deliveredAtMs, options };
    const consumer = resolveClaimingConsumer(ctx, claim, claim.consumerName);
    const { claimed, hasPropagatedLastId } = claimAll(ctx, { ...claim, consumer }, ids);
    if (moved && !hasPropagatedLastId) {
      propagateLastId(ctx, found);
      ctx.dirty++;
    }
    return claimed;
  },
);

/** Parses IDs up to the first argument that is not an ID. */
function parseIds(argv: Argv): readonly StreamId[] {
  const ids: StreamId[] = [];
  for (let at = 5; at < argv.length; at++) {
    const id = parseStreamId(arg(argv, at), 0);
    if (id === undefined) break;
    ids.push(id);
  }
  return ids;
}

function parseOptions(argv: Argv, start: number, nowMs: number): Options {
  const options: Options = {
    deliveredAtMs: undefined,
    deliveryCount: undefined,
    force: false,
    justId: false,
    lastId: MIN_STREAM_ID,
  };
  for (let at = start; at < argv.length; at++) {
    const argument = arg(argv, at);
    if (isKeyword(argument, 'FORCE')) options.force = true;
    else if (isKeyword(argument, 'JUSTID')) options.justId = true;
    else if (
      at + 1 < argv.length &&
      readOptionWithValue(options, { option: argument, value: arg(argv, at + 1), nowMs })
    )
      at++;
    else throw new ErrorReply(replaceLineBreaks(`ERR Unrecognized XCLAIM option '${argument}'`));
  }
  return options;
}

/** Parses an option that takes a value. Returns false if `word` is not such an option. */
function readOptionWithValue(
  options: Options,
  { option, value, nowMs }: { option: ByteString; value: ByteString; nowMs: number },
): boolean {
  if (isKeyword(option, 'IDLE')) options.deliveredAtMs = nowMs - integerArg(value, INVALID_IDLE);
  else if (isKeyword(option, 'TIME')) options.deliveredAtMs = integerArg(value, INVALID_TIME);
  else if (isKeyword(option, 'RETRYCOUNT')) {
    const count = int64Arg(value, INVALID_RETRYCOUNT);
    options.deliveryCount = count < 0 ? undefined : count;
  } else if (isKeyword(option, 'LASTID')) options.lastId = idArg(value);
  else return false;
  return true;
}

function claimAll(
  ctx: Context,
  claim: ClaimRequest,
  ids: readonly StreamId[],
): { readonly claimed: Reply; readonly hasPropagatedLastId: boolean } {
  const { stream, group, options } = claim;
  const claimed: Reply[] = [];
  let { consumer } = claim;
  let hasPropagatedLastId = false;
  for (const id of ids) {
    const existing = group.pending.get(id);
    const fields = stream.log.get(id);
    if (fields === undefined) {
      if (existing !== undefined && dropDeletedPendingEntry(ctx, claim, existing)) hasPropagatedLastId = true;
      continue;
    }
    if (existing === undefined ? !options.force : !existing.isIdle(claim.minIdleMs, ctx.nowMs())) continue;
    consumer ??= touchConsumer(ctx, claim, claim.consumerName);
    const nack = existing ?? group.addPending(id, consumer, claim.deliveredAtMs);
    if (existing !== undefined) group.assign(nack, consumer, claim.deliveredAtMs);
    consumer.activeAtMs = ctx.nowMs();
    if (options.deliveryCount !== undefined) nack.deliveryCount = options.deliveryCount;
    else if (!options.justId) nack.incrementDeliveryCount();
    claimed.push(options.justId ? formatStreamId(id) : entryReply(id, fields));
    if (propagateClaim(ctx, claim, nack)) hasPropagatedLastId = true;
    ctx.dirty++;
  }
  return { claimed, hasPropagatedLastId };
}

/**
 * Removes a pending entry whose stream entry has been deleted, here and on replicas. Returns whether the propagated
 * command carries the group's last delivered ID.
 */
export function dropDeletedPendingEntry(ctx: Context, found: GroupLookup, nack: Nack): boolean {
  const hasPropagatedLastId = propagateClaim(ctx, found, nack);
  ctx.dirty++;
  found.group.acknowledge(nack);
  return hasPropagatedLastId;
}
