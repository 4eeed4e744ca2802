/** Tests every kind of fence for the same guarantee: a stale holder is always rejected, and no update is lost. */
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { type Fenced, MemoryFence, redisFence, StaleToken } from '../../../../src/redlock.ts';
import { type Oracle, oracleAvailable, requireOracle } from '../../../support/redis/oracle.ts';

/** A number behind a fence, which holders read and write back incremented. */
interface FencedCounter {
  enter(fenced: Fenced): Promise<void>;
  read(): Promise<number>;
  write(fenced: Fenced, value: number): Promise<void>;
}

function inMemory(): FencedCounter {
  const fence = new MemoryFence();
  let kept = 0;
  return {
    enter: async (fenced) => fence.enter(fenced),
    read: async () => kept,
    write: async (fenced, value) => fence.run(fenced, () => void (kept = value)),
  };
}

const SET = "return redis.call('SET', KEYS[1], ARGV[1])";

function inEngine(): FencedCounter {
  const engine = new Engine();
  const fence = redisFence(engine);
  return {
    enter: (fenced) => fence.enter(fenced),
    read: async () => Number(engine.call('GET', '{a}:kept')),
    write: async (fenced, value) => void (await fence.eval(fenced, SET, ['{a}:kept'], [value])),
  };
}

const lockOf = (token: number): Fenced => ({ resources: ['a'], token });
const refusal = (error: unknown) => (error instanceof StaleToken ? error.reason : error);

function contract(open: () => FencedCounter): void {
  it('accepts equal or increasing fencing tokens', async () => {
    const guarded = open();
    for (const token of [1, 1, 2, 7]) await guarded.enter(lockOf(token));
    await guarded.write(lockOf(7), 5);
    expect(await guarded.read()).toBe(5);
  });

  it('rejects a stale token on enter and on write, and writes nothing', async () => {
    const guarded = open();
    await guarded.enter(lockOf(4));
    await guarded.enter(lockOf(5));
    await expect(guarded.enter(lockOf(4))).rejects.toMatchObject({ name: 'StaleToken', token: 4 });
    await expect(guarded.write(lockOf(4), 9)).rejects.toMatchObject({ reason: 'stale', token: 4 });
    expect(await guarded.read()).toBe(0);
  });

  it("rejects a write from a holder that hasn't first registered its token with enter(), as its reads may be stale", async () => {
    const guarded = open();
    await expect(guarded.write(lockOf(1), 9)).rejects.toBeInstanceOf(StaleToken);
    await guarded.enter(lockOf(1));
    await expect(guarded.write(lockOf(2), 9)).rejects.toBeInstanceOf(StaleToken);
    expect(await guarded.read()).toBe(0);
  });

  it('throws if it is given undefined instead of a lock', async () => {
    const guarded = open();
    const none = undefined as unknown as Fenced;
    await expect(guarded.enter(none)).rejects.toThrow(
      'a fence needs a lock, got undefined: tryAcquire returns',
    );
    await expect(guarded.write(none, 1)).rejects.toThrow('a fence needs a lock');
  });

  it.each([
    [Number.NaN],
    [-1],
    [1.5],
    [2 ** 53],
    ['7' as unknown as number],
    [undefined as unknown as number],
  ])('rejects the invalid fencing token %s', async (token) => {
    const guarded = open();
    await expect(guarded.enter(lockOf(token))).rejects.toThrow(
      'a fencing token must be a non-negative integer',
    );
    await expect(guarded.write(lockOf(token), 1)).rejects.toThrow(TypeError);
  });

  it('loses no update, in whatever order holders enter, read and write', async () => {
    const holders = 4;
    const turns = fc.array(fc.integer({ min: 1, max: holders }), { maxLength: 24 });
    await fc.assert(
      fc.property(turns, async (order) => {
        const guarded = open();
        const works = Array.from(
          { length: holders + 1 },
          (_, token) => new IncrementingHolder(guarded, lockOf(token)),
        );
        let entered = 0;
        let written = 0;
        for (const token of order) {
          const did = await works[token]?.step();
          if (did === 'entered') entered = token;
          if (did === 'written') {
            written++;
            expect(token).toBe(entered);
          }
        }
        expect(await guarded.read()).toBe(written);
      }),
      { seed: 7, numRuns: 60 },
    );
  });
}

/** A holder that repeatedly enters, reads the number and writes it back plus one. It stops once it is rejected. */
class IncrementingHolder {
  readonly #guarded: FencedCounter;
  readonly #fenced: Fenced;
  #next: 'enter' | 'read' | 'write' | 'out' = 'enter';
  #read = 0;

