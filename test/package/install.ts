/**
 * Packs tidelock and tidelock-redlock, and installs them as users do: in `bare` with only TypeScript, and in `app` with
 * the clients and tools that they are used with. Neither can reach the checkout.
 */
import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { TestProject } from 'vitest/node';

declare module 'vitest' {
  interface ProvidedContext {
    /** The directory that contains `bare` and `app`. */
    readonly directory: string;
    readonly tarball: string;
  }
}

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const APP = fileURLToPath(new URL('app', import.meta.url));

const TYPES = ['typescript', '@types/node'];
const CLIENTS = ['ioredis', 'redis', 'redlock'];
const TEST_TOOLS = ['vitest@latest', '@vitest/coverage-v8@latest', 'fast-check@latest'];
/** Packages that only this suite needs. Vite comes with Vitest. */
const OTHERS = [
  'jest@30',
  'rollup@5',
  '@rollup/plugin-commonjs@29',
  '@rollup/plugin-node-resolve@16',
  'webpack@5',
  'eslint@10',
  'mock-fs@5',
  'sinon@22',
  'mocha@12',
  'jasmine@7',
  'ava@8',
  '@japa/runner@5',
];

export default async function install(project: TestProject): Promise<() => Promise<void>> {
  if (!existsSync(join(ROOT, 'dist/index.d.cts')))
    throw new Error('dist is missing: run npm run build first');
  const directory = mkdtempSync(join(tmpdir(), 'tidelock-package-'));
  const tarball = process.env.TARBALL ?? (await pack(directory));
  const locksTarball = process.env.LOCKS_TARBALL ?? (await packLocks(directory));
  await Promise.all([
    installIn(join(directory, 'bare'), [tarball, locksTarball, ...TYPES.map(withCheckoutVersion)]),
    installIn(join(directory, 'app'), [
      tarball,
      locksTarball,
      ...OTHERS,
      ...TEST_TOOLS,
      ...['typescript', 'esbuild', ...CLIENTS].map(withCheckoutVersion),
    ]),
  ]);
  project.provide('directory', directory);
  project.provide('tarball', tarball);
  return () => rm(directory, { recursive: true, force: true });
}

/** Packing changes the checkout for a moment, so runs that overlap should share one tarball, through `TARBALL`. */
async function pack(directory: string): Promise<string> {
  const [{ filename }] = JSON.parse(await npm(ROOT, 'pack', '--json', '--pack-destination', directory)) as [
    { filename: string },
  ];
  return join(directory, filename);
}

async function packLocks(directory: string): Promise<string> {
  return join(directory, (await npm(ROOT, 'run', '--silent', 'pack:locks', '--', directory)).trim());
}

async function installIn(directory: string, packages: readonly string[]): Promise<void> {
  mkdirSync(directory);
  writeFileSync(join(directory, 'package.json'), '{ "private": true }');
  await npm(directory, 'install', '--no-audit', '--no-fund', '--prefer-offline', ...packages);
  const job = readFileSync(join(APP, 'job.js'), 'utf8');
  writeFileSync(join(directory, 'job.mjs'), job);
  const commonJs = job
    .replace(/^import (\w+) from '(.+)';$/m, "const $1 = require('$2');")
    .replace('export ', '');
  writeFileSync(join(directory, 'job.cjs'), `${commonJs}\nmodule.exports = { proveJob };\n`);
  for (const file of ['user.ts', 'jest.test.js']) copyFileSync(join(APP, file), join(directory, file));
}

/** Returns a package specifier with the version that the checkout uses. */
function withCheckoutVersion(name: string): string {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'node_modules', name, 'package.json'), 'utf8')) as {
    version: string;
  };
  return `${name}@${version}`;
}

async function npm(directory: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)('npm', args, { cwd: directory, shell: process.platform === 'win32' }))
    .stdout;
}
