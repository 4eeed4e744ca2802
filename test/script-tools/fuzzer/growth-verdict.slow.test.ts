/** Tests the profiler's `growth` column on scripts that pass a test with a few members. */
import { describe, expect, it } from 'vitest';
import type { Engine } from '../../../src/embedded/engine/engine.ts';
import { profileCalls } from '../../support/profile/profile-calls.ts';

const send = (engine: Engine, line: string) => engine.call(...(line.split(' ') as [string]));
const profile = (source: string, setup: readonly string[], args: readonly string[] = []) =>
  profileCalls(
    (engine) => setup.map((line) => send(engine, line)),
    (engine) => engine.eval(source, ['k'], args),
  );

type Case = [
  title: string,
  source: string,
  setup: readonly string[],
  verdict: string,
  args?: readonly string[],
];

const JOBS = ['ant', 'bee', 'cat'].map((id) => `RPUSH k {"id":"${id}","at":1700000000000}`);
const PENDING = ['XADD k 5-1 a 1', 'XGROUP CREATE k g 0', 'XREADGROUP GROUP g c STREAMS k >'];
const DRAIN = (isDue: string): string => `while true do
  local head = redis.call('LINDEX', KEYS[1], 0)
  if not head or not (${isDue}) then return end
  redis.call('LPOP', KEYS[1])
end`;

describe('growth is found', () => {
  it.each<Case>([
    [
      'in a search that finds its job',
      `for i = 0, redis.call('LLEN', KEYS[1]) - 1, 2 do
        for _, text in ipairs(redis.call('LRANGE', KEYS[1], i, i + 1)) do
          if cjson.decode(text).id == ARGV[1] then return text end end end`,
      JOBS,
      'linear in "k"',
      ['ant'],
    ],
    ['in members that are due', DRAIN('cjson.decode(head).at == 1700000000000'), JOBS, 'linear in "k"'],
    ["in members that aren't due yet", DRAIN('cjson.decode(head).at < 5000'), JOBS, 'linear in "k"'],
    [
      'in scores below those of the test',
      "redis.call('ZREMRANGEBYSCORE', KEYS[1], 0, 50)",
      ['ZADD k 99 a'],
      'linear in "k"',
    ],
    [
      'in a JSON array',
      "return #cjson.decode(redis.call('GET', KEYS[1]))",
      ['SET k [1,2]'],
      'linear in the list in "k"',
    ],
    [
      'in an array inside a field',
      "return #cjson.decode(redis.call('HGET', KEYS[1], 'cart')).items",
      ['HSET k cart {"items":[]}'],
      'linear in the list in "cart" of "k"',
    ],
    [
      'in a delimited list with one item',
      "for id in redis.call('GET', KEYS[1]):gmatch('[^,]+') do end",
      ['SET k a'],
      'linear in the list in "k"',
    ],
    [
      'in a list that the call creates',
      "local t = cjson.decode(redis.call('GET', KEYS[1]) or '[]') t[#t + 1] = 1 redis.call('SET', KEYS[1], cjson.encode(t))",
      [],
      'linear in the list in "k"',
    ],
    [
      'in a collection that the test leaves empty',
      "return #redis.call('SMEMBERS', KEYS[1])",
      [],
      'linear in "k"',
    ],
    [
      'in a map beside the fields of a record',
      "for _, name in ipairs(redis.call('HKEYS', KEYS[1])) do local is = name == 'owner' end",
      ['HSET k owner a reader1 1'],
      'linear in "k"',
    ],
    [
      'in pending entries',
      "return redis.call('XPENDING', KEYS[1], 'g', 'IDLE', 3600000, '-', '+', 1)",
      PENDING,
      'linear in "k"',
    ],
    [
      'in a search for the nearest place',
      "return redis.call('GEOSEARCH', KEYS[1], 'FROMLONLAT', 13, 52, 'BYRADIUS', 9, 'km', 'COUNT', 1)",
      ['GEOADD k 13 52 a'],
      'linear in "k"',
    ],
    [
      'in a set that is overwritten',
      "return redis.call('RENAME', 'new', KEYS[1])",
      ['SADD k a', 'SET new b'],
      'linear in "k"',
    ],
    ['in a copy', "return redis.call('COPY', KEYS[1], 'other', 'REPLACE')", JOBS, 'linear in "k"'],
    [
      'in pairs of arguments',
      "assert(#ARGV % 2 == 0) for i = 1, #ARGV, 2 do redis.call('INCRBY', ARGV[i], ARGV[i + 1]) end",
      [],
      'linear in the length of ARGV',
      ['a', '1'],
    ],
    [
      'in a JSON argument',
      'for _ in ipairs(cjson.decode(ARGV[1])) do end',
      [],
      'linear in the list in ARGV[1]',
      ['[1]'],
    ],
    [
      'in nested loops over two collections',
      `local others = redis.call('SMEMBERS', 'b')
      for _, a in ipairs(redis.call('SMEMBERS', KEYS[1])) do for _, b in ipairs(others) do end end`,
      ['SADD k a1 a2', 'SADD b x y'],
      'quadratic in "b" and "k"',
    ],
    [
      'in an intersection',
      "return redis.call('SINTERCARD', 2, KEYS[1], 'b')",
      ['SADD k a1', 'SADD b x'],
      'linear in "k" and "b"',
    ],
  ])('%s', (_title, source, setup, verdict, args) => {
    expect(profile(source, setup, args).verdicts[0]).toBe(verdict);
  });

  it('in every collection that it depends on', () => {
    const source =
      "return #redis.call('SMEMBERS', KEYS[1]) + #redis.call('HVALS', 'h') + redis.call('LLEN', 'l')";
    const { verdicts } = profile(source, ['SADD k a', 'HSET h 1 b', 'RPUSH l c']);
    expect(verdicts.toSorted()).toEqual(['linear in "h"', 'linear in "k"']);
  });

  it('on a path that only runs after many calls have changed a large collection', () => {
    const source =
      "redis.call('RPUSH', KEYS[1], 'a')\nif ARGV[1] then\nreturn #redis.call('LRANGE', KEYS[1], 0, -1) end";
    const { verdicts } = profileCalls(
      (engine) => send(engine, `RPUSH k${' a'.repeat(600)}`),
      (engine) => [[], [], [], [], ['all']].map((args) => engine.eval(source, ['k'], args)),
    );
    expect(verdicts).toEqual(['linear in "k"']);
  });
});

