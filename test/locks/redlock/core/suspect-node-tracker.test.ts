/** The cluster nodes that a client reports to check.lua. The model checker has one shard, so it can't cover this. */
import { expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { SuspectNodeTracker } from '../../../../src/locks/redlock/core/suspect-node-tracker.ts';

it('keeps the epoch from before a reconnect, even if another node has reported a later one', () => {
  const tracker = new SuspectNodeTracker(new ManualWorld());
  tracker.recordCheck('a:1/', false, 3);
  tracker.recordCheck('b:2/', false, 4);
  tracker.onReconnect();
  tracker.recordCheck('b:2/', false, 5);
  expect(tracker.toScriptArgument()).toBe('a:1/=-1 b:2/=-1 *=4');
});
