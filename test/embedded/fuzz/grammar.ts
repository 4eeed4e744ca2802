/**
 * The grammar of the command fuzzer: requests from all command families over a few keys, with mostly valid arguments.
 * Most are generated from the syntax in the command table.
 */
import * as fc from 'fast-check';
import { commandTable } from '../../../src/embedded/commands/table.ts';
import { includesFeature, type Release } from '../../../src/embedded/compat/release.ts';
import { FLAGS } from '../../../src/embedded/core/command/command.ts';
import type { ReplyOrdering } from '../../support/commands/canonical.ts';
import { lit, opt, pick, type Rule, seq, some } from './combinators.ts';
import { FUNCTIONS } from './function-grammar.ts';
import { requestsOf, type Vocabulary } from './row-grammar.ts';
import { SERVER_FAMILIES } from './server-grammar.ts';

const REDIS_7_0: Release = { product: 'redis', version: [7, 0] };

/** One request, and how its reply may vary between two correct servers. */
export interface FuzzRequest {
  readonly argv: readonly string[];
  readonly order: ReplyOrdering | 'any';
}

const LONG = 'y'.repeat(70);
const TEXTS = ['', '0', '1', '-1', '12', '3.5', 'abc', 'hello world', '9223372036854775807', 'z'.repeat(50)];
const MEMBERS = ['1', '2', '3', '10', '-5', 'm', 'n', 'o', LONG, ''];
const SMALL = Array.from({ length: 19 }, (_, i) => String(i - 6));
const INTEGERS = [
  ...[...SMALL, ...SMALL, ...SMALL, '9223372036854775807', '-9223372036854775808', '9223372036854775808'],
  ...['x', '1.5', '', ' 1', '+1', '01'],
];
const DOUBLES = [
  '0',
  '1',
  '-1',
  '1.5',
  '2.25',
  '-0',
  '1e3',
  'inf',
  '-inf',
  '+inf',
  'nan',
  'x',
  '3.0e-5',
  '0.1',
];
const SCORES = ['-inf', '+inf', '0', '1', '(1', '2', '(2', '-5', '10', '(x', 'nan'];
const LETTERS = ['-', '+', '[1', '(1', '[m', '(n', '[z', 'x', ''];
const COUNTS = [...['0', '1', '2', '3', '4', '5', '0', '1', '2', '3', '4', '5'], '-1', 'x'];
const BITS = ['0', '1', '1', '2', 'x'];
const FUTURE = [1, 2, 3, 4, 5].map((n) => String(4102444800000 + n * 1000));

/** The keys that the grammar uses. */
export const FUZZ_KEYS = ['a', 'b', 'c', 'd', 'e'] as const;

/** Sample values for arguments with these names and types. */
const SAMPLE_ARGUMENTS: Vocabulary = {
  key: FUZZ_KEYS,
  integer: INTEGERS,
  double: DOUBLES,
  positive: ['100000', '5000000', '0', '-1', 'x'],
  'unix-time-seconds': FUTURE,
  'unix-time-milliseconds': FUTURE,
  pattern: ['*', '[a-c]', '?', '[^a]', 'x*'],
  string: TEXTS,
  count: COUNTS,
  increment: [...INTEGERS, ...DOUBLES],
  field: ['f1', 'f2', 'f3', '7', '', LONG],
  member: MEMBERS,
  member1: MEMBERS,
  member2: MEMBERS,
  min: SCORES,
  max: SCORES,
  bit: BITS,
  operation: ['AND', 'OR', 'XOR', 'NOT', 'x'],
  encoding: ['u1', 'u8', 'u63', 'u64', 'i5', 'i16', 'i64', 'x'],
  offset: ['0', '1', '2', '7', '30', '300', '-1', 'x', '#3'],
  longitude: ['13.361389', '15.087269', '-179.9', '180', '0', '181', 'x'],
  latitude: ['38.115556', '37.502669', '-85', '85', '0', '86'],
  radius: ['0', '1', '200', '5000', '20000', '-1'],
  width: ['0', '200', '5000', '-1'],
  height: ['0', '200', '5000', '-1'],
};
/** Overrides for commands in which an argument name means something else. */
const ARGUMENTS_BY_COMMAND: readonly (readonly [commands: RegExp, words: Vocabulary])[] = [
  [/^setbit$/, { value: BITS }],
  [/^z.*lex/, { min: LETTERS, max: LETTERS }],
  [/^zrange/, { start: [...SMALL, ...SCORES, ...LETTERS], stop: [...SMALL, ...SCORES, ...LETTERS] }],
];