  constructor(guarded: FencedCounter, fenced: Fenced) {
    this.#guarded = guarded;
    this.#fenced = fenced;
  }

  async step(): Promise<'entered' | 'written' | undefined> {
    try {
      switch (this.#next) {
        case 'enter':
          await this.#guarded.enter(this.#fenced);
          this.#next = 'read';
          return 'entered';
        case 'read':
          this.#read = await this.#guarded.read();
          this.#next = 'write';
          return undefined;
        case 'write':
          await this.#guarded.write(this.#fenced, this.#read + 1);
          this.#next = 'read';
          return 'written';
        case 'out':
          return undefined;
      }
    } catch (error) {
      expect(refusal(error)).toBe('stale');
      this.#next = 'out';
      return undefined;
    }
  }
}

describe('MemoryFence', () => {
  contract(inMemory);

  it("enter() registers a lock's fencing token for all of its resources, or for none if it is stale for one", () => {
    const fence = new MemoryFence();
    fence.enter({ resources: ['b'], token: 5 });
    expect(() => fence.enter({ resources: ['a', 'b'], token: 4 })).toThrow(
      'the fencing token 4 is stale for b: a later holder has entered with 5',
    );
    expect(fence.markOf('a')).toBeUndefined();
    fence.forget('b');
    expect(fence.markOf('b')).toBeUndefined();
  });
});

describe('redisFence on an embedded engine', () => {
  contract(inEngine);

  it('rejects keys that are passed as a string instead of an array', async () => {
    const engine = new Engine();
    const fence = redisFence(engine);
    await fence.enter(lockOf(1));
    const keys = 'stock' as unknown as string[];
    await expect(fence.eval(lockOf(1), SET, keys, [1])).rejects.toThrow('keys and arguments must be arrays');
    expect(engine.call('EXISTS', 's')).toBe(0);
  });
});

describe.runIf(oracleAvailable)('redisFence on redis-server', () => {
  let oracle: Oracle;
  let redis: Redis;

  beforeAll(async () => {
    oracle = await requireOracle();
    redis = new Redis(oracle.port);
  });
  afterAll(async () => {
    redis.disconnect();
    await oracle.stop();
  });

  it('gives the same results as on the engine for valid and stale tokens, script replies and errors', async () => {
    for (const client of [redis, new Engine()]) {
      const fence = redisFence(client, { idleMs: 60_000 });
      const four: Fenced = { resources: ['{a}1', '{a}2'], token: 4 };
      const five: Fenced = { ...four, token: 5 };
      await fence.enter(four);
      expect(await fence.eval(four, 'return {#KEYS, #ARGV, KEYS[1], ARGV[2]}', ['{a}k'], ['x', 7])).toEqual([
        1,
        2,
        '{a}k',
        '7',
      ]);
      await fence.enter({ resources: ['{a}2'], token: 9 });
      await expect(fence.enter(five)).rejects.toMatchObject({ resource: '{a}2', token: 5, highest: 9 });
      await expect(fence.eval(four, SET, ['{a}k'], [1])).rejects.toMatchObject({
        highest: 9,
        reason: 'stale',
      });
      await expect(fence.eval({ resources: ['new'], token: 1 }, SET, ['k'], [1])).rejects.toMatchObject({
        highest: undefined,
        reason: 'not-entered',
      });
      const startMs = performance.now();
      const nine = { resources: ['{a}2'], token: 9 };
      await expect(fence.eval(nine, "return redis.call('NO')", [])).rejects.toThrow(
        /Unknown (Redis )?command/,
      );
      const ttlMs = Number(await client.call('PTTL', 'fence::{a}2'));
      expect(ttlMs + (performance.now() - startMs)).toBeGreaterThan(59_800);
    }
  });
});

it("a Redis fence doesn't let a holder enter if the server's reply is unexpected", async () => {
  const fence = redisFence({ name: 'server', evaluate: async () => 'OK' });
  await expect(fence.enter({ resources: ['job'], token: 1 })).rejects.toThrow("another command's reply");
});

it.each([
  [{ idleMs: -1 }, 'idleMs must be a whole number from 0 to'],
  [{ prefix: '{app}' }, 'prefix must be a string without braces'],
])('redisFence rejects the options %j', (options, message) => {
  expect(() => redisFence(new Engine(), options)).toThrow(message);
});
