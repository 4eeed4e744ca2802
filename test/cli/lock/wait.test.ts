/** How long `tidelock lock` waits without `--wait`, on a manual clock. */
import { expect, it } from 'vitest';
import { acquire } from '../../../src/cli/lock/run.ts';
import { quorumFixture } from '../../support/redlock/quorum.ts';

it('keeps waiting for a holder after a pause', async () => {
  const { trueClock, nodes, client } = quorumFixture(1);
  const holding = client().using('job', {}, () => trueClock.sleep(45_000));
  await trueClock.advanceAsync(1_000);
  nodes[0]!.restartWith('kept');
  const waiting = acquire(client(), 'job', { quiet: true, signal: new AbortController().signal });
  const [, lock] = await trueClock.advanceUntil(Promise.all([holding, waiting]));
  expect(lock.isHeld).toBe(true);
});
