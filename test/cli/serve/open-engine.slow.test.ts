/** `tidelock serve` with a data directory: the data survives a restart. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { shutDown } from '../../support/cli/shut-down.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

let tidelock: CommandLine;
const dir = createTemporaryDirectory();
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

async function serveOnce(request: readonly string[]): Promise<string> {
  const server = tidelock.start(['serve', '--port', '0', '--dir', dir, '--save', '3600', '1']);
  const [, port] = await server.waitForOutput(/Ready to accept connections on \S+:(\d+)\n/);
  const client = await RawConnection.connect(Number(port));
  const reply = await client.call(...request);
  expect(await client.call('CONFIG', 'GET', 'save')).toContain('3600 1');
  await shutDown(server, client);
  const { code, stdout } = await server.waitForExit();
  expect(code).toBe(0);
  expect(stdout).toContain(`data in ${dir}`);
  return reply;
}

it('persists its data in the --dir directory', async () => {
  expect(await serveOnce(['SET', 'greeting', 'hello'])).toBe('+OK\r\n');
  expect(readdirSync(dir)).toEqual(['dump.rdb']);
  expect(await serveOnce(['GET', 'greeting'])).toBe('$5\r\nhello\r\n');
});

it('writes a snapshot without a checksum if --rdbchecksum is no, and loads it again', async () => {
  const directory = join(dir, 'unchecked');
  for (const count of [1, 2]) {
    const server = tidelock.start(['serve', '--port', '0', '--dir', directory, '--rdbchecksum', 'no']);
    const [, port] = await server.waitForOutput(/Ready to accept connections on \S+:(\d+)\n/);
    const client = await RawConnection.connect(Number(port));
    expect(await client.call('INCR', 'n')).toBe(`:${count}\r\n`);
    await shutDown(server, client);
    expect(readFileSync(join(directory, 'dump.rdb')).subarray(-8)).toEqual(Buffer.alloc(8));
  }
});

it('imitates the server named by --compat, and logs which one', async () => {
  const settings = ['--set-max-listpack-entries', '7'];
  const server = tidelock.start(['serve', '--port', '0', '--compat', 'valkey-9.1', ...settings]);
  const [, port] = await server.waitForOutput(
    /in memory, compatible with Valkey 9\.1\n[\s\S]*Ready to accept connections on \S+:(\d+)\n/,
  );
  const client = await RawConnection.connect(Number(port));
  expect(await client.call('INFO', 'server')).toContain('valkey_version:9.1.2\r\n');
  expect(await client.call('CONFIG', 'GET', 'set-max-listpack-entries')).toContain('\r\n7\r\n');
  await shutDown(server, client);
  const { code, stdout } = await server.waitForExit();
  expect([code, stdout.includes('has no effect')]).toEqual([0, false]);
});

it('writes an AOF with --appendonly yes, and keeps using it on later starts without the option', async () => {
  const directory = join(dir, 'log');
  for (const [args, request, answer] of [
    [['--appendonly', 'yes', '--appendfsync', 'always'], ['SET', 'a', '1'], '+OK\r\n'],
    [[], ['GET', 'a'], '$1\r\n1\r\n'],
  ] as const) {
    const server = tidelock.start(['serve', '--port', '0', '--dir', directory, '--save', '', ...args]);
    const [, port] = await server.waitForOutput(/Ready to accept connections on \S+:(\d+)\n/);
    const client = await RawConnection.connect(Number(port));
    expect(await client.call(...request)).toBe(answer);
    expect(await client.call('CONFIG', 'GET', 'appendonly')).toContain('yes');
    client.close();
    server.process.kill('SIGKILL');
    await server.waitForExit();
  }
  expect(readdirSync(directory)).toContain('appendonlydir');
});

it('refuses save points at run time if it has nowhere to save', async () => {
  const server = tidelock.start(['serve', '--port', '0']);
  const [, port] = await server.waitForOutput(/Ready to accept connections on \S+:(\d+)\n/);
  const client = await RawConnection.connect(Number(port));
  expect(await client.call('CONFIG', 'SET', 'save', '10 1')).toMatch(/^-ERR .*has no data directory/);
  expect(await client.call('CONFIG', 'SET', 'save', '')).toBe('+OK\r\n');
  await shutDown(server, client);
});
