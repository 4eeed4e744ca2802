/** Set commands that query, add, remove or move individual members. */
import { EMPTY_ARRAY, type Reply, SetReply } from '../../../base/reply.ts';
import { arg } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import { cursorArg, parseScanOptions, scanReply } from '../../core/command/scan.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpSetForRead, lookUpSetForWrite, SetValue } from '../../keyspace/value/set.ts';

export const sadd = command(
  {
    name: 'sadd',
    summary: 'Adds members to a set, creating the set if necessary.',
    since: '1.0.0',
    group: 'set',
    complexity: 'O(N) where N is the number of members given.',
    arity: -3,
    flags: 'write denyoom fast',
    acl: 'write set fast',
    keys: [keyAt(1, 'RW INSERT')],
    syntax: 'key member ...',
    reply: 'integer',
    history: ['2.4.0 Accepts multiple members.'],
  },
  (ctx, argv) => {
    const key = argv[1];
    let set = lookUpSetForWrite(ctx, key);
    const { config } = ctx;
    if (set === undefined)
      ctx.db.put(key, (set = SetValue.forExpectedSize(argv.length - 2, argv[2], config)));
    let added = 0;
    for (let i = 2; i < argv.length; i++) if (set.add(arg(argv, i), config)) added++;
    if (added > 0) ctx.recordWrite('s', 'sadd', key, added);
    return added;
  },
);

export const srem = command(
  {
    name: 'srem',
    summary: 'Removes members from a set, and deletes the key if it becomes empty.',
    since: '1.0.0',
    group: 'set',
    complexity: 'O(N) where N is the number of members given.',
    arity: -3,
    flags: 'write fast',
    acl: 'write set fast',
    keys: [keyAt(1, 'RW DELETE')],
    syntax: 'key member ...',
    reply: 'integer',
    history: ['2.4.0 Accepts multiple members.'],
  },
  (ctx, argv) => {
    const key = argv[1];
    const set = lookUpSetForWrite(ctx, key);
    if (set === undefined) return 0;
    let removed = 0;
    for (let i = 2; i < argv.length && set.size > 0; i++) if (set.delete(arg(argv, i))) removed++;
    if (removed === 0) return 0;
    ctx.recordWrite('s', 'srem', key, removed);
    if (set.size === 0) ctx.deleteEmptiedKey(key);
    return removed;
  },
);

export const sismember = command(
  {
    name: 'sismember',
    summary: 'Returns whether a member is in a set.',
    since: '1.0.0',
    group: 'set',
    complexity: 'O(1)',
    arity: 3,
    flags: 'readonly fast',
    acl: 'read set fast',
    keys: [keyAt(1, 'RO')],
    syntax: 'key member',
    reply: 'integer',
  },
  (ctx, argv) => (lookUpSetForRead(ctx, argv[1])?.has(argv[2]) ? 1 : 0),
);

export const smismember = command(
  {
    name: 'smismember',
    summary: 'Returns whether each of several members is in a set.',
    since: '6.2.0',
    group: 'set',
    complexity: 'O(N) where N is the number of members given.',
    arity: -3,
    flags: 'readonly fast',
    acl: 'read set fast',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key member ...',
    reply: 'integer[n]',
  },
  (ctx, argv) => {
    const set = lookUpSetForRead(ctx, argv[1]);
    const answers: Reply[] = [];
    for (let i = 2; i < argv.length; i++) answers.push(set?.has(arg(argv, i)) ? 1 : 0);
    return answers;
  },
);

export const scard = command(
  {
    name: 'scard',
    summary: 'Returns how many members a set has.',
    since: '1.0.0',
    group: 'set',
    complexity: 'O(1)',
    arity: 2,
    flags: 'readonly fast',
    acl: 'read set fast',
    keys: [keyAt(1, 'RO')],
    syntax: 'key',
    reply: 'integer',
  },
  (ctx, argv) => lookUpSetForRead(ctx, argv[1])?.size ?? 0,
);

export const smembers = command(
  {
    name: 'smembers',
    summary: 'Returns all members of a set.',
    since: '1.0.0',
    group: 'set',
    complexity: 'O(N) where N is the size of the set.',
    arity: 2,
    flags: 'readonly',
    acl: 'read set slow',
    keys: [keyAt(1, 'RO ACCESS')],
    tips: ['nondeterministic_output_order'],
    syntax: 'key',
    reply: 'string[*]',
  },
  (ctx, argv) => new SetReply(lookUpSetForRead(ctx, argv[1])?.members().slice() ?? EMPTY_ARRAY),
);

export const smove = command(
  {
    name: 'smove',
    summary: 'Moves a member from one set to another.',
    since: '1.0.0',
    group: 'set',
    complexity: 'O(1)',
    arity: 4,
    flags: 'write fast',
    acl: 'write set fast',
    keys: [keyAt(1, 'RW ACCESS DELETE'), keyAt(2, 'RW INSERT')],
    syntax: 'source destination@1 member',
    reply: 'integer',
  },
  (ctx, argv) => {
    const [, from, to, member] = argv;
    const source = lookUpSetForWrite(ctx, from);
    if (source === undefined) return 0;
    let destination = lookUpSetForWrite(ctx, to);
    if (source === destination) return source.has(member) ? 1 : 0;
    if (!source.delete(member)) return 0;
    ctx.recordWrite('s', 'srem', from);
    if (source.size === 0) ctx.deleteEmptiedKey(from);
    const { config } = ctx;
    if (destination === undefined)
      ctx.db.put(to, (destination = SetValue.forExpectedSize(1, member, config)));
    if (destination.add(member, config)) ctx.recordWrite('s', 'sadd', to);
    return 1;
  },
);

export const sscan = command(
  {
    name: 'sscan',
    summary: 'Iterates over the members of a set.',
    since: '2.8.0',
    group: 'set',
    complexity: 'O(1) per call, O(N) for a full iteration, where N is the size of the set.',
    cost: 'cursor',
    arity: -3,
    flags: 'readonly',
    acl: 'read set slow',
    keys: [keyAt(1, 'RO ACCESS')],
    tips: ['nondeterministic_output'],
    syntax: 'key cursor [MATCH pattern] [COUNT count]',
  },
  (ctx, argv) => {
    const cursor = cursorArg(argv[2], ctx.compat);
    const set = lookUpSetForRead(ctx, argv[1]);
    if (set === undefined) return scanReply(0, EMPTY_ARRAY);
    const { count, matchesPattern } = parseScanOptions(ctx.compat, argv, 'set');
    const found: Reply[] = [];
    const next = set.scan(cursor, count, (member) => {
      if (matchesPattern === undefined || matchesPattern(member)) found.push(member);
    });
    return scanReply(next, found);
  },
);
