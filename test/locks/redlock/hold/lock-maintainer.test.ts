/** The polls with which a holder finds out that it has lost its lock. */
import { expect, it } from 'vitest';
import { advanceTime, serviceFixture } from '../../../support/redlock/quorum.ts';

it.each([
  ['keeps a lock that it has renewed since', false],
  ['still notices that its lock has been removed', true],
])('a holder that gets a late answer to a poll %s', async (_title, isRemoved) => {
  const { trueClock, nodes, node, pod } = serviceFixture(3);
  const locks = pod();
  await locks.using('warm-up', () => {});
  // The third server answers the first polls before it has a copy, and the first only after its copy has expired.
  nodes[2]!.engine.call('SET', 'lock:{job}', 'contender@|1', 'PX', 5_000);
  const { signal } = await locks.acquire('job', { renew: true });
  const wakesAtMs = trueClock.monotonicMs() + 12_000;
  node.linkBehaviour = () => ({ requestDelayMs: Math.max(0, wakesAtMs - trueClock.monotonicMs()) });
  await advanceTime(trueClock, 11_900, 50);
  expect(signal.aborted).toBe(false);
  if (isRemoved) for (const { engine } of nodes) engine.call('DEL', 'lock:{job}');
  await advanceTime(trueClock, 3_000, 50);
  expect(signal.aborted).toBe(isRemoved);
});
