import { Redis as Redis6 } from 'ioredis';
import { Redis as Redis5 } from 'ioredis5';
import { afterEach, describe, expect, it } from 'vitest';
import { sleepSync } from '../../../src/base/event-loop.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';

const clients: { disconnect(): void }[] = [];
afterEach(() => {
  for (const client of clients.splice(0)) client.disconnect();
});

/** The two major versions differ only in their types. The tests use the API that they share. */
const majors = [
  ['ioredis 5', Redis5],
  ['ioredis 6', Redis6 as unknown as typeof Redis5],
] as const;

describe.each(majors)('%s connected in-process', (_name, Redis) => {
  function client(engine: Engine, options: object = {}): InstanceType<typeof Redis5> {
    const redis = new Redis({ ...engine.ioredis(), ...options });
    clients.push(redis);
    return redis;
  }

  it('round-trips Unicode strings and binary data', async () => {
    const redis = client(new Engine());
    await redis.set('clé', 'Tōkyō');
    expect(await redis.get('clé')).toBe('Tōkyō');
    const binary = Buffer.from([0, 255, 13, 10, 128]);
    await redis.set(binary, binary);
    expect(await redis.getBuffer(binary)).toEqual(binary);
  });

  it('keeps the order of short strings, long strings and Buffers that are written together', async () => {
    const redis = client(new Engine());
    await redis.ping();
    const values = ['é', '€'.repeat(5_400), 'short', Buffer.from('bytes'), 'x'.repeat(100_000), '😀'];
    expect(await Promise.all(values.map((value) => redis.echo(value)))).toEqual(values.map(String));
  });

  it('supports pipelines and transactions, with replies in order', async () => {
    const redis = client(new Engine());
    const replies = await Promise.all(Array.from({ length: 5000 }, (_, i) => redis.echo(String(i))));
    expect(replies).toEqual(Array.from({ length: 5000 }, (_, i) => String(i)));
    expect(await redis.pipeline().set('a', 1).incr('a').get('a').exec()).toEqual([
      [null, 'OK'],
      [null, 2],
      [null, '2'],
    ]);
    expect(await redis.multi().incr('a').incr('a').exec()).toEqual([
      [null, 3],
      [null, 4],
    ]);
  });

  it('receives messages that another client publishes', async () => {
    const redis = client(new Engine());
    const subscriber = redis.duplicate();
    clients.push(subscriber);
    const heard = new Promise((resolve) =>
      subscriber.once('message', (channel, text) => resolve([channel, text])),
    );
    await subscriber.subscribe('news');
    expect(await redis.publish('news', 'hi')).toBe(1);
    expect(await heard).toEqual(['news', 'hi']);
  });

  it('blocks in BLPOP while another client keeps working', async () => {
    const redis = client(new Engine());
    const worker = redis.duplicate();
    clients.push(worker);
    const popped = worker.blpop('jobs', 0);
    await redis.ping();
    await redis.rpush('jobs', 'first');
    expect(await popped).toEqual(['jobs', 'first']);
  });

  it('emits end after QUIT', async () => {
    const redis = client(new Engine());
    await redis.ping();
    const ended = new Promise((resolve) => redis.once('end', resolve));
    expect(await redis.quit()).toBe('OK');
    await ended;
  });

  it('reconnects after the engine closes its connection', async () => {
    const engine = new Engine();
    const redis = client(engine, { retryStrategy: () => 1 });
    await redis.set('a', '1');
    const again = new Promise((resolve) => redis.once('ready', resolve));
    engine.call('CLIENT', 'KILL', 'TYPE', 'normal');
    await again;
    expect(await redis.get('a')).toBe('1');
  });

  it('does not starve timers when commands are awaited in a tight loop', async () => {
    const redis = client(new Engine());
    let fired = 0;
    const timer = setInterval(() => fired++, 1);
    for (let round = 0; round < 200_000 && fired < 10; round++) await redis.ping();
    clearInterval(timer);
    expect(fired).toBe(10);
  });

  it("doesn't starve setInterval when a loop alternates commands with slow synchronous work", async () => {
    const redis = client(new Engine());
    await redis.ping();
    let jobs = 0;
    let maxJobs = 0;
    const heartbeat = setInterval(() => (jobs = 0), 1);
    for (let job = 0; job < 20; job++) {
      await redis.lpop('jobs');
      sleepSync(3);
      maxJobs = Math.max(maxJobs, ++jobs);
    }
    clearInterval(heartbeat);
    expect(maxJobs).toBeLessThanOrEqual(2);
  });

  it('runs the commands of different clients in the order in which they were written', async () => {
    const engine = new Engine();
    const [writer, reader] = [client(engine), client(engine)];
    await Promise.all([writer.ping(), reader.ping()]);
    for (let round = 1; round <= 300; round++) {
      await writer.ping();
      const [, seen] = await Promise.all([writer.incr('n'), reader.get('n')]);
      expect(seen).toBe(String(round));
    }
  });

  it('runs a command that was written just before disconnect()', async () => {
    const engine = new Engine();
    const redis = client(engine);
    await redis.ping();
    const written = redis.set('key', 'value').catch(() => {});
    redis.disconnect();
    await written;
    expect(engine.call('GET', 'key')).toBe('value');
  });

  it.each(['in-process', 'TCP'])(
    'receives replies to commands sent before engine.close(): %s',
    async (kind) => {
      const engine = new Engine();
      const overTcp = { Connector: undefined, host: '127.0.0.1', port: (await engine.listen()).port };
      const redis = client(engine, { retryStrategy: null, ...(kind === 'TCP' && overTcp) });
      await redis.ping();
      const replies = Promise.all([redis.incr('n'), redis.quit()]);
      await engine.close();
      expect(await replies).toEqual([1, 'OK']);
    },
  );

  it('leaves no session behind after disconnecting', async () => {
    const engine = new Engine();
    const redis = client(engine);
    await redis.ping();
    expect(engine.core.clients.sessions.size).toBe(1);
    redis.disconnect();
    await new Promise((resolve) => redis.once('end', resolve));
    expect(engine.core.clients.sessions.size).toBe(0);
  });
});
