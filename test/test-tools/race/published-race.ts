/**
 * Publicly reported races, each with a fixed version. The explorer must find the race in the first and report nothing
 * for the second.
 */
import type { Redis } from 'ioredis';
import type { RedisClientType } from 'redis';
import type { ExploreOptions } from '../../../src/race.ts';

export interface PublishedRace extends Omit<ExploreOptions, 'clients' | 'finally'> {
  readonly racy: ExploreOptions['clients'];
  readonly corrected: ExploreOptions['clients'];
  /**
   * Whether the fixed version is also reported as a race unless there is an invariant, because its recovery code isn't
   * one of the callers.
   */
  readonly needsInvariant?: boolean;
  /** The invariant that must hold at the end of each schedule. */
  readonly holds: NonNullable<ExploreOptions['finally']>;
}

/** A rate limiter reads the count and increments it separately, so concurrent callers all pass. */
function limiter(): PublishedRace {
  const key = 'hits:203.0.113.9';
  const max = 2;
  const readThenCount = async (redis: Redis) => {
    if (Number(await redis.get(key)) >= max) return false;
    await redis.multi().incr(key).expire(key, 60).exec();
    return true;
  };
  const countThenRead = async (redis: Redis) => {
    const replies = await redis.multi().incr(key).expire(key, 60, 'NX').exec();
    return Number(replies?.[0]?.[1]) <= max;
  };
  return {
    racy: [readThenCount, readThenCount, readThenCount],
    corrected: [countThenRead, countThenRead, countThenRead],
    holds: (_, results) => results.filter((isAllowed) => isAllowed === true).length <= max,
  };
}

/** A counter gets its TTL in a second command, and its process may die before sending it. */
function counter(): PublishedRace {
  const key = 'failures:ada';
  const count = async (redis: Redis) => {
    const failures = await redis.incr(key);
    if (failures === 1) await redis.expire(key, 60);
    return failures;
  };
  const script = `
    local failures = redis.call('INCR', KEYS[1])
    if failures == 1 then redis.call('EXPIRE', KEYS[1], 60) end
    return failures`;
  const countAtOnce = (redis: Redis) => redis.eval(script, 1, key);
  return {
    faults: ['crash'],
    racy: [count, count],
    corrected: [countAtOnce, countAtOnce],
    holds: async (redis: Redis) => (await redis.ttl(key)) !== -1,
  };
}

/** A worker pops a job from the list, and dies before finishing it. */
function lostJob(): PublishedRace {
  const take = async (redis: Redis) => {
    const job = await redis.lpop('letters');
    if (job !== null) await redis.sadd('posted', job);
  };
  const keep = async (redis: Redis) => {
    const job = await redis.lmove('letters', 'open', 'LEFT', 'RIGHT');
    if (job !== null) await redis.multi().sadd('posted', job).lrem('open', 1, job).exec();
  };
  return {
    faults: ['crash'],
    needsInvariant: true,
    setup: (redis: Redis) => redis.rpush('letters', 'first', 'second'),
    racy: [take, take],
    corrected: [keep, keep],
    holds: async (redis: Redis) =>
      (await redis.llen('letters')) + (await redis.llen('open')) + (await redis.scard('posted')) === 2,
  };
}

/** Two requests in one web server WATCH on the same connection, and one's EXEC cancels the other's WATCH. */
function sharedWatch(): PublishedRace {
  const reserve = async (redis: Redis): Promise<number> => {
    for (;;) {
      await redis.watch('rooms');
      const left = Number(await redis.get('rooms')) - 1;
      if ((await redis.multi().set('rooms', left).exec()) !== null) return left;
    }
  };
  const reserveApart = async (redis: Redis) => {
    const own = redis.duplicate();
    try {
      return await reserve(own);
    } finally {
      own.disconnect();
    }
  };
  return {
    sharesClient: true,
    setup: (redis: Redis) => redis.set('rooms', 9),
    racy: [reserve, reserve],
    corrected: [reserveApart, reserveApart],
    holds: async (redis: Redis) => (await redis.get('rooms')) === '7',
  };
}

/** A lock is checked first and then set, so two callers both see it as free. */
function lock(): PublishedRace {
  const number = async (redis: Redis) => {
    const next = Number(await redis.get('last')) + 1;
    await redis.set('last', next);
    await redis.del('lock');
    return next;
  };
  const lookThenTake = async (redis: Redis) => {
    if ((await redis.exists('lock')) === 1) return false;
    await redis.set('lock', 'taken', 'EX', 30);
    return number(redis);
  };
  const take = async (redis: Redis) => {
    const isFree = await redis.set('lock', 'taken', 'EX', 30, 'NX');
    return isFree === 'OK' && number(redis);
  };
  return {
    refused: (result) => result === false,
    racy: [lookThenTake, lookThenTake],
    corrected: [take, take],
    holds: (_, results) => results[0] === false || results[0] !== results[1],
  };
}

