/** A file that is linted alone gets the diagnostics that it gets in a run over the whole project, however other files reach it. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, posix, resolve } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, describe, expect, it } from 'vitest';
import { type LintProjectResult, lintProject } from '../../../../src/lint.ts';
import { SEED } from '../../../support/seed.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

type Files = Readonly<Record<string, string>>;

const SCRIPT = "return redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])";
const [SOURCE, LUA] = ['pkg/take/index.ts', 'lua/rate-take.lua'];
const PROJECT: Files = {
  'package.json': '{ "imports": { "#take": "./pkg/take/index.ts" } }',
  'tsconfig.json': JSON.stringify({
    compilerOptions: { paths: { '@/*': ['./*'], '~limiter': [`./${SOURCE}`], '~lua': [`./${LUA}`] } },
  }),
  [LUA]: SCRIPT,
  [SOURCE]: `export const TAKE = "${SCRIPT}";`,
  'src/other.ts': `export const OTHER = "return redis.call('GET', KEYS[1])";`,
  // A small project is always read in full.
  ...Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`filler/${i}.ts`, ''])),
};
const LINKS: Files = { 'node_modules/workspace': 'pkg/take', linked: '.store' };

/** These calls lack an argument. The second has Lua of its own, so its imports are followed through any file. */
const RUN = 'redis.eval(TAKE, 1, key, one);';
const RUN_JOINED = `redis.eval("redis.call('DEL', KEYS[1]) " + TAKE, 1, key, one);`;
const READ = (path: string) => `const TAKE = fs.readFileSync(${path}, 'utf8');`;

const home = process.cwd();
afterEach(() => process.chdir(home));

/** With a cache, the linter traces each candidate. Without one, or with very many candidates, it uses the graph of specifiers. */
const SETUPS: Readonly<Record<string, Files>> = {
  'a cache': {},
  'no cache': { 'node_modules/.cache': 'a file, so that the directory cannot be created' },
};

function createProject(files: Files): void {
  const root = resolve(createTemporaryDirectory(), 'project');
  mkdirSync(root);
  process.chdir(root);
  for (const [path, text] of Object.entries({ ...PROJECT, '.store/.keep': '', ...files })) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  mkdirSync('node_modules', { recursive: true });
  for (const [link, target] of Object.entries(LINKS)) symlinkSync(resolve(target), link, 'junction');
}

const lint = async (selection: string, target = selection) =>
  describeFile(await lintProject([selection]), target);

function describeFile({ diagnostics }: LintProjectResult, target: string): readonly string[] {
  return diagnostics
    .filter(({ file }) => resolve(file) === resolve(target))
    .map(({ line, column, rule, message }) => `${line}:${column} ${rule} ${message}`);
}

const caller = (text: string): Files => ({ 'src/app.ts': text });
const viaBarrel = (path: string, specifier: string): Files => ({
  [path]: "export * from '../pkg/take';",
  ...caller(`import { TAKE } from "${specifier}"; ${RUN_JOINED}`),
});

/** Calls `load` in src/load.ts. The argument mustn't be one string, which would reveal the file without the loader. */
const viaLoader = (loader: string, argument: string): Files => ({
  'src/load.ts': loader,
  ...caller(`import { load } from './load'; const TAKE = load(${argument}); ${RUN_JOINED}`),
});

