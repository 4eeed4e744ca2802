/**
 * Uses the package in user tests, under each test runner. The source of those tests is inline, next to the expected
 * results.
 */
import { describe, expect, it } from 'vitest';
import { APP, run, tool, write } from './run.ts';

describe('user tests that import the package', () => {
  const body = (imports: string) => `
    ${imports}
    import * as index from 'tidelock';
    import * as lab from 'tidelock/lab';
    import * as redlock from 'tidelock/redlock';
    import { Redis } from 'ioredis';
    import { proveJob } from './job.mjs';
    it('does the job', () => proveJob({ index, redlock, lab, Redis }), 120_000);
    lab.lockSafetySuite(lab.tidelockAdapter(), { seeds: 3, runner: { describe, it } });
  `;

  it('pass in Vitest', async () => {
    const file = write('vitest.test.mjs', body("import { describe, it } from 'vitest';"));
    const output = await run(APP, process.execPath, tool('vitest/vitest.mjs'), 'run', file);
    expect(output).toContain('the job is done');
  });

  it('pass in node:test', async () => {
    const runner = `
      import * as test from 'node:test';
      const { describe } = test;
      const it = (name, body) => test.it(name, () => body());`;
    const output = await run(APP, process.execPath, '--test', write('node.test.mjs', body(runner)));
    expect(output).toMatch(/# fail 0|ℹ fail 0/);
  });

  it('pass in Jest, which gives each test file its own realm and module registry', async () => {
    const output = await run(APP, process.execPath, tool('jest/bin/jest.js'), '--ci', 'jest.test.js');
    expect(output).toMatch(/Tests: +\d+ passed, \d+ total/);
  });
});

it("the lab prints under Jest what it didn't check for a lock whose key it can't match", async () => {
  const file = write(
    'lab-hash.test.js',
    `const { lockSafetySuite } = require('tidelock/lab');
      const ACQUIRE = "if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end redis.call('HSET', KEYS[1], ARGV[1], 1) return redis.call('PEXPIRE', KEYS[1], ARGV[2])";
      const adapter = {
        fenced: false,
        client: 'ioredis',
        readLock: () => undefined,
        startOn: ({ clients: [redis], world }) => ({
          async acquire({ resource, ttlMs }) {
            const held = [resource.toUpperCase(), world.randomName(8)];
            return (await redis.eval(ACQUIRE, 1, ...held, ttlMs)) && held;
          },
          release: (held) => redis.eval("redis.call('HDEL', KEYS[1], ARGV[1])", 1, ...held),
        }),
      };
      const options = { seeds: 2, seconds: 600, space: { instances: [1] } };
      lockSafetySuite({ ...adapter, name: 'unseen' }, options);
      lockSafetySuite({ ...adapter, name: 'seen', readEntry: (key, { name }) => ({ resource: key.toLowerCase(), holder: name }) }, options);`,
  );
  const output = await run(APP, process.execPath, tool('jest/bin/jest.js'), '--ci', file);
  expect(output).toContain('Checked for seen: exclusion, deadline,');
  expect(output).toContain('Checked for unseen: settles, progress, clean');
  expect(output).toContain("TidelockWarning: The adapter for unseen didn't recognise any key");
});

/** `head` imports `explore`, and `it` and `expect` where the runner does not define them. */
const race = (head: string) => `
${head}
it('finds a race', async () => {
  const add = async (redis) => {
    await redis.set('total', String(Number(await redis.get('total')) + 1));
  };
  for (const client of ['ioredis', 'redis'])
    await explore({ client, clients: [add, add] }).then(
      () => { throw new Error('no race was found'); },
      (error) => { if (!error.message.includes('total is 1, but')) throw error; },
    );
}, 120_000);
`;

/** `mock` is `vi` or `jest`. The real mailer throws when it is loaded. */
const raceWithMock = (head: string, mock: string) => `
${head}
${mock}.mock('./race-mailer.cjs', () => ({ send: async () => {} }));
it('loads the mock', async () => {
  const signUp = (app) => app.signUp();
  const error = await explore({ load: './race-app.cjs', clients: [signUp, signUp] }).catch((reason) => reason);
  if (!/EXISTS user → 0 +race-app.cjs:5/.test(error.message)) throw error;
});
`;

const RACE_APP = `const mailer = require('./race-mailer.cjs');

const redis = new (require('ioredis'))();
exports.signUp = async () => {
  if (await redis.exists('user')) return false;
  await mailer.send();
  return redis.set('user', 1);
};`;

/** On a busy machine, loading the clients alone can exceed the runners' default timeout. */
const LONG_TIMEOUT = '--testTimeout=60000';

describe("explore in a user's test", () => {
  it.each([
    ['vi', 'race-mock.test.mjs', "import { it, vi } from 'vitest'; import { explore } from 'tidelock/race';"],
    ['jest', 'race-mock.test.js', "const { explore } = require('tidelock/race');"],
  ])('applies %s.mock() to the modules that its `load` option imports', async (mock, name, head) => {
    write('race-mailer.cjs', "throw new Error('the real mailer has run');");
    write('race-app.cjs', RACE_APP);
    const runner =
      mock === 'vi'
        ? [tool('vitest/vitest.mjs'), 'run', LONG_TIMEOUT]
        : [tool('jest/bin/jest.js'), '--ci', LONG_TIMEOUT];
    const file = write(name, raceWithMock(head, mock));
    expect(await run(APP, process.execPath, ...runner, file)).toMatch(/1 passed/);
  });

  it.each([
    [
      'vitest',
      'found-race.test.mjs',
      "import { it } from 'vitest'; import { explore } from 'tidelock/race';",
    ],
    [
      'node:test',
      'race.node.mjs',
      "import { it } from 'node:test'; import { explore } from 'tidelock/race';",
    ],
    [
      'node:test',
      'race.node.cjs',
      "const { it } = require('node:test'); const { explore } = require('tidelock/race');",
    ],
    ['Jest', 'found-race.test.js', "const { explore } = require('tidelock/race');"],
  ])('finds a race condition when run under %s (test file %s)', async (runner, name, head) => {
    const file = write(name, race(head));
    const words: Readonly<Record<string, readonly string[]>> = {
      vitest: [tool('vitest/vitest.mjs'), 'run', LONG_TIMEOUT, file],
      'node:test': ['--import', 'tidelock/register', '--test', file],
      Jest: [tool('jest/bin/jest.js'), '--ci', LONG_TIMEOUT, file],
    };
    expect(await run(APP, process.execPath, ...(words[runner] ?? []))).toMatch(/fail 0|1 passed/);
  });
});

/** The service under test creates its own clients. `fake` and `real` are the runner's calls for fake and real timers. */
const service = (head: string, { fake, real }: { fake: string; real: string }) => `
${head}
test('a server stands behind REDIS_URL', async () => {
  const { Redis: Unmocked } = await ${real}('ioredis');
  const redis = new Unmocked(process.env.REDIS_URL);
  await redis.set('greeting', 'hello');
  redis.disconnect();
  expect(engine.call('GET', 'greeting')).toBe('hello');
});

test('what a test wrote is gone after it', () => expect(engine.call('DBSIZE')).toBe(0));

test('clients of both libraries meet at one address', async () => {
  const redis = new Redis('redis://cache:6380');
  const client = await createClient({ url: 'redis://cache:6380' }).connect();
  await redis.set('greeting', 'hello');
  expect(await client.get('greeting')).toBe('hello');
  await client.close();
  redis.disconnect();
});

test('fake timers move keys, and stop no reply', async () => {
  ${fake};
  const redis = new Redis();
  await redis.set('session', 'alice', 'EX', 60);
  runner.advanceTimersByTime(60_001);
  expect(await redis.get('session')).toBeNull();
  redis.disconnect();
  runner.useRealTimers();
});
`;

describe('a one-line setup for a service that creates its own Redis clients', () => {
  it('redirects the clients to the embedded server in Jest with jest.mock', async () => {
    const head = `
const runner = jest;
jest.mock('ioredis', () => require('tidelock/ioredis'));
jest.mock('redis', () => require('tidelock/redis'));
const { Redis } = require('ioredis');
const { createClient } = require('redis');
const { engine } = require('tidelock/jest');`;
    const fake = "jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] })";
    const file = write('service.jest.js', service(head, { fake, real: 'jest.requireActual' }));
    const config = write(
      'jest.service.json',
      JSON.stringify({ testMatch: [`**/${file}`], setupFilesAfterEnv: ['tidelock/jest'] }),
    );
    const output = await run(APP, process.execPath, tool('jest/bin/jest.js'), '--ci', '--config', config);
    expect(output).toMatch(/Tests: +4 passed, 4 total/);
    expect(output).not.toContain('JEST-01'); // Jest's warning that a file's modules were used after it finished
  });

  it('redirects the clients to the embedded server in Vitest with setupFiles', async () => {
    const head = `
import { expect, test, vi } from 'vitest';
import { Redis } from 'ioredis';
import redis from 'redis';
import { engine } from 'tidelock/vitest';
vi.mock('ioredis', () => import('tidelock/ioredis'));
vi.mock('redis', () => import('tidelock/redis'));
const { createClient } = redis;
const runner = vi;`;
    const file = write(
      'service.vitest.mjs',
      service(head, { fake: 'vi.useFakeTimers()', real: 'vi.importActual' }),
    );
    const config = write(
      'vitest.service.mjs',
      `export default { test: { include: ['${file}'], setupFiles: ['tidelock/vitest'] } };`,
    );
    const output = await run(APP, process.execPath, tool('vitest/vitest.mjs'), 'run', '--config', config);
    expect(output).toMatch(/Tests +4 passed/);
  });
});

it("Jest's moduleNameMapper can redirect ioredis and node-redis clients to the embedded server", async () => {
  const file = write(
    'mapper.jest.js',
    `const { Redis } = require('ioredis');
const { createClient } = require('redis');
test('no server is needed', async () => {
  const redis = new Redis('redis://cache:6380');
  const client = await createClient({ url: 'redis://cache:6380' }).connect();
  await redis.set('greeting', 'hello');
  expect(await client.get('greeting')).toBe('hello');
  await Promise.all([client.close(), redis.quit()]);
}, 60_000);`,
  );
  const moduleNameMapper = { '^ioredis$': 'tidelock/ioredis', '^redis$': 'tidelock/redis' };
  const config = write('jest.mapper.json', JSON.stringify({ testMatch: [`**/${file}`], moduleNameMapper }));
  const output = await run(APP, process.execPath, tool('jest/bin/jest.js'), '--ci', '--config', config);
  expect(output).toMatch(/Tests: +1 passed, 1 total/);
});

describe('tidelock/register, which points Redis clients at the embedded server', () => {
  const body = `
const { Redis } = require('ioredis');
const { createClient } = require('redis');
const { servers } = require('tidelock/register');
test('no server is needed', async () => {
  const redis = new Redis('redis://cache:6380');
  const client = await createClient({ url: 'redis://cache:6380' }).connect();
  await redis.set('greeting', 'hello');
  if ((await client.get('greeting')) !== 'hello') throw new Error('other data');
  if (servers.at('redis://cache:6380').call('DBSIZE') !== 1) throw new Error('another server');
  await client.close();
  redis.disconnect();
});
`;

  it.each(['--import', '--require'])('redirects clients in node:test with %s', async (flag) => {
    const file = write('register.node.cjs', `const { test } = require('node:test');${body}`);
    const output = await run(APP, process.execPath, flag, 'tidelock/register', '--test', file);
    expect(output).toMatch(/# pass 1|ℹ pass 1/);
  });

  it("redirects clients in worker threads, which share the main thread's data", async () => {
    const file = write(
      'register.thread.mjs',
      `import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
const redis = new Redis();
if (isMainThread) {
  await redis.set('greeting', 'hello');
  new Worker(new URL(import.meta.url)).once('message', (seen) => { console.log(seen); process.exit(); });
} else {
  const client = await createClient().connect();
  parentPort.postMessage([await redis.get('greeting'), await client.get('greeting')].join());
}`,
    );
    expect(await run(APP, process.execPath, '--import', 'tidelock/register', file)).toBe('hello,hello\n');
  });

  /** A worker thread that posts back the value that it reads. */
  const reader = `const { Redis } = require('ioredis');
const { parentPort } = require('node:worker_threads');
new Redis({ host: 'cache' }).get('greeting').then((seen) => parentPort.postMessage(seen));`;

  it.each(['forks', 'threads'])(
    'redirects clients in worker threads started by a Vitest test, with the %s pool',
    async (pool) => {
      const thread = write('register.thread.cjs', reader);
      const file = write(
        `threads-of-${pool}.mjs`,
        `import { Worker } from 'node:worker_threads';
import { Redis } from 'ioredis';
import { expect, test } from 'vitest';
test('a thread reads', async () => {
  await new Redis({ host: 'cache' }).set('greeting', 'hello');
  const thread = new Worker('./${thread}');
  expect(await new Promise((resolve) => thread.once('message', resolve))).toBe('hello');
});`,
      );
      const options = { test: { include: [file], pool, setupFiles: ['tidelock/register'] } };
      const config = write(`vitest.${pool}.mjs`, `export default ${JSON.stringify(options)};`);
      const output = await run(APP, process.execPath, tool('vitest/vitest.mjs'), 'run', '--config', config);
      expect(output).toMatch(/Tests +1 passed/);
    },
  );

  it('redirects clients in worker threads started by a Jest test', async () => {
    const thread = write('register.thread.cjs', reader);
    const file = write(
      'threads.jest.js',
      `const { Redis } = require('ioredis');
const { once } = require('node:events');
test.each(['worker_threads', 'node:worker_threads'])('a thread of %s reads', async (name) => {
  const redis = new Redis({ host: 'cache' });
  await redis.set('greeting', name);
  const { Worker } = require(name);
  const thread = new Worker('./${thread}');
  expect(await once(thread, 'message')).toEqual([name]);
  redis.disconnect();
  await thread.terminate();
});`,
    );
    const config = write(
      'jest.threads.json',
      JSON.stringify({ testMatch: [`**/${file}`], setupFiles: ['tidelock/register'] }),
    );
    const output = await run(APP, process.execPath, tool('jest/bin/jest.js'), '--ci', '--config', config);
    expect(output).toMatch(/Tests: +2 passed, 2 total/);
  });

  it("doesn't share data between test files that Vitest runs in threads", async () => {
    const text = (name: string) => `import { Redis } from 'ioredis';
import { expect, test } from 'vitest';
test('alone', async () => {
  const redis = new Redis(); await redis.set('${name}', 1);
  expect(await redis.keys('*')).toEqual(['${name}']);
  redis.disconnect();
});`;
    const include = ['one', 'other'].map((name) => write(`thread-${name}.vitest.mjs`, text(name)));
    const options = { test: { include, pool: 'threads', setupFiles: ['tidelock/register'] } };
    const config = write('vitest.threads.mjs', `export default ${JSON.stringify(options)};`);
    const output = await run(APP, process.execPath, tool('vitest/vitest.mjs'), 'run', '--config', config);
    expect(output).toMatch(/Tests +2 passed/);
  });

  it('redirects clients in CommonJS files under Vitest', async () => {
    write('register.service.cjs', `exports.define = (test) => {${body}};`);
    const file = write(
      'register.vitest.mjs',
      "import { test } from 'vitest';\nimport { define } from './register.service.cjs';\ndefine(test);",
    );
    const config = write(
      'vitest.register.mjs',
      `export default { test: { include: ['${file}'], setupFiles: ['tidelock/register'] } };`,
    );
    const output = await run(APP, process.execPath, tool('vitest/vitest.mjs'), 'run', '--config', config);
    expect(output).toMatch(/Tests +1 passed/);
  });

  it.each([true, false])('redirects clients in Jest with injectGlobals: %s', async (injectGlobals) => {
    const file = write('register.jest.js', `const { test } = require('@jest/globals');${body}`);
    const config = write(
      'jest.register.json',
      JSON.stringify({ injectGlobals, testMatch: [`**/${file}`], setupFiles: ['tidelock/register'] }),
    );
    const output = await run(APP, process.execPath, tool('jest/bin/jest.js'), '--ci', '--config', config);
    expect(output).toMatch(/Tests: +1 passed, 1 total/);
  });
});
