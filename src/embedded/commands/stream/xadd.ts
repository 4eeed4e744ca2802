/** XADD: appends an entry, with a given or a generated id, and may trim the stream. */
import type { ByteString } from '../../../base/bytes.ts';
import { wrongArity } from '../../../base/error-reply.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import {
  compareStreamIds,
  nextStreamId,
  type StreamId,
  type Uint64,
} from '../../../base/structs/stream-id.ts';
import { isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { formatStreamId, parseAutoSequenceId } from '../../keyspace/value/stream/id.ts';
import { lookUpStreamForWrite, Stream } from '../../keyspace/value/stream/stream.ts';
import { idArg } from './id.ts';
import {
  findOriginalEntryId,
  type IdempotencyOption,
  identifyMessage,
  parseIdempotencyOption,
  recordMessage,
} from './idempotency.ts';
import { POLICY_SYNTAX, TrimOptions } from './xtrim.ts';

const WRONG_ARITY = wrongArity('xadd');
const ID_TOO_SMALL = new ErrorReply(
  'ERR The ID specified in XADD is equal or smaller than the target stream top item',
);
const ID_WITH_IDMP = new ErrorReply(
  'ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs',
);
const ID_ZERO = new ErrorReply('ERR The ID specified in XADD must be greater than 0-0');
const IDS_EXHAUSTED = new ErrorReply(
  'ERR The stream has exhausted the last possible ID, unable to add more items',
);

/** The misleading error that Redis 7.0 returns when the sequence numbers of a millisecond are exhausted. */
const SEQUENCE_EXHAUSTED = new ErrorReply('ERR Elements are too large to be stored');

/** The requested ID: explicit, milliseconds only (`5-*`), or undefined for `*`. */
type RequestedId = StreamId | { readonly ms: Uint64; readonly seq: undefined } | undefined;

interface XaddRequest {
  readonly id: RequestedId;
  readonly idPosition: number;
  readonly mayCreateStream: boolean;
  /** The trimming options. Undefined if `*` directly follows the key. */
  readonly trimOptions: TrimOptions | undefined;
  readonly idempotency: IdempotencyOption | undefined;
}

export const xadd = command(
  {
    name: 'xadd',
    summary: 'Appends an entry to a stream, creating the stream if necessary, and returns the entry ID.',
    since: '5.0.0',
    group: 'stream',
    complexity: 'O(1), and O(n) for n entries removed by trimming',
    arity: -5,
    flags: 'write denyoom fast',
    acl: 'write stream fast',
    tips: ['nondeterministic_output'],
    keys: [
      {
        ...keyAt(1, 'RW UPDATE'),
        notes: 'UPDATE instead of INSERT because of the optional trimming feature',
      },
    ],
    syntax: `key [NOMKSTREAM +6.2.0] [${POLICY_SYNTAX} +8.2.0] [idempotency!one(IDMPAUTO producer-id|IDMP idmp(producer-id idempotent-id)) +8.6.0] [trim(strategy(MAXLEN|MINID +6.2.0) [operator(equal==|approximately=~)] threshold [LIMIT count +6.2.0])] id_or_auto(auto_id=*|id!id) field_value(field value) ...`,
    reply: 'string | string? with NOMKSTREAM',
    history: ['7.0.0 An ID can specify only the time, as `<ms>-*`.'],
  },
  (ctx, argv) => {
    const request = parseXaddRequest(ctx, argv);
    const key = argv[1];
    let stream = lookUpStreamForWrite(ctx, key);
    if (stream === undefined && !request.mayCreateStream) return null;
    const identity =
      request.idempotency && identifyMessage(request.idempotency, argv.slice(request.idPosition + 1));
    const original =
      identity && stream && findOriginalEntryId(ctx, stream, { identity, requestedId: request.id });
    if (original !== undefined) return replyToDuplicate(ctx, argv, request, original);
    const lastId = stream?.lastId;
    const id = chooseId(ctx, lastId, request.id);
    if (stream === undefined) {
      stream = Stream.withConfig(ctx.config);
      ctx.db.put(key, stream);
    }
    if (identity !== undefined) recordMessage(stream, identity, id);
    return append(ctx, argv, { request, stream, id });
  },
);

function parseXaddRequest(ctx: Context, argv: Argv): XaddRequest {
  let trimOptions: TrimOptions | undefined;
  let idempotency: IdempotencyOption | undefined;
  let mayCreateStream = true;
  let at = 2;
  while (at < argv.length) {
    const argument = arg(argv, at);
    if (argument === '*') break;
    trimOptions ??= new TrimOptions(ctx);
    const end = trimOptions.parseOption(argv, at);
    if (end > at) at = end;
    else if (isKeyword(argument, 'NOMKSTREAM')) {
      mayCreateStream = false;
      at++;
    } else {
      const named = ctx.compat.addsIdempotently ? parseIdempotencyOption(argv, at, idempotency) : undefined;
      if (named === undefined) break;
      idempotency = named;
      at += named.args.length;
    }
  }
  const id = at < argv.length ? parseRequestedId(arg(argv, at)) : undefined;
  if (id !== undefined && idempotency !== undefined && !ctx.keyspace.isReplaying) throw ID_WITH_IDMP;
  trimOptions?.validate(false);
  const fieldCount = argv.length - at - 1;
  if (fieldCount < 2 || fieldCount % 2 !== 0) throw WRONG_ARITY;
  if (id !== undefined && id.seq === 0 && id.ms === 0) throw ID_ZERO;
  return { id, idPosition: at, mayCreateStream, trimOptions, idempotency };
}

/**
 * Answers a duplicate message with the ID of its original entry. It is propagated so that replicas count it too, and
 * with that ID, so that no replica can add it as a new entry.
 */
function replyToDuplicate(
  ctx: Context,
  argv: Argv<-5>,
  { idempotency, idPosition }: XaddRequest,
  original: StreamId,
): Reply {
  const text = formatStreamId(original);
  ctx.dirty++;
  ctx.propagateArgv([argv[0], argv[1], ...(idempotency?.args ?? []), text, ...argv.slice(idPosition + 1)]);
  return text;
}

function parseRequestedId(argument: ByteString): RequestedId {
  if (argument === '*') return undefined;
  const ms = parseAutoSequenceId(argument);
  return ms === undefined ? idArg(argument) : { ms, seq: undefined };
}

/**
 * Chooses the ID of the new entry, which must be greater than every earlier ID.
 * @throws ErrorReply if no such ID is possible
 */
function chooseId(ctx: Context, lastId: StreamId | undefined, wanted: RequestedId): StreamId {
  if (lastId === undefined) {
    if (wanted === undefined) return { ms: ctx.nowMs(), seq: 0 };
    if (wanted.seq === undefined) return { ms: wanted.ms, seq: wanted.ms === 0 ? 1 : 0 };
    return wanted;
  }
  const next = nextStreamId(lastId);
  if (next === undefined) throw IDS_EXHAUSTED;
  if (wanted === undefined) {
    const nowMs = ctx.nowMs();
    return nowMs > lastId.ms ? { ms: nowMs, seq: 0 } : next;
  }
  if (wanted.seq === undefined) {
    if (wanted.ms > lastId.ms) return { ms: wanted.ms, seq: 0 };
    if (wanted.ms < lastId.ms) throw ID_TOO_SMALL;
    if (next.ms > lastId.ms) throw ctx.compat.reportsExhaustedSequence ? ID_TOO_SMALL : SEQUENCE_EXHAUSTED;
    return next;
  }
  if (compareStreamIds(wanted, lastId) <= 0) throw ID_TOO_SMALL;
  return wanted;
}

interface AppendPlan {
  readonly request: XaddRequest;
  readonly stream: Stream;
  readonly id: StreamId;
}

function append(ctx: Context, argv: Argv<-5>, { request, stream, id }: AppendPlan): Reply {
  const key = argv[1];
  const { server } = ctx;
  const { trimOptions, idPosition, idempotency } = request;
  stream.append(id, argv.slice(idPosition + 1));
  const text = formatStreamId(id);
  ctx.recordWrite('t', 'xadd', key);
  const trim = trimOptions?.strategy;
  if (trim !== undefined && (trimOptions?.trimStream(stream) ?? 0) > 0) ctx.notify('t', 'xtrim', key);
  server.waiting.markReady(ctx.db, key);
  if (!server.effects.hasListeners) return text;
  if (trimOptions?.strategy?.approximate === true) {
    const mayCreate = request.mayCreateStream ? [] : ['NOMKSTREAM'];
    const args = [...(idempotency?.args ?? []), ...trimOptions.exactTrimArgs(argv, stream)];
    ctx.propagateArgv([argv[0], key, ...mayCreate, ...args, text, ...argv.slice(idPosition + 1)]);
  } else if (request.id?.seq === undefined) {
    ctx.propagateArgv([...argv.slice(0, idPosition), text, ...argv.slice(idPosition + 1)]);
  }
  return text;
}
