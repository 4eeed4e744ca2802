/** `waitForDisk` on the node-redis clients whose connections can only be reached past a wrapper. */
import { createClientPool, createSentinel } from 'redis';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Redlock } from '../../../src/redlock.ts';
import { isInstalled } from '../../support/redis/oracle.ts';
import { RedisProcess } from '../../support/redis/redis-process.ts';
import { MASTER_NAME, startSentinel } from '../../support/redis/redis-sentinel.ts';
import { bindMethods, rewriteKeys } from '../wrapper.ts';

const host = '127.0.0.1';
const poolOf = (port: number, keyPrefix?: string) => ({
  socket: { host, port },
  ...(keyPrefix && { keyPrefix }),
});

async function sentinelOf(masterPort: number) {
  const { server, port } = await startSentinel(masterPort);
  onTestFinished(() => server.stop());
  return { name: MASTER_NAME, sentinelRootNodes: [{ host, port }] };
}

describe.skipIf(!isInstalled('redis-server-8'))('waitForDisk (needs redis-server-8)', () => {
  it.each([
    [
      'a binding proxy of a pool with keyPrefix',
      'app:',
      (port: number) => bindMethods(createClientPool(poolOf(port, 'app:'))),
    ],
    [
      'a key-rewriting proxy of a pool',
      'app:',
      (port: number) => rewriteKeys(createClientPool(poolOf(port)), 'app:'),
    ],
    [
      'a key-rewriting proxy of a Sentinel client',
      'app:',
      async (port: number) => rewriteKeys(createSentinel(await sentinelOf(port)), 'app:'),
    ],
  ])('locks and releases the right key through %s', async (_, prefix, create) => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const server = await RedisProcess.start(
      ['--appendonly', 'yes', '--appendfsync', 'always'],
      'redis-server-8',
    );
    onTestFinished(() => server.stop());
    const client = await create(server.port);
    await client.connect();
    onTestFinished(async () => void (await client.destroy()));
    const locks = new Redlock([client], {
      waitForDisk: true,
      instanceTimeoutMs: 20_000,
      quarantineNewServers: false,
    });
    onTestFinished(() => locks.close());
    for (const name of ['first', 'second']) {
      const lock = await locks.acquire(name);
      expect(await server.keys(`*lock:{${name}}`)).toEqual([`${prefix}lock:{${name}}`]);
      expect((await lock.release()).wasHeld).toBe(true);
    }
    expect(await server.call('INFO', 'commandstats')).toContain('cmdstat_waitaof');
  });
});
