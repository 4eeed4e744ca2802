/** For each common way to make a value from time or chance, correct programs pass and their buggy twin fails. */
import crypto from 'node:crypto';
import type { Redis } from 'ioredis';
import pg from 'pg';
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type ExploreOptions, explore, type RaceFound } from '../../../../src/race.ts';
import { hasPostgres, startPostgres } from '../../../support/race/postgres.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { sleep, withLock } from '../applications/application.ts';

type Way = readonly [name: string, make: (redis: Redis) => unknown];

const server = hasPostgres ? await startPostgres() : undefined;
const pool = new pg.Pool({ host: server?.host ?? '', user: 'postgres' });
const query = async (text: string, values: unknown[] = []) =>
  (await pool.query({ text, values, rowMode: 'array' })).rows?.[0]?.[0];
afterAll(() => pool.end().finally(() => server?.stop()));
beforeEach(() => void vi.spyOn(console, 'warn').mockImplementation(() => {}));
afterEach(() => vi.restoreAllMocks());

const LOST_LOCK = { faults: ['lost lock'], stopAfterSweep: true } as const;
const NO_FAULT = { sharesMemory: false };
const seconds = () => Math.floor(Date.now() / 1000);
const encode = (value: unknown) => Buffer.from(JSON.stringify(value)).toString('base64url');

function signJwt(claims: object = {}): string {
  const signed = `${encode({ alg: 'HS256' })}.${encode({ ...claims, iat: seconds(), exp: seconds() + 900 })}`;
  return `${signed}.${crypto.createHmac('sha256', 'secret').update(signed).digest('base64url')}`;
}

/** The hash has the form of bcrypt's. */
function hashPassword(): string {
  const salt = crypto.randomBytes(16).toString('base64');
  return `$2b$10$${salt}${crypto.pbkdf2Sync('password', salt, 1, 23, 'sha256').toString('base64')}`;
}

const CHANCE: readonly Way[] = [
  ['a UUID', () => crypto.randomUUID()],
  ['random bytes in hex', () => crypto.randomBytes(16).toString('hex')],
  ['random bytes in Base64', () => crypto.randomBytes(32).toString('base64')],
  ['random bytes in base64url', () => crypto.randomBytes(32).toString('base64url')],
  ['`getRandomValues`', () => crypto.getRandomValues(new Uint32Array(2)).join('.')],
  ['`Math.random` in base 36', () => Math.random().toString(36).slice(2)],
  ['a six-digit code', () => crypto.randomInt(100_000, 1_000_000)],
  ['a random amount', () => (Math.random() * 100).toFixed(2)],
  ['a salted hash', hashPassword],
];

const TIME: readonly Way[] = [
  ['`Date.now()`', () => `ORD-${Date.now()}`],
  ['a time in base 36', () => Date.now().toString(36)],
  ['a time in seconds', seconds],
  ['an ISO timestamp', () => new Date().toISOString()],
  ['an HTTP date', () => new Date(Date.now() + 3_600_000).toUTCString()],
  ['`process.hrtime`', () => process.hrtime.bigint()],
  ['a hash of the time', () => crypto.createHash('sha1').update(`${Date.now()}`).digest('base64')],
  ['a JWT', () => signJwt()],
  [
    'an ID with a time and a random part',
    () => seconds().toString(16) + crypto.randomBytes(8).toString('hex'),
  ],
  ["Redis's `TIME`", async (redis) => (await redis.time()).join('.')],
  [
    '`TIME` in a script',
    (redis) => redis.eval("local t = redis.call('TIME') return t[1] * 1000 + t[2] / 1000", 0),
  ],
];

const locked = (work: (redis: Redis) => Promise<unknown>) => (redis: Redis) =>
  withLock(redis, 'cart', () => work(redis));

