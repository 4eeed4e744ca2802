/** `shutdown-on-sigterm`: whether a signal saves the data. */
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { ReplicationStream } from '../../support/redis/replication.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

/** Starts a server that has an unsaved write. */
const start = (...args: readonly string[]) => startWith({}, args);

async function startWith(env: Record<string, string>, args: readonly string[]) {
  const server = tidelock.start(['serve', '--port', '0', ...args], '', env);
  const [, port] = await server.waitForOutput(/Ready to accept connections on \S+:(\d+)\n/);
  const client = await RawConnection.connect(Number(port));
  expect(await client.call('SET', 'a', '1')).toBe('+OK\r\n');
  return { server, client, port: Number(port) };
}

describe('SIGTERM', () => {
  it.each([
    ['default', ['3600', '1'], true],
    ['default', [''], false],
    ['save', [''], true],
    ['nosave now', ['3600', '1'], false],
  ])(
    'with shutdown-on-sigterm %s and save points %j, stops the server with exit code 0 (data saved: %j)',
    async (options, save, isSaved) => {
      const dir = createTemporaryDirectory();
      const flags = ['--dir', dir, '--save', ...save, '--shutdown-on-sigterm', ...options.split(' ')];
      const { server, client } = await start(...flags);
      client.close();
      server.process.kill('SIGTERM');
      const { code, stdout } = await server.waitForExit();
      expect([code, stdout]).toEqual([0, expect.stringMatching(/Received SIGTERM, .*Bye bye\n$/s)]);
      expect(existsSync(join(dir, 'dump.rdb'))).toBe(isSaved);
    },
  );

  it('stops an in-memory server even with shutdown-on-sigterm save', async () => {
    const { server, client } = await start('--shutdown-on-sigterm', 'save');
    client.close();
    server.process.kill('SIGTERM');
    expect((await server.waitForExit()).code).toBe(0);
  });

  it.each([
    ['by default', '--save', '3600', '1'],
    ['with an AOF', '--appendonly', 'yes'],
    ['with shutdown-on-sigterm save', '--save', '', '--shutdown-on-sigterm', 'save'],
  ])("doesn't stop a server that fails to save, unless it is forced: %s", async (_when, ...flags) => {
    const dir = createTemporaryDirectory();
    const { server, client } = await start('--dir', dir, ...flags);
    // A directory at the file's path can't be replaced, not even by root.
    mkdirSync(join(dir, 'dump.rdb', 'x'), { recursive: true });
    server.process.kill('SIGTERM');
    await server.waitForOutput(
      /# Error trying to save the DB, can't exit\.\n.*# Errors trying to shut down the server/,
    );
    expect(await client.call('INCR', 'a')).toBe(':2\r\n');
    expect(await client.call('CONFIG', 'SET', 'shutdown-on-sigterm', 'save force')).toBe('+OK\r\n');
    client.close();
    server.process.kill('SIGTERM');
    expect((await server.waitForExit()).code).toBe(0);
  });
});

describe.each(['SIGINT', 'SIGHUP'] as const)('%s', (signal) => {
  it('saves the data and exits cleanly', async () => {
    const dir = createTemporaryDirectory();
    const { server, client } = await start('--dir', dir);
    client.close();
    server.process.kill(signal);
    expect((await server.waitForExit()).code).toBe(0);
    expect(existsSync(join(dir, 'dump.rdb'))).toBe(true);
  });

  // npx forwards a Ctrl+C that the server also gets from the terminal.
  it('does the same if it is sent twice', async () => {
    const dir = createTemporaryDirectory();
    // Node removes its signal handlers while it exits, so a timer keeps it running until the second signal.
    const { server, client } = await startWith(
      { NODE_OPTIONS: '--import=data:text/javascript,setInterval(()=>{},1e6)' },
      ['--dir', dir],
    );
    client.close();
    server.process.kill(signal);
    await server.waitForOutput(/Received SIG/);
    server.process.kill(signal);
    expect((await server.waitForExit()).code).toBe(0);
    expect(existsSync(join(dir, 'dump.rdb'))).toBe(true);
  });
});

it('SIGINT waits for a lagging replica, and a second SIGINT exits immediately', async () => {
  const { server, client, port } = await start();
  const replica = await ReplicationStream.open(port);
  await client.call('SET', 'a', '2');
  server.process.kill('SIGINT');
  await server.waitForOutput(/Waiting for replicas before shutting down/);
  expect(await client.call('GET', 'a')).toBe('$1\r\n2\r\n');
  server.process.kill('SIGINT');
  expect((await server.waitForExit()).code).toBe(1);
  for (const each of [client, replica]) each.close();
});

it("SIGTERM kills a running script that hasn't written, and then stops the server", async () => {
  const { server, client } = await start();
  const endless = client.call('EVAL', "redis.log(redis.LOG_WARNING, 'begins') while true do end", '0');
  await server.waitForOutput(/begins/);
  server.process.kill('SIGTERM');
  await endless.catch(() => {});
  expect((await server.waitForExit()).code).toBe(0);
  client.close();
});

it('SHUTDOWN is logged', async () => {
  const { server, client } = await start();
  void client.call('SHUTDOWN', 'NOSAVE').catch(() => {});
  const { code, stdout } = await server.waitForExit();
  expect([code, stdout]).toEqual([0, expect.stringMatching(/# User requested shutdown.*Bye bye\n$/s)]);
  client.close();
});
