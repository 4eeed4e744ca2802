/** Migrates a service from an in-process engine to redis-server, as described in docs/embedded/guide.md. */
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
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

describe.skipIf(!oracleAvailable)('FAILOVER (needs redis-server)', () => {
  async function startPair() {
    const { engine, port } = await startEngine({ compat: undefined });
    const target = await startRedis('--replicaof', '127.0.0.1', String(port));
    await until('the target to follow', () => infoOf(engine).slave0?.includes('state=online') === true);
    const log: string[] = [];
    engine.on('log', ({ level, message }) => void (level === 'warning' && log.push(message)));
    const failOver = async (...options: readonly string[]) => {
      engine.call('FAILOVER', 'TO', '127.0.0.1', target.port, 'TIMEOUT', 60_000, ...options);
      await until('the failover to end', () => infoOf(engine).master_failover_state === 'no-failover');
      return infoOf(engine).role;
    };
    return { engine, target, log, failOver };
  }

  it('refuses a target that has skipped a write, unless it is forced', async () => {
    const { engine, log, failOver } = await startPair();
    engine.call('JSON.SET', 'order', '$', '{"paid":true}');
    expect(await failOver()).toBe('master');
    expect(log).toEqual([expect.stringContaining('has skipped writes')]);
    expect(engine.call('SET', 'k', 'v')).toBe('OK');
    expect(await failOver('FORCE')).toBe('slave');
  });

  it("asks the target as masteruser, and refuses one that doesn't tell", async () => {
    const { engine, target, log, failOver } = await startPair();
    await target.call('ACL', 'SETUSER', 'sync', 'on', '>secret', '+ping', '+replconf', '+psync');
    engine.call('CONFIG', 'SET', 'masteruser', 'sync', 'masterauth', 'secret');
    expect(await failOver()).toBe('master');
    expect(log).toEqual([expect.stringContaining('NOPERM')]);
    await target.call('ACL', 'SETUSER', 'sync', '+info');
    expect(await failOver()).toBe('slave');
  });
});
