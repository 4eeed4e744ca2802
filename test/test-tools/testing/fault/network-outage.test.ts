/** Tests how connecting fails after `servers.stop`, for each kind of client. */
import { connect } from 'node:net';
import { getSystemErrorName } from 'node:util';
import { Redis as RealRedis } from 'ioredis';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { servers } from '../../../../src/ioredis.ts';
import { createCluster } from '../../../../src/redis.ts';
import { oracleAvailable } from '../../../support/redis/oracle.ts';
import { RedisProcess } from '../../../support/redis/redis-process.ts';
import { connectIoredis, createNodeRedis, nextEvent, URL } from './clients.ts';

afterEach(() => servers.reset());

const fetchPing = (signal: AbortSignal | null = null) =>
  servers.router.fetch(URL, new Request('http://outage/ping', { signal }));

it.each([
  ['ECONNREFUSED', 'connect ECONNREFUSED outage:6379'],
  ['ETIMEDOUT', 'connect ETIMEDOUT outage:6379'],
  ['EHOSTUNREACH', 'connect EHOSTUNREACH outage:6379'],
  ['ENETUNREACH', 'connect ENETUNREACH outage:6379'],
  ['ENOTFOUND', 'getaddrinfo ENOTFOUND outage'],
  ['EAI_AGAIN', 'getaddrinfo EAI_AGAIN outage'],
] as const)('connecting fails with %s until the server is started', async (code, message) => {
  await servers.stop(URL, { connect: code });
  const redis = connectIoredis();
  const error = (await nextEvent(redis, 'error')) as { errno: number };
  expect(error).toMatchObject({ code, message });
  expect(getSystemErrorName(error.errno)).toBe(code === 'ENOTFOUND' ? 'EAI_NONAME' : code);
  await expect(createNodeRedis({ reconnectStrategy: false }).connect()).rejects.toMatchObject({
    code,
    message,
  });
  await expect(fetchPing()).rejects.toMatchObject({ message: 'fetch failed', cause: { code } });
  const cluster = createCluster({
    rootNodes: [{ url: URL }],
    defaults: { socket: { reconnectStrategy: false } },
  });
  const [clusterError] = await Promise.all([
    nextEvent(
      cluster.on('error', () => {}),
      'error',
    ),
    cluster.connect().catch(() => {}),
  ]);
  expect(clusterError).toMatchObject({ code });
  await servers.start(URL);
  expect(await redis.ping()).toBe('PONG');
});

it.skipIf(!oracleAvailable)(
  "connecting hangs until the client's timeout, as with a host that drops the packets",
  async () => {
    // The kernel drops them once the backlog of a stopped process is full.
    const real = await RedisProcess.start(['--tcp-backlog', '1']);
    onTestFinished(() => real.stop());
    real.stall();
    const fillers = [1, 2, 3].map(() => connect(real.port, '127.0.0.1').on('error', () => {}));
    onTestFinished(() => fillers.forEach((socket) => void socket.destroy()));
    await nextEvent(fillers[0]!, 'connect');
    const options = { connectTimeout: 20, retryStrategy: () => null };
    const expected = await nextEvent(new RealRedis(real.port, '127.0.0.1', options), 'error');

    await servers.stop(URL, { connect: 'hang' });
    expect(await nextEvent(connectIoredis(options), 'error')).toEqual(expected);
    await expect(createNodeRedis({ connectTimeout: 20, reconnectStrategy: false }).connect()).rejects.toThrow(
      'Connection timeout',
    );
    await expect(fetchPing(AbortSignal.timeout(5))).rejects.toMatchObject({ name: 'TimeoutError' });
  },
);

it('an invalid outage changes nothing', async () => {
  await expect(servers.stop(URL, { connect: 'ENOPE' as never })).rejects.toThrow(
    'connect must be one of hang,',
  );
  expect(await connectIoredis().ping()).toBe('PONG');
});
