/** Tests the package with the oldest and the newest versions of its optional peer dependencies. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, inject, it } from 'vitest';
import { sampleCases } from '../support/effort.ts';
import { readProjectFile } from '../support/project-files.ts';
import { run } from './run.ts';

const DIRECTORY = inject('directory');
const TARBALL = inject('tarball');
const { peerDependencies, scripts } = JSON.parse(
  readFileSync(join(DIRECTORY, 'bare/node_modules/tidelock/package.json'), 'utf8'),
) as Readonly<Record<'peerDependencies' | 'scripts', Readonly<Record<string, string>>>>;

/** Returns a directory in which npm has installed the package with the given others. */
async function installWith(
  name: string,
  packages: readonly string[],
  ...flags: readonly string[]
): Promise<string> {
  const directory = join(DIRECTORY, name);
  mkdirSync(directory);
  writeFileSync(join(directory, 'package.json'), '{ "private": true }');
  const always = ['--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts'];
  await run(directory, 'npm', 'install', ...always, ...flags, TARBALL, ...packages);
  return directory;
}

it('npm installs the package with the latest version of every peer dependency', async () => {
  const newest = Object.keys(peerDependencies).map((name) => `${name}@latest`);
  await expect(installWith('newest', newest, '--dry-run')).resolves.toContain('newest');
});

it('the type declarations compile with ioredis 5, although they are built with ioredis 6', async () => {
  const directory = await installWith('ioredis-5', ['ioredis@5', 'typescript@5.9', '@types/node@26']);
  writeFileSync(
    join(directory, 'user.mts'),
    `import { Redis } from 'ioredis';
    import { Engine } from 'tidelock';
    import { Redis as Redirected } from 'tidelock/ioredis';
    import { explore } from 'tidelock/race';
    import { Redlock } from 'tidelock/redlock';
    export const locks = new Redlock([new Redis(new Engine().ioredis()), new Redirected()]);
    export const result = explore({ clients: [(redis) => redis.incr('n')] });`,
  );
  const options = ['--strict', '--noEmit', '--module', 'node16', '--target', 'es2022', 'user.mts'];
  expect(await run(directory, process.execPath, 'node_modules/typescript/bin/tsc', ...options)).toBe('');
});

/** Each group installs its own packages, which takes long. */
const groups: [title: string, body: () => void][] = [];

const LAB = 'node_modules/tidelock/dist/cli.js lab run -l tidelock -n 2 --rounds 2 --ttl 200'.split(' ');

groups.push([
  'with fast-check 4, the oldest supported version',
  () => {
    let directory: string;
    beforeAll(async () => {
      directory = await installWith('fast-check-4', ['fast-check@4']);
    });

    it('tidelock/lab runs', async () => {
      expect(await run(directory, process.execPath, ...LAB)).toMatch(/ exclusion +kept\n/);
    });

    it('the example of a property test runs', async () => {
      writeFileSync(join(directory, 'property.mts'), readProjectFile('examples/23-fault-property.ts'));
      expect(await run(directory, process.execPath, 'property.mts')).toMatch(
        /without a fence: \d+ deposits.*no update is lost/s,
      );
    });

    it("the samples in the lab's reference run", async () => {
      const page = readProjectFile('docs/reference/lab.md');
      const samples = [...page.matchAll(/^```ts\n(.*?)^```/gms)]
        .map(([, code = '']) => code)
        .filter((code) => /\(fc[,)]/.test(code));
      expect(samples).toHaveLength(3);
      const head = `import { checkHistory, planArbitrary, planner, run, search, tidelockAdapter, writeTimeline } from 'tidelock/lab';
        const adapter = tidelockAdapter();
        fc.configureGlobal({ numRuns: 2, seed: 1 });`;
      const body = samples.join('').replace(/(seconds|seeds): \d+/g, 'seeds: 2');
      writeFileSync(join(directory, 'samples.mjs'), `${head}\n${body}console.log('done');`);
      expect(await run(directory, process.execPath, 'samples.mjs')).toBe('done\n');
    });

    it('fuzzScript finds and shrinks a value that only the random search tries', async () => {
      const program = `import { defineScript, fuzzScript } from 'tidelock/scripts';
        const script = defineScript({ name: 'echo.lua', source: 'return ARGV[1]', keys: 1 });
        const invariant = ({ reply }) => !(reply >= 37 && reply < 90);
        await fuzzScript(script, { args: ['key', 1], invariant }).catch(({ message }) => console.log(message));`;
      writeFileSync(join(directory, 'fuzz.mjs'), program);
      expect(await run(directory, process.execPath, 'fuzz.mjs')).toMatch(
        /the invariant doesn't hold.*\b37\b/s,
      );
    });
  },
]);

