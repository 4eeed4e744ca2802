/** An error for a busy lock, and `inspect`, say who holds it. */
import { hostname } from 'node:os';
import { describe, expect, it } from 'vitest';
import type { LockOptions, LockUnavailable } from '../../../../src/redlock.ts';
import { dropInFixture } from '../../../support/redlock/drop-in.ts';
import { advanceTime, advanceUntilSettled, serviceFixture } from '../../../support/redlock/quorum.ts';
import { LAST_RELEASE } from '../released/index.ts';

const PROCESS = { host: hostname(), pid: process.pid };
const NAMED_PROCESS = `process ${process.pid} on "${hostname()}"`;

describe.each([1, 3])('on %i servers', (count) => {
  it.each<[string, LockOptions, LockOptions]>([
    ['a mutex', {}, {}],
    ['a reader', { shared: true }, {}],
    ['a writer, to a reader', {}, { shared: true }],
    ['a permit', { permits: 1 }, { permits: 1 }],
  ])('the error for a busy lock names the holder of %s', async (_, held, wanted) => {
    const { pod } = serviceFixture(count);
    await pod().acquire('a', { ...held, label: 'night shift', ttlMs: 8_000 });
    const error = await pod()
      .acquire('a', { ...wanted, waitMs: 0 })
      .catch((thrown) => thrown);
    expect(error.holder).toEqual({ label: 'night shift', ...PROCESS, remainingMs: 8_000 });
    expect(error.message).toContain(`. The holder is "night shift", ${NAMED_PROCESS}, with 8.0 s left`);
  });

  it('inspect lists the holders of a semaphore', async () => {
    const { pod } = serviceFixture(count);
    const locks = await Promise.all(
      ['x', 'y'].map((label) => pod({ label }).acquire('pool', { permits: 100 })),
    );
    const { holders = [], ...first } = (await pod().inspect('pool')) ?? {};
    const expected = locks.map(({ slot = 0, token }, index) => ({ label: 'xy'[index], slot, token }));
    expect(holders).toMatchObject(expected.sort((a, b) => a.slot - b.slot));
    expect(first).toEqual(holders[0]);
    await Promise.all(locks.map((lock) => lock.release()));
    expect(await pod().inspect('pool')).toBeUndefined();
  });
});

it('a caller that never reaches Redis, or the head of a fair queue, still learns the holder', async () => {
  const { trueClock, pod } = serviceFixture();
  const [holder, other] = [pod({ label: 'first' }), pod()];
  await holder.acquire('a');
  for (const fair of [false, true]) other.acquire('a', { fair, waitMs: 5_000 }).catch(() => {});
  await advanceTime(trueClock, 0);
  const errors = [holder, other, pod()].map((locks, index) =>
    locks.acquire('a', { fair: index === 2, waitMs: 200 }).catch((error) => error),
  );
  const { value } = await advanceUntilSettled(trueClock, Promise.all(errors), 50);
  expect((value as LockUnavailable[]).map(({ reason, holder }) => [reason, holder?.label])).toEqual([
    ['queued', 'first'],
    ['queued', 'first'],
    ['behind', 'first'],
  ]);
});

it.each([
  [undefined, `The holder is ${NAMED_PROCESS}, with`],
  ['', 'The holder is unnamed, with'],
  ['a"\n~@|', `The holder is "a\\"\\n~@|", ${NAMED_PROCESS}, with`],
])('the message for a holder with the label %j is on one line', async (label, text) => {
  const { pod } = serviceFixture();
  await pod(label === undefined ? {} : { label }).acquire('a');
  await expect(pod().acquire('a', { waitMs: 0 })).rejects.toThrow(text);
});

it("the last release reads this version's labels, and can release and adopt its locks", async () => {
  const { trueClock, node, pod } = serviceFixture();
  const [current, released] = [
    pod({ label: 'new' }),
    new LAST_RELEASE.Redlock([node.instance], { world: trueClock }),
  ];
  const { token } = await current.acquire('a');
  expect(await released.inspect('a')).toMatchObject({ label: 'new', token });
  expect(await released.forceRelease('a', { token })).toBe(true);
  await released.adopt(await (await current.acquire('b')).transfer(5_000), { label: 'old' });
  await expect(current.acquire('b', { waitMs: 0 })).rejects.toThrow('The holder is "old", process');
});

it("the drop-in accepts a label, and names the holder in the cause of redlock's error", async () => {
  const { pod } = dropInFixture();
  const redlock = pod({ label: 'billing' });
  await redlock.acquire(['a'], 5_000);
  await redlock.acquire(['b'], 5_000, { label: 'refunds' });
  const refusals = ['a', 'b'].map((name) =>
    pod()
      .acquire([name], 5_000, { retryCount: 0 })
      .catch((error) => error),
  );
  expect((await Promise.all(refusals)).map(({ cause }) => cause.holder)).toMatchObject([
    { label: 'billing', ...PROCESS },
    { label: 'refunds', ...PROCESS },
  ]);
});
