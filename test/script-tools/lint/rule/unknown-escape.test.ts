/** Backslashes that Lua 5.1 or JavaScript drops. */
import { expect, it } from 'vitest';
import { lintProject, lintScript } from '../../../../src/lint.ts';

const rules = { 'unknown-escape': 'warning' } as const;
const messagesFor = (source: string): readonly string[] =>
  lintScript(source, { rules }).map(({ message }) => message);

it.each([
  [String.raw`return string.match(ARGV[1], "\d+")`, 'write %d'],
  [String.raw`return ARGV[1] .. '\x1e'`, String.raw`as \030`],
  [String.raw`return '\xff1'`, String.raw`as \255`],
  [String.raw`return 'caf\u{e9}'`, String.raw`as \195\169`],
  [String.raw`return 'caf\u00e9'`, String.raw`as \195\169`],
  [String.raw`return '\ud83d\ude00'`, String.raw`as \240\159\152\128`],
  [String.raw`return '\u{10FFFD}'`, String.raw`as \244\143\191\189`],
  [String.raw`return ARGV[1]:match('[\w.]+')`, 'write %w_'],
  [String.raw`return 'C:\logs'`, 'escape it'],
  [String.raw`return ARGV[1]:gsub('^[ab]' .. '\.', '')`, 'write %.'],
  [String.raw`local dot = '\.' return string.find(ARGV[1], dot)`, 'write %.'],
  [`#!lua\n${String.raw`return '\s'`}`, 'write %s'],
])('reports %s', (source, advice) => {
  expect(messagesFor(source)).toContainEqual(expect.stringContaining(advice));
});

it.each([
  String.raw`return '\\d \n \030 \' \"'`,
  String.raw`return [[\d]] -- '\d'`,
  String.raw`return 'a\/b\.'`,
  String.raw`return string.match(ARGV[1], '[^\.]+')`,
  String.raw`return string.match(ARGV[1], '%\.')`,
  String.raw`return string.find(ARGV[1], '\.', 1, true)`,
])('accepts %s', (source) => {
  expect(messagesFor(source)).toEqual([]);
});

it.each([
  [String.raw`'\\d+'`, ['Lua 5.1']],
  [String.raw`'\\x1e'`, ['Lua 5.1']],
  [String.raw`'\d+'`, ['JavaScript']],
  [String.raw`[[é\w+]]`, ['JavaScript']],
  [String.raw`'\.'`, ['JavaScript']],
  [String.raw`'\x1e\u{e9}\t'`, []],
  [String.raw`'\x78${'\\'}u0075'`, []],
  [String.raw`'a\$' --[[ \d ]]`, []],
  [String.raw`'\\\\d'`, []],
])('in a template literal, says who drops the backslash of %s', async (pattern, languages) => {
  const source = `redis.eval(\`#!lua\n-- ü€\nreturn string.match(ARGV[1], ${pattern})\`, 0, 'a');`;
  const { diagnostics } = await lintProject(['app.js'], { rules, contents: { 'app.js': source } });
  expect(diagnostics.map(({ line, message }) => `${line} ${message.split(' drops')[0]}`)).toEqual(
    languages.map((language) => `3 ${language}`),
  );
});
