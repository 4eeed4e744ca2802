/** Hash commands that read: one field, several, or all of them. */

import type { ByteString } from '../../../base/bytes.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { EMPTY_ARRAY, MapReply, type Reply } from '../../../base/reply.ts';
import { arg } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { cursorArg, parseScanOptions, scanReply } from '../../core/command/scan.ts';
import { NO_FIELDS, type RequestedFields, withoutExpiredFields } from '../../core/key/expired-fields.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { HashValue } from '../../keyspace/value/hash.ts';
import { expectClass } from '../../keyspace/value/value.ts';

const EMPTY_MAP = new MapReply(EMPTY_ARRAY);

export const hget = command(
  {
    name: 'hget',
    summary: 'Returns the value of a hash field.',
    since: '2.0.0',
    group: 'hash',
    complexity: 'O(1)',
    arity: 3,
    flags: 'readonly fast',
    acl: 'read hash fast',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key field',
    reply: 'string?',
  },
  (ctx, argv) => lookUpHashForRead(ctx, argv[1], argv[2])?.get(argv[2]) ?? null,
);

export const hmget = command(
  {
    name: 'hmget',
    summary: 'Returns the values of several hash fields.',
    since: '2.0.0',
    group: 'hash',
    complexity: 'O(N) where N is the number of fields given.',
    arity: -3,
    flags: 'readonly fast',
    acl: 'read hash fast',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key field ...',
    reply: 'string?[n]',
  },
  (ctx, argv) => {
    const hash = lookUpHashForRead(ctx, argv[1], argv);
    const values = new Array<Reply>(argv.length - 2);
    for (let i = 2; i < argv.length; i++) values[i - 2] = hash?.get(arg(argv, i)) ?? null;
    return values;
  },
);

export const hgetall = command(
  {
    name: 'hgetall',
    summary: 'Returns all fields and values of a hash.',
    since: '2.0.0',
    group: 'hash',
    complexity: 'O(N) where N is the size of the hash.',
    arity: 2,
    flags: 'readonly',
    acl: 'read hash slow',
    keys: [keyAt(1, 'RO ACCESS')],
    tips: ['nondeterministic_output_order'],
    syntax: 'key',
    reply: 'map',
  },
  (ctx, argv) => {
    const hash = lookUpHashForRead(ctx, argv[1]);
    if (hash === undefined) return EMPTY_MAP;
    allocationMeter.reserveOrThrow(hash.size * 2 * ESTIMATED_BYTES.pushed);
    return new MapReply(hash.pairs());
  },
);

export const hkeys = command(
  {
    name: 'hkeys',
    summary: 'Returns all fields of a hash.',
    since: '2.0.0',
    group: 'hash',
    complexity: 'O(N) where N is the size of the hash.',
    arity: 2,
    flags: 'readonly',
    acl: 'read hash slow',
    keys: [keyAt(1, 'RO ACCESS')],
    tips: ['nondeterministic_output_order'],
    syntax: 'key',
    reply: 'string[*]',
  },
  (ctx, argv) => lookUpHashForRead(ctx, argv[1])?.fields() ?? EMPTY_ARRAY,
);

export const hvals = command(
  {
    name: 'hvals',
    summary: 'Returns all values of a hash.',
    since: '2.0.0',
    group: 'hash',
    complexity: 'O(N) where N is the size of the hash.',
    arity: 2,
    flags: 'readonly',
    acl: 'read hash slow',
    keys: [keyAt(1, 'RO ACCESS')],
    tips: ['nondeterministic_output_order'],
    syntax: 'key',
    reply: 'string[*]',
  },
  (ctx, argv) => lookUpHashForRead(ctx, argv[1])?.values() ?? EMPTY_ARRAY,
);

export const hlen = command(
  {
    name: 'hlen',
    summary: 'Counts the fields in a hash.',
    since: '2.0.0',
    group: 'hash',
    complexity: 'O(1)',
    arity: 2,
    flags: 'readonly fast',
    acl: 'read hash fast',
    keys: [keyAt(1, 'RO')],
    syntax: 'key',
    reply: 'integer',
  },
  (ctx, argv) => lookUpHashForRead(ctx, argv[1], NO_FIELDS)?.size ?? 0,
);

export const hexists = command(
  {
    name: 'hexists',
    summary: 'Returns whether a hash has a field.',
    since: '2.0.0',
    group: 'hash',
    complexity: 'O(1)',
    arity: 3,
    flags: 'readonly fast',
    acl: 'read hash fast',
    keys: [keyAt(1, 'RO')],
    syntax: 'key field',
    reply: 'integer',
  },
  (ctx, argv) => (lookUpHashForRead(ctx, argv[1], argv[2])?.has(argv[2]) ? 1 : 0),
);

export const hstrlen = command(
  {
    name: 'hstrlen',
    summary: 'Returns the length in bytes of the value of a hash field.',
    since: '3.2.0',
    group: 'hash',
    complexity: 'O(1)',
    arity: 3,
    flags: 'readonly fast',
    acl: 'read hash fast',
    keys: [keyAt(1, 'RO')],
    syntax: 'key field',
    reply: 'integer',
  },
  (ctx, argv) => lookUpHashForRead(ctx, argv[1], argv[2])?.get(argv[2])?.length ?? 0,
);

export const hscan = command(
  {
    name: 'hscan',
    summary: 'Iterates over the fields and values of a hash.',
    since: '2.8.0',
    group: 'hash',
    complexity: 'O(1) for each call, O(N) for a full iteration, where N is the size of the hash.',
    cost: 'cursor',
    arity: -3,
    flags: 'readonly',
    acl: 'read hash slow',
    keys: [keyAt(1, 'RO ACCESS')],
    tips: ['nondeterministic_output'],
    syntax: 'key cursor [MATCH pattern] [COUNT count] [NOVALUES +7.4.0 valkey+8.0.0]',
  },
  (ctx, argv) => {
    const cursor = cursorArg(argv[2], ctx.compat);
    const hash = lookUpHashForRead(ctx, argv[1]);
    if (hash === undefined) return scanReply(0, EMPTY_ARRAY);
    const { count, matchesPattern, omitsValues } = parseScanOptions(ctx.compat, argv, 'hash');
    const found: ByteString[] = [];
    const next = hash.scan(cursor, count, (field, value) => {
      if (matchesPattern !== undefined && !matchesPattern(field)) return;
      allocationMeter.reserveOrThrow(2 * ESTIMATED_BYTES.pushed);
      found.push(field);
      if (!omitsValues) found.push(value);
    });
    return scanReply(next, found);
  },
);

/** Looks up a hash for reading. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpHashForRead(
  ctx: Context,
  key: ByteString,
  named?: RequestedFields,
): HashValue | undefined {
  return withoutExpiredFields(ctx, key, expectClass(ctx.db.lookUpForRead(key), HashValue), named);
}
