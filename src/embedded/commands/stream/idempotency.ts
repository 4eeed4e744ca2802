/** Idempotent producers (Redis 8.6): the IDMP and IDMPAUTO options of XADD, and the commands XCFGSET and XIDMPRECORD. */
import { type ByteString, fromBuffer } from '../../../base/bytes.ts';
import { NO_SUCH_KEY, SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, OK } from '../../../base/reply.ts';
import { compareStreamIds, type StreamId, type Uint64 } from '../../../base/structs/stream-id.ts';
import { xxh128 } from '../../../base/structs/xxh3/xxh128.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { addUint64, lookUpStreamForWrite, type Stream } from '../../keyspace/value/stream/stream.ts';
import { idArg } from './id.ts';

/** The IDMP or IDMPAUTO option of an XADD. */
export interface IdempotencyOption {
  /** The option's name, the producer ID, and for IDMP the message's idempotency ID. */
  readonly args: readonly ByteString[];
}

/** The identity of a message: its producer and its idempotency ID. */
export interface MessageIdentity {
  readonly producer: ByteString;
  readonly idempotencyId: ByteString;
}

/**
 * Parses IDMP or IDMPAUTO at index `at`. Returns undefined if the argument is something else.
 * @throws ErrorReply if an ID is empty, or if the request has an `earlier` such option
 */
export function parseIdempotencyOption(
  argv: Argv,
  at: number,
  earlier: IdempotencyOption | undefined,
): IdempotencyOption | undefined {
  const length = isKeyword(argv[at], 'IDMP') ? 3 : isKeyword(argv[at], 'IDMPAUTO') ? 2 : 0;
  if (length === 0 || at + length > argv.length) return undefined;
  if (earlier !== undefined) throw new ErrorReply('ERR syntax error, IDMP/IDMPAUTO specified multiple times');
  const args = argv.slice(at, at + length);
  const empty = args[1] === '' ? 'producer' : args[2] === '' ? 'idempotent' : undefined;
  if (empty === undefined) return { args };
  throw new ErrorReply(`ERR syntax error, ${arg(args, 0).toUpperCase()} requires a non-empty ${empty} ID`);
}

export function identifyMessage({ args }: IdempotencyOption, fields: readonly ByteString[]): MessageIdentity {
  return { producer: arg(args, 1), idempotencyId: args[2] ?? hashFields(fields) };
}

/**
 * Derives the idempotency ID for IDMPAUTO. It doesn't depend on the order of the fields, and equals the one that Redis
 * derives, because snapshots carry these IDs between servers.
 */
function hashFields(fields: readonly ByteString[]): ByteString {
  let [sumLow, sumHigh, xorLow, xorHigh] = [0n, 0n, 0n, 0n];
  for (let at = 0; at < fields.length; at += 2) {
    const field = arg(fields, at);
    const pair = Buffer.from(`${field}\0\0\0\0\0\0\0\0${fields[at + 1]}`, 'latin1');
    pair.writeUInt32LE(field.length, field.length);
    const [low, high] = xxh128(pair);
    sumLow += low;
    sumHigh += high;
    xorLow ^= low;
    xorHigh ^= high;
  }
  const view = new DataView(new ArrayBuffer(16));
  view.setBigUint64(0, sumLow ^ ((xorHigh << 1n) | (xorHigh >> 63n)), true);
  view.setBigUint64(8, sumHigh ^ ((xorLow << 1n) | (xorLow >> 63n)), true);
  return fromBuffer(new Uint8Array(view.buffer));
}

/** A message, with the entry ID that its XADD asks for. */
interface IdempotentMessage {
  readonly identity: MessageIdentity;
  readonly requestedId: { readonly ms: Uint64; readonly seq: Uint64 | undefined } | undefined;
}

/** If the message is a duplicate, counts it and returns the ID of its original entry. */
export function findOriginalEntryId(
  ctx: Context,
  stream: Stream,
  sent: IdempotentMessage,
): StreamId | undefined {
  const { producers } = stream;
  const { producer, idempotencyId } = sent.identity;
  producers.expireIdsOfProducer(producer, ctx.nowMs());
  const original = ctx.keyspace.isReplaying
    ? originalEntryIdOnReplay(stream, sent)
    : producers.findEntryId(producer, idempotencyId);
  if (original !== undefined) producers.duplicateCount = addUint64(producers.duplicateCount, 1);
  return original;
}