/** The command groups whose requests are generated from the command table. */
const GROUPS = new Set('string bitmap hyperloglog generic hash list set sorted-set geo'.split(' '));
/** Commands that block, move data elsewhere, depend on time, or reply in hash table order. */
const LEFT_OUT =
  /^(wait|migrate|dump|restore|randomkey|spop|p?ttl|p?expire|.?scan|sort|sort_ro|object|pfdebug|pfselftest)$/;
const ORDERS: Readonly<Record<string, ReplyOrdering | 'any'>> = {
  hgetall: 'pairs',
  ...withOrder('unordered', 'keys hkeys hvals smembers sinter sunion sdiff'),
  ...withOrder('any', 'hrandfield srandmember zrandmember'),
};
function withOrder(order: ReplyOrdering | 'any', commands: string): Record<string, ReplyOrdering | 'any'> {
  return Object.fromEntries(commands.split(' ').map((name) => [name, order]));
}

/** Commands that create data for the others to work on. */
const FILLS = /^(set|append|incr|hset|[lr]push|sadd|zadd|geoadd|pfadd|setbit)$/;

const FROM_COMMAND_TABLE: readonly Rule[] = [...commandTable.values()]
  .filter((command) => GROUPS.has(command.group) && includesFeature(REDIS_7_0, command))
  .filter(({ name, mask }) => !LEFT_OUT.test(name) && (mask & FLAGS.blocking) === 0)
  .map((command) => {
    const { name } = command;
    const own = ARGUMENTS_BY_COMMAND.find(([names]) => names.test(name))?.[1];
    // The last digit of a stored distance may differ from C's.
    const requests = requestsOf(command, { ...SAMPLE_ARGUMENTS, ...own }).filter(
      (args) => !args.includes('STOREDIST'),
    );
    return [FILLS.test(name) ? 5 : 1, ORDERS[name] ?? 'exact', requests];
  });

const key = fc.constantFrom(...FUZZ_KEYS);
const integer = fc.constantFrom(...INTEGERS);
const count = fc.constantFrom(...COUNTS);
const field = fc.constantFrom('f1', 'f2', 'f3');
const text = fc.constantFrom(...TEXTS);
const streamId = fc.constantFrom(
  ...['-', '+', '0', '1', '1-1', '1-2', '2-0', '(1-1', '3-*', '5-5', '9', '0-0', 'x', '$', '*'],
);

const KEYS: readonly Rule[] = [
  [
    1,
    'exact',
    seq(
      pick('EXPIRE', 'PEXPIRE'),
      key,
      fc.constantFrom('-1', '0', 'x', '100000000'),
      opt(pick('NX', 'XX', 'GT', 'LT')),
    ),
  ],
  [2, 'exact', seq('OBJECT', 'ENCODING', key)],
  [1, 'exact', lit('DBSIZE')],
  // Members with equal weights are returned in hash table order.
  [
    2,
    'unordered',
    seq(
      'SORT',
      key,
      opt(seq('BY', fc.constantFrom('*', 'a*', '*->f1'))),
      opt(seq('GET', fc.constantFrom('*', 'a*', 'none', '#', '*->f1', 'b*->f2'))),
      'ALPHA',
      opt(pick('ASC', 'DESC')),
    ),
  ],
  [1, 'exact', seq('SORT', key, opt('DESC'), opt(seq('STORE', key)))],
];

