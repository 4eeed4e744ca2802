/** Callers that use real sockets, or wait for the thread pool. */
import { spawn } from 'node:child_process';
import { scrypt } from 'node:crypto';
import { once } from 'node:events';
import { createServer, get, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { Worker } from 'node:worker_threads';
import type { Redis } from 'ioredis';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';

afterEach(() => vi.restoreAllMocks());

/** Keeps the thread pool busy for a few milliseconds. */
const hash = () => new Promise((resolve) => scrypt('password', 'salt', 8, { N: 1024 }, resolve));

async function withTimeout(work: Promise<unknown>): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error('timed out')), 4_000);
  });
  await Promise.race([work, timeout]).finally(() => clearTimeout(timer));
}

/** A server in another thread, which answers after 10 ms. */
const SLOW_SERVER = `
const server = require('node:net').createServer((socket) => socket.on('data', () => setTimeout(() => socket.write('row'), 10)));
server.listen(0, '127.0.0.1', () => require('node:worker_threads').parentPort.postMessage(server.address().port));`;

it("waits for a real socket instead of firing the caller's timeout, and names its address", async () => {
  const worker = new Worker(SLOW_SERVER, { eval: true, execArgv: [] });
  onTestFinished(async () => void (await worker.terminate()));
  const [port] = await once(worker, 'message');
  const query = async (redis: Redis) => {
    const socket = connect(port, '127.0.0.1');
    socket.write('query');
    await withTimeout(once(socket, 'data'));
    socket.destroy();
    return redis.incr('queries');
  };
  expect(await noVerdictOf({ clients: [query, query] })).toContain(
    `the callers talked to 127.0.0.1:${port}, which the explorer doesn't control`,
  );
});

it('ignores writes to a child process that come from outside the callers', async () => {
  const child = spawn(process.execPath, ['-e', 'process.stdin.resume()']);
  const pings = setInterval(() => child.stdin.write('ping'), 1);
  onTestFinished(() => {
    clearInterval(pings);
    child.stdin.end();
  });
  const count = async (redis: Redis) => {
    await hash();
    return redis.incr('visits');
  };
  expect(await explore({ clients: [count, count] })).toMatchObject({ isComplete: true });
});

it("waits for real work in Node's thread pool, such as hashing, instead of firing the caller's virtual timeout", async () => {
  const signIn = async (redis: Redis) => {
    await withTimeout(hash());
    return redis.incr('sessions');
  };
  expect(await explore({ clients: [signIn, signIn] })).toMatchObject({ isComplete: true });
});

it("finds a race in commands sent by a caller's own HTTP server, and closes that server if the caller crashes", async () => {
  const servers: Server[] = [];
  const request = (count: (redis: Redis) => Promise<unknown>) => async (redis: Redis) => {
    const server = createServer((_, response) => void count(redis).then(() => response.end()));
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const [response] = await once(get({ host: '127.0.0.1', port, agent: false }), 'response');
    await once(response.resume(), 'end');
    server.close();
  };
  const racy = request(async (redis) => redis.set('total', Number(await redis.get('total')) + 1));
  expect(await messageOf(explore({ clients: [racy, racy] }))).toMatch(/^Race condition: total is 1/);
  const atomic = request(async (redis) => redis.incr('total').then(() => redis.get('total')));
  const exploration = explore({
    clients: [atomic, atomic],
    faults: ['crash'],
    finally: () => {},
  });
  expect(await exploration).toMatchObject({ isComplete: true });
  expect(servers.filter(({ listening }) => listening)).toEqual([]);
});
