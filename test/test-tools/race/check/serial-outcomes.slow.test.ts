/** The default check: results and data must be those of some serial execution, with a few exceptions. */
import nodeCrypto from 'node:crypto';
import type { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';
import { type ExploreOptions, explore, RaceFound } from '../../../../src/race.ts';
import { messageOf } from '../../../support/race/reserve.ts';
import { noVerdictOf } from '../../../support/race/warning.ts';

type Caller = (redis: Redis) => unknown;

const withLock =
  (refuse: () => unknown) =>
  async (redis: Redis): Promise<unknown> => {
    if ((await redis.set('lock', 1, 'NX')) === null) return refuse();
    const total = Number(await redis.get('total')) + 1;
    await redis.set('total', total);
    await redis.del('lock');
    return total;
  };

const fail = (): never => {
  throw new Error('locked');
};

const fill: Caller = async (redis) => {
  const [cached, version] = await redis.mget('cache', 'version');
  if (typeof cached === 'string') return;
  const isFresh = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('SET', KEYS[2], 1, 'EX', 9)";
  await redis.eval(isFresh, 2, 'version', 'cache', version ?? '');
};

const addToSet =
  (members: readonly string[]): Caller =>
  async (redis) => {
    for (const member of members) await redis.sadd('set', member);
  };

it.each<readonly [string, readonly Caller[]]>([
  ...[409, 423, 429].map((status) => {
    const caller = withLock(() => new Response('busy', { status }));
    return [`a call that was refused with HTTP ${status}`, [caller, caller]] as const;
  }),
  [
    'an error with the status 409',
    Array(2).fill(withLock(() => Promise.reject(Object.assign(new Error(), { status: 409 })))),
  ],
  ['a different insertion order in a set', [addToSet(['b', 'a']), addToSet(['c', 'd'])]],
])('%s is not reported as a race', async (_, clients) => {
  expect(await explore({ clients, sharesMemory: false })).toMatchObject({ isComplete: true });
});

it.each<readonly [string, readonly Caller[]]>([
  ['a refusal that returns a custom string', [withLock(() => 'busy'), withLock(() => 'busy')]],
  [
    'a lost update in calls that return nothing',
    Array(2).fill(async (redis: Redis) => {
      await redis.set('total', Number(await redis.get('total')) + 1);
    }),
  ],
  [
    'a list with interleaved entries from two callers',
    ['a', 'b'].map((name) => async (redis: Redis) => {
      await redis.rpush('log', `${name} begins`);
      await redis.rpush('log', `${name} ends`);
    }),
  ],
])('%s is reported as a race', async (_, clients) => {
  await expect(explore({ clients })).rejects.toBeInstanceOf(RaceFound);
});

describe('an outcome that may be either a race or harmless', () => {
  const twice = (caller: Caller) => ({ clients: [caller, caller] });
  const cache = {
    setup: (redis: Redis) => redis.set('version', 1),
    clients: [fill, (redis: Redis) => redis.incr('version')],
  };

  it.each<readonly [string, ExploreOptions]>([
    ['refused: (result) => result === null', twice(withLock(() => null))],
    ['refused: (result) => result === false', twice(withLock(() => false))],
    ["refused: (result) => result?.message === 'locked'", twice(withLock(fail))],
    ["cacheKeys: ['cache']", cache],
  ])(
    'leaves no verdict until the test adds the option that the warning suggests: %s',
    async (line, options) => {
      const message = await noVerdictOf({ ...options, sharesMemory: false });
      expect(message).toMatch(/^Can't judge:.* one at a time.*\n\n.*serial-outcomes.slow.test.ts:\d+/s);
      expect(message).toContain(`add \`${line}\`.`);
      const declared = { ...options, ...new Function(`return { ${line} }`)(), sharesMemory: false };
      expect(await explore(declared)).toMatchObject({ isComplete: true });
    },
  );

  it('also leaves no verdict when a single schedule is replayed', async () => {
    expect(await noVerdictOf({ ...twice(withLock(() => null)), schedule: 'ab' })).toContain(
      'result === null',
    );
  });

  it("is reported as a race if `cacheKeys` is set but doesn't match the key", async () => {
    expect(await explore({ ...cache, cacheKeys: ['c*e'] })).toMatchObject({ isComplete: true });
    await expect(explore({ ...cache, cacheKeys: ['c.che'] })).rejects.toThrow(
      /^Race condition: cache is missing/,
    );
  });

  it('leaves no verdict if a caller throws a different error than in a serial execution', async () => {
    const take = async (redis: Redis) => {
      if (await redis.exists('seat')) throw new Error('sold out');
      if (!(await redis.set('seat', 1, 'NX'))) throw new Error('internal error');
    };
    expect(await noVerdictOf(twice(take))).toMatch(
      /returned \[throws Error: internal error, undefined\], but .* sold out/,
    );
  });

  it('leaves no verdict if a cache invalidation is published twice', async () => {
    const refill = async (redis: Redis) => {
      if (await redis.get('price')) return;
      await redis.set('price', 10, 'EX', 60);
      await redis.publish('invalidate', 'price');
    };
    expect(await noVerdictOf({ ...twice(refill), sharesMemory: false })).toContain(
      'PUBLISH invalidate price runs twice',
    );
  });

  it("leaves no verdict if an optimistic-locking retry makes an extra call to a mock's update()", async () => {
    let version = 0;
    const table = {
      get: async () => version,
      update: async (from: number) => [from === version ? +!!++version : 0],
    };
    const bump = async () => {
      while ((await table.update(await table.get()))[0] === 0);
    };
    const options = {
      ...twice(bump),
      steps: { table },
      setup: () => void (version = 0),
      sharesMemory: false,
    };
    expect(await noVerdictOf(options)).toContain('table.update(0) runs twice');
  });

  it("doesn't prevent the search from finding a definite race", async () => {
    const count = async (redis: Redis) => {
      const result = await withLock(() => null)(redis);
      if (result !== null) await redis.set('calls', Number(await redis.get('calls')) + 1);
      return result;
    };
    await expect(explore(twice(count))).rejects.toThrow(/^Race condition: calls is 1/);
  });
});

describe('a counter that is read with a separate GET after INCR', () => {
  const sending = (send: (id: string, redis: Redis) => unknown) => {
    const create = async (redis: Redis) =>
      send(String((await redis.incr('orders')) && (await redis.get('orders'))), redis);
    return { clients: [create, create], sharesMemory: false };
  };
  const inHeader = (name: string) =>
    sending((id) => new Response(null, { status: 201, headers: { [name]: id } }));

  it('is reported as a race if it is returned in the Location header', async () => {
    await expect(explore(inHeader('Location'))).rejects.toThrow(
      '[HTTP 201 (location: 2), HTTP 201 (location: 2)]',
    );
  });

  it('is reported as a race if it is in a message that no serial execution publishes', async () => {
    const join = (user: string) => async (redis: Redis) => {
      await redis.incr('members');
      await redis.publish('room', `${user}:${await redis.get('members')}`);
    };
    await expect(explore({ clients: [join('ann'), join('bob')] })).rejects.toThrow(/PUBLISH room \w+:2/);
  });

  it('leaves no verdict, not a failure, if its only effect is that the same message is published twice', async () => {
    const options = sending(async (id, redis) => void (await redis.publish('orders', id)));
    expect(await noVerdictOf(options)).toMatch(/PUBLISH orders \d/);
  });

  it('leaves no verdict if it is returned in a header other than Location', async () => {
    expect(await noVerdictOf(inHeader('X-Order'))).toContain(
      'got the header x-order: 2, but if the calls run one at a time, it is 1',
    );
  });

  it('leaves no verdict if it is returned in a header whose value differs on every run', async () => {
    let requests = 0;
    const options = sending((id) => new Response(null, { headers: { 'x-request': `${id}/${requests++}` } }));
    expect(await noVerdictOf(options)).toContain('the x-request header differed between two runs');
  });
});

it('explore() reports no race for results that the `refused` option marks as "the lock was busy"', async () => {
  const clients = [withLock(() => 'busy'), withLock(() => 'busy')];
  expect(
    await explore({ clients, refused: (result) => result === 'busy', sharesMemory: false }),
  ).toMatchObject({
    isComplete: true,
  });
});

const checkThenSet = (fresh: () => unknown, seen: () => unknown) => async (redis: Redis) => {
  if (await redis.exists('message')) return seen();
  await redis.set('message', 1);
  return fresh();
};

it.each<readonly [string, () => unknown, () => unknown]>([
  ['false for "go ahead"', () => false, () => true],
  ['null for "go ahead"', () => null, () => 'wait'],
  ['responses that differ in status', () => new Response(), () => new Response(null, { status: 410 })],
  ['responses that differ in body', () => Response.json('new'), () => Response.json('old')],
  [
    'responses inside an object',
    () => ({ reply: new Response('new') }),
    () => ({ reply: new Response('old') }),
  ],
])('finds a check-then-set race in callers that return %s', async (_, fresh, seen) => {
  const check = checkThenSet(fresh, seen);
  await expect(explore({ clients: [check, check] })).rejects.toBeInstanceOf(RaceFound);
});

it('throws if callers return HTTP 500 in every schedule', async () => {
  const broken = checkThenSet(
    () => new Response('timeout', { status: 500 }),
    () => new Response('timeout', { status: 500 }),
  );
  await expect(explore({ clients: [broken, broken] })).rejects.toThrow(
    /^Caller a fails in every serial .* HTTP 500 timeout/,
  );
});

class Secretive {
  readonly #value = 1;
  get value() {
    return this.#value;
  }
}

it.each<readonly [string, () => unknown]>([
  ['a function', () => () => {}],
  ['an instance of Secretive', () => ({ inner: new Secretive() })],
])('explore() reports that it cannot compare results if a caller returns %s', async (name, result) => {
  const check = checkThenSet(result, result);
  expect(await noVerdictOf({ clients: [check, check] })).toContain(
    `caller a returns ${name}, which can't be compared`,
  );
});

it('tells racy from correct callers whose results contain IDs from the real, unseeded random generator', async () => {
  const { randomUUID } = nodeCrypto;
  const claim = async (redis: Redis) => {
    const name = randomUUID();
    return (await redis.set('owner', name, 'NX')) && (await redis.set(`by:${name}`, 1)) && name;
  };
  expect(await explore({ clients: [claim, claim] })).toMatchObject({ isComplete: true });
  const racy = checkThenSet(
    () => randomUUID(),
    () => 'seen',
  );
  await expect(explore({ clients: [racy, racy] })).rejects.toBeInstanceOf(RaceFound);
});

it('reports a TypeError that only an interleaving causes', async () => {
  const read = async (redis: Redis) =>
    (await redis.exists('name')) && ((await redis.get('name')) as string).length;
  const exploration = explore({
    setup: (redis) => redis.set('name', 'Ada'),
    clients: [read, (redis) => redis.del('name')],
  });
  await expect(exploration).rejects.toThrow(
    'the calls returned [throws TypeError: Cannot read properties of null',
  );
});

it('explore() reports no race if a serial execution with reordered `Promise.all` replies gives the same outcome', async () => {
  let stock = 0;
  const store = { get: async () => stock, set: async (value: number) => void (stock = value) };
  const readAndWrite = async () => {
    const replies: unknown[] = [];
    const reading = store.get().then((value) => replies.push(value));
    await Promise.all([reading, store.set(1).then(() => replies.push('written'))]);
    return replies;
  };
  // The reset makes the read return 0 after the write. Without the reset, only a late reply does that.
  const reset = async () => void [await store.set(1), await store.set(0)];
  const options = { steps: { store }, setup: () => void (stock = 0), schedules: 150 };
  expect(await explore({ ...options, clients: [readAndWrite, reset] })).toMatchObject({ isComplete: true });
});

it("a race report says so if explore() couldn't try every serial execution", async () => {
  const store = { get: async (id: number) => id };
  const count = (ids: readonly number[]) => async (redis: Redis) => {
    await Promise.all(ids.map((id) => store.get(id)));
    await redis.set('total', Number(await redis.get('total')) + 1);
  };
  const report = (ids: readonly number[]) =>
    messageOf(explore({ steps: { store }, clients: [count(ids), count(ids)], schedules: 100 }));
  expect(await report([1])).toMatch(/^Race condition: total is 1, but [^\n]*\n\n/);
  expect(await report([1, 2, 3, 4])).toContain('too many serial executions to try them all');
});
