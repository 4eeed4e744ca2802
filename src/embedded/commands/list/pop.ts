/** List commands that pop from one end: LPOP, RPOP, LMPOP. BLPOP and BLMPOP share the helpers in this file. */
import type { ByteString } from '../../../base/bytes.ts';
import { NOT_POSITIVE, SYNTAX_ERROR, wrongArity } from '../../../base/error-reply.ts';
import { EMPTY_ARRAY, ErrorReply, NULL_ARRAY, type Reply } from '../../../base/reply.ts';
import { boundedArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt, keysByNumkeys } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { ListValue, type Side } from '../../keyspace/value/list.ts';
import { expectClass } from '../../keyspace/value/value.ts';

const BAD_NUMKEYS = new ErrorReply('ERR numkeys should be greater than 0');
const BAD_COUNT = new ErrorReply('ERR count should be greater than 0');

const baseSpec = {
  group: 'list',
  complexity: 'O(N) where N is the number of elements returned.',
  arity: -2,
  flags: 'write fast',
  acl: 'write list fast',
  keys: [keyAt(1, 'RW ACCESS DELETE')],
  syntax: 'key [count +6.2.0]',
} as const satisfies Partial<CommandSpec>;

export const lpop = command(
  {
    ...baseSpec,
    name: 'lpop',
    summary: 'Pops elements from the head of a list, and deletes the key if it becomes empty.',
    since: '1.0.0',
    reply: 'string? | string[]? with count',
  },
  (ctx, argv) => pop(ctx, argv, 'left'),
);

export const rpop = command(
  {
    ...baseSpec,
    name: 'rpop',
    summary: 'Pops elements from the tail of a list, and deletes the key if it becomes empty.',
    since: '1.0.0',
    reply: 'string? | string[]? with count',
  },
  (ctx, argv) => pop(ctx, argv, 'right'),
);

function pop(ctx: Context, argv: Argv<-2>, side: Side): Reply {
  if (argv.length === 2) {
    const list = lookUpListForWrite(ctx, argv[1]);
    if (list === undefined) return null;
    const element = list.pop(side) ?? null;
    afterElementsPopped(ctx, argv[1], list, { side, count: 1 });
    return element;
  }
  if (argv.length > 3) throw wrongArity(side === 'left' ? 'lpop' : 'rpop');
  const count = boundedArg(arg(argv, 2), 0, Infinity, NOT_POSITIVE);
  const list = lookUpListForWrite(ctx, argv[1]);
  if (list === undefined) return NULL_ARRAY;
  return count === 0 ? EMPTY_ARRAY : popMany(ctx, argv[1], list, { side, count });
}

export const lmpop = command(
  {
    name: 'lmpop',
    summary: 'Pops elements from the first non-empty list.',
    since: '7.0.0',
    group: 'list',
    complexity: 'O(N+M) where N is the number of keys and M the number of elements returned.',
    arity: -4,
    flags: 'write movablekeys',
    acl: 'write list slow',
    keys: [keysByNumkeys(1, 'RW ACCESS DELETE')],
    syntax: 'numkeys key ... where(LEFT|RIGHT) [COUNT count]',
    reply: 'other?',
  },
  (ctx, argv) => {
    const request = multiPopArgs(argv, 1);
    return popFromFirstNonEmpty(ctx, request.keys, request) ?? NULL_ARRAY;
  },
);

/** The end to pop from, and the maximum number of elements. */
export interface PopOptions {
  readonly side: Side;
  readonly count: number;
}

/** Parses the arguments of LMPOP and BLMPOP. `from` is the index of `numkeys`. */
export function multiPopArgs(
  argv: Argv,
  from: number,
): PopOptions & { readonly keys: readonly ByteString[] } {
  const numkeys = boundedArg(arg(argv, from), 1, Infinity, BAD_NUMKEYS);
  const end = from + 1 + numkeys;
  if (end >= argv.length) throw SYNTAX_ERROR;
  const side = sideArg(arg(argv, end));
  let count = 1;
  for (let i = end + 1; i < argv.length; i += 2) {
    if (i > end + 1 || !isKeyword(argv[i], 'COUNT') || i + 1 === argv.length) throw SYNTAX_ERROR;
    count = boundedArg(arg(argv, i + 1), 1, Infinity, BAD_COUNT);
  }
  return { keys: argv.slice(from + 1, end), side, count };
}

/** Parses LEFT or RIGHT. @throws ErrorReply syntax error */
export function sideArg(text: ByteString): Side {
  if (isKeyword(text, 'LEFT')) return 'left';
  if (isKeyword(text, 'RIGHT')) return 'right';
  throw SYNTAX_ERROR;
}

/**
 * Pops from the first key that holds a list, and returns the key and the elements. Returns undefined if no key does.
 */
export function popFromFirstNonEmpty(
  ctx: Context,
  keys: readonly ByteString[],
  options: PopOptions,
): Reply | undefined {
  for (const key of keys) {
    const list = lookUpListForWrite(ctx, key);
    if (list !== undefined) return multiPopReply(ctx, key, list, options);
  }
  return undefined;
}

/** Pops from one list and builds LMPOP's reply. It is propagated as LPOP or RPOP with the actual count. */
export function multiPopReply(ctx: Context, key: ByteString, list: ListValue, options: PopOptions): Reply {
  const elements = popMany(ctx, key, list, options);
  ctx.propagateAs(options.side === 'left' ? 'LPOP' : 'RPOP', key, String(elements.length));
  return [key, elements];
}

function popMany(ctx: Context, key: ByteString, list: ListValue, { side, count }: PopOptions): ByteString[] {
  const elements = list.popMany(side, count);
  afterElementsPopped(ctx, key, list, { side, count: elements.length });
  return elements;
}

/** Call this after popping elements. It publishes the keyspace event, and deletes the list if it is now empty. */
export function afterElementsPopped(
  ctx: Context,
  key: ByteString,
  list: ListValue,
  { side, count }: PopOptions,
): void {
  ctx.recordWrite('l', side === 'left' ? 'lpop' : 'rpop', key, count);
  if (list.length === 0) ctx.deleteEmptiedKey(key);
}

/** Looks up a list for writing. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpListForWrite(ctx: Context, key: ByteString): ListValue | undefined {
  return expectClass(ctx.db.lookUpForWrite(key), ListValue);
}
