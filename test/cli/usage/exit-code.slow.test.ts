/** The built command says when it doesn't do what was asked: for a server's address, and after Ctrl-C. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
const engine = new Engine({ config: { 'repl-diskless-sync-delay': 0 } });
let cli: CommandLine;
let address: string;

beforeAll(async () => {
  cli = await buildCommandLine();
  address = `127.0.0.1:${(await engine.listen()).port}`;
  engine.call('ACL', 'SETUSER', 'app', 'on', '>secret', '~*', '&*', '+@all');
  writeFileSync(join(directory, 'set.lua'), "return redis.call('SET', 'written', 1)");
  // `portable` fails unless a script runs.
  const call = `require('net').connect(${address.split(':')[1]}, '127.0.0.1').end('EVAL "return 1" 0\\r\\n').resume()`;
  writeFileSync(join(directory, 'call.cjs'), call);
});
afterAll(() => engine.close());

const run = (line: string, env = {}) => cli.run(line.split(' '), '', { REDIS_URL: '', ...env }, directory);

describe.each([
  'eval --url URL set.lua',
  'eval --data URL set.lua',
  'debug --data URL set.lua',
  'profile --data URL set.lua',
  'portable --url URL node call.cjs',
  'lock job --url URL -- node --version',
  'locks --url URL',
  'pause-locks 1ms --url URL',
  'resume-locks --url URL',
])('%s', (line) => {
  const warningsFor = async (url: string, env = {}) => {
    const { code, stderr } = await run(line.replace('URL', url), env);
    return { code, warnings: stderr.match(/^Warning: .*/gm) ?? [] };
  };

  it('refuses to connect without the TLS that the URL asks for', async () => {
    const { code, stderr } = await run(line.replace('URL', `redis://${address}?tls=true`));
    expect([code === 0, stderr]).toEqual([false, expect.stringContaining('asks for TLS')]);
  });

  it('logs in as the user in the URL, with the password in REDISCLI_AUTH', async () => {
    const url = `redis://app:@${address}`;
    expect(await warningsFor(url, { REDISCLI_AUTH: 'secret' })).toEqual({ code: 0, warnings: [] });
  });
});

it('eval writes to no server that comes after the script or from REDIS_URL, and says so', async () => {
  engine.call('DEL', 'written');
  const REDIS_URL = `redis://${address}`;
  expect(await run(`eval set.lua --url ${REDIS_URL}`)).toMatchObject({ code: 1, stdout: '' });
  expect(await run('eval set.lua', { REDIS_URL })).toEqual({
    code: 0,
    stdout: 'OK\n',
    stderr: expect.stringMatching(/^Warning: eval ignores REDIS_URL.*\n$/),
  });
  expect(await run('eval --before PING set.lua', { REDIS_URL })).toMatchObject({ code: 0, stderr: '' });
  expect(engine.call('EXISTS', 'written')).toBe(0);
});

it('eval writes to the database in ?db=, which lock refuses', async () => {
  engine.call('FLUSHALL');
  expect(await run(`eval --url redis://${address}?db=2 set.lua`)).toMatchObject({ code: 0, stderr: '' });
  expect(engine.call('INFO', 'keyspace')).toMatch(/^# Keyspace\s+db2:keys=1,/);
  expect(await run('lock job -- node --version', { REDIS_URL: `redis://${address}?db=2` })).toEqual({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining('two holders'),
  });
});

it('applies --no-auth-warning to --data', async () => {
  const line = `eval --no-auth-warning --data redis://app:secret@${address} set.lua`;
  expect(await run(line)).toMatchObject({ code: 0, stderr: '' });
});

it.each([
  'lab run --library tidelock --seconds 3600',
  'lab explore --library tidelock --late 10',
  'lab compare --libraries tidelock,tidelock --seconds 3600',
])('%s shows its results after Ctrl-C, and exits with 130', async (line) => {
  // Emit the signal in the process as soon as it listens, which needs no waiting and also works on Windows.
  const preload = join(directory, 'interrupt.cjs');
  writeFileSync(
    preload,
    "process.on('newListener', (name) => name === 'SIGINT' && setImmediate(() => process.emit(name)));",
  );
  expect(
    await cli.run(line.split(' '), '', { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` }),
  ).toEqual({
    code: 130,
    stdout: expect.stringContaining('tidelock'),
    stderr: expect.stringContaining('Interrupted: the results only cover'),
  });
});
