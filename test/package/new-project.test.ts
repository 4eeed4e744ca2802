/** A project as people start one on Node 26: the options of `tsc --init`, type stripping, and Node's own test runner. It has no tsx. */
import { exec, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../support/project-files.ts';
import { findPublicTypeFaults } from '../support/public-types.ts';
import { run, runTool, tool, writeProject } from './run.ts';

const TSC = join(ROOT, 'node_modules/typescript7/bin/tsc');
const FLAGS = ['--import', 'tidelock/register', '--import', 'tidelock/lua-loader', '--env-file', '.env'];
const ENVIRONMENT = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', VITEST: undefined };

const PROJECT = writeProject('new on Node 26', {
  'package.json': '{ "type": "module" }',
  '.env': 'STOCK_KEY=stock\n',
  'src/take.lua': "return redis.call('DECR', KEYS[1])\n",
  'src/refund.lua': "return redis.call('INCR', KEYS[1])\n",
  'src/shop.ts': `
    import type { Redis } from 'ioredis';
    import type { Redlock } from 'tidelock/redlock';
    import { take } from './take.lua';
    export { refund } from './refund.lua';

    export async function buy(locks: Redlock, redis: Redis, signal?: AbortSignal) {
      await using lock = await locks.acquire('shop', { ttlMs: Temporal.Duration.from({ seconds: 5 }), renew: true, signal });
      return { left: await take(redis, process.env.STOCK_KEY ?? ''), verdicts: lock.verdicts };
    }`,
  'src/helpers.ts': `
    import type { ClientContext } from 'tidelock/lab';
    import { servers } from 'tidelock/register';

    export const createFixture = () => ({ servers, stop: servers.stop, cluster: servers.cluster });
    export const startTimer = ({ world }: ClientContext) => ({ world, timer: world.setTimer(() => {}, 1) });`,
  'src/shop.test.ts': `
    import assert from 'node:assert/strict';
    import { test } from 'node:test';
    import { Redis } from 'ioredis';
    import { LockUnavailable, Redlock } from 'tidelock/redlock';
    import { buy } from './shop.ts';

    test('buys one, unless the shop is busy', async (t) => {
      const redis = new Redis();
      t.after(() => redis.disconnect());
      await using locks = new Redlock([redis]);
      await redis.set('stock', 2);
      console.log('left:', (await buy(locks, redis)).left);
      await using _other = await locks.acquire('shop');
      const error = await buy(locks, redis, AbortSignal.timeout(50)).catch((thrown: Error) => thrown);
      assert.deepEqual([Object(error).name, LockUnavailable.from(error)?.isContention], ['TimeoutError', true]);
    });`,
  'src/race.ts': `
    import { test } from 'node:test';
    import type { Redis } from 'ioredis';
    import { explore } from 'tidelock/race';
    import { take } from './take.lua';

    interface Product { name: string; price: number }
    const product: Product = { name: 'shoe', price: 5 };
    const key = process.env.STOCK_KEY;
    if (key === undefined) throw new Error('STOCK_KEY is not set');
    const buy = async (redis: Redis) => Number(await redis.get(key)) > 0 && (await take(redis, key));

    test('sells the last one once', async () => {
      await explore({ data: { stock: 1, product }, clients: [buy, buy], schedules: undefined });
    });`,
  'text.mjs': "import source from './src/take.lua' with { type: 'text' }; console.log(source);",
});

const node = (...args: readonly string[]) => runInShell(`"${process.execPath}" ${args.join(' ')}`);

/** Resolves to the output, whatever the exit code. */
function runInShell(command: string): Promise<string> {
  return new Promise((resolve) =>
    exec(command, { cwd: PROJECT, env: ENVIRONMENT }, (_, stdout, stderr) => resolve(stdout + stderr)),
  );
}

beforeAll(() => expect(existsSync(tool('tsx'))).toBe(false));

it('compiles with declarations, and with the checks of its libraries', async () => {
  await runTool(PROJECT, TSC, '--init');
  expect(readFileSync(join(PROJECT, 'tsconfig.json'), 'utf8')).toContain(
    '"exactOptionalPropertyTypes": true',
  );
  await runTool(PROJECT, tool('tidelock/dist/cli.js'), 'bundle', 'src', '--declarations');
  const forStripping =
    '--erasableSyntaxOnly --allowImportingTsExtensions --allowArbitraryExtensions --types node';
  const flags = `${forStripping} --skipLibCheck false --declaration --emitDeclarationOnly --rootDir src --outDir node_modules/.types`;
  expect(await runTool(PROJECT, TSC, ...flags.split(' '))).toBe('');
});

it('can name the type of every public value, and pass undefined for every optional option', () => {
  const { exports } = JSON.parse(readFileSync(tool('tidelock/package.json'), 'utf8'));
  const entries = Object.values<{ import?: { types: string } }>(exports).flatMap((each) =>
    each.import === undefined ? [] : join(tool('tidelock'), each.import.types),
  );
  const { unnamed, exact, checkedCount } = findPublicTypeFaults(entries, tool('tidelock/'));
  expect([unnamed.map(({ name }) => name), exact.map((each) => each.getText())]).toEqual([[], []]);
  expect(checkedCount).toBeGreaterThan(100);
});

it("passes its tests, and Node's coverage calls no script covered", async () => {
  const printed = await node(...FLAGS, '--test', '--test-reporter=spec', '--experimental-test-coverage');
  expect(printed).toMatch(/left: 1\n.*pass 1\n.*fail 0\n.*shop\.ts +\| 100\.00/s);
  expect(printed).not.toContain('.lua');
});

it('reruns its tests when a script is saved', async () => {
  const child = spawn(process.execPath, [...FLAGS, '--test', '--watch'], { cwd: PROJECT, env: ENVIRONMENT });
  const exited = once(child, 'exit');
  const script = join(PROJECT, 'src/take.lua');
  const original = readFileSync(script, 'utf8');
  onTestFinished(async () => {
    if (child.kill()) await exited;
    writeFileSync(script, original);
  });
  let output = '';
  child.stdout.on('data', (data) => (output += data));
  await expect.poll(() => output, { timeout: 60_000 }).toMatch(/left: 1\n.*duration_ms/s);
  writeFileSync(script, "return redis.call('DECRBY', KEYS[1], 2)\n");
  await expect.poll(() => output, { timeout: 60_000 }).toContain('left: 0');
});

it.skipIf(process.platform === 'win32')(
  'reproduces a race with the command that the report prints',
  async () => {
    const printed = await node(...FLAGS, '--test', '--test-reporter=spec', 'src/race.ts');
    const [, command = printed] = /To reproduce: (.*)/.exec(printed) ?? [];
    expect(command).toMatch(
      /^TIDELOCK_ORDER=\w+ node --import=tidelock\/register --import=tidelock\/lua-loader --env-file=\.env --test src\/race\.ts$/,
    );
    expect(await runInShell(command)).toMatch(/RaceFound.*1 schedule tried/s);
  },
);

it('imports a script as text, with the loader and with esbuild', async () => {
  const options =
    "{ entryPoints: ['text.mjs'], bundle: true, outfile: 'text.cjs', plugins: [require('tidelock/bundler').luaForEsbuild()] }";
  await run(PROJECT, process.execPath, '-e', `require('esbuild').build(${options})`);
  expect(await node('text.cjs')).toMatch(/^return redis.call/);
  expect(await node(...FLAGS, '--experimental-import-text', 'text.mjs')).toMatch(/^return redis.call/);
});
