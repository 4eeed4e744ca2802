/** During maintenance, Redis Cloud sends `MOVING`, and the client switches to a new connection without emitting an event. */
import { EventEmitter } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { toInstance } from '../../../src/client/lock/to-instance.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { loadScripts } from '../../../src/locks/redlock/script/scripts.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { enterProject } from '../../support/temporary-project.ts';

const HOST = '127.0.0.1';

const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;
const OPT_IN = /\*5\r\n\$6\r\nCLIENT\r\n\$19\r\nMAINT_NOTIFICATIONS\r\n(\$\d+\r\n[^\r]*\r\n){3}/i;

/** Starts an endpoint in front of a server, which accepts requests for maintenance notifications as Redis Cloud does. */
async function startEndpoint(target: number) {
  const [sockets, notified] = [new Set<Socket>(), new Set<Socket>()];
  const requests = new EventEmitter();
  const endpoint = createServer((client) => {
    const upstream = connect(target, HOST);
    const accept = () => {
      notified.add(client);
      return `*3\r\n${['CLIENT', 'SETNAME', 'notified'].map(bulk).join('')}`;
    };
    client.on('data', (bytes) => requests.emit('data', bytes.toString('latin1'), client));
    client.on('data', (bytes) => upstream.write(bytes.toString('latin1').replace(OPT_IN, accept), 'latin1'));
    upstream.pipe(client);
    for (const socket of [client, upstream]) sockets.add(socket.on('error', () => {}));
  });
  const port = await freePort();
  await new Promise<void>((resolve) => endpoint.listen(port, HOST, resolve));
  const close = () => {
    endpoint.close();
    for (const socket of sockets) socket.destroy();
  };
  onTestFinished(close);
  const announceMove = (to: number) => {
    for (const socket of notified)
      socket.write(`>4\r\n${bulk('MOVING')}:1\r\n:15\r\n${bulk(`${HOST}:${to}`)}`);
  };
  return { port, notified, requests, announceMove, close };
}

describe.each([
  ['node-redis 6', (port: number) => createClient({ url: `redis://${HOST}:${port}` }).connect(), 'destroy'],
  ['ioredis 6', async (port: number) => new Redis(port, HOST), 'disconnect'],
])('%s', (_, open, end) => {
  async function connectThroughEndpoint() {
    enterProject({});
    const engine = await Engine.open({ dir: 'data', appendonly: true, config: { appendfsync: 'always' } });
    const { port } = await engine.listen({ host: HOST, port: 0 });
    const [before, after] = [await startEndpoint(port as number), await startEndpoint(port as number)];
    const client = (await open(before.port)) as Redis;
    onTestFinished(async () => {
      client[end as 'disconnect']();
      await engine.close();
    });
    await client.ping();
    return { before, after, client, instance: toInstance(client, 'one') };
  }

  it('keeps a subscription after MOVING, and follows when the old endpoint closes', async () => {
    const { before, after, client, instance } = await connectThroughEndpoint();
    const heard: string[] = [];
    const hear = (message: string) => void heard.push(message);
    await instance.subscribe?.('channel', hear, () => hear('lost'));
    expect(before.notified.size).toBe(1);

    before.announceMove(after.port);
    await expect.poll(() => after.notified.size).toBe(1);
    await client.publish('channel', 'after the move');
    await expect.poll(() => heard).toEqual(['after the move']);

    await expect.poll(() => JSON.stringify(client.options)).toContain(String(after.port));
    before.close();
    await expect.poll(() => heard).toContain('lost');
    await instance.subscribe?.('channel', hear);
    expect(await client.publish('channel', 'again')).toBeGreaterThan(0);
    await expect.poll(() => heard).toContain('again');
  });

  it.each(['another address', 'the same address'])(
    "doesn't trust a WAITAOF that follows MOVING to %s, because its script ran on the old connection",
    async (target) => {
      const { before, after, instance } = await connectThroughEndpoint();
      const wait = { timeoutMs: 1_000, signal: new AbortController().signal };
      const evaluate = () =>
        instance.evaluateOnDisk?.(
          loadScripts().inspect,
          ['lock:record'],
          ['', 'prefixed', '', 'me', '0'],
          wait,
        );
      await evaluate();

      const sockets = new Set<Socket>();
      for (const { requests } of [before, after])
        requests.on('data', (request, socket) => /EVAL|WAITAOF/i.test(request) && sockets.add(socket));
      before.requests.once('data', () =>
        before.announceMove(target === 'another address' ? after.port : before.port),
      );
      await expect(evaluate()).rejects.toThrow('the connection was lost');
      expect(sockets.size).toBe(2);
      await expect(evaluate()).resolves.toBeDefined();
    },
  );
});
