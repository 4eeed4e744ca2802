/**
 * Creates the project for `.ci/windows smoke`, on Linux: create-project.ts DIRECTORY TARBALL. It contains the smoke
 * test as one file, the steps of the manual's pages that it follows, and a package.json for them.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { readGuides } from '../support/docs/page.ts';
import { parseSteps } from '../support/docs/walkthrough.ts';
import { ROOT } from '../support/project-files.ts';

const [directory = '', tarball = ''] = process.argv.slice(2);

function installedVersion(name: string): string {
  return JSON.parse(readFileSync(join(ROOT, 'node_modules', name, 'package.json'), 'utf8')).version;
}

const dependencies = {
  tidelock: `file:${tarball}`,
  eslint: '9',
  '@vitest/coverage-v8': installedVersion('vitest'),
  ...Object.fromEntries(
    ['ioredis', 'vitest', 'typescript', '@types/node'].map((name) => [name, installedVersion(name)]),
  ),
};
writeFileSync(join(directory, 'package.json'), JSON.stringify({ private: true, dependencies }));

const quickStarts = [...readGuides()]
  .filter(([page]) => page.includes('quick-start'))
  // This project doesn't install Jest. The package tests follow those steps.
  .map(([page, text]) => [page, parseSteps(text.replace(/^## With Jest$.*/ms, ''))]);
if (quickStarts.length < 3) throw new Error(`expected three quick starts, but found ${quickStarts.length}`);
writeFileSync(join(directory, 'quick-starts.json'), JSON.stringify(Object.fromEntries(quickStarts)));

buildSync({
  entryPoints: [fileURLToPath(new URL('smoke.ts', import.meta.url))],
  outfile: join(directory, 'smoke.mjs'),
  bundle: true,
  packages: 'external',
  platform: 'node',
  format: 'esm',
});
