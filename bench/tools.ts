/**
 * Claim: `tidelock lint` takes seconds on a large project, and `tidelock coverage` adds little to a test run. It times
 * whole processes of an installed copy, because only that uses the code cache, which is empty on the first run. With
 * CORPUS=DIRECTORY, the files come from public repositories (test/script-tools/lint/labelled-diagnostics.md), and
 * otherwise from this repository and its packages. Needs the built package. Run: npx tsx bench/tools.ts
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { readExpanded } from '../src/embedded/scripting/include/expand.ts';
import { isRedisScript } from '../src/script-tools/project/check/redis-lua.ts';
import { DEFAULT_EXCLUDED_GLOBS, findFiles } from '../src/script-tools/project/file/find-files.ts';
import { readText } from '../src/script-tools/project/file/read-text.ts';
import { repositoriesIn } from '../test/script-tools/lint/corpus/repository.ts';
import { TOKEN_BUCKET } from './part/script-source.ts';
import { median, printTable, type Row } from './part/table.ts';

/** The number of runs after the first. */
const RUNS = 7;
const TIDELOCK_CLI = 'node_modules/tidelock/dist/cli.js';
const VITEST_ARGS = ['node_modules/vitest/vitest.mjs', 'run'];
const PACKAGES = ['bullmq', 'ioredis', 'vitest'];

/** Uses no socket and runs little but scripts, so that the overhead of counting their lines is as large as possible. */
const TEST_SOURCE = `import 'tidelock/register';
import { readFileSync } from 'node:fs';
import { Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { test } from 'vitest';

test('20,000 scripts', async () => {
  const redis = new Redis();
  redis.defineCommand('take', { numberOfKeys: 1, lua: readFileSync('bucket.lua', 'utf8') });
  for (let i = 0; i < 20_000; i++) await redis.take('bucket:' + (i % 100), 100, 10, 1000, 1);
  redis.disconnect();
}, 60_000);

test('1,000 jobs', async () => {
  const connection = new Redis({ maxRetriesPerRequest: null });
  const queue = new Queue('mail', { connection });
  for (let n = 0; n < 1_000; n++) await queue.add('letter', { n });
  const worker = new Worker('mail', async () => {}, { connection });
  let done = 0;
  await new Promise((resolve) => worker.on('completed', () => ++done === 1_000 && resolve()));
  await worker.close();
  await queue.close();
  connection.disconnect();
}, 60_000);
`;

/** A file to lint, and the parts that it includes. */
interface Source {
  readonly root: string;
  readonly paths: readonly string[];
}

const { CORPUS } = process.env;
const roots =
  CORPUS === undefined
    ? ['src', 'lua', 'node_modules/bullmq', 'node_modules/bull', 'node_modules/bee-queue']
    : repositoriesIn(CORPUS).map(({ root }) => root);
const directory = mkdtempSync(join(tmpdir(), 'tidelock-tools-'));

/** Creates a project with the package as npm installs it. */
function newProject(): string {
  const project = mkdtempSync(join(directory, 'project-'));
  const packages = join(project, 'node_modules');
  mkdirSync(packages);
  for (const name of ['package.json', 'dist', 'lua'])
    cpSync(name, join(packages, 'tidelock', name), { recursive: true });
  const { dependencies } = JSON.parse(readFileSync('package.json', 'utf8'));
  for (const name of [...Object.keys(dependencies), ...PACKAGES])
    symlinkSync(join(process.cwd(), 'node_modules', name), join(packages, name), 'junction');
  return project;
}

/**
 * Returns the Lua files that lint treats as Redis scripts, except those whose includes it can't resolve and those that
 * others include.
 */
async function luaSources(root: string): Promise<Source[]> {
  const sources: Source[] = [];
  for (const file of findFiles(['**/*.lua'], { root })) {
    const script = await readExpanded(join(root, file), (path) => readText(path, 'the script'));
    if (script.includeErrors.length > 0 || !isRedisScript(script.text)) continue;
    sources.push({ root, paths: [file, ...[...script.includedFiles].map((part) => relative(root, part))] });
  }
  const parts = new Set(sources.flatMap(({ paths }) => paths.slice(1)));
  return sources.filter(({ paths: [file = ''] }) => !parts.has(file));
}

/** Returns the TypeScript files that lint reads, which excludes tests and build output. */
function typeScriptSources(root: string): Source[] {
  return findFiles(['**/*.ts'], { root, exclude: DEFAULT_EXCLUDED_GLOBS }).map((file) => ({
    root,
    paths: [file],
  }));
}

/**
 * Creates a project with `count` evenly spaced sources. If there are too few, they are repeated in further directories.
 */
function createProjectWithSources(sources: readonly Source[], count: number): string {
  const project = newProject();
  const drawn = Array.from({ length: count }, (_, i) => sources[Math.floor((i * sources.length) / count)]!);
  for (const [i, source] of drawn.entries()) {
    const to = join(project, `${basename(source.root)}-${i - drawn.indexOf(source)}`);
    for (const path of source.paths) cpSync(join(source.root, path), join(to, path));
  }
  return project;
}

