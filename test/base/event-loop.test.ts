import { Redis } from 'ioredis';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Engine } from '../../src/index.ts';
import { RawConnection } from '../support/wire/raw-connection.ts';

const FAKED = [
  'setTimeout',
  'clearTimeout',
  'setInterval',
  'clearInterval',
  'setImmediate',
  'clearImmediate',
  'queueMicrotask',
  'Date',
  'performance',
] as const;

afterEach(() => void vi.useRealTimers());

describe('with fake timers installed', () => {
  it('an in-process client still receives replies, blocking replies and Pub/Sub messages', async () => {
    const engine = new Engine();
    const [redis, other] = [new Redis(engine.ioredis()), new Redis(engine.ioredis())];
    await Promise.all([redis.ping(), other.ping()]);
    vi.useFakeTimers({ toFake: [...FAKED] });
    for (let i = 0; i < 200; i++) await redis.set('key', i);
    const heard = new Promise((resolve) => other.on('message', (_channel, text) => resolve(text)));
    await other.subscribe('news');
    await redis.publish('news', 'hello');
    expect(await heard).toBe('hello');
    const popped = redis.blpop('jobs', 0);
    engine.call('RPUSH', 'jobs', 'job');
    expect(await popped).toEqual(['jobs', 'job']);
    expect(await redis.blpop('jobs', 0.01)).toBe(null);
    redis.disconnect();
    other.disconnect();
  });

  it('a client still connects while process.nextTick is stalled, as under Jest', async () => {
    const { nextTick } = process;
    const held: Parameters<typeof nextTick>[] = [];
    process.nextTick = (...call: Parameters<typeof nextTick>) => void held.push(call);
    try {
      const redis = new Redis(new Engine().ioredis());
      expect(await redis.set('key', 'value')).toBe('OK');
      redis.disconnect();
    } finally {
      process.nextTick = nextTick;
      for (const call of held) nextTick(...call);
    }
  });

  it('a TCP client still receives replies, and a long-running script finishes', async () => {
    const engine = new Engine();
    const { port } = await engine.listen();
    vi.useFakeTimers({ toFake: [...FAKED] });
    const client = await RawConnection.connect(port);
    client.send('PING\r\nEVAL "for i = 1, 3e7 do end return 7" 0\r\nQUIT\r\n');
    expect(await client.readUntilClosed()).toBe('+PONG\r\n:7\r\n+OK\r\n');
    await engine.close();
  });

  it('the engine uses real time, so a mocked date affects neither TTLs nor TIME', () => {
    const engine = new Engine();
    engine.call('SET', 'key', 'value', 'EX', 100);
    vi.useFakeTimers({ toFake: [...FAKED], now: 0 });
    vi.advanceTimersByTime(1_000_000);
    expect(engine.call('TTL', 'key')).toBeGreaterThan(90);
    expect(Number(engine.call('TIME')[0])).toBeGreaterThan(1_700_000_000);
    expect(engine.clock.nowMs()).toBeGreaterThan(1_700_000_000_000);
  });

  it('the event-loop module still uses the real timers if it is imported after the fake ones were installed', async () => {
    vi.useFakeTimers({ toFake: [...FAKED], now: 0 });
    const path = '../../src/base/event-loop.ts?loaded-late';
    const late = (await import(path)) as typeof import('../../src/base/event-loop.ts');
    expect(late.realDateNow()).toBeGreaterThan(1_700_000_000_000);
    const start = late.hrtime();
    await new Promise<void>((resolve) => void late.realSetTimeout(resolve, 2));
    await new Promise<void>((resolve) => void late.realSetImmediate(resolve));
    await new Promise<void>((resolve) => late.realQueueMicrotask(resolve));
    expect(late.hrtime(start)).not.toEqual([0, 0]);
  });
});
