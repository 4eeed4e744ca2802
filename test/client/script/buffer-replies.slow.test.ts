import { Redis } from 'ioredis';
import { createClient } from 'redis';
import * as redis47 from 'redis-4.7';
import { expect, it } from 'vitest';
import { Cluster, Engine } from '../../../src/index.ts';
import { defineScript, type ScriptClient } from '../../../src/scripts.ts';

const pack = defineScript<[key: string], [string, number, readonly (string | null)[]]>({
  name: 'pack.lua',
  source: "return {cmsgpack.pack({300}), 1, {redis.status_reply('OK'), false}}",
  keys: 1,
});

it('buffer() returns Buffers with every supported client', async () => {
  const engine = new Engine();
  const { port = 0, close } = await engine.listen({ port: 0 }).then((server) => ({
    port: server.port,
    close: () => server.close(),
  }));
  const cluster = await Cluster.start({ masters: 1 });
  const ioredis = new Redis(port);
  const client = await createClient({ socket: { port } }).connect();
  const older = redis47.createClient({ socket: { port } });
  const olderCluster = redis47.createCluster({ rootNodes: [...cluster.nodeRedis().rootNodes] });
  await Promise.all([older.connect(), olderCluster.connect()]);

  for (const each of [engine, ioredis, client, older, olderCluster] as readonly ScriptClient[]) {
    engine.call('SCRIPT', 'FLUSH');
    const [packed, one, [status, nothing]] = await pack.buffer(each, 'a');
    expect([packed.toString('hex'), one, status?.toString(), nothing]).toEqual(['91cd012c', 1, 'OK', null]);
  }

  ioredis.disconnect();
  client.destroy();
  await Promise.all([older.disconnect(), olderCluster.disconnect()]);
  await Promise.all([close(), cluster.close()]);
});

it('buffer() rejects an unsupported client, and lists the supported ones', async () => {
  const client = { eval: async () => 0, evalsha: async () => 0 };
  await expect(pack.buffer(client, 'a')).rejects.toThrow(
    new TypeError('buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine'),
  );
});