/** Cache stampede: the cache is empty, and every caller computes the value. */
function stampede(): PublishedRace {
  const compute = async (redis: Redis) => {
    await redis.incr('computed');
    await redis.set('page', 'html', 'EX', 60);
    return 'html';
  };
  const each = async (redis: Redis) => (await redis.get('page')) ?? compute(redis);
  const oneOf = async (redis: Redis): Promise<string> => {
    for (;;) {
      const page = await redis.get('page');
      if (page !== null) return page;
      if ((await redis.set('computing', 1, 'PX', 5000, 'NX')) === 'OK') break;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    // Another caller may have filled the cache between the check and the lock.
    const page = (await redis.get('page')) ?? (await compute(redis));
    await redis.del('computing');
    return page;
  };
  return {
    racy: [each, each, each],
    corrected: [oneOf, oneOf, oneOf],
    holds: async (redis: Redis) => (await redis.get('computed')) === '1',
  };
}

/** Two payments read the same balance, and both find it sufficient. */
function payment(): PublishedRace {
  const pay = (amount: number) => async (redis: RedisClientType) => {
    if (Number(await redis.get('balance')) < amount) return false;
    await redis.decrBy('balance', amount);
    return true;
  };
  const script = `
    if tonumber(redis.call('GET', KEYS[1])) < tonumber(ARGV[1]) then return 0 end
    redis.call('DECRBY', KEYS[1], ARGV[1])
    return 1`;
  const payAtOnce = (amount: number) => async (redis: RedisClientType) =>
    (await redis.eval(script, { keys: ['balance'], arguments: [String(amount)] })) === 1;
  return {
    client: 'redis',
    setup: (redis: RedisClientType) => redis.set('balance', 50),
    racy: [pay(40), pay(20)],
    corrected: [payAtOnce(40), payAtOnce(20)],
    holds: async (redis: RedisClientType) => Number(await redis.get('balance')) >= 0,
  };
}

/** The client compares high scores, so the lower of two new scores may win. */
function bestScore(): PublishedRace {
  const compare = (score: number) => async (redis: Redis) => {
    if (score > Number(await redis.zscore('best', 'ada'))) await redis.zadd('best', score, 'ada');
  };
  const letCompare = (score: number) => async (redis: Redis) => {
    await redis.zadd('best', 'GT', score, 'ada');
  };
  return {
    setup: (redis: Redis) => redis.zadd('best', 5, 'ada'),
    racy: [compare(7), compare(9)],
    corrected: [letCompare(7), letCompare(9)],
    holds: async (redis: Redis) => (await redis.zscore('best', 'ada')) === '9',
  };
}

/** A reader fills the cache with a value that it read before an update, after the update has invalidated the cache. */
function staleCache(): PublishedRace {
  const read = async (redis: Redis) => {
    const cached = await redis.get('cached');
    if (cached !== null) return cached;
    const stored = (await redis.get('stored')) as string;
    await redis.set('cached', stored, 'EX', 600);
    return stored;
  };
  const change = async (redis: Redis) => {
    await redis.set('stored', 'new');
    await redis.del('cached');
  };
  const fill = `
    if (redis.call('GET', KEYS[2]) or '0') == ARGV[2] then redis.call('SET', KEYS[1], ARGV[1], 'EX', 600) end`;
  const readVersion = async (redis: Redis) => {
    const [cached, version] = await redis.mget('cached', 'version');
    if (typeof cached === 'string') return cached;
    const stored = (await redis.get('stored')) as string;
    await redis.eval(fill, 2, 'cached', 'version', stored, version ?? '0');
    return stored;
  };
  const changeVersion = async (redis: Redis) => {
    await redis.set('stored', 'new');
    await redis.multi().incr('version').del('cached').exec();
  };
  return {
    setup: (redis: Redis) => redis.set('stored', 'old'),
    cacheKeys: ['cached'],
    racy: [read, change],
    corrected: [readVersion, changeVersion],
    holds: async (redis: Redis) => (await redis.get('cached')) !== 'old',
  };
}

/**
 * A worker takes a job and locks it in a second step. A stalled-job checker that runs in between gives the job to
 * another worker.
 */
function jobTwice(): PublishedRace {
  const finish = async (redis: Redis) => {
    await redis.incr('done');
    await redis.multi().lrem('taken', 0, 'job').del('lock').exec();
    return true;
  };
  const work = async (redis: Redis) => {
    if ((await redis.lmove('jobs', 'taken', 'LEFT', 'RIGHT')) === null) return null;
    await redis.set('lock', 'worker', 'EX', 30);
    return finish(redis);
  };
  const watch = async (redis: Redis) => {
    if ((await redis.llen('taken')) === 0 || (await redis.exists('lock')) === 1) return;
    await redis.multi().lrem('taken', 0, 'job').rpush('jobs', 'job').exec();
  };
  const take = `
    if not redis.call('LMOVE', KEYS[1], KEYS[2], 'LEFT', 'RIGHT') then return 0 end
    redis.call('SET', KEYS[3], 'worker', 'EX', 30)
    return 1`;
  const giveBack = `
    if redis.call('EXISTS', KEYS[3]) == 0 and redis.call('LREM', KEYS[2], 0, 'job') == 1 then
      redis.call('RPUSH', KEYS[1], 'job')
    end`;
  const workAtOnce = async (redis: Redis) =>
    (await redis.eval(take, 3, 'jobs', 'taken', 'lock')) === 0 ? null : finish(redis);
  const watchAtOnce = async (redis: Redis) => {
    await redis.eval(giveBack, 3, 'jobs', 'taken', 'lock');
  };
  return {
    setup: (redis: Redis) => redis.rpush('jobs', 'job'),
    racy: [work, watch, work],
    corrected: [workAtOnce, watchAtOnce, workAtOnce],
    holds: async (redis: Redis) => (await redis.get('done')) === '1',
  };
}

export const PUBLISHED_RACES: Readonly<Record<string, PublishedRace>> = {
  'a rate limiter that reads and then increments': limiter(),
  'a counter whose TTL is set in a second command': counter(),
  'a job lost when its worker crashes after popping it': lostJob(),
  'WATCH on a shared connection': sharedWatch(),
  'a lock that is checked and then set': lock(),
  'a cache stampede': stampede(),
  'two payments that read the same balance': payment(),
  'a high score compared on the client': bestScore(),
  'a cache refilled with a stale value': staleCache(),
  'a job that is popped and then locked': jobTwice(),
};
