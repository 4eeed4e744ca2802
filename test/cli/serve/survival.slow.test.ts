/** `tidelock serve` keeps serving and saving when it runs short of files, memory or its own code. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { buildCommandLine } from '../../support/cli/command-line.ts';
import { ROOT } from '../../support/project-files.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

let cli = '';
beforeAll(async () => {
  cli = (await buildCommandLine()).path;
});

/** Starts a server with a data directory, after a shell command such as `ulimit`. */
async function start(nodeArgs: readonly string[], before = ':') {
  const dir = createTemporaryDirectory();
  const args = [process.execPath, ...nodeArgs, 'serve', '--port', '0', '--dir', dir];
  const server = spawn('sh', ['-c', `${before}; exec "$@"`, 'sh', ...args]);
  onTestFinished(() => void server.kill('SIGKILL'));
  let log = '';
  server.stdout.on('data', (chunk) => (log += chunk));
  await until('the server', () => /Ready.*:\d+\n/.test(log));
  const port = Number(/Ready.*:(\d+)\n/.exec(log)?.[1]);
  const stop = async (): Promise<void> => {
    server.kill('SIGTERM');
    expect(await once(server, 'exit')).toEqual([0, null]);
    expect(existsSync(join(dir, 'dump.rdb'))).toBe(true);
  };
  return { client: await RawConnection.connect(port, 60_000), port, log, stop };
}

it('lowers maxclients to fit the open-file limit, and SAVE still succeeds when all connections are in use', async () => {
  const { client, port, log, stop } = await start([cli], 'ulimit -n 128');
  expect(log).toMatch(/# maxclients has been reduced from 10000 to 80\b/);
  const others = [];
  for (let i = 0; i < 150; i++) others.push(await RawConnection.connect(port));
  expect(await others.at(-1)?.call('PING')).toBe('-ERR max number of clients reached\r\n');
  expect(await client.call('PFADD', 'visitors', 'a')).toBe(':1\r\n');
  expect(await client.call('SAVE')).toBe('+OK\r\n');
  expect(await client.call('CONFIG', 'SET', 'maxclients', '81')).toMatch(/not able to handle .* try with 80/);
  await stop();
  for (const each of [client, ...others]) each.close();
});

it.each(['removed', 'replaced'])(
  'a running server keeps working after the tidelock package on disk has been %s',
  async (change) => {
    const project = createTemporaryDirectory();
    const copy = join(project, 'tidelock');
    cpSync(dirname(dirname(cli)), copy, { recursive: true });
    symlinkSync(join(ROOT, 'node_modules'), join(project, 'node_modules'));
    const { client, stop } = await start([join(copy, 'dist/cli.js')]);
    const parts = join(copy, 'dist/part');
    if (change === 'removed') rmSync(project, { recursive: true });
    else
      for (const name of readdirSync(parts))
        writeFileSync(join(parts, name), 'throw new Error("other version")');
    expect(await client.call('XADD', 'events', '1-1', 'a', 'b')).toBe('$3\r\n1-1\r\n');
    expect(await client.call('EVAL', 'return cjson.encode({1})', '0')).toBe('$3\r\n[1]\r\n');
    expect(await client.call('EVAL', 'return +', '0')).toMatch(/^-ERR Error compiling script/);
    expect(await client.call('COMMAND', 'DOCS')).toMatch(/^\*\d+/);
    await stop();
    client.close();
  },
);

it('replies "not enough memory" to a script whose reply would fill the heap', async () => {
  const { client, stop } = await start(['--max-old-space-size=200', cli]);
  await client.call('SET', 'a', '1');
  const square = 'local ids, rows = {}, {} for i = 1, 8000 do ids[i] = i rows[i] = ids end return rows';
  expect(await client.call('EVAL', square, '0')).toMatch(/^-ERR not enough memory/);
  const doubled = 'local t = {1} for i = 1, 60 do t = {t, t} end return t';
  expect(await client.call('EVAL', doubled, '0')).toMatch(/^-ERR not enough memory/);
  await stop();
  client.close();
});
