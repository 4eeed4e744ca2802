/** Keys and arguments that are used as Lua patterns. */
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/index.ts';
import { lintScript } from '../../../../src/lint.ts';

const messagesFor = (source: string): readonly string[] =>
  lintScript(source)
    .filter(({ rule }) => rule === 'unescaped-pattern')
    .map(({ message }) => message);
const READ = "local text = redis.call('GET', KEYS[1]) or ''";

it.each([
  ['return string.find(text, ARGV[1])', '1, true'],
  ['return text:find(KEYS[2], 1, false)', '1, true'],
  ["local word = string.lower(ARGV[1] or '') return text:find(word)", '1, true'],
  ["local pattern = '^' .. ARGV[1] return text:match(pattern)", 'escape it'],
  ["return text:find('^' .. tostring(ARGV[1]))", 'escape it'],
  ["return (text:gsub(ARGV[1], ''))", 'escape it'],
  ["for _, id in ipairs(ARGV) do text = text:gsub(id .. ',', '') end", 'escape it'],
  ['local function has(all, id) return string.find(all, id) end return has(text, ARGV[1])', '1, true'],
])('reports %s', (code, advice) => {
  expect(messagesFor(`${READ} ${code}`)).toEqual([expect.stringContaining(advice)]);
});

it('reports an argument of a library function', () => {
  const source = `#!lua name=a
    redis.register_function('f', function(keys, args) return string.match(keys[1], '^' .. args[1]) end)`;
  expect(messagesFor(source)).toHaveLength(1);
});

it.each([
  'return string.find(text, ARGV[1], 1, true)',
  "return string.find(ARGV[1], '^a')",
  "local id = ARGV[1] id = id:gsub('%p', '%%%0') return text:find('^' .. id)",
  "return text:find('^' .. tonumber(ARGV[1]))",
  "local pattern = ARGV[1] return text:find('^' .. pattern)",
  'return text:match(ARGV[1])',
  'for i = 1, #ARGV do if text:find(ARGV[i]) then return i end end',
  "local _, failure = pcall(error, 'a') return string.find(failure, ARGV[1])",
  "return (text:gsub('a', ARGV[1]))",
])('accepts %s', (code) => {
  expect(messagesFor(`${READ} ${code}`)).toEqual([]);
});

it.each(['my-app', 'a[1]', '(50%', 'a.b*c+?^$'])(
  'suggests an escape with which %s matches itself',
  (value) => {
    const [, advice] = messagesFor("return KEYS[1]:match('^' .. ARGV[1])")[0]!.split('escape it with ');
    const source = `local value = ARGV[1] return value:match('^' .. ${advice} .. '$')`;
    expect(new Engine().eval(source, [], [value])).toBe(value);
    expect(messagesFor(source)).toEqual([]);
  },
);