it.each<Case>([
  [
    'a batch',
    "for i = 1, ARGV[1] do if not redis.call('LPOP', KEYS[1]) then break end end",
    JOBS,
    'flat',
    ['100'],
  ],
  ['a lock', "return redis.call('GET', KEYS[1]) == ARGV[1]", ['SET k a,b'], 'no collection', ['a,b']],
  ['a document that is only returned', "return redis.call('GET', KEYS[1])", ['SET k [1,2]'], 'no collection'],
  [
    'a tuple',
    "local t = cjson.decode(redis.call('GET', KEYS[1])) redis.call('SET', KEYS[1], cjson.encode({ t[1] - 1, t[2] }))",
    ['SET k [5,9]'],
    'no collection',
  ],
  [
    'the deletion of an emptied list',
    "redis.call('LPOP', KEYS[1])\nif redis.call('LLEN', KEYS[1]) == 0 then redis.call('DEL', KEYS[1]) end",
    ['RPUSH k a'],
    'flat',
  ],
  [
    'a range with a limit',
    "return redis.call('ZRANGEBYSCORE', KEYS[1], 50, 60, 'LIMIT', 0, 9)",
    ['ZADD k 1 a'],
    'flat',
  ],
  ['a single stream entry', "return redis.call('XRANGE', KEYS[1], '5-1', '5-1')", PENDING, 'flat'],
  ['the deletion of a string', "return redis.call('DEL', KEYS[1])", ['SET k a'], 'no collection'],
  ['a renamed set', "return redis.call('RENAMENX', KEYS[1], 'other')", ['SADD k a'], 'flat'],
  [
    'a function that wraps a command of the same name',
    "local M = {}\nfunction M.call(...)\nreturn redis.call(...) end\nreturn M.call('LLEN', KEYS[1])",
    JOBS,
    'flat',
  ],
  [
    'a loop up to a parameter that is always a constant',
    "local function read(last)\nfor i = 0, last do redis.call('LINDEX', KEYS[1], 0) end end\nfor n = 1, 2 do read(n + 1) end",
    ['RPUSH k a'],
    'flat',
  ],
  ...['math.min(#ids, 2)', 'math.floor(#KEYS / 2) + 1', "select('#', 'a', 'b')"].map(
    (last): Case => [
      `an inner loop up to ${last}`,
      `local ids = redis.call('LRANGE', KEYS[1], 0, 9)\nfor _ in ipairs(ids) do\nfor i = 1, ${last} do end\nend`,
      JOBS,
      'flat',
    ],
  ),
  [
    'a recursion with a batch limit',
    "local function pop(left)\nif left > 0 and redis.call('LPOP', KEYS[1]) then pop(left - 1) end\nend\npop(50)",
    JOBS,
    'flat',
  ],
  ['an acknowledgement', "return redis.call('XACK', KEYS[1], 'g', '5-1')", PENDING, 'flat'],
])("%s doesn't grow", (_title, source, setup, verdict, args) => {
  expect(profile(source, setup, args).verdicts).toEqual([verdict]);
});

