/** The code around a service's lock either works in the lab, or leaves the lock untested. It is never the lock's bug. */
import { existsSync, mkdirSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type BasicLock, type ClientAdapter, explore, planOf, run } from '../../../src/lab.ts';
import { runSuite } from '../../support/lab/suite-outcome.ts';
import { ROOT } from '../../support/project-files.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const TEST_COUNT = 16;

interface Service {
  /** The first line of the file. */
  readonly head?: string;
  /** The statement that `acquire` starts with, on line 4. */
  readonly statement?: string;
  /** A function of the test itself, which the statement can call as `outside`. */
  readonly outside?: () => unknown;
}

/** Writes a correct lock into a CommonJS TypeScript project. */
function installService({ head = '', statement = '', outside }: Service) {
  const directory = createTemporaryDirectory();
  symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'), 'junction');
  writeFileSync(join(directory, 'package.json'), '{}');
  writeFileSync(join(directory, 'tsconfig.json'), '{ "compilerOptions": { "module": "commonjs" } }');
  writeFileSync(join(directory, 'addon.node'), '');
  writeFileSync(
    join(directory, 'lock.ts'),
    `${head}
export const createLock = (redis: any, outside: any) => ({
  async acquire({ resource, ttlMs }: any) {
    ${statement};
    const lock = [resource, crypto.randomUUID()];
    return (await redis.set(...lock, 'PX', ttlMs, 'NX')) && lock;
  },
  release: (lock: string[]) =>
    redis.eval("if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end", 1, ...lock),
});`,
  );
  const adapter: ClientAdapter<BasicLock> = {
    name: 'my-lock',
    fenced: false,
    client: 'ioredis',
    readLock: (resource, holder) => ({ resource, holder }),
    startOn: ({ require, clients }) =>
      (require('./lock.ts') as { createLock(...args: unknown[]): BasicLock }).createLock(clients[0], outside),
  };
  return { adapter, directory };
}

/** Replaces a project's packages with esbuild and the given ones, each an alias of one of ours. */
function installOnly(directory: string, aliases: Readonly<Record<string, string>>): void {
  const packages = join(directory, 'node_modules');
  unlinkSync(packages);
  mkdirSync(packages);
  for (const [name, alias] of Object.entries({ esbuild: 'esbuild', ...aliases }))
    symlinkSync(join(ROOT, 'node_modules', alias), join(packages, name), 'junction');
}

async function check(service: Service) {
  const { adapter, directory } = installService(service);
  return { directory, ...(await runSuite(adapter, { directory, seeds: 1, lateCalls: false })) };
}

describe('a correct lock passes, and prints nothing, if it uses', () => {
  const pino = (options: string) => `import pino from 'pino'; const log = pino(${options});`;
  const winston = (transport: string) =>
    `import winston from 'winston'; const log = winston.createLogger({ transports: [new winston.transports.${transport}] });`;

  it.each([
    ['the console', 'const log = console;'],
    ['node:console', "import log from 'node:console';"],
    ['process.stderr', 'const log = { error: (text: string) => process.stderr.write(text) };'],
    ['pino', pino('')],
    ['pino through require', "const log = require('pino')();"],
    ['pino with a transport', pino("{ transport: { target: 'pino-pretty' } }")],
    ['pino with a file', pino("pino.destination({ dest: __dirname + '/logs/a', mkdir: true, sync: false })")],
    ['pino through import *, without esModuleInterop', "import * as pino from 'pino'; const log = pino();"],
    ['winston', winston('Console()')],
    ['winston with a file', winston("File({ filename: __dirname + '/logs/a', maxsize: 1e7 })")],
    [
      'winston with rotating files',
      `import 'winston-daily-rotate-file'; ${winston("DailyRotateFile({ dirname: __dirname + '/logs', filename: 'a', maxFiles: 2 })")}`,
    ],
    ["Nest's logger", "import { Logger } from '@nestjs/common'; const log = new Logger('Lock');"],
  ])('%s', async (_, head) => {
    using stdout = vi.spyOn(process.stdout, 'write');
    using stderr = vi.spyOn(process.stderr, 'write');
    using error = vi.spyOn(console, 'error');
    const { errors, directory } = await check({ head, statement: "log.error('locking')" });
    expect(errors).toEqual({});
    expect([stdout, stderr, error].flatMap(({ mock }) => mock.calls).join()).not.toContain('locking');
    expect(existsSync(join(directory, 'logs'))).toBe(false);
  });

  it.each([
    [
      '__dirname and __filename',
      "require('node:assert').equal(__filename, require('node:path').join(__dirname, 'lock.ts'));",
    ],
    [
      'a __dirname of its own',
      "const __dirname = import.meta.dirname; require('node:assert').ok(__dirname);",
    ],
    ['require.resolve', "require.resolve('ioredis');"],
    ['an optional native module', "try { require('./addon.node'); } catch {}"],
  ])('%s', async (_, head) => expect((await check({ head })).errors).toEqual({}));
});

