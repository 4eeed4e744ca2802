/** Engines and redis-servers that replicate each other. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { splitRequests } from '../../support/commands/differential.ts';
import { oracleAvailable, RawConnection } from '../../support/redis/oracle.ts';
import { ReplicationStream } from '../../support/redis/replication.ts';
import { fieldsOf, infoOf } from '../../support/replication/engines.ts';
import { infoOfRedis, startEngine, startRedis, waitUntilInSync } from '../../support/replication/servers.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';

describe.skipIf(!oracleAvailable)('replication between tidelock and redis-server (need redis-server)', () => {
  it('an engine forwards the stream from a redis-server master to a redis-server replica', async () => {
    const first = await startRedis();
    const middle = await startEngine();
    middle.engine.call('REPLICAOF', '127.0.0.1', first.port);
    await until('the engine to follow', () => infoOf(middle.engine).master_link_status === 'up');
    const last = await startRedis('--replicaof', '127.0.0.1', String(middle.port));
    await until('the last to follow', async () => (await infoOfRedis(last)).master_link_status === 'up');
    for (const request of ['SET k v', 'INCR n', 'SADD s a b c', 'SPOP s'])
      await first.call(...request.split(' '));
    await waitUntilInSync(middle.engine, first);
    await waitUntilInSync(middle.engine, last);
    expect((await infoOfRedis(last)).master_replid).toBe((await infoOfRedis(first)).master_replid);
  });

  it('FAILOVER swaps the roles in both directions', async () => {
    const { engine, port } = await startEngine();
    const redis = await startRedis('--replicaof', '127.0.0.1', String(port));
    await until('the replica to be online', () =>
      String(engine.call('INFO', 'replication')).includes('=online'),
    );
    engine.call('SET', 'k', 'v');
    expect(engine.call('FAILOVER', 'TO', '127.0.0.1', redis.port, 'TIMEOUT', 10_000)).toBe('OK');
    await until('the engine to follow', () => infoOf(engine).master_link_status === 'up');
    expect(infoOf(engine)).toMatchObject({ role: 'slave', master_failover_state: 'no-failover' });
    expect((await infoOfRedis(redis)).role).toBe('master');
    await until('redis to see its replica', async () => (await infoOfRedis(redis)).connected_slaves === '1');
    expect(await redis.call('FAILOVER')).toBe('+OK\r\n');
    await until(
      'the engine to lead again',
      async () => (await infoOfRedis(redis)).master_link_status === 'up',
    );
    expect(infoOf(engine).role).toBe('master');
    expect(engine.call('SET', 'k', 'w')).toBe('OK');
    await waitUntilInSync(engine, redis);
  });

  it('redis-cli can download only the functions of an engine', async () => {
    const { engine, port } = await startEngine();
    engine.call('SET', 'k', 'v');
    engine.call('FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('f', function() return 'f' end)");
    const dir = createTemporaryDirectory();
    const path = join(dir, 'functions.rdb');
    await promisify(execFile)('redis-cli', ['-p', String(port), '--functions-rdb', path]);
    const loaded = await Engine.load(path);
    expect([loaded.call('DBSIZE'), loaded.call('FCALL', 'f', 0)]).toEqual([0, 'f']);
    await loaded.close();
  });

  it('INFO replication has the same fields for masters and replicas', async () => {
    const { engine, port } = await startEngine();
    const redis = await startRedis('--replicaof', '127.0.0.1', String(port));
    await until('the replica to follow', async () => (await infoOfRedis(redis)).master_link_status === 'up');
    const master = Object.keys(infoOf(engine));
    const replica = Object.keys(await infoOfRedis(redis));
    await redis.call('REPLICAOF', 'NO', 'ONE');
    engine.call('REPLICAOF', '127.0.0.1', redis.port);
    await until('the engine to follow', () => infoOf(engine).master_link_status === 'up');
    await until('redis to see its replica', async () => (await infoOfRedis(redis)).connected_slaves === '1');
    expect(Object.keys(await infoOfRedis(redis))).toEqual(master);
    expect(Object.keys(infoOf(engine))).toEqual(replica);
  });

  it('CLIENT LIST shows the replication connections, and CLIENT KILL closes them', async () => {
    const redis = await startRedis();
    const shown = await startEngine();
    const follower = await startRedis('--replicaof', '127.0.0.1', String(shown.port));
    const other = await startRedis('--replicaof', '127.0.0.1', String(redis.port));
    const { engine } = await startEngine();
    engine.call('REPLICAOF', '127.0.0.1', redis.port);
    await until('all to follow', async () => {
      const theirs = await Promise.all([follower, other].map(infoOfRedis));
      return [infoOf(engine), ...theirs].every(({ master_link_status: status }) => status === 'up');
    });
    await redis.call('SET', 'k', 'v');
    await waitUntilInSync(engine, redis);
    await waitUntilInSync(engine, other);
    const list = (type: string): string => String(engine.call('CLIENT', 'LIST', 'TYPE', type));
    expect(traitsIn(list('master'))).toEqual(traitsIn(await other.call('CLIENT', 'LIST', 'TYPE', 'master')));
    expect(traitsIn(String(shown.engine.call('CLIENT', 'LIST', 'TYPE', 'replica')))).toEqual(
      traitsIn(await redis.call('CLIENT', 'LIST', 'TYPE', 'replica')).slice(1),
    );
    const counts = async (port: number): Promise<string | undefined> => {
      const client = await RawConnection.connect(port);
      const info = fieldsOf(await client.call('INFO', 'clients'));
      client.close();
      return info.connected_clients;
    };
    // A server may not have noticed yet that an earlier connection has closed.
    await expect
      .poll(async () => Number(await counts(redis.port)) - Number(await counts(shown.port)))
      .toBe(0);
    expect(engine.call('CLIENT', 'KILL', 'TYPE', 'master')).toBe(1);
    await until('the engine to follow again', () => list('master') !== '');
    await waitUntilInSync(engine, redis);
  });

  it('the replication stream is byte-identical for the same requests', async () => {
    const redis = await startRedis('--repl-ping-replica-period', '1000');
    const { port } = await startEngine();
    const requests =
      splitRequests(`SET a 1 | SELECT 1 | SET b 2 PXAT 9999999999999 | INCRBYFLOAT f 1.5 | MULTI | SET c 3 | SELECT 0 | DEL a
      EXEC | RPUSH l 1 2 3 | EVAL return{redis.call('set','x',1),redis.call('incr','x')} 0 | PUBLISH ch m | SELECT 5
      GETEX nothing | FLUSHDB | SADD s a | SPOP s | SCRIPT LOAD return | SETRANGE r 5 x | PUBLISH end`);
    const streams = await Promise.all([redis.port, port].map((each) => streamOf(each, requests)));
    expect(streams[1]).toBe(streams[0]);
  });
});

/** Returns the deterministic fields of each client in CLIENT LIST. */
function traitsIn(list: string): readonly string[] {
  const traits = / (name|flags|db|sub|psub|ssub|multi|user|redir|resp)=\S*/g;
  const lines = list.split('\n').filter((line) => line.startsWith('id='));
  return lines.map((line) => (line.match(traits) ?? []).join(''));
}

/** Returns everything that a replica receives after the snapshot while these requests run. */
async function streamOf(port: number, requests: readonly string[]): Promise<string> {
  const replica = await ReplicationStream.open(port);
  const client = await RawConnection.connect(port);
  try {
    for (const request of requests) await client.call(...request.split(' '));
    await client.call('PUBLISH', 'end', '');
    // Valkey starts with a PING, whatever its ping period is.
    return (await replica.bytesUntil('end')).replace(/\*1\r\n\$4\r\nping\r\n/gi, '');
  } finally {
    replica.close();
    client.close();
  }
}
