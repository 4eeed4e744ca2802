/** Commands that iterate over the keyspace: KEYS, SCAN and RANDOMKEY. */

import type { ByteString } from '../../../base/bytes.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { compileGlob } from '../../../base/structs/glob.ts';
import type { CommandSpec } from '../../core/command/command.ts';
import { cursorArg, parseScanOptions, scanReply } from '../../core/command/scan.ts';
import { command } from '../../core/run/handler.ts';
import { typeOf } from '../../keyspace/value/value.ts';

const baseSpec = { group: 'generic', flags: 'readonly' } as const satisfies Partial<CommandSpec>;

export const keys = command(
  {
    ...baseSpec,
    name: 'keys',
    summary: 'Returns all keys whose names match a pattern.',
    since: '1.0.0',
    complexity: 'O(N) where N is the number of keys in the database',
    cost: 'keyspace',
    arity: 2,
    acl: 'keyspace read slow dangerous',
    tips: ['request_policy:all_shards', 'nondeterministic_output_order'],
    syntax: 'pattern',
    reply: 'string[*]',
  },
  (ctx, argv) => {
    const matches = compileGlob(argv[1]);
    return ctx.db.keys((key) => {
      if (!matches(key)) return false;
      allocationMeter.reserveOrThrow(ESTIMATED_BYTES.pushed);
      return true;
    });
  },
);

/** The valid arguments of SCAN TYPE, for versions that reject unknown types. */
const SCAN_TYPE_NAMES: ReadonlySet<string> = new Set([
  'string',
  'list',
  'set',
  'zset',
  'hash',
  'stream',
  'module',
]);

export const scan = command(
  {
    ...baseSpec,
    name: 'scan',
    summary: 'Iterates over the keys of the database, a few at a time.',
    since: '2.8.0',
    complexity: 'O(1) for each call, O(N) for a full iteration, where N is the number of keys',
    cost: 'cursor',
    arity: -2,
    acl: 'keyspace read slow',
    tips: ['nondeterministic_output', 'request_policy:special'],
    syntax: 'cursor [MATCH pattern] [COUNT count] [TYPE type +6.0.0]',
  },
  (ctx, argv) => {
    const cursor = cursorArg(argv[1], ctx.compat);
    const { count, matchesPattern, type } = parseScanOptions(ctx.compat, argv, 'keys');
    const wanted = type?.toLowerCase();
    if (wanted !== undefined && ctx.compat.rejectsUnknownTypes && !SCAN_TYPE_NAMES.has(wanted))
      throw new ErrorReply(`ERR unknown type name '${type}'`);
    const found: ByteString[] = [];
    const next = ctx.db.scan(cursor, count, (key, value) => {
      if (matchesPattern !== undefined && !matchesPattern(key)) return;
      allocationMeter.reserveOrThrow(ESTIMATED_BYTES.pushed);
      if (wanted === undefined || typeOf(value).toLowerCase() === wanted) found.push(key);
    });
    return scanReply(next, found);
  },
);

export const randomkey = command(
  {
    ...baseSpec,
    name: 'randomkey',
    summary: 'Returns a random key from the database.',
    since: '1.0.0',
    complexity: 'O(1)',
    arity: 1,
    acl: 'keyspace read slow',
    tips: ['request_policy:all_shards', 'nondeterministic_output'],
    syntax: '',
    reply: 'string?',
  },
  ({ world, db }) => db.randomKey(() => world.random()) ?? null,
);
