/** Migrates a service from an in-process engine to redis-server, as described in docs/embedded/guide.md. */
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import { infoOf } from '../../support/replication/engines.ts';
import { startEngine, startRedis } from '../../support/replication/servers.ts';
import { until } from '../../support/until.ts';

it.skipIf(!oracleAvailable)(
  'a redis-server takes over while clients are writing, and loses no write (needs redis-server)',
  async () => {
    const { engine, port } = await startEngine();
    engine.call(
      'FUNCTION',
      'LOAD',
      "#!lua name=lib\nredis.register_function('add', function(k) return redis.call('INCR', k[1]) end)",
    );
    const inside = new Redis(port);
    onTestFinished(() => inside.disconnect());
    const successor = await startRedis('--replicaof', '127.0.0.1', String(port));
    let confirmed = 0;
    const writing = (async () => {
      while ((await inside.fcall('add', 1, 'count').catch(() => undefined)) !== undefined) confirmed++;
    })();
    await until('the successor to follow', () => infoOf(engine).slave0?.includes('state=online') === true);
    await until('the first writes', () => confirmed > 10);
    expect(engine.call('FAILOVER', 'TO', '127.0.0.1', successor.port, 'TIMEOUT', 10_000)).toBe('OK');
    await writing;
    const outside = new Redis(successor.port);
    onTestFinished(() => outside.disconnect());
    expect(await outside.get('count')).toBe(String(confirmed));
    expect(await outside.fcall('add', 1, 'count')).toBe(confirmed + 1);
  },
);
