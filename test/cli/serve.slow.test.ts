import { readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine, type RunningProcess } from '../support/cli/command-line.ts';
import { freePort } from '../support/redis/guarded-server.ts';
import { RawConnection, type Target } from '../support/wire/raw-connection.ts';

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

const servers: RunningProcess[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.process.kill('SIGKILL');
});

async function serve(...args: string[]): Promise<{ server: RunningProcess; address: string; port: number }> {
  const server = tidelock.start(['serve', ...args]);
  servers.push(server);
  const [, address = ''] = await server.waitForOutput(/Ready to accept connections on (\S+)\n/);
  return { server, address, port: Number(address.split(':').at(-1)) };
}

async function ask(target: Target, ...requests: readonly string[][]): Promise<string[]> {
  const connection = await RawConnection.connect(target);
  const replies = await connection.pipeline(requests);
  connection.close();
  return replies;
}

describe('tidelock serve', () => {
  it('prints its address, serves clients, and exits with code 0 on SIGTERM', async () => {
    const { server, address, port } = await serve('--port', '0');
    expect(address).toMatch(/^127\.0\.0\.1:\d+$/);
    expect(await ask(port, ['SET', 'a', '1'], ['INCR', 'a'])).toEqual(['+OK\r\n', ':2\r\n']);
    const waiting = await RawConnection.connect(port);
    waiting.send('BLPOP jobs 0\r\n');
    server.process.kill('SIGTERM');
    const { code, stdout, stderr } = await server.waitForExit();
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout).toMatch(
      /^\d+:M \d\d [A-Z][a-z]{2} \d{4} [\d:]{8}\.\d{3} \* tidelock .*Received SIGTERM, .*Bye bye\n$/s,
    );
    waiting.close();
  });

  it('shuts down on SIGINT, and prints nothing with --quiet', async () => {
    const path = join(tmpdir(), `tidelock-cli-${process.pid}.sock`);
    const server = tidelock.start(['serve', '--unixsocket', path, '--quiet']);
    servers.push(server);
    const replies = await untilAnswered(() => ask(path, ['PING'], ['CONFIG', 'GET', 'unixsocket']));
    expect(replies[0]).toBe('+PONG\r\n');
    expect(replies[1]).toContain(path);
    server.process.kill('SIGINT');
    expect(await server.waitForExit()).toEqual({ code: 0, stdout: '', stderr: '' });
  });

  it('applies --requirepass and --databases', async () => {
    const { port } = await serve('--port', '0', '--requirepass', 'secret', '--databases', '3');
    expect(await ask(port, ['PING'], ['AUTH', 'secret'], ['SELECT', '2'], ['SELECT', '3'])).toEqual([
      '-NOAUTH Authentication required.\r\n',
      '+OK\r\n',
      '+OK\r\n',
      '-ERR DB index is out of range\r\n',
    ]);
  });

  it('listens on a port and on a unix socket at once', async () => {
    const path = join(tmpdir(), `tidelock-cli-both-${process.pid}.sock`);
    const { port } = await serve(
      '--port',
      String(await freePort()),
      '--unixsocket',
      path,
      '--unixsocketperm',
      '700',
    );
    for (const target of [port, path]) expect(await ask(target, ['PING'])).toEqual(['+PONG\r\n']);
    expect(statSync(path).mode & 0o777).toBe(0o700);
    rmSync(path); // The server is killed, so it leaves the socket file behind.
  });

  it("logs redis.log messages according to loglevel, in redis-server's format", async () => {
    const { server, port } = await serve('--port', '0', '--loglevel', 'notice');
    const log = (level: string) => ['EVAL', `redis.log(redis.LOG_${level}, '${level} said')`, '0'];
    await ask(port, log('VERBOSE'), log('NOTICE'), log('WARNING'), ['CONFIG', 'SET', 'loglevel', 'warning']);
    await ask(port, log('NOTICE'), ['CONFIG', 'SET', 'loglevel', 'debug'], log('DEBUG'));
    server.process.kill('SIGTERM');
    const { code, stdout } = await server.waitForExit();
    const logged = stdout.split('\n').flatMap((line) => / ([-.*#] .* said)$/.exec(line)?.[1] ?? []);
    expect([code, logged]).toEqual([0, ['* NOTICE said', '# WARNING said', '. DEBUG said']]);
  });

  it('accepts redis.conf settings as options, and hides the password from the process list', async () => {
    const { server, port } = await serve(
      ...[
        '--port',
        '0',
        '--requirepass',
        'hunter22',
        '--maxclients',
        '9',
        '--appendonly',
        'no',
        '--save',
        '',
      ],
    );
    const replies = await ask(port, ['AUTH', 'hunter22'], ['CONFIG', 'GET', 'maxclients']);
    expect(replies[1]).toContain('$1\r\n9\r\n');
    if (process.platform === 'linux')
      expect(readFileSync(`/proc/${server.process.pid}/cmdline`, 'utf8')).not.toContain('hunter22');
  });

  it.concurrent.each([
    [['--maxclient', '9'], /^error: unknown option '--maxclient'\n\(Did you mean --maxclients\?\)\n/],
    [['--maxclients', 'many'], /^--maxclients many: argument couldn't be parsed into an integer\n$/],
    [['--import-mode', 'yes'], /^--import-mode yes: only the value 'no' is supported\n$/],
  ])('rejects %j with a helpful error', async (args, text) => {
    const { code, stdout, stderr } = await tidelock.run(['serve', '--port', '0', ...args]);
    expect([code, stdout, stderr]).toEqual([1, '', expect.stringMatching(text)]);
  });

  it("prints a one-line error if the address is in use or doesn't belong to this machine", async () => {
    const { port } = await serve('--port', '0');
    const [taken, foreign] = await Promise.all([
      tidelock.run(['serve', '--port', String(port)]),
      tidelock.run(['serve', '--port', '0', '--host', '192.0.2.1']),
    ]);
    expect(taken).toEqual({
      code: 1,
      stdout: '',
      stderr: `cannot listen on 127.0.0.1:${port}: address already in use (another server may be running)\n`,
    });
    expect(foreign).toEqual({
      code: 1,
      stdout: '',
      stderr: 'cannot listen on 192.0.2.1:0: address not available on this machine\n',
    });
  });
});

/** Retries until the server listens, because with --quiet it doesn't say when it is ready. */
async function untilAnswered<T>(question: () => Promise<T>): Promise<T> {
  for (let attempt = 0; attempt < 500; attempt++) {
    try {
      return await question();
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  }
  throw new Error('no answer');
}
