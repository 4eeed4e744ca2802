/** The time that esbuild takes doesn't count towards the limit that stops a library's infinite loops. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { type BasicLock, type ClientAdapter, checkHistory, planOf, run } from '../../../../src/lab.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const LIMIT_MS = 3_000;
const LOCK = `import { UNLOCK } from './unlock.mjs';
export const createLock = (redis) => ({
  async acquire({ resource, ttlMs }) {
    const lock = [resource, crypto.randomUUID()];
    return (await redis.set(...lock, 'PX', ttlMs, 'NX')) && lock;
  },
  release: (lock) => redis.eval(UNLOCK, 1, ...lock),
});`;
const UNLOCK = `export const UNLOCK = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";`;

afterEach(() => vi.restoreAllMocks());

/** Writes a project whose esbuild logs each file, and takes longer than the limit for one whose name contains `slow`. */
function createProject(files: Readonly<Record<string, string>>): string {
  const directory = createTemporaryDirectory();
  const real = createRequire(import.meta.url).resolve('esbuild');
  const esbuild = join(directory, 'node_modules/esbuild');
  mkdirSync(esbuild, { recursive: true });
  writeFileSync(join(esbuild, 'package.json'), '{ "name": "esbuild", "version": "0.27.0" }');
  writeFileSync(
    join(esbuild, 'index.js'),
    `exports.transformSync = (source, options) => {
      const name = require('node:path').basename(options.sourcefile);
      require('node:fs').appendFileSync(${JSON.stringify(join(directory, 'log'))}, name + ' ');
      if (name.includes('slow')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${LIMIT_MS + 200});
      return require(${JSON.stringify(real)}).transformSync(source, options);
    };`,
  );
  for (const [name, text] of Object.entries({ 'lock.mjs': LOCK, 'unlock.mjs': UNLOCK, ...files }))
    writeFileSync(join(directory, name), text);
  vi.spyOn(process, 'cwd').mockReturnValue(directory);
  return directory;
}

function createRequest(directory: string, mocks = {}) {
  const adapter: ClientAdapter<BasicLock> = {
    name: 'my-lock',
    fenced: false,
    client: 'ioredis',
    readLock: (resource, holder) => ({ resource, holder }),
    startOn: ({ require, clients }) =>
      (require('./main.cjs', mocks) as { createLock(redis: unknown): BasicLock }).createLock(clients[0]),
  };
  const plan = planOf({ clients: 2, instances: 1 });
  return { seed: 1, plan, adapter, limitMs: LIMIT_MS, packages: { directory, compiled: new Map() } };
}

it.each([
  ['at its start', "require('./slow.mjs'); module.exports = require('./lock.mjs');"],
  [
    'in the middle of a run, and catches errors',
    `exports.createLock = (redis) => {
      const lock = require('./lock.mjs').createLock(redis);
      return { ...lock, release(held) { try { require('./slow.mjs'); } catch {} return lock.release(held); } };
    };`,
  ],
])('a lock passes if it loads a file that is slow to compile %s', async (_, main) => {
  const directory = createProject({ 'main.cjs': main, 'slow.mjs': '' });
  const request = createRequest(directory);
  const history = await run(request);
  expect(readFileSync(join(directory, 'log'), 'utf8')).toContain('slow.js');
  expect(checkHistory(history).status).toBe('kept');
  expect(await run(request)).toEqual(history);
});

it("compiles each file once, and doesn't compile a mocked one", async () => {
  const directory = createProject({
    'main.cjs': "module.exports = require('./service.mjs');",
    'service.mjs': "import './mocked.mjs'; export * from './lock.mjs';",
    'mocked.mjs': '',
  });
  await run(createRequest(directory, { './mocked.mjs': {} }));
  expect(readFileSync(join(directory, 'log'), 'utf8')).toBe('service.js lock.js unlock.js ');
});

it('only reports a syntax error in a file that the library really loads', async () => {
  const files = {
    'broken.mjs': 'export const =',
    'lazy.mjs': "export const load = () => import('./broken.mjs');",
  };
  const start = (first: string) =>
    run(
      createRequest(
        createProject({
          ...files,
          'main.cjs': `require('${first}'); module.exports = require('./lock.mjs');`,
        }),
      ),
    );
  expect(checkHistory(await start('./lazy.mjs')).status).toBe('kept');
  await expect(start('./broken.mjs')).rejects.toThrow(/^my-lock failed to start: Transform failed/);
});
