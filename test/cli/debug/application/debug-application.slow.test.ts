/** `tidelock debug npm test`: a small project whose tests call scripts, in two test runners and over a server. */
import { spawn } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import { encodeMessage } from '../../../../src/cli/debug/dap/message-stream.ts';
import {
  buildCommandLine,
  type CommandLine,
  captureOutput,
  type RunningProcess,
} from '../../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
let tidelock: CommandLine;

/** The timeout of the project's tests and clients. It is long enough to start an engine on a busy machine. */
const TIMEOUT_MS = 6000;
const waitBeyondTimeout = () => new Promise((resolve) => setTimeout(resolve, TIMEOUT_MS + 500));

const LIMIT = `/** At most so many calls. */
export const LIMIT = \`
local count = redis.call('INCR', KEYS[1])
if count > tonumber(ARGV[1]) then
  return redis.error_reply('LIMIT reached')
end
return tonumber(ARGV[1]) - count
\`;
`;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), text);
}

beforeAll(async () => {
  tidelock = await buildCommandLine();
  const built = dirname(tidelock.path);
  symlinkSync(
    fileURLToPath(new URL('../../../../node_modules', import.meta.url)),
    join(directory, 'node_modules'),
  );
  write('src/limit.ts', LIMIT);
  write(
    'lua/take.lua',
    "-- Takes any member.\nlocal member = redis.call('SPOP', KEYS[1])\nreturn { member, ARGV[1] }\n",
  );
  write(
    'limit.test.ts',
    `import Redis from '${built}/ioredis.js';
import { expect, test } from 'vitest';
import { LIMIT } from './src/limit.ts';
test('counts down', async () => {
  const redis = new Redis();
  expect(await redis.eval(LIMIT, 1, 'ann', 2)).toBe(1);
  expect(await redis.eval(LIMIT, 1, 'ann', 2)).toBe(0);
  expect(await redis.get('ann')).toBe('2');
}, ${TIMEOUT_MS});
`,
  );
  write(
    'take.mjs',
    `import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import assert from 'node:assert/strict';
import Redis from 'ioredis';
import { Engine } from '${built}/index.js';
test('takes', async () => {
  const engine = new Engine();
  const server = await engine.listen({ port: 0 });
  const redis = new Redis(server.port, { db: 3 });
  redis.defineCommand('take', { numberOfKeys: 1, lua: readFileSync('lua/take.lua', 'utf8') });
  await redis.sadd('set', 'a', 'b', 'c', 'd', 'e');
  const [member, bytes] = await redis.takeBuffer('set', Buffer.from([0x93, 0xff, 0]));
  assert.deepEqual([...bytes], [0x93, 0xff, 0]);
  assert.equal(await redis.sismember('set', member), 0);
  assert.equal(await redis.scard('set'), 4);
  redis.disconnect();
  await server.close();
  await engine.close();
});
`,
  );
});

const VITEST = ['node_modules/.bin/vitest', 'run', '--reporter', 'tap', '--config', 'none.mjs'];

function debug(args: readonly string[], typed: readonly string[]): RunningProcess {
  write('none.mjs', 'export default {};');
  return tidelock.start(['debug', ...args], typed.join('\n'), {}, directory);
}

it('stops when a test calls a script, and shows its source file and its caller', async () => {
  const typed = ['next', 'back', 'next', 'redis GET ann', 'continue', 'continue', 'continue', 'continue'];
  const { code, stdout } = await debug(VITEST, typed).waitForExit();
  expect(stdout).toContain('Your program called this script. Keys: "ann"; arguments: "2"\n');
  expect(stdout.match(/Called from .*/g)).toEqual(
    [6, 7].map((line) => `Called from limit.test.ts:${line} in the test "counts down".`),
  );
  expect(stdout).toContain('src/limit.ts:4, step 2\n');
  expect(stdout).toContain('-> 4   if count > tonumber(ARGV[1]) then\n');
  expect(stdout.match(/The script returned: \(integer\) \d/g)).toEqual([
    'The script returned: (integer) 1',
    'The script returned: (integer) 0',
  ]);
  expect(stdout).toMatch(/^ok 1 - limit.test.ts/m);
  expect(code).toBe(0);
});

it('a variable changed in the debugger affects the reply that the application receives', async () => {
  const { code, stdout } = await debug(VITEST, [
    'next',
    'eval count = 5',
    'continue',
    'detach',
  ]).waitForExit();
  expect(stdout).toContain('The script returned: (error) LIMIT reached');
  expect(stdout).toMatch(/^not ok 1 - limit.test.ts/m);
  expect(code).toBe(1);
});

