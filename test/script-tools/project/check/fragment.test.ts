/**
 * Tests script fragments and skipped files. Every message is replaced by "x" first, so nothing here can depend on
 * wording.
 */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are programs in strings
import { expect, it } from 'vitest';
import {
  createScriptLinter,
  type LintOptions,
  type ScriptLinter,
} from '../../../../src/script-tools/lint/lint.ts';
import { checkFiles } from '../../../../src/script-tools/project/check/check-files.ts';

type Files = Readonly<Record<string, string>>;

async function check(files: Files, options: LintOptions = {}): Promise<readonly string[]> {
  const lint = createScriptLinter(options);
  const wordless: ScriptLinter = (source, context) =>
    lint(source, {
      ...context,
      revise: (found) => context?.revise?.(found.map((each) => ({ ...each, message: 'x' }))) ?? found,
    });
  const paths = Object.keys(files).map((path) => ({ path, isNamedExplicitly: false }));
  const { diagnostics } = checkFiles(paths, {
    linters: { linterFor: () => wordless },
    readEditorText: (path) => files[path],
  });
  return diagnostics.map(({ file, line, rule }) => `${file}:${line} ${rule}`);
}

const TOUCH = "return redis.call('EXPIRE', KEYS[1], ttl)";
const HEADER = 'local ttl = ARGV[1]';
const HELPERS =
  'const H = `local function a() return 1 end\nlocal function b() return 2 end\nlocal function c() end`;\n';

