/** The cache never changes a diagnostic, and saves reading the files that are unrelated. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, relative, resolve } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { lintProject } from '../../../../src/lint.ts';
import { SEED } from '../../../support/seed.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const CACHE = 'node_modules/.cache/tidelock/lint-sources';
const FILLERS = Array.from({ length: 100 }, (_, i) => `filler/${i}.ts`);
/** The linter doesn't list build output, but follows imports into it. */
const PLACES = ['src/a.ts', 'src/b.ts', 'src/c/index.ts', 'src/c/d.ts', 'build/e.ts'];
const SCRIPT = "return redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])";
const [LUA, SOURCE] = ['take.lua', 'src/take/index.ts'];
const MISSING = [{ rule: 'missing-argument' }];

const callFile = (path: string) =>
  `redis.eval(fs.readFileSync(new URL('${path}', import.meta.url), 'utf8'), 1, key, one);`;
const callImport = (specifier: string) =>
  `import { TAKE } from '${specifier}'; redis.eval(TAKE, 1, key, one);`;
/** Has Lua of its own, so its import is followed through any file. */
const callJoined = (specifier: string) =>
  `import { TAKE } from '${specifier}'; redis.eval("redis.call('DEL', KEYS[1]) " + TAKE, 1, key, one);`;
const [EMPTY, REEXPORT] = ['export {};', "export { TAKE } from '@/take';"];
/** A call gives one of the targets a `missing-argument` diagnostic, if its path is right. */
const TEXTS = [
  ...[EMPTY, REEXPORT, REEXPORT, "export * from '@/b';"],
  ...['../take.lua', '../../take.lua'].map(callFile),
  ...['./take', '../take/index.js', '@/take', './a.js', '.'].map(callImport),
  ...['@/a', '@/b', '@/c', '../build/e', './b', './b.js', './c'].map(callJoined),
  "const load = (path) => require(path); export const { TAKE } = load('@/' + 'take');",
  "export const TAKE = readFileSync('../take.lua');",
];
/** So many files may contain scripts that the linter doesn't trace them all. */
const CANDIDATES = Object.fromEntries(
  Array.from({ length: 310 }, (_, i) => [`candidate/${i}.ts`, '// ARGV']),
);
const aliasTo = (directory: string) => `{ "compilerOptions": { "paths": { "@/*": ["./${directory}/*"] } } }`;

