/** Hash commands that set and delete fields: HSET, HMSET, HSETNX, HDEL. */
import type { ByteString } from '../../../base/bytes.ts';
import { wrongArity } from '../../../base/error-reply.ts';
import { OK } from '../../../base/reply.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { NO_FIELDS, type RequestedFields, withoutExpiredFields } from '../../core/key/expired-fields.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { HashValue } from '../../keyspace/value/hash.ts';
import { expectClass } from '../../keyspace/value/value.ts';

export const hset = command(
  {
    name: 'hset',
    summary: 'Sets hash fields, creating the hash if necessary.',
    since: '2.0.0',
    group: 'hash',
    complexity: 'O(N) where N is the number of pairs given.',
    arity: -4,
    flags: 'write denyoom fast',
    acl: 'write hash fast',
    keys: [keyAt(1, 'RW UPDATE')],
    syntax: 'key field_value(field value) ...',
    reply: 'integer',
    history: ['4.0.0 Accepts multiple field-value pairs.'],
  },
  (ctx, argv) => setFields(ctx, argv, 'hset'),
);

export const hmset = command(
  {
    name: 'hmset',
    summary: 'Sets hash fields and returns OK. Use HSET instead.',
    since: '2.0.0',
    group: 'hash',
    complexity: 'O(N) where N is the number of pairs given.',
    arity: -4,
    flags: 'write denyoom fast',
    acl: 'write hash fast',
    keys: [keyAt(1, 'RW UPDATE')],
    syntax: 'key field_value(field value) ...',
    reply: 'OK',
    deprecated: ['4.0.0', '`HSET`, which takes several fields'],
  },
  (ctx, argv) => {
    setFields(ctx, argv, 'hmset');
    return OK;
  },
);

/** Returns how many of the fields are new. */
function setFields(ctx: Context, argv: Argv<-4>, name: string): number {
  if (argv.length % 2 === 1) throw wrongArity(name);
  const key = argv[1];
  const hash = getOrCreateHash(ctx, key, NO_FIELDS);
  const created =
    argv.length === 4
      ? Number(hash.set(argv[2], argv[3], ctx.keyspace))
      : hash.setPairs(argv as readonly ByteString[], 2, ctx.keyspace);
  if (hash.hasFieldTtls) for (let i = 2; i < argv.length; i += 2) hash.clearExpiry(arg(argv, i));
  // Listing the fields would slow down every HSET, so it is only done if events are on.
  if (ctx.keyspace.eventMask === 0) ctx.recordWrite('h', 'hset', key, (argv.length - 2) >>> 1);
  else
    ctx.recordFieldWrite(
      'hset',
      key,
      argv.filter((_, i) => i > 0 && i % 2 === 0),
    );
  return created;
}

export const hsetnx = command(
  {
    name: 'hsetnx',
    summary: 'Sets a hash field unless it already exists.',
    since: '2.0.0',
    group: 'hash',
    complexity: 'O(1)',
    arity: 4,
    flags: 'write denyoom fast',
    acl: 'write hash fast',
    keys: [keyAt(1, 'RW INSERT')],
    syntax: 'key field value',
    reply: 'integer',
  },
  (ctx, argv) => {
    const key = argv[1];
    const hash = getOrCreateHash(ctx, key, argv[2]);
    if (hash.has(argv[2])) return 0;
    hash.set(argv[2], argv[3], ctx.keyspace);
    ctx.recordFieldWrite('hset', key, [argv[2]]);
    return 1;
  },
);

export const hdel = command(
  {
    name: 'hdel',
    summary: 'Removes fields from a hash, and deletes the key if it becomes empty.',
    since: '2.0.0',
    group: 'hash',
    complexity: 'O(N) where N is the number of fields given.',
    arity: -3,
    flags: 'write fast',
    acl: 'write hash fast',
    keys: [keyAt(1, 'RW DELETE')],
    syntax: 'key field ...',
    reply: 'integer',
    history: ['2.4.0 Accepts multiple fields.'],
  },
  (ctx, argv) => {
    const key = argv[1];
    const hash = lookUpHashForWrite(ctx, key, NO_FIELDS);
    if (hash === undefined) return 0;
    const fields: ByteString[] | undefined = ctx.keyspace.eventMask === 0 ? undefined : [];
    let deleted = 0;
    for (let i = 2; i < argv.length && hash.size > 0; i++) {
      if (!hash.delete(arg(argv, i))) continue;
      deleted++;
      fields?.push(arg(argv, i));
    }
    if (deleted === 0) return 0;
    if (fields === undefined) ctx.recordWrite('h', 'hdel', key, deleted);
    else ctx.recordFieldWrite('hdel', key, fields);
    if (hash.size === 0) ctx.deleteEmptiedKey(key);
    return deleted;
  },
);

/** Looks up a hash for writing. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpHashForWrite(
  ctx: Context,
  key: ByteString,
  named?: RequestedFields,
): HashValue | undefined {
  return withoutExpiredFields(ctx, key, expectClass(ctx.db.lookUpForWrite(key), HashValue), named);
}

/**
 * Looks up a hash for writing, creating it if it doesn't exist.
 * @throws ErrorReply WRONGTYPE if the key holds another type
 */
export function getOrCreateHash(ctx: Context, key: ByteString, named?: RequestedFields): HashValue {
  const found = lookUpHashForWrite(ctx, key, named);
  if (found !== undefined) return found;
  const made = new HashValue();
  ctx.db.put(key, made);
  return made;
}