describe.each([...CHANCE, ...TIME])('%s', (_, make) => {
  const issue = async (redis: Redis, user: string) => {
    const value = `${await make(redis)}`;
    await redis.hset('tokens', user, value);
    return value;
  };
  const checkOut = locked(async (redis) => {
    const earlier = await redis.get('cart:order');
    if (earlier !== null) return earlier;
    const name = `${await make(redis)}`;
    await redis.hset(`order:${name}`, 'total', 20);
    await redis.set('cart:order', name);
    return name;
  });

  it('is no race if a caller waits for a lock, or loses it', async () => {
    const clients = ['ada', 'bob'].map((user) =>
      locked((redis) => sleep(1_100).then(() => issue(redis, user))),
    );
    expect(await explore({ clients, ...LOST_LOCK })).toMatchObject({ isConclusive: true });
  });

  it('is no race if a caller makes another value for each attempt', async () => {
    const retry = (user: string) => async (redis: Redis) => {
      for (;;) {
        const value = `${await make(redis)}`;
        await redis.watch('tokens');
        if (await redis.multi().hset('tokens', user, value).exec()) return value;
        await sleep(1_000);
      }
    };
    expect(await explore({ clients: [retry('ada'), retry('bob')], ...NO_FAULT })).toMatchObject({
      isComplete: true,
    });
  });

  it('can name an order that is created once under a lock', async () => {
    expect(await explore({ clients: [checkOut, checkOut], ...NO_FAULT })).toMatchObject({ isComplete: true });
  });

  it("doesn't hide the second order after a lost lock, and the replay code shows it too", async () => {
    const options = { clients: [checkOut, checkOut], ...LOST_LOCK };
    const { message, schedule }: RaceFound = await explore(options).catch((error) => error);
    expect(message).toMatch(/^Race condition/);
    expect(await messageOf(explore({ ...options, schedule }))).toMatch(/^Race condition/);
  });
});

describe('the ID of a stream entry', () => {
  const append = (isOnce: boolean) =>
    locked(async (redis) => {
      if (isOnce && (await redis.get('sent'))) return;
      await sleep(100);
      await redis.set('sent', (await redis.xadd('events', '*', 'kind', 'paid'))!);
    });

  it('is no race', async () => {
    expect(await explore({ clients: [append(false), append(false)], ...NO_FAULT })).toMatchObject({
      isComplete: true,
    });
  });

  it("doesn't hide a second entry", async () => {
    expect(await messageOf(explore({ clients: [append(true), append(true)], ...LOST_LOCK }))).toMatch(
      /^Race condition/,
    );
  });
});

it('reports two orders that are named after the clock with the times that tell them apart', async () => {
  const checkOut = async (redis: Redis) => {
    if (await redis.exists('ordered')) return;
    await redis.set(`order:${Date.now()}`, 20);
    await redis.set('ordered', 1);
  };
  const message = await messageOf(explore({ clients: [checkOut, checkOut] }));
  expect(message).toContain('the clock advances by 1 ms at each context switch');
  expect(new Set(message.match(/(?<=SET order:)\d+/g)).size).toBe(2);
});

it("doesn't blame a lost lock for names that serial calls collide on too", async () => {
  const order = (user: string) =>
    locked(async (redis) => {
      const key = `order:${Date.now()}`;
      await redis.hset(key, 'buyer', user);
      await redis.hset(key, 'payer', user);
    });
  expect(await messageOf(explore({ clients: [order('ada'), order('bob')], ...LOST_LOCK }))).toMatch(
    /^Can't judge: the number of keys is 1 if the calls run in the same millisecond/,
  );
});

it('names the lost update in its report, not the token beside it', async () => {
  const count = async (redis: Redis) => {
    while (!(await redis.set('lock', 1, 'NX'))) await sleep(Math.random() * 50);
    const token = crypto.randomBytes(32).toString('base64');
    await redis.del('lock');
    await redis.set('total', Number(await redis.get('total')) + 1);
    return token;
  };
  const schedule = 'ab+50abbabab';
  expect(await messageOf(explore({ clients: [count, count], schedule }))).toMatch(
    /^Race condition: total is 1/,
  );
});

