import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { lintProject } from '../../../../src/lint.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

function makeProject(files: Readonly<Record<string, string>>): string {
  const root = realpathSync(createTemporaryDirectory()).replaceAll('\\', '/');
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  return root;
}

it('returns diagnostics with a fix that applies to the source file', async () => {
  const line = `const A = "return redis.call('GET', KEYS[1]) == nil";`;
  const { diagnostics, fileCount } = await lintProject(['a.ts'], { contents: { 'a.ts': line } });
  const at = (column: number) => ({ file: 'a.ts', line: 1, column });
  const start = line.indexOf('nil') + 1;
  expect(fileCount).toBe(1);
  expect(diagnostics).toMatchObject([
    { rule: 'never-equal', fix: { edits: [{ start: at(start), end: at(start + 3), text: 'false' }] } },
  ]);
});

it('follows tsconfig paths when extends is a list', async () => {
  const root = makeProject({
    'tsconfig.json': '{ "extends": ["./strict.json", "./paths.json"] }',
    'strict.json': '{}',
    'paths.json': '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } }, /* a comment */ }',
    'src/command.ts': "export const NAME = 'GETT';",
    'src/a.ts': "import { NAME } from '@/command';\nconst A = `return redis.call('` + NAME + `', KEYS[1])`;",
  });
  expect((await lintProject([root])).diagnostics.map(({ rule }) => rule)).toEqual(['unknown-command']);
});

it('prints a notice for a pattern that matches nothing, and checks the other paths', async () => {
  const root = makeProject({ 'a.lua': "return redis.call('GETT')" });
  const { diagnostics, notices } = await lintProject([`${root}/*.lua`, `${root}/*.ts`]);
  expect([diagnostics.length, notices]).toEqual([1, [expect.stringContaining('*.ts')]]);
  await expect(lintProject([`${root}/*.ts`])).rejects.toThrow('no Lua files');
});

const THREE_NAMES = "return redis.call('SET', log .. shard, limit)";
const TEMPLATE = "return redis.call('GET', %s)";
const PREFIXED = "return redis.call('GET', prefixed(KEYS[1]))";
const HEADER = "local function prefixed(key) return 'app:' .. key end";
const USES_RCALL = "local function get(key) return rcall('GET', key) end";
const REQUIRES = "local json = require('json')\nreturn redis.call('GET', json.decode(KEYS[1]))";
const LOADER = { 'src/load.rs': 'let script = format!("{PRELUDE}{}", read(name + ".lua"));' };
const RUNNER = {
  'src/run.js': "redis.eval(readFileSync(join(__dirname, '../lua/a.lua'), 'utf8'), ...rest);",
};
const IMPORTER = { 'src/run.js': "import { a } from '../lua/a.lua';" };
const including = (name: string, rest: string): string =>
  `local rcall = redis.call\n--- @include "${name}"\n${rest}`;

