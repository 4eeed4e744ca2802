/** The published Upstash packages against our server, with and without base64. */
import { Ratelimit } from '@upstash/ratelimit';
import { Redis } from '@upstash/redis';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { until } from '../../support/until.ts';

describe.each(['base64', false] as const)('@upstash/redis with responseEncoding %s', (responseEncoding) => {
  let engine: Engine;
  let redis: Redis;
  beforeEach(async () => {
    engine = new Engine({ clock: 'manual', startMs: 1_800_000_000_000 });
    const { url } = await engine.listen({ http: { token: 'token' } });
    redis = new Redis({ url, token: 'token', responseEncoding, retry: false });
  });
  afterEach(() => engine.close());

  it('runs commands, pipelines and transactions', async () => {
    await redis.set('user', { name: 'Zoë 🎉' });
    await redis.hset('hash', { state: 'OK', count: 2 });
    expect(await Promise.all([redis.get('user'), redis.hgetall('hash'), redis.get('none')])).toEqual([
      { name: 'Zoë 🎉' },
      { state: 'OK', count: 2 },
      null,
    ]);
    expect(await redis.multi().incr('n').set('m', 1).mget('n', 'm').exec()).toEqual([1, 'OK', [1, 1]]);
    await expect(redis.incr('hash')).rejects.toThrow('WRONGTYPE');
    expect(redis.readYourWritesSyncToken).toMatch(/^\d+$/);
  });

  it("gets Upstash's replies rather than Redis's where the two differ, as in SCAN WITHTYPE", async () => {
    await redis.zadd('z', { score: 1, member: 'a' }, { score: 2, member: 'b' }, { score: 3, member: 'c' });
    expect(await redis.scan(0, { withType: true })).toEqual(['0', [{ key: 'z', type: 'zset' }]]);
    expect(await redis.zrange('z', 0, -1, { offset: 1, count: 1, withScores: true })).toEqual(['b', 2]);
    expect([await redis.unlink(), await redis.copy('z', 'z')]).toEqual([0, 'NOT_COPIED']);
    expect(await redis.hexpireat('none', 'field', 2 ** 41)).toEqual([-2]);
    for (let i = 0; i < 3; i++) await redis.xadd('s', '*', { i });
    expect(await redis.xtrim('s', { strategy: 'MAXLEN', threshold: 1 })).toBe(2);
    await redis.xgroup('s', { type: 'CREATE', group: 'g', id: '0' });
    await redis.xreadgroup('g', 'c', 's', '>', { NOACK: true });
    expect(await redis.xinfo('s', { type: 'CONSUMERS', group: 'g' })).toEqual([]);
    await redis.functions.load({
      code: "#!lua name=lib\nredis.register_function('one', function() return 1 end)",
    });
    expect(await redis.functions.callRo('one')).toBe(1);
  });

  it('receives published messages', async () => {
    const messages: unknown[] = [];
    const subscriber = redis.subscribe('a/b c');
    subscriber.on('message', (event) => messages.push(event));
    await until('the subscription', async () => (await redis.publish('a/b c', { n: 1 })) === 1);
    await until('the message', () => messages.length > 0);
    expect(messages).toEqual([{ channel: 'a/b c', message: { n: 1 } }]);
    await subscriber.unsubscribe();
  });

  it.each([
    ['fixed window', Ratelimit.fixedWindow(3, '10 s')],
    ['sliding window', Ratelimit.slidingWindow(3, '10 s')],
    ['token bucket', Ratelimit.tokenBucket(3, '10 s', 3)],
    ['cached fixed window', Ratelimit.cachedFixedWindow(3, '10 s')],
  ])(
    '@upstash/ratelimit with a %s limiter and a limit of 3 admits 3 of 5 calls, and 3 more in a later window',
    async (_, limiter) => {
      vi.useFakeTimers({ toFake: ['Date'], now: engine.clock.nowMs() });
      onTestFinished(() => void vi.useRealTimers());
      const ratelimit = new Ratelimit({ redis, limiter, analytics: true, timeout: 0 });
      for (let round = 0; round < 2; round++) {
        const admitted = [];
        for (let i = 0; i < 5; i++) {
          const { success, pending } = await ratelimit.limit('user');
          await pending;
          admitted.push(success);
        }
        expect(admitted).toEqual([true, true, true, false, false]);
        engine.clock.advance(30_000);
        vi.setSystemTime(engine.clock.nowMs());
      }
    },
  );
});
