/** No supported client reaches a real server through any entry point. Each entry point runs in its own process. */
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { runProgram } from '../../support/program.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
/** A bundled copy of ioredis, which can't be recognised by its path or by stack frames. */
const BUNDLED = join(directory, 'client.cjs');
buildSync({ entryPoints: ['ioredis'], bundle: true, platform: 'node', outfile: BUNDLED, logLevel: 'silent' });

const IOREDIS = ['ioredis4', 'ioredis-5.0', 'ioredis5', 'ioredis-6.0', 'ioredis', 'iovalkey-0.2', 'iovalkey'];
const NODE_REDIS = ['redis3', 'redis-4.0', 'redis-4.7', 'redis-5.0', 'redis5', 'redis-6.0', 'redis'];
const SUPPORTED = [...IOREDIS, ...NODE_REDIS];

/** Defines `connect(name)`, which resolves to a function that sends a command with a connected client. */
const CONNECT = `
  import { createRequire } from 'node:module';
  import { promisify } from 'node:util';
  const require = createRequire(process.cwd() + '/program.js');
  async function connect(name, library = require(name)) {
    if (!name.startsWith('redis')) {
      const client = new library(port, '127.0.0.1');
      await client.ping();
      return (...words) => client.call(...words);
    }
    const client = library.createClient({ url: 'redis://127.0.0.1:' + port });
    if (name === 'redis3') {
      await promisify(client.ping).call(client);
      return (command, ...args) => promisify(client.send_command).call(client, command, args);
    }
    await client.connect();
    return (...words) => client.sendCommand(words);
  }
  async function flushAndCount(send) {
    await send('FLUSHALL');
    return String(await send('INCR', 'visits'));
  }
  async function findRace(open) {
    const { explore } = await import('tidelock/race');
    let send;
    const visit = async () => void (await send('SET', 'visits', String(Number(await send('GET', 'visits')) + 1)));
    const setup = async () => (send ??= await open())('FLUSHALL');
    return explore({ setup, clients: [visit, visit] }).then(() => 'passed', (error) => error.name);
  }`;

it.each<[entry: string, clients: readonly string[], program: string, expected: string]>([
  [
    'tidelock/register',
    SUPPORTED,
    "await import('tidelock/register'); return flushAndCount(await connect(name));",
    '1',
  ],
  [
    'tidelock/ioredis',
    ['ioredis'],
    "return flushAndCount(await connect(name, (await import('tidelock/ioredis')).Redis));",
    '1',
  ],
  [
    'tidelock/redis',
    ['redis'],
    "return flushAndCount(await connect(name, await import('tidelock/redis')));",
    '1',
  ],
  [
    'explore, connecting in `setup`',
    [...SUPPORTED, BUNDLED],
    'return findRace(() => connect(name));',
    'RaceFound',
  ],
  [
    'explore, connected earlier',
    [...SUPPORTED, BUNDLED],
    'const send = await connect(name); return findRace(() => send);',
    'RaceFound',
  ],
  [
    'explore under tidelock/register',
    SUPPORTED,
    "await import('tidelock/register'); const send = await connect(name); return findRace(() => send);",
    'RaceFound',
  ],
])('prevents clients from reaching the real server when using %s', async (_, clients, program, expected) => {
  const real = new Engine();
  onTestFinished(() => real.close());
  real.call('SET', 'customer', 'Ada');
  const { port } = await real.listen();
  const output = await runProgram(`
    const port = ${port};
    ${CONNECT}
    const check = async (name) => { ${program} };
    for (const name of ${JSON.stringify(clients)}) console.log(name, await check(name));
    process.exit();`);
  expect(output.trim().split('\n')).toEqual(clients.map((name) => `${name} ${expected}`));
  expect(real.call('KEYS', '*')).toEqual(['customer']);
  expect(real.call('INFO', 'commandstats')).not.toMatch(/cmdstat_(get|incr|flushall):/);
});

it("explore keeps a bundled client's CLIENT KILL from the real server", async () => {
  const real = new Engine();
  onTestFinished(() => real.close());
  const { port } = await real.listen();
  const output = await runProgram(`
    const port = ${port};
    ${CONNECT}
    console.log(await findRace(async () => {
      const send = await connect(${JSON.stringify(BUNDLED)});
      await send('CLIENT', 'KILL', 'TYPE', 'pubsub');
      return send;
    }));
    process.exit();`);
  expect(output.trim()).toBe('RaceFound');
  expect(real.call('INFO', 'commandstats')).not.toContain('cmdstat_client|kill');
});

it('an application loaded by explore({ load }) never connects to the real server, and the process can exit', async () => {
  const real = new Engine();
  onTestFinished(() => real.close());
  const { port } = await real.listen();
  const output = await runProgram(`
    import { explore } from 'tidelock/race';
    process.env.REDIS_URL = 'redis://127.0.0.1:${port}';
    const clients = [(app) => app.reserve('alice'), (app) => app.reserve('bob')];
    const options = { load: 'test/test-tools/race/load/app/seats.ts', clients, finally: () => true };
    console.log((await explore(options)).isComplete);`);
  expect(output).toBe('true\n');
  expect(real.call('INFO', 'stats')).toContain('total_connections_received:0');
});