describe('growth is unknown, with the reason', () => {
  it.each<Case>([
    [
      'a command without a cost model',
      "return redis.call('JSON.GET', KEYS[1])",
      [],
      'what JSON.GET costs, at a.lua:1',
    ],
    [
      'a loop up to a stored number',
      "for i = 1, redis.call('GET', KEYS[1]) do end",
      ['SET k 3'],
      'the loop at a.lua:1',
    ],
    [
      'a loop that no member continues',
      DRAIN("cjson.decode(head).id == 'cancelled'"),
      JOBS,
      'the loop at a.lua:1',
    ],
    ...[
      "while round < 1 do\nfor _ in ipairs(redis.call('LRANGE', KEYS[1], 0, 99)) do\nend\nround = round + 1 end",
      "while round < 1 do for i = 1, #redis.call('LRANGE', KEYS[1], 0, 99) do end round = round + 1 end",
      "repeat\nlocal left = 100\nwhile left > 0 and redis.call('LPOP', KEYS[1]) do\nleft = left - 1 end\nuntil round == 0",
    ].map(
      (loop, i): Case => [
        `a loop of which only an inner loop grows (${i})`,
        `local round = 0 ${loop}`,
        JOBS,
        'the loop at a.lua:1',
      ],
    ),
    [
      'a loop that an outer loop only starts more often',
      "for _ in ipairs(redis.call('LRANGE', KEYS[1], 0, 99)) do\nfor i = 1, redis.call('GET', 'n') do\nend\nend",
      [...JOBS, 'SET n 2'],
      'the loop at a.lua:2',
    ],
    [
      'a loop up to the smaller of a length and a stored number',
      "for i = 1, math.min(#redis.call('LRANGE', KEYS[1], 0, 99), redis.call('GET', 'n')) do end",
      [...JOBS, 'SET n 2'],
      'the loop at a.lua:1',
    ],
    [
      'a recursion that an outer loop only starts more often',
      "local function retry(left)\nif left > 0 then retry(left - 1) end\nend\nfor _ in ipairs(redis.call('LRANGE', KEYS[1], 0, 99)) do\nretry(tonumber(redis.call('GET', 'n')))\nend",
      [...JOBS, 'SET n 2'],
      'the loop at a.lua:1',
    ],
    [
      'a recursion of which only an inner loop grows',
      "local function follow(id)\nfor _ in ipairs(redis.call('LRANGE', KEYS[1], 0, 99)) do\nend\nreturn id and follow(redis.call('GET', id)) end\nreturn follow('parent')",
      JOBS,
      'the loop at a.lua:1',
    ],
    ...["count(redis.call('GET', KEYS[1]))", "pcall(count, redis.call('GET', KEYS[1]))"].map(
      (call): Case => [
        `a loop up to a parameter that is only sometimes a constant: ${call}`,
        `local function count(last) for i = 1, last do end end\ncount(2) ${call}`,
        ['SET k 3'],
        'the loop at a.lua:1',
      ],
    ),
    [
      'a recursion that no member continues',
      "local function follow(id)\nlocal parent = redis.call('HGET', KEYS[1], id)\nreturn parent and follow(parent) or id end\nreturn follow(1)",
      ['HSET k 1 2'],
      'the loop at a.lua:1',
    ],
    [
      'a method that calls itself',
      "local M = {}\nfunction M:follow(id)\nlocal to = redis.call('GET', id)\nreturn to and self:follow(to) or id end\nreturn M:follow(KEYS[1])",
      ['SET k b'],
      'the loop at a.lua:2',
    ],
    [
      'two functions that call each other',
      "local visit\nlocal function follow(id)\nreturn visit(redis.call('GET', id)) end\nvisit = function(id)\nreturn id and follow(id) end\nreturn visit(KEYS[1])",
      ['SET k b'],
      'the loop at a.lua:2',
    ],
    ...[
      ["'ZRANGEBYSCORE', KEYS[1], 50, 60", 'ZADD k 1 a 200 b'],
      ["'ZRANGE', KEYS[1], '[ki', '(kj', 'BYLEX'", 'ZADD k 0 apple 0 pear'],
      ["'ZREMRANGEBYSCORE', KEYS[1], 50, 60", 'ZADD k 1 a 200 b'],
      ["'XRANGE', KEYS[1], '1700000000000', '+'", 'XADD k 1-1 a b'],
    ].map(
      ([command, setup]): Case => [
        `a range that contains no added member: ${command}`,
        `return redis.call(${command})`,
        [setup!],
        'No added member was in the range',
      ],
    ),
    [
      'a missing key that is only deleted',
      "return redis.call('DEL', KEYS[1])",
      [],
      '"k" is missing in your tests',
    ],
    [
      'a read that larger data skips',
      "if redis.call('LLEN', KEYS[1]) < 5 then\nreturn redis.call('LRANGE', KEYS[1], 0, -1) end",
      JOBS,
      'no longer runs LRANGE at a.lua:2',
    ],
    [
      'a failure on copies',
      "return ({ a = 1 })[redis.call('LINDEX', KEYS[1], -1)] + 1",
      ['RPUSH k a'],
      'when tidelock enlarges "k"',
    ],
    [
      'a failure on made-up members',
      "for _, text in ipairs(redis.call('LRANGE', KEYS[1], 0, -1)) do return cjson.decode(text).id end",
      [],
      '"k" is empty in your tests',
    ],
  ])('%s', (_title, source, setup, reason) => {
    const { verdicts, text } = profile(source, setup);
    expect(verdicts).toEqual(['unknown']);
    expect(text).toContain(reason);
  });

  it('a line that only a crashing call reaches', () => {
    const source = "if not ARGV[1] then return 1 end\nreturn #redis.call('SMEMBERS', KEYS[1]) + nil";
    const { verdicts, text } = profileCalls(
      () => undefined,
      (engine) => [engine.eval(source, ['k']), expect(() => engine.eval(source, ['k'], ['x'])).toThrow()],
    );
    expect(verdicts).toEqual(['unknown']);
    expect(text).toContain('but no replay did');
  });
});

