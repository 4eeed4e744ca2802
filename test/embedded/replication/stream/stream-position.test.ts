/** Tests that the offset and the database in a snapshot match its data, so that a replica resumes at the right write. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { infoOf, replicationOf, startEngines } from '../../../support/replication/engines.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';
import { RawConnection } from '../../../support/wire/raw-connection.ts';

function run(engine: Engine, requests: string): void {
  const connection = new EngineConnection(engine);
  for (const request of requests.split('; ')) expect(connection.call(request.split(' '))).not.toMatch(/^-/);
}

async function openWithSavePoints(world = new ManualWorld()): Promise<Engine> {
  const engine = await Engine.open({ world, dir: createTemporaryDirectory(), save: '3600 1' });
  onTestFinished(() => engine.close());
  return engine;
}

async function followOverSocket(replica: Engine, master: Engine): Promise<void> {
  replica.call('REPLICAOF', '127.0.0.1', (await master.listen()).port);
  await until('the sync', () => infoOf(replica).master_link_status === 'up');
}

async function expectSameData(replica: Engine, master: Engine): Promise<void> {
  await until('the same offset', () => {
    expect(infoOf(replica).replica_error).toBeUndefined();
    return infoOf(replica).master_repl_offset === infoOf(master).master_repl_offset;
  });
  expect(replica.call('DEBUG', 'DIGEST')).toBe(master.call('DEBUG', 'DIGEST'));
}

function startChain() {
  const [top, middle, last] = startEngines(3).nodes as [Engine, Engine, Engine];
  replicationOf(middle).replicateFrom(top.core);
  return { top, middle, last };
}

describe('a replica of a replica', () => {
  it.each([
    ['over a socket', followOverSocket],
    ['in process', (last: Engine, middle: Engine) => replicationOf(last).replicateFrom(middle.core)],
  ])('continues in the database that the stream has selected, %s', async (_title, follow) => {
    const { top, middle, last } = startChain();
    top.call('SELECT', 3);
    top.call('SET', 'balance', 'old');
    await follow(last, middle);
    // A partial resync delivers the stream's bytes, which contain no SELECT.
    replicationOf(last).localMasterLink?.cut();
    top.call('SET', 'balance', 'new');
    replicationOf(last).localMasterLink?.heal();
    await expectSameData(last, top);
  });

  it('gets the writes that were queued at its master only once', async () => {
    const { top, middle, last } = startChain();
    // The snapshot starts a turn after PSYNC, so this write arrives in between.
    const { replicas } = replicationOf(middle);
    const handleSyncRequest = replicas.handleSyncRequest.bind(replicas);
    replicas.handleSyncRequest = (...request) => {
      middle.core.world.defer(() => top.call('INCR', 'count'));
      return handleSyncRequest(...request);
    };
    await followOverSocket(last, middle);
    await expectSameData(last, top);
    expect(last.call('GET', 'count')).toBe('1');
  });

  it("doesn't make its master add to the stream while that shuts down", async () => {
    const { top, middle } = startChain();
    const silentReplica = await RawConnection.connect((await middle.listen()).port);
    onTestFinished(() => silentReplica.close());
    silentReplica.send('PSYNC ? -1\r\n');
    await until('the sync', () => infoOf(middle).slave0?.includes('state=online') === true);
    top.call('SET', 'k', 'v');
    middle.call('PING');
    expect(replicationOf(middle).replicas.drainBeforeShutdown({ isNow: false })).toBeInstanceOf(Promise);
    expect(infoOf(middle).master_repl_offset).toBe(infoOf(top).master_repl_offset);
  });
});

describe('the snapshot that FLUSHALL saves', () => {
  it("doesn't make a crashed replica repeat the transaction around it", async () => {
    const [master] = startEngines(1).nodes as [Engine];
    const world = new ManualWorld();
    const options = { world, dir: createTemporaryDirectory(), save: '3600 1' };
    const crashed = await Engine.open(options);
    replicationOf(crashed).replicateFrom(master.core);
    run(master, 'SET a 1; MULTI; RENAME a b; FLUSHALL; EXEC; SET later 1');
    await expectSameData(crashed, master);
    await crashed.kill();
    await crashed.close();
    const onLoading = ({ core }: Engine) => void (core.config.replicaof = '127.0.0.1 6379');
    await using replica = await Engine.open({ ...options, onLoading });
    replicationOf(replica).replicateFrom(master.core);
    await expectSameData(replica, master);
  });

  it("doesn't let a replica that missed the FLUSHALL resume from a crashed master", async () => {
    const [replica] = startEngines(1).nodes as [Engine];
    const master = await openWithSavePoints();
    const link = replicationOf(replica).replicateFrom(master.core);
    master.call('SET', 'a', 1);
    link.cut();
    master.call('FLUSHALL');
    await master.restart();
    replicationOf(replica).replicateFrom(master.core);
    await expectSameData(replica, master);
  });
});

describe('hash fields that have expired when a master loads its snapshot', () => {
  async function startWithExpiringFields() {
    const world = new ManualWorld();
    const master = await openWithSavePoints(world);
    const [replica] = startEngines(1).nodes as [Engine];
    replicationOf(replica).replicateFrom(master.core);
    run(master, 'HSET some a 5 b 5; HPEXPIRE some 10 FIELDS 1 a; HSET all a 5; HPEXPIRE all 10 FIELDS 1 a');
    return { world, master, replica };
  }

  it('are deleted on a replica that resumes after a restart', async () => {
    const { world, master, replica } = await startWithExpiringFields();
    master.call('SAVE');
    await master.kill();
    world.advance(20);
    await master.restart();
    replicationOf(replica).replicateFrom(master.core);
    expect(infoOf(replica).master_replid2).toBe(infoOf(master).master_replid2);
    expect([replica.call('HKEYS', 'some'), replica.call('DBSIZE')]).toEqual([['b'], 1]);
  });

  it('are deleted on a replica after DEBUG RELOAD', async () => {
    const { world, master, replica } = await startWithExpiringFields();
    world.advance(20);
    master.call('DEBUG', 'RELOAD');
    await until('the sync', () => infoOf(replica).master_link_status === 'up');
    expect([replica.call('HKEYS', 'some'), replica.call('DBSIZE')]).toEqual([['b'], 1]);
  });
});
