/** Tests FAILOVER on a master that the sentinels replace while it waits for its replicas. */
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { ReplicaSet } from '../../../../src/index.ts';
import { infoOf } from '../../../support/replication/engines.ts';

it('the demoted master ends its FAILOVER, and applies the writes of its successor', async () => {
  await using group = await ReplicaSet.start({ clock: 'manual' });
  const { engine } = group.master;
  group.replicas[0]!.lag(5000);
  engine.call('SET', 'early', 1);
  engine.call('FAILOVER');
  await setImmediate();
  group.failover().engine.call('SET', 'late', 1);
  expect([infoOf(engine).master_failover_state, engine.call('GET', 'late')]).toEqual(['no-failover', '1']);
});
