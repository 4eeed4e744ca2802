/** List commands that push to one end: LPUSH, RPUSH, LPUSHX, RPUSHX. */
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { ListValue, type Side } from '../../keyspace/value/list.ts';
import { expectClass } from '../../keyspace/value/value.ts';

const baseSpec = {
  group: 'list',
  complexity: 'O(N) where N is the number of elements given.',
  arity: -3,
  flags: 'write denyoom fast',
  acl: 'write list fast',
  keys: [keyAt(1, 'RW INSERT')],
  syntax: 'key element ...',
} as const satisfies Partial<CommandSpec>;

export const lpush = command(
  {
    ...baseSpec,
    name: 'lpush',
    summary: 'Pushes elements onto the head of a list one by one, creating the list if necessary.',
    since: '1.0.0',
    reply: 'integer',
    history: ['2.4.0 Accepts multiple elements.'],
  },
  (ctx, argv) => {
    const list = expectClass(ctx.db.lookUpForWrite(argv[1]), ListValue) ?? createList(ctx, argv);
    return push(ctx, argv, list, 'left');
  },
);

export const rpush = command(
  {
    ...baseSpec,
    name: 'rpush',
    summary: 'Pushes elements onto the tail of a list one by one, creating the list if necessary.',
    since: '1.0.0',
    reply: 'integer',
    history: ['2.4.0 Accepts multiple elements.'],
  },
  (ctx, argv) => {
    const list = expectClass(ctx.db.lookUpForWrite(argv[1]), ListValue) ?? createList(ctx, argv);
    return push(ctx, argv, list, 'right');
  },
);

export const lpushx = command(
  {
    ...baseSpec,
    name: 'lpushx',
    summary: 'Pushes elements onto the head of a list, only if the list exists.',
    since: '2.2.0',
    reply: 'integer',
    history: ['4.0.0 Accepts multiple elements.'],
  },
  (ctx, argv) => {
    const list = expectClass(ctx.db.lookUpForWrite(argv[1]), ListValue);
    return list === undefined ? 0 : push(ctx, argv, list, 'left');
  },
);

export const rpushx = command(
  {
    ...baseSpec,
    name: 'rpushx',
    summary: 'Pushes elements onto the tail of a list, only if the list exists.',
    since: '2.2.0',
    reply: 'integer',
    history: ['4.0.0 Accepts multiple elements.'],
  },
  (ctx, argv) => {
    const list = expectClass(ctx.db.lookUpForWrite(argv[1]), ListValue);
    return list === undefined ? 0 : push(ctx, argv, list, 'right');
  },
);

function createList(ctx: Context, argv: Argv<-3>): ListValue {
  const list = new ListValue();
  ctx.db.put(argv[1], list);
  return list;
}

function push(ctx: Context, argv: Argv<-3>, list: ListValue, side: Side): number {
  for (let i = 2; i < argv.length; i++) list.push(side, arg(argv, i));
  ctx.recordWrite('l', side === 'left' ? 'lpush' : 'rpush', argv[1], argv.length - 2);
  return list.length;
}