it.each<[string, string, Readonly<Record<string, string>>, string]>([
  ['a global write', "x = redis.call('INCR', KEYS[1])", LOADER, 'global-write'],
  ['a global write without a command', 'limit = ARGV[1]', LOADER, 'global-write'],
  ['a script without a return', "local n = redis.call('INCRBY', KEYS[1], amount)", {}, 'unknown-global'],
  [
    'undeclared names in a project without a loader',
    THREE_NAMES,
    { 'README.md': 'Lua for Redis' },
    'unknown-global',
  ],
  ['undeclared names that a loader may prepend', THREE_NAMES, LOADER, 'not-checked'],
  ['undeclared names in a file that is run', THREE_NAMES, { ...LOADER, ...RUNNER }, 'unknown-global'],
  ['undeclared names in a file that is imported', THREE_NAMES, IMPORTER, 'unknown-global'],
  ['configured names', THREE_NAMES, { 'tidelock.lint.json': '{"globals":["log","shard","limit"]}' }, ''],
  ['a placeholder in a project without a loader', TEMPLATE, {}, 'syntax'],
  ['a placeholder that a loader may fill in', TEMPLATE, LOADER, 'not-checked'],
  ['a name from a header', PREFIXED, { 'lib/header.lua': HEADER, ...LOADER }, 'not-checked'],
  [
    'a name from a header that nothing could prepend',
    PREFIXED,
    { 'lib/header.lua': HEADER },
    'unknown-global',
  ],
  ['a name from a test fixture', PREFIXED, { 'test/header.lua': HEADER, ...LOADER }, 'unknown-global'],
  [
    'a private name of a module',
    PREFIXED,
    { 'm.lua': `${HEADER}\nlocal M = {}\nfunction M.f() end\nreturn M`, ...LOADER },
    'unknown-global',
  ],
  [
    'a global write to a name from a header',
    "n = redis.call('INCR', KEYS[1])",
    { 'h.lua': 'local n = 0', ...LOADER },
    'not-checked',
  ],
  [
    'undeclared names beside code that loads other files',
    THREE_NAMES,
    { Dockerfile: 'ENV URL=redis://db', 'x.rs': 'redis.load("b.lua")' },
    'unknown-global',
  ],
  [
    'a missing end in an included file',
    USES_RCALL.slice(0, -3),
    { 'lua/b.lua': including('a', 'return get(KEYS[1])') },
    'syntax',
  ],
  [
    'a bug in a file whose includer is broken',
    USES_RCALL.replace('key) end', 'kye) end'),
    { 'lua/b.lua': including('a', 'return get(KEYS[1]) +') },
    'unknown-global',
  ],
  [
    'a correct file whose includer is broken',
    USES_RCALL,
    { 'lua/b.lua': including('a', 'return get(KEYS[1]) +') },
    '',
  ],
  [
    'a bug in a file whose includer is skipped',
    "local function f() return redis.call('GETT') end",
    { 'lua/b.lua': including('a', "require 'mock'") },
    'unknown-command',
  ],
  ['a require of a missing module', REQUIRES, LOADER, 'unknown-global'],
  ['a require that a loader may inline', REQUIRES, { 'lib/json.lua': 'return {}', ...LOADER }, 'not-checked'],
  [
    'a misspelled name',
    PREFIXED.replace('ed(', 'd('),
    { 'lib/header.lua': HEADER, ...LOADER },
    'unknown-global',
  ],
  ['a name in a comment', 'return get_job(KEYS[1])', { 'x.js': '// get_job was removed' }, 'unknown-global'],
  [
    'a forgotten include',
    PREFIXED,
    { 'lua/h.lua': HEADER, 'lua/b.lua': `--- @include "h"\n${PREFIXED}`, ...LOADER },
    'unknown-global',
  ],
  ['an included file', USES_RCALL, { 'lua/b.lua': including('a', 'return get(KEYS[1])') }, ''],
  [
    'a bug in an included file',
    USES_RCALL.replace('key) end', 'kye) end'),
    { 'lua/b.lua': including('a', 'return get(KEYS[1])') },
    'unknown-global',
  ],
  [
    'a concatenated file',
    PREFIXED,
    { 'x.js': `import A from './lua/a.lua';\nredis.eval("${HEADER} " + A, 1, key);` },
    '',
  ],
  [
    'a call with too few keys',
    "return redis.call('RENAME', KEYS[1], KEYS[2])",
    { 'src/run.js': RUNNER['src/run.js'].replace('...rest', '1, key') },
    'missing-argument',
  ],
  [
    'a call with too few keys in a file that imports the script indirectly',
    "return redis.call('RENAME', KEYS[1], KEYS[2])",
    {
      'src/lua.js': `import A from '../lua/a.lua';\nexport const P = "redis.call('PING') ";\nexport const MOVE = P + A;`,
      'src/run.js': "import { MOVE } from './lua.js';\nredis.eval(MOVE, 1, key);",
      'src/use.js': `import { P } from './lua.js';\nconst script = P + "return #5";`,
      'src/other.js': '',
    },
    'missing-argument',
  ],
  [
    'a needless require',
    "local j = require 'cjson'\nreturn redis.call('GET', j.decode(KEYS[1]))",
    {},
    'unknown-global',
  ],
  ['a test with a mock', "redis = require 'mock'\nreturn redis.call('GET', KEYS[1])", {}, 'not-checked'],
  ['an imported file that does not mention Redis', 'x = 1', IMPORTER, 'global-write'],
])('reports the same diagnostics however a file is selected: %s', async (_title, script, others, rule) => {
  const files = { 'lua/a.lua': script, ...others };
  const root = makeProject({ 'package.json': '{}', ...files });
  const before = process.cwd();
  onTestFinished(() => process.chdir(before));
  const lintIn = async (directory: string, path: string) => {
    process.chdir(resolve(root, directory));
    const { diagnostics } = await lintProject([path]);
    return diagnostics.map(({ file, line, column, rule, severity }) => ({
      file: resolve(file),
      line,
      column,
      rule,
      severity,
    }));
  };
  const found = await lintIn('.', '.');
  const only = (file: string, all: typeof found) => all.filter((each) => each.file === resolve(root, file));
  const expected = only('lua/a.lua', found);
  expect([...new Set(expected.map((each) => each.rule))].join()).toBe(rule);
  expect(only('lua/a.lua', await lintIn('.', '**/a.lua'))).toEqual(expected);
  expect(only('lua/a.lua', await lintIn('lua', 'a.lua'))).toEqual(expected);
  for (const file of Object.keys(files).filter((name) => /\.(?:lua|js)$/.test(name)))
    expect(only(file, await lintIn('.', `./${file}`)), file).toEqual(only(file, found));
});

