/** Tests the counts of a call's work. They are exact, so every expectation is a number that can be derived by hand. */
import { describe, expect, it } from 'vitest';
import { commandTable } from '../../../src/embedded/commands/table.ts';
import { FLAGS } from '../../../src/embedded/core/command/command.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import {
  luaScriptRunner,
  type RunnerOptions,
} from '../../../src/embedded/engine/script/lua-script-runner.ts';
import { hasKnownCost } from '../../../src/script-tools/profiler/cost-coverage.ts';
import { observeWork } from '../../../src/script-tools/profiler/script-profiler.ts';
import { formatEstimate, type LineWork, type WorkUnit } from '../../../src/script-tools/profiler/work.ts';

function createCountingEngine(options: RunnerOptions = {}) {
  const engine = new Engine();
  const { core } = engine;
  const calls: (readonly LineWork[])[] = [];
  core.scripts.factory = () =>
    luaScriptRunner(core, { ...options, ...observeWork(core, (lines) => calls.push(lines)) });
  const count = (unit: WorkUnit, line: number): number =>
    (calls.at(-1) ?? []).filter((each) => each.line === line).reduce((sum, { work }) => sum + work[unit], 0);
  return { engine, calls, count };
}

describe('Lua code', () => {
  it.each<[string, WorkUnit, number]>([
    ['for i = 1, 100 do n = n + i end', 'instructions', 4 + 100 + 101],
    ['for i = 1, 100 do n = t[i] end', 'lookups', 100],
    ['for i = 1, 100 do n = {} end', 'allocations', 100],
    ["n = '' for i = 1, 100 do n = n .. 'x' end", 'bytes', 5050],
    ["n = 'id:' .. n", 'conversions', 1],
    ['table.remove(t, 1)', 'shifts', 99],
    ['table.remove(t)', 'shifts', 0],
    ['table.insert(t, 1, 0)', 'shifts', 100],
    ['table.insert(t, 0)', 'shifts', 0],
    ['unpack(t)', 'shifts', 100],
    ['table.concat(t)', 'conversions', 100],
    ['cjson.encode(t)', 'encodedValues', 101],
    [`pcall(cjson.decode, '{"a":[1,2]}')`, 'encodedValues', 5],
    ["('x'):rep(500)", 'bytes', 500],
    ["string.find('aaaa,bb,cccc', ',', 6, true)", 'bytes', 3],
    ["loadstring('local t for i = 1, 9 do t = {} end')()", 'allocations', 9],
  ])('%s counts %s: %i', (code, unit, expected) => {
    const { engine, count } = createCountingEngine();
    engine.eval(`local n, t = 0, {} for i = 1, 100 do t[i] = i end;\n${code}\nreturn 1`);
    expect(count(unit, 2)).toBe(expected);
  });

  it('charges a sort to its own line, and the comparator to another', () => {
    const { engine, count } = createCountingEngine();
    engine.eval('local function less(a, b)\nreturn a < b end\ntable.sort({ 3, 1, 2 }, less)\nreturn 1');
    expect([count('calls', 2), count('calls', 3)]).toEqual([0, 1 + 3 * 2]);
    expect(count('instructions', 2)).toBeGreaterThan(0);
  });

  it.each([
    'table.insert(nil, 1)',
    "return select(2, pcall(function() return ('x'):rep() end))",
    "return string.gsub('abc', '.', function() error('no', 2) end)",
    "return redis.pcall('INCR')",
    'local t = {} t[1] = t return cjson.encode(t)',
    'local names = {} for name in pairs(string) do names[#names + 1] = name end return names',
  ])('behaves as it does without counting: %s', (source) => {
    const outcomeOn = (engine: Engine): unknown => {
      try {
        return engine.eval(source);
      } catch (error) {
        return String(error);
      }
    };
    expect(outcomeOn(createCountingEngine().engine)).toEqual(outcomeOn(new Engine()));
  });

  it('has the same counts in every call, and if a long run restarts in time slices', async () => {
    const source = "for i = 1, 300 do\nredis.call('SET', 'k', tostring(i))\nend\nreturn 1";
    const plain = createCountingEngine();
    plain.engine.eval(source);
    plain.engine.eval(source);
    const sliced = createCountingEngine({ initialFuel: 500, refillFuel: 500, maxFastModeMs: 0 });
    await sliced.engine.evalAsync(source);
    expect(plain.count('commands', 2)).toBe(300);
    expect([plain.calls[1], ...sliced.calls]).toEqual([plain.calls[0], plain.calls[0]]);
  });

  it('is counted in functions, without the loading of their library', () => {
    const { engine, count } = createCountingEngine();
    engine.call(
      'FUNCTION',
      'LOAD',
      "#!lua name=l\nlocal t = {}\nredis.register_function('f', function()\nreturn {} end)",
    );
    engine.call('FCALL', 'f', 0);
    expect([count('allocations', 2), count('allocations', 4)]).toEqual([0, 1]);
  });
});

