/** The tools that watch a test run treat each function of a library as a script of its own. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are programs in strings
import { createRequire } from 'node:module';
import { beforeEach, expect, it } from 'vitest';
import { buildCommandLine } from '../support/cli/command-line.ts';
import { enterProject } from '../support/temporary-project.ts';

const tidelock = await buildCommandLine();
const IOREDIS = JSON.stringify(createRequire(import.meta.url).resolve('ioredis'));
const LIBRARY = [
  '#!lua name=${name}',
  'local function add(name, callback) redis.register_function(name, callback) end',
  "add('${name}_stock', function(keys) return redis.call('GET', keys[1]) end)",
  "add('${name}_clear', function(keys) return redis.call('DEL', keys[1]) end)",
  "add('${name}_refund', function(keys) return redis.call('INCR', keys[1]) end)",
].join('\n');
const TYPED =
  "#!lua name=cart§\nredis.register_function('size§', function(keys) return redis.call('LLEN', keys[1]) end)\nredis.register_function('drop§', function(keys) return redis.call('LPOP', keys[1]) end)";
const SUFFIX = '__0123456789ab';

beforeEach(() => {
  enterProject({
    'shop.cjs': `exports.load = (redis, name) => redis.function('LOAD', \`${LIBRARY}\`);`,
    'cart.lua': TYPED.replaceAll('§', ''),
    'shop.test.cjs': `const redis = new (require(${IOREDIS}))(process.env.REDIS_URL);
      for (const name of ['north', 'south']) {
        require('./shop.cjs').load(redis, name);
        redis.fcall(name + '_stock', 1, 'apples');
      }
      redis.fcall('SOUTH_CLEAR', 1, 'apples');
      redis.function('LOAD', ${JSON.stringify(TYPED.replaceAll('§', SUFFIX))});
      redis.fcall('size${SUFFIX}', 1, 'cart');
      redis.quit();`,
  });
});

const watch = (...args: readonly string[]) =>
  tidelock.run([...args, '--', process.execPath, 'shop.test.cjs']);

it("portable names the functions that didn't run, and doesn't vouch for the application's own FUNCTION LOAD", async () => {
  const { code, stdout } = await watch('portable', '--target', 'cluster,elasticache');
  expect(stdout).toMatch(/^shop\.cjs +unknown +ok$/m);
  expect(stdout).toMatch(/^cart\.lua +ok +ok$/m);
  expect(stdout).toContain('cluster: unknown, check that you send FUNCTION LOAD to every master');
  expect(/did not run: (.*)/.exec(stdout)?.[1]?.split(', ').sort()).toEqual([
    'cart.lua drop',
    expect.stringMatching(/^shop\.cjs \w+_refund$/),
  ]);
  expect(code).toBe(0);
});

it("portable warns CI that the application's own FUNCTION LOAD wasn't checked", async () => {
  const github = await watch('portable', '--target', 'cluster', '--format', 'github');
  expect(github.stdout.match(/.*every master/g)).toEqual([
    expect.stringMatching(/^::warning file=shop\.cjs,.*not checked/),
  ]);
  const sarif = await watch('portable', '--target', 'cluster', '--format', 'sarif');
  expect(JSON.parse(sarif.stdout).runs[0].results).toContainEqual(
    expect.objectContaining({ ruleId: 'library-load', level: 'warning' }),
  );
});

it("fuzz names the functions that didn't run", async () => {
  const { stdout } = await watch('fuzz');
  expect(/No test ran (.*)\./.exec(stdout)?.[1]?.split(', ').sort()).toEqual([
    'cart.lua drop',
    expect.stringMatching(/^shop\.cjs \w+_refund$/),
  ]);
});

it('profile adds up the calls of one function, whatever its library was called', async () => {
  const { stdout } = await watch('profile');
  expect(stdout.match(/^.*shop\.cjs\S* \w+_stock.*$/gm), stdout).toEqual([expect.stringMatching(/ 2 /)]);
});
