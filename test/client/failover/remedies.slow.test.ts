/** Follows each remedy of src/client/remedies.ts on real servers. The cases mostly wait, so they run side by side. */
import { Redis } from 'ioredis';
import { Redis as Redis5 } from 'ioredis5';
import { Redis as Valkey } from 'iovalkey';
import { createClient } from 'redis';
import { createClient as createClient4 } from 'redis-4.7';
import { createClient as createClient5 } from 'redis-5.0';
import { describe, it, type TestContext } from 'vitest';
import { IOREDIS_REMEDIES } from '../../../src/client/remedies.ts';
import { type LockClient, Redlock } from '../../../src/redlock.ts';
import { oracleAvailable } from '../../support/redis/oracle.ts';
import { isInstalled, loadGlide } from '../../support/runtimes.ts';
import { until } from '../../support/until.ts';
import { HOST, startPair } from './pair.ts';

const OPTIONS = { restart: 'nothing', waitMs: 60_000 } as const;
const FAULTS = ['READONLY', 'silence'] as const;
const ignore = () => {};

async function start({ onTestFinished }: TestContext) {
  const pair = await startPair();
  onTestFinished(pair.stop);
  return pair;
}

/** Takes a lock, causes the fault, and expects both the health check and a call's error to name the remedy. */
async function getStuck({ expect }: TestContext, client: LockClient, fail: () => unknown, remedy: string) {
  const locks = new Redlock([client], OPTIONS);
  await locks.using('job', ignore);
  await fail();
  await until('the health check to name the remedy', async () => {
    const { isReady, cause } = await locks.checkHealth();
    expect(isReady).toBe(false);
    return cause?.includes(remedy) === true;
  });
  await expect(locks.acquire('job', { waitMs: 1 })).rejects.toThrow(remedy);
  return locks;
}

describe.skipIf(!oracleAvailable).concurrent.each([
  ['ioredis 6', Redis],
  ['ioredis 5', Redis5 as unknown as typeof Redis],
  ['iovalkey', Valkey as unknown as typeof Redis],
])('%s (needs redis-server)', (_, Client) => {
  const connect = ({ onTestFinished }: TestContext, port: number, options = {}) => {
    const client = new Client(port, HOST, options).on('error', ignore);
    onTestFinished(() => client.disconnect());
    return client;
  };

  it.for(FAULTS)('is told its options after %s, and keeps its connection', async (fault, context) => {
    const { endpoint, failOver } = await start(context);
    const client = connect(context, endpoint.port);
    await client.ping();
    const { stream } = client;
    await getStuck(
      context,
      client,
      () => failOver(fault),
      IOREDIS_REMEDIES[fault === 'silence' ? fault : 'replica'],
    );
    context.expect([client.status, client.stream === stream]).toEqual(['ready', true]);
  });

  it('reaches the new master with reconnectOnError', async (context) => {
    const { endpoint, next, failOver } = await start(context);
    const reconnectOnError = (error: Error) => error.message.includes('READONLY');
    const locks = new Redlock([connect(context, endpoint.port, { reconnectOnError })], OPTIONS);
    await locks.using('job', ignore);
    await failOver('READONLY');
    context.expect(await locks.using('job', () => next.keys('lock:{job}'))).toHaveLength(1);
  });

  it('leaves a silent connection with the three options, and rejects an unanswered write instead of repeating it', async (context) => {
    const { endpoint, old } = await start(context);
    const options = { socketTimeout: 5_000, commandTimeout: 10_000, autoResendUnfulfilledCommands: false };
    for (const [name, value] of Object.entries(options))
      context.expect(IOREDIS_REMEDIES.silence).toContain(`${name}: ${value}`);
    const client = connect(context, endpoint.port, options);
    const locks = new Redlock([client], OPTIONS);
    await locks.using('job', ignore);
    // The write runs, but its reply is lost.
    client.stream.pause();
    const write = context.expect(client.incr('count')).rejects.toThrow();
    await Promise.all([write, locks.using('job', ignore)]);
    context.expect(await old.call('GET', 'count')).toBe('$1\r\n1\r\n');
  });
});

describe.skipIf(!oracleAvailable).concurrent.each([
  ['node-redis 6', createClient],
  ['node-redis 5.0', createClient5 as unknown as typeof createClient],
  ['node-redis 4.7', createClient4 as unknown as typeof createClient],
])('%s (needs redis-server)', (_, create) => {
  it.for(FAULTS)(
    'recovers from %s once it is destroyed and connected, and repeats no write',
    async (fault, context) => {
      const { endpoint, next, failOver } = await start(context);
      const client = create({ url: `redis://${HOST}:${endpoint.port}` }).on('error', ignore);
      const destroy = () => (client.destroy ?? client.disconnect).call(client);
      await client.connect();
      context.onTestFinished(destroy);
      const locks = await getStuck(context, client, () => failOver(fault), 'and then connect()');
      const write = context.expect(client.incr('count')).rejects.toThrow();
      await destroy();
      await Promise.all([client.connect(), write]);
      context.expect(await locks.using('job', () => next.keys('lock:{job}'))).toHaveLength(1);
      context.expect([await client.get('count'), (await locks.checkHealth()).isReady]).toEqual([null, true]);
    },
  );
});

describe.skipIf(!oracleAvailable || !isInstalled('glide')).concurrent('GLIDE (needs redis-server)', () => {
  it.for(FAULTS)('recovers from %s once it is replaced', async (fault, context) => {
    const { endpoint, next, failOver } = await start(context);
    const connect = async () => {
      const client = await loadGlide().GlideClient.createClient({
        ...{ addresses: [{ host: HOST, port: endpoint.port }], requestTimeout: 2_000 },
        advancedConfiguration: { connectionTimeout: 30_000 },
      });
      context.onTestFinished(() => client.close());
      return client;
    };
    await getStuck(context, await connect(), () => failOver(fault), 'Replace the client');
    const locks = new Redlock([await connect()], OPTIONS);
    context.expect(await locks.using('job', () => next.keys('lock:{job}'))).toHaveLength(1);
  });
});
