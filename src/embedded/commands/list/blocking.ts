/**
 * Blocking list commands: BLPOP, BRPOP, BLMPOP, BLMOVE, BRPOPLPUSH. Each is propagated as its non-blocking form, such
 * as LPOP.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { NULL_ARRAY, type Reply } from '../../../base/reply.ts';
import { timeoutArg } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt, keyRange, keysByNumkeys } from '../../core/command/key-spec.ts';
import { Block, type Outcome } from '../../core/command/outcome.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { ListValue, type Side } from '../../keyspace/value/list.ts';
import { type MoveSpec, moveElement, parseMove } from './move.ts';
import {
  afterElementsPopped,
  lookUpListForWrite,
  multiPopArgs,
  multiPopReply,
  popFromFirstNonEmpty,
} from './pop.ts';

const baseSpec = {
  group: 'list',
  flags: 'write noscript blocking',
  acl: 'write list slow blocking',
} as const satisfies Partial<CommandSpec>;

const popSpec = {
  ...baseSpec,
  since: '2.0.0',
  complexity: 'O(N) where N is the number of keys.',
  arity: -3,
  keys: [keyRange(1, -2, 1, 'RW ACCESS DELETE')],
  syntax: 'key ... timeout',
  reply: 'other?',
} as const satisfies Partial<CommandSpec>;

export const blpop = command(
  {
    ...popSpec,
    name: 'blpop',
    summary: 'Pops from the head of the first non-empty list, blocking if all are empty.',
    history: ['6.0.0 The timeout can be fractional.'],
  },
  (ctx, argv) => popOrWait(ctx, argv, 'left'),
);

export const brpop = command(
  {
    ...popSpec,
    name: 'brpop',
    summary: 'Pops from the tail of the first non-empty list, blocking if all are empty.',
    history: ['6.0.0 The timeout can be fractional.'],
  },
  (ctx, argv) => popOrWait(ctx, argv, 'right'),
);

function popOrWait(ctx: Context, argv: Argv, side: Side): Outcome {
  const timeoutMs = timeoutArg(arg(argv, argv.length - 1), ctx);
  const keys = argv.slice(1, -1);
  for (const key of keys) {
    const list = lookUpListForWrite(ctx, key);
    if (list !== undefined) return popOne(ctx, key, list, side);
  }
  return new Block(keys, timeoutMs, NULL_ARRAY, (key) => {
    const list = listForBlockedClient(ctx, key);
    return list && popOne(ctx, key, list, side);
  });
}

function popOne(ctx: Context, key: ByteString, list: ListValue, side: Side): Reply {
  const element = list.pop(side) ?? null;
  afterElementsPopped(ctx, key, list, { side, count: 1 });
  ctx.propagateAs(side === 'left' ? 'LPOP' : 'RPOP', key);
  return [key, element];
}

export const blmpop = command(
  {
    ...baseSpec,
    name: 'blmpop',
    summary: 'Pops elements from the first non-empty list, blocking if all are empty.',
    since: '7.0.0',
    complexity: 'O(N+M) where N is the number of keys and M the number of elements returned.',
    arity: -5,
    flags: 'write blocking movablekeys',
    keys: [keysByNumkeys(2, 'RW ACCESS DELETE')],
    syntax: 'timeout numkeys key ... where(LEFT|RIGHT) [COUNT count]',
    reply: 'other?',
  },
  (ctx, argv) => {
    const request = multiPopArgs(argv, 2);
    const timeoutMs = timeoutArg(argv[1], ctx);
    const popped = popFromFirstNonEmpty(ctx, request.keys, request);
    if (popped !== undefined) return popped;
    return new Block(request.keys, timeoutMs, NULL_ARRAY, (key) => {
      const list = listForBlockedClient(ctx, key);
      return list && multiPopReply(ctx, key, list, request);
    });
  },
);

export const blmove = command(
  {
    ...baseSpec,
    name: 'blmove',
    summary:
      'Moves an element from either end of one list to either end of another, blocking if the source is empty.',
    since: '6.2.0',
    complexity: 'O(1)',
    arity: 6,
    flags: 'write denyoom noscript blocking',
    keys: [keyAt(1, 'RW ACCESS DELETE'), keyAt(2, 'RW INSERT')],
    syntax: 'source destination@1 wherefrom(LEFT|RIGHT) whereto(LEFT|RIGHT) timeout',
    reply: 'string?',
  },
  (ctx, argv) => {
    const route = parseMove(argv[1], argv[2], argv[3], argv[4]);
    const timeoutMs = timeoutArg(argv[5], ctx);
    // Redis propagates LEFT and RIGHT as the client wrote them if it didn't block, and in lowercase if it did.
    const propagatedArgvIfImmediate = ['LMOVE', route.source, route.destination, argv[3], argv[4]];
    const propagatedArgvIfUnblocked = ['LMOVE', route.source, route.destination, route.from, route.to];
    return moveOrWait(ctx, route, { timeoutMs, propagatedArgvIfImmediate, propagatedArgvIfUnblocked });
  },
);

export const brpoplpush = command(
  {
    ...baseSpec,
    name: 'brpoplpush',
    summary: 'Moves the tail of one list to the head of another, blocking if the source is empty.',
    since: '2.2.0',
    complexity: 'O(1)',
    arity: 4,
    flags: 'write denyoom noscript blocking',
    keys: [keyAt(1, 'RW ACCESS DELETE'), keyAt(2, 'RW INSERT')],
    syntax: 'source destination@1 timeout',
    reply: 'string?',
    history: ['6.0.0 The timeout can be fractional.'],
    deprecated: ['6.2.0', '`BLMOVE` from `RIGHT` to `LEFT`'],
  },
  (ctx, argv) => {
    const [, source, destination] = argv;
    const route = { source, destination, from: 'right', to: 'left' } as const;
    const effect = ['RPOPLPUSH', source, destination];
    return moveOrWait(ctx, route, {
      timeoutMs: timeoutArg(argv[3], ctx),
      propagatedArgvIfImmediate: effect,
      propagatedArgvIfUnblocked: effect,
    });
  },
);

/** The timeout, and the commands to propagate for an immediate move (`propagatedArgvIfImmediate`) and for a move after blocking (`propagatedArgvIfUnblocked`). */
interface BlockingMoveOptions {
  readonly timeoutMs: number;
  readonly propagatedArgvIfImmediate: readonly string[];
  readonly propagatedArgvIfUnblocked: readonly string[];
}

