/** Unusual data and settings must survive a snapshot, and a file with invalid data must be refused as a whole. */
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { DatasetWriter, writeRdbSync } from '../../../../src/embedded/persistence/snapshot/dataset-writer.ts';

const compat = 'redis-8.8';

function createEngine(requests: readonly string[], config: Record<string, string> = {}): Engine {
  const engine = new Engine({ clock: 'manual', compat, config: { rdbcompression: 'no', ...config } });
  for (const request of requests) engine.call(...(request.split(' ') as [string, ...string[]]));
  return engine;
}

const times = (count: number, request: (index: number) => string): string[] =>
  Array.from({ length: count }, (_, index) => request(index));

const digestOf = (engine: Engine) => engine.call('DEBUG', 'DIGEST');

describe('a snapshot keeps', () => {
  it.each<[string, readonly string[]]>([
    ['a thousand keys', times(1_000, (index) => `SET key${index} ${index}`)],
    ['a value that is longer than one write', [`SET k ${'abc'.repeat(200_000)}`, 'SET other 1']],
    [
      'stream IDs that are far apart',
      [
        'XADD s 1-1 a 1',
        'XADD s 18446744073709551615-9007199254740999 a 2',
        'XADD t 1-1 a 1',
        'XADD t 9007199254740999-1 a 2',
      ],
    ],
  ])('%s', async (_, requests) => {
    const engine = createEngine(requests);
    await using loaded = await Engine.load(writeRdbSync(engine.core), { compat });
    expect(digestOf(loaded)).toBe(digestOf(engine));
  });

  it.each([
    ['allkeys-lru', 'IDLETIME'],
    ['allkeys-lfu', 'FREQ'],
  ])('the access data by which %s chooses the keys to evict', (policy, subcommand) => {
    const engine = createEngine(['SET k v', ...times(300, () => 'GET k')], { 'maxmemory-policy': policy });
    engine.clock.advance(30_000);
    const before = engine.call('OBJECT', subcommand, 'k');
    engine.call('DEBUG', 'RELOAD');
    expect(before).toBeGreaterThan(5);
    expect(engine.call('OBJECT', subcommand, 'k')).toBe(before);
  });

  it('the other keys if all fields of a hash have expired since', async () => {
    const engine = createEngine(['HSET h f v', 'HPEXPIRE h 1000 FIELDS 1 f', 'SET k v']);
    const startMs = engine.core.world.nowMs() + 2_000;
    await using loaded = await Engine.load(writeRdbSync(engine.core), { compat, clock: 'manual', startMs });
    expect(loaded.call('KEYS', '*')).toEqual(['k']);
  });

  it('large streams that were changed after an earlier snapshot was aborted halfway', async () => {
    const entries = (key: string) =>
      times(1_500, (index) => `XADD ${key} ${index + 1}-0 f ${'x'.repeat(400)}`);
    const engine = createEngine([...entries('a'), ...entries('b')]);
    const aborted = new DatasetWriter(engine.core);
    for (let bytes = 0; bytes < 100_000;) bytes += aborted.next()?.length ?? 0;
    aborted.end();
    for (const key of ['a', 'b']) engine.call('XDEL', key, '1-0', '1400-0');
    await using loaded = await Engine.load(writeRdbSync(engine.core), { compat });
    expect([loaded.call('XLEN', 'a'), loaded.call('XLEN', 'b')]).toEqual([1_498, 1_498]);
    expect(digestOf(loaded)).toBe(digestOf(engine));
  });
});

const TWO_VECTORS = ['VADD v VALUES 2 1 0 one', 'VADD v VALUES 2 0 1 two'];
const GROUP = ['XGROUP CREATE s one 0 MKSTREAM'];

it.each([
  ['a set has a member twice', ['SADD s one two'], { 'set-max-listpack-entries': '1' }],
  ['a hash has a field twice', ['HSET h one 1 two 2']],
  ['a stream has a group twice', [...GROUP, 'XGROUP CREATE s two 0']],
  [
    'a group has a consumer twice',
    [...GROUP, 'XGROUP CREATECONSUMER s one one', 'XGROUP CREATECONSUMER s one two'],
  ],
  ['a vector set has an element twice', TWO_VECTORS],
  ["a JSON document can't be loaded", ['JSON.SET j $ "two"'], {}, ['"two"', '"two]']],
  [
    'a function library failed to load',
    ["FUNCTION LOAD #!lua\tname=lib\nredis.register_function('two',function()end)"],
    {},
    ['function()', 'funktion()'],
  ],
] as const satisfies readonly (readonly [
  string,
  readonly string[],
  Record<string, string>?,
  (readonly [string, string])?,
])[])(
  'a snapshot is refused, instead of loaded in part, if %s',
  async (...[problem, requests, config, [from, to] = ['two', 'one']]) => {
    const text = writeRdbSync(createEngine(requests, config).core).latin1Slice();
    const damaged = Buffer.from(text.replace(from, to), 'latin1');
    await expect(Engine.load(damaged, { compat, checksum: false })).rejects.toThrow(problem);
  },
);

describe('a collection that is loaded in several parts', () => {
  const NAMES = Array.from({ length: 40_000 }, (_, index) => `name${index}`);
  const withEach = (value: (index: number) => number) => NAMES.flatMap((name, index) => [value(index), name]);

  it.each([
    ['list', (engine: Engine) => engine.call('RPUSH', 'k', ...NAMES)],
    ['set', (engine: Engine) => engine.call('SADD', 'k', ...NAMES)],
    ['sorted set', (engine: Engine) => engine.call('ZADD', 'k', ...withEach((index) => index % 7))],
    ['hash', (engine: Engine) => engine.call('HSET', 'k', ...withEach((index) => index))],
  ])('is unchanged if it is a %s', (_type, fill) => {
    const engine = new Engine();
    fill(engine);
    engine.call('SET', 'next', 'key');
    const describeData = () => [engine.call('DEBUG', 'DIGEST'), engine.call('OBJECT', 'ENCODING', 'k')];
    const before = describeData();
    engine.call('DEBUG', 'RELOAD');
    expect(describeData()).toEqual(before);
  });

  it('keeps the TTLs of hash fields, even if all fields of a part have expired', () => {
    const engine = new Engine({ clock: 'manual' });
    engine.call('DEBUG', 'SET-ACTIVE-EXPIRE', 0);
    for (const name of NAMES) engine.call('HSETEX', 'k', 'PX', 1, 'FIELDS', 1, name, 'value');
    engine.call('HPEXPIRE', 'k', 100, 'FIELDS', 1, 'name20000');
    engine.clock.advance(10);
    engine.call('DEBUG', 'RELOAD');
    expect([engine.call('HLEN', 'k'), engine.call('HPTTL', 'k', 'FIELDS', 1, 'name20000')]).toEqual([
      1,
      [90],
    ]);
  });
});
