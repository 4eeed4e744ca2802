/** Nothing is left of the connections that tidelock opens for itself. */
import { Redis } from 'ioredis';
import { Redis as Redis5 } from 'ioredis5';
import { Redis as Valkey } from 'iovalkey';
import * as redis6 from 'redis';
import * as redis47 from 'redis-4.7';
import * as redis50 from 'redis-5.0';
import * as redis60 from 'redis-6.0';
import * as redis5 from 'redis5';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { toInstance } from '../../src/client/lock/to-instance.ts';
import { Engine } from '../../src/embedded/engine/engine.ts';
import { Redlock } from '../../src/redlock.ts';
import { freePort } from '../support/redis/guarded-server.ts';
import { oracleAvailable } from '../support/redis/oracle.ts';
import { RedisProcess } from '../support/redis/redis-process.ts';
import { askSentinel, MASTER_NAME, startSentinel } from '../support/redis/redis-sentinel.ts';
import { until } from '../support/until.ts';

describe.skipIf(!oracleAvailable)('with failoverDetector (needs redis-server)', () => {
  it.each([
    ['ioredis 6', Redis],
    ['ioredis 5', Redis5],
    ['iovalkey', Valkey],
  ])(
    '%s keeps no connection to a sentinel after the master has restarted during a wait',
    async (_, Client) => {
      const master = await RedisProcess.start();
      const sentinel = await startSentinel(master.port);
      onTestFinished(() => Promise.all([master.stop(), sentinel.server.stop()]).then(() => {}));
      const options = {
        name: MASTER_NAME,
        sentinels: [{ host: '127.0.0.1', port: sentinel.port }],
        failoverDetector: true,
      };
      const client = new (Client as typeof Redis)(options).on('error', () => {});
      const [rival, locks] = [0, 1].map(() => new Redlock([client], { restart: 'nothing' })) as [
        Redlock,
        Redlock,
      ];
      await rival.acquire('job', 60_000);
      const waiting = locks.using('job', { waitMs: 30_000 }, () => {});
      await until('it to subscribe', async () => (await master.call('PUBSUB', 'CHANNELS')).includes('lock:'));
      await master.restartEmpty();
      await waiting;
      await Promise.all([rival.close(), locks.close()]);
      client.disconnect();
      await expect
        .poll(() => askSentinel(sentinel.port, 'CLIENT', 'LIST'), { timeout: 10_000 })
        .not.toContain(' sub=1 ');
    },
  );
});

async function connectNodeRedis(library: unknown, options: object = {}) {
  const [engine, port] = [new Engine(), await freePort()];
  const server = await engine.listen({ host: '127.0.0.1', port });
  const client = (library as typeof redis6).createClient({ url: `redis://127.0.0.1:${port}`, ...options });
  await client.on('error', () => {}).connect();
  onTestFinished(async () => {
    await (client.destroy ?? client.disconnect).call(client);
    await engine.close();
  });
  const instance = toInstance(client, 'redis');
  // The first subscription looks up the key prefix.
  (await instance.subscribe?.('warm', () => {}))?.();
  return { engine, server, client, instance };
}

const VERSIONS = [
  ['5.0', redis50],
  ['5', redis5],
  ['6.0', redis60],
  ['6', redis6],
] as const;

it.each(VERSIONS)('node-redis %s disposes of a duplicate whose connection is lost', async (_, library) => {
  let subscribers = 0;
  const subscribe = async () => {
    subscribers++;
    return [{ username: 'default', password: 'any' }, { dispose: () => subscribers-- }];
  };
  const credentialsProvider = {
    type: 'streaming-credentials-provider',
    subscribe,
    onReAuthenticationError() {},
  };
  const { engine, instance } = await connectNodeRedis(library, { credentialsProvider });
  await instance.subscribe?.('news', () => {});
  expect(subscribers).toBe(2);
  engine.call('CLIENT', 'KILL', 'TYPE', 'pubsub');
  await expect.poll(() => subscribers).toBe(1);
});

it.each([['4.7', redis47], ...VERSIONS] as const)(
  'node-redis %s closes a duplicate that is discarded while it is connecting',
  async (_, library) => {
    const { engine, client, instance } = await connectNodeRedis(library);
    const duplicate = client.duplicate.bind(client);
    vi.spyOn(client, 'duplicate').mockImplementation((options) => {
      queueMicrotask(() => void instance.close?.());
      return duplicate(options);
    });
    instance.subscribe?.('news', () => {}).catch(() => {});
    await until('the duplicate', () => vi.mocked(client.duplicate).mock.calls.length > 0);
    // A connection that was left behind would have arrived before this one.
    const later = await duplicate().connect();
    await later.ping();
    await (later.destroy ?? later.disconnect).call(later);
    await expect
      .poll(
        () =>
          String(engine.call('CLIENT', 'LIST'))
            .trim()
            .split('\n')
            .filter((line) => !line.includes('client|list')).length,
      )
      .toBe(1);
  },
);
