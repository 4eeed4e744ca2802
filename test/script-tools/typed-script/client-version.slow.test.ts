/** Typed scripts and libraries with each supported client and version, on redis-server and on a cluster of three masters. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Redlock } from '../../../src/redlock.ts';
import { defineLibrary, defineScript, type ScriptClient, type ScriptPipeline } from '../../../src/scripts.ts';
import { CLIENT_ROWS, LEGACY_ROW, type OpenClient } from '../../client/client-version.ts';
import { clusterAvailable, type RedisCluster, startCluster } from '../../support/redis/redis-cluster.ts';
import { RedisProcess } from '../../support/redis/redis-process.ts';

type Batch = ScriptPipeline & { exec(): Promise<unknown>; execAsPipeline?(): Promise<unknown>; v4?: Batch };
type Client = ScriptClient & { multi(): Batch; pipeline?(): Batch };

const BODY = "return {redis.call('INCRBY', KEYS[1], ARGV[1]), 'é'}";
/** Enough keys that a client which picks nodes at random is practically certain to miss. */
const KEYS = Array.from({ length: 12 }, (_, index) => `count:${index}`);

const LONG_TIMEOUT = { instanceTimeoutMs: 20_000 };

/** Defines a script and a function that no server has seen yet. */
function defineScriptAndFunction(id: number) {
  type Args = [key: string, by: number];
  const script = defineScript<Args>({ name: 'add.lua', keys: 1, source: `${BODY} -- ${id}` });
  const library = defineLibrary({
    name: 'add.lua',
    source: `#!lua name=add${id}\nredis.register_function('add${id}', function(KEYS, ARGV) ${BODY} end)`,
  });
  return { script, function: library.defineFunction<Args>({ name: `add${id}`, keys: 1 }) };
}

/** Runs one queued call, and returns its reply. ioredis wraps each reply in `[error, reply]`. */
async function runBatch(client: Client, kind: string, add: (batch: Batch) => void): Promise<unknown> {
  const isIoredis = client.pipeline !== undefined;
  const batch = (kind === 'pipeline' ? client.pipeline?.() : undefined) ?? client.multi();
  add(batch);
  const promises = batch.v4?.exec === undefined ? batch : batch.v4;
  const replies = kind === 'pipeline' && !isIoredis ? batch.execAsPipeline?.() : promises.exec();
  const [reply] = (await replies) as unknown[][];
  return isIoredis ? (reply?.[0] ?? reply?.[1]) : reply;
}

describe.skipIf(!clusterAvailable)(
  'typed functions on real servers (needs redis-server and redis-cli)',
  () => {
    let single: RedisProcess;
    let cluster: RedisCluster;
    beforeAll(async () => {
      [single, cluster] = await Promise.all([RedisProcess.start([]), startCluster()]);
    });
    afterAll(() => Promise.all([single.stop(), cluster.stop()]));

    async function countRedirections(): Promise<number> {
      const reports = await Promise.all(cluster.servers.map((server) => server.call('INFO', 'errorstats')));
      return reports.reduce((sum, report) => sum + Number(/MOVED:count=(\d+)/.exec(report)?.[1] ?? 0), 0);
    }

    describe.each([...CLIENT_ROWS, LEGACY_ROW].map((row, id) => ({ ...row, id })))(
      '$title',
      ({ isCluster, open, id }) => {
        let opened: OpenClient;
        beforeAll(async () => {
          opened = await open(isCluster ? (cluster.nodes[0]?.port as number) : single.port);
        });
        afterAll(() => opened.end());

        it.each(Object.entries(defineScriptAndFunction(id)))(
          'sends a %s to the master that owns its key',
          async (kind, add) => {
            const client = opened.client as Client;
            const before = await countRedirections();
            for (const key of KEYS.map((name) => `${name}:${kind}:${id}`)) {
              expect(await add(client, key, 1)).toEqual([1, 'é']);
              expect(await add.buffer(client, key, 1)).toEqual([2, Buffer.from('é')]);
              expect(await runBatch(client, 'pipeline', (batch) => add.addTo(batch, key, 1))).toEqual([
                3,
                'é',
              ]);
              expect(await runBatch(client, 'multi', (batch) => add.addTo(batch, key, 1))).toEqual([4, 'é']);
            }
            expect(await countRedirections()).toBe(before);
          },
        );

        if (isCluster)
          it("sends a lock's scripts to the master that owns its key", async () => {
            const locks = new Redlock([opened.client], LONG_TIMEOUT);
            const before = await countRedirections();
            for (const key of KEYS) await locks.using(`${key}:lock:${id}`, () => {});
            expect(await countRedirections()).toBe(before);
          });
      },
    );
  },
);
