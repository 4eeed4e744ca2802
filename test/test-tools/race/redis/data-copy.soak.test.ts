/**
 * Compares searches that copy their starting data, and only read the touched keys, with ones that run every write again and
 * read every key. The callers must get the same replies, and the search must end in the same way.
 */
import * as fc from 'fast-check';
import type { Redis } from 'ioredis';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type ExploreOptions, explore, type RaceFound } from '../../../../src/race.ts';
import { SeededKeys } from '../../../../src/test-tools/race/redis/seeded-keys.ts';
import { SetupCache } from '../../../../src/test-tools/race/redis/setup-cache.ts';
import { quickOrFull } from '../../../support/effort.ts';

beforeEach(() => {
  // A dump contains the expire times of fields, so all searches must start at the same time.
  vi.useFakeTimers({ now: 1_800_000_000_000, toFake: ['Date'] });
  vi.spyOn(console, 'warn').mockReturnValue();
});
afterEach(() => void vi.useRealTimers().restoreAllMocks());

/** `setup` is only cached if it sends this much. */
const PADDING = `MSET ${Array.from({ length: 100 }, (_, id) => `other:${id} x`).join(' ')}`;
const SEED_COMMANDS = [
  PADDING,
  'SET text 1',
  'SETBIT bits 9 1',
  'SET brief 1 PX 5',
  'RPUSH list a b',
  'PEXPIRE list 5000',
  'SADD set a b',
  'ZADD zset 1 a 2 b',
  'HSET hash a 1',
  'HSET fading:a a 1 b 2',
  'HPEXPIRE fading:a 5 FIELDS 1 a',
  'XADD stream 1-1 a 1',
  'XGROUP CREATE stream group 0',
  'JSON.SET json $ {"a":[1]}',
  'PFADD sketch a b',
  'RPUSH moved a',
  'MOVE moved 1',
];

const COMMANDS = [
  ...[
    'GET text',
    'GET brief',
    'LRANGE list 0 -1',
    'HGETALL hash',
    'HGETALL fading:a',
    'ZSCORE zset a',
    'PTTL list',
  ],
  ...['INCR text', 'SETBIT bits 9 0', 'RPUSH list c', 'SPOP set', 'ZINCRBY zset 1 a', 'HINCRBY hash a 1'],
  ...[
    'XREADGROUP GROUP group ada STREAMS stream >',
    'JSON.ARRAPPEND json $.a 2',
    'PFCOUNT sketch',
    'GET sketch',
  ],
  ...['DEL text', 'DEL hash', 'PEXPIRE set 5', 'PERSIST list', 'SET new 1', 'LMOVE list queue LEFT LEFT'],
  ...[
    'RENAME zset hash',
    'RENAME list queue',
    'RPUSH queue z',
    'COPY list queue',
    'MOVE set 1',
    'BLPOP queue 0.01',
  ],
  ...['SCAN 0 COUNT 12', 'KEYS [^o]*', 'RANDOMKEY', 'DBSIZE', 'FLUSHDB', 'SWAPDB 0 1', 'RPUSH moved b'],
  ...['SORT list ALPHA BY nosort GET fading:*->a', 'SORT set ALPHA STORE list', 'OBJECT IDLETIME hash'],
  ...["EVAL return(redis.call('HINCRBY','hash','a',2)) 0", "EVAL return(redis.call('LPOP',KEYS[1])) 1 list"],
  ...['sleep', 'sleep', 'read and write', 'read and write'],
];

async function send(redis: Redis, line: string): Promise<unknown> {
  if (line === 'sleep') return new Promise((resolve) => setTimeout(resolve, 1_200));
  if (line === 'read and write') return send(redis, `HSET hash a ${await send(redis, 'HGET hash a')}0`);
  const [name, ...args] = line.split(' ');
  return redis.call(name!, ...args).catch(String);
}

async function sendAll(redis: Redis, lines: readonly string[]): Promise<readonly unknown[]> {
  const replies = [];
  for (const line of lines) replies.push(await send(redis, line));
  return replies;
}

const commands = (maxLength: number) => fc.array(fc.constantFrom(...COMMANDS), { minLength: 1, maxLength });
const scenarios = fc.record({
  callers: fc.tuple(commands(4), commands(3)),
  setup: fc.oneof(
    fc.constant([]),
    commands(2),
    commands(1).map((lines) => [PADDING, ...lines]),
  ),
  faults: fc.constantFrom<ExploreOptions['faults']>([], [], ['lag'], ['crash']),
  returnsReplies: fc.boolean(),
  dumpsData: fc.boolean(),
});
type Scenario = typeof scenarios extends fc.Arbitrary<infer Value> ? Value : never;

const DUMP_SCRIPT = `local all = {}
  for db = 0, 1 do
    redis.call('SELECT', db)
    for _, key in ipairs(redis.call('KEYS', '[^o]*')) do
      all[#all + 1] = key .. ' ' .. redis.call('PTTL', key) .. ' ' .. redis.sha1hex(redis.call('DUMP', key))
    end
  end
  return all`;

async function search(scenario: Scenario, seedsIn: 'setup' | 'data') {
  const seen: unknown[] = [];
  const toCaller = (lines: readonly string[]) => async (redis: Redis) => {
    const replies = await sendAll(redis, lines);
    seen.push(replies);
    return scenario.returnsReplies ? replies : undefined;
  };
  const options: ExploreOptions<Redis> = {
    ...(seedsIn === 'data' && { data: (redis) => sendAll(redis, SEED_COMMANDS) }),
    setup: (redis) => sendAll(redis, [...(seedsIn === 'setup' ? SEED_COMMANDS : []), ...scenario.setup]),
    clients: scenario.callers.map(toCaller),
    ...(scenario.dumpsData && { finally: async (redis) => seen.push(await redis.eval(DUMP_SCRIPT, 0)) }),
    faults: scenario.faults ?? [],
    schedules: 25,
  };
  const result = await explore(options).catch(({ name, message, tried, schedule }: RaceFound) => ({
    verdict: `${name}: ${message.split('\n')[0]}`,
    tried,
    schedule,
  }));
  return { result, seen };
}

async function searchWithoutShortcuts(scenario: Scenario) {
  const spies = [
    vi.spyOn(SetupCache.prototype, 'begin').mockReturnValue(),
    vi.spyOn(SeededKeys.prototype, 'isTouched').mockReturnValue(true),
    vi.spyOn(SeededKeys.prototype, 'findSeededValue').mockReturnValue(undefined),
  ];
  return search(scenario, 'setup').finally(() => spies.map((spy) => spy.mockRestore()));
}

async function compare(scenario: Scenario): Promise<void> {
  const expected = await searchWithoutShortcuts(scenario);
  expect(await search(scenario, 'data')).toEqual(expected);
  expect(await search(scenario, 'setup')).toEqual(expected);
}

it(
  'has the same replies, verdict, schedules and replay code as without the shortcuts',
  () => fc.assert(fc.property(scenarios, compare), { numRuns: quickOrFull(20, 400) }),
  300_000,
);

it.each<[string, string[]]>([
  ['reads a hash after a field has expired', ['HGETALL fading:a', 'sleep', 'HGETALL fading:a']],
  ['changes a value under another name', ['RENAME list queue', 'RPUSH queue z']],
  ['changes a value of another database', ['SWAPDB 0 1', 'RPUSH moved b']],
])('starts from the same data after a caller %s', (_, lines) =>
  compare({
    callers: [lines, ['INCR text']],
    setup: [],
    faults: [],
    returnsReplies: false,
    dumpsData: false,
  }),
);
