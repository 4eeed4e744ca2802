/** The forms in which the lock calls take their options, and the errors for options that can't apply. */

import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/index.ts';
import { type Lock, LockUnavailable, Redlock } from '../../../../src/redlock.ts';
import { captureWarnings } from '../../../support/warnings.ts';

type Method = 'acquire' | 'tryAcquire' | 'using' | 'tryUsing';
const METHODS: readonly Method[] = ['acquire', 'tryAcquire', 'using', 'tryUsing'];

const createLocks = (options = {}) => new Redlock([new Engine({ clock: 'manual' })], options);

/** Returns how long the lock was valid for, or undefined if it was taken. */
async function take(locks: Redlock, method: Method, args: readonly unknown[]): Promise<number | undefined> {
  let remainingMs: number | undefined;
  const enter = (lock: Lock | undefined) => void (remainingMs = lock?.remainingMs);
  const call = (...more: unknown[]) => Reflect.apply(locks[method], locks, ['api', ...args, ...more]);
  await (/using/i.test(method) ? call(enter) : call().then(enter)).catch((error: unknown) => {
    if (!(error instanceof LockUnavailable && error.isContention)) throw error;
  });
  return remainingMs;
}

describe.each(METHODS)('%s', (method) => {
  const semaphore = { permits: 2, waitMs: 0 };
  it.each([
    ['one object', [{ ...semaphore, ttlMs: 5_000 }], 4_948],
    ['a TTL and an object', [5_000, semaphore], 4_948],
    ['an undefined TTL and an object', [undefined, semaphore], 9_898],
    ['two objects', [{ ttlMs: 5_000, permits: undefined }, semaphore], 4_948],
  ])('follows the options in %s', async (_, args, validityMs) => {
    const warnings = captureWarnings();
    const locks = createLocks();
    await locks.acquire('api', semaphore);
    expect(await take(locks, method, args)).toBe(validityMs);
    await locks.tryAcquire('api', semaphore);
    expect(await take(locks, method, args)).toBeUndefined();
    expect(warnings).toEqual([]);
  });

  it("doesn't warn about the defaults of the Redlock", async () => {
    const warnings = captureWarnings();
    await take(createLocks({ waitMs: 500, retry: { baseMs: 1 }, renew: false }), method, []);
    expect(warnings).toEqual([]);
  });
});

it.each(['tryAcquire', 'tryUsing'] as const)(
  "%s doesn't warn about retry, which it uses after a split vote",
  async (method) => {
    const warnings = captureWarnings();
    await take(createLocks(), method, [{ retry: () => 1 }]);
    expect(warnings).toEqual([]);
  },
);

it("throws for invalid permits after a TTL, rather than take a mutex that the semaphore's holders ignore", async () => {
  await expect(take(createLocks(), 'tryAcquire', [5_000, { permits: '2' }])).rejects.toThrow(RangeError);
});

it('reads options from the getters of a class, and takes null for a default', async () => {
  class Options {
    get ttlMs() {
      return 5_000;
    }
  }
  expect(await take(createLocks(), 'acquire', [new Options()])).toBe(4_948);
  expect(await take(createLocks({ renew: null }), 'acquire', [{ ttlMs: null, waitMs: null }])).toBe(9_898);
});

it.each<[Method, readonly unknown[], RegExp]>([
  ['tryAcquire', [{ waitMs: 500 }], /^tryAcquire never waits .* waitMs\. To wait, use acquire,/],
  ['tryUsing', [5_000, { waitMs: 500 }], /^tryUsing never waits .* To wait, use using,/],
  ['using', [{ renew: false }], /^using always renews .* set maxHoldMs, or use acquire\./],
  ['tryUsing', [{ renew: false }], /^tryUsing always renews .* or use tryAcquire\./],
  ['tryAcquire', [5_000, { limit: 2 }], /no option 'limit': did you mean 'permits'/],
  ['tryAcquire', [5_000, { renew: 'true' }], /^renew must be true or false/],
  ['tryUsing', [5_000, { fair: true, shared: true }], /^fair cannot be combined/],
  ['tryAcquire', [5_000, { minValidityMs: 6_000 }], /^minValidityMs .* less than/],
  ['using', [{}, { waitMs: '500' }], /^waitMs must be/],
  ['using', [{ label: 7 }], /^label must be a string/],
  ['using', [{}, 5_000], /^using got an extra number argument/],
  ['acquire', [5_000, { ttlMs: 1_000 }], /^acquire got ttlMs twice/],
  ['acquire', [{}, () => {}], /^acquire got an extra function argument: use using/],
])('%s with %j throws', async (method, args, message) => {
  await expect(take(createLocks(), method, args)).rejects.toThrow(message);
});

it('an option after a TTL overrides a default that contradicts that TTL', async () => {
  const locks = createLocks({ minValidityMs: 2_000 });
  expect(await take(locks, 'tryAcquire', [1_000, { minValidityMs: 100 }])).toBe(988);
});

it('adopt refuses renew: false only if it has a callback, and the ticket stays valid', async () => {
  const locks = createLocks();
  const adopted = await locks.adopt(await (await locks.acquire('a')).transfer(), { renew: false });
  const ticket = await adopted.transfer();
  await expect(locks.adopt(ticket, { renew: false }, () => {})).rejects.toThrow('adopt without a callback');
  expect(await locks.adopt(ticket, () => 'done')).toBe('done');
});

it.each([
  ["a signal's name", 'SIGTERM'],
  ['an exit code', 0],
  ['an event', new Event('abort')],
  ['an error', Object.assign(new Error('x'), { code: 1 })],
])("close doesn't warn when it is a listener that gets %s", async (_, argument) => {
  const warnings = captureWarnings();
  await createLocks().close(argument as never);
  expect(warnings).toEqual([]);
});

it.each([['\ud800'], [['a', 'b\udc00']]])(
  'refuses the name %j, which Redis would take for another',
  async (name) => {
    await expect(createLocks().acquire(name)).rejects.toThrow('half a character');
  },
);
