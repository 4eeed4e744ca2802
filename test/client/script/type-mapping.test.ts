/** A type mapping that isn't set on the client itself doesn't change the replies of typed scripts. */
import { createClientPool, createCluster, RESP_TYPES } from 'redis';
import { expect, it, onTestFinished } from 'vitest';
import { Cluster, Engine } from '../../../src/index.ts';
import { defineScript } from '../../../src/scripts.ts';

it("returns the declared types if a cluster's nodes have a type mapping", async () => {
  const cluster = await Cluster.start();
  onTestFinished(() => cluster.close());
  const typeMapping = { [RESP_TYPES.NUMBER]: String, [RESP_TYPES.BLOB_STRING]: Buffer };
  const client = createCluster({
    rootNodes: cluster.nodes.map(({ host, port }) => ({ socket: { host, port } })),
    // node-redis obeys this option, although its types omit it.
    defaults: { commandOptions: { typeMapping } } as object,
  });
  await client.connect();
  onTestFinished(() => client.close());
  const script = defineScript({ name: 'pair.lua', source: "return {1, 'text'}", keys: 1 });
  expect(await script(client, 'key')).toEqual([1, 'text']);
});

it("returns strings inside a RESP3 map on a pool's first call, while its mapping is unknown", async () => {
  const engine = new Engine();
  onTestFinished(() => engine.close());
  const { port } = await engine.listen();
  const pool = createClientPool({ socket: { host: '127.0.0.1', port }, RESP: 3 });
  await pool.connect();
  onTestFinished(() => pool.close());
  const script = defineScript({ name: 'map.lua', source: "return {map = {field = 'text'}}", keys: 0 });
  expect(await script(pool)).toEqual({ field: 'text' });
});
