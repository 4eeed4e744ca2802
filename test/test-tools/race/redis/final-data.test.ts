/** The default check compares values, and a failure names the field that differs. */
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { messageOf } from '../../../support/race/reserve.ts';

type Write = (redis: Redis, name: string, value: number) => Promise<unknown>;

const TYPES: readonly (readonly [type: string, write: Write, headline: string])[] = [
  ['hash', (redis, name, value) => redis.hset('key', name, value), 'count in key is 1'],
  ['set', (redis, name, value) => redis.sadd('key', `${name}${value}`), 'key lacks the member count2'],
  ['sorted set', (redis, name, value) => redis.zadd('key', value, name), 'count in key is 1'],
  [
    'HyperLogLog',
    (redis, name, value) => redis.pfadd('key', `${name}${value}`),
    'key is a HyperLogLog of 1 ',
  ],
  [
    'JSON document',
    (redis, name, value) => redis.call('JSON.MERGE', 'key', '$', `{"totals":{"${name}":${value}}}`),
    'totals.count in key is 1',
  ],
  [
    'vector set',
    (redis, name, value) => redis.call('VADD', 'key', 'VALUES', 2, 1, 0, name, 'SETATTR', `{"n":${value}}`),
    'count in key is ',
  ],
];

it.each(TYPES)('a %s is compared and shown as its value', async (_, write, headline) => {
  const fill = (name: string) => async (redis: Redis) => {
    for (const value of [1, 2]) await write(redis, `${name}${value}`, value);
  };
  expect(await explore({ clients: [fill('a'), fill('b')], sharesMemory: false })).toMatchObject({
    isComplete: true,
  });

  const count = async (redis: Redis) => {
    const value = Number(await redis.get('seen')) + 1;
    await write(redis, 'count', value);
    await redis.incr('seen');
  };
  expect(await messageOf(explore({ clients: [count, count] }))).toContain(`Race condition: ${headline}`);
});

it('keeps the digits of large numbers in a JSON document', async () => {
  const count = async (redis: Redis) => {
    const digit = Number(await redis.get('seen'));
    await redis.call('JSON.SET', 'key', '$', `{"id":900719925474099${2 + digit}}`);
    await redis.incr('seen');
  };
  expect(await messageOf(explore({ clients: [count, count] }))).toContain('id in key is 9007199254740992');
});