const CALLERS: readonly (readonly [string, string, Files])[] = [
  ['a comment after `from`', SOURCE, caller(`import { TAKE } from /* x */ '@/pkg/take'; ${RUN}`)],
  ['a line comment', SOURCE, caller(`import { TAKE } from // it's\n'workspace'; ${RUN_JOINED}`)],
  ['a comment in `import()`', SOURCE, caller(`const { TAKE } = await import(/* x */ '../pkg/take'); ${RUN}`)],
  ['a comment after `require`', SOURCE, caller(`const { TAKE } = require /**/ ('~limiter'); ${RUN_JOINED}`)],
  ['an escape', SOURCE, caller(`const { TAKE } = require('../pkg/t\\x61ke'); ${RUN_JOINED}`)],
  ['an escape after `from`', SOURCE, caller(`import { TAKE } from '../pkg/t\\u0061ke'; ${RUN}`)],
  ['an escape in its name', LUA, caller(`import TAKE from '../lua/r\\x61te-take.lua'; ${RUN}`)],
  ['a constant', SOURCE, caller(`const path = '../pkg/take'; const { TAKE } = require(path); ${RUN}`)],
  ['a joined specifier', SOURCE, caller(`const { TAKE } = require('../pkg/' + 'take'); ${RUN_JOINED}`)],
  [
    'a function in another file',
    SOURCE,
    {
      'src/load.ts': "export const load = (name) => require('../pkg/' + name);",
      ...caller(`import { load } from './load'; const { TAKE } = load('take'); ${RUN_JOINED}`),
    },
  ],
  [
    'an alias, and only has a script from another import',
    SOURCE,
    caller(`import { OTHER } from './other.js'; import { TAKE } from '~limiter'; ${RUN}`),
  ],
  ['a trailing slash', SOURCE, caller(`import { TAKE } from '../pkg/take/'; ${RUN_JOINED}`)],
  ['a re-export', SOURCE, viaBarrel('src/all.ts', './all.js')],
  ['a re-export in a skipped directory', SOURCE, viaBarrel('build/all.ts', '../build/all')],
  ['a re-export behind a symbolic link', SOURCE, viaBarrel('.store/all.ts', '../linked/all')],
  ['an alias without the extension', LUA, caller(`import TAKE from '~lua'; ${RUN_JOINED}`)],
  ['part of its name', LUA, caller(`const kind = 'rate'; ${READ(`\`../lua/\${kind}-take.lua\``)} ${RUN}`)],
  [
    'a name in another file',
    LUA,
    {
      'src/names.ts': "export const NAME = 'rate-take';",
      ...caller(
        `import { NAME } from './names'; const load = (name) => readFileSync('../lua/' + name + '.lua');
        redis.eval("redis.call('DEL', KEYS[1]) " + load(NAME), 1, key, one);`,
      ),
    },
  ],
  [
    'a path that leaves the project and enters it again',
    SOURCE,
    caller(`import { TAKE } from '../../project/pkg/take'; ${RUN}`),
  ],
  ['an apostrophe in its specifier', SOURCE, viaBarrel("src/it's.ts", "./it's")],
  ...[
    'export function load(path) { return readFileSync(path); }',
    'export const load = async (path) => await readFile(path);',
    `export const load = (path) => \`\${loadLuaFile(path)}\`;`,
    'const all = { read: (path) => readFileSync(path) }; export const { read: load } = all;',
    'const all = () => ({ read: (path) => readFileSync(path) }); export const load = all().read;',
    'class Files { static read = (path) => readFileSync(path); } export const load = Files.read;',
    'module.exports = { load: function (path) { return readFileSync /* x */ (path); } };',
  ].map((loader) => [`\`${loader}\``, LUA, viaLoader(loader, "'../lua/rate' + '-take.lua'")] as const),
  [
    'a function in a skipped directory',
    SOURCE,
    {
      'build/load.ts': 'export const load = (path) => require(path).TAKE;',
      ...viaLoader("export * from '../build/load';", "'../pkg/ta' + 'ke'"),
    },
  ],
];

describe.each(Object.entries(SETUPS))('with %s', (_, setup) => {
  it.each(CALLERS)('finds a caller that reaches the file through %s', async (_, target, files) => {
    createProject({ ...setup, ...files });
    const expected = await lint('.', target);
    expect(expected).toEqual([expect.stringContaining('missing-argument')]);
    expect(await lint(target)).toEqual(expected);
  });
});

it('treats a header as part of its importer, however its path is spelled', async () => {
  createProject({
    'src/header.ts': `export const HEADER = "local value = redis.call('GET', KEYS[1]) if value then ";`,
    'src/body.ts': "export const BODY = `redis.call('SET', KEYS[2], value) `;",
    'lib/app.ts': `import { HEADER } from '../src/header'; import { BODY } from '@/src/body';
      redis.eval(HEADER + BODY + 'end', 2, a, b);`,
  });
  expect((await lintProject(['.'])).diagnostics).toEqual([]);
  for (const path of ['./src/header.ts', resolve('src/header.ts'), './src/body.ts'])
    expect(await lint(path), path).toEqual([]);
  process.chdir('src');
  for (const path of ['header.ts', 'body.ts']) expect(await lint(path), path).toEqual([]);
});

it("checks a Lua file that doesn't mention Redis if a function is imported from it", async () => {
  createProject({
    [LUA]: 'local spare = 1 return 1',
    ...caller(`import { take as unused } from '../${LUA}';`),
  });
  expect(await lint('lua', LUA)).toEqual([expect.stringContaining('unused-local')]);
});