it.each<[string, Files, readonly string[]]>([
  [
    'a forgotten local is an error although another script declares the name',
    { 'a.lua': `${HEADER}\n${TOUCH}`, 'b.lua': TOUCH },
    ['b.lua:1 unknown-global'],
  ],
  [
    'a header may run commands',
    { 'a.lua': `${HEADER}\nredis.call('EXPIRE', KEYS[1], ttl)`, 'b.lua': TOUCH },
    ['b.lua:1 not-checked'],
  ],
  [
    'a forgotten local is an error if a header only declares it inside a function',
    { 'a.lua': `local function f() ${HEADER} return ttl end`, 'b.lua': TOUCH },
    ['b.lua:1 unknown-global'],
  ],
  [
    'a name from a header is reported as not checked',
    { 'a.lua': HEADER, 'b.lua': TOUCH },
    ['b.lua:1 not-checked'],
  ],
  [
    'no undeclared name in a fragment is an error, but its commands are still checked',
    { 'a.lua': HEADER, 'b.lua': `redis.call('GETT', typo)\n${TOUCH}` },
    ['b.lua:1 unknown-command', 'b.lua:1 not-checked'],
  ],
  [
    "a fragment may assign to a header's local",
    { 'a.lua': HEADER, 'b.lua': `ttl = math.max(ttl, 1)\n${TOUCH}` },
    ['b.lua:1 not-checked'],
  ],
  [
    'an assignment without local is an error if the script needs nothing from the file that declares the name',
    { 'a.lua': `${HEADER}\nredis.call('EXPIRE', KEYS[1], ttl)`, 'b.lua': `ttl = ARGV[1]\n${TOUCH}` },
    ['b.lua:1 global-write'],
  ],
  [
    "a fragment may replace a header's local if it uses another name of that header",
    { 'a.lua': `${HEADER}\nlocal limit = 5`, 'b.lua': `ttl = limit\n${TOUCH}` },
    ['b.lua:1 not-checked'],
  ],
  [
    'a fragment may not use what Redis lacks',
    { 'a.lua': HEADER, 'b.lua': `print(table.unpack(KEYS))\n${TOUCH}` },
    ['b.lua:1 unknown-global', 'b.lua:1 unknown-function', 'b.lua:2 not-checked'],
  ],
  [
    'a header may use the names of its includers',
    { 'a.lua': `local function touch() ${TOUCH} end` },
    ['a.lua:1 not-checked'],
  ],
  [
    'a file with three undeclared names is treated as a fragment',
    { 'a.lua': "redis.call('SET', log .. shard, limit)" },
    ['a.lua:1 not-checked'],
  ],
  [
    'three well-known missing globals, such as print, do not make a fragment',
    { 'a.lua': "print(redis.call('PING'))\nos.time()\nio.read()" },
    [1, 2, 3].map((line) => `a.lua:${line} unknown-global`),
  ],
  [
    'a header may extend a library',
    { 'a.lua': '-- tidelock: ignore\nredis.mine = function() end', 'b.lua': "return redis.mine('a')" },
    ['b.lua:1 not-checked'],
  ],
  [
    'the application may generate a function',
    { 'a.py': "FUNCTIONS = { 'add_job': ADD }", 'b.lua': 'return add_job(KEYS[1])' },
    ['b.lua:1 not-checked'],
  ],
  [
    'a file that returns a table of functions is a header',
    {
      'a.lua': 'local tools = {}\nfunction tools.one() return 1 end\nif not KEYS then return tools end',
      'b.lua': 'return tools.one(KEYS[1])',
    },
    ['b.lua:1 not-checked'],
  ],
  [
    'the locals of a header are not reported as unused',
    { 'a.lua': "redis.replicate_commands()\nlocal now = redis.call('TIME')" },
    [],
  ],
  [
    'a script without a return need not use every argument',
    { 'a.go': "set := `redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[3])`" },
    [],
  ],
  [
    "Carmine's placeholders are not checked",
    { 'a.lua': "return redis.call('GET', _:my-counter)" },
    ['a.lua:1 not-checked'],
  ],
  [
    "Python's indexed placeholders are not checked",
    { 'a.lua': "if {0[filter]} then return redis.call('PING') end" },
    ['a.lua:1 not-checked'],
  ],
  [
    'a method call on _ does not hide a syntax error',
    { 'a.lua': 'local _ = KEYS[1] return _:upper() +' },
    ['a.lua:1 syntax'],
  ],
  [
    'a fragment may use the names of a joined script that is not a header',
    {
      'a.lua': HEADER,
      'b.lua': "local function print() end\nprint(redis.call('PING'))",
      'c.lua': `print(ttl)\n${TOUCH}`,
    },
    ['c.lua:1 not-checked'],
  ],
  ['a template is not checked', { 'a.lua': "return redis.call('GET', %s)" }, ['a.lua:1 not-checked']],
  [
    'a placeholder in a comment does not make a template',
    { 'a.lua': "-- <% 5\nreturn redis.call('GET' KEYS[1])" },
    ['a.lua:2 syntax'],
  ],
  [
    'an ignore comment silences not-checked',
    { 'a.lua': HEADER, 'b.lua': `${TOUCH} -- tidelock: ignore not-checked` },
    [],
  ],
  [
    'names that interpolated lines may declare are reported as not checked',
    { 'a.ts': `redis.eval(\`\n\${header()}\n${TOUCH}\`, 1, key)` },
    ['a.ts:3 not-checked'],
  ],
  [
    'Lua for another host is reported if it calls commands',
    { 'a.lua': "local m = require 'm'\nreturn redis.call('PING')" },
    ['a.lua:1 not-checked'],
  ],
  [
    'require in a string or a comment does not indicate another host',
    { 'a.lua': `--[==[ require('x') ]==]\nreturn redis.call('GETT', "we require 'ttl'")` },
    ['a.lua:2 unknown-command'],
  ],
  [
    'imported files are checked as part of their script, once',
    {
      'h.lua': HEADER,
      'p.lua': "local function touch()\nreturn redis.call('EXPIRE', KEYS[1], ttl) == 'OK' end",
      'a.ts':
        "import H from './h.lua';\nimport P from './p.lua';\nconst A = `${H}\n${P}\nreturn touch()`;\nconst B = `${H}\n${P}\nreturn 1`;",
    },
    ['p.lua:2 never-equal'],
  ],
  [
    'a shared function is unused only if no script calls it',
    {
      'a.ts': `${HELPERS}const A = H + " return redis.call('ECHO', a())";\nconst B = H + " return redis.call('ECHO', b())";`,
    },
    ['a.ts:3 unused-local'],
  ],
  [
    'a script is still found if an unknown method is called on its string',
    { 'a.py': `def f():\n    """return redis.call('GETT', KEYS[1])"""\n    ...` },
    ['a.py:2 unknown-command'],
  ],
  [
    'a string that a test searches for is not treated as a script',
    { 'a.ts': `expect(text).toContain("n = redis.call('GET', KEYS[1])");` },
    [],
  ],
  ...[
    '<p>images/*.png</p>',
    '<p>Press ` now</p>',
    "<T,>(a: T) => <b title='`'>it's</b>",
    '<Row>(a: Row) => <hr />',
  ].map((jsx): [string, Files, string[]] => [
    `a script is found after ${jsx}`,
    { 'a.tsx': `const View = () => ${jsx};\nconst A = \`return redis.call('GETT')\`;` },
    ['a.tsx:2 unknown-command'],
  ]),
])('when linting Lua fragments and templates, %s', async (_title, files, expected) => {
  expect(await check(files)).toEqual(expected);
});

it('the not-checked diagnostic is suppressed by turning its rule off, or by listing the unknown name in globals', async () => {
  const files = { 'a.lua': HEADER, 'b.lua': TOUCH };
  expect(await check(files, { rules: { 'not-checked': 'off' } })).toEqual([]);
  expect(await check(files, { globals: ['ttl'] })).toEqual([]);
});

it.each([
  ['eval(loadHeader() + BODY, 1, key)', ['a.js:1 not-checked']],
  ['eval(`${header}\\n${BODY}`, 1, key)', ['a.js:1 not-checked']],
  ['eval(BODY, 1, key)', ['a.js:1 unknown-global']],
  ['eval(header + BODY, 1, key); redis.eval(BODY, 1, key)', ['a.js:1 not-checked', 'a.js:1 unknown-global']],
])(
  'an undeclared name in a constant is only an error if the constant runs alone: %s',
  async (call, expected) => {
    expect((await check({ 'a.js': `const BODY = "${TOUCH}";\nredis.${call};` })).toSorted()).toEqual(
      expected,
    );
  },
);
