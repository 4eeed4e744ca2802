/** A replica whose heap has no room for two datasets drops the old one during a full sync, but keeps its files. */
import { readFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { MemoryBudget, processMemoryBudget } from '../../../../src/base/memory/free-memory.ts';
import { Engine, type OpenOptions } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { infoOf, replicationOf } from '../../../support/replication/engines.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';

let dir = '';
beforeEach(() => {
  dir = createTemporaryDirectory();
});

/** Makes the next reservation of memory fail, as it does when the old data fills the heap. */
function fillHeap(): void {
  const spy = vi.spyOn(MemoryBudget.prototype, 'tryReserve').mockReturnValueOnce(false);
  onTestFinished(() => spy.mockRestore());
}

/** Starts a full sync from a master that sends all of its snapshot but the end. */
async function startSync(replica: Engine) {
  await using source = new Engine();
  source.call('SET', 'k', 'new');
  await source.save(join(dir, 'master.rdb'));
  const snapshot = readFileSync(join(dir, 'master.rdb'));
  let link: Socket | undefined;
  const master = createServer((socket) =>
    socket
      .on('error', () => {})
      .on('data', (request) => {
        if (link !== undefined) return;
        const replies = String(request).match(/^\*/gm) ?? [];
        if (!request.includes('PSYNC')) return void socket.write('+OK\r\n'.repeat(replies.length));
        link = socket;
        fillHeap();
        socket.write(`+FULLRESYNC ${'a'.repeat(40)} 0\r\n$${snapshot.length}\r\n`);
        socket.write(snapshot.subarray(0, -9));
      }),
  );
  await new Promise<void>((resolve) => master.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void master.close());
  replica.call('REPLICAOF', '127.0.0.1', (master.address() as { port: number }).port);
  await until('the old data to be dropped', () => replica.core.keyspace.isLoading);
  const after = async (step: () => unknown): Promise<void> => {
    step();
    await until('the end of the sync', () => !replica.core.keyspace.isLoading);
  };
  return {
    finish: () => after(() => link?.write(snapshot.subarray(-9))),
    fail: () => after(() => link?.destroy()),
  };
}

async function openReplica(options: Partial<OpenOptions>): Promise<Engine> {
  const replica = await Engine.open({ dir, clock: 'manual', ...options });
  replica.call('SET', 'k', 'old');
  if (options.appendonly !== true) replica.call('SAVE');
  return replica;
}

async function readValue(): Promise<unknown> {
  await using engine = await Engine.open({ dir });
  return engine.call('GET', 'k');
}

describe.each([{ appendonly: true, save: '' }, { save: '1 1' }])(
  'with the options %j, a replica',
  (options) => {
    it('answers LOADING until the new data is complete, and then saves that', async () => {
      const replica = await openReplica(options);
      const { finish } = await startSync(replica);
      expect(() => replica.call('GET', 'k')).toThrow('LOADING');
      await expect(replica.save()).rejects.toThrow('still loading');
      await finish();
      expect([replica.call('GET', 'k'), infoOf(replica).master_link_status]).toEqual(['new', 'up']);
      await replica.close();
      expect(await readValue()).toBe('new');
    });

    it.each(['close()', 'SHUTDOWN SAVE'])('leaves the old data in its files after %s', async (way) => {
      const replica = await openReplica(options);
      await startSync(replica);
      replica.clock.advance(5_000);
      if (way !== 'close()') new EngineConnection(replica).call(way.split(' '));
      await replica.close();
      expect(await readValue()).toBe('old');
    });

    it('loads its files again if the sync fails, and can be promoted', async () => {
      const replica = await openReplica(options);
      await (await startSync(replica)).fail();
      replica.call('REPLICAOF', 'NO', 'ONE');
      replica.call('APPEND', 'k', '+');
      await replica.close();
      expect(await readValue()).toBe('old+');
    });
  },
);

it("a replica without files can't be promoted after the sync has failed", async () => {
  await using replica = new Engine({ clock: 'manual' });
  replica.call('SET', 'k', 'old');
  await (await startSync(replica)).fail();
  expect([replica.call('DBSIZE'), infoOf(replica).slave_priority]).toEqual([0, '0']);
  expect(() => replica.call('REPLICAOF', 'NO', 'ONE')).toThrow('dropped its data');
});

it('a replica of an engine in the same process drops its old data too', async () => {
  await using master = new Engine();
  master.call('SET', 'k', 'new');
  const log: string[] = [];
  const replica = await openReplica({ appendonly: true });
  replica.on('log', ({ message }) => log.push(message));
  replica.core.memory.budget = {
    tryReserve: (bytes) => processMemoryBudget.delegate?.tryReserve(bytes) ?? true,
  };
  fillHeap();
  replicationOf(replica).replicateFrom(master.core);
  expect(log).toContainEqual(expect.stringContaining('Flushing old data'));
  await replica.close();
  expect(await readValue()).toBe('new');
});
