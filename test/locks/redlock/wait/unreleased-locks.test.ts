import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { LockValues } from '../../../../src/locks/redlock/message/lock-value.ts';
import { UnreleasedLocks } from '../../../../src/locks/redlock/wait/unreleased-locks.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  serviceFixture,
  withDelayedMessages,
} from '../../../support/redlock/quorum.ts';

it('keeps every copy of a transferred lock when a hand-over message arrives late', async () => {
  const { trueClock, nodes, pod } = serviceFixture(3);
  const locks = pod({ spareAfterMs: 0 }, (instance) =>
    instance === nodes[2]?.instance ? withDelayedMessages(instance, trueClock, () => 200) : instance,
  );
  const first = await pod({ spareAfterMs: 0 }).acquire('a');
  const waiting = locks.acquire('a');
  await advanceTime(trueClock, 50, 10);
  await first.release();
  await advanceTime(trueClock, 50, 10);
  await (await waiting).transfer();
  await advanceTime(trueClock, 300, 50);
  expect(nodes.map((node) => node.holder('a') !== null)).toEqual([true, true, true]);
});

it('keeps every copy of a lock, in whichever microtask after the win the last hand-over message arrives', async () => {
  for (let microtasks = 0; microtasks < 24; microtasks++) {
    const { trueClock, nodes, pod } = serviceFixture(3);
    const deliveries: (() => void)[] = [];
    const locks = pod({ spareAfterMs: 0 }, (instance) => ({
      ...instance,
      subscribe: (channel, onMessage) =>
        instance.subscribe!(channel, (message) => deliveries.push(() => onMessage(message))),
    }));
    const first = await pod({ spareAfterMs: 0 }).acquire('a');
    const waiting = locks.acquire('a');
    await advanceTime(trueClock, 20, 10);
    await first.release();
    await flushPending();

    for (const deliver of deliveries.slice(0, 2)) deliver();
    for (let i = 0; i < microtasks; i++) await undefined;
    deliveries[2]!();
    await advanceUntilSettled(trueClock, waiting);
    expect(
      nodes.map((node) => node.holder('a') !== null),
      `after ${microtasks}`,
    ).toEqual([true, true, true]);
  }
});

it('passes on a hand-over that a server makes after the lock has expired and been released', async () => {
  const { trueClock, nodes, pod } = serviceFixture(3);
  const slow = nodes[2]!;
  const first = await pod({ spareAfterMs: 0 }).acquire('a');
  const waiting = pod({ spareAfterMs: 0 }).acquire('a', { ttlMs: 300 });
  await advanceTime(trueClock, 50, 10);
  // The waiter can't leave this server's queue.
  slow.linkBehaviour = (script) => (script === 'release' ? { requestDelayMs: 500 } : { fault: 'refused' });
  void first.release();
  await advanceTime(trueClock, 400, 10);
  slow.linkBehaviour = () => ({});
  await (await waiting).release();
  await advanceTime(trueClock, 150, 10);
  expect(slow.holder('a')).toBeNull();
});

it('reports every added lock, and others only if they are older than an evicted one', async () => {
  const capacity = 4;
  const world = Object.assign(new ManualWorld(), { randomName: () => 'pod-1' });
  const source = new LockValues(world, 'host-7:1');
  const values = Array.from({ length: 12 }, (_, i) => source.next(i % 2 ? 'job-9' : ''));
  await fc.assert(
    fc.property(fc.shuffledSubarray([...values.keys()]), (added) => {
      const locks = new UnreleasedLocks(capacity);
      for (const i of added) locks.add('a', values[i]!);
      const newestEvicted = Math.max(...added.slice(0, -capacity));
      for (const [i, value] of values.entries()) {
        expect(locks.mayContain('a', value)).toBe(added.includes(i) || i <= newestEvicted);
        expect(locks.mayContain('b', value)).toBe(i <= newestEvicted);
      }
    }),
  );
});
