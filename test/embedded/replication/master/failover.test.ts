/** Tests changes of master that a test makes by hand, while the sentinels are watching. */
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { ReplicaSetNode } from '../../../../src/embedded/topology/replica-set-node.ts';
import { ReplicaSet } from '../../../../src/index.ts';
import { infoOf } from '../../../support/replication/engines.ts';

it('a master that the sentinels demote ends its FAILOVER, and applies the writes of its successor', async () => {
  await using group = await ReplicaSet.start({ clock: 'manual' });
  const { engine } = group.master;
  group.replicas[0]!.lag(5000);
  engine.call('SET', 'early', 1);
  engine.call('FAILOVER');
  await setImmediate();
  group.failover().engine.call('SET', 'late', 1);
  expect([infoOf(engine).master_failover_state, engine.call('GET', 'late')]).toEqual(['no-failover', '1']);
});

it('the sentinels find the new master even if the old one has become a replica of its replica', async () => {
  await using group = await ReplicaSet.start({ clock: 'manual', replicas: 2 });
  const [old, promoted, middle] = group.nodes as [ReplicaSetNode, ReplicaSetNode, ReplicaSetNode];
  promoted.engine.call('REPLICAOF', 'NO', 'ONE');
  middle.engine.call('REPLICAOF', promoted.host, promoted.port);
  old.engine.call('REPLICAOF', middle.host, middle.port);
  group.advance(5000);
  expect(group.nodes.indexOf(group.master)).toBe(1);
});