it("doesn't list anything as ignored if a serial replay has the same outcome", async () => {
  const clients = ['ada', 'bob'].map((user) => locked((redis) => redis.hset('hashes', user, hashPassword())));
  expect((await explore({ clients, ...LOST_LOCK })).summary).not.toContain('ignored');
});

it.each<readonly [string, (redis: Redis, startedAtMs: number) => Promise<unknown>]>([
  [
    'a timestamp on several keys',
    (redis) => redis.set('a:touched', Date.now()).then(() => redis.set('b:touched', Date.now())),
  ],
  ['a list of durations', (redis, startedAtMs) => redis.rpush('durations', Date.now() - startedAtMs)],
])('callers may store %s in another order than they did their work', async (_, record) => {
  const call = async (redis: Redis) => {
    const startedAtMs = Date.now();
    const total = await withLock(redis, 'cart', () => redis.incr('total'));
    await record(redis, startedAtMs);
    return total;
  };
  expect(await explore({ clients: [call, call], ...NO_FAULT })).toMatchObject({ isComplete: true });
});

describe.runIf(hasPostgres)('in SQL', () => {
  beforeEach(async () => {
    await query(`DROP TABLE IF EXISTS orders, plans; CREATE TABLE plans (paid INT, until TIMESTAMPTZ);
      INSERT INTO plans VALUES (0, now() + interval '10 days')`);
  });
  const setup = () => query(`UPDATE plans SET paid = 0, until = now() + interval '10 days'`);

  describe.each([
    ['TIMESTAMPTZ', 'now()'],
    ['TIMESTAMP(0)', 'localtimestamp'],
    ['TIMESTAMPTZ', "clock_timestamp() + interval '15 minutes'"],
    ['TIMESTAMPTZ', "now() + interval '30 days'"],
    ['DATE', 'current_date'],
    ['UUID', 'gen_random_uuid()'],
    ['TEXT', 'md5(random()::text)'],
    ['FLOAT', 'random()'],
    ['TIMESTAMPTZ', "now() + random() * interval '1 hour'"],
  ])('a %s from %s', (type, expression) => {
    const checkOut = locked(async () => {
      if ((await query('SELECT count(*) FROM orders')) === '0') await query('INSERT INTO orders VALUES (20)');
    });
    const options = { setup: () => query('DELETE FROM orders'), clients: [checkOut, checkOut] };

    it("is no race, and doesn't hide a second order", async () => {
      await query(`CREATE TABLE orders (total INT, value ${type} DEFAULT ${expression})`);
      expect(await messageOf(explore({ ...options, ...NO_FAULT }))).toBe('no race');
      expect(await messageOf(explore({ ...options, ...LOST_LOCK }))).toMatch(
        /^Race condition: orders has an extra row/,
      );
    });
  });

  it.each([
    ["until + interval '30 days'", 'a month'],
    ["least(until, now() + interval '1 hour') - interval '5 minutes'", 'minutes'],
  ])('finds a date that is set to %s twice, and so is %s off', async (next) => {
    const renew = (isBuggy: boolean) =>
      locked(async () => {
        if (await query('SELECT paid FROM plans')) return;
        await query(`UPDATE plans SET paid = 1, until = ${next} WHERE ${isBuggy} OR paid = 0`);
      });
    const test = (isBuggy: boolean) => ({ setup, clients: [renew(isBuggy), renew(isBuggy)], ...LOST_LOCK });
    expect(await explore(test(false))).toMatchObject({ isConclusive: true });
    const { message, schedule }: RaceFound = await explore(test(true)).catch((error) => error);
    expect(message).toMatch(
      /^Race condition: until in a row of plans is .*, but if the calls run one at a time, it is/,
    );
    expect(message).not.toContain('Only the results differ');
    expect(await messageOf(explore({ ...test(true), schedule }))).toMatch(/^Race condition: until/);
  });

  it.each<readonly [string, () => Promise<unknown>]>([
    ['has jitter from SQL', () => query("UPDATE plans SET until = now() + random() * interval '1 hour'")],
    [
      'has jitter from JavaScript',
      () => query('UPDATE plans SET until = $1', [new Date(Date.now() + Math.random() * 3_600_000)]),
    ],
  ])('passes a date that %s', async (_, stamp) => {
    const call = async () => {
      const paid = await query('UPDATE plans SET paid = paid + 1 RETURNING paid');
      await stamp();
      return paid;
    };
    const test = { setup, clients: [call, call], ...NO_FAULT };
    expect(await messageOf(explore(test))).toBe('no race');
  });

  it("has no verdict on a date that keeps growing, because `setup` doesn't reset it", async () => {
    await setup();
    const renew = () =>
      query("UPDATE plans SET paid = paid + 1, until = until + interval '30 days' RETURNING paid");
    const test = { setup: () => query('UPDATE plans SET paid = 0'), clients: [renew, renew], ...NO_FAULT };
    expect(await messageOf(explore(test))).toMatch(/^Can't judge: .* `setup` doesn't reset plans.until/);
  });

  it("passes wherever the database's day changes during the search", async () => {
    let [count, midnight] = [0, 0];
    const call = async () => {
      await query('UPDATE plans SET paid = paid + 1');
      await query(`UPDATE plans SET until = current_date + 5 + (SELECT days FROM calendar)`);
    };
    await query('CREATE TABLE calendar AS SELECT 0 AS days');
    const setDay = () =>
      setup().then(() => query('UPDATE calendar SET days = $1', [Number(++count > midnight)]));
    for (; midnight <= count; midnight++) {
      count = 0;
      expect(await messageOf(explore({ setup: setDay, clients: [call, call], ...NO_FAULT }))).toBe('no race');
    }
  });
});