/** Streams have hand-written rules, because IDs and idle times depend on the clock. */
const STREAMS: readonly Rule[] = [
  [
    5,
    'exact',
    seq(
      'XADD',
      key,
      opt('NOMKSTREAM'),
      opt(seq(pick('MAXLEN', 'MINID'), opt(pick('=', '~')), count)),
      fc.constantFrom('1-1', '1-2', '1-*', '2-1', '3-3', '5-*', '0-0', 'x'),
      some(seq(field, text), 1, 2),
    ),
  ],
  [1, 'exact', seq('XLEN', key)],
  [2, 'exact', seq('XRANGE', key, streamId, streamId, opt(seq('COUNT', integer)))],
  [1, 'exact', seq('XREVRANGE', key, streamId, streamId, opt(seq('COUNT', integer)))],
  [1, 'exact', seq('XDEL', key, some(streamId, 1, 2))],
  [1, 'exact', seq('XTRIM', key, pick('MAXLEN', 'MINID'), opt(pick('=', '~')), count)],
  [1, 'exact', seq('XREAD', opt(seq('COUNT', count)), 'STREAMS', key, streamId)],
  [2, 'exact', seq('XGROUP', 'CREATE', key, 'g', fc.constantFrom('0', '$', '1-1'), opt('MKSTREAM'))],
  [1, 'exact', seq('XGROUP', 'SETID', key, 'g', fc.constantFrom('0', '$', '1-2'))],
  [1, 'exact', seq('XGROUP', 'DESTROY', key, 'g')],
  [1, 'exact', seq('XGROUP', pick('CREATECONSUMER', 'DELCONSUMER'), key, 'g', 'c')],
  [
    2,
    'exact',
    seq(
      'XREADGROUP',
      'GROUP',
      'g',
      pick('c', 'd'),
      opt(seq('COUNT', count)),
      opt('NOACK'),
      'STREAMS',
      key,
      fc.constantFrom('>', '0', '1-1'),
    ),
  ],
  [1, 'exact', seq('XACK', key, 'g', some(streamId, 1, 2))],
  [1, 'exact', seq('XPENDING', key, 'g')],
  [
    1,
    'exact',
    seq(
      'XCLAIM',
      key,
      'g',
      'd',
      '0',
      some(fc.constantFrom('1-1', '1-2', '2-1'), 1, 2),
      opt('JUSTID'),
      opt('FORCE'),
    ),
  ],
  [
    1,
    'exact',
    seq(
      'XAUTOCLAIM',
      key,
      'g',
      'd',
      '0',
      fc.constantFrom('0', '1-2', '-'),
      opt(seq('COUNT', count)),
      opt('JUSTID'),
    ),
  ],
  [1, 'exact', seq('XINFO', 'STREAM', key)],
  [1, 'exact', seq('XINFO', 'GROUPS', key)],
  [1, 'exact', seq('XSETID', key, fc.constantFrom('9-9', '1-1', '0'))],
];

const RULES: readonly Rule[] = [...FROM_COMMAND_TABLE, ...KEYS, ...STREAMS, ...FUNCTIONS, ...SERVER_FAMILIES];

/** Commands that gained an option in 7.2, so an extra argument causes a different error than in 7.0. */
const MAY_TAKE_MORE = /^Z(?:REV)?RANK$/;

/**
 * One request from the grammar. It occasionally has an argument too few or too many, or is wrapped in a query for its
 * keys.
 */
export const fuzzRequest: fc.Arbitrary<FuzzRequest> = fc
  .tuple(
    fc.oneof(
      ...RULES.map(([weight, order, args]) => ({
        weight,
        arbitrary: args.map((argv) => ({ argv, order })),
      })),
    ),
    fc.integer({ min: 0, max: 39 }),
    text,
  )
  .map(([request, fault, extra]) => {
    if (fault === 0 && request.argv.length > 1) return { ...request, argv: request.argv.slice(0, -1) };
    if (fault === 1 && !MAY_TAKE_MORE.test(request.argv[0] ?? ''))
      return { ...request, argv: [...request.argv, extra] };
    if (fault === 2)
      return { order: 'exact' as const, argv: ['COMMAND', 'GETKEYSANDFLAGS', ...request.argv] };
    return request;
  });
