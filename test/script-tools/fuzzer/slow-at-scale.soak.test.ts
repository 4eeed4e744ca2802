/** Tests the rule `slow-at-scale` on scripts that pass a test with three members. */
import { describe, expect, it } from 'vitest';
import { defineScript, type FuzzFinding, fuzzScript } from '../../../src/scripts.ts';
import { enterProject } from '../../support/temporary-project.ts';

const LIST = ['RPUSH k a1 b2 c3'];
const ZSET = ['ZADD k 1 a1 2 b2 3 c3'];
const JOBS = [...LIST, 'HSET job:a1 state new', 'HSET job:b2 state new', 'HSET job:c3 state new'];
const IDS = "local ids = redis.call('LRANGE', KEYS[1], 0, -1)";

function fuzz(source: string, setup: readonly string[], strict = false): Promise<readonly FuzzFinding[]> {
  return fuzzScript(defineScript<[string]>({ name: 'a.lua', source, keys: 1 }), {
    setup: (redis) => setup.map((line) => redis.call(...(line.split(' ') as [string]))),
    args: ['k'],
    runs: 0,
    strict,
  });
}

describe('work that grows faster than the data', () => {
  it.each([
    ['LREM in a loop', "for _, id in ipairs(ids) do redis.call('LREM', KEYS[1], 0, id) end", 'LREM walks'],
    [
      'a nested loop',
      'for i = 1, #ids do for j = 1, i do local same = ids[i] == ids[j] end end',
      'inner loop',
    ],
    ['table.remove at the front', 'while #ids > 0 do table.remove(ids, 1) end', 'moves every element'],
    ['a growing string', "local s = '' for _, id in ipairs(ids) do s = s .. id end return s", 'table.concat'],
    ['a whole read in a loop', "for i = 1, #ids do redis.call('LRANGE', KEYS[1], 0, -1) end", 'LRANGE once'],
  ])('is a warning, and not an endless loop: %s', async (_title, code, fix) => {
    expect(await fuzz(`${IDS}\n${code}`, LIST)).toMatchObject([
      {
        line: 2,
        rule: 'slow-at-scale',
        severity: 'warning',
        message: 'the work is quadratic in the size of "k"',
        scale: { degree: 2, fix: expect.stringContaining(fix) },
      },
    ]);
  });

  it('is found if it takes members with keys of their own', async () => {
    const code =
      "for _, id in ipairs(ids) do if redis.call('DEL', 'job:' .. id) == 1 then\nredis.call('LREM', KEYS[1], 0, id) end end";
    expect(await fuzz(`${IDS}\n${code}`, JOBS)).toMatchObject([{ line: 3, scale: { degree: 2 } }]);
  });

  it('is found if it takes two collections with the same members, and names the size that blocks Redis', async () => {
    const source =
      "for _, id in ipairs(redis.call('SMEMBERS', 'stalled')) do\nredis.call('LREM', KEYS[1], 0, id) end";
    const [finding] = await fuzz(source, [...LIST, 'SADD stalled a1 b2 c3']);
    const { estimatedMs = 0, blockingSize = 0 } = finding?.scale ?? {};
    expect((estimatedMs * (blockingSize / 100_000) ** 2) / 5000).toBeCloseTo(1, 0);
  });
});