it('counts a single seed and run in the singular', async () => {
  const { adapter, directory } = installService({});
  const { summary } = await runSuite(adapter, { directory, seeds: 1, lateCalls: false, longOutages: false });
  expect(summary).toMatch(/^my-lock passed 1 seed \(1 run\) in /);
});

it('a correct lock passes in a project with node-redis 4', async () => {
  const { adapter, directory } = installService({});
  installOnly(directory, { redis: 'redis-4.7' });
  const startOn: typeof adapter.startOn = (context) => {
    const [client] = context.clients as { sendCommand(args: string[]): unknown }[];
    const send =
      (name: string) =>
      (...args: unknown[]) =>
        client!.sendCommand([name, ...args.map(String)]);
    return adapter.startOn({ ...context, clients: [{ set: send('SET'), eval: send('EVAL') }] });
  };
  const { errors } = await runSuite(
    { ...adapter, client: 'redis', startOn },
    { directory, seeds: 1, lateCalls: false },
  );
  expect(errors).toEqual({});
});

it('a correct lock passes on ioredis 5, whose client is still reconnecting after a long outage', async () => {
  const { adapter, directory } = installService({});
  installOnly(directory, { ioredis: 'ioredis5' });
  const options = {
    directory,
    level: 'socket',
    seeds: 1,
    lateCalls: false,
    space: { instances: [1] },
  } as const;
  expect((await runSuite(adapter, options)).errors).toEqual({});
});

it("prints what the adapter logs after the run, because a test runner's console starts real timers", async () => {
  using log = vi.spyOn(console, 'log').mockImplementation(() => void setTimeout(() => {}));
  const { errors } = await check({ statement: 'outside()', outside: () => console.log('lock %d', 1) });
  expect(errors).toEqual({});
  expect(log).toHaveBeenCalledWith('lock 1');
});