describe('a search in a loop, tested with one job', () => {
  const sweep = (isStalled: string, action = "redis.call('LREM', KEYS[1], 1, id)"): string =>
    `local function drop(id) return redis.call('lrem', KEYS[1], 1, id) end
    for _, id in ipairs(redis.call('LRANGE', KEYS[1], 0, -1)) do
      if ${isStalled} then
        ${action}
      end
    end`;
  const isDue = "(tonumber(redis.call('HGET', 'due', id)) or 0) < 500";
  const isUnlocked = "redis.call('EXISTS', 'lock:' .. id) == 0";
  const isFailed = "redis.call('GET', 'state:' .. id) == 'failed'";

  it.each([
    [isDue, 'HSET due job1 100'],
    [isDue, 'HSET due job1 900'],
    [isUnlocked, 'DEL lock:job1'],
    [isUnlocked, 'SET lock:job1 worker'],
    [isFailed, 'SET state:job1 failed'],
  ])('is quadratic if it runs when %s, after %s', (isStalled, setup) => {
    expect(profile(sweep(isStalled), ['RPUSH k job1', setup]).verdicts[0]).toBe('quadratic in "k"');
  });

  it.each([
    ['No test reaches LREM at a.lua:4', sweep(isFailed)],
    ['No test reaches LREM at a.lua:1', sweep(isFailed, 'drop(id)')],
    ['No test reaches the inner loop at a.lua:4', sweep(isFailed, 'for _ in ipairs(ARGV) do end')],
    ['LREM at a.lua:4 is in a loop that grows', sweep("id:sub(1, 1) == 'j'")],
  ])('is at least linear, with the note: %s', (note, source) => {
    const { verdicts, text } = profile(source, ['RPUSH k job1']);
    expect(verdicts).toEqual(['at least linear in "k"']);
    expect(text).toContain(note);
  });

  it.each([
    [sweep("id:sub(1, 1) == 'j'"), ['RPUSH k other job1']],
    [
      "for _, id in ipairs(redis.call('SMEMBERS', 'stalled')) do redis.call('LREM', KEYS[1], 1, id) end",
      ['RPUSH k job2 job1', 'SADD stalled job1'],
    ],
  ])('is quadratic with the second job that the note asks for (%#)', (source, setup) => {
    expect(profile(source, setup).verdicts[0]).toMatch(/^quadratic/);
  });

  it("is linear if the loop doesn't call the function that searches", () => {
    expect(profile(sweep(isFailed, 'return id'), ['RPUSH k job1']).verdicts).toEqual(['linear in "k"']);
  });
});

