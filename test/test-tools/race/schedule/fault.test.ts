/** Faults other than interleaving: a crash, an expiring key, a lost reply and a lagging replica. */
import type { Redis } from 'ioredis';
import { createClient } from 'redis';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { messageOf } from '../../../support/race/reserve.ts';

it('with the crash fault, explore() finds a caller that dies without releasing its lock', async () => {
  const work = async (redis: Redis) => {
    await redis.blpop('free', 0);
    await redis.rpush('free', 'lock');
  };
  const setup = (redis: Redis) => redis.rpush('free', 'lock');
  const message = await messageOf(
    explore({ setup, clients: [work, work], faults: ['crash'], finally: () => {} }),
  );
  expect(message).toMatch(/^Caller [ab] never finishes\.\n/);
  expect(message).toMatch(/^ *2 +crashes$/m);
});

it('with the expiry fault, explore() finds a bug where a key expires between two commands', async () => {
  const renew = async (redis: Redis) => {
    if ((await redis.exists('session')) === 1) await redis.append('session', '!');
  };
  const message = await messageOf(
    explore({
      setup: (redis: Redis) => redis.set('session', 'ada', 'EX', 60),
      clients: [renew],
      faults: ['expiry'],
    }),
  );
  expect(message).toMatch(/^Race condition: session is !/);
  expect(message).toMatch(/^2 +session expires$/m);
});

it('with the lost reply fault, explore() finds that ioredis resends a command that has already run', async () => {
  const count = (redis: Redis) => redis.incr('count');
  const message = await messageOf(explore({ clients: [count], faults: ['lost reply'] }));
  expect(message).toMatch(/^Race condition: the calls returned \[2\], but one at a time/);
  expect(message).toMatch(/INCR count → 1, but the reply is lost/);
});

it('with the lost reply fault, explore() finds that node-redis throws although the command has run', async () => {
  const client = async () => {
    const own = createClient();
    own.on('error', () => {});
    return own.connect();
  };
  const count = (redis: Awaited<ReturnType<typeof client>>) => redis.incr('count');
  const message = await messageOf(explore({ client, clients: [count], faults: ['lost reply'] }));
  expect(message).toMatch(/^Race condition: caller a threw as if it had done nothing, but count is 1\. /);
});

it('with the lag fault, explore() finds a stale read from a replica', async () => {
  const rename = async (redis: Redis) => {
    await redis.set('name', 'new');
    return redis.get('name');
  };
  const message = await messageOf(explore({ clients: [rename], faults: ['lag'] }));
  expect(message).toMatch(
    /^Race condition: caller a returned null as if it had done nothing, but name is new/,
  );
  expect(message).toMatch(/^2 +GET name → nil from a lagging replica /m);
});

it('finds a race between the commands of two pipelines', async () => {
  const log = (name: string) => (redis: Redis) =>
    redis.pipeline().rpush('log', name).rpush('log', name).exec();
  const clients = [log('a'), log('b')];
  expect(await messageOf(explore({ clients }))).toMatch(/^Race condition/);
});
