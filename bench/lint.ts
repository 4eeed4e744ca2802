/**
 * Claim: from the second run on, linting one file of a large project costs little more CPU time than linting that file alone.
 * Whole processes of the installed package are timed in alternation. Needs the built package. Run: npm run ts -- bench/lint.ts
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { installPackage } from './part/installed-package.ts';
import { median, printTable, type Row } from './part/table.ts';

const SOURCE_COUNT = 7000;
const FILES_PER_DIRECTORY = 10;
/** One source in this many has a script of its own, and is imported by five others. */
const SCRIPT_INTERVAL = 200;
/** In the first runs, the linter's cache and the code cache fill. */
const [WARM_UPS, RUNS] = [3, 15];

const SCRIPT = `local count = redis.call('INCR', KEYS[1])
if count == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
return count`;
const NAMED_FILES = {
  'lua/throttle.lua': SCRIPT,
  'src/limiter.ts': `export const limit = (redis, key) => redis.eval(\`${SCRIPT}\`, 1, key, 1000);`,
};

const moduleAt = (index: number): string => `feature${Math.floor(index / FILES_PER_DIRECTORY)}/part${index}`;

function createSource(index: number): string {
  const imported = [1, 2, 3, 50, 700].map((distance) => Math.abs(index - distance));
  const imports = imported.map((each, i) => `import { run as run${i} } from '../${moduleAt(each)}.js';\n`);
  const script = index % SCRIPT_INTERVAL === 0 ? `export const SCRIPT = \`${SCRIPT}\`;\n` : '';
  const body = imported.map((_, i) =>
    `  if (job.kind === 'kind${i}') return run${i}(job.input);\n`.repeat(10),
  );
  return `${imports.join('')}${script}export function run(job) {\n${body.join('')}}\n`;
}

const { directory, cli } = installPackage();

function createProject(name: string, sourceCount: number): string {
  const sources = Array.from(
    { length: sourceCount },
    (_, i) => [`src/${moduleAt(i)}.ts`, createSource(i)] as const,
  );
  for (const [path, text] of [...Object.entries({ ...NAMED_FILES, 'package.json': '{}' }), ...sources]) {
    mkdirSync(dirname(join(directory, name, path)), { recursive: true });
    writeFileSync(join(directory, name, path), text);
  }
  mkdirSync(join(directory, name, 'node_modules'));
  return join(directory, name);
}

function measureCpuMs(cwd: string, file: string): number {
  const script = `TIMEFORMAT='%3U %3S'; time "$@"`;
  const command = [process.execPath, cli, 'lint', file];
  const { status, stderr } = spawnSync('bash', ['-c', script, 'bash', ...command], {
    cwd,
    env: { PATH: process.env.PATH },
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`tidelock lint ${file} failed: ${stderr}`);
  const [user, system] = stderr.trimEnd().split('\n').at(-1)!.split(' ');
  return (Number(user) + Number(system)) * 1000;
}

const [large, alone] = [createProject('large', SOURCE_COUNT), createProject('alone', 0)];
const rows = Object.keys(NAMED_FILES).map((file): Row => {
  const runs = Array.from({ length: WARM_UPS + RUNS }, () => ({
    ours: measureCpuMs(large, file),
    peer: measureCpuMs(alone, file),
  })).slice(WARM_UPS);
  const [ours, peer] = [median(runs.map((each) => each.ours)), median(runs.map((each) => each.peer))];
  return {
    label: file,
    ours,
    peer,
    peerName: 'the file alone',
    unit: 'ms',
    better: 'lower',
    targetRatio: 1.5,
  };
});
printTable(`CPU time of tidelock lint for one file among ${SOURCE_COUNT} sources`, rows);
