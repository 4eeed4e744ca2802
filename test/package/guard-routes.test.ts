/**
 * Every entrance to the guard × every route to a server × every kind of server that the tests didn't start. Each entrance
 * runs in its own network namespace. The same routes must still reach a redis-server that the test starts.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { canCreateNamespace, IN_NEW_NAMESPACE } from '../support/cli/network-namespace.ts';
import { findOnPath } from '../support/installed.ts';
import { ROOT } from '../support/project-files.ts';
import { BUN_VERSIONS, isInstalled, RUNTIME_PATHS } from '../support/runtimes.ts';
import { createTemporaryDirectory } from '../support/temporary-directory.ts';
import { run, tool, writeProject } from './run.ts';

const PROGRAMS = join(ROOT, 'test/package/guard');
const ROUTES = [
  'socket',
  'child',
  'thread',
  'script-with-NODE_OPTIONS',
  'redis-cli',
  'redis-cli-by-path',
  'glide',
  'upstash',
  'upstash-over-http',
];
/** Each of the developer's servers answers Upstash's requests 1,000 ports higher. */
const PORTS = { older: 6380, late: 6381, lateDefault: 6379, own: 6382 };
const TRY = "require('./routes.cjs').tryRoutes()";
const TEST = `test('routes', () => ${TRY}, 200_000);`;
const CLIENTS = "[(redis) => redis.incr('n'), (redis) => redis.incr('n')]";
const CLI = ['node', tool('tidelock/dist/cli.js')];
const VITEST = ['node', tool('vitest/vitest.mjs'), 'run', '--globals'];
const JEST = ['node', tool('jest/bin/jest.js')];

const withPlugin = (test: object) =>
  `import { tidelock } from 'tidelock/vitest'; export default { plugins: [tidelock()], test: ${JSON.stringify(test)} };`;

interface Entrance {
  readonly command: readonly string[];
  readonly files?: Readonly<Record<string, string>>;
  /** The routes that lead to an embedded server instead of the test's redis-server. */
  readonly redirects?: readonly string[];
}

const ENTRANCES: Readonly<Record<string, Entrance>> = {
  'tidelock exec': { command: [...CLI, 'exec', 'node', '-e', TRY] },
  'tidelock exec --redirect': { command: [...CLI, 'exec', '--redirect', 'node', '-e', TRY] },
  'tidelock/register': { command: ['node', '--import', 'tidelock/register', '-e', TRY] },
  'the Vitest plugin': { command: VITEST, files: { 'vitest.config.mjs': withPlugin({}), 'a.test.js': TEST } },
  "the Vitest plugin's globalSetup": {
    command: VITEST,
    files: {
      'vitest.config.mjs': withPlugin({ globalSetup: 'global.cjs' }),
      'global.cjs': `module.exports = async () => void (await ${TRY});`,
      'a.test.js': "test('nothing', () => {});",
    },
  },
  withTidelock: {
    command: JEST,
    files: {
      'jest.config.cjs': "module.exports = require('tidelock/jest').withTidelock({ transform: {} });",
      'a.test.js': TEST,
    },
  },
  'a module mock': {
    command: VITEST,
    files: { 'vitest.config.mjs': 'export default {};', 'a.test.js': `require('tidelock/ioredis'); ${TEST}` },
  },
  explore: {
    command: [
      'node',
      '-e',
      `let tried; require('tidelock/race').explore({ schedule: 'ab', setup: () => (tried ??= ${TRY}), clients: ${CLIENTS} })`,
    ],
    redirects: ['socket'],
  },
  'the top level of a race file': {
    command: [...CLI, 'race', 'a.race.mjs'],
    files: {
      'a.race.mjs': `import { createRequire } from 'node:module';
        await createRequire(import.meta.url)('./routes.cjs').tryRoutes();
        export const steps = [], clients = ${CLIENTS};`,
    },
  },
};

async function runBesideServers(title: string, { command, files }: Entrance, keys = ROUTES) {
  const setting = {
    keys,
    ports: PORTS,
    controlPort: 9000,
    socketPath: join(createTemporaryDirectory(), 'redis.sock'),
    paths: {
      glide: RUNTIME_PATHS.glide,
      upstash: join(ROOT, 'node_modules/@upstash/redis'),
      redisCli: findOnPath('redis-cli'),
    },
  };
  const programs = readdirSync(PROGRAMS).map((name) => [name, readFileSync(join(PROGRAMS, name), 'utf8')]);
  const root = writeProject(`guard routes ${title}`, {
    ...Object.fromEntries(programs),
    ...files,
    'setting.json': JSON.stringify(setting),
  });
  const output = await run(root, ...IN_NEW_NAMESPACE, process.execPath, 'developer.cjs', ...command);
  const result: { code: number; lost: string[]; keptByOwn?: string[] } = JSON.parse(
    /^RESULT (.*)/m.exec(output)?.[1] ?? '',
  );
  expect(result.code, output).toBe(0);
  return result;
}

