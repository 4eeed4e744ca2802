/** A call waits for silent servers only once, however many requests its kind of lock needs. */
import { describe, expect, it } from 'vitest';
import type { LockOptions } from '../../../../src/redlock.ts';
import { splitCases } from '../../../support/quick-sample.ts';
import { advanceUntilSettled, type LinkBehaviour, serviceFixture } from '../../../support/redlock/quorum.ts';

const STEP_MS = 50;

describe.each(splitCases([1], [3]))('on %i servers', (count) => {
  describe.each<LockOptions>([{}, { fair: true }, { shared: true }, { permits: 5 }])(
    'a call with %o',
    (options) => {
      async function acquireOver(link: (elapsedMs: number) => LinkBehaviour, waitMs: number) {
        const { trueClock, nodes, pod } = serviceFixture(count);
        const locks = pod();
        await advanceUntilSettled(
          trueClock,
          locks.using('job', options, () => {}),
        );
        const startMs = trueClock.monotonicMs();
        for (const node of nodes) node.linkBehaviour = () => link(trueClock.monotonicMs() - startMs);
        return advanceUntilSettled(trueClock, locks.acquire('job', { ...options, waitMs }), STEP_MS);
      }

      it.each([
        [100, 1_000],
        [1_500, 1_500],
        [3_000, 3_000],
        [0, 10_000],
      ])('and waitMs %i reports frozen servers after %i ms', async (waitMs, expectedMs) => {
        const { value, tookMs } = await acquireOver(() => ({ fault: 'request-lost' }), waitMs);
        expect(value).toMatchObject({
          isContention: false,
          message: expect.stringContaining('no answer within'),
        });
        expect(tookMs).toBeGreaterThanOrEqual(expectedMs - 2 * STEP_MS);
        expect(tookMs).toBeLessThanOrEqual(expectedMs + 2 * STEP_MS);
      });

      it('gets the lock from slow servers, even if its requests take over a second in all', async () => {
        expect((await acquireOver(() => ({ replyDelayMs: 900 }), 100)).value).toMatchObject({ isHeld: true });
      });

      it.each([0, 3_000])('and waitMs %i gets the lock after a stall of 2.5 s', async (waitMs) => {
        const stall = (elapsedMs: number) => ({ requestDelayMs: Math.max(0, 2_500 - elapsedMs) });
        expect((await acquireOver(stall, waitMs)).value).toMatchObject({ isHeld: true });
      });
    },
  );
});