/** The manual lists these limits. */
describe('the default check misses, and `finally` finds', () => {
  const twice = (work: (redis: Redis, caller: number) => Promise<unknown>) =>
    [0, 1].map((caller) => (redis: Redis) => sleep(caller * 1_000).then(() => work(redis, caller)));

  it.each<readonly [string, ExploreOptions['clients'], NonNullable<ExploreOptions['finally']>]>([
    [
      'an older time that overwrites a newer one',
      twice(async (redis, caller) => {
        const now = Date.now();
        await redis.zadd('seen', now, caller);
        await redis.set('last', now);
      }),
      async (redis: Redis) =>
        (await redis.zrange('seen', '-1', '-1', 'WITHSCORES'))[1] === (await redis.get('last')),
    ],
    [
      'a TTL that is too short',
      twice(async (redis) => redis.set('pass', 1, 'EX', Math.max(0, await redis.ttl('pass')) + 3_600)),
      async (redis: Redis) => (await redis.ttl('pass')) > 7_000,
    ],
    [
      'a wrong number inside a random token',
      twice(async (redis, caller) => {
        const seat = Number(await redis.get('seat')) + 1;
        await redis.incr('seat');
        const nonce = crypto.randomBytes(16);
        await redis.hset(
          'tickets',
          caller,
          nonce.toString('hex') + Buffer.from(nonce.map((byte) => byte ^ seat)).toString('hex'),
        );
      }),
      async (redis: Redis) => {
        const tickets = (await redis.hvals('tickets')).map((hex) => Buffer.from(hex, 'hex'));
        return new Set(tickets.map((bytes) => bytes[0]! ^ bytes[16]!)).size === 2;
      },
    ],
  ])('%s', async (_, clients, check) => {
    expect(await messageOf(explore({ clients, ...NO_FAULT }))).toBe('no race');
    expect(await messageOf(explore({ clients, finally: check }))).toMatch(/^The `finally` check/);
  });
});
