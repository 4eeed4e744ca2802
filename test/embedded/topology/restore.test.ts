/** Tests restoring the snapshot of one node of a ReplicaSet on another. */
import { expect, it } from 'vitest';
import { ReplicaSet } from '../../../src/index.ts';

it("a node keeps its own port and role when it restores another node's snapshot", async () => {
  await using group = await ReplicaSet.start({ clock: 'manual' });
  const { master, replicas } = group;
  master.engine.restore(replicas[0]!.engine.snapshot());
  group.advance(1000);
  expect(master.engine.call('INFO', 'server')).toContain(`tcp_port:${master.port}\r\n`);
  expect(group.nodes.map(({ role }) => role)).toEqual(['master', 'replica']);
});
