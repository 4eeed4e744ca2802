/** A search that can't see all of the callers' I/O is never complete. */
import { AsyncResource } from 'node:async_hooks';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { Redis } from 'ioredis';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const require = createRequire(import.meta.url);
let project = '';
beforeEach(() => void (project = createTemporaryDirectory('tidelock-driver-')));
afterEach(() => {
  vi.restoreAllMocks();
  for (const file of Object.keys(require.cache))
    if (file.includes('tidelock-driver-')) delete require.cache[file];
});

function install(file: string, source: string): string {
  const path = join(project, 'node_modules', file);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, source);
  return path;
}

const callersDoing = (work: () => unknown) => {
  const caller = async (redis: Redis) => void [await redis.incr('visits'), await work()];
  return { clients: [caller, caller], sharesMemory: false };
};

it("explore() reports that it can't see the queries of an unsupported PGlite version", async () => {
  install('@electric-sql/pglite/dist/main.js', '');
  vi.spyOn(process, 'cwd').mockReturnValue(project);
  const count = { count: async () => {} };
  const message = await noVerdictOf({
    steps: { count },
    clients: [() => count.count(), () => count.count()],
  });
  expect(message).toMatch(/doesn't support this version of \S*pglite, and can't see its queries/);
});

it.each([
  ['@electric-sql/pglite', 'dist/index.cjs', 'exports.PGlite = class { run() {} }'],
  ['pg', 'lib/client.js', 'module.exports = class { escapeLiteral() {} query() {} }'],
  ['mongodb', 'lib/operations/execute_operation.js', 'exports.execute = () => {}'],
  ['better-sqlite3', 'lib/index.js', 'module.exports = class { query() {} }'],
  ['sqlite3', 'lib/sqlite3.js', 'exports.Connection = class {}'],
])(
  "explore() reports that it doesn't support a version of the driver %s whose internal methods have changed",
  async (name, file, source) => {
    require(install(`${name}/${file}`, source));
    expect(await noVerdictOf(callersDoing(() => {}))).toContain(`doesn't support this version of ${name},`);
  },
);

it.each(['sql.js/dist/main.js', 'better-sqlite3/dist/main.js', 'libsql/dist/main.js'])(
  "explore() reports that it can't see the queries of %s once the callers load that file",
  async (file) => {
    const path = install(file, '');
    expect(await explore(callersDoing(() => {}))).toMatchObject({ isComplete: true });
    expect(await noVerdictOf(callersDoing(() => require(path)))).toContain(
      `${file.split('/')[0]}, and can't see its`,
    );
  },
);

const SQLITE3 = 'exports.Database = class { prepare() {} run() {} get() {} all() {} each() {} exec() {} }';

it('explore() has no verdict on an unsupported database driver only if the callers use it', async () => {
  const { Database } = require(install('sqlite3/lib/sqlite3.js', SQLITE3));
  expect(await explore(callersDoing(() => {}))).toMatchObject({ isComplete: true });
  expect(await noVerdictOf(callersDoing(() => new Database().run()))).toContain(
    'talked to a database of sqlite3',
  );
});

it("explore() has no verdict on sql.js queries only if they aren't made through an object in the `steps` option", async () => {
  // While sql.js is loaded, every exploration tries a few more schedules, which other tests count.
  onTestFinished(() => void delete require.cache[require.resolve('sql.js')]);
  const db = new (await require('sql.js')()).Database();
  const statement = db.prepare('SELECT 1');
  const store = { count: async () => db.exec('SELECT 1') };
  expect(await explore({ ...callersDoing(() => store.count()), steps: { store } })).toMatchObject({
    isComplete: true,
  });
  for (const query of [() => db.exec('SELECT 1'), () => statement.get([])])
    expect(await noVerdictOf(callersDoing(query))).toContain('talked to a database of sql.js');
  db.close();
});

it('explore() intercepts a database driver that the callers load on first use', async () => {
  const path = install('sqlite3/lib/sqlite3.js', SQLITE3);
  const query = () => new (require(path).Database)().run();
  expect(await noVerdictOf(callersDoing(query))).toContain('talked to a database of sqlite3');
});

it('explore() has no verdict on a Prisma request that bypasses the intercepted database drivers', async () => {
  const request = () => new AsyncResource('prisma-client-request').runInAsyncScope(async () => {});
  expect(await noVerdictOf(callersDoing(request))).toContain("can't see the queries of Prisma's own engine");
});

it('explore() has no verdict on shared state in a file only if the callers both read and write it', async () => {
  const file = join(project, 'db.json');
  expect(await explore(callersDoing(() => writeFile(file, '{}')))).toMatchObject({ isComplete: true });
  expect(await noVerdictOf(callersDoing(() => writeFile(file, readFileSync(file))))).toContain(
    `one caller writes ${file} and another one uses it`,
  );
});
