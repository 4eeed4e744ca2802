/** Tests that replicas learn of every expiry, because they never delete keys or hash fields themselves. */
import { expect, it } from 'vitest';
import { startPair } from '../../../support/replication/engines.ts';

it.each(['REPL_NONE', 'REPL_AOF'])(
  'a script that has chosen %s still propagates what expires as it reads',
  (target) => {
    const { world, master, replica } = startPair();
    master.call('SET', 'string', 5, 'PX', 10);
    master.call('HSETEX', 'hash', 'PX', 10, 'FIELDS', 1, 'a', 5);
    world.advance(20);
    master.eval(
      `redis.set_repl(redis.${target}) redis.call('GET', 'string') redis.call('HGET', 'hash', 'a')`,
    );
    expect([master.call('DBSIZE'), replica.call('DBSIZE')]).toEqual([0, 0]);
  },
);
