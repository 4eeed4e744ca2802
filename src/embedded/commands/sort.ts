/**
 * SORT and SORT_RO: sort the elements of a list, set or sorted set. They return or store either the elements
 * themselves, or the values that GET patterns look up for each element.
 */

import { type ByteString, EMPTY } from '../../base/bytes.ts';
import { WRONG_TYPE } from '../../base/error-reply.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../base/memory/allocation-meter.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import { type Argv, arg, type Command, type CommandSpec } from '../core/command/command.ts';
import { type KeySpec, keyAt, unknownKeySpec } from '../core/command/key-spec.ts';
import type { Context } from '../core/run/context.ts';
import { command } from '../core/run/handler.ts';
import { ListValue } from '../keyspace/value/list.ts';
import { SetValue } from '../keyspace/value/set.ts';
import { ZSetValue } from '../keyspace/value/zset.ts';
import { findStoreKeyPositions, readSortOptions, type SortOptions } from './sort/option.ts';
import { sortAlphabetically, sortByNumber } from './sort/order.ts';
import { createPatternLookup } from './sort/pattern.ts';

type Sortable = ListValue | SetValue | ZSetValue;

const patternKeySpec: KeySpec = unknownKeySpec({
  flags: 'RO ACCESS',
  notes:
    "For the optional BY/GET keyword. It is marked 'unknown' because the key names derive from the content of the key we sort",
});
const storeKeySpec: KeySpec = unknownKeySpec({
  flags: 'OW UPDATE',
  notes:
    "For the optional STORE keyword. It is marked 'unknown' because the keyword can appear anywhere in the argument array",
  positionsOf: findStoreKeyPositions,
});

const baseSpec = {
  group: 'generic',
  complexity: 'O(N + M*log M) where N is the number of elements and M the number returned.',
  cost: 'sort',
  arity: -2,
} as const satisfies Partial<CommandSpec>;
const sort = command(
  {
    ...baseSpec,
    name: 'sort',
    summary: 'Sorts a list, set or sorted set, and returns or stores the result.',
    since: '1.0.0',
    flags: 'write denyoom movablekeys',
    acl: 'write set sortedset list slow dangerous',
    keys: [keyAt(1, 'RO ACCESS'), patternKeySpec, storeKeySpec],
    syntax:
      'key [BY pattern@1] [LIMIT offset_count(offset count)] [GET pattern@1 ...GET] [order(ASC|DESC)] [sorting=ALPHA] [STORE destination@2]',
  },
  (ctx, argv) => runSort(ctx, argv, true),
);

const sortRo = command(
  {
    ...baseSpec,
    name: 'sort_ro',
    summary: 'Sorts a list, set or sorted set, and returns the result.',
    since: '7.0.0',
    flags: 'readonly movablekeys',
    acl: 'read set sortedset list slow dangerous',
    keys: [keyAt(1, 'RO ACCESS'), patternKeySpec],
    syntax:
      'key [BY pattern@1] [LIMIT offset_count(offset count)] [GET pattern@1 ...GET] [order(ASC|DESC)] [sorting=ALPHA]',
  },
  (ctx, argv) => runSort(ctx, argv, false),
);

export const sortCommands: readonly Command[] = [sort, sortRo];

function runSort(ctx: Context, argv: Argv, mayStore: boolean): Reply {
  const checkPattern = (option: string): void => checkPatternAccess(ctx, argv, option);
  const options = readSortOptions(argv, { mayStore, checkPattern });
  const elements = sortAndLimit(ctx, sortableAt(ctx, arg(argv, 1)), options);
  const lookups = options.getPatterns.map((pattern) => createPatternLookup(ctx, pattern));
  allocationMeter.reserveOrThrow(
    elements.length * (lookups.length * ESTIMATED_BYTES.object + ESTIMATED_BYTES.slot),
  );
  const found =
    lookups.length === 0
      ? elements
      : elements.flatMap((element) => lookups.map((lookup) => lookup(element) ?? null));
  return options.storeKey === undefined ? found : storeResult(ctx, options.storeKey, found);
}

