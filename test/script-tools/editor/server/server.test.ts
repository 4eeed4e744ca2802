/** Tests the language server through the protocol, as an editor uses it. `¦` marks the cursor. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type {
  CodeAction,
  CodeLens,
  CompletionItem,
  Hover,
  Location,
  Range,
  SignatureHelp,
  TextEdit,
  WorkspaceEdit,
} from 'vscode-languageserver/node';
import { Editor, formatDiagnostic } from '../../../support/cli/editor.ts';

let editor: Editor;
beforeEach(async () => {
  editor = await Editor.start({
    'lib/take.lua': "local function take(key)\n  return redis.call('DECR', key)\nend\n",
    'buy.lua': '--- @include "lib/take"\nreturn take(KEYS[1])\n',
    'sell.lua': '--- @include "lib/take"\nlocal left = take(KEYS[1])\nreturn left\n',
  });
});
afterEach(() => editor.close());

describe('diagnostics', () => {
  it.each<[what: string, file: string, text: string, ...found: string[]]>([
    ['match those of the linter', 'a.lua', "return redis.call('GETT', KEYS[1])", '1:19 unknown-command'],
    [
      'cover scripts embedded in JavaScript strings',
      'a.ts',
      "const A = `\nreturn redis.call('GETT', KEYS[1])`;",
      '2:19 unknown-command',
    ],
    [
      'are limited to one syntax error in a half-typed script',
      'a.lua',
      "local x = redis.call('GET',\nif x then\nprint(x)\n",
      '2:1 syntax',
    ],
    [
      'are not reported for functions defined in included files',
      'a.lua',
      '--- @include "lib/take"\nreturn take(KEYS[1])',
    ],
    ['include an unknown escape', 'a.lua', "return ARGV[1] .. '\\x1e'", '1:19 unknown-escape'],
    ['report a missing included file', 'a.lua', '--- @include "lib/tak"\nreturn 1', `1:1 the included file`],
    [
      'are not reported for Lua files unrelated to Redis',
      'init.lua',
      "vim.opt.number = true\nprint(require('x'))",
    ],
    ['are not reported for source files without scripts', 'b.ts', 'export const a = 1;'],
    [
      'cover untitled documents',
      'untitled:1',
      "const A = `return redis.call('GETT', KEYS[1])`;",
      '1:30 unknown-command',
    ],
  ])('%s', async (_what, file, text, ...found) => {
    const all = await editor.open(file, text);
    expect(all).toHaveLength(found.length);
    for (const [i, each] of found.entries()) expect(all[i]).toContain(each);
  });

  it('checks an included file in the context of the scripts that include it', async () => {
    const text = 'local function take(key)\n  return redis.cal(key)\nend\n';
    expect(await editor.open('lib/take.lua', text)).toEqual(['2:10 unknown-function']);
  });
});

it('retains the diagnostics of unchanged lines while a script has a syntax error', async () => {
  const found = await editor.open(
    'a.lua',
    "local a = redis.cal('GET', KEYS[1])\n\nreturn { a, redis.breakpoint() }\n",
  );
  expect(found).toEqual(['1:11 unknown-function', '3:13 debugging']);
  const at = (line: number, character: number): Range => {
    const place = { line, character };
    return { start: place, end: place };
  };
  const half = await editor.applyEdit('a.lua', { range: at(1, 0), newText: 'local _ =\n' });
  expect(half.map(formatDiagnostic)).toEqual(['4:1 syntax', '1:11 unknown-function', '4:13 debugging']);
  const whole = await editor.applyEdit('a.lua', { range: at(1, 9), newText: ' 1' });
  expect(whole.map(formatDiagnostic)).toEqual(['1:11 unknown-function', '4:13 debugging']);
});

it('reports a configuration error only once', async () => {
  const configured = await Editor.start({ 'tidelock.lint.json': '{ "rules": { "syntx": "off" } }' });
  expect(await configured.open('a.lua', "return redis.call('GETT', KEYS[1])")).toHaveLength(1);
  await configured.save('a.lua');
  await configured.open('b.lua', 'return KEYS[1]');
  expect(configured.messages).toHaveLength(1);
  expect(configured.messages[0]).toContain("unknown rule 'syntx'");
  configured.close();
});

it('rechecks a script when a file that it includes is saved', async () => {
  const text = '--- @include "lib/take"\nreturn give(KEYS[1])\n';
  expect(await editor.open('buy.lua', text)).toEqual(['2:8 unknown-global']);
  writeFileSync(
    join(editor.directory, 'lib/take.lua'),
    "local function give(key)\n  return redis.call('INCR', key)\nend\n",
  );
  await editor.open('lib/take.lua', readFileSync(join(editor.directory, 'lib/take.lua'), 'utf8'));
  const again = editor.nextDiagnostics('buy.lua');
  await editor.save('lib/take.lua');
  expect(await again).toEqual([]);
});

it('applies a quick fix to a script inside a JavaScript string', async () => {
  const text = 'const A = "return redis.call(\'GETT\', KEYS[1])";';
  await editor.open('a.ts', '');
  const start = { line: 0, character: 0 };
  const diagnostics = await editor.applyEdit('a.ts', { range: { start, end: start }, newText: text });
  const [action] = await editor.connection.sendRequest<CodeAction[]>('textDocument/codeAction', {
    textDocument: { uri: editor.uriOf('a.ts') },
    range: diagnostics[0]?.range,
    context: { diagnostics },
  });
  expect(action?.title).toBe('Replace with GET');
  expect(editor.textAfterEdit('a.ts', action?.edit)).toBe(text.replace('GETT', 'GET'));
});

describe('completion', () => {
  const complete = async (marked: string, file = 'a.lua'): Promise<readonly CompletionItem[]> =>
    editor.requestAtCursor('textDocument/completion', file, marked);

  it.each([
    ["redis.call('¦", 'GET', 'GETEX', 'SET'],
    ["redis.call('XGROUP', '¦')", 'CREATE', 'DESTROY'],
    ["redis.call('SET', KEYS[1], ARGV[1], '¦", 'NX', 'XX', 'EX', 'PX', 'KEEPTTL'],
    ["redis.call('SET', KEYS[1], ARGV[1], 'NX', ¦)", 'GET', 'EX'],
    ['redis.¦', 'call', 'pcall', 'sha1hex'],
    [
      "local stock = 1\nlocal function f(key)\n  if redis.call('GET', ¦",
      'stock',
      'key',
      'f',
      'KEYS',
      'tonumber',
    ],
  ])('offers the expected items at the cursor (¦) in %s', async (marked, ...expected) => {
    const labels = (await complete(marked)).map(({ label }) => label);
    expect(labels).toEqual(expect.arrayContaining(expected));
  });

  it.each([
    ["redis.call('SET', KEYS[1], 1, 'EX', ¦)", 'NX'],
    ["redis.call('SET', KEYS[1], 1, 'NX', '¦", 'XX'],
    ["redis.call('¦", 'BLPOP'],
    ['-- redis.¦', 'call'],
    ["local s = 'KE¦'", 'KEYS'],
  ])('at the cursor (¦) in %s, does not offer %s', async (marked, unwanted) => {
    expect((await complete(marked)).map(({ label }) => label)).not.toContain(unwanted);
  });

  const editOf = (items: readonly CompletionItem[], name: string): TextEdit =>
    (items.find(({ label }) => label === name) as CompletionItem).textEdit as TextEdit;

  it('matches the case that the user typed, and replaces the whole word', async () => {
    const items = await complete("return redis.call('ge¦', KEYS[1])");
    const { newText, range } = editOf(items, 'GET');
    expect([newText, range.start.character, range.end.character]).toEqual(['get', 19, 21]);
  });

  it('works inside JavaScript strings', async () => {
    const items = await complete("const A = `\nreturn redis.call('¦', KEYS[1])`;", 'a.ts');
    const { range } = editOf(items, 'GET');
    expect(range.start).toEqual({ line: 1, character: 19 });
  });
});

it.each([
  ["redis.call('SET', KEYS[1], ¦", 'value'],
  [
    "redis.call('SET', KEYS[1], 1, 'EX', ¦)",
    '[EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds|KEEPTTL]',
  ],
  ["redis.call('MSET', KEYS[1], 1, KEYS[2], ¦", 'key value [key value ...]'],
])('signature help for %s highlights %s', async (marked, argument) => {
  const help = await editor.requestAtCursor<SignatureHelp>('textDocument/signatureHelp', 'a.lua', marked);
  const [signature] = help.signatures;
  const [start, end] = signature?.parameters?.[help.activeParameter ?? -1]?.label ?? [];
  expect(signature?.label.slice(Number(start), Number(end))).toBe(argument);
});

it.each([
  [
    "return redis.call('G¦ET', KEYS[1])",
    'GET key',
    'Returns in Lua: `string|false`',
    'Time complexity: O(1)',
  ],
  ["return redis.call('SET', KEYS[1], 1, 'G¦ET')", 'Returns in Lua: `string|false`'],
  ["local stock = redis.call('GET', KEYS[1])\nreturn sto¦ck", 'local stock: string|false', 'Returned by GET'],
  [
    "local all = redis.call('LRANGE', KEYS[1], 0, 9)\nfor _, each in ipairs(all) do redis.call('DEL', ea¦ch) end",
    'local each: string',
  ],
  ["local é = 1 -- größer\nlocal u = 'ü' local n¦ = redis.call('LLEN', KEYS[1]) if n the", 'local n: number'],
])('hovering over %s shows %s', async (marked, ...texts) => {
  const { contents } = await editor.requestAtCursor<Hover>('textDocument/hover', 'a.lua', marked);
  for (const text of texts) expect((contents as { value: string }).value).toContain(text);
});

it.each([
  ['a.lua', "return redis.call('GET', KEYS[1])", ['1 Run a.lua', '1 Debug a.lua']],
  ['init.lua', 'vim.opt.number = true', []],
  ['a.ts', "const A = `\nreturn redis.call('GET', KEYS[1])`;", ['1 Run a.ts', '1 Debug a.ts']],
  [
    'b.ts',
    "const A = `return redis.call('GET', KEYS[1])`;\nconst B = `return redis.call('DEL', KEYS[1])`;",
    ['1 Run b.ts:A', '1 Debug b.ts:A', '2 Run b.ts:B', '2 Debug b.ts:B'],
  ],
])('offers Run and Debug code lenses for each script in %s', async (file, text, formatDiagnostic) => {
  await editor.open(file, text);
  const lenses = await editor.connection.sendRequest<CodeLens[]>('textDocument/codeLens', {
    textDocument: { uri: editor.uriOf(file) },
  });
  const words = lenses.map(({ range, command }) => {
    const program = relative(editor.directory, command?.arguments?.[0]);
    return `${range.start.line + 1} ${command?.title} ${program}`;
  });
  expect(words).toEqual(formatDiagnostic);
});

it.each([
  ['buy.lua', 'key'],
  ['none.lua', null],
])(
  'the custom request tidelock/words returns the key and argument names of %s, or null if there is no such file',
  async (file, names) => {
    expect(
      await editor.connection.sendRequest('tidelock/words', { program: join(editor.directory, file) }),
    ).toBe(names);
  },
);

describe('go to definition and rename', () => {
  it('finds a definition in the same script or in an included file', async () => {
    const inside = await editor.requestAtCursor<Location>(
      'textDocument/definition',
      'a.lua',
      'local a = 1\ndo local a = 2 end\nreturn ¦a',
    );
    expect(inside.range.start).toEqual({ line: 0, character: 6 });
    const outside = await editor.requestAtCursor<Location>(
      'textDocument/definition',
      'buy.lua',
      '--- @include "lib/take"\nreturn t¦ake(KEYS[1])\n',
    );
    expect(outside).toEqual({
      uri: editor.uriOf('lib/take.lua'),
      range: { start: { line: 0, character: 15 }, end: { line: 0, character: 19 } },
    });
    const file = await editor.requestAtCursor<Location>(
      'textDocument/definition',
      'buy.lua',
      '--- @include "lib/t¦ake"\nreturn take(KEYS[1])\n',
    );
    expect(file.uri).toBe(editor.uriOf('lib/take.lua'));
  });

  it('renames a function in every script that includes its file', async () => {
    const edit = await editor.requestAtCursor<WorkspaceEdit>(
      'textDocument/rename',
      'buy.lua',
      '--- @include "lib/take"\nreturn t¦ake(KEYS[1])\n',
      { newName: 'decrease' },
    );
    expect(Object.keys(edit.changes ?? {}).sort()).toEqual(
      ['buy.lua', 'lib/take.lua', 'sell.lua'].map((name) => editor.uriOf(name)),
    );
    expect(editor.textAfterEdit('buy.lua', edit)).toBe('--- @include "lib/take"\nreturn decrease(KEYS[1])\n');
  });

  it('renames a variable inside a JavaScript string', async () => {
    const edit = await editor.requestAtCursor<WorkspaceEdit>(
      'textDocument/rename',
      'a.ts',
      'const A = \'local ¦n = redis.call("GET", KEYS[1]) return n\';',
      { newName: 'count' },
    );
    expect(editor.textAfterEdit('a.ts', edit)).toBe(
      'const A = \'local count = redis.call("GET", KEYS[1]) return count\';',
    );
  });

  it.each([
    [
      'local a = 1 local b = 2 return ¦a + b',
      'b',
      "renaming to 'b' would conflict with another variable of that name",
    ],
    ['local a = 1 return ¦a', 'end', "'end' is not a valid Lua identifier"],
    ['return re¦dis', 'x', 'only local variables can be renamed'],
  ])(
    'rejects renaming the name at the cursor (¦) in %s to %s, and says why',
    async (marked, newName, message) => {
      await expect(
        editor.requestAtCursor('textDocument/rename', 'a.lua', marked, { newName }),
      ).rejects.toThrow(message);
    },
  );
});