const home = process.cwd();
afterEach(() => {
  process.chdir(home);
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** A project on a file system whose clock only moves when `tick` is called. All of its files have one size. */
function createProject(files: Readonly<Record<string, string>> = {}) {
  const root = createTemporaryDirectory();
  process.chdir(root);
  // A cancelled test runs on after `afterEach`, when a relative path would point into this repository.
  const at = (path: string) => resolve(root, path);
  const statsByPath = new Map<string, Partial<fs.Stats>>();
  let nowMs = 0;
  vi.restoreAllMocks();
  const { statSync } = fs;
  vi.spyOn(fs, 'statSync').mockImplementation(((path: string, options?: fs.StatSyncOptions) => {
    const stats = statSync(path, options);
    return stats && Object.assign(stats, { ctimeMs: nowMs, mtimeMs: nowMs }, statsByPath.get(resolve(path)));
  }) as typeof statSync);
  const reads = vi.spyOn(fs, 'readFileSync');
  syncBuiltinESMExports();
  const touch = (path: string, stats?: Partial<fs.Stats>) =>
    statsByPath.set(at(path), { ctimeMs: nowMs, mtimeMs: nowMs, ...stats });
  const write = (path: string, text: string, stats?: Partial<fs.Stats>) => {
    fs.mkdirSync(dirname(at(path)), { recursive: true });
    fs.writeFileSync(at(path), text.padEnd(150));
    touch(path, stats);
  };
  write('package.json', '{}');
  write('tsconfig.json', aliasTo('src'));
  write(LUA, SCRIPT);
  write(SOURCE, `export const TAKE = "${SCRIPT}";`);
  fs.mkdirSync('node_modules');
  for (const path of [...FILLERS, ...PLACES]) write(path, EMPTY);
  for (const [path, text] of Object.entries(files)) write(path, text);
  const tick = () => nowMs++;
  tick();
  return { at, write, reads, tick, touch };
}

const lint = async (path: string, contents = {}) => (await lintProject([path], { contents })).diagnostics;

const [place, text] = [fc.constantFrom(...PLACES), fc.constantFrom(...TEXTS)];
const texts = fc.array(text, { minLength: PLACES.length, maxLength: PLACES.length });
const step = fc.oneof(
  fc.record({ kind: fc.constantFrom('edit', 'edit and tick'), place, text }),
  fc.record({ kind: fc.constant('swap names'), place, other: place }),
  fc.record({
    kind: fc.constant('switch branch'),
    texts,
    absent: place,
    alias: fc.constantFrom('src', 'src/c'),
  }),
  fc.record({ kind: fc.constantFrom('tick', 'tick', 'truncate the cache') }),
);

it.each([
  ['few', {}],
  ['very many', CANDIDATES],
])(
  'gives a file the diagnostics that it gets when every file is read, under edits, renames and branch switches, with %s candidates',
  async (_, files) => {
    const seen = new Set<string>();
    const property = fc.property(fc.array(step, { minLength: 12, maxLength: 12 }), async (steps) => {
      const { at, write, tick, touch } = createProject(files);
      for (const each of steps) {
        if ('text' in each) write(each.place, each.text);
        else if (each.kind === 'swap names') {
          const moves = [
            [each.place, 'moved'],
            [each.other, each.place],
            ['moved', each.other],
          ] as const;
          for (const [from, to] of moves) {
            if (fs.existsSync(at(from))) fs.renameSync(at(from), at(to));
            touch(to);
          }
        } else if (each.kind === 'switch branch') {
          for (const path of FILLERS) touch(path);
          tick();
          for (const [i, path] of PLACES.entries()) write(path, each.texts[i]!);
          fs.rmSync(at(each.absent));
          write('tsconfig.json', aliasTo(each.alias));
        } else if (each.kind === 'truncate the cache' && fs.existsSync(at(CACHE)))
          fs.truncateSync(at(CACHE), 500);
        if (each.kind.endsWith('tick')) tick();
        const expected = await lint('.');
        for (const target of [LUA, SOURCE])
          expect(await lint(target)).toEqual(expected.filter(({ file }) => file === target));
        seen.add(JSON.stringify(expected));
      }
    });
    await fc.assert(property, { seed: Number(SEED), numRuns: 8 });
    expect(seen.size).toBeGreaterThan(4);
  },
);

it.each([
  ['a column', 'names', 'namer'],
  ["a caller's summary", '"./take"', '"./tame"'],
])('ignores a cache in which %s is damaged (%s)', async (_, intact, damaged) => {
  const { at } = createProject({ 'src/a.ts': callImport('./take') });
  await lint(SOURCE);
  const cache = fs.readFileSync(at(CACHE), 'latin1');
  expect(cache).toContain(intact);
  fs.writeFileSync(at(CACHE), cache.replaceAll(intact, damaged), 'latin1');
  expect(await lint(SOURCE)).toMatchObject(MISSING);
});

/** The edit of `path` to `text` makes src/a.ts call the script. */
const EDITS = [
  { subject: 'a caller', files: {}, path: 'src/a.ts', text: callImport('./take') },
  { subject: 'a re-export', files: { 'src/a.ts': callJoined('./b') }, path: 'src/b.ts', text: REEXPORT },
  {
    subject: 'a loader among very many candidates',
    files: { ...CANDIDATES, 'src/a.ts': callJoined('./b') },
    path: 'src/b.ts',
    text: "const path = '@/' + 'take'; export const { TAKE } = require(path);",
  },
];

describe.each(EDITS)('notices an edit of $subject', ({ files, path, text }) => {
  it('in the same millisecond as the last one, which leaves the size and the times as they were', async () => {
    const { write } = createProject(files);
    write(path, EMPTY);
    expect([await lint(SOURCE), fs.existsSync(CACHE)]).toEqual([[], true]);
    write(path, text);
    expect(await lint(SOURCE)).toMatchObject(MISSING);
  });

  it.each(['ino', 'size', 'mtimeMs', 'ctimeMs'])('that only changes its %s', async (field) => {
    const { write } = createProject(files);
    expect(await lint(SOURCE)).toEqual([]);
    write(path, text, { mtimeMs: 0, ctimeMs: 0, [field]: -1 });
    expect(await lint(SOURCE)).toMatchObject(MISSING);
  });

  it("on another device, whose clock is behind the cache's", async () => {
    const { write } = createProject(files);
    const stats = { dev: -1, mtimeMs: 0, ctimeMs: 0 };
    write(path, EMPTY, stats);
    expect(await lint(SOURCE)).toEqual([]);
    write(path, text, stats);
    expect(await lint(SOURCE)).toMatchObject(MISSING);
  });

  it("that isn't saved, and doesn't take it for the file's text", async () => {
    const { at, write, tick } = createProject(files);
    expect(await lint(SOURCE)).toEqual([]);
    expect(await lint(SOURCE, { [path]: text })).toMatchObject(MISSING);
    write(path, text);
    tick();
    fs.rmSync(at(CACHE));
    expect(await lint(SOURCE, { [path]: EMPTY })).toEqual([]);
    expect(await lint(SOURCE)).toMatchObject(MISSING);
  });
});

it.each([
  ['a new file resolves an import', './new', 'src/new.ts', REEXPORT],
  ['a new file hides the imported one', './c', 'src/c.ts', REEXPORT],
  ['a TypeScript file hides the imported JavaScript', './old.js', 'src/old.ts', REEXPORT],
  ['an alias changes', '@/index', 'tsconfig.json', aliasTo('src/take')],
])('notices that %s', async (_, specifier, path, text) => {
  const { write } = createProject({ 'src/a.ts': callJoined(specifier), 'src/old.js': EMPTY });
  expect(await lint(SOURCE)).toEqual([]);
  write(path, text);
  expect(await lint(SOURCE)).toMatchObject(MISSING);
});

it('notices that the file which used to supply an export is gone', async () => {
  const { at } = createProject({
    'src/a.ts': callJoined('./b'),
    'src/b.ts': "export * from './c'; export * from './take';",
    'src/c/index.ts': "export const TAKE = 'return 1';",
  });
  expect(await lint(SOURCE)).toEqual([]);
  fs.rmSync(at('src/c/index.ts'));
  expect(await lint(SOURCE)).toMatchObject(MISSING);
});

it("notices that a file's other import has gained a script, so that it is searched too", async () => {
  const { write } = createProject({
    'src/a.ts': `import './c/d'; import './b'; ${callImport('~x')}`,
    'src/d.ts': '// ARGV',
    'tsconfig.json': `{ "compilerOptions": { "paths": { "~x": ["./${SOURCE}"] } } }`,
  });
  expect(await lint(SOURCE)).toEqual([]);
  write('src/b.ts', '// ARGV');
  expect(await lint(SOURCE)).toMatchObject(MISSING);
});

it('finds both of two callers that share a re-export', async () => {
  const joined = callJoined('./b');
  createProject({
    'src/a.ts': joined.replace('one)', 'one, two)'),
    'src/a2.ts': joined,
    'src/b.ts': "import { TAKE as OWN } from './take'; export const TAKE = OWN;",
  });
  expect(await lint(SOURCE)).toMatchObject(MISSING);
});

it("only summarises the candidates that can't reach the file, if there are very many", async () => {
  const { reads } = createProject({
    ...CANDIDATES,
    'candidate/0.ts': "import { read } from '../src/b'; // ARGV",
    'src/a.ts': callFile('../take.lua'),
    'src/b.ts': "export { read } from './unrelated';",
  });
  expect(await lint(LUA)).toMatchObject(MISSING);
  const candidateReads = reads.mock.calls.filter(([path]) => String(path).includes('candidate'));
  expect(candidateReads).toHaveLength(Object.keys(CANDIDATES).length);
});

it('only reads the related files from the second run on, in whichever directory it runs', async () => {
  const { reads } = createProject({ 'src/a.ts': callImport('@/take'), 'src/b.ts': callJoined('./c') });
  const root = process.cwd();
  expect(await lint(SOURCE)).toMatchObject(MISSING);
  for (const directory of [root, resolve('src')]) {
    process.chdir(directory);
    reads.mockClear();
    expect(await lint(relative('.', resolve(root, SOURCE)))).toMatchObject(MISSING);
    const sources = reads.mock.calls
      .map(([path]) => resolve(String(path)))
      .filter((path) => path.endsWith('.ts'));
    expect(new Set(sources)).toEqual(new Set(['src/a.ts', SOURCE].map((path) => resolve(root, path))));
  }
});
