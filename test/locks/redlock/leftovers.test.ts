/** A lock that has ended leaves nothing behind, in Redis or in its process. */
import { describe, expect, it } from 'vitest';
import type { LockOptions, RedlockOptions } from '../../../src/redlock.ts';
import { dropInFixture } from '../../support/redlock/drop-in.ts';
import {
  advanceTime,
  advanceUntilSettled,
  type Node,
  serviceFixture,
  type TrueClock,
} from '../../support/redlock/quorum.ts';

const HOUR_MS = 3_600_000;

/** Returns the keys other than the record and its witnesses. */
function keysIn(nodes: readonly Node[]): readonly string[] {
  return nodes
    .flatMap(({ engine }) => engine.call('KEYS', '*') as string[])
    .filter((key) => !key.includes('record'));
}

/** The first attempt on new servers is refused, and its tombstones take ten seconds to expire. */
async function startQuorum(trueClock: TrueClock, acquire: () => Promise<{ release(): Promise<unknown> }>) {
  await (await acquire()).release();
  await advanceTime(trueClock, 11_000, 11_000);
}

describe.each([1, 3])('on %i servers, a lock that nobody else wanted leaves no key', (count) => {
  it.each<[string, RedlockOptions, LockOptions, number]>([
    ['a mutex', {}, {}, 1],
    ['a cheap lock', { restart: 'nothing' }, {}, 1],
    ['a lock on two names', {}, {}, 2],
    ['a read lock', {}, { shared: true }, 1],
    ['a fair lock', {}, { fair: true }, 1],
    ['a permit', {}, { permits: 3 }, 1],
  ])('%s', async (_, options, terms, names) => {
    const { trueClock, nodes, pod } = serviceFixture(count);
    const resources = ['a', 'b'].slice(0, names);
    await startQuorum(trueClock, () => pod().acquire('first'));
    let last = 0;
    // Two processes take turns, and the last lock lasts long enough to be copied to the spare server and extended.
    for (const holdMs of [0, 0, 20]) {
      const lock = await pod(options).acquire(resources, terms);
      await advanceTime(trueClock, holdMs, 20);
      if (holdMs > 0) await lock.extend();
      if (terms.permits === undefined) expect(lock.token).toBeGreaterThan(last);
      last = lock.token;
      await lock.release();
      await advanceTime(trueClock, 0);
    }
    expect(keysIn(nodes)).toEqual([]);
  });

  it('a lock of the drop-in', async () => {
    const { trueClock, nodes, pod } = dropInFixture(count);
    const redlock = pod();
    await startQuorum(trueClock, () => redlock.acquire(['first'], 5_000));
    await (await redlock.acquire(['a'], 5_000)).release();
    await (await (await redlock.acquire(['b', 'c'], 5_000)).extend(5_000)).release();
    await redlock.using(['d'], 5_000, async () => {});
    await advanceTime(trueClock, 0);
    expect(keysIn(nodes)).toEqual([]);
  });
});

describe.each([1, 3])('on %i servers, a lock that was removed from Redis', (count) => {
  it.each<[string, RedlockOptions]>([
    ['a default lock', {}],
    ['a cheap lock', { restart: 'nothing' }],
  ])("doesn't block other callers in its process, if it is %s", async (_, options) => {
    const { trueClock, nodes, pod } = serviceFixture(count);
    const locks = pod(options);
    await Promise.all(Array.from({ length: 20 }, (_, i) => locks.acquire(`idle:${i}`, HOUR_MS)));
    const stuck = await locks.acquire('import', HOUR_MS);
    await advanceTime(trueClock, 3_000, 1_000);
    for (const { engine } of nodes) engine.call('DEL', 'lock:{import}');
    const call = locks.using('import', { waitMs: 40 }, () => 'ran');
    expect((await advanceUntilSettled(trueClock, call, 10)).value).toBe('ran');
    expect(stuck.isHeld).toBe(false);
  });
});
