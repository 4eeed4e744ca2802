import { existsSync } from 'node:fs';
import { connect, Server as NetServer, Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import type { ListenOptions } from '../../../src/embedded/network/server.ts';
import { CERTIFICATE, PRIVATE_KEY } from '../../support/cli/certificate.ts';
import { hasSecondLoopbackAddress, localSocketPath } from '../../support/platform.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

const open: { close(): unknown }[] = [];
afterEach(async () => {
  for (const each of open.splice(0).reverse()) await each.close();
});

async function serve(
  options: ConstructorParameters<typeof Engine>[0] = {},
  place?: ListenOptions,
): Promise<{ engine: Engine; port: number }> {
  const engine = new Engine(options);
  open.push(engine);
  const server = await engine.listen(place);
  return { engine, port: server.port };
}

async function dial(target: number | string): Promise<RawConnection> {
  const connection = await RawConnection.connect(target);
  open.push(connection);
  return connection;
}

/** Everything that a socket receives until the server closes it. */
function receiveAll(socket: Socket): Promise<string> {
  return new Promise((resolve) => {
    let text = '';
    socket.on('data', (chunk: Buffer) => {
      text += chunk.latin1Slice();
    });
    socket.on('close', () => resolve(text));
    socket.on('error', () => {});
  });
}

describe('the server', () => {
  it('keeps its URL after it has closed, so that a test can connect to the dead port', async () => {
    const server = await new Engine().listen();
    const { url } = server;
    await server.close();
    expect(server.url).toBe(url);
  });

  it('answers pipelined requests in order, in one connection and in many', async () => {
    const { port } = await serve();
    const clients = await Promise.all(Array.from({ length: 20 }, () => dial(port)));
    const replies = await Promise.all(
      clients.map((client, n) =>
        client.pipeline(Array.from({ length: 50 }, (_, i) => ['ECHO', `${n}-${i}`])),
      ),
    );
    replies.forEach((list, n) => {
      expect(list).toEqual(Array.from({ length: 50 }, (_, i) => `$${`${n}-${i}`.length}\r\n${n}-${i}\r\n`));
    });
  });

  it('listens on a Unix socket', async () => {
    const path = localSocketPath('alone');
    const engine = new Engine();
    open.push(engine);
    const server = await engine.listen({ path });
    expect([server.address, server.url]).toEqual([path, `unix://${path}`]);
    expect(await (await dial(path)).call('PING')).toBe('+PONG\r\n');
  });

  it('listens on TCP and on a unix socket at once, and closes both', async () => {
    const path = localSocketPath('both');
    const engine = new Engine();
    open.push(engine);
    const server = await engine.listen({ port: 0, path });
    expect([server.address, server.path]).toEqual([`127.0.0.1:${server.port}`, path]);
    expect(server.url).toBe(`redis://127.0.0.1:${server.port}`);
    for (const target of [server.port, path])
      expect(await (await dial(target)).call('PING')).toBe('+PONG\r\n');
    expect(engine.call('CONFIG', 'GET', 'port')).toEqual({ port: String(server.port) });
    expect(engine.call('CONFIG', 'GET', 'unixsocket')).toEqual({ unixsocket: path });
    await server.close();
    for (const target of [server.port, path]) await expect(RawConnection.connect(target)).rejects.toThrow();
  });

  it('listens on nothing if any address fails to bind', async () => {
    const { port } = await serve();
    const path = localSocketPath('none');
    await expect(new Engine().listen({ port, path })).rejects.toThrow('EADDRINUSE');
    expect(existsSync(path)).toBe(false);
  });

  it('binds several addresses, and skips unavailable ones that are prefixed with -', async ({ skip }) => {
    skip(!(await hasSecondLoopbackAddress()), 'there is no address 127.0.0.2');
    const engine = new Engine();
    open.push(engine);
    const server = await engine.listen({ host: ['127.0.0.1', '127.0.0.2', '-::1', '-192.0.2.1'] });
    expect(await (await dial(server.port)).call('PING')).toBe('+PONG\r\n');
    expect(engine.call('CONFIG', 'GET', 'bind')).toEqual({ bind: '127.0.0.1 127.0.0.2 -::1 -192.0.2.1' });
  });

  it('logs accepted connections if loglevel is verbose enough', async () => {
    const { engine, port } = await serve();
    const lines: string[] = [];
    engine.on('log', ({ message }) => lines.push(message));
    await dial(port);
    engine.call('CONFIG', 'SET', 'loglevel', 'verbose');
    const client = await dial(port);
    await client.call('PING');
    expect(lines).toEqual([expect.stringMatching(/^Accepted 127\.0\.0\.1:\d+$/)]);
  });

  it('rejects with EADDRINUSE when the port is in use', async () => {
    const { port } = await serve();
    await expect(new Engine().listen({ port })).rejects.toThrow('EADDRINUSE');
  });

  it('closes after QUIT, with the reply written first', async () => {
    const { port } = await serve();
    const socket = connect(port, '127.0.0.1');
    const received = receiveAll(socket);
    socket.write('PING\r\nQUIT\r\nPING\r\n');
    expect(await received).toBe('+PONG\r\n+OK\r\n');
  });

  it('replies to everything that a half-closed client has sent', async () => {
    const { port } = await serve();
    const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
    const received = receiveAll(socket);
    socket.end('PING\r\nECHO hi\r\n');
    expect(await received).toBe('+PONG\r\n$2\r\nhi\r\n');
  });

  it('replies to a half-closed TLS client, and can close while a client keeps its side open', async () => {
    const { engine, port } = await serve({}, { tls: { cert: CERTIFICATE, key: PRIVATE_KEY } });
    const options = { port, host: '127.0.0.1', allowHalfOpen: true, rejectUnauthorized: false };
    const socket = connectTls(options);
    const received = receiveAll(socket);
    socket.end('PING\r\nECHO hi\r\n');
    expect(await received).toBe('+PONG\r\n$2\r\nhi\r\n');
    const idle = connectTls(options);
    idle.write('QUIT\r\n');
    await new Promise((resolve) => idle.once('data', resolve));
    await engine.close();
    idle.destroy();
  });

  it('sends the protocol error of redis-server and then closes the connection', async () => {
    const { port } = await serve();
    const socket = connect(port, '127.0.0.1');
    const received = receiveAll(socket);
    socket.write('PING\r\n*1\r\n+PING\r\n');
    expect(await received).toBe("+PONG\r\n-ERR Protocol error: expected '$', got '+'\r\n");
  });

  it('requires AUTH when a password is set', async () => {
    const { port } = await serve({ password: 'secret' });
    const client = await dial(port);
    expect(await client.call('PING')).toBe('-NOAUTH Authentication required.\r\n');
    expect(await client.call('AUTH', 'wrong')).toContain('WRONGPASS');
    expect(await client.call('AUTH', 'secret')).toBe('+OK\r\n');
    expect(await client.call('PING')).toBe('+PONG\r\n');
  });

  it('rejects connections beyond maxclients', async () => {
    const { engine, port } = await serve();
    engine.call('CONFIG', 'SET', 'maxclients', 1);
    const first = await dial(port);
    expect(await first.call('PING')).toBe('+PONG\r\n');
    expect(await receiveAll(connect(port, '127.0.0.1'))).toBe('-ERR max number of clients reached\r\n');
    expect(engine.core.stats.rejectedConnections).toBe(1);
  });

  it('accepts a large pipeline from a client that reads the replies only afterwards', async () => {
    const { port } = await serve();
    const socket = connect(port, '127.0.0.1');
    open.push({ close: () => socket.destroy() });
    socket.pause();
    const value = 'x'.repeat(100_000);
    const request = `*2\r\n$4\r\nECHO\r\n$${value.length}\r\n${value}\r\n`;
    await new Promise((resolve) => socket.write(request.repeat(300), resolve));
    let received = 0;
    socket.on('data', (chunk: Buffer) => {
      received += chunk.length;
      if (received === 300 * (value.length + 11)) socket.end();
    });
    socket.resume();
    await new Promise((resolve) => socket.on('close', resolve));
    expect(received).toBe(300 * (value.length + 11));
  });

  it('disconnects a client that keeps sending after a protocol error', async () => {
    const { port } = await serve();
    const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
    const flood = setInterval(() => socket.write('more\r\n'), 1);
    open.push({ close: () => socket.destroy() }, { close: () => clearInterval(flood) });
    socket.write('*x\r\n');
    expect(await receiveAll(socket)).toBe('-ERR Protocol error: invalid multibulk length\r\n');
  });

  it('counts clients delayed by CLIENT PAUSE as blocked_clients', async () => {
    const { engine, port } = await serve();
    const held = await dial(port);
    engine.call('CLIENT', 'PAUSE', 60_000, 'WRITE');
    held.send('SET key value\r\n');
    await expect.poll(() => engine.call('INFO', 'clients')).toContain('blocked_clients:1');
    engine.call('CLIENT', 'UNPAUSE');
    expect(await held.read()).toBe('+OK\r\n');
  });

  it('stops reading from a client that has too much unread output', async () => {
    const { engine, port } = await serve();
    const socket = connect(port, '127.0.0.1');
    open.push({ close: () => socket.destroy() });
    socket.pause();
    const size = 32 * 2 ** 20;
    engine.call('SET', 'large', 'x'.repeat(size));
    socket.write('GET large\r\n'.repeat(20));
    const other = await dial(port);
    for (let i = 0; i < 20; i++) await other.call('PING');
    expect(engine.core.stats.outputBytes).toBeGreaterThan(7 * size);
    expect(engine.core.stats.outputBytes).toBeLessThan(10 * size);
  });

  it('disconnects a subscriber that does not read its messages', async () => {
    const { engine, port } = await serve();
    const socket = connect(port, '127.0.0.1');
    open.push({ close: () => socket.destroy() });
    socket.on('error', () => {});
    socket.write('SUBSCRIBE flood\r\n');
    await new Promise((resolve) => socket.once('data', resolve));
    socket.pause();
    const message = 'x'.repeat(1024 * 1024);
    const other = await dial(port);
    for (let i = 0; i < 60 && engine.core.pubsub.subscriberCount('flood' as never) > 0; i++) {
      engine.call('PUBLISH', 'flood', message);
      await other.call('PING');
    }
    expect(engine.core.pubsub.subscriberCount('flood' as never)).toBe(0);
  });

  it('suppresses replies after CLIENT REPLY SKIP and OFF', async () => {
    const { port } = await serve();
    const client = await dial(port);
    client.send(
      'CLIENT REPLY SKIP\r\nECHO a\r\nECHO b\r\nCLIENT REPLY OFF\r\nECHO c\r\nCLIENT REPLY ON\r\nECHO d\r\n',
    );
    expect([await client.read(), await client.read(), await client.read()]).toEqual([
      '$1\r\nb\r\n',
      '+OK\r\n',
      '$1\r\nd\r\n',
    ]);
  });

  it('delays requests during CLIENT PAUSE', async () => {
    const { engine, port } = await serve();
    const client = await dial(port);
    const startMs = performance.now();
    engine.call('CLIENT', 'PAUSE', 50);
    expect(
      await client.pipeline([
        ['ECHO', 'a'],
        ['ECHO', 'b'],
      ]),
    ).toEqual(['$1\r\na\r\n', '$1\r\nb\r\n']);
    expect(performance.now() - startMs).toBeGreaterThan(40);
  });

  it('closes its connections when it closes', async () => {
    const { engine, port } = await serve();
    const socket = connect(port, '127.0.0.1');
    const received = receiveAll(socket);
    await new Promise((resolve) => socket.once('connect', resolve));
    await engine.close();
    expect(await received).toBe('');
  });
});

it('SHUTDOWN stops listening before it closes a connection, so that a client cannot reconnect', async () => {
  const { engine, port } = await serve();
  const client = await dial(port);
  const [close, destroy] = [vi.spyOn(NetServer.prototype, 'close'), vi.spyOn(Socket.prototype, 'destroy')];
  onTestFinished(() => void vi.restoreAllMocks());
  client.send('SHUTDOWN NOSAVE\r\n');
  await expect(client.read()).rejects.toThrow(/closed/);
  await engine.close();
  expect(close.mock.invocationCallOrder[0]).toBeLessThan(destroy.mock.invocationCallOrder[0]!);
});
