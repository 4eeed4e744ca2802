/** Tests WAITAOF, which waits until a connection's writes are synced to the AOFs of the master and its replicas. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import type { EngineOptions } from '../../../src/embedded/engine/option/engine-option.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { isInstalled, RawConnection, requireOracle } from '../../support/redis/oracle.ts';
import { infoOf, replicationOf } from '../../support/replication/engines.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';

/** Opens an engine with an AOF in its own directory. */
async function open(options: EngineOptions = {}): Promise<Engine> {
  const dir = createTemporaryDirectory();
  const engine = await Engine.open({ dir, save: '', appendonly: true, ...options });
  onTestFinished(async () => {
    await engine.close();
  });
  return engine;
}

const ask = (client: EngineConnection, request: string): string => client.call(request.split(' '));

/** Returns the reply that a currently blocked client eventually receives. */
async function eventualReply(client: EngineConnection): Promise<string> {
  await until('the reply', () => client.received.length > 0);
  return client.received.splice(0).join('');
}

const reply = (local: number, replicas: number): string => `*2\r\n:${local}\r\n:${replicas}\r\n`;

describe('WAITAOF', () => {
  it.each(['everysec', 'always'])(
    'returns once a switch from appendfsync no to %s has synced the earlier writes',
    async (policy) => {
      const world = new ManualWorld();
      const engine = await open({ world, config: { appendfsync: 'no' } });
      const client = new EngineConnection(engine);
      ask(client, 'SET k v');
      await until('the write', () =>
        String(engine.call('INFO', 'persistence')).includes('aof_buffer_length:0'),
      );
      ask(client, `CONFIG SET appendfsync ${policy}`);
      expect(ask(client, 'WAITAOF 1 0 0')).toBe('');
      world.advance(1000);
      expect(await eventualReply(client)).toBe(reply(1, 0));
    },
  );

  it('waits for the next fsync with appendfsync everysec', async () => {
    const world = new ManualWorld();
    const client = new EngineConnection(await open({ world }));
    expect(ask(client, 'WAITAOF 1 0 0')).toBe(reply(1, 0));
    ask(client, 'SET k v');
    expect(ask(client, 'WAITAOF 0 0 0')).toBe(reply(0, 0));
    expect(ask(client, 'WAITAOF 1 0 0')).toBe('');
    // The AOF is written in a later turn of the event loop, and the one-second timer starts then.
    await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
    world.advance(999);
    expect(client.received).toEqual([]);
    world.advance(1);
    expect(await eventualReply(client)).toBe(reply(1, 0));
    expect(ask(client, 'WAITAOF 1 1 50')).toBe('');
    world.advance(50);
    expect(await eventualReply(client)).toBe(reply(1, 0));
  });

  it('returns without delay with appendfsync always', async () => {
    const engine = await open({ world: new ManualWorld(), config: { appendfsync: 'always' } });
    const { port } = await engine.listen();
    const client = await RawConnection.connect(port);
    const requests = ['SET k v', 'WAITAOF 1 0 0', 'PING'].map((request) => request.split(' '));
    expect(await client.pipeline(requests)).toEqual(['+OK\r\n', reply(1, 0), '+PONG\r\n']);
    client.close();
  });

  it('times out with appendfsync no', async () => {
    const world = new ManualWorld();
    const client = new EngineConnection(await open({ world, config: { appendfsync: 'no' } }));
    ask(client, 'SET k v');
    expect(ask(client, 'WAITAOF 1 0 5000')).toBe('');
    world.advance(4999);
    expect(client.received).toEqual([]);
    world.advance(1);
    expect(client.received.splice(0)).toEqual([reply(0, 0)]);
  });

  it('counts in-process replicas that have synced the writes to disk', async () => {
    const world = new ManualWorld();
    const master = new Engine({ world });
    onTestFinished(() => master.close());
    const [withLog, without] = [await open({ world }), new Engine({ world })];
    onTestFinished(() => without.close());
    for (const replica of [withLog, without]) replicationOf(replica).replicateFrom(master.core);
    const client = new EngineConnection(master);
    await until('the log of the replica to have a base', () => !isRewriting(withLog));
    ask(client, 'SET k v');
    expect(ask(client, 'WAITAOF 0 1 0')).toBe('');
    await until('the disk of the replica', () => {
      world.advance(1000);
      return client.received.length > 0;
    });
    expect(client.received.splice(0)).toEqual([reply(0, 1)]);
    expect(ask(client, 'WAITAOF 0 2 10')).toBe('');
    world.advance(10);
    expect(client.received).toEqual([reply(0, 1)]);
  });

  it('fails if the AOF is disabled, or if it is called on a replica', async () => {
    const [master, replica] = [new Engine(), new Engine()];
    const client = new EngineConnection(master);
    expect(ask(client, 'WAITAOF 1 0 0')).toMatch('appendonly is disabled');
    expect(ask(client, 'WAITAOF 0 1 0 0')).toMatch('wrong number');
    replicationOf(replica).replicateFrom(master.core);
    expect(ask(new EngineConnection(replica), 'WAITAOF 0 0 0')).toMatch('cannot be used with replica');
    for (const engine of [replica, master]) await engine.close();
  });

  it.skipIf(!isInstalled('redis-server-8'))(
    'works with Redis 8 as the replica and as the master (needs redis-server-8)',
    async () => {
      const settings = ['--appendonly', 'yes', '--repl-diskless-sync-delay', '0'];
      const redis = await requireOracle(settings, { server: 'redis-server-8' });
      onTestFinished(() => redis.stop());
      const engine = await open();
      const { port } = await engine.listen();
      const [ours, theirs] = [await RawConnection.connect(port), await RawConnection.connect(redis.port)];
      await theirs.call('REPLICAOF', '127.0.0.1', String(port));
      await until('Redis to follow', async () =>
        /link_status:up/.test(await theirs.call('INFO', 'replication')),
      );
      await ours.call('SET', 'k', 'v');
      expect(await ours.call('WAITAOF', '1', '1', '20000')).toBe(reply(1, 1));
      await theirs.call('REPLICAOF', 'NO', 'ONE');
      await ours.call('REPLICAOF', '127.0.0.1', String(redis.port));
      await until('the engine to follow', () => infoOf(engine).master_link_status === 'up');
      await theirs.call('SET', 'k', 'w');
      expect(await theirs.call('WAITAOF', '1', '1', '20000')).toBe(reply(1, 1));
      for (const connection of [ours, theirs]) connection.close();
    },
  );
});

function isRewriting(engine: Engine): boolean {
  return String(engine.call('INFO', 'persistence')).includes('aof_rewrite_in_progress:1');
}
