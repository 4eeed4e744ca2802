/** Tests that `repl-backlog-ttl` only frees the backlog of a master that has been without replicas for that long. */
import { expect, it } from 'vitest';
import { infoOf, replicationOf, startPair } from '../../../support/replication/engines.ts';

const HOUR_MS = 3_600_000;

it('an in-process replica still gets writes an hour after it has reconnected', () => {
  const { world, master, replica, link } = startPair();
  link.cut();
  link.heal();
  world.advance(HOUR_MS + 1);
  master.call('SET', 'order', 'paid');
  expect(replica.call('GET', 'order')).toBe('paid');
});

it.each([
  [3600, HOUR_MS - 1, '1'],
  [3600, HOUR_MS, '0'],
  [0, 2 * HOUR_MS, '1'],
  [7200, HOUR_MS, '1'],
  [10, 10_000, '0'],
])(
  'a TTL of %i s that is set after the replica has left applies: after %i ms, active is %s',
  (ttl, ms, active) => {
    const { world, master, link } = startPair();
    link.cut();
    master.call('CONFIG', 'SET', 'repl-backlog-ttl', ttl);
    world.advance(ms);
    expect(infoOf(master).repl_backlog_active).toBe(active);
  },
);

it('a replica keeps its backlog, also after its promotion', () => {
  const { world, replica } = startPair();
  world.advance(2 * HOUR_MS);
  replicationOf(replica).promote();
  world.advance(HOUR_MS - 1);
  expect(infoOf(replica).repl_backlog_active).toBe('1');
});