/** @throws Error unless the output shows that the work was done */
function timeNodeCommand(
  project: string,
  args: readonly string[],
  done: RegExp,
): { seconds: number; said: string } {
  const { NODE_COMPILE_CACHE, NODE_DISABLE_COMPILE_CACHE, ...env } = process.env;
  const startMs = performance.now();
  const { stdout, stderr, status } = spawnSync(process.execPath, args, {
    cwd: project,
    env: { ...env, NO_COLOR: '1' },
    encoding: 'utf8',
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  const seconds = (performance.now() - startMs) / 1000;
  const [said] = done.exec(stdout + stderr) ?? [];
  // Lint exits with 1 if it finds errors.
  if (said === undefined || (status !== 0 && status !== 1))
    throw new Error(`${args.join(' ')} exited with code ${status}:\n${stdout}${stderr}`);
  return { seconds, said };
}

/** The first run, and the median of the others. */
function buildRows(
  label: string,
  ours: readonly number[],
  peer: readonly number[],
  goal: Pick<Row, 'peerName' | 'targetRatio'>,
): Row[] {
  const kind = { unit: 's', better: 'lower', ...goal } as const;
  return [
    { label, ours: median(ours.slice(1)), peer: median(peer.slice(1)), ...kind },
    { label: '  its first run', ours: ours[0]!, peer: peer[0]!, ...kind },
  ];
}

function measureLintRows(what: string, project: string, limitSeconds: number): Row[] {
  const runs = Array.from({ length: RUNS + 1 }, () =>
    timeNodeCommand(project, [TIDELOCK_CLI, 'lint'], /^\d+ files?: .*/m),
  );
  console.log(`${what}; files with scripts: ${runs[0]?.said}`);
  const times = runs.map(({ seconds }) => seconds);
  return buildRows(
    what,
    times,
    times.map(() => limitSeconds),
    { peerName: 'the aim', targetRatio: 1 },
  );
}

/** Alternates between two projects, so that neither uses the other's code cache. */
function measureCoverageRows(): Row[] {
  const [plain, covered] = [newProject(), newProject()];
  for (const project of [plain, covered]) {
    writeFileSync(join(project, 'bucket.lua'), TOKEN_BUCKET);
    writeFileSync(join(project, 'work.test.mjs'), TEST_SOURCE);
  }
  const [alone, ours]: [number[], number[]] = [[], []];
  for (let i = 0; i <= RUNS; i++) {
    alone.push(timeNodeCommand(plain, VITEST_ARGS, /Tests +2 passed/).seconds);
    const args = [TIDELOCK_CLI, 'coverage', process.execPath, ...VITEST_ARGS];
    ours.push(timeNodeCommand(covered, args, /Tests +2 passed.*bucket\.lua +\| +[1-9]/s).seconds);
  }
  return buildRows('coverage of a vitest run', ours, alone, { peerName: 'the run alone', targetRatio: 1.5 });
}

/** Fifty scripts and ten short test files: imported through the plugin, against a module that was generated beforehand. */
function measurePluginRows(): Row[] {
  const [generated, imported] = [newProject(), newProject()];
  const names = Array.from({ length: 50 }, (_, i) => `take${i}`);
  const test = `import { Redis } from 'ioredis'; import { test } from 'vitest'; import * as scripts from './scripts.mjs';
    test.each(Object.keys(scripts))('%s', async (name) => { await scripts[name](new Redis(), 'bucket', 100, 10, 1000, 1); });`;
  for (const project of [generated, imported]) {
    writeFileSync(join(project, 'tsconfig.json'), '{}');
    for (const name of names) writeFileSync(join(project, `${name}.lua`), `-- ${name}\n${TOKEN_BUCKET}`);
    for (let i = 0; i < 10; i++) writeFileSync(join(project, `${i}.test.mjs`), test);
  }
  timeNodeCommand(generated, [TIDELOCK_CLI, 'bundle', '--out', 'scripts.mjs'], /^/);
  writeFileSync(
    join(generated, 'vitest.config.mjs'),
    "export default { test: { setupFiles: ['tidelock/register'] } };",
  );
  writeFileSync(
    join(imported, 'scripts.mjs'),
    names.map((name) => `export * from './${name}.lua';`).join('\n'),
  );
  writeFileSync(
    join(imported, 'vitest.config.mjs'),
    "import { tidelock } from 'tidelock/vitest'; export default { plugins: [tidelock()] };",
  );
  const [alone, ours]: [number[], number[]] = [[], []];
  for (let i = 0; i <= RUNS; i++) {
    alone.push(timeNodeCommand(generated, VITEST_ARGS, /Tests +500 passed/).seconds);
    ours.push(timeNodeCommand(imported, VITEST_ARGS, /Tests +500 passed/).seconds);
  }
  return buildRows('vitest with 50 imported scripts', ours, alone, {
    peerName: 'a generated module',
    targetRatio: 1.2,
  });
}

try {
  printTable('The Vitest plugin', measurePluginRows());
  const lua: Source[] = [];
  for (const root of roots) lua.push(...(await luaSources(root)));
  const typeScript = roots.flatMap(typeScriptSources);
  console.log(`Drawn from ${lua.length} Lua scripts and ${typeScript.length} TypeScript files`);
  printTable(
    `The tools for scripts, on ${CORPUS === undefined ? 'the sources and packages' : 'public files'}`,
    [
      ...measureLintRows('lint of 300 Lua scripts', createProjectWithSources(lua, 300), 2),
      ...measureLintRows('lint of 4,000 TypeScript files', createProjectWithSources(typeScript, 4_000), 4),
      ...measureCoverageRows(),
    ],
  );
} finally {
  rmSync(directory, { recursive: true });
}
