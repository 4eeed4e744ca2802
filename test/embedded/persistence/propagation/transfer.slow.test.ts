/** Tests that whatever a command can store survives each way of moving data between two engines. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { seedEngine } from '../../../../src/cli/data/source.ts';
import { COMPAT_SERVERS, type CompatServer } from '../../../../src/embedded/compat/compat.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { writeRdbSync } from '../../../../src/embedded/persistence/snapshot/dataset-writer.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { RawConnection } from '../../../support/redis/oracle.ts';
import { infoOf } from '../../../support/replication/engines.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';
import { type Detail, describeData } from './describe-data.ts';
import { type Request, START_MS } from './requests.ts';
import { findEffectiveRequests, isolate } from './stored-values.ts';

/** How long a replica waits before it reconnects. */
const RECONNECT_MS = 1000;

function start(compat: CompatServer | undefined, world = new ManualWorld({ startMs: START_MS })): Engine {
  const engine = new Engine({ ...(compat && { compat }), world });
  onTestFinished(() => engine.close());
  return engine;
}

function run(engine: Engine, requests: readonly Request[]): void {
  const connection = new EngineConnection(engine);
  for (const request of requests) connection.call(request);
}

function waitForSync(replica: Engine, master: Engine): Promise<void> {
  return until('the replica to catch up', () => {
    const { master_link_status, master_repl_offset, replica_error } = infoOf(replica);
    expect(replica_error).toBeUndefined();
    return master_link_status === 'up' && master_repl_offset === infoOf(master).master_repl_offset;
  });
}

function* keysByDatabase(engine: Engine): Generator<[db: number, keys: string[]]> {
  for (const { index } of engine.core.keyspace.databases.filter(({ size }) => size > 0)) {
    engine.call('SELECT', index);
    yield [index, engine.call('KEYS', '*') as string[]];
  }
}

function copyFunctions(from: Engine, to: Engine): Engine {
  to.call('FUNCTION', 'RESTORE', from.callBuffer('FUNCTION', 'DUMP') as Buffer);
  return to;
}

function copyWithDump(from: Engine, to: Engine): Engine {
  for (const [db, keys] of keysByDatabase(from)) {
    to.call('SELECT', db);
    for (const key of keys) {
      const expiresAtMs = String(from.call('PEXPIRETIME', key)).replace('-1', '0');
      to.call('RESTORE', key, expiresAtMs, from.callBuffer('DUMP', key) as Buffer, 'ABSTTL');
    }
  }
  return copyFunctions(from, to);
}

async function copyWithMigrate(from: Engine, fromPort: number, to: Engine): Promise<Engine> {
  const { port } = await to.listen();
  const client = await RawConnection.connect(fromPort);
  onTestFinished(() => client.close());
  for (const [db, keys] of keysByDatabase(from)) {
    await client.call('SELECT', `${db}`);
    const target = ['127.0.0.1', `${port}`, '', `${db}`, '30000'];
    expect(await client.call('MIGRATE', ...target, 'COPY', 'KEYS', ...keys)).toBe('+OK\r\n');
  }
  return copyFunctions(from, to);
}

describe.each([undefined, ...COMPAT_SERVERS])('with compat %s', (compat) => {
  it('the result of every write command and option survives every way of moving data', async () => {
    const requests = isolate(findEffectiveRequests(compat));
    const dir = createTemporaryDirectory();
    const world = new ManualWorld({ startMs: START_MS - RECONNECT_MS });
    const config = { appendfsync: 'no', 'repl-backlog-size': '16mb' };
    const options = { ...(compat && { compat }), world, dir, appendonly: true, save: '', config };
    await using master = await Engine.open(options);
    const { port } = await master.listen();

    const early = start(compat, world);
    early.call('REPLICAOF', '127.0.0.1', port);
    await waitForSync(early, master);
    master.call('CLIENT', 'KILL', 'TYPE', 'replica');
    await until('the link to break', () => infoOf(early).master_link_status === 'down');
    world.advance(RECONNECT_MS);
    run(master, requests);
    const expected = { exact: describeData(master, 'exact'), propagated: describeData(master, 'propagated') };
    expect(Object.keys(expected.exact).length).toBeGreaterThan(150);
    const compare = (way: string, copy: Engine, detail: Detail = 'exact') =>
      expect.soft(describeData(copy, detail), way).toEqual(expected[detail]);
    const load = async (data: string): Promise<Engine> => {
      const copy = start(compat);
      await seedEngine(copy, { data });
      return copy;
    };

    await waitForSync(early, master);
    expect(master.core.stats).toMatchObject({ fullSyncs: 1, partialSyncs: 1 });
    compare('partial sync', early, 'propagated');
    const late = start(compat);
    late.call('REPLICAOF', '127.0.0.1', port);
    await waitForSync(late, master);
    compare('full sync', late);
    compare('DUMP and RESTORE', copyWithDump(master, start(compat)));
    compare('MIGRATE', await copyWithMigrate(master, port, start(compat)));
    compare('--data with a URL', await load(`redis://127.0.0.1:${port}`));
    await master.save();
    compare('--data with a snapshot', await load(join(dir, 'dump.rdb')));
    compare('--data with an AOF', await load(dir), 'propagated');
    for (const preamble of ['no', 'yes']) {
      master.call('CONFIG', 'SET', 'aof-use-rdb-preamble', preamble);
      master.call('BGREWRITEAOF');
      await until('the rewrite', () =>
        /aof_rewrite_in_progress:0/.test(`${master.call('INFO', 'persistence')}`),
      );
      compare(`rewrite, preamble ${preamble}`, await load(dir), preamble === 'yes' ? 'exact' : 'propagated');
    }
    await Promise.all([early.close(), late.close(), master.close()]);
    await using reopened = await Engine.open(options);
    compare('restart', reopened);
  });

  it('values of newer commands, loaded from a file, survive a snapshot and DUMP', async () => {
    const source = start(undefined);
    run(source, isolate(findEffectiveRequests(undefined)));
    const path = join(createTemporaryDirectory(), 'dump.rdb');
    const [engine, loaded] = [start(compat), start(undefined)];
    writeFileSync(path, writeRdbSync(source.core));
    await seedEngine(engine, { data: path });
    writeFileSync(path, writeRdbSync(engine.core));
    await seedEngine(loaded, { data: path });
    const expected = describeData(source, 'exact');
    expect(describeData(loaded, 'exact')).toEqual(expected);
    expect(describeData(copyWithDump(engine, start(undefined)), 'exact')).toEqual(expected);
  });
});

it('the derived requests include the options that change how a stream is stored', () => {
  const words = findEffectiveRequests(undefined).flat();
  expect(words).toEqual(expect.arrayContaining(['IDMP', 'IDMPAUTO', 'XCFGSET', 'XNACK']));
});
