/** A reply from before the restart check doesn't count, and its request is repeated. The server may have stored the lock anyway. */
import { describe, expect, it } from 'vitest';
import type { Lock, Redlock } from '../../../../src/redlock.ts';
import { advanceTime, serviceFixture } from '../../../support/redlock/quorum.ts';

/** Returns whether the third server stores the lock after it has granted the delayed request, and after the repeat has failed. */
async function delayAcrossRestart(
  { script: late, spareAfterMs, delayMs }: { script: string; spareAfterMs: number; delayMs: number },
  finish: (lock: Lock) => Promise<unknown>,
): Promise<boolean[]> {
  const { trueClock, nodes, pod } = serviceFixture(3);
  const node = nodes[2]!;
  const options = { ttlMs: 2_000, maxTtlMs: 2_000, spareAfterMs: 0 };
  const [locks, others] = [pod({ ...options, spareAfterMs }), pod(options)];
  const use = (client: Redlock) => client.using('other', () => advanceTime(trueClock, 250, 50));
  await use(locks);
  await use(others);

  // A release overtakes the request, and the restart loses its tombstone.
  const arrivalMs = trueClock.monotonicMs() + delayMs;
  node.linkBehaviour = (script) =>
    script === late ? { requestDelayMs: arrivalMs - trueClock.monotonicMs() } : {};
  const lock = await locks.acquire('job');
  await advanceTime(trueClock, 250, 50);
  await lock.extend();
  await finish(lock);
  await advanceTime(trueClock, 0);
  node.linkBehaviour = () => ({});
  node.restartEmpty();
  while (trueClock.monotonicMs() < arrivalMs - 250) await use(others);

  // The request arrives while the client is still checking the server.
  node.linkBehaviour = (script) =>
    script === 'check' ? { requestDelayMs: 400 } : script === late ? { fault: 'refused' } : {};
  node.reconnect();
  await advanceTime(trueClock, 300, 50);
  const wasStored = node.holder('job') !== null;
  await advanceTime(trueClock, 1_000, 50);
  return [wasStored, node.holder('job') !== null];
}

describe.each([
  { script: 'acquire', spareAfterMs: 0, delayMs: 5_000 },
  { script: 'join', spareAfterMs: 20, delayMs: 5_000 },
  // An extension only reclaims a lock during the grace period.
  { script: 'extend', spareAfterMs: 0, delayMs: 1_000 },
])('a discarded grant of $script whose repeat fails', (request) => {
  it('is released if the lock has been released', async () => {
    expect(await delayAcrossRestart(request, (lock) => lock.release())).toEqual([true, false]);
  });

  it('is kept if the lock has been transferred', async () => {
    expect(await delayAcrossRestart(request, (lock) => lock.transfer())).toEqual([true, true]);
  });
});