it('gives Lua files that include each other the same diagnostics, whichever is named', async () => {
  createProject({
    'lua/a.lua': `--- @include "b"\nreturn redis.call('GET', key())`,
    'lua/b.lua': `--- @include "a"\nlocal function key() return redis.call('GETT') end`,
  });
  for (const path of ['lua/a.lua', 'lua/b.lua'])
    expect(await lint(path), path).toEqual(await lint('.', path));
});

it('gives a Lua file the same diagnostics if one caller concatenates it and another runs it directly', async () => {
  const read = READ(`'../${LUA}'`);
  createProject({
    [LUA]: "return redis.call('GETT', helper(KEYS[1]))",
    ...caller(`${read} ${RUN}`),
    'src/joined.ts': `${read} redis.eval('local function helper(key) return key end ' + TAKE, 1, key);`,
  });
  const expected = await lint('.', LUA);
  expect(expected).toEqual([expect.stringContaining('unknown-command')]);
  expect(await lint(LUA)).toEqual(expected);
});

it('gives an included file the same diagnostics if code concatenates its includer', async () => {
  createProject({
    [LUA]: `--- @include "part"\nlocal count = redis.call('INCR', KEYS[1])`,
    'lua/part.lua': "redis.call('SET', KEYS[1], count)",
    ...caller(`${READ(`'../${LUA}'`)} ${RUN_JOINED}`),
  });
  expect(await lint('lua/part.lua')).toEqual(await lint('.', 'lua/part.lua'));
});

it.each([
  ['src/index.server.ts', './index.server'],
  ['src/search/index/index.ts', './search/index'],
  ['src/index.ts', './index.js'],
])('finds the caller that imports %s as %s', async (path, specifier) => {
  createProject({ [path]: PROJECT[SOURCE]!, ...caller(`import { TAKE } from '${specifier}'; ${RUN}`) });
  const expected = await lint('.', path);
  expect(expected).toEqual([expect.stringContaining('missing-argument')]);
  expect(await lint(path)).toEqual(expected);
});

it('finds a caller beside a source file that starts with millions of comments', async () => {
  createProject({
    'src/big.js': `${'//\n'.repeat(3e6)}'use strict';`,
    ...caller(`import { TAKE } from ${' '.repeat(1000)}'workspace'; ${RUN_JOINED}`),
    ...SETUPS['no cache'],
  });
  expect(await lint(SOURCE)).toEqual([expect.stringContaining('missing-argument')]);
});

it("keeps the path through a symbolic link for a file that the project's listing lacks", async () => {
  createProject({
    '.store/own.ts': PROJECT[SOURCE]!,
    ...caller(`import { TAKE } from '../linked/own'; ${RUN}`),
  });
  expect(await lint('linked/own.ts')).toEqual([expect.stringContaining('missing-argument')]);
});

it('names the same one of several callers', async () => {
  createProject({
    [SOURCE]: `${PROJECT[SOURCE]} ${RUN}`,
    'app.ts': `import { TAKE } from './pkg/take'; ${RUN} // ARGV`,
  });
  expect(await lint(SOURCE)).toEqual(await lint('.', SOURCE));
});

const HOPS = ['src/a.ts', 'src/b/index.js', 'src/c.service.ts', 'pkg/take/d.ts'];
const SPELLINGS: readonly ((from: string, to: string) => string)[] = [
  (from, to) => `./${posix.relative(dirname(from), to)}`,
  (from, to) => `./${posix.relative(dirname(from), to)}`.replace(/\.ts$/, '.js'),
  (from, to) => `./${posix.relative(dirname(from), to)}`.replace(/(?:\/index)?\.[jt]s$/, ''),
  (_, to) => `@/${to.replace(/\.[jt]s$/, '')}`,
  (_, to) => `@/${to}?raw`,
  (_, to) => (to === LUA ? '~lua' : '~limiter'),
  () => 'workspace',
  () => '#take',
];
const IMPORTS: readonly ((specifier: string, gap: string) => string)[] = [
  (path, gap) => `import { TAKE } from${gap}'${path}';`,
  (path, gap) => `import * as all from${gap}"${path}"; const TAKE = all.TAKE;`,
  (path, gap) => `export * from${gap}'${path}';`,
  (path, gap) => `export { TAKE } from${gap}'${path}';`,
  (path, gap) => `const { TAKE } = require${gap}(${gap}'${path}'${gap});`,
  (path, gap) => `const { TAKE } = await import(${gap}\`${path}\`);`,
  (path) => READ(`new URL('${path}', import.meta.url)`),
  (path, gap) => `const load = (name) => require${gap}(name); const { TAKE } = load('${path}');`,
];
const USES = [
  'export { TAKE };',
  RUN,
  RUN_JOINED,
  `import { OTHER } from '@/src/other'; ${RUN}`,
  `export const BOTH = "local spare = redis.call('GET', KEYS[2]) " + TAKE;`,
  `console.log("Running " + TAKE + " like redis.call(KEYS)");`,
];
const hop = fc.record({
  to: fc.constantFrom(SOURCE, SOURCE, LUA, ...HOPS),
  spell: fc.constantFrom(...SPELLINGS),
  load: fc.constantFrom(...IMPORTS),
  gap: fc.constantFrom(' ', '\n', "/* it's */", ' // from\n'),
  use: fc.constantFrom(...USES),
});

