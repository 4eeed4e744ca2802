/** A server that starts with a data directory: clients that connect immediately, and the log's loading messages. */
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { fromText } from '../../../src/base/bytes.ts';
import { openEngine } from '../../../src/cli/serve/open-engine.ts';
import { settingsOf } from '../../../src/cli/serve/setting.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { shutDown } from '../../support/cli/shut-down.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

let tidelock: CommandLine;
const dir = createTemporaryDirectory();
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

/** Connects as soon as the server accepts connections. */
async function connectEarly(port: number): Promise<RawConnection> {
  for (;;) {
    const client = await RawConnection.connect(port).catch(() => undefined);
    if (client !== undefined) return client;
    await new Promise((resolve) => setImmediate(resolve));
  }
}

it('a server with a small AOF answers a client that connects immediately, and logs what it has loaded', async () => {
  for (const expected of [':1\r\n', ':2\r\n']) {
    const port = await freePort();
    const server = tidelock.start(['serve', '--port', `${port}`, '--dir', dir, '--appendonly', 'yes']);
    const client = await connectEarly(port);
    expect(await client.call('INCR', 'n')).toBe(expected);
    await shutDown(server, client);
    const { code, stdout } = await server.waitForExit();
    expect(code).toBe(0);
    expect(/Loading 0\.0 MB.*DB loaded from append only file: \d\.\d{3} seconds/s.test(stdout)).toBe(
      expected === ':2\r\n',
    );
  }
});

it('SHUTDOWN before the data has loaded leaves no engine to serve, and is not an error', async () => {
  const settings = settingsOf([
    { name: 'dir', args: [fromText(join(dir, 'early'))], location: 'redis.conf:1' },
  ]);
  const prepare = async (engine: Engine) => void new EngineConnection(engine).call(['SHUTDOWN']);
  expect(await openEngine({ settings }, prepare)).toBeUndefined();
});

it('SHUTDOWN from the first client of a server with a large AOF exits with code 0, and keeps the data', async () => {
  const directory = join(dir, 'large');
  const keyCount = 100_000;
  const writer = await Engine.open({ dir: directory, appendonly: true, save: '' });
  for (let batch = 0; batch < 100; batch++) writer.call('DEBUG', 'POPULATE', keyCount / 100, `key${batch}`);
  await writer.close();
  const port = await freePort();
  const server = tidelock.start(['serve', '--port', `${port}`, '--dir', directory]);
  const client = await connectEarly(port);
  client.send('SHUTDOWN\r\n');
  expect(await server.waitForExit()).toMatchObject({ code: 0, stderr: '' });
  client.close();
  await using reopened = await Engine.open({ dir: directory });
  expect(reopened.call('DBSIZE')).toBe(keyCount);
});