it.each([0, 1, 2].flatMap((fixed) => [2, 3, 4, 6].map((step) => [fixed, step] as const)))(
  '%i arguments followed by groups of %i are linear, and never fail',
  (fixed, step) => {
    const source = `for i = ${fixed + 1}, #ARGV, ${step} do redis.call('HSET', KEYS[1], ARGV[i], ARGV[i + ${step - 1}]) end`;
    const { verdicts, text } = profile(source, [], Array(fixed + 2 * step).fill('1'));
    expect(verdicts).toEqual(['linear in the length of ARGV']);
    expect(text).not.toMatch(/fails|unknown/);
  },
);

describe.each([400, 500, 700, 2500])('a batch of %i members', (count) => {
  it.each([
    ['HSCAN', `return redis.call('HSCAN', KEYS[1], 0, 'COUNT', ${count})`, 'HSET k a 1'],
    [
      'SCAN',
      `for _, key in ipairs(redis.call('SCAN', 0, 'COUNT', ${count})[2]) do redis.call('TYPE', key) end`,
      'SET k 1',
    ],
    ['LRANGE', `return redis.call('LRANGE', KEYS[1], 1, ${count})`, 'RPUSH k a b'],
  ])('from %s is flat', (_name, source, setup) => {
    expect(profile(source, [setup]).verdicts).toEqual(['flat']);
  });
});

it('a loop over KEYS is still linear beside one page of SCAN', () => {
  const source = "redis.call('SCAN', 0) for _, key in ipairs(KEYS) do redis.call('TYPE', key) end";
  expect(profile(source, ['SET k 1']).verdicts).toEqual(['linear in the length of KEYS']);
});
