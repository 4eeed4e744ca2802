/** The pause on the master that a Sentinel client has left (lua/locks/retire.lua). */
import { expect, it } from 'vitest';
import type { InternalInstance } from '../../../../src/client/internal-instance.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { advanceUntilSettled, flushPending, serviceFixture } from '../../../support/redlock/quorum.ts';

/** Starts the grace period on a new master. The old one stays writable, and a client leaves it after `delayMs`. */
async function leaveOldMasterAfter(delayMs: number, earlierCause?: string) {
  const { trueClock, nodes } = serviceFixture(2);
  const [oldMaster, newMaster] = [nodes[0]!, nodes[1]!];
  const locksOn = (instance: InternalInstance) => new Redlock([instance], { world: newMaster.world });
  const [staying, moved] = [locksOn(oldMaster.instance), locksOn(newMaster.instance)];
  for (const locks of [staying, moved]) await locks.using('job', () => {});
  if (earlierCause) oldMaster.engine.call('HSET', 'lock:record', 'why', earlierCause);
  await newMaster.engine.failover();
  await expect(moved.tryAcquire('job')).rejects.toThrow('grace period');
  trueClock.advance(delayMs);
  const late = locksOn({
    ...newMaster.instance,
    evaluateOnFormerMaster: async (script, keys, args) => {
      await oldMaster.instance.evaluate(script, keys, args, new AbortController().signal);
    },
  });
  await Promise.allSettled([late.tryAcquire('other')]);
  await flushPending();
  return { trueClock, staying, moved };
}

it.each([0, 13_000])(
  'a client that moves after %i ms pauses the old master until 15 s after the failover',
  async (delayMs) => {
    const { trueClock, staying } = await leaveOldMasterAfter(delayMs);
    trueClock.advance(15_000 - delayMs);
    await expect(staying.tryAcquire('job')).rejects.toThrow('grace period');
  },
);

it.each([0, 13_000, 20_000, 60_000])(
  "an old master's fencing tokens stay below the new master's if a client moves after %i ms",
  async (delayMs) => {
    const { trueClock, staying, moved } = await leaveOldMasterAfter(delayMs);
    trueClock.advance(30_000);
    const tokens = Promise.all([staying, moved].map((locks) => locks.using('job', ({ token }) => token)));
    await advanceUntilSettled(trueClock, tokens, 250);
    const [stale, fresh] = await tokens;
    expect(stale).toBeLessThan(fresh!);
  },
);

it.each(['emptied', 'evicted'])(
  "the pause isn't blamed on an earlier one whose cause was '%s'",
  async (why) => {
    const { trueClock, staying } = await leaveOldMasterAfter(0, why);
    const refusal = expect(staying.tryAcquire('job')).rejects.toThrow('may have restarted or failed over');
    await advanceUntilSettled(trueClock, refusal, 250);
    await refusal;
  },
);

it('a client that moves long after the failover pauses nothing', async () => {
  const { staying } = await leaveOldMasterAfter(60_000);
  expect(await staying.tryAcquire('job')).toMatchObject({ isHeld: true });
});