it("reports no problems from files in the project that weren't passed to lintProject", async () => {
  const root = makeProject({
    'a.lua': 'return KEYS[1]',
    'b.lua': THREE_NAMES,
    'c.lua': '--- @include "a"\n--- @include "no"',
  });
  writeFileSync(`${root}/latin1.lua`, '-- caf\xe9', 'latin1');
  const warn = vi.spyOn(console, 'error');
  onTestFinished(() => warn.mockRestore());
  expect(await lintProject([`${root}/a.lua`])).toMatchObject({ diagnostics: [], failures: [], fileCount: 1 });
  expect(warn).not.toHaveBeenCalled();
});

it("prints a notice when it skips Lua that doesn't mention Redis", async () => {
  const root = makeProject({ 'a.lua': 'return KEYS[1]', 'load-test.lua': "wrk.method = 'POST'" });
  expect(await lintProject([root])).toMatchObject({
    diagnostics: [],
    notices: [expect.stringContaining('load-test.lua')],
  });
});

it('rejects invalid options', async () => {
  await expect(lintProject(['.'], { language: 'cobol' })).rejects.toThrow("unknown language 'cobol'");
  await expect(lintProject('src' as never)).rejects.toThrow('takes an array of paths');
});

const MOVE = `"return redis.call('RPOPLPUSH', KEYS[1], KEYS[2])"`;
const SET = `"return redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])"`;
const BRANCH = `"if ARGV[1] == 'a' then return redis.call('SET', KEYS[1], ARGV[2]) end"`;

it.each([
  [
    `redis.defineCommand('move', { numberOfKeys: 1, lua: ${MOVE} })`,
    'KEYS[2] is nil, because the call at a.ts:1 passes 1 key',
  ],
  [`defineScript({ SCRIPT: ${MOVE}, NUMBER_OF_KEYS: 1 })`, 'KEYS[2]'],
  [`const S = ${MOVE};\nredis.eval(S, 1, from, to)`, 'KEYS[2] is nil, because the call at a.ts:2'],
  [`redis.eval(${SET}, 1, key, value)`, 'ARGV[2]'],
  [`redis.eval(${SET}, { keys: [key], arguments: [value] })`, 'ARGV[2]'],
  [`redis.eval(${SET}, [key], [value])`, 'ARGV[2]'],
  [`redis.sendCommand(['EVAL', ${SET}, '1', key, value])`, 'ARGV[2]'],
  [
    `redis.defineCommand('put', { numberOfKeys: 1, lua: ${SET} });\nredis.put(key, value);`,
    'ARGV[2] is nil, because the call at a.ts:2',
  ],
  [`redis.eval(${BRANCH}, 1, key, 'a')`, 'ARGV[2]'],
  [`const S = ${BRANCH};\nredis.eval(S, 1, key, 'a', 1);\nredis.eval(S, 1, key, 'b');`, undefined],
  [`redis.eval(${SET}, 1, key, value, ttlMs)`, undefined],
  [`redis.eval(${SET}, 1, key, ...rest)`, undefined],
  [`redis.eval(${SET}, 1, key, args)`, undefined],
  [`redis.eval(${SET}, { keys, arguments: list })`, undefined],
  [`redis.eval(${MOVE}, keys.length, keys)`, undefined],
  [`redis.eval("return redis.call('INCRBY', KEYS[1], tonumber(ARGV[1]) or 1)", 1, key)`, undefined],
  [`redis.defineCommand('put', { numberOfKeys: 1, lua: ${SET} });\nthis.put(key);`, undefined],
])(
  "reports an application's call only if it passes too few keys or arguments for its script: %s",
  async (source, expected) => {
    const { diagnostics } = await lintProject(['a.ts'], { contents: { 'a.ts': source } });
    expect(diagnostics.map(({ message }) => message)).toEqual(
      expected ? [expect.stringContaining(expected)] : [],
    );
  },
);

it('checks the keys of a call against the Lua file that it runs', async () => {
  const root = makeProject({
    'move.lua': JSON.parse(MOVE),
    'a.ts': "const lua = readFileSync(join(__dirname, 'move.lua'), 'utf8');\nredis.eval(lua, 1, from, to);",
  });
  expect((await lintProject([root])).diagnostics).toMatchObject([
    { file: `${root}/move.lua`, rule: 'missing-argument' },
  ]);
});
