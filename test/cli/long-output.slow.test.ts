/** Reports keep the part that matters with UUID keys, ten keys, and scripts that share fragments. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { buildCommandLine } from '../support/cli/command-line.ts';
import { ROOT } from '../support/project-files.ts';
import { enterProject } from '../support/temporary-project.ts';

const cli = await buildCommandLine();
const UUID = '3f2a91c4-7b1e-4c55-9d0a-5e8f6b7c1d2e';
const KEYS = Array.from({ length: 10 }, (_, i) => `tenant:{${UUID}}:queue:${UUID}:job:${UUID}:part${i}`);
const APP = `const TOUCH = \`local function touch(key) redis.call('PEXPIRE', key, \${6 * 60 * 1000}) end\n\`;
const END = "touch(KEYS[1]) return redis.call('LLEN', KEYS[1])";
const PUSH = TOUCH + "redis.call('RPUSH', KEYS[10], ARGV[1] + 1)\\n" + END;
const COPY = TOUCH + "redis.call('RPUSH', KEYS[1], unpack(redis.call('LRANGE', KEYS[10], 0, -1)))\\n" + END;
const read = (index) => \`return redis.call('LINDEX', KEYS[1], \${index})\`;
const redis = new (require('ioredis'))(process.env.REDIS_URL);
Promise.all([PUSH, COPY, ...[0, 1].map(read)].map((script) => redis.eval(script, 10, ...${JSON.stringify(KEYS)}, 41))).finally(() => redis.quit());`;

beforeEach(() => enterProject({ 'app.cjs': APP }));

async function run(args: readonly string[], input = ''): Promise<string> {
  const environment = { NODE_PATH: join(ROOT, 'node_modules'), TIDELOCK_LOCAL_PORT: '0' };
  return (await cli.run([...args, process.execPath, 'app.cjs'], input, environment, process.cwd())).stdout;
}

it("the debugger shows a call's arguments, and the reply of every command", async () => {
  const output = await run(['debug', '--script', 'PUSH'], 'next\nnext\ncalls\ndetach\n');
  expect(output).toContain('arguments: "41"');
  expect(output).toMatch(/^RPUSH tenant.*\.\.\..*part9 42 => 1$/m);
  expect(output).toContain(`RPUSH ${KEYS[9]} 42 => 1`);
});

it('profile gives each script its own name, and shows the error that larger data causes', async () => {
  const output = await run(['profile', '--seconds', '200']);
  const names = [...output.matchAll(/^(app\S+(?: #\w+)?) {2,}1 /gm)].map(([, name]) => name);
  expect(new Set(names).size).toBe(4);
  expect(output).toMatch(/^app.cjs:COPY: fails with .*part9.* app.cjs:5: too many results to unpack$/m);
});

it('portable recognises every script, and reports each at a line of its own', async () => {
  writeFileSync('app.cjs', APP.replace(KEYS[9]!, 'offender'));
  const output = await run(['portable']);
  expect(output).toContain('app.cjs:COPY');
  expect(output.match(/^app.cjs:\d(?= .*offender)/gm)).toEqual(['app.cjs:4', 'app.cjs:5', 'app.cjs:6']);
  expect(output).not.toContain('did not run');
});
