/** Commands for the TTL of individual hash fields (Redis 7.4): the HEXPIRE and HTTL families, and HPERSIST. */
import { type ByteString, toUpper } from '../../../base/bytes.ts';
import { replaceLineBreaks, SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type Command, type CommandSpec } from '../../core/command/command.ts';
import { EX, EXAT, type ExpireTimeFormat, PX, PXAT } from '../../core/command/expire-time.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { mayExpireAt, parseExpireConditions } from '../../core/key/expire-condition.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import type { HashValue } from '../../keyspace/value/hash.ts';
import { fieldExpireTimeArg, fieldsArg, findFieldsKeyword, lookUpAndParse } from './field-list.ts';
import { lookUpHashForRead } from './read.ts';
import { lookUpHashForWrite } from './write.ts';

const CONDITION_PATTERN = /^(nx|xx|gt|lt)$/i;
const NUMFIELDS_NOT_POSITIVE = new ErrorReply('ERR Parameter `numFields` should be greater than 0');

/** The status codes that these commands return, one for each field in the request. */
const NO_FIELD_CODE = -2;
const NO_EXPIRY_CODE = -1;
const CONDITION_NOT_MET_CODE = 0;
const SUCCESS_CODE = 1;
const DELETED_CODE = 2;

const baseSpec = {
  since: '7.4.0',
  valkeySince: '9.0.0',
  group: 'hash',
  complexity: 'O(N) where N is the number of fields given.',
  acl: 'write hash fast',
  keys: [keyAt(1, 'RW UPDATE')],
} as const satisfies Partial<CommandSpec>;

/** Each command's name, its time unit and origin, and the name of its time argument in COMMAND DOCS. */
const EXPIRE_COMMANDS: readonly (readonly [name: string, form: ExpireTimeFormat, time: string])[] = [
  ['hexpire', EX, 'seconds'],
  ['hpexpire', PX, 'milliseconds'],
  ['hexpireat', EXAT, 'unix-time-seconds'],
  ['hpexpireat', PXAT, 'unix-time-milliseconds'],
];

export const hashExpireCommands: readonly Command[] = EXPIRE_COMMANDS.map(([name, form, time]) =>
  command(
    {
      ...baseSpec,
      name,
      summary: `Sets the expiry of hash fields, in ${time.replaceAll('-', ' ')}.`,
      arity: -6,
      flags: 'write denyoom fast',
      syntax: `key ${time} [condition(NX|XX|GT|LT)] FIELDS fields(numfields<integer> field ...)`,
    },
    (ctx, argv) => expire(ctx, argv, form, name),
  ),
);

interface ExpireRequest {
  readonly atMs: number;
  /** The NX, XX, GT and LT flags, as for EXPIRE. */
  readonly conditionFlags: number;
  readonly fields: readonly ByteString[];
}

function readExpire(ctx: Context, argv: Argv<-6>, form: ExpireTimeFormat, name: string): ExpireRequest {
  if (ctx.compat.treatsFieldsAsValkey) {
    const at = findFieldsKeyword(argv, 3);
    const conditionFlags = parseExpireConditions(argv, at);
    const fields = fieldsArg(ctx, argv, at);
    return { atMs: fieldExpireTimeArg(ctx, argv[2], form, name), conditionFlags, fields };
  }
  const atMs = fieldExpireTimeArg(ctx, argv[2], form, name);
  const flexible = ctx.compat.readsFieldOptionsAnywhere ? readInAnyOrder(argv) : undefined;
  if (flexible !== undefined && !(flexible instanceof ErrorReply)) return { atMs, ...flexible };
  if (flexible !== undefined && ctx.compat.rewordsFieldErrors) throw flexible;
  const end = CONDITION_PATTERN.test(argv[3]) ? 4 : 3;
  return {
    atMs,
    conditionFlags: parseExpireConditions(argv, end),
    fields: fieldsArg(ctx, argv, end, { redisError: NUMFIELDS_NOT_POSITIVE }),
  };
}

/**
 * Parses the condition and the fields in either order, as Redis 8.4 does. An error is returned rather than thrown,
 * because the default engine accepts the new order but keeps the older messages.
 */
function readInAnyOrder(argv: Argv<-6>): Omit<ExpireRequest, 'atMs'> | ErrorReply {
  const conditions = new Set<ByteString>();
  let fields: readonly ByteString[] | undefined;
  for (let at = 3; at < argv.length; at++) {
    const argument = arg(argv, at);
    if (CONDITION_PATTERN.test(argument)) {
      conditions.add(toUpper(argument));
      continue;
    }
    if (!isKeyword(argument, 'FIELDS'))
      return new ErrorReply(replaceLineBreaks(`ERR unknown argument: ${argument}`));
    if (fields !== undefined) return new ErrorReply('ERR FIELDS keyword specified multiple times');
    if (at + 2 >= argv.length)
      return new ErrorReply('ERR FIELDS requires at least numfields and one field argument');
    const count = parseInt64(arg(argv, ++at));
    if (typeof count !== 'number' || count < 1 || count >= 2 ** 31) return NUMFIELDS_NOT_POSITIVE;
    fields = argv.slice(at + 1, at + 1 + count);
    if (fields.length < count) return new ErrorReply('ERR wrong number of arguments');
    at += count;
  }
  if (fields === undefined) return new ErrorReply('ERR missing FIELDS argument');
  if (conditions.size > 1) return new ErrorReply('ERR Multiple condition flags specified');
  const inOrder = [argv[0], argv[1], argv[2], ...conditions] as const;
  return { conditionFlags: parseExpireConditions(inOrder, inOrder.length), fields };
}

