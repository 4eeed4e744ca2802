/** The cache of source summaries never changes a diagnostic, and saves reading the files that are unrelated. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';
import { lintProject } from '../../../../src/lint.ts';
import { SEED } from '../../../support/seed.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const CACHE = 'node_modules/.cache/tidelock/lint-sources.json';
const FILLERS = Array.from({ length: 100 }, (_, i) => `filler/${i}.ts`);
const PLACES = ['src/a.ts', 'src/b.ts', 'src/c/index.ts', 'src/c/d.ts'];
const SCRIPT = "return redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])";
const TARGETS = ['take.lua', 'src/take/index.ts'];
const callFile = (path: string) =>
  `redis.eval(fs.readFileSync(new URL('${path}', import.meta.url), 'utf8'), 1, key, one);`;
const callImport = (specifier: string) =>
  `import { TAKE } from '${specifier}'; redis.eval(TAKE, 1, key, one);`;
/** A call gives one of the targets a `missing-argument` diagnostic, if its path is right. All texts have one size. */
const TEXTS = [
  'export {};',
  ...['../take.lua', '../../take.lua'].map(callFile),
  ...['./take', '../take/index.js', '@/take', './a.js', '.'].map(callImport),
  "export { TAKE } from '@/take';",
].map((text) => text.padEnd(120));

const home = process.cwd();
afterEach(() => {
  process.chdir(home);
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** A project on a file system whose clock only moves when `tick` is called. */
function createProject() {
  process.chdir(createTemporaryDirectory());
  const changedAtMs = new Map<string, number>();
  let nowMs = 0;
  vi.restoreAllMocks();
  const { statSync } = fs;
  vi.spyOn(fs, 'statSync').mockImplementation(((path: string, options?: fs.StatSyncOptions) => {
    const [stats, atMs] = [statSync(path, options), changedAtMs.get(path) ?? nowMs];
    return stats && Object.assign(stats, { ctimeMs: atMs, mtimeMs: atMs });
  }) as typeof statSync);
  const reads = vi.spyOn(fs, 'readFileSync');
  syncBuiltinESMExports();
  const write = (path: string, text: string) => {
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.writeFileSync(path, text);
    changedAtMs.set(path, nowMs);
  };
  write('package.json', '{}');
  write('tsconfig.json', '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }');
  write('take.lua', SCRIPT);
  write('src/take/index.ts', `export const TAKE = "${SCRIPT}";`);
  fs.mkdirSync('node_modules');
  for (const path of [...FILLERS, ...PLACES]) write(path, TEXTS[0]!);
  return { write, reads, tick: () => nowMs++, touch: (path: string) => changedAtMs.set(path, nowMs) };
}

const lint = async (path: string) => (await lintProject([path])).diagnostics;

const [place, text] = [fc.constantFrom(...PLACES), fc.constantFrom(...TEXTS)];
const step = fc.oneof(
  fc.record({ kind: fc.constant('edit'), place, text }),
  fc.record({ kind: fc.constant('swap names'), place, other: place }),
  fc.record({ kind: fc.constant('switch branch'), texts: fc.array(text, { minLength: 4, maxLength: 4 }) }),
  fc.record({ kind: fc.constantFrom('tick', 'truncate the cache') }),
);

it('gives a file the diagnostics that it gets when every file is read, under edits, renames and branch switches', async () => {
  const seen = new Set<string>();
  const property = fc.property(fc.array(step, { minLength: 12, maxLength: 12 }), async (steps) => {
    const { write, tick, touch } = createProject();
    tick();
    for (const each of steps) {
      if (each.kind === 'edit') write(each.place, each.text);
      else if (each.kind === 'swap names' && each.place !== each.other) {
        fs.renameSync(each.place, 'moved');
        fs.renameSync(each.other, each.place);
        fs.renameSync('moved', each.other);
        for (const path of [each.place, each.other]) touch(path);
      } else if (each.kind === 'switch branch') {
        for (const path of FILLERS) touch(path);
        tick();
        for (const [i, path] of PLACES.entries()) write(path, each.texts[i]!);
      } else if (each.kind === 'tick') tick();
      else if (each.kind === 'truncate the cache' && fs.existsSync(CACHE)) fs.truncateSync(CACHE, 500);
      const expected = await lint('.');
      for (const target of TARGETS)
        expect(await lint(target)).toEqual(expected.filter(({ file }) => file === target));
      seen.add(JSON.stringify(expected));
    }
  });
  await fc.assert(property, { seed: Number(SEED), numRuns: 8 });
  expect(seen.size).toBeGreaterThan(4);
});

it('notices an edit that leaves the size and the times of a file as they were', async () => {
  const { write, tick } = createProject();
  tick();
  write('src/a.ts', TEXTS[0]!);
  expect([await lint('take.lua'), fs.existsSync(CACHE)]).toEqual([[], true]);
  write('src/a.ts', TEXTS[1]!);
  expect(await lint('take.lua')).toMatchObject([{ rule: 'missing-argument' }]);
});

it('only reads the related files from the second run on', async () => {
  const { write, tick, reads } = createProject();
  write('src/a.ts', callImport('@/take'));
  tick();
  const first = await lint('src/take/index.ts');
  expect(first).toMatchObject([{ rule: 'missing-argument' }]);
  reads.mockClear();
  expect(await lint('src/take/index.ts')).toEqual(first);
  const sources = reads.mock.calls.map(([path]) => String(path)).filter((path) => path.endsWith('.ts'));
  expect(new Set(sources)).toEqual(new Set(['src/a.ts', 'src/take/index.ts']));
});