describe('a command on collections of 1,000 members', () => {
  const { engine, count } = createCountingEngine();
  const SETUP = `redis.call('FLUSHALL') redis.call('SADD', 'few', 1, 2)
    for i = 1, 1000 do redis.call('RPUSH', 'list', i) redis.call('SADD', 'set', i) redis.call('ZADD', 'zset', i, i) end
    redis.call('XGROUP', 'CREATE', 'log', 'g', 0, 'MKSTREAM')
    for i = 1, 1000 do redis.call('XADD', 'log', i, 'a', 1) redis.call('RPUSH', 'long', ('x'):rep(500)) end
    redis.call('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 'log', '>')`;

  it.each<[string, WorkUnit, number]>([
    ['LREM list 0 10', 'packedElements', 1000],
    ['LREM list 1 10', 'packedElements', 10],
    ['LREM list -1 10', 'packedElements', 991],
    ['LREM list 2 10', 'packedElements', 1000],
    ['LINSERT list BEFORE 30 x', 'packedElements', 30],
    ['LPOS list 990 RANK -1', 'packedElements', 11],
    ['LPOS list none MAXLEN 50', 'packedElements', 50],
    ['LINDEX list 520', 'packedElements', 20],
    ['LRANGE list 0 -1', 'transferredValues', 1001],
    ['ZRANGE zset 0 9 WITHSCORES', 'conversions', 10],
    ['ZRANGEBYSCORE zset 0 +inf LIMIT 500 1', 'nodes', 10 + 500],
    ['ZREM zset 1 2 3', 'nodes', 3 * 10],
    ['ZREMRANGEBYSCORE zset 1 400', 'changedMembers', 400],
    ['DEL set zset', 'changedMembers', 2000],
    ['UNLINK set zset', 'changedMembers', 0],
    ['RENAME set other', 'changedMembers', 0],
    ['SINTER set few', 'entries', 2 * 2],
    ['SDIFFSTORE other few set', 'entries', 2 * 2],
    ['SUNION set few', 'entries', 1002],
    ['SSCAN set 0 MATCH none COUNT 70', 'entries', 70],
    ['KEYS none', 'entries', 6],
    ['GEOSEARCH zset FROMLONLAT 0 0 BYRADIUS 1 km COUNT 1', 'entries', 1000],
    ['GEOSEARCH zset FROMLONLAT 0 0 BYRADIUS 1 km COUNT 5 ANY', 'entries', 5],
    ['GEOSEARCHSTORE other zset FROMLONLAT 0 0 BYRADIUS 1 km', 'entries', 1000],
    ['XPENDING log g IDLE 3600000 - + 1', 'packedElements', 1000],
    ['XPENDING log g IDLE 3600000 901 + 1 c', 'packedElements', 100],
    ['XPENDING log g IDLE 0 - + 7', 'packedElements', 7],
    ['XGROUP DELCONSUMER log g c', 'changedMembers', 1000],
    ['COPY long other', 'bytes', 500 * 1000],
    ['ZUNIONSTORE other 1 zset', 'calls', 2 + 1000 * 10],
    ['LREM set 0 10', 'packedElements', 0],
  ])('%s counts %s: %i', (command, unit, expected) => {
    engine.eval(SETUP);
    engine.eval('redis.pcall(unpack(ARGV))\nreturn 1', [], command.split(' '));
    expect(count(unit, 1)).toBe(expected);
  });
});

it('every command that a script can run has a known cost, except those that the manual names', () => {
  const unknown = [...commandTable.values()]
    .flatMap((command) => command.subcommands ?? command)
    .filter((command) => (command.mask & FLAGS.noscript) === 0 && !hasKnownCost(command))
    .filter(({ group }) => !['json', 'vector-set', 'cluster', 'server'].includes(group));
  expect(unknown.map(({ fullName }) => fullName).sort()).toEqual([
    'migrate',
    'pfdebug',
    'pfselftest',
    'pubsub|channels',
    'pubsub|shardchannels',
  ]);
});

it.each([
  [0.00123, '1.2 µs'],
  [0.9996, '1 ms'],
  [456, '460 ms'],
  [75_400, '75 s'],
  [7_540_000, '2.1 h'],
])('an estimate of %f ms is shown as %s', (ms, text) => {
  expect(formatEstimate(ms)).toBe(text);
});