/**
 * BY and GET read keys that the ACL check has not seen, so only users who may read all keys can use them.
 * @throws ErrorReply if the user lacks that permission
 */
function checkPatternAccess({ server, session }: Context, argv: Argv, option: string): void {
  const command = server.commands.findByOriginalName(argv[0]);
  const mayRead = session.user?.selectors.some(
    (selector) => selector.mayReadAllKeys && command !== undefined && selector.commands.has(command, argv),
  );
  if (mayRead === false)
    throw new ErrorReply(`ERR ${option} option of SORT denied due to insufficient ACL permissions.`);
}

function sortableAt(ctx: Context, key: ByteString): Sortable | undefined {
  const value = ctx.db.lookUpForRead(key);
  if (value === undefined || value instanceof ListValue) return value;
  if (value instanceof SetValue) return value;
  if (!(value instanceof ZSetValue)) throw WRONG_TYPE;
  // Redis's SORT only works on skiplist-encoded sorted sets, so it permanently converts a listpack. Do the same,
  // because OBJECT ENCODING shows it.
  ctx.db.beforeValueChange(key);
  value.convertToTree();
  return value;
}

/** Returns the elements in the requested order, with LIMIT applied. */
function sortAndLimit(
  ctx: Context,
  value: Sortable | undefined,
  options: SortOptions,
): readonly ByteString[] {
  if (value === undefined) return [];
  const count = value instanceof ListValue ? value.length : value.size;
  allocationMeter.reserveOrThrow(count * 2 * ESTIMATED_BYTES.pushed);
  const { byPattern, alpha, descending } = options;
  // A BY pattern without an asterisk turns sorting off.
  const isUnsorted = byPattern !== undefined && !byPattern.includes('*');
  if (isUnsorted && !(value instanceof SetValue && (options.storeKey !== undefined || ctx.inScript)))
    return applyLimit(inNativeOrder(value, descending), options);
  // Even if BY turns sorting off, a set is sorted alphabetically when the result is stored or used by a script, because
  // the result must be deterministic.
  const weightOf = createPatternLookup(
    ctx,
    byPattern === undefined || isUnsorted ? ('#' as ByteString) : byPattern,
  );
  allocationMeter.reserveOrThrow(count * (ESTIMATED_BYTES.object + 3 * ESTIMATED_BYTES.pushed));
  const sortAll = alpha || isUnsorted ? sortAlphabetically : sortByNumber;
  return applyLimit(
    sortAll(elementsOf(value), { weightOf, sign: descending ? -1 : 1, compat: ctx.compat }),
    options,
  );
}

function elementsOf(value: Sortable): readonly ByteString[] {
  if (value instanceof ListValue) return value.items.slice(0, value.length);
  if (value instanceof SetValue) return value.members();
  const members: ByteString[] = [];
  value.entries.range(0, value.size, (_, member) => void members.push(member));
  return members;
}

/** Returns the elements in the collection's own order, reversed for DESC. A set has no order to reverse. */
function inNativeOrder(value: Sortable, descending: boolean): readonly ByteString[] {
  const elements = elementsOf(value);
  return descending && !(value instanceof SetValue) ? [...elements].reverse() : elements;
}

function applyLimit(elements: readonly ByteString[], { start, count }: SortOptions): readonly ByteString[] {
  const first = Math.max(start, 0);
  return elements.slice(first, count < 0 ? undefined : first + count);
}

/** Stores the result as a list. A missing value becomes an empty element. */
function storeResult(ctx: Context, key: ByteString, found: readonly (ByteString | null)[]): Reply {
  if (found.length > 0) {
    ctx.db.replace(key, ListValue.from(found.map((element) => element ?? EMPTY)));
    ctx.recordWrite('l', 'sortstore', key, found.length);
  } else if (ctx.db.delete(key)) ctx.recordWrite('g', 'del', key);
  return found.length;
}