describe('the network', () => {
  let connectionCount = 0;
  let url = '';
  const server = createServer((_, response) => response.end('{}')).on('connection', () => connectionCount++);
  beforeAll(async () => {
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  afterAll(() => void server.close());

  it.each([
    ['fetch', 'await fetch(url)'],
    ['fetch', 'await globalThis.fetch(url).catch(() => {})'],
    ['fetch', "await Function('return fetch')()(url)"],
    ['fetch', 'await outside()'],
    [
      'fetch',
      "await new (require('@upstash/redis').Redis)({ url, token: 't', enableAutoPipelining: false }).get('k')",
    ],
    ['http.get', "require('node:http').get(url)"],
  ])("isn't reached with %s in: %s", async (feature, statement) => {
    const realFetch = fetch;
    const { errors } = await check({ head: `const url = '${url}';`, statement, outside: () => fetch(url) });
    expect(Object.keys(errors)).toHaveLength(TEST_COUNT);
    expect(errors.clean?.message).toContain(`my-lock was not tested: the lab does not simulate ${feature}.`);
    expect(errors.clean?.message).toMatch(/lock\.ts:4:\d+\n(.*\n)*.*Replace the module/);
    expect([connectionCount, fetch]).toEqual([0, realFetch]);
  });

  it.each([
    [
      'a wrapper that retries',
      'fetch',
      (real: typeof fetch) => real(url).catch(() => setTimeout(real, 0, url)),
    ],
    ['a polyfill', 'HTTP requests', () => new Promise((resolve) => get(url, resolve))],
    ['a raw socket', 'real sockets', () => void connect(Number(new URL(url).port), '127.0.0.1').end('GET /')],
  ])("isn't reached if fetch is replaced with %s", async (_, feature, send) => {
    const real = fetch;
    vi.stubGlobal('fetch', () => send(real));
    onTestFinished(() => void vi.unstubAllGlobals());
    const { errors } = await check({ statement: 'await fetch()' });
    expect(errors.clean?.message).toContain(`was not tested: the lab does not simulate ${feature}.`);
    expect(connectionCount).toBe(0);
  });

  it("isn't needed by a test's own stub of fetch", async () => {
    using stub = vi.spyOn(globalThis, 'fetch').mockImplementation(async () => Response.json({}));
    const statement = `await (await fetch('${url}')).json(); await outside()`;
    expect((await check({ statement, outside: () => fetch(url) })).errors).toEqual({});
    expect(stub).toHaveBeenCalledWith(url);
  });

  it.each(['WebSocket', 'EventSource'])("isn't needed by a test's own stub of %s", async (name) => {
    const stub = vi.fn();
    vi.stubGlobal(name, stub);
    onTestFinished(() => void vi.unstubAllGlobals());
    expect((await check({ statement: `new ${name}('${url}')` })).errors).toEqual({});
    expect(stub).toHaveBeenCalledWith(url);
  });

  it("isn't reached with WebSocket", async () => {
    const { errors } = await check({ statement: `new WebSocket('${url.replace('http', 'ws')}')` });
    expect(errors.clean?.message).toContain('was not tested: the lab does not simulate WebSocket.');
    expect(connectionCount).toBe(0);
  });

  it("isn't reached with XMLHttpRequest", async () => {
    const name = 'XMLHttpRequest';
    const real = vi.fn();
    vi.stubGlobal(name, real);
    onTestFinished(() => void vi.unstubAllGlobals());
    const outside = () => Reflect.construct(Reflect.get(globalThis, name), [url]);
    for (const statement of [`new ${name}('${url}')`, 'outside()'])
      expect((await check({ statement, outside })).errors.clean?.message).toContain(`simulate ${name}.`);
    expect(real).not.toHaveBeenCalled();
  });

  it('is refused in a single run and in a systematic search too', async () => {
    const { adapter, directory } = installService({ statement: `await fetch('${url}').catch(() => {})` });
    const plan = planOf({ instances: 1 });
    await expect(run({ seed: 1, plan, adapter, packages: { directory } })).rejects.toThrow('was not tested');
    await expect(explore({ adapter, directory })).rejects.toThrow('was not tested');
  });

  it('is available again after a run, but not to a run that could reuse the connection', async () => {
    const paths: unknown[] = [];
    server.on('request', (request) => paths.push(request.url));
    await (await fetch(`${url}/before`)).text();
    await check({ statement: `await fetch('${url}/during')` });
    await (await fetch(`${url}/after`)).text();
    expect(paths).toEqual(['/before', '/after']);
  });
});

describe('a lock that catches the error for something that is not simulated', () => {
  const attempt = "try { require('node:child_process').execSync('git rev-parse HEAD'); } catch";

  it('passes with a warning if it works anyway', async () => {
    const { errors, warnings } = await check({ head: `${attempt} {}` });
    expect(errors).toEqual({});
    expect(warnings.join()).toMatch(/only its fallback was tested.*execSync.*lock\.ts:1/s);
  });

  it.each([
    ['goes ahead without a lock', '[resource, resource]'],
    ['never gets a lock', 'null'],
  ])('is not tested if it then %s', async (_, result) => {
    const { errors } = await check({ statement: `${attempt} { return ${result}; }` });
    expect(errors.exclusion?.message).toMatch(/^my-lock was not tested.*execSync/);
  });

  it('is told of a violation that may have another cause', async () => {
    const { errors } = await check({ head: `${attempt} {}`, statement: 'await redis.del(resource)' });
    expect(errors.exclusion?.message).toMatch(/may or may not be a bug in your lock: .*no longer in Redis/);
  });
});

it.each([
  ['fs.writeFileSync', { statement: "require('fs').writeFileSync(__dirname + '/a', '')" }, /lock\.ts:4/],
  ['fs.open', { statement: "require('fs').openSync(__dirname + '/a', 'wx')" }, /lock\.ts:4/],
  ['process.exit', { head: 'process.exit(1);' }, /lock\.ts:1.*env/s],
  ['TLS', { statement: "require('tls').connect(1)" }, /lock\.ts:4.*redis:\/\//s],
  ['a native module', { head: "import './addon.node';" }, /lock\.ts requires \.\/addon\.node/],
  ['node:domain', { statement: "setTimeout(() => require('domain'))" }, /lock\.ts requires domain/],
  ['the thread pool', { statement: "require('zlib').gzip('', () => {})" }, /real ZLIB.*lock\.ts:4/s],
])('a lock that needs %s is not tested, and all tests name the file', async (_, service, pattern) => {
  const messages = Object.values((await check(service)).errors).map(({ message }) => message);
  expect(messages).toEqual(Array(TEST_COUNT).fill(expect.stringMatching(/^my-lock was not tested/)));
  expect(messages[0]).toMatch(pattern);
});
