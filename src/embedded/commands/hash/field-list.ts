/**
 * Argument parsing shared by the field expiration commands: `FIELDS numfields field ...`, and expire times. Valkey
 * implemented these commands separately, with different error messages. It also parses the request before looking up
 * the key, whereas Redis does so afterwards.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { int64Arg, isKeyword } from '../../core/command/argument.ts';
import { type ExpireTimeFormat, expireTimeArg, invalidExpireTime } from '../../core/command/expire-time.ts';
import type { Context } from '../../core/run/context.ts';
import type { HashValue } from '../../keyspace/value/hash.ts';

const MISSING_FIELDS_KEYWORD = new ErrorReply(
  'ERR Mandatory argument FIELDS is missing or not at the right position',
);
const FIELD_COUNT_MISMATCH = new ErrorReply(
  'ERR The `numfields` parameter must match the number of arguments',
);
const FIELD_COUNT_NOT_POSITIVE = new ErrorReply('ERR Number of fields must be a positive integer');
const NEGATIVE_TIME = new ErrorReply('ERR invalid expire time, must be >= 0');
/** Valkey's single error for any invalid field count. */
export const VALKEY_BAD_FIELD_COUNT = new ErrorReply(
  'ERR numfields should be greater than 0 and match the provided number of fields',
);
/** The latest expire time that Redis can store for a field. */
const MAX_EXPIRE_AT_MS = 2 ** 46 - 1;

/**
 * Looks up the hash and parses the request. Valkey parses first and Redis looks up first, and we follow the emulated
 * server, because the order determines which error is reported if both steps fail.
 */
export function lookUpAndParse<Read>(
  { compat }: Context,
  lookUp: () => HashValue | undefined,
  read: () => Read,
): { readonly hash: HashValue | undefined; readonly request: Read } {
  const early = compat.treatsFieldsAsValkey ? read() : undefined;
  const hash = lookUp();
  return { hash, request: early ?? read() };
}

/** The errors that `fieldsArg` throws for an invalid field count, which differ between commands. */
export interface FieldCountErrors {
  readonly redisError?: ErrorReply;
  /** The error for any invalid count when imitating Valkey. Not used when imitating Redis. */
  readonly valkeyError?: ErrorReply;
}

/** Parses `FIELDS numfields field ...`, from index `at` to the end of the request. @throws ErrorReply */
export function fieldsArg(
  { compat }: Context,
  argv: readonly ByteString[],
  at: number,
  { redisError = FIELD_COUNT_NOT_POSITIVE, valkeyError = VALKEY_BAD_FIELD_COUNT }: FieldCountErrors = {},
): readonly ByteString[] {
  const isValkey = compat.treatsFieldsAsValkey;
  if (!isKeyword(argv[at], 'FIELDS')) throw isValkey ? SYNTAX_ERROR : MISSING_FIELDS_KEYWORD;
  const fields = argv.slice(at + 2);
  const text = argv[at + 1] ?? ('' as ByteString);
  if (isValkey) {
    const count = int64Arg(text);
    if (count < 1 || fields.length !== Number(count)) throw valkeyError;
    return fields;
  }
  const count = parseInt64(text);
  if (count === undefined || count < 1) throw redisError;
  if (fields.length !== Number(count)) throw FIELD_COUNT_MISMATCH;
  return fields;
}

/** Parses a field's expire time to a Unix time in ms, which may be in the past. @throws ErrorReply */
export function fieldExpireTimeArg(
  ctx: Context,
  text: ByteString,
  form: ExpireTimeFormat,
  commandName: string,
): number {
  const isValkey = ctx.compat.treatsFieldsAsValkey;
  if (int64Arg(text) < 0) throw isValkey ? invalidExpireTime(commandName) : NEGATIVE_TIME;
  const atMs = expireTimeArg(text, form, { nowMs: ctx.nowMs(), commandName });
  if (atMs > MAX_EXPIRE_AT_MS && !isValkey) throw invalidExpireTime(commandName);
  return atMs;
}

/** Finds the FIELDS keyword at or after index `from`, as Valkey does. @throws ErrorReply if it is missing */
export function findFieldsKeyword(argv: readonly ByteString[], from: number): number {
  const at = argv.findIndex((arg, i) => i >= from && i < argv.length - 1 && isKeyword(arg, 'FIELDS'));
  if (at < 0) throw VALKEY_BAD_FIELD_COUNT;
  return at;
}
