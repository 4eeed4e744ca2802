/** A service's development tools stay out of its production install, and tidelock still finds them in development. */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, inject, it } from 'vitest';
import { IS_SOAK } from '../support/effort.ts';
import { APP, BARE, run } from './run.ts';

const TOOLS = { esbuild: '0.27', 'fast-check': '4' };
const SERVICE = {
  dependencies: { tidelock: `file:${inject('tarball')}` },
  devDependencies: { ...TOOLS, ioredis: '6' },
};
const NPM_FLAGS = ['--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts'];

/** Needs fast-check for the search, and esbuild for the TypeScript file. */
const USE_TOOLS = {
  'job.ts': `
    import { Redis } from 'ioredis';
    const redis = new Redis('redis://127.0.0.1:1', { lazyConnect: true });
    export const run = (): Promise<number> => redis.incr('n');`,
  'use-tools.mjs': `
    import { execFileSync } from 'node:child_process';
    import { fileURLToPath } from 'node:url';
    import { explore } from 'tidelock/race';
    const cli = fileURLToPath(new URL('dist/cli.js', import.meta.resolve('tidelock/package.json')));
    const lab = execFileSync(process.execPath, [cli, ...'lab run -l tidelock -n 1 --rounds 1'.split(' ')]);
    await explore({
      load: fileURLToPath(new URL('job.ts', import.meta.url)),
      clients: [({ run }) => run(), ({ run }) => run()],
    });
    console.log(String(lab));`,
};

function createProject(name: string, files: Readonly<Record<string, string | object>>): string {
  const directory = join(inject('directory'), name);
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), typeof content === 'string' ? content : JSON.stringify(content));
  }
  return directory;
}

function listTools(directory: string): readonly string[] {
  return readdirSync(directory).filter((name) => Object.keys(TOOLS).some((tool) => name.startsWith(tool)));
}

/** Installs a package manager from the registry, and returns its executable. */
async function installManager(name: string, specifier: string): Promise<string> {
  const directory = createProject(`${name}-itself`, { 'package.json': {} });
  await run(directory, 'npm', 'install', ...NPM_FLAGS, specifier);
  return join(directory, 'node_modules/.bin', name);
}

it('npm leaves esbuild and fast-check out of a production install', async () => {
  const directory = createProject('npm-service', { 'package.json': SERVICE });
  await run(directory, 'npm', 'install', '--omit=dev', ...NPM_FLAGS);
  expect(readdirSync(join(directory, 'node_modules'))).toContain('tidelock');
  expect(listTools(join(directory, 'node_modules'))).toEqual([]);
});

it("finds the project's tools although it can't resolve them itself, and says what to install without them", async () => {
  const lab = [
    join(BARE, 'node_modules/tidelock/dist/cli.js'),
    ...'lab run -l tidelock -n 1 --rounds 1'.split(' '),
  ];
  expect(await run(APP, process.execPath, ...lab)).toMatch(/ exclusion +kept\n/);
  await expect(run(BARE, process.execPath, ...lab)).rejects.toThrow(
    /requires fast-check\. It isn't installed in .+bare\. Install it: npm install --save-dev fast-check/,
  );
});

// Each of these downloads a package manager, which then downloads everything again.
if (IS_SOAK) {
  it('works with pnpm without hoisting, which leaves the tools out of a production install', async () => {
    const pnpm = await installManager('pnpm', 'pnpm@12');
    const settings = 'hoist: false\nignoreScripts: true\nstoreDir: store';
    const directory = createProject('pnpm-service', {
      'package.json': SERVICE,
      'pnpm-workspace.yaml': settings,
      ...USE_TOOLS,
    });
    expect(await run(directory, pnpm, 'config', 'get', 'hoist')).toMatch(/^false$/m);
    await run(directory, pnpm, 'install');
    expect(await run(directory, process.execPath, 'use-tools.mjs')).toMatch(/ exclusion +kept\n/);
    rmSync(join(directory, 'node_modules'), { recursive: true });
    await run(directory, pnpm, 'install', '--prod');
    expect(listTools(join(directory, 'node_modules/.pnpm'))).toEqual([]);
  });

  it("works in a workspace of Yarn's Plug'n'Play, which leaves the tools out of a production install", async () => {
    const yarn = await installManager('yarn', '@yarnpkg/cli-dist@4');
    const directory = createProject('yarn-service', {
      'package.json': { workspaces: ['service'] },
      'service/package.json': { name: 'service', ...SERVICE },
      '.yarnrc.yml': {
        pnpFallbackMode: 'none',
        npmRegistryServer: (await run(APP, 'npm', 'config', 'get', 'registry', '--silent')).trim(),
        enableGlobalCache: false,
        enableImmutableInstalls: false,
        enableScripts: false,
        enableTelemetry: false,
        globalFolder: 'global',
      },
      ...Object.fromEntries(Object.entries(USE_TOOLS).map(([name, text]) => [`service/${name}`, text])),
    });
    await run(directory, yarn, 'install');
    expect(await run(directory, yarn, 'node', 'service/use-tools.mjs')).toMatch(/ exclusion +kept\n/);
    rmSync(join(directory, '.yarn'), { recursive: true });
    await run(directory, yarn, 'workspaces', 'focus', '--all', '--production');
    expect(listTools(join(directory, '.yarn/cache'))).toEqual([]);
  });
}
