/** Creates the benchmark's project: installs tidelock as users do, and writes the same tests for Jest and Vitest. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';

/** Installed in the versions that this repository uses. */
const PINNED_PACKAGES = ['vitest', 'vite', 'bullmq', 'ioredis', 'rate-limiter-flexible'];
const OTHER_PACKAGES = ['jest@30', 'js-redis-server@0.3.0'];

export const TESTS_PER_FILE = 4;

export interface Runner {
  readonly name: string;
  /** Node's arguments, relative to the project. */
  readonly args: readonly string[];
  readonly format: 'cjs' | 'esm';
  readonly extension: string;
  /** The module that exports `test` and `expect`. */
  readonly testApiModule: string;
  /** The configurations without tidelock, with its plugin or wrapper, and with only its setup file. */
  readonly configs: { readonly plain: string; readonly register: string; readonly setupFile?: string };
}

export const RUNNERS: readonly Runner[] = [
  {
    name: 'Jest',
    args: ['node_modules/jest/bin/jest.js', '--json', '--cacheDirectory=jest-cache'],
    format: 'cjs',
    extension: 'js',
    testApiModule: '@jest/globals',
    configs: {
      plain: "module.exports = { roots: ['Jest'] };",
      register: "module.exports = require('tidelock/jest').withTidelock({ roots: ['Jest'] });",
      // Unlike `withTidelock`, this loads the engine again for each file. In Vitest, both ways do.
      setupFile: "module.exports = { roots: ['Jest'], setupFiles: ['tidelock/register'] };",
    },
  },
  {
    name: 'Vitest',
    args: ['node_modules/vitest/vitest.mjs', 'run', '--reporter=json'],
    format: 'esm',
    extension: 'mjs',
    testApiModule: 'vitest',
    configs: {
      plain: "export default { test: { dir: 'Vitest' } };",
      register: `import { tidelock } from 'tidelock/vitest';
        export default { test: { dir: 'Vitest' }, plugins: [tidelock()] };`,
    },
  },
];

export function configFile({ name, extension }: Runner, config: string): string {
  return `${name}.${config}.config.${extension}`;
}

/** @param tarball defaults to the package as it is built now */
export function install(directory: string, tarball = pack(directory)): void {
  const own = PINNED_PACKAGES.map(
    (name) => `${name}@${JSON.parse(readFileSync(`node_modules/${name}/package.json`, 'utf8')).version}`,
  );
  writeFileSync(join(directory, 'package.json'), '{ "private": true }');
  const flags = ['--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts', '--loglevel=error'];
  // js-redis-server declares ioredis 5 as an optional peer, but only runs as a separate server here.
  flags.push('--legacy-peer-deps');
  execFileSync('npm', ['install', ...flags, tarball, ...own, ...OTHER_PACKAGES], { cwd: directory });
}

function pack(directory: string): string {
  const output = execFileSync('npm', ['pack', '--json', '--pack-destination', directory], {
    encoding: 'utf8',
  });
  return join(directory, JSON.parse(output)[0].filename);
}

export function writeTests(directory: string, runner: Runner, files: number): void {
  const { name, format, extension, testApiModule, configs } = runner;
  const compile = (file: string): string => {
    const source = readFileSync(new URL(file, import.meta.url), 'utf8')
      .replace("'./shop.ts'", `'./shop.${extension}'`)
      .replace("'vitest'", `'${testApiModule}'`);
    return transformSync(source, { loader: 'ts', format }).code;
  };
  mkdirSync(join(directory, name));
  writeFileSync(join(directory, name, `shop.${extension}`), compile('shop.ts'));
  const tests = compile('shop-tests.ts');
  for (let file = 1; file <= files; file++)
    writeFileSync(join(directory, name, `shop-${file}.test.${extension}`), tests);
  for (const [config, text] of Object.entries(configs))
    writeFileSync(join(directory, configFile(runner, config)), text);
}
