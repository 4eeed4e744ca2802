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

type Command = (redis: Redis) => Promise<unknown>;

const openGroup: Command = async (redis) => {
  for (const id of ['1-0', '2-0']) await redis.xadd('key', id, 'job', id);
  await redis.xgroup('CREATE', 'key', 'mail', '0');
};
const readNext = (redis: Redis, name = 'ada') =>
  redis.xreadgroup('GROUP', 'mail', name, 'COUNT', 1, 'STREAMS', 'key', '>');
const deliver: Command = (redis) => openGroup(redis).then(() => readNext(redis));

it.each<readonly [string, Command, (redis: Redis, turn: number) => Promise<unknown>, string]>([
  [
    "a field's TTL",
    (redis) => redis.hset('key', 'f1', 1, 'f2', 2),
    (redis, turn) => redis.call('HEXPIRE', 'key', 60, 'FIELDS', 1, `f${turn}`),
    'TTL of f2 in key is missing, but if the calls run one at a time, it is set',
  ],
  [
    'a pending entry',
    (redis) => deliver(redis).then(() => readNext(redis)),
    (redis, turn) => redis.xack('key', 'mail', `${turn}-0`),
    'groups.mail.consumers.ada.pending.2-0.deliveryCount in key is 1, but',
  ],
  [
    'the owner of an entry',
    deliver,
    (redis, turn) => redis.xclaim('key', 'mail', `worker${turn}`, 0, '1-0', 'JUSTID'),
    'consumers.worker1.pending.1-0',
  ],
  [
    "a group's position",
    openGroup,
    (redis, turn) => redis.xgroup('SETID', 'key', 'mail', `${turn}-0`),
    'groups.mail.lastId in key is 1-0, but if the calls run one at a time, it is 2-0',
  ],
  [
    "a stream's last ID",
    openGroup,
    (redis, turn) => redis.xsetid('key', `9-${turn}`),
    'lastId in key is 9-1',
  ],
])('finds a race that only shows in %s', async (_, setup, write, headline) => {
  const racy = async (redis: Redis) => {
    await write(redis, Number(await redis.get('turn')) + 1);
    await redis.incr('turn');
  };
  expect(await messageOf(explore({ setup, clients: [racy, racy] }))).toContain(headline);
});

it('passes consumers that poll, sleep and acknowledge their entries in any order', async () => {
  const work = (name: string, sleepMs: number) => async (redis: Redis) => {
    await redis.xadd('key', '*', 'job', 'send');
    await new Promise((resolve) => setTimeout(resolve, sleepMs));
    const id = String((await readNext(redis, name))?.[0]?.[1][0]?.[0]);
    await redis.multi().xack('key', 'mail', id).xdel('key', id).exec();
  };
  const setup = (redis: Redis) => redis.xgroup('CREATE', 'key', 'mail', '0', 'MKSTREAM');
  const clients = [work('ada', 10), work('bob', 25)];
  expect(await explore({ setup, clients, sharesMemory: false })).toMatchObject({ isComplete: true });
});
