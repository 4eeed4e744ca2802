/** Runs the tests of the parts that differ from a revision: `npm run test:changed -- [REVISION] [--slow]`. */
import { execFileSync, spawnSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { selectTests } from './changed-paths.ts';

const { values, positionals } = parseArgs({ options: { slow: { type: 'boolean' } }, allowPositionals: true });
const [revision = 'HEAD'] = positionals;
const listFiles = (...args: string[]) =>
  execFileSync('git', args, { encoding: 'utf8' }).split('\0').filter(Boolean);
const files = [
  ...listFiles('diff', '-z', '--name-only', '--no-renames', revision, '--'),
  ...listFiles('ls-files', '-z', '--others', '--exclude-standard'),
];
const { filters, needsPackage } = selectTests(files);

console.log(
  filters.length > 0 ? `Testing ${filters.join(' ')}` : `No part with tests differs from ${revision}.`,
);
for (const mode of filters.length === 0 ? [] : values.slow ? ['test', 'slow', 'soak'] : ['test']) {
  const args = ['node_modules/vitest/vitest.mjs', 'run', '--mode', mode, '--passWithNoTests', ...filters];
  if (spawnSync(process.execPath, args, { stdio: 'inherit' }).status !== 0) process.exitCode = 1;
}
if (needsPackage) console.log('Your change also needs: npm run build && npm run test:package');