it.each(Object.entries(SETUPS))(
  'gives each file of a random import graph the diagnostics of a run over the whole project, with %s',
  async (_, setup) => {
    let affectedCount = 0;
    const hops = fc.array(hop, { minLength: HOPS.length, maxLength: HOPS.length });
    const property = fc.property(hops, async (all) => {
      const files = all.map(({ to, spell, load, gap, use }, i) => [
        HOPS[i]!,
        `${load(spell(HOPS[i]!, to), gap)}\n${use}`,
      ]);
      createProject({ ...setup, ...Object.fromEntries(files) });
      const whole = await lintProject(['.']);
      for (const target of [SOURCE, LUA, ...HOPS]) {
        const expected = describeFile(whole, target);
        expect(await lint(target), `${target} in ${JSON.stringify(files)}`).toEqual(expected);
        // Messages name callers as their paths were spelled.
        expect(await lint(resolve(target))).toHaveLength(expected.length);
        if (expected.length > 0) affectedCount++;
      }
    });
    await fc.assert(property, { seed: Number(SEED), numRuns: 25 });
    expect(affectedCount).toBeGreaterThan(10);
  },
);

it.each([
  ['behind a symbolic link', '.store/shared.lua', 'linked/shared.lua', '../linked/shared.lua'],
  ['behind a link and an alias', '.store/shared.lua', 'linked/shared.lua', '@/linked/shared.lua'],
  ['outside the project', '../shared.lua', '../shared.lua', '../../shared.lua'],
])('checks an imported script %s in a run over the whole project', async (_, path, shown, specifier) => {
  createProject({
    [path]: "return redis.call('SETT', KEYS[1])",
    ...caller(`import take from '${specifier}';`),
  });
  const expected = await lint(shown);
  expect(expected).toEqual([expect.stringContaining('unknown-command')]);
  expect(await lint('.', shown)).toEqual(expected);
});

it("reports a script once if it is imported through a link, and leaves an installed package's alone", async () => {
  const broken = "return redis.call('SETT', KEYS[1])";
  createProject({
    'pkg/take/own.lua': broken,
    'node_modules/other/theirs.lua': broken,
    ...caller(
      "import a from '../node_modules/workspace/own.lua'; import b from '../node_modules/other/theirs.lua';",
    ),
  });
  expect((await lintProject()).diagnostics.map(({ file }) => file)).toEqual(['pkg/take/own.lua']);
});

describe('a broken script behind a link', () => {
  const [SHARED, APP] = ['linked/shared.lua', 'src/app.ts'];
  const BROKEN = "return redis.call('SETT', KEYS[1])";
  const IMPORT = `import take from '../${SHARED}';`;

  it.each<[string, string, string[], Files, string[]]>([
    ['is skipped if its import is commented out', `// ${IMPORT}`, ['.'], {}, []],
    ["is skipped if the editor's text no longer imports it", IMPORT, ['.'], { [APP]: '' }, []],
    ["is checked if only the editor's text imports it", '', [APP], { [APP]: IMPORT }, [SHARED]],
    ['is checked beside an unsaved script', IMPORT, [APP, 'new.lua'], { 'new.lua': 'return 1' }, [SHARED]],
    ['is checked if a template reads it', `\`\${read('../${SHARED}')}\``, ['.'], {}, [SHARED]],
  ])('%s', async (_, source, paths, contents, expected) => {
    createProject({ '.store/shared.lua': BROKEN, [APP]: source });
    const { diagnostics } = await lintProject(paths, { contents });
    expect(diagnostics.map(({ file }) => file)).toEqual(expected);
  });
});
