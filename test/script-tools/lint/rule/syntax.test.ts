/** Tests what the linter adds to Lua's own syntax errors. */
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { lintScript } from '../../../../src/lint.ts';

it.each([
  ['local a\u00a0= 1', 8, 'near an invisible character, U+00A0 (no-break space); delete it'],
  ['#!lua\nreturn\u200b1', 7, 'near an invisible character, U+200B (zero-width space)'],
  ['return \u2061 1', 8, 'near an invisible character, U+2061; delete it'],
  ['return “a”', 8, "near '“' (U+201C), which Lua only allows in strings and comments"],
  ["return 'é' 1", 12, "near '1'"],
])('explains the syntax error in %j', (source, column, message) => {
  expect(lintScript(source)).toMatchObject([
    { rule: 'syntax', column, message: expect.stringContaining(message) },
  ]);
});

it.each([
  ['if a != b then end', 'write ~= instead of !='],
  ['local c = a !== b', 'write ~= instead of !=='],
  ['if a === b then end', 'write == instead of ==='],
  ['if !a then end', 'write not instead of !'],
  ['if a && b then end', 'write and instead of &&'],
  ['return a || b', 'write or instead of ||'],
  ['return (a & 1)', 'write bit.band(a, b) instead of a & b'],
  ['return a | 1', 'write bit.bor(a, b) instead of a | b'],
  ['return a << 1', 'write bit.lshift(a, b) instead of a << b'],
  ['return a >> 1', 'write bit.rshift(a, b) instead of a >> b'],
  ['return a // 2', 'math.floor(a / b) to divide'],
  ['// note\nreturn 1', 'write -- for a comment'],
  ['#!lua\nlocal a = 1\na += 1', 'write a = a + b instead of a += b'],
  ['t.a -= 1', 'write a = a - b instead of a -= b'],
  ["a ..= 'x'", 'write a = a .. b instead of a ..= b'],
  ['a++', 'write a = a + 1 instead of a++'],
  ['for i = 1, 2 do\nif a then\ncontinue -- skip\nend\nend', 'has no continue'],
  ['for i = 1, 2 do continue; end', 'has no continue'],
  ['for i = 1, 2 do goto next end', 'has no continue or goto'],
  ['\n#!lua flags=no-writes\nreturn 1', '#!lua must be the very first bytes'],
  ['-- note\n  #!lua name=l\nreturn 1', '#!lua must be the very first bytes'],
])("follows the server's message for %j with a fix", (source, hint) => {
  const [diagnostic] = lintScript(source);
  const [message = '', ...rest] = diagnostic?.message.split(/(?<='); /) ?? [];
  expect(rest.join('')).toContain(hint);
  expect(() => new Engine().eval(source)).toThrow(new RegExp(`: ${message.replace(/\W/g, '\\$&')}$`));
});

it.each([
  'local a = 1\n<%= name %>',
  "return '!=' 1",
  "return 'continue' 1",
  'local continue = 1 return return',
  'return 1 --[[ && ]] 1',
])('adds no hint to %j', (source) =>
  expect(lintScript(source)).toMatchObject([{ message: expect.stringMatching(/near '\S+'$/) }]),
);
