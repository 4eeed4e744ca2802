/** Tests which reply `loseReply` loses, and how long a connection stays half-open. */
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { fetchFromEngine } from '../../../../src/embedded/upstash/fetch.ts';
import { Engine, type LoseReplyOptions, manualClock } from '../../../../src/index.ts';
import { defineScript } from '../../../../src/scripts.ts';

async function connect(way = 'in process') {
  const time = manualClock();
  const engine = new Engine({ clock: time });
  const options = way === 'on a port' ? { port: (await engine.listen()).port } : engine.ioredis();
  const redis = new Redis({ ...options, retryStrategy: () => 1 }).on('error', () => {});
  onTestFinished(() => {
    redis.disconnect();
    return engine.close();
  });
  await redis.ping();
  return { time, engine, redis };
}

describe('a lost reply', () => {
  const increment = defineScript<[string]>({
    name: 'incr',
    source: "return redis.call('INCR', KEYS[1])",
    keys: 1,
  });

  it.each<[string, LoseReplyOptions, (redis: Redis) => Promise<unknown>]>([
    ['a command', { command: 'incr' }, (redis) => redis.incr('n')],
    [
      'the command with the key',
      { command: 'INCR', key: 'n' },
      (redis) => redis.incr('m').then(() => redis.incr('n')),
    ],
    [
      'a command whose key was a value before',
      { key: 'n' },
      (redis) => redis.set('m', 'n').then(() => redis.incr('n')),
    ],
    ['a pipeline', { command: 'GET' }, (redis) => redis.pipeline().get('m').incr('n').exec()],
    ['a transaction', { command: 'INCR' }, (redis) => redis.multi().incr('n').exec()],
    ["a script that isn't cached yet", { command: 'EVALSHA' }, (redis) => increment(redis, 'n')],
  ])('makes ioredis run %s twice', async (_, options, run) => {
    const { engine, redis } = await connect();
    engine.loseReply(options);
    expect(engine.call('GET', 'n')).toBeNull();
    await engine.restart();
    await run(redis);
    expect(engine.call('GET', 'n')).toBe('2');
  });

  describe.each(['in process', 'on a port'])('%s', (way) => {
    it.each([
      [{}, []],
      [{ reset: true }, ['ECONNRESET']],
    ])('with %j, makes ioredis emit the errors %j', async (options, expected) => {
      const { engine, redis } = await connect(way);
      const codes: unknown[] = [];
      redis.on('error', ({ code }: NodeJS.ErrnoException) => codes.push(code));
      engine.loseReply({ command: 'INCR', ...options });
      expect([await redis.incr('n'), codes]).toEqual([2, expected]);
    });
  });

  it('loses the element that a blocked call has waited for', async () => {
    const { time, engine, redis } = await connect();
    const popped = redis.blpop('jobs', 0);
    await time.advanceAsync(0);
    engine.loseReply({ command: 'BLPOP' });
    engine.call('RPUSH', 'jobs', 'first', 'second');
    expect(await popped).toEqual(['jobs', 'second']);
  });

  it.each(['in process', 'on a port'])('fails an HTTP request %s', async (way) => {
    await using engine = new Engine();
    const url = `${(await engine.listen({ http: true })).url}/incr/n`;
    const send = () => (way === 'on a port' ? fetch(url) : fetchFromEngine(engine.core, new Request(url)));
    engine.loseReply({ key: 'n' });
    await expect(send()).rejects.toThrow('fetch failed');
    expect(await (await send()).json()).toEqual({ result: 2 });
  });
});

it.each(['in process', 'on a port'])("a half-open connection doesn't notice a restart, %s", async (way) => {
  const { time, engine, redis } = await connect(way);
  let closeCount = 0;
  redis.on('close', () => closeCount++);
  engine.silenceConnections();
  await engine.restart();
  await time.advanceAsync(60_000);
  expect(closeCount).toBe(0);
  engine.resume();
  expect([await redis.ping(), closeCount]).toEqual(['PONG', 1]);
});

it('a stalled server closes no idle connection and expires no key until it resumes', async () => {
  const { time, engine, redis } = await connect();
  await redis.multi().config('SET', 'timeout', 1).set('key', 'x', 'PX', 100).exec();
  const events: unknown[] = [];
  redis.once('close', () => events.push('close'));
  engine.on('effect', ([effect]) => events.push(effect?.argv[0]));
  engine.stall();
  await time.advanceAsync(5_000);
  expect(events).toEqual([]);
  engine.resume();
  await time.advanceAsync(0);
  expect(events).toEqual(['DEL', 'close']);
});

it('timeout closes a client once it has been idle for that long, wherever in a second that begins', async () => {
  const { time, redis } = await connect();
  await redis.config('SET', 'timeout', 1);
  let closeCount = 0;
  redis.on('close', () => closeCount++);
  for (const idleMs of [300, 300, 300, 300, 700, 900, 900]) {
    await time.advanceAsync(idleMs);
    await redis.ping();
  }
  expect(closeCount).toBe(0);
  await time.advanceAsync(1_200);
  expect(closeCount).toBe(1);
});
