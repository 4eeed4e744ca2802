/** The package beside the oldest and the newest versions of its optional packages. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, inject, it } from 'vitest';
import { run } from './run.ts';

const FOLDER = inject('folder');
const TARBALL = join(FOLDER, readdirSync(FOLDER).find((name) => name.endsWith('.tgz')) ?? '');
const { peerDependencies } = JSON.parse(
  readFileSync(join(FOLDER, 'bare/node_modules/tidelock/package.json'), 'utf8'),
) as { readonly peerDependencies: Readonly<Record<string, string>> };

/** A folder where npm has installed the package beside others. */
async function beside(
  name: string,
  packages: readonly string[],
  ...flags: readonly string[]
): Promise<string> {
  const folder = join(FOLDER, name);
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), '{ "private": true }');
  const always = ['--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts'];
  await run(folder, 'npm', 'install', ...always, ...flags, TARBALL, ...packages);
  return folder;
}

it('npm installs it beside the newest version of each', async () => {
  const newest = Object.keys(peerDependencies).map((name) => `${name}@latest`);
  await expect(beside('newest', newest, '--dry-run')).resolves.toContain('newest');
});

const LAB = 'node_modules/tidelock/dist/cli.js lab run -l tidelock -n 2 --rounds 2 --ttl 200'.split(' ');

describe('with fast-check 5, which is for Node 22', () => {
  let folder: string;
  beforeAll(async () => {
    folder = await beside('fast-check-5', ['fast-check@5', 'core-js@3']);
  });

  it('the lab draws its plans, where core-js gives older versions of Node their iterators', async () => {
    const iterators = ['--import', 'core-js/actual/iterator/index.js'];
    expect(await run(folder, process.execPath, ...iterators, ...LAB)).toMatch(/ exclusion +kept\n/);
  });

  it('the lab says which fast-check an old version of Node takes', async () => {
    const old = ['--import', 'data:text/javascript,delete globalThis.Iterator'];
    await expect(run(folder, process.execPath, ...old, ...LAB)).rejects.toThrow(
      /Iterator is not defined in this version of Node, which fast-check@4 supports/,
    );
  });
});

it('node-redis 3 is refused where it would reach a real server', async () => {
  const folder = await beside('node-redis-3', ['redis@3'], '--legacy-peer-deps');
  const tries = `
    const told = async (create) => { try { create(); } catch (error) { console.log(error.message); } };
    const redis = (await import('redis')).default;
    for (const create of [() => redis.createClient(), () => new redis.RedisClient()]) await told(create);
    await told((await import('tidelock/redis')).createClient);`;
  const flags = ['--import', 'tidelock/register', '--input-type=module', '-e', tries];
  const refusal = 'the redis package is older than 4: an embedded server needs node-redis 4 or later\n';
  expect(await run(folder, process.execPath, ...flags)).toBe(refusal.repeat(3));
});

describe('with the oldest version of each', () => {
  let folder: string;
  beforeAll(async () => {
    folder = await beside('oldest', ['ioredis@5.0.0', 'redis@4.0.0', 'fast-check@4.0.0']);
  });

  it('the lab draws its plans', async () => {
    expect(await run(folder, process.execPath, ...LAB)).toMatch(/ exclusion +kept\n/);
  });

  it('races are found', async () => {
    const program = `
    import { explore } from 'tidelock/race';
    const count = async (redis) => redis.set('total', Number(await redis.get('total')) + 1);
    for (const client of ['ioredis', 'redis'])
      await explore({ client, clients: [count, count] }).catch(({ order }) => console.log(client, order));`;
    const output = await run(folder, process.execPath, '--input-type=module', '-e', program);
    expect(output).toBe('ioredis abba\nredis abba\n');
  });
});