describe("work that grows although the reply and the writes don't", () => {
  it.each([
    [
      'reading everything for one member',
      "local n = 1\nreturn redis.call('ZRANGEBYSCORE', KEYS[1], 0, 9)[n]",
      ZSET,
      2,
    ],
    [
      'a batch limit that only limits the writes',
      `${IDS}\nfor i = 1, math.min(#ids, 1000) do redis.call('DEL', 'job:' .. ids[i]) end`,
      JOBS,
      1,
    ],
    [
      'a batch of searches',
      "for _, id in ipairs(redis.call('LRANGE', KEYS[1], 0, 99)) do\nredis.call('LREM', KEYS[1], 0, id) end",
      LIST,
      2,
    ],
    ['KEYS', "return redis.call('KEYS', 'job:*')", JOBS, 1],
    [
      'a complete SCAN',
      "local at = '0' repeat at = redis.call('SCAN', at, 'MATCH', 'x*')[1] until at == '0'",
      LIST,
      1,
    ],
  ])('is a warning: %s', async (_title, source, setup, line) => {
    expect(await fuzz(source, setup)).toMatchObject([{ line, rule: 'slow-at-scale', scale: { degree: 1 } }]);
  });

  it("doesn't blame a loop if one command does all the work", async () => {
    const [finding] = await fuzz("return redis.call('SORT', KEYS[1], 'ALPHA', 'LIMIT', 0, 1)", LIST);
    expect(finding?.scale?.fix).toContain('SORT goes through every member');
  });

  it('is found if the test only calls the script on missing keys', async () => {
    const source = "redis.call('RPUSH', KEYS[1], 'a1')\nreturn #redis.call('LRANGE', KEYS[1], 0, -1)";
    expect(await fuzz(source, [])).toMatchObject([{ line: 2, rule: 'slow-at-scale' }]);
  });
});

it.each([
  ['proportional to the reply', `${IDS} table.sort(ids) return cjson.encode(ids)`, LIST],
  [
    'proportional to the writes',
    `${IDS} for _, id in ipairs(ids) do for i = 1, 4 do redis.call('DEL', 'job:' .. id) end end`,
    JOBS,
  ],
  [
    'proportional to the members that it removes',
    "return redis.call('ZREMRANGEBYSCORE', KEYS[1], 0, 9)",
    ZSET,
  ],
  [
    'limited to 10,000 members',
    "return #redis.call('ZRANGEBYSCORE', KEYS[1], 0, 9, 'LIMIT', 0, 10000)",
    ZSET,
  ],
  [
    'linear beyond 5,000 members',
    "for i = 5001, redis.call('LLEN', KEYS[1]) do redis.call('RPOP', KEYS[1]) end",
    LIST,
  ],
  ['cheap at 100,000 members', "return redis.call('LREM', KEYS[1], 1, 'b2')", LIST],
  ['linear in practice', `${IDS} for i = 1, #ids do redis.call('LSET', KEYS[1], i - 1, 'x') end`, LIST],
  [
    'skipped for made-up members',
    `${IDS} for _, id in ipairs(ids) do if redis.call('EXISTS', 'job:' .. id) == 1 then redis.call('DEL', 'job:' .. id) end end`,
    [],
  ],
  ['one step of SCAN', "return redis.call('SCAN', 0)[1]", LIST],
  ['on a record', "return redis.call('HGETALL', KEYS[1])[1] == 'state'", ['HSET k state new']],
])('work that is %s is no finding', async (_title, source, setup) => {
  expect(await fuzz(source, setup)).toEqual([]);
});

it('a loop that only becomes endless on a large collection is still an endless loop', async () => {
  const source = "while redis.call('LLEN', KEYS[1]) > 5000 do for i = 1, 1e6 do end end";
  await expect(fuzz(source, LIST)).rejects.toThrow('(endless-loop)');
});

it('other rules see members with keys of their own', async () => {
  const source = `${IDS} local live = {}
    for _, id in ipairs(ids) do if redis.call('EXISTS', 'job:' .. id) == 1 then live[#live + 1] = id end end
    if #live > 0 then return redis.call('SADD', 'live', unpack(live)) end`;
  await expect(fuzz(source, JOBS)).rejects.toThrow(
    /too many results to unpack.*\n {2}When "k" has 8,000 members/,
  );
});

it('a slow script passes in strict mode, and fails if the configuration makes the rule an error', async () => {
  const source = `${IDS} return #ids`;
  expect(await fuzz(source, LIST, true)).toHaveLength(1);
  enterProject({ 'tidelock.lint.json': '{"rules":{"slow-at-scale":"error"}}' });
  await expect(fuzz(source, LIST)).rejects.toThrow(/error .*\(slow-at-scale\)/);
});
