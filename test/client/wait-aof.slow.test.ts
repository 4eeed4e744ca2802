/** node-redis's Sentinel clients resend a command after a lost connection, and up to version 6.0 they don't report that loss. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { toInstance } from '../../src/client/lock/to-instance.ts';
import { createScript } from '../../src/client/transport/script.ts';
import { findOnPath } from '../support/installed.ts';
import { RedisProcess } from '../support/redis/redis-process.ts';
import { type Sentinel, startSentinel } from '../support/redis/redis-sentinel.ts';
import { TcpProxy } from '../support/redis/tcp-proxy.ts';
import { SENTINEL_ROWS } from './client-version.ts';

const WRITE = createScript('inspect', "redis.call('SET', KEYS[1], 1) return 'written by the script'");

describe.skipIf(findOnPath('redis-server-8') === undefined)('waitForDisk (needs redis-server-8)', () => {
  let server: RedisProcess;
  let proxy: TcpProxy;
  let sentinel: Sentinel;
  beforeAll(async () => {
    server = await RedisProcess.start(['--appendonly', 'yes', '--appendfsync', 'always'], 'redis-server-8');
    proxy = await TcpProxy.startForPort(server.port);
    sentinel = await startSentinel(proxy.port);
  });
  afterAll(() => Promise.all([sentinel.server.stop(), proxy.close(), server.stop()]));

  it.each(SENTINEL_ROWS.filter(({ library }) => library === 'node-redis'))(
    'fails if $title loses its connection',
    async ({ open }) => {
      const { client, end } = await open(sentinel.port);
      onTestFinished(async () => void (await end()));
      const instance = toInstance(client, 'one');
      const write = () =>
        instance.evaluateOnDisk?.(WRITE, ['k'], [], {
          timeoutMs: 20_000,
          signal: new AbortController().signal,
        });
      expect(await write()).toBe('written by the script');
      proxy.dropReplyContaining('written by the script');
      await expect(write()).rejects.toThrow(/closed|ECONNRESET/);
      await expect.poll(write).toBe('written by the script');
    },
  );
});