it("stops the debugged program's clock while a script is paused, so that its test doesn't time out", async () => {
  write('none.mjs', 'export default {};');
  const running = captureOutput(
    spawn(process.execPath, [tidelock.path, 'debug', ...VITEST], { cwd: directory }),
    null,
  );
  await running.waitForOutput(/step 1\n/);
  await waitBeyondTimeout();
  running.process.stdin?.end('detach\n');
  const { code, stdout, stderr } = await running.waitForExit();
  expect(stdout, stderr).toMatch(/^ok 1 - limit.test.ts/m);
  expect(code, stderr).toBe(0);
});

it("lets the debugged command start further processes, which run normally, after the debugger's detach command", async () => {
  const twice = `${process.execPath} take.mjs && ${process.execPath} take.mjs`;
  const { code, stdout, stderr } = await debug(['sh', '-c', twice], ['detach']).waitForExit();
  expect(stdout.match(/^[#ℹ] pass 1$/gm), stderr).toHaveLength(2);
  expect(code, stderr).toBe(0);
});

it('also freezes the clock of a client in another process', async () => {
  write(
    'server.mjs',
    `import { Engine } from '${dirname(tidelock.path)}/index.js';
console.log((await new Engine().listen({ port: 0 })).port);
`,
  );
  write(
    'client.mjs',
    `import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import Redis from 'ioredis';
const server = spawn(process.execPath, ['server.mjs'], { stdio: ['ignore', 'pipe', 'inherit'] });
process.on('exit', () => server.kill());
const redis = new Redis(Number(await once(server.stdout, 'data')), { commandTimeout: ${TIMEOUT_MS} });
await redis.sadd('set', 'a');
console.log('taken:', await redis.eval(readFileSync('lua/take.lua', 'utf8'), 1, 'set', 'x'));
server.kill();
redis.disconnect();
`,
  );
  const running = captureOutput(
    spawn(process.execPath, [tidelock.path, 'debug', process.execPath, 'client.mjs'], { cwd: directory }),
    null,
  );
  await running.waitForOutput(/step 1\n/);
  await waitBeyondTimeout();
  running.process.stdin?.end('detach\n');
  expect((await running.waitForExit()).stdout).toContain("taken: [ 'a', 'x' ]");
});

it('preserves binary arguments and the selected database, and applies the same writes', async () => {
  const { code, stdout } = await debug([process.execPath, '--test', 'take.mjs'], ['c', 'c']).waitForExit();
  expect(stdout).toContain('Keys: "set"; arguments: "\\x93\\xff\\x00"\n');
  expect(stdout).toContain('lua/take.lua:2, step 1\n');
  expect([code, /^[#ℹ] pass 1$/m.test(stdout)]).toEqual([0, true]);
});

it("once a breakpoint is set, stops only at breakpoints, even one in a script that hasn't been called yet", async () => {
  const both = ['sh', '-c', `${VITEST.join(' ')} && ${process.execPath} --test take.mjs`];
  const typed = ['break lua/take.lua:3', 'continue', 'continue', 'print member', 'continue', 'continue'];
  const { code, stdout } = await debug(both, typed).waitForExit();
  expect(stdout.match(/Your program called/g)?.length).toBe(2);
  expect(stdout).toContain('#lua/take.lua:3, pending until your program calls that script\n');
  expect(stdout).toMatch(/Stopped: breakpoint\nlua\/take.lua:3, step 2\n/);
  expect(code).toBe(0);
});

it('accepts breakpoints in another script of the same file, and rejects impossible ones', async () => {
  write(
    'two.mjs',
    `import { Engine } from '${dirname(tidelock.path)}/index.js';
const COUNT = "local n = redis.call('INCR', 'n')";
const engine = new Engine();
engine.eval("return redis.call('PING')");
engine.eval(\`local step = 1
\${COUNT}
return n + step\`);
`,
  );
  const first = ['break 7 if n >', 'break 7 if m > 1', 'break 3', 'c', 'c'];
  const second = ['break -7', 'break 6', 'c', 'c', 'c'];
  const { stdout, stderr } = await debug([process.execPath, 'two.mjs'], [...first, ...second]).waitForExit();
  expect(stdout).toContain('invalid condition: n > is not a valid expression');
  expect(stdout).toContain(
    'Stopped: breakpoint two.mjs:7: invalid condition: no variable named m is in scope\n',
  );
  expect(stdout).toContain('Stopped: breakpoint\ntwo.mjs:2, step 2\n');
  expect(stderr).toBe('No script that ran has code at two.mjs:3, so the debugger never stopped there.\n');
});

it('stops only in the scripts that --script names, and warns if none was called', async () => {
  const chosen = await debug(['--script', 'limit', ...VITEST], ['detach']).waitForExit();
  expect(chosen.stdout).toContain('src/limit.ts:3, step 1\n');
  const none = await debug(['--script', 'limti', ...VITEST], []).waitForExit();
  expect(none).toMatchObject({
    code: 0,
    stderr: 'No script matching limti ran. These scripts ran: src/limit.ts\n',
  });
});

it('stops in a BullMQ script that --script names', async () => {
  write(
    'queue.mjs',
    `import { Queue } from 'bullmq';
import { Engine } from '${dirname(tidelock.path)}/index.js';
const engine = new Engine();
const { port } = await engine.listen({ port: 0 });
const queue = new Queue('mail', { connection: { host: '127.0.0.1', port } });
await queue.getJobCounts();
await queue.add('welcome', {});
await queue.close();
await engine.close();
`,
  );
  const args = ['--script', 'addStandardJob', process.execPath, 'queue.mjs'];
  const { code, stdout, stderr } = await debug(args, ['continue', 'continue']).waitForExit();
  expect([code, stderr]).toEqual([0, '']);
  expect(stdout.match(/Your program called this script/g)).toHaveLength(1);
  expect(stdout).toContain('The script returned: "1"');
});

it('steps through a script behind a fence, and skips a call that the fence rejects', async () => {
  write(
    'fenced.mjs',
    `import { readFileSync } from 'node:fs';
import { Engine } from '${dirname(tidelock.path)}/index.js';
import { redisFence } from '${dirname(tidelock.path)}/redlock.js';
const engine = new Engine();
const fence = redisFence(engine);
const take = (token) => fence.eval({ resources: ['a'], token }, readFileSync('lua/take.lua'), ['set'], ['x']);
engine.call('SADD', 'set', 'ann');
await fence.enter({ resources: ['a'], token: 7 });
console.log(await take(6).catch(({ name }) => name), await take(7), engine.call('SCARD', 'set'));
`,
  );
  const typed = ['next', 'back', 'next', 'next', 'continue'];
  const { stdout } = await debug([process.execPath, 'fenced.mjs'], typed).waitForExit();
  const steps = ['lua/take.lua:2, step 1', 'lua/take.lua:3, step 2'];
  expect(stdout.match(/\S+, step \d+/g)).toEqual([...steps, ...steps]);
  expect(stdout).not.toContain('tidelock fence');
  expect(stdout).toContain('The script returned: 1) "ann"\n2) "x"\n');
  expect(stdout).toContain("StaleToken [ 'ann', 'x' ] 0\n");
});

it('stops the program on quit', async () => {
  const { code, stdout } = await debug(VITEST, ['quit']).waitForExit();
  expect(stdout).not.toMatch(/ok 1/);
  expect(code).toBe(143);
});

it('debugs a program that an editor launches', async () => {
  const running = captureOutput(
    spawn(process.execPath, [tidelock.path, 'debug', '--dap'], { cwd: tmpdir() }),
    null,
  );
  let seq = 0;
  const ask = (command: string, given: object = {}): unknown =>
    running.process.stdin?.write(encodeMessage({ seq: ++seq, type: 'request', command, arguments: given }));
  ask('launch', { program: process.execPath, args: ['--test', 'take.mjs'], cwd: directory });
  const source = { path: join(directory, 'lua/take.lua') };
  ask('setBreakpoints', { source, breakpoints: [{ line: 3 }] });
  ask('configurationDone');
  await running.waitForOutput(/"stopped","body":\{"reason":"breakpoint"/);
  ask('stackTrace');
  ask('continue');
  await running.waitForOutput(/the script has finished/);
  ask('continue');
  await running.waitForOutput(/"terminated"/);
  ask('disconnect');
  const { code, stdout } = await running.waitForExit();
  expect(stdout).toContain('"verified":false,"message":"pending until your program calls that script"');
  expect(stdout).toMatch(/"line":3,"column":1,"source":\{"name":"take.lua"/);
  expect(stdout).toContain('"exited","body":{"exitCode":0}');
  expect(code).toBe(0);
});