/**
 * Moves an element, or blocks if the source is empty. Redis replies with a null bulk string where blocking isn't
 * allowed (as in MULTI), but with a null array on timeout.
 */
function moveOrWait(
  ctx: Context,
  route: MoveSpec,
  { timeoutMs, propagatedArgvIfImmediate, propagatedArgvIfUnblocked }: BlockingMoveOptions,
): Outcome {
  if (lookUpListForWrite(ctx, route.source) !== undefined)
    return moveAndPropagate(ctx, route, propagatedArgvIfImmediate);
  const serve = (key: ByteString) =>
    listForBlockedClient(ctx, key) && moveAndPropagate(ctx, route, propagatedArgvIfUnblocked);
  return new Block([route.source], timeoutMs, NULL_ARRAY, serve, null);
}

function moveAndPropagate(ctx: Context, route: MoveSpec, effect: readonly string[]): Reply {
  const element = moveElement(ctx, route);
  ctx.propagateAs(...effect);
  return element;
}

/**
 * Returns the list at a key that a blocked client is waiting on. Returns undefined instead of throwing if the key holds
 * another type, because other clients may be waiting for that type.
 */
function listForBlockedClient(ctx: Context, key: ByteString): ListValue | undefined {
  const value = ctx.db.lookUpForWrite(key);
  return value instanceof ListValue ? value : undefined;
}
