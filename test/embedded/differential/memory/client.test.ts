/** Tests that a client's memory usage grows as in redis-server, which uses it to enforce maxmemory-clients. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';

const many = (name: string, length = 100): readonly string[] =>
  Array.from({ length }, (_, i) => `${name}:${i}`);

/** Each activity runs on its own connection. */
const ACTIVITIES: Readonly<Record<string, readonly (readonly string[])[]>> = {
  'watched keys': [['WATCH', ...many('key')]],
  // A hash table is temporarily larger while it is being resized.
  channels: [['SUBSCRIBE', ...many('channel', 4)]],
  patterns: [['PSUBSCRIBE', ...many('channel*')]],
  'shard channels': [['SSUBSCRIBE', ...many('channel', 4)]],
  'queued commands': [['MULTI'], ['SET', 'key', 'x'.repeat(1000)], ['MGET', ...many('key')]],
  'a blocked request': [['BLPOP', 'x'.repeat(5000), '0']],
};

// vitest.config.ts leaves this file out for newer servers, whose data structures have different sizes.
describe.skipIf(!oracleAvailable)(
  "a client's memory usage grows as in redis-server (needs redis-server)",
  () => {
    let oracle: Oracle;
    const engine = new Engine();
    let port: number;
    beforeAll(async () => {
      oracle = await requireOracle(['--enable-debug-command', 'yes']);
      ({ port } = await engine.listen());
    });
    afterAll(async () => {
      await engine.close();
      await oracle.stop();
    });

    async function growth(at: number, commands: readonly (readonly string[])[]): Promise<number> {
      const watcher = await RawConnection.connect(at);
      await watcher.call('DEBUG', 'REPLYBUFFER', 'RESIZING', '0');
      const client = await RawConnection.connect(at);
      const [, id = ''] = /:(\d+)/.exec(await client.call('CLIENT', 'ID')) ?? [];
      const describeClient = () => watcher.call('CLIENT', 'LIST', 'ID', id);
      const size = async () => Number(/tot-mem=(\d+)/.exec(await describeClient())?.[1]);
      const before = await size();
      for (const args of commands) {
        if (args[0] === 'BLPOP') {
          client.send(`${args.join(' ')}\r\n`);
          await expect.poll(describeClient).toContain(' flags=b ');
        } else await client.call(...args);
      }
      const after = await size();
      client.close();
      watcher.close();
      return after - before;
    }

    it.each(Object.entries(ACTIVITIES))('with %s', async (_activity, commands) => {
      const theirs = await growth(oracle.port, commands);
      expect(await growth(port, commands)).toBe(theirs);
      expect(theirs).toBeGreaterThan(0);
    });
  },
);