function expire(ctx: Context, argv: Argv<-6>, form: ExpireTimeFormat, name: string): Reply {
  const { hash, request } = lookUpAndParse(
    ctx,
    () => lookUpHashForWrite(ctx, argv[1]),
    () => readExpire(ctx, argv, form, name),
  );
  const { atMs, conditionFlags, fields } = request;
  if (hash === undefined) return fields.map(() => NO_FIELD_CODE);
  const replies = fields.map((field) => {
    if (!hash.has(field)) return NO_FIELD_CODE;
    return mayExpireAt(atMs, hash.expiryOf(field), conditionFlags)
      ? setExpiry(ctx, hash, field, atMs)
      : CONDITION_NOT_MET_CODE;
  });
  const answered = (reply: number): readonly ByteString[] => fields.filter((_, i) => replies[i] === reply);
  notifyAndPropagateExpiries(ctx, argv[1], {
    hash,
    atMs,
    updated: answered(SUCCESS_CODE),
    deleted: answered(DELETED_CODE),
  });
  return replies;
}

/** Sets a field's expire time, or deletes the field if that time has already passed. Returns the reply code. */
export function setExpiry(ctx: Context, hash: HashValue, field: ByteString, atMs: number): number {
  if (atMs > ctx.nowMs() || ctx.keyspace.expiredKeyPolicy !== 'removed') {
    hash.setExpiry(field, atMs);
    return SUCCESS_CODE;
  }
  hash.delete(field);
  return DELETED_CODE;
}

/** The fields that were given a TTL, and the fields that were deleted because the expire time had already passed. */
export interface ChangedFields {
  readonly hash: HashValue;
  readonly atMs: number;
  readonly updated: readonly ByteString[];
  readonly deleted: readonly ByteString[];
}

/** Publishes the keyspace notifications and propagates the commands for changed field TTLs. */
export function notifyAndPropagateExpiries(
  ctx: Context,
  key: ByteString,
  { hash, atMs, updated, deleted }: ChangedFields,
): void {
  ctx.propagateAs();
  if (updated.length > 0) {
    ctx.server.fieldExpiry.trackHash(ctx.db, key, hash);
    ctx.propagateArgv(['HPEXPIREAT', key, String(atMs), 'FIELDS', String(updated.length), ...updated]);
    ctx.recordFieldWrite('hexpire', key, updated);
  }
  if (deleted.length === 0) return;
  ctx.propagateArgv(['HDEL', key, ...deleted]);
  ctx.recordFieldWrite(ctx.compat.treatsFieldsAsValkey ? 'hexpired' : 'hdel', key, deleted);
  if (hash.size === 0) ctx.deleteEmptiedKey(key);
}

export const hpersist = command(
  {
    ...baseSpec,
    name: 'hpersist',
    summary: 'Removes the expiry from hash fields.',
    arity: -5,
    flags: 'write fast',
    syntax: 'key FIELDS fields(numfields<integer> field ...)',
  },
  (ctx, argv) => {
    const { hash, request: fields } = lookUpAndParse(
      ctx,
      () => lookUpHashForWrite(ctx, argv[1]),
      () => fieldsArg(ctx, argv, 2),
    );
    if (hash === undefined) return fields.map(() => NO_FIELD_CODE);
    const replies = fields.map((field) => {
      if (!hash.has(field)) return NO_FIELD_CODE;
      return hash.clearExpiry(field) ? SUCCESS_CODE : NO_EXPIRY_CODE;
    });
    const persisted = fields.filter((_, i) => replies[i] === SUCCESS_CODE);
    if (persisted.length > 0) ctx.recordFieldWrite('hpersist', argv[1], persisted);
    return replies;
  },
);

/** Commands that return a field's remaining TTL or absolute expire time, in seconds (rounded up) or milliseconds. */
const TTL_COMMANDS: readonly (readonly [name: string, unitMs: number, isLeft: boolean, what: string])[] = [
  ['httl', 1000, true, 'the remaining TTL of hash fields, in seconds'],
  ['hpttl', 1, true, 'the remaining TTL of hash fields, in milliseconds'],
  ['hexpiretime', 1000, false, 'the expiry time of hash fields, in Unix seconds'],
  ['hpexpiretime', 1, false, 'the expiry time of hash fields, in Unix milliseconds'],
];

export const hashTimeCommands: readonly Command[] = TTL_COMMANDS.map(([name, unitMs, isLeft, what]) =>
  command(
    {
      ...baseSpec,
      name,
      summary: `Returns ${what}.`,
      arity: -5,
      flags: 'readonly fast',
      acl: 'read hash fast',
      keys: [keyAt(1, 'RO ACCESS')],
      ...(isLeft && { tips: ['nondeterministic_output'] }),
      syntax: 'key FIELDS fields(numfields<integer> field ...)',
    },
    (ctx, argv) => {
      const { hash, request: fields } = lookUpAndParse(
        ctx,
        () => lookUpHashForRead(ctx, argv[1]),
        () => fieldsArg(ctx, argv, 2, { valkeyError: SYNTAX_ERROR }),
      );
      const fromMs = isLeft ? ctx.nowMs() : 0;
      return fields.map((field) => {
        if (hash === undefined || !hash.has(field)) return NO_FIELD_CODE;
        const atMs = hash.expiryOf(field);
        return atMs === undefined ? NO_EXPIRY_CODE : Math.ceil((atMs - fromMs) / unitMs);
      });
    },
  ),
);
