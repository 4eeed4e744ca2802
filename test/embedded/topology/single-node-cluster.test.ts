import { afterEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import {
  isSingleNodeConfig,
  startSingleNodeCluster,
} from '../../../src/embedded/topology/single-node-cluster.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

const closing: { close(): unknown }[] = [];
afterEach(async () => {
  for (const each of closing.splice(0).reverse()) await each.close();
});

/** Starts a node, and returns it with a client and the configuration files that it saves. */
async function start(
  savedConfig?: string,
): Promise<{ engine: Engine; client: RawConnection; files: string[] }> {
  const engine = new Engine({ clock: 'manual' });
  closing.push(engine);
  const { port } = await engine.listen();
  const client = await RawConnection.connect(port);
  closing.push(client);
  const files: string[] = [];
  startSingleNodeCluster(engine.core, { port: 7000, savedConfig, saveConfig: (text) => files.push(text) });
  return { engine, client, files };
}

describe('a single-node cluster', () => {
  it('announces its new port after CONFIG SET port', async () => {
    const { client } = await start();
    const port = await freePort();
    await client.call('CLUSTER', 'ADDSLOTS', '0');
    expect(await client.call('CONFIG', 'SET', 'port', `${port}`)).toBe('+OK\r\n');
    expect(await client.call('CLUSTER', 'SLOTS')).toContain(`:${port}\r\n`);
  });

  it('accepts cross-slot commands until slots are assigned, and then replies CROSSSLOT', async () => {
    const { engine, client } = await start();
    expect(await client.call('MSET', 'a', '1', 'b', '2')).toBe('+OK\r\n');
    expect(await client.call('EVAL', "return redis.call('GET', 'b')", '1', 'a')).toBe('$1\r\n2\r\n');
    await client.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
    engine.clock.advance(100);
    expect(await client.call('GET', 'a')).toBe('$1\r\n1\r\n');
    expect(await client.call('MGET', 'a', 'b')).toContain('CROSSSLOT');
    expect(await client.call('CLUSTER', 'MEET', '127.0.0.1', '7001')).toContain('cannot join');
  });

  it('restores its ID, epochs and slots after a restart', async () => {
    const first = await start();
    await first.client.call('CLUSTER', 'ADDSLOTS', '1', '2', '3', '7');
    await first.client.call('CLUSTER', 'SET-CONFIG-EPOCH', '5');
    const saved = first.files.at(-1) ?? '';
    expect(saved).toMatch(
      /^[0-9a-f]{40} :7000@17000 myself,master - 0 0 5 connected 1-3 7\nvars currentEpoch 5 /,
    );
    expect(isSingleNodeConfig(saved)).toBe(true);
    expect(isSingleNodeConfig(saved + saved)).toBe(false);
    const second = await start(saved);
    second.engine.clock.advance(100);
    expect(second.files).toEqual([]);
    for (const request of [
      ['CLUSTER', 'MYID'],
      ['CLUSTER', 'SLOTS'],
    ] as const)
      expect(await second.client.call(...request)).toBe(await first.client.call(...request));
  });
});
