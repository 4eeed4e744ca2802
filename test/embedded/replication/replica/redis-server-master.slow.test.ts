import { describe, expect, it, onTestFinished } from 'vitest';
import { setParameters } from '../../../../src/embedded/engine/option/config-option.ts';
import { certificateFiles } from '../../../support/cli/certificate.ts';
import { freePort } from '../../../support/redis/guarded-server.ts';
import { oracleAvailable, RawConnection } from '../../../support/redis/oracle.ts';
import { fieldsOf, infoOf } from '../../../support/replication/engines.ts';
import { startEngine, startRedis, waitUntilInSync } from '../../../support/replication/servers.ts';
import { until } from '../../../support/until.ts';

/** redis-server does not count the lines before the data, and a PING may be in flight. */
const LONGEST_HANDSHAKE = 500;

describe.skipIf(!oracleAvailable)('an engine as the replica of a redis-server (needs redis-server)', () => {
  it('receives a full sync and every later write, and resumes after a disconnect', async () => {
    const redis = await startRedis('--requirepass', 'secret');
    const { engine } = await startEngine();
    const redisCalls = async (...requests: string[]): Promise<void> => {
      const connection = await RawConnection.connect(redis.port);
      await connection.call('AUTH', 'secret');
      for (const request of requests) await connection.call(...request.split(' '));
      connection.close();
    };
    await redisCalls('SET before 1', 'RPUSH list a b c', 'SELECT 2', 'HSET h f v');
    engine.call('SET', 'own', 'lost');
    engine.call('CONFIG', 'SET', 'masterauth', 'secret');
    expect(engine.call('REPLICAOF', '127.0.0.1', redis.port)).toBe('OK');
    expect(engine.call('REPLICAOF', '127.0.0.1', redis.port)).toBe(
      'OK Already connected to specified master',
    );
    await until('the engine to follow', async () => infoOf(engine).master_link_status === 'up');
    expect(engine.call('KEYS', '*').toSorted()).toEqual(['before', 'list']);
    await redisCalls('MULTI', 'SET k v', 'INCR n', 'EXEC', 'SELECT 2', 'HSET h g w');
    await until('the last write', async () => engine.call('GET', 'n') === '1');
    engine.call('SELECT', 2);
    await until('the last write', async () => engine.call('HGET', 'h', 'g') === 'w');
  });

  it('counts as many received bytes as the master reports having sent', async () => {
    const redis = await startRedis();
    await redis.call('SET', 'large', 'x'.repeat(100_000));
    const { engine } = await startEngine();
    engine.call('REPLICAOF', '127.0.0.1', redis.port);
    await until('the engine to follow', async () => infoOf(engine).master_link_status === 'up');
    await redis.call('SET', 'larger', Array.from({ length: 50_000 }, (_, i) => i).join());
    await waitUntilInSync(engine, redis);
    const ours = fieldsOf(String(engine.call('INFO', 'stats')));
    const theirs = fieldsOf(await redis.call('INFO', 'stats'));
    const difference = Number(ours.total_net_repl_input_bytes) - Number(theirs.total_net_repl_output_bytes);
    expect(Math.abs(difference)).toBeLessThan(LONGEST_HANDSHAKE);
    expect(Number(ours.total_net_input_bytes)).toBeGreaterThanOrEqual(
      Number(ours.total_net_repl_input_bytes),
    );
  });

  it('invalidates all tracked keys when a full sync replaces its data', async () => {
    const redis = await startRedis();
    const { engine, port } = await startEngine();
    const client = await RawConnection.connect(port);
    onTestFinished(() => client.close());
    await client.call('HELLO', '3');
    await client.call('CLIENT', 'TRACKING', 'ON');
    await client.call('GET', 'k');
    engine.call('REPLICAOF', '127.0.0.1', redis.port);
    await until('the engine to follow', async () => infoOf(engine).master_link_status === 'up');
    expect(await client.call('PING')).toBe('>2\r\n$10\r\ninvalidate\r\n_\r\n');
  });

  it('replicates over TLS if configured to', async () => {
    const tlsPort = await freePort();
    const files = certificateFiles();
    const redis = await startRedis('--tls-port', String(tlsPort), ...files);
    await redis.call('SET', 'k', 'v');
    const { engine } = await startEngine();
    const names = files.filter((_, i) => i % 2 === 0).map((name) => name.slice(2));
    setParameters(engine.core, Object.fromEntries(names.map((name, i) => [name, files[2 * i + 1]!])));
    engine.call('CONFIG', 'SET', 'tls-replication', 'yes');
    engine.call('REPLICAOF', '127.0.0.1', tlsPort);
    await until('the engine to follow', async () => infoOf(engine).master_link_status === 'up');
    expect(engine.call('GET', 'k')).toBe('v');
  });
});
