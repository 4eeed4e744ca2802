/** The installed packages in Bun, Deno and Cloudflare Workers. The programs in runtimes/ contain the assertions. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { findOnPath } from '../support/installed.ts';
import { ROOT } from '../support/project-files.ts';
import { RedisProcess } from '../support/redis/redis-process.ts';
import { BUN_VERSIONS, isInstalled, RUNTIME_PATHS, runOffline } from '../support/runtimes.ts';
import { createTemporaryDirectory } from '../support/temporary-directory.ts';
import { BARE, withLocksPackage } from './run.ts';

/** The whole package is ten times as large. */
const MAX_WORKER_BYTES = 1_200_000;
/** Runs a command in a network namespace that only has loopback, so that Wrangler can't reach Cloudflare. */
const WITHOUT_NETWORK = [
  'unshare',
  process.getuid?.() === 0 ? '-n' : '-rn',
  'sh',
  '-c',
  'ip link set lo up && exec "$@"',
  'sh',
];

const PROGRAMS = join(ROOT, 'test/package/runtimes');

/** Returns a new directory with the programs, after `rewrite` has changed their imports. */
function createProject(rewrite: (source: string) => string): string {
  const directory = createTemporaryDirectory();
  const copy = (from: string, path: string) =>
    cpSync(join(from, path), join(directory, path), { recursive: true });
  for (const name of readdirSync(PROGRAMS))
    writeFileSync(join(directory, name), rewrite(readFileSync(join(PROGRAMS, name), 'utf8')));
  for (const path of ['package.json', 'node_modules/tidelock', 'node_modules/tidelock-redlock'])
    copy(BARE, path);
  for (const name of ['@upstash/redis', 'uncrypto']) copy(ROOT, `node_modules/${name}`);
  return directory;
}

describe.each([
  ['tidelock', (source: string) => source],
  ['tidelock-redlock', withLocksPackage],
])('with the locks of %s', (_, rewrite) => {
  let directory: string;
  beforeAll(() => void (directory = createProject(rewrite)));

  describe.each(BUN_VERSIONS)('in %s', (bun) => {
    it.skipIf(!isInstalled(bun) || !findOnPath('redis-server')).each([
      ["locks, fences and typed scripts work on Bun's own client, and let the process exit", 'bun.mjs'],
      [
        "a lock request never gets another request's reply after Bun's client has reconnected",
        'bun-reconnect.mjs',
      ],
    ])('%s', async (_, program) => {
      const server = await RedisProcess.start();
      onTestFinished(() => server.stop());
      const output = await runOffline(directory, [
        RUNTIME_PATHS[bun],
        '--no-install',
        program,
        String(server.port),
      ]);
      expect(output).toEqual({ stdout: 'done\n', stderr: '' });
    });
  });

  it.skipIf(!isInstalled('deno')).each([
    ['without', [], 'deno'],
    ['with', ['--allow-sys=hostname'], hostname()],
  ])('locks and typed scripts work in Deno %s permission to read the host name', async (_, flags, label) => {
    const { Engine } = await import(join(BARE, 'node_modules/tidelock/dist/index.js'));
    const engine = new Engine();
    onTestFinished(() => engine.close());
    const { url } = await engine.listen({ http: { token: 'secret' } });
    // Upstash's client reads environment variables.
    const permissions = ['--no-prompt', '--allow-net=127.0.0.1', '--allow-env', ...flags];
    const output = await runOffline(directory, [RUNTIME_PATHS.deno, 'run', ...permissions, 'deno.mjs', url]);
    expect(output).toEqual({ stdout: `${label}\n`, stderr: '' });
  });

  it.skipIf(!isInstalled('wrangler'))(
    'the requests of a Cloudflare Worker can share their locks',
    async () => {
      const command = [process.execPath, 'workers.mjs', RUNTIME_PATHS.wrangler];
      const { stdout } = await runOffline(directory, [...WITHOUT_NETWORK, ...command]);
      expect(Number.parseInt(stdout, 10)).toBeLessThan(MAX_WORKER_BYTES);
    },
  );
});