groups.push([
  'with peer dependencies that are too old for some features',
  () => {
    let directory: string;
    beforeAll(async () => {
      directory = await installWith(
        'too-old',
        ['redis@3', 'ioredis@4', 'fast-check@3'],
        '--strict-peer-deps',
      );
    });
    const runModule = (source: string, ...flags: readonly string[]) =>
      run(directory, process.execPath, ...flags, '--input-type=module', '-e', source);

    it('tidelock/register redirects node-redis 3 and ioredis 4 to the embedded server', async () => {
      const program = `
      import Redis from 'ioredis';
      import redis from 'redis';
      const writer = new Redis({ host: 'cache' });
      await writer.set('greeting', 'hello');
      writer.disconnect();
      const client = redis.createClient({ host: 'cache' });
      client.get('greeting', (error, reply) => { console.log(error, reply); client.quit(); });`;
      expect(await runModule(program, '--import', 'tidelock/register')).toBe('null hello\n');
    });

    it.each([
      ["(await import('tidelock/redis')).createClient()", 'requires node-redis 4 or later'],
      ["await import('tidelock/ioredis')", 'requires ioredis 5 or later, but 4.'],
      [
        "await (await import('tidelock/race')).explore({ client: 'redis', clients: [() => {}, () => {}] })",
        'requires redis 4 or later, but 3.',
      ],
    ])(
      'with an outdated client library installed, %s throws an error that names the required version',
      async (program, message) => {
        await expect(runModule(program)).rejects.toThrow(message);
      },
    );

    it('tidelock/lab throws an error that names the required fast-check version', async () => {
      await expect(run(directory, process.execPath, ...LAB)).rejects.toThrow(
        'requires fast-check 4 or later, but 3.',
      );
    });
  },
]);

it('the package has no install scripts', () => {
  const lifecycle = ['preinstall', 'install', 'postinstall', 'prepare'];
  expect(Object.keys(scripts).filter((name) => lifecycle.includes(name))).toEqual([]);
});

groups.push([
  'with the oldest supported version of every peer dependency',
  () => {
    let directory: string;
    beforeAll(async () => {
      directory = await installWith('oldest', ['ioredis@5.0.0', 'redis@4.0.0', 'fast-check@4.0.0']);
    });

    it('tidelock/lab runs a lock simulation', async () => {
      expect(await run(directory, process.execPath, ...LAB)).toMatch(/ exclusion +kept\n/);
    });

    it('explore() finds a race condition with both ioredis and node-redis', async () => {
      const program = `
    import { explore } from 'tidelock/race';
    const count = async (redis) => redis.set('total', Number(await redis.get('total')) + 1);
    for (const client of ['ioredis', 'redis'])
      await explore({ client, clients: [count, count] }).catch(({ schedule }) => console.log(client, schedule));`;
      const output = await run(directory, process.execPath, '--input-type=module', '-e', program);
      expect(output).toBe('ioredis abba\nredis abba\n');
    });
  },
]);

groups.push([
  'with the oldest versions that the manual lists for tidelock/register',
  () => {
    let directory: string;
    beforeAll(async () => {
      directory = await installWith('oldest-hooked', [
        'ioredis@4.0.0',
        'redis@2.6.0',
        'vitest@0.20.3',
        'vite@2.9.18',
      ]);
    });

    it('the Vitest plugin redirects ioredis and node-redis clients to the embedded server', async () => {
      const config = "import { tidelock } from 'tidelock/vitest'; export default { plugins: [tidelock()] };";
      writeFileSync(join(directory, 'vitest.config.mjs'), config);
      writeFileSync(
        join(directory, 'store.test.js'),
        `import Redis from 'ioredis';
      import redis from 'redis';
      import { expect, it } from 'vitest';
      it('stores a value', async () => {
        const [writer, reader] = [new Redis(1, 'localhost'), redis.createClient(1, 'localhost')];
        await writer.set('order', 'paid');
        expect(await new Promise((resolve) => reader.get('order', (_, reply) => resolve(reply)))).toBe('paid');
        writer.disconnect();
        reader.end(true);
      });`,
      );
      expect(await run(directory, process.execPath, 'node_modules/vitest/vitest.mjs', 'run')).toMatch(
        /Tests +1 passed/,
      );
    });

    it('explore() finds a race condition between callers that share one ioredis or node-redis client', async () => {
      const program = `
      import Redis from 'ioredis';
      import redis from 'redis';
      import { promisify } from 'node:util';
      import { explore } from 'tidelock/race';
      for (const open of [() => new Redis(1, 'localhost'), () => redis.createClient(1, 'localhost')]) {
        const client = open().on('error', () => {});
        const [get, set] = ['get', 'set'].map((name) => promisify((...args) => void client[name](...args)));
        const count = async () => set('total', Number(await get('total')) + 1);
        await explore({ clients: [count, count] }).catch(({ schedule, message }) => console.log(schedule ?? message));
      }
      process.exit();`;
      expect(await run(directory, process.execPath, '--input-type=module', '-e', program)).toBe(
        'abba\nabba\n',
      );
    });
  },
]);

for (const [title, body] of sampleCases(groups, 1)) describe(title, body);
