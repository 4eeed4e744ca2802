/** Tests that real sentinels can monitor engines and fail them over. */
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import { askSentinel, fieldOf, MASTER_NAME, startSentinel } from '../../support/redis/redis-sentinel.ts';
import { infoOf } from '../../support/replication/engines.ts';
import { startEngine } from '../../support/replication/servers.ts';
import { until } from '../../support/until.ts';

/** Long enough for a machine that is busy with other tests. */
const DOWN_AFTER_MS = 2000;
/** Sentinels wait for ten seconds or more before they reconfigure a server that comes back. */
const CORRECTION_MS = 80_000;

it.skipIf(!oracleAvailable)(
  'redis-sentinel promotes a replica engine when the master engine fails (needs redis-server)',
  async () => {
    // Another test could be given an ephemeral port while the master is down.
    const master = await startEngine({}, await freePort());
    const replicas = [await startEngine(), await startEngine()];
    for (const { engine } of replicas) engine.call('REPLICAOF', '127.0.0.1', master.port);
    await until('the replicas to follow', () => infoOf(master.engine).connected_slaves === '2');
    const sentinels = await Promise.all([1, 2, 3].map(() => startSentinel(master.port, DOWN_AFTER_MS)));
    onTestFinished(async () => void (await Promise.all(sentinels.map(({ server }) => server.stop()))));
    for (const { port } of sentinels)
      await until('the sentinels to know each other', async () => {
        const known = await askSentinel(port, 'SENTINEL', 'MASTER', MASTER_NAME);
        return fieldOf(known, 'num-slaves') === '2' && fieldOf(known, 'num-other-sentinels') === '2';
      });
    const redis = new Redis({
      sentinels: sentinels.map(({ port }) => ({ host: '127.0.0.1', port })),
      name: MASTER_NAME,
      maxRetriesPerRequest: null,
      sentinelRetryStrategy: () => 50,
      retryStrategy: () => 50,
    });
    redis.on('error', () => {});
    onTestFinished(() => redis.disconnect());
    await redis.set('k', 'v');
    await redis.wait(2, 5000);
    await master.engine.close();
    expect(await redis.get('k')).toBe('v');
    expect(await redis.set('k', 'w')).toBe('OK');
    const [promoted] = replicas.filter(({ engine }) => infoOf(engine).role === 'master');
    const [other] = replicas.filter(({ engine }) => infoOf(engine).role === 'slave');
    await until(
      'the other replica to follow the new master',
      () => infoOf(other?.engine as Engine).master_port === String(promoted?.port),
    );
    const back = new Engine();
    onTestFinished(() => back.close());
    await back.listen({ port: master.port });
    await until('the old master to be a replica', () => infoOf(back).role === 'slave', CORRECTION_MS);
    await until('the old master to have the data', () => back.call('GET', 'k') === 'w');
  },
);
