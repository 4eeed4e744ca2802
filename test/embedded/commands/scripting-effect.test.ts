/** Compares what scripts propagate with redis-server. Requests are split at spaces, so the scripts contain none. */
import { afterAll, beforeAll, describe, it } from 'vitest';
import { expectSameEffects } from '../../support/commands/side-by-side-effects.ts';
import { type Oracle, oracleAvailable, requireOracle } from '../../support/redis/oracle.ts';

const ROWS: readonly (readonly [title: string, ...requests: string[]])[] = [
  ['a script with one write', "EVAL return(redis.call('set','k','v')) 0"],
  [
    'a script with several writes',
    "EVAL redis.call('set','k','1')redis.call('incr','k')redis.call('rpush','l','a') 0",
  ],
  ['none', "EVAL return(redis.call('get','k')) 0"],
  ['a script that fails after a write', "EVAL redis.call('set','k','1')error('x') 0"],
  [
    'a script that calls set_repl(REPL_NONE)',
    "EVAL redis.set_repl(redis.REPL_NONE)redis.call('set','k','1') 0",
    'SET k 2',
  ],
  [
    'a script that turns replication off and on again',
    "EVAL redis.call('set','a','1')redis.set_repl(0)redis.call('set','b','1')redis.set_repl(3)redis.call('set','c','1') 0",
  ],
  [
    'a script in a transaction',
    'MULTI',
    'SET a 1',
    "EVAL redis.call('set','k','1')redis.call('incr','k') 0",
    'EXEC',
  ],
  ['loading a script without running it', 'SCRIPT LOAD return(1)', 'SET k v'],
  [
    'commands that are rewritten to a deterministic form',
    'RPUSH l a b',
    "EVAL redis.call('blpop','l',0)redis.call('incrbyfloat','f','1.5') 0",
  ],
];

describe.skipIf(!oracleAvailable)(
  'scripts propagate the same commands as in redis-server (needs redis-server)',
  () => {
    let oracle: Oracle;
    beforeAll(async () => {
      oracle = await requireOracle(['--repl-diskless-sync', 'no']);
    });
    afterAll(() => oracle?.stop());

    it.each(ROWS)('propagates the same writes to replicas for: %s', async (_title, ...requests) => {
      await expectSameEffects(
        oracle,
        requests.map((request) => ['a', request] as const),
      );
    });
  },
);
