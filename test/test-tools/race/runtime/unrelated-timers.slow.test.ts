/** Tests what happens when code outside the search sets a timer while a caller is running. */
import { AsyncResource } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { expect, it, onTestFinished, vi } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { openPglite } from '../../../support/pglite.ts';

const outside = new AsyncResource('unrelated code');

/** Explores two increments, and sets one unrelated timer before the command with the given number, counting all schedules. */
async function exploreWithTimer(usesLock: boolean, timerAt: number) {
  let commandCount = 0;
  const send = <Reply>(command: () => Reply): Reply => {
    if (commandCount++ === timerAt) outside.runInAsyncScope(() => setTimeout(() => {}, 8_000));
    return command();
  };
  const increment = async (redis: Redis) => {
    while (usesLock && !(await send(() => redis.set('lock', 1, 'PX', 5_000, 'NX')))) await sleep(50);
    const total = Number(await send(() => redis.get('total')));
    await send(() => redis.set('total', total + 1));
    await send(() => redis.del('lock'));
  };
  const verdict = await explore({ clients: [increment, increment], sharesMemory: false }).then(
    ({ summary }) => summary,
    ({ message }: Error) => message.split(':')[0],
  );
  return { verdict, commandCount };
}

it.each([
  [true, 'all orders'],
  [false, 'Race condition'],
])('reaches the same verdict whenever the timer is set (with a lock: %s)', async (usesLock, expected) => {
  const { verdict, commandCount } = await exploreWithTimer(usesLock, -1);
  expect(verdict).toBe(expected);
  for (let at = 0; at < commandCount; at += Math.ceil(commandCount / 20))
    expect((await exploreWithTimer(usesLock, at)).verdict, `at command ${at}`).toBe(expected);
});

it('stops an earlier loop that uses setTimeout, but not one that uses setInterval', async () => {
  const rounds = { timeout: 0, interval: 0 };
  const loop = () => {
    rounds.timeout++;
    timeout = setTimeout(loop, 1);
  };
  let timeout = setTimeout(loop, 1);
  const interval = setInterval(() => rounds.interval++, 1);
  onTestFinished(() => [timeout, interval].forEach(clearTimeout));
  const count = async (redis: Redis) => {
    for (const key of 'abc') await redis.incr(key);
  };
  await explore({ clients: [count, count], finally: () => {} });
  const before = { ...rounds };
  await expect.poll(() => rounds.interval).toBeGreaterThan(before.interval + 5);
  expect(rounds.timeout).toBe(before.timeout);
});

it("isn't disturbed by the PGlite that these tests open, because that sets no timer", async () => {
  // The first call may run `initdb`, which has timers of its own.
  await (await openPglite()).close();
  const setTimer = vi.spyOn(globalThis, 'setTimeout');
  onTestFinished(() => setTimer.mockRestore());
  const db = await openPglite();
  await db.exec('CREATE TABLE items (id INT)');
  await db.exec('INSERT INTO items VALUES (1)');
  await db.close();
  expect(setTimer.mock.calls.filter(([, delayMs = 0]) => delayMs >= 1_000)).toEqual([]);
});
