import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../src/embedded/engine/engine.ts';
import { buildCommandLine, type CommandLine } from '../support/cli/command-line.ts';
import { freePort } from '../support/redis/guarded-server.ts';
import { type Oracle, oracleAvailable, requireOracle } from '../support/redis/oracle.ts';
import { createTemporaryDirectory } from '../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
const file = (name: string, script: string): string => {
  const path = join(directory, name);
  writeFileSync(path, script);
  return path;
};
const echo = file('echo.lua', 'return {KEYS, ARGV}');
const counter = file('counter.lua', "return redis.call('INCRBY', KEYS[1], ARGV[1])");
const sold = file('sold.lua', "return redis.error_reply('SOLD_OUT none left')");
const library = file(
  'library.lua',
  `#!lua name=shop
redis.register_function('hello', function(keys, args) return 'hello ' .. args[1] end)
redis.register_function{function_name='peek', callback=function(keys) return redis.call('GET', keys[1]) end}`,
);
const broken = file('broken.lua', 'return (');
/** Nothing listens at this address. */
const closedAddress = `127.0.0.1:${await freePort()}`;

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

describe('tidelock eval', () => {
  it.concurrent.each<[title: string, args: string[], stdout: string, stdin?: string]>([
    [
      'separates keys from arguments at the comma',
      ['--', echo, 'k1', 'k2', ',', 'a1', '-5', '--raw'],
      'k1\nk2\na1\n-5\n--raw\n',
    ],
    ['treats all arguments as keys if there is no comma', [echo, 'k1', 'k2'], 'k1\nk2\n\n'],
    ['treats everything after a leading comma as ARGV', [echo, ',', 'a b', 'é'], '\na b\né\n'],
    ['reads standard input', ['-', 'n', ',', '41'], '41\n', "return redis.call('INCRBY', KEYS[1], ARGV[1])"],
    ['accepts a #!lua line', ['-'], '7\n', '#!lua\nreturn 7'],
    [
      'runs the commands of --before first',
      ['--before', 'SET stock 5', '-b', 'INCR stock', '-', 'stock'],
      '6\n',
      "return redis.call('GET', KEYS[1])",
    ],
    [
      'imitates the server named by --compat',
      ['--compat', 'valkey-9.1', '-'],
      'valkey 9.1.2\n',
      "return server.SERVER_NAME .. ' ' .. server.VALKEY_VERSION",
    ],
  ])('%s', async (_title, args, stdout, stdin) => {
    expect(await tidelock.run(['eval', ...args], stdin)).toEqual({ code: 0, stdout, stderr: '' });
  });

  it('only passes its own option on to a script that comes after --', async () => {
    const args = [echo, ',', '-5', '--raw'];
    expect(await tidelock.run(['eval', ...args])).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('--raw could be meant'),
    });
    expect(await tidelock.run(['eval', '--', ...args])).toEqual({
      code: 0,
      stdout: '\n-5\n--raw\n',
      stderr: '',
    });
  });

  it.concurrent.each<[title: string, words: string[], code: number, stdout: string]>([
    ['lists its functions', [], 0, 'hello\npeek\n'],
    ['calls one, with keys and arguments', ['hello', 'k', ',', 'you'], 0, 'hello you\n'],
    ['reports an unknown function', ['helo'], 1, 'ERR Function not found\n'],
  ])('loads a library, and %s', async (_title, args, code, stdout) => {
    expect(await tidelock.run(['eval', library, ...args])).toEqual({ code, stdout, stderr: '' });
  });

  it.concurrent("calls a function with --url, and leaves the server's own library of that name alone", async () => {
    const engine = new Engine();
    const url = `redis://127.0.0.1:${(await engine.listen({ port: 0 })).port}`;
    engine.call(
      'FUNCTION',
      'LOAD',
      "#!lua name=shop\nredis.register_function('hello', function() return 'deployed' end)",
    );
    const before = engine.call('FUNCTION', 'LIST', 'WITHCODE');
    const there = await tidelock.run(['eval', '--url', url, library, 'hello', ',', 'you']);
    const misspelt = await tidelock.run(['eval', '--url', url, library, 'helo']);
    const after = engine.call('FUNCTION', 'LIST', 'WITHCODE');
    await engine.close();
    expect(there).toEqual({ code: 0, stdout: 'hello you\n', stderr: '' });
    expect(misspelt.stderr).toBe('the library has no function helo; it has hello, peek\n');
    expect(after).toEqual(before);
  });

  it.concurrent('refuses a comma that could be part of a key, unless another one ends the keys', async () => {
    expect(await tidelock.run(['eval', echo, 'k,', 'a'])).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('put a space before it'),
    });
    expect(await tidelock.run(['eval', echo, 'k,', ','])).toMatchObject({ code: 0, stderr: '' });
  });

  it.concurrent('rejects --compat together with --url', async () => {
    const there = await tidelock.run([
      'eval',
      '--compat',
      'redis-8.0',
      '--url',
      `redis://${closedAddress}`,
      echo,
    ]);
    expect(there).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('cannot be combined with --url'),
    });
    const unknown = await tidelock.run(['eval', '--compat', 'redis-9', echo]);
    expect(unknown.stderr).toContain(
      'Allowed choices are redis-7.0, redis-8.0, redis-8.8, valkey-8.1, valkey-9.1',
    );
  });

  it.concurrent('passes binary data through unchanged', async () => {
    const packed = tidelock.start(['eval', '-'], "return {cmsgpack.pack({1, 200}), '\\255', {'\\0'}}");
    expect(await packed.stdoutBytes()).toEqual(Buffer.from('\x92\x01\xcc\xc8\n\xff\n\0\n', 'latin1'));
  });

  it.concurrent('runs files with a BOM or in UTF-16', async () => {
    const saved = Buffer.from("\ufeff#!lua flags=no-writes\r\nreturn {'é', [[a\r\nb]]}\r\n", 'utf16le');
    expect(await tidelock.run(['eval', '-'], saved)).toEqual({ code: 0, stdout: 'é\na\nb\n', stderr: '' });
  });

  it.concurrent('never prints a password, even a misplaced one', async () => {
    const misplaced = [
      ['eval', 'redis://:hunter22@127.0.0.1'],
      ['eval', '--url', 'redis://:hunter22@127.0.0.1:port', '-'],
      ['eval', '--url', `redis://:hunter22@${closedAddress}`, '-'],
      ['eval', '--password=hunter22', '-'],
      ['eval', '--pasword', 'hunter22', '-'],
      ['hunter22', '-a', 'hunter22'],
    ];
    for (const { code, stdout, stderr } of await Promise.all(misplaced.map((args) => tidelock.run(args)))) {
      expect([code, stdout]).toEqual([1, '']);
      expect(stderr).not.toContain('hunter22');
    }
  });

  it.concurrent('prints an error reply and exits with code 1', async () => {
    const { code, stdout, stderr } = await tidelock.run(['eval', sold]);
    expect([code, stdout, stderr]).toEqual([1, 'SOLD_OUT none left\n', '']);
  });

  it.concurrent('reports the line of a syntax error', async () => {
    const { code, stdout } = await tidelock.run(['eval', broken]);
    expect(code).toBe(1);
    expect(stdout).toMatch(/^ERR Error compiling script .*user_script:1: .*\n$/);
  });

  it.concurrent.each([
    ['a missing file', ['/none.lua'], 'cannot read the script /none.lua: no such file or directory\n'],
    ['a directory', [directory], `cannot read the script ${directory}: it is a directory\n`],
    [
      'an unreachable server',
      ['--url', `redis://${closedAddress}`, echo],
      `cannot connect to ${closedAddress}: connection refused (is the server running?)\n`,
    ],
    [
      'a URL with another scheme',
      ['--url', 'http://localhost', echo],
      'http://localhost is not a server URL: expected redis://[[user:]password@]host[:port][/db], rediss://… or unix:///path\n',
    ],
  ])('prints a one-line error for %s', async (_title, args, stderr) => {
    expect(await tidelock.run(['eval', ...args])).toEqual({ code: 1, stdout: '', stderr });
  });

  it.concurrent('runs on a tidelock server with --url, with a password and a database', async () => {
    const engine = new Engine({ password: 'secret' });
    const { port } = await engine.listen();
    const url = `redis://:secret@127.0.0.1:${port}/3`;
    expect(await tidelock.run(['eval', '--url', url, counter, 'n', ',', '5'])).toEqual({
      code: 0,
      stdout: '5\n',
      stderr: expect.stringMatching(/^Warning: a password in --url is visible .*REDISCLI_AUTH.*\n$/),
    });
    engine.call('SELECT', 3);
    expect(engine.call('GET', 'n')).toBe('5');
    const refused = await tidelock.run(['eval', '-u', `redis://127.0.0.1:${port}`, counter, 'n', ',', '5']);
    expect([refused.code, refused.stdout]).toEqual([1, 'NOAUTH Authentication required.\n']);
    const wrong = await tidelock.run([
      ...['eval', '--no-auth-warning', '-u', `redis://:wrong@127.0.0.1:${port}`],
      echo,
    ]);
    expect([wrong.code, wrong.stderr]).toEqual([
      1,
      'AUTH: WRONGPASS invalid username-password pair or user is disabled.\n',
    ]);
    await engine.close();
  });
});

