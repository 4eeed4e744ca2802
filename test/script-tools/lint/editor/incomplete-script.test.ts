/** Analysis of scripts that are still being typed: an incomplete statement must not hide the rest. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { fromText } from '../../../../src/base/bytes.ts';
import { mapFix } from '../../../../src/script-tools/lint/diagnostic/fix.ts';
import { nameCompletions } from '../../../../src/script-tools/lint/editor/name.ts';
import { findNameUses } from '../../../../src/script-tools/lint/editor/name-use.ts';
import { requestAt } from '../../../../src/script-tools/lint/editor/request.ts';
import { createScriptLinter, lintScript } from '../../../../src/script-tools/lint/lint.ts';
import { makeSandboxes } from '../../../../src/script-tools/lint/sandbox/globals.ts';
import { formatType } from '../../../../src/script-tools/lint/value/format-type.ts';

const sandboxes = makeSandboxes();

it.each([
  ["local a = redis.call('GET', KEYS[1]) return a", 'a: string|false', 'a: string|false'],
  ["local a = redis.call('LLEN', KEYS[1])\nif a the\nreturn a", 'a: number', 'a: number', 'a: number'],
  ["local a = 1\nredis.call('SET', a,\nlocal b = 'x'", 'a: number', 'a: number', 'b: string'],
  ['local a = 1\nif x then\nlocal b = a', 'a: number', 'b: number', 'a: number'],
  ['end end\nlocal a = {}', 'a: table'],
  ["local a = 'open\nlocal b = a", 'a: any', 'b: any', 'a: any'],
  ['for i, key in ipairs(KEYS) do local _ = key', 'i: number', 'key: string', '_: string', 'key: string'],
  ['local t = {}\nfunction t:m(x) return self end', 't: table', 't: table', 'x: any', 'self: any'],
  [
    "#!lua name=a\nredis.register_function('f', function(keys) return keys end)",
    'keys: string[]',
    'keys: string[]',
  ],
])('infers variable types in the possibly incomplete script %j: %s', (source, ...names) => {
  expect(
    findNameUses(source, sandboxes).map(({ variable, value }) => `${variable.name}: ${formatType(value)}`),
  ).toEqual(names);
});

it.each<[marked: string, index: number | undefined, ...words: (string | undefined)[]]>([
  ["redis.call('GET', KEYS[1]¦)", 1, 'GET', undefined],
  ["redis.call('GET'¦", 0, 'GET'],
  ["redis.call('SET', a,\nlocal b = redis.pcall('G¦", 0, 'G'],
  ["local x = '\nredis.call('INCRBY', KEYS[1], 5¦)", 2, 'INCRBY', undefined, '5'],
  ["redis.call('GET', f(¦))", undefined],
  ["pcall(function() return redis.call('DEL', ¦) end)", 1, 'DEL', undefined],
  ["redis.call('GET', KEYS[1])¦", undefined],
  ["call('GET', ¦)", undefined],
])('in %j, the index of the Redis call argument under the cursor is %s', (marked, index, ...args) => {
  const found = requestAt(marked.replace('¦', ''), marked.indexOf('¦'));
  expect(found?.activeIndex).toBe(index);
  expect(found?.args.map(({ text }) => text) ?? []).toEqual(args);
});

describe('a quick fix removes its diagnostic', () => {
  it.each([
    ["return redis.call('GETT', KEYS[1])", "return redis.call('GET', KEYS[1])"],
    ["return redis.cal('GET', KEYS[1])", "return redis.call('GET', KEYS[1])"],
    ["return redis.call('SET', KEYS[1], 1, 'EXAAT', 5)", "return redis.call('SET', KEYS[1], 1, 'EXAT', 5)"],
    ['return kyes[1]', 'return KEYS[1]'],
    ['return table.unpack(KEYS)', 'return unpack(KEYS)'],
    ["x = redis.call('GET', KEYS[1])", "local x = redis.call('GET', KEYS[1])"],
    [
      "if redis.call('EXISTS', KEYS[1]) then return 1 end",
      "if redis.call('EXISTS', KEYS[1]) == 1 then return 1 end",
    ],
    [
      "return redis.call('LRANGE', KEYS[1], 0, 9) and 1",
      "return #redis.call('LRANGE', KEYS[1], 0, 9) > 0 and 1",
    ],
    ["return redis.call('GET', KEYS[1]) == nil", "return redis.call('GET', KEYS[1]) == false"],
    ["redis.error_reply('no')", "return redis.error_reply('no')"],
    ["return not redis.call('EXISTS', KEYS[1])", "return not (redis.call('EXISTS', KEYS[1]) == 1)"],
    ["return nil == redis.call('GET', KEYS[1])", "return false == redis.call('GET', KEYS[1])"],
    ["return 'é' .. table.unpack(KEYS)", "return 'é' .. unpack(KEYS)"],
    ['return KEYS[0]', 'return KEYS[1]'],
    ["return redis:call('GET', KEYS[1])", "return redis.call('GET', KEYS[1])"],
    ["redis.log('x')", "redis.log(redis.LOG_NOTICE, 'x')"],
    [
      "redis.call('EXPIRE', KEYS[1], ARGV[1] / 1000)",
      "redis.call('EXPIRE', KEYS[1], math.floor(ARGV[1] / 1000))",
    ],
    ['return { 1, nil, 2 }', 'return { 1, false, 2 }'],
    [
      "for _, x in redis.call('LRANGE', KEYS[1], 0, 9) do redis.call('DEL', x) end",
      "for _, x in ipairs(redis.call('LRANGE', KEYS[1], 0, 9)) do redis.call('DEL', x) end",
    ],
  ])('when applied to the script %s', (source, fixed) => {
    const [diagnostic] = createScriptLinter({})(fromText(source));
    const fix = diagnostic?.fix && mapFix(diagnostic.fix, ({ column }) => column - 1);
    const edits = [...(fix?.edits ?? [])].reverse();
    expect(
      edits.reduce((text, { start, end, text: by }) => text.slice(0, start) + by + text.slice(end), source),
    ).toBe(fixed);
    expect(lintScript(fixed).map(({ rule }) => rule)).not.toContain(diagnostic?.rule);
  });
});

it('analyses a script truncated at any point without crashing, and reports nothing else beside a syntax error', async () => {
  const whole = `-- Takes from a bucket
local function left(key, most)
  return tonumber(redis.call('GET', key) or most)
end
for i, key in ipairs(KEYS) do
  if left(key, ARGV[1]) < 1 then return { err = 'EMPTY ' .. i } end
  redis.call('SET', key, left(key, ARGV[1]) - 1, 'EX', 60)
end
return #KEYS`;
  await fc.assert(
    fc.property(fc.nat(whole.length), fc.constantFrom('', "'", '(', '{', 'end ', '=', '[['), (cut, more) => {
      const source = whole.slice(0, cut) + more;
      expect(
        findNameUses(source, sandboxes).every(({ at, variable }) => source.startsWith(variable.name, at)),
      ).toBe(true);
      nameCompletions(source, sandboxes.scriptGlobals);
      requestAt(source, source.length);
      const found = lintScript(source).map(({ rule }) => rule);
      expect(found.includes('syntax') ? found : []).toHaveLength(found.includes('syntax') ? 1 : 0);
    }),
  );
});
