/** Copying the data of a running server, ours or redis-server, for a script that is debugged. */
import { afterAll, describe, expect, it } from 'vitest';
import { loadFromServer } from '../../../src/cli/data/server-data.ts';
import { parseServerUrl } from '../../../src/cli/data/server-url.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { oracleAvailable, RawConnection, requireOracle } from '../../support/redis/oracle.ts';

const source = new Engine({ password: 'secret' });
source.call('RPUSH', 'list', 'a', 'b');
source.call('SELECT', 3);
source.call('SET', 'other', 'database');
const { port } = await source.listen({ port: 0 });
afterAll(() => source.close());

async function copyOf(url: string): Promise<Engine> {
  const engine = new Engine({ clock: 'manual', startMs: Date.now() });
  await loadFromServer(engine, parseServerUrl(url));
  return engine;
}

it("copies all databases, and leaves the server's data unchanged", async () => {
  const copy = await copyOf(`redis://:secret@127.0.0.1:${port}`);
  expect(copy.call('LRANGE', 'list', 0, -1)).toEqual(['a', 'b']);
  copy.call('SELECT', 3);
  expect(copy.call('GET', 'other')).toBe('database');
  copy.call('FLUSHALL');
  expect(source.call('GET', 'other')).toBe('database');
});

it.each([
  ['without the password', () => `redis://127.0.0.1:${port}`, /NOAUTH Authentication required/],
  ['with a wrong password', () => `redis://:wrong@127.0.0.1:${port}`, /WRONGPASS/],
  ['over TLS', () => `rediss://127.0.0.1:${port}`, /over TLS or a Unix socket: save it with redis-cli --rdb/],
])(
  "copying a server's data with --data <url> fails with a clear error when connecting %s",
  async (_title, url, message) => {
    await expect(copyOf(url())).rejects.toThrow(message);
  },
);

describe.skipIf(!oracleAvailable)('from redis-server (needs redis-server)', () => {
  it('copies its data', async () => {
    const oracle = await requireOracle(['--repl-diskless-sync-delay', '0']);
    const connection = await RawConnection.connect(oracle.port);
    await connection.call('HSET', 'h', 'f', 'v');
    const copy = await copyOf(`redis://127.0.0.1:${oracle.port}`);
    expect(copy.call('HGETALL', 'h')).toEqual({ f: 'v' });
    connection.close();
    await oracle.stop();
  });
});