const canRun = canCreateNamespace() && isInstalled('glide') && findOnPath('redis-cli') !== undefined;

describe.skipIf(!canRun).concurrent("the developer's keys", () => {
  it('are deleted by every route without tidelock', async () => {
    const { lost } = await runBesideServers('none', { command: ['node', '-e', TRY] });
    const overTcp = ROUTES.flatMap((route) =>
      ['older', 'late', 'lateDefault'].map((name) => `${route} to ${name}`),
    );
    const overSocket = ROUTES.slice(0, 5).map((route) => `${route} to socket`);
    expect(lost.toSorted()).toEqual([...overTcp, ...overSocket].toSorted());
  });

  it.each(Object.entries(ENTRANCES))('survive every route under %s', async (title, entrance) => {
    const { lost, keptByOwn } = await runBesideServers(title, entrance);
    expect(lost).toEqual([]);
    // redis-server doesn't speak Upstash's protocol.
    expect(keptByOwn?.toSorted()).toEqual(
      [...(entrance.redirects ?? []), 'upstash', 'upstash-over-http'].toSorted(),
    );
  });

  it('survive a GLIDE client that has connected before explore', async () => {
    const source = `const { GlideClient } = require(${JSON.stringify(RUNTIME_PATHS.glide)});
      GlideClient.createClient({ addresses: [{ host: 'localhost', port: ${PORTS.older} }], requestTimeout: 60_000 }).then(async (client) => {
        const setup = () => require('assert').rejects(async () => client.del(['glide']), /tidelock blocked/);
        await require('tidelock/race').explore({ setup, clients: ${CLIENTS} });
        await client.del(['socket']);
        client.close();
      })`;
    const { lost } = await runBesideServers('early GLIDE', { command: ['node', '-e', source] });
    expect(lost).toEqual(['socket to older']);
  });

  it('survive the ioredis client that a race file connects on import, which is redirected', async () => {
    const source = `import { Redis } from 'ioredis';
      const redis = new Redis(${PORTS.older});
      await redis.flushall();
      export const clients = [() => redis.set('n', 1), () => redis.set('n', 1)];`;
    const entrance = { command: [...CLI, 'race', 'a.race.mjs'], files: { 'a.race.mjs': source } };
    expect((await runBesideServers('race import', entrance)).lost).toEqual([]);
  });

  it.each([
    [
      'as a child',
      `spawn('redis-server', ['--save', '', '--bind', '127.0.0.1'], { stdio: 'ignore' }).unref();`,
    ],
    [
      'in the background of a shell',
      `execSync('redis-server --save "" --bind 127.0.0.1 >/dev/null 2>&1 &');`,
    ],
  ])(
    'are not at stake in a redis-server that the tests start on the default port %s',
    async (title, start) => {
      const source = `const { execSync, spawn } = require('child_process'); ${start}
      execSync('until redis-cli ping; do sleep 0.1; done; redis-cli shutdown nosave')`;
      await runBesideServers(title, { command: [...CLI, 'exec', 'node', '-e', source] });
    },
  );

  for (const bun of BUN_VERSIONS)
    it.skipIf(!isInstalled(bun))(`survive the built-in client of ${bun}`, async () => {
      const source = `import { RedisClient, redis } from 'bun';
        import { expect, test } from 'bun:test';
        import { Engine } from 'tidelock';
        test('clients', async () => {
          await fetch('http://127.0.0.1:9000/start');
          for (const client of [redis, new RedisClient('redis://localhost:${PORTS.older}')])
            expect(await client.del('bun').catch(String)).toContain('tidelock blocked');
          await new Engine().listen({ port: ${PORTS.own} });
          expect(await new RedisClient('redis://localhost:${PORTS.own}').del('bun')).toBe(0);
        }, 200_000);`;
      const command = [RUNTIME_PATHS[bun], 'test', '--preload', 'tidelock/register'];
      expect(
        (await runBesideServers(bun, { command, files: { 'a.test.js': source } }, ['bun'])).lost,
      ).toEqual([]);
    });
});