describe.skipIf(!oracleAvailable)('tidelock eval --url (needs redis-server)', () => {
  let oracle: Oracle;
  beforeAll(async () => {
    oracle = await requireOracle();
  });
  afterAll(() => oracle.stop());

  it('runs on redis-server', async () => {
    const url = `redis://127.0.0.1:${oracle.port}`;
    const [value, error] = await Promise.all([
      tidelock.run(['eval', '--url', url, echo, 'k1', ',', 'a1']),
      tidelock.run(['eval', '--url', url, sold]),
    ]);
    expect(value).toEqual({ code: 0, stdout: 'k1\na1\n', stderr: '' });
    expect([error.code, error.stdout]).toEqual([1, 'SOLD_OUT none left\n']);
  });

  it.each([
    "return {1, {2, {3, 'a'}}, 'b', false, {}, redis.status_reply('OK')}",
    String.raw`return {{}, {{}, {'\0\7\8\t\r\n"\\ é \255'}}}`,
    'redis.setresp(3) return {{double=1.5}, {map={a={1, 2}}}, true}',
    "local t = {} for i = 1, 11 do t[i] = {i, 'x'} end return t",
    'return false',
    'return {}',
    "return 'a\\nb'",
  ])('prints what redis-cli prints, on a terminal and into a pipe: %s', async (source) => {
    const script = file(`${Math.abs(source.length)}.lua`, source);
    const url = `redis://127.0.0.1:${oracle.port}`;
    for (const form of ['--raw', '--no-raw']) {
      const { stdout } = spawnSync('redis-cli', ['-p', `${oracle.port}`, form, '--eval', script]);
      expect(await tidelock.start(['eval', form, script]).stdoutBytes()).toEqual(stdout);
      expect(await tidelock.start(['eval', form, '--url', url, script]).stdoutBytes()).toEqual(stdout);
    }
  });
});
