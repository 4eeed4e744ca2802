/** Tests replicas that fall behind: during CLIENT PAUSE, and while they are disconnected. */
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { oracleAvailable, RawConnection } from '../../support/redis/oracle.ts';
import { fieldsOf, infoOf, replicationOf, startPair } from '../../support/replication/engines.ts';
import { startEngine, startRedis } from '../../support/replication/servers.ts';
import { until } from '../../support/until.ts';

async function startRemotePair(start: () => Promise<{ readonly port: number }>) {
  const open = async () => {
    const { port } = await start();
    const client = await RawConnection.connect(port);
    onTestFinished(() => client.close());
    return { port, client };
  };
  const [{ port, client: master }, { client: replica }] = [await open(), await open()];
  await replica.call('REPLICAOF', '127.0.0.1', `${port}`);
  await master.call('SET', 'k', 'old');
  await until('the sync', async () => (await master.call('WAIT', '1', '100')) === ':1\r\n');
  await until('the first write', async () => (await replica.call('GET', 'k')).includes('old'));
  return { master, replica };
}

describe.each([
  ['tidelock', () => startEngine(), true],
  ['redis-server', () => startRedis(), oracleAvailable],
])('a replica of %s', (_, start, isAvailable) => {
  it.runIf(isAvailable)("holds back its master's writes during CLIENT PAUSE WRITE", async () => {
    const { master, replica } = await startRemotePair(start);
    await replica.call('CLIENT', 'PAUSE', '600000', 'WRITE');
    await master.call('SET', 'k', 'new');
    for (let i = 0; i < 20; i++) await master.call('APPEND', 'long', `${i}`.repeat(10_000));
    expect(await master.call('WAIT', '1', '200')).toBe(':0\r\n');
    expect(await replica.call('GET', 'k')).toBe('$3\r\nold\r\n');
    await replica.call('CLIENT', 'UNPAUSE');
    expect(await master.call('WAIT', '1', '0')).toBe(':1\r\n');
    expect(await replica.call('MGET', 'k', 'long')).toBe(await master.call('MGET', 'k', 'long'));
  });

  it.runIf(isAvailable)('catches up from a backlog that is larger than its output limit', async () => {
    const { master, replica } = await startRemotePair(start);
    await master.call(
      'CONFIG',
      'SET',
      'repl-backlog-size',
      '32mb',
      'client-output-buffer-limit',
      'replica 1mb 0 0',
    );
    const writes = Array.from({ length: 160 }, (_, i) => ['SET', `page:${i}`, 'p'.repeat(100_000)]);
    await master.pipeline([['MULTI'], ['CLIENT', 'KILL', 'TYPE', 'replica'], ...writes, ['EXEC']]);
    await until('the replica to catch up', async () => (await replica.call('DBSIZE')) === ':161\r\n');
    expect(fieldsOf(await master.call('INFO', 'stats'))).toMatchObject({
      sync_full: '1',
      sync_partial_ok: '1',
    });
  });
});

it('a paused replica does not mistake the pause for a silent master', async () => {
  const world = new ManualWorld();
  const [{ engine: master, port }, { engine: replica }] = [await startEngine(), await startEngine({ world })];
  replica.call('REPLICAOF', '127.0.0.1', port);
  await until('the sync', () => infoOf(master).slave0?.includes('state=online') === true);
  replica.call('CLIENT', 'PAUSE', 100_000, 'WRITE');
  const { masterBytes } = replica.core.stats;
  master.call('SET', 'k', 'v');
  await until('the write to arrive', () => replica.core.stats.masterBytes > masterBytes);
  world.advance(100_000);
  await until('the write to be applied', () => replica.call('GET', 'k') === 'v');
  expect(master.core.stats).toMatchObject({ fullSyncs: 1, partialSyncs: 0 });
});

it('a master waits for repl-ping-replica-period before its first PING', async () => {
  const world = new ManualWorld();
  const [{ engine: master, port }, { engine: replica }] = [await startEngine({ world }), await startEngine()];
  replica.call('REPLICAOF', '127.0.0.1', port);
  await until('the sync', () => infoOf(replica).master_link_status === 'up');
  world.advance(9000);
  expect(infoOf(master).master_repl_offset).toBe('0');
  world.advance(1000);
  expect(infoOf(master).master_repl_offset).toBe('14');
});

describe('a paused replica in the same process', () => {
  it('applies and acknowledges the writes when the pause expires', async () => {
    const { world, master, replica } = startPair();
    const client = new EngineConnection(master);
    replica.call('CLIENT', 'PAUSE', 500, 'WRITE');
    client.call(['SET', 'k', 'v']);
    expect(client.call(['WAIT', '1', '0'])).toBe('');
    await setImmediate();
    expect(replica.call('GET', 'k')).toBeNull();
    world.advance(500);
    await until('the reply to WAIT', () => client.received.length > 0);
    expect([client.received, replica.call('GET', 'k')]).toEqual([[':1\r\n'], 'v']);
  });

  it('disconnects if too many writes pile up, and resyncs after the pause', async () => {
    const { master, replica, link } = startPair();
    replica.call('CLIENT', 'PAUSE', 500, 'WRITE');
    for (let i = 0; i < 40; i++) master.call('SET', 'k', `${i}`.padEnd(2 ** 20));
    master.call('INCR', 'n');
    expect([link.isUp, replica.call('DBSIZE')]).toEqual([false, 0]);
    replica.call('CLIENT', 'UNPAUSE');
    await until('the link', () => link.isUp);
    expect(replica.call('DEBUG', 'DIGEST')).toBe(master.call('DEBUG', 'DIGEST'));
  });

  it('keeps the writes that it has received in a simulated failover', () => {
    const { master, replica } = startPair();
    replica.call('CLIENT', 'PAUSE', 500, 'WRITE');
    master.call('SET', 'k', 'v');
    replicationOf(replica).promote();
    expect(replica.call('GET', 'k')).toBe('v');
  });
});
