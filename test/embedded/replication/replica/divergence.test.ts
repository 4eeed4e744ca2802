/** Tests that a replica that can't apply a write stops, reports why, and is never promoted silently. */
import { createServer, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { Cluster, type ClusterNode, Engine, ReplicaSet, type ReplicaSetNode } from '../../../../src/index.ts';
import { infoOf, startPair } from '../../../support/replication/engines.ts';
import { until } from '../../../support/until.ts';
import { encodeCommands } from '../../../support/wire/encode-commands.ts';

const ID = 'a'.repeat(40);
const EMPTY = `REDIS0010\xff${'\0'.repeat(8)}`;
const WITH_ARRAY = `REDIS0014\x1c\x01a\x01\0\0\x03\x01x\0\x01k\x01v\xff${'\0'.repeat(8)}`;
const GOOD = encodeCommands('SELECT 0', 'SET before 1');

/** Starts a master that sends this snapshot and then this stream to every replica, and an engine that follows it. */
async function follow(stream: string, { snapshot = EMPTY, skips = false } = {}) {
  const received: string[] = [];
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => {}));
    socket.on('data', (data) => {
      for (const request of data.toString().split(/(?=\*\d+\r\n)/)) {
        const args = request.split('\r\n').filter((arg) => !/^([*$]\d+)?$/.test(arg));
        received.push(args.join(' '));
        if (args[0] === 'PSYNC')
          socket.write(`+FULLRESYNC ${ID} 0\r\n$${snapshot.length}\r\n${snapshot}${stream}`, 'latin1');
        else if (args[1] !== 'ACK') socket.write(args[0] === 'PING' ? '+PONG\r\n' : '+OK\r\n');
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  const replica = new Engine({ config: { 'skip-unsupported-data': skips } });
  const log: string[] = [];
  replica.on('log', ({ message }) => log.push(message));
  onTestFinished(async () => {
    await replica.close();
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  replica.call('REPLICAOF', '127.0.0.1', port);
  return { replica, port, received, log, sockets };
}

describe('a replica of a remote master', () => {
  it.each([
    [['NEWCOMMAND k'], "the master sent the command 'NEWCOMMAND', which tidelock does not support"],
    [['SET k v NEWOPTION'], "the command 'SET' from the master failed: ERR syntax error"],
    [
      ['MULTI', 'SET k v', 'NEWCOMMAND k', 'EXEC'],
      "the master sent the command 'NEWCOMMAND', which tidelock does not support",
    ],
    [['SELECT 20', 'SET k v'], 'the master wrote to database 20 (increase the databases setting)'],
  ])(
    "stops replicating at the commands %j, which it cannot apply, and doesn't acknowledge them",
    async (commands, reason) => {
      const { replica, received, log, sockets } = await follow(
        GOOD + encodeCommands(...commands, 'SET after 1', 'REPLCONF GETACK *'),
      );
      await until('the replica to disconnect', () => sockets[0]?.destroyed === true);
      expect(infoOf(replica)).toMatchObject({
        master_link_status: 'down',
        replica_error: reason,
        slave_priority: '0',
        slave_repl_offset: String(GOOD.length),
      });
      expect(replica.call('KEYS', '*')).toEqual(['before']);
      const offsets = received
        .filter((line) => line.startsWith('REPLCONF ACK'))
        .map((line) => Number(line.split(' ')[2]));
      expect(Math.max(...offsets)).toBeLessThanOrEqual(GOOD.length);
      expect(log).toContainEqual(expect.stringContaining(reason));
    },
  );

  it('rejects REPLICAOF NO ONE after failing to apply a replicated write, until skip-unsupported-data is set', async () => {
    const { replica, log } = await follow(GOOD + encodeCommands('NEWCOMMAND k'));
    await until('the replica to stop', () => 'replica_error' in infoOf(replica));
    expect(() => replica.call('REPLICAOF', 'NO', 'ONE')).toThrow(
      /lacks some of its master's writes.*NEWCOMMAND/,
    );
    replica.call('CONFIG', 'SET', 'skip-unsupported-data', 'yes');
    expect(replica.call('REPLICAOF', 'NO', 'ONE')).toBe('OK');
    expect(log).toContainEqual(expect.stringContaining("promoted without some of its master's writes"));
  });

  it('requests a full resync after failing to apply a replicated write', async () => {
    const { replica, port, received } = await follow(
      GOOD + encodeCommands('MULTI', 'INCR n', 'SET k v NEWOPTION', 'EXEC'),
    );
    await until('the replica to stop', () => 'replica_error' in infoOf(replica));
    replica.call('REPLICAOF', '127.0.0.1', port);
    const syncs = (): string[] => received.filter((line) => line.startsWith('PSYNC'));
    await until('another sync', () => syncs().length === 2);
    expect(syncs()[1]).not.toContain(ID);
  });

  it('reports in INFO why it cannot load a snapshot', async () => {
    const { replica } = await follow('', { snapshot: WITH_ARRAY });
    await until('the sync to fail', () => 'replica_error' in infoOf(replica));
    expect(infoOf(replica).replica_error).toMatch(
      /the key "a" is an array.*set skip-unsupported-data to yes/,
    );
  });

  it('skips unsupported data on request, and logs it', async () => {
    const { replica, log } = await follow(GOOD + encodeCommands('NEWCOMMAND k', 'SET after 1'), {
      snapshot: WITH_ARRAY,
      skips: true,
    });
    await until('the last write', () => replica.call('GET', 'after') === '1');
    expect([replica.call('GET', 'k'), infoOf(replica).master_link_status]).toEqual(['v', 'up']);
    expect(log.filter((line) => /Not loaded: arrays|NEWCOMMAND/.test(line))).toHaveLength(2);
  });
});

it('an in-process replica that fails to apply a write is not counted by WAIT, and recovers with a full resync', () => {
  const { master, replica } = startPair();
  replica.call('CONFIG', 'SET', 'replica-read-only', 'no');
  replica.call('SET', 'k', 'text');
  master.call('LPUSH', 'k', 'element');
  expect(infoOf(replica)).toMatchObject({
    master_link_status: 'down',
    replica_error: expect.stringContaining('WRONGTYPE'),
  });
  expect(master.call('WAIT', 0, 0)).toBe(0);
  replica.core.replication.get()?.replicateFrom(master.core);
  expect(replica.call('LRANGE', 'k', 0, -1)).toEqual(['element']);
  expect(infoOf(replica)).toMatchObject({ master_link_status: 'up', slave_priority: '100' });
  expect(master.call('WAIT', 0, 0)).toBe(1);
});

describe('a failover skips a replica that failed to apply a replicated write', () => {
  /** Makes a replica fail at its master's next write, and then turns it into the preferred candidate. */
  function diverge(master: Engine, replica: Engine): void {
    replica.core.keyspace.databases[0]?.replace(bytes('k'), bytes('text'));
    master.call('LPUSH', 'k', 'element');
    replica.call('CONFIG', 'SET', 'replica-priority', 1);
    expect(infoOf(replica).replica_error).toContain('WRONGTYPE');
  }

  it('with sentinels', async () => {
    await using group = await ReplicaSet.start({ replicas: 2, clock: 'manual' });
    const [stopped, healthy] = group.replicas as [ReplicaSetNode, ReplicaSetNode];
    diverge(group.master.engine, stopped.engine);
    await group.master.kill();
    await group.advance(5000);
    expect(group.master).toBe(healthy);
  });

  it('in a cluster, even if it is the only one', async () => {
    await using cluster = await Cluster.start({ masters: 3, replicas: 1, clock: 'manual' });
    const master = cluster.masterOf('k');
    const [stopped] = cluster.replicasOf(master) as [ClusterNode];
    diverge(master.engine, stopped.engine);
    await master.kill();
    await cluster.advance(5000);
    expect(infoOf(stopped.engine).role).toBe('slave');
  });
});
