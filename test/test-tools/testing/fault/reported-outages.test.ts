/** Outages from public bug trackers, tested as a user would. Each fault exposes the faulty program, and not the fixed one. */
import { afterEach, expect, it, vi } from 'vitest';
import { servers } from '../../../../src/ioredis.ts';
import { connectIoredis, createNodeRedis, nextEvent, URL, useManualTime } from './clients.ts';

afterEach(() => {
  servers.reset();
  vi.useRealTimers();
});

const getCode = ({ message }: Error) => message.split(' ')[0];

/** Runs a program with and without its fix. */
function reproduce(
  title: string,
  outcomes: { faulty: unknown; fixed: unknown },
  run: (isFixed: boolean) => Promise<unknown>,
) {
  it.each(['faulty', 'fixed'] as const)(`${title} (%s)`, async (version) => {
    expect(await run(version === 'fixed')).toEqual(outcomes[version]);
  });
}

reproduce('a writer must leave a demoted master', { faulty: 'READONLY', fixed: 'OK' }, async (isFixed) => {
  const redis = connectIoredis(
    isFixed ? { reconnectOnError: (error) => getCode(error) === 'READONLY' && 2 } : {},
  );
  await redis.set('order', 'new');
  await servers.failover(URL, { planned: true });
  return redis.set('order', 'paid').catch(getCode);
});

reproduce(
  'a worker must block again after maintenance',
  { faulty: 'UNBLOCKED', fixed: ['jobs', 'mail'] },
  async (isFixed) => {
    const worker = connectIoredis();
    const pop = () => worker.blpop('jobs', 0);
    const job = pop().catch<unknown>(isFixed ? pop : getCode);
    await expect.poll(() => servers.at(URL).call('INFO', 'clients')).toContain('blocked_clients:1');
    await servers.failover(URL, { planned: true });
    await connectIoredis().rpush('jobs', 'mail');
    return job;
  },
);

reproduce('a client must wait for the data to load', { faulty: 'LOADING', fixed: '10' }, async (isFixed) => {
  const time = useManualTime();
  const redis = connectIoredis({ enableReadyCheck: isFixed });
  await redis.set('price', '10');
  await servers.restart(URL, { loadingMs: 5_000 });
  return time.advanceUntil(redis.get('price').catch(getCode));
});

reproduce(
  'a service must turn notifications on again after a restart',
  { faulty: [], fixed: ['cart'] },
  async (isFixed) => {
    const [client, subscriber] = [await createNodeRedis().connect(), await createNodeRedis().connect()];
    const enable = () => client.configSet('notify-keyspace-events', 'KEA');
    await enable();
    if (isFixed) client.on('ready', enable);
    const changed: string[] = [];
    await subscriber.subscribe('__keyevent@0__:set', (key) => changed.push(key));
    await Promise.all([nextEvent(client, 'ready'), nextEvent(subscriber, 'ready'), servers.restart(URL)]);
    await client.set('cart', '1');
    await subscriber.ping();
    return changed;
  },
);

reproduce(
  'a client must give up on a half-open connection',
  { faulty: 'hangs', fixed: '10' },
  async (isFixed) => {
    const time = useManualTime();
    const redis = connectIoredis(isFixed ? { socketTimeout: 5_000 } : {});
    await redis.set('price', '10');
    servers.silenceConnections(URL);
    return time.advanceUntil(Promise.race([redis.get('price'), time.sleep(60_000).then(() => 'hangs')]));
  },
);

reproduce(
  'a fallback must cover DNS failures too',
  { faulty: 'ENOTFOUND', fixed: 'no cache' },
  async (isFixed) => {
    await servers.stop(URL, { connect: 'ENOTFOUND' });
    const connecting = createNodeRedis({ reconnectStrategy: false }).connect();
    return connecting.catch(({ code }) => (isFixed || code === 'ECONNREFUSED' ? 'no cache' : code));
  },
);

reproduce(
  'a request must not wait for a host that is gone',
  { faulty: 'hangs', fixed: 'fails' },
  async (isFixed) => {
    const time = useManualTime();
    await servers.stop(URL, { connect: 'hang' });
    const redis = connectIoredis({ maxRetriesPerRequest: 0, ...(isFixed && { commandTimeout: 500 }) });
    const reply = redis.get('price').catch(() => 'fails');
    return time.advanceUntil(Promise.race([reply, time.sleep(1_000).then(() => 'hangs')]));
  },
);

reproduce('a write that is resent must be idempotent', { faulty: '20', fixed: '10' }, async (isFixed) => {
  const redis = connectIoredis();
  const once = "if redis.call('SET', KEYS[2], 1, 'NX') then redis.call('INCRBY', KEYS[1], 10) end";
  servers.loseReply(URL, { key: 'balance' });
  await (isFixed ? redis.eval(once, 2, 'balance', 'payment:1') : redis.incrby('balance', 10));
  return redis.get('balance');
});

it('without a fault, no manual time passes while a server is answering', async () => {
  const time = useManualTime();
  const [redis, startMs] = [connectIoredis({ commandTimeout: 1_000 }), time.nowMs()];
  const work = async () => {
    while ((await redis.incr('visits')) < 30);
  };
  await time.advanceUntil(work());
  expect(time.nowMs()).toBe(startMs);
});

it.each([
  ['OOM', 'maxmemory', 1],
  ['NOREPLICAS', 'min-replicas-to-write', 9],
  ['BUSY', 'busy-reply-threshold', 1],
])("the manual's recipe produces %s", async (code, setting, value) => {
  const redis = connectIoredis();
  await redis.ping();
  servers.at(URL).call('CONFIG', 'SET', setting, value);
  if (code === 'BUSY')
    servers
      .at(URL)
      .evalAsync('while true do end')
      .catch(() => {});
  expect(await redis.set('key', 'value').catch(getCode)).toBe(code);
});
