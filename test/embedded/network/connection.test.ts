import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { IS_WINDOWS, localSocketPath } from '../../support/platform.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

const open: { close(): unknown }[] = [];
afterEach(async () => {
  for (const each of open.splice(0).reverse()) await each.close();
});

async function serve(
  options: ConstructorParameters<typeof Engine>[0] = {},
): Promise<{ engine: Engine; port: number; dial: () => Promise<RawConnection> }> {
  const engine = new Engine(options);
  open.push(engine);
  const { port } = await engine.listen();
  const dial = async (): Promise<RawConnection> => {
    const connection = await RawConnection.connect(port);
    open.push(connection);
    return connection;
  };
  return { engine, port, dial };
}

describe('client connections', () => {
  it('a blocked client that disconnects is removed from the wait queue', async () => {
    const { engine, dial } = await serve();
    const waiting = await dial();
    waiting.send('BLPOP jobs 0\r\n');
    await expect.poll(() => engine.core.waiting.size, { interval: 1 }).toBe(1);
    waiting.close();
    await expect.poll(() => engine.core.waiting.size, { interval: 1 }).toBe(0);
    engine.call('RPUSH', 'jobs', 'kept');
    expect(engine.call('LRANGE', 'jobs', 0, -1)).toEqual(['kept']);
  });

  it('a disconnected client receives neither list elements nor pub/sub messages', async () => {
    const { engine, dial } = await serve();
    const other = await dial();
    for (let round = 0; round < 10; round++) {
      const [waiting, listening] = [await dial(), await dial()];
      await listening.call('SUBSCRIBE', 'news');
      waiting.send('BLPOP jobs 0\r\n');
      await expect.poll(() => engine.core.waiting.size, { interval: 1 }).toBe(1);
      waiting.close();
      listening.close();
      const requests = ['RPUSH jobs kept', 'PUBLISH news x', 'DEL jobs'].map((line) => line.split(' '));
      expect(await other.pipeline(requests)).toEqual([':1\r\n', ':0\r\n', ':1\r\n']);
    }
  });

  it("large replies that wait for a slow reader aren't overwritten by other clients' traffic", async () => {
    const { engine, port, dial } = await serve();
    const sizes = [20_000, 300_000, 1_500_000];
    for (const size of sizes) engine.call('SET', `slow:${size}`, 's'.repeat(size));
    const slow = connect(port, '127.0.0.1').pause();
    open.push({ close: () => slow.destroy() });
    const busy = await dial();
    const rounds = Array.from({ length: 8 }, () => sizes).flat();
    for (const size of rounds) {
      slow.write(`GET slow:${size}\r\n`);
      const value = 'b'.repeat(size);
      expect((await busy.call('ECHO', value)) === `$${size}\r\n${value}\r\n`).toBe(true);
    }
    const expected = rounds.map((size) => `$${size}\r\n${'s'.repeat(size)}\r\n`).join('');
    expect((await text(slow.end())) === expected).toBe(true);
  });

  it('a half-closed client gets all its replies, including those of slow scripts and large values', async () => {
    const { engine, dial } = await serve();
    const client = await dial();
    const value = 'x'.repeat(1_000_000);
    engine.call('SET', 'large', value);
    client.send(
      `EVAL "local n = 0 for i = 1, 7e6 do n = n + i % 7 end return n" 0\r\n${'GET large\r\n'.repeat(12)}ECHO end\r\n`,
    );
    client.end();
    const received = await client.readUntilClosed();
    expect(received.length).toBe(
      ':21000000\r\n'.length + 12 * `$1000000\r\n${value}\r\n`.length + '$3\r\nend\r\n'.length,
    );
    expect(engine.core.clients.sessions.size).toBe(0);
  });

  it('CLIENT LIST shows buffer sizes and tracking state', async () => {
    const { dial } = await serve();
    const client = await dial();
    expect(await client.call('CLIENT', 'LIST')).toMatch(/ flags=N .* qbuf=26 .* argv-mem=10 .* redir=-1 /);
    await client.call('CLIENT', 'TRACKING', 'ON', 'BCAST');
    expect(await client.call('CLIENT', 'INFO')).toMatch(/ flags=tB .* redir=0 /);
  });

  it("disconnecting removes a client's subscriptions and watched keys", async () => {
    const { engine, dial } = await serve();
    const client = await dial();
    await client.call('WATCH', 'key');
    await client.call('SUBSCRIBE', 'news');
    client.close();
    await expect.poll(() => engine.core.clients.sessions.size, { interval: 1 }).toBe(0);
    expect(engine.call('PUBSUB', 'CHANNELS')).toEqual([]);
    expect(engine.call('PUBLISH', 'news', 'x')).toBe(0);
  });

  it('EXEC returns nil after another client writes a watched key', async () => {
    const { dial } = await serve();
    const [one, other] = [await dial(), await dial()];
    await one.call('WATCH', 'key');
    await one.call('MULTI');
    await one.call('INCR', 'key');
    await other.call('SET', 'key', '5');
    expect(await one.call('EXEC')).toBe('*-1\r\n');
  });

  it('a client that exceeds client-query-buffer-limit is closed without a reply', async () => {
    const { engine, dial } = await serve();
    engine.call('CONFIG', 'SET', 'client-query-buffer-limit', '1mb');
    const client = await dial();
    client.send(`*2\r\n$4\r\nECHO\r\n$2000000\r\n${'x'.repeat(1_900_000)}`);
    expect(await client.readUntilClosed()).toBe('');
    const fits = await dial();
    const value = 'x'.repeat(900_000);
    expect(await fits.call('ECHO', value)).toBe(`$900000\r\n${value}\r\n`);
  });

  it('a blocked client that keeps sending is closed once its query buffer is full', async () => {
    const { engine, dial } = await serve();
    engine.call('CONFIG', 'SET', 'client-query-buffer-limit', '1mb');
    const client = await dial();
    client.send(`BLPOP key 0\r\n${`ECHO ${'x'.repeat(60_000)}\r\n`.repeat(40)}`);
    expect(await client.readUntilClosed()).toBe('');
    expect(engine.core.waiting.size).toBe(0);
  });

  it('idle clients are closed after `timeout`, except blocked clients and subscribers', async () => {
    const { engine, dial } = await serve({ clock: 'manual' });
    engine.call('CONFIG', 'SET', 'timeout', 10);
    const [idle, busy, waiting, listening] = [await dial(), await dial(), await dial(), await dial()];
    await idle.call('PING');
    await listening.call('SUBSCRIBE', 'news');
    waiting.send('BLPOP jobs 0\r\n');
    await expect.poll(() => engine.core.waiting.size, { interval: 1 }).toBe(1);
    engine.clock.advance(9_000);
    await busy.call('PING');
    engine.clock.advance(2_000);
    expect(await idle.readUntilClosed()).toBe('');
    expect(engine.core.clients.sessions.size).toBe(3);
    expect(await busy.call('PING')).toBe('+PONG\r\n');
    engine.clock.advance(60_000);
    expect(await busy.readUntilClosed()).toBe('');
    expect(engine.core.clients.sessions.size).toBe(2);
  });

  it('idle clients are not closed by default', async () => {
    const { engine, dial } = await serve({ clock: 'manual' });
    const client = await dial();
    await client.call('PING');
    engine.clock.advance(1_000_000_000);
    expect(await client.call('PING')).toBe('+PONG\r\n');
  });

  it('CLIENT LIST shows the socket path of a Unix socket client', async () => {
    const path = localSocketPath('address');
    const engine = new Engine();
    open.push(engine);
    await engine.listen({ path });
    const client = await RawConnection.connect(path);
    open.push(client);
    const line = await client.call('CLIENT', 'LIST');
    expect(line).toContain(`addr=${path}:0 laddr=${path}:0 `);
    expect(line).toMatch(/ fd=-?\d+ .* flags=U /);
    expect(engine.call('CONFIG', 'GET', 'unixsocket')).toEqual({ unixsocket: path });
  });

  it('CLIENT INFO shows both addresses and the file descriptor of a TCP client', async () => {
    const { port, dial } = await serve();
    const client = await dial();
    expect(await client.call('CLIENT', 'INFO')).toMatch(
      new RegExp(
        `addr=127\\.0\\.0\\.1:\\d+ laddr=127\\.0\\.0\\.1:${port} fd=${IS_WINDOWS ? -1 : '\\d+'} .* flags=N `,
      ),
    );
  });

  it('CLIENT KILL removes a blocked client from the wait queue', async () => {
    const { engine, dial } = await serve();
    const [killer, victim] = [await dial(), await dial()];
    const id = (await victim.call('CLIENT', 'ID')).slice(1, -2);
    victim.send('BLPOP jobs 0\r\n');
    await expect.poll(() => engine.core.waiting.size, { interval: 1 }).toBe(1);
    expect(await killer.call('CLIENT', 'KILL', 'ID', id)).toBe(':1\r\n');
    expect(await victim.readUntilClosed()).toBe('');
    expect(engine.core.waiting.size).toBe(0);
  });

  it('a large reply arrives intact, followed by the smaller pipelined replies', async () => {
    const { engine, dial } = await serve();
    engine.call('SET', 'large', 'x'.repeat(5_000_000));
    const client = await dial();
    const replies = await client.pipeline([
      ['GET', 'large'],
      ['PING'],
      ['STRLEN', 'large'],
      ['GET', 'large'],
    ]);
    expect(replies.map((reply) => reply.length)).toEqual([5_000_012, 7, 10, 5_000_012]);
  });
});

// A named pipe on Windows has no file.
describe.skipIf(IS_WINDOWS)('a unix socket', () => {
  it('does not replace a regular file at its path', async () => {
    const path = join(tmpdir(), `tidelock-file-${process.pid}`);
    writeFileSync(path, 'mine');
    open.push({ close: () => rmSync(path) });
    const engine = new Engine();
    open.push(engine);
    await expect(engine.listen({ path })).rejects.toThrow('already exists and is a file');
    expect(readFileSync(path, 'utf8')).toBe('mine');
  });
});