/**
 * On replay, the master's decision counts, because our own IDs may expire earlier or later than its IDs did. It gave a
 * new message a new entry ID. A duplicate has `*` if it comes from Redis, and the original ID if it comes from us.
 */
function originalEntryIdOnReplay(
  { lastId }: Stream,
  { requestedId }: IdempotentMessage,
): StreamId | undefined {
  if (requestedId?.seq === undefined) return lastId;
  const given = { ms: requestedId.ms, seq: requestedId.seq };
  return compareStreamIds(given, lastId) <= 0 ? given : undefined;
}

export function recordMessage(
  { producers }: Stream,
  { producer, idempotencyId }: MessageIdentity,
  entry: StreamId,
): void {
  producers.recordMessage(producer, idempotencyId, entry);
  producers.addedCount = addUint64(producers.addedCount, 1);
}

const baseSpec = {
  group: 'stream',
  complexity: 'O(1)',
  acl: 'write stream fast',
  keys: [keyAt(1, 'RW UPDATE')],
  reply: 'OK',
} as const satisfies Partial<CommandSpec>;

const IDEMPOTENCY_LIMITS = [
  { option: 'IDMP-DURATION', field: 'durationSeconds', max: 86_400, unit: 'seconds' },
  { option: 'IDMP-MAXSIZE', field: 'maxSize', max: 10_000, unit: 'entries' },
] as const;

export const xcfgset = command(
  {
    ...baseSpec,
    name: 'xcfgset',
    summary:
      'Sets how long, and how many, idempotency IDs a stream remembers. A change forgets the current IDs.',
    since: '8.6.0',
    arity: -2,
    flags: 'write fast',
    syntax: 'key [IDMP-DURATION seconds!positive] [IDMP-MAXSIZE count!positive]',
  },
  (ctx, argv) => {
    const { producers } = requireStream(ctx, argv[1]);
    for (const [field, value] of parseIdempotencyLimits(argv)) {
      if (producers[field] === value) continue;
      producers[field] = value;
      producers.clear();
      ctx.dirty++;
    }
    return OK;
  },
);

function parseIdempotencyLimits(
  argv: Argv,
): ReadonlyMap<(typeof IDEMPOTENCY_LIMITS)[number]['field'], number> {
  const given = new Map<(typeof IDEMPOTENCY_LIMITS)[number]['field'], number>();
  for (let at = 2; at < argv.length; at += 2) {
    const limit = IDEMPOTENCY_LIMITS.find(({ option }) => isKeyword(argv[at], option));
    if (limit === undefined || at + 1 === argv.length) throw SYNTAX_ERROR;
    const { option, field, max, unit } = limit;
    if (given.has(field)) throw new ErrorReply(`ERR ${option} specified multiple times`);
    const value = integerArg(arg(argv, at + 1));
    if (value < 1 || value > max) throw new ErrorReply(`ERR ${option} must be between 1 and ${max} ${unit}`);
    given.set(field, value);
  }
  if (given.size === 0) throw new ErrorReply('ERR At least one parameter must be specified');
  return given;
}

export const xidmprecord = command(
  {
    ...baseSpec,
    name: 'xidmprecord',
    summary: 'Records the idempotency ID of an existing stream entry. Used in AOF rewrites.',
    since: '8.6.2',
    arity: 5,
    flags: 'write denyoom fast',
    syntax: 'key producer-id idempotent-id id',
  },
  (ctx, [, key, producer, idempotencyId, idText]) => {
    const id = idArg(idText);
    if (producer === '') throw new ErrorReply('ERR producer ID must be non-empty');
    if (idempotencyId === '') throw new ErrorReply('ERR idempotent ID must be non-empty');
    const stream = requireStream(ctx, key);
    if (!stream.log.has(id)) throw new ErrorReply('ERR No such message in stream');
    // On replay, a known ID is one that had already expired on the master.
    const known = ctx.keyspace.isReplaying
      ? undefined
      : stream.producers.findEntryId(producer, idempotencyId);
    if (known === undefined) {
      recordMessage(stream, { producer, idempotencyId }, id);
      ctx.dirty++;
    } else if (compareStreamIds(known, id) !== 0)
      throw new ErrorReply('ERR IID already exists for this producer with a different stream ID');
    return OK;
  },
);

function requireStream(ctx: Context, key: ByteString): Stream {
  const stream = lookUpStreamForWrite(ctx, key);
  if (stream === undefined) throw NO_SUCH_KEY;
  return stream;
}
