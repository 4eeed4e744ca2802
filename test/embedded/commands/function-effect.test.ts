/** Compares what FUNCTION and FCALL propagate with redis-server. Requests are split at spaces. */
import { afterAll, beforeAll, describe, it } from 'vitest';
import { expectSameEffects } from '../../support/commands/side-by-side-effects.ts';
import { type Oracle, oracleAvailable, requireOracle } from '../../support/redis/oracle.ts';

/** Requests are split at spaces, so library sources use a tab in the shebang line. */
const LOAD = 'FUNCTION LOAD';
const source = (name: string, body: string) =>
  `#!lua\tname=${name}\nredis.register_function('${name}',function(keys)${body}end)`;
const WRITE = source('w', "redis.call('set','k','1')redis.call('incr','k')");
const ONE = source('o', "return(redis.call('incrbyfloat','f','1.5'))");
const MUTED = source('m', "redis.set_repl(redis.REPL_NONE)redis.call('set','k','1')");
const NONE = source('n', "return(redis.call('get','k'))");

const ROWS: readonly (readonly [title: string, ...requests: string[]])[] = [
  [
    'loading, replacing and deleting a library',
    `${LOAD} ${ONE}`,
    `${LOAD} REPLACE ${ONE}`,
    `${LOAD} ${ONE}`,
    'FUNCTION DELETE o',
  ],
  [
    'FUNCTION subcommands that fail',
    `${LOAD} x`,
    'FUNCTION DELETE nosuch',
    'FUNCTION RESTORE x',
    'FUNCTION FLUSH x',
    'SET k v',
  ],
  ['flushing all libraries', `${LOAD} ${ONE}`, 'FUNCTION FLUSH', 'FUNCTION FLUSH ASYNC', 'FUNCTION FLUSH'],
  [
    'read-only FUNCTION subcommands',
    `${LOAD} ${ONE}`,
    'FUNCTION LIST',
    'FUNCTION STATS',
    'FUNCTION DUMP',
    'SET k v',
  ],
  ['a function with several writes', `${LOAD} ${WRITE}`, 'FCALL w 0', 'FCALL w 1 k'],
  ['a function with one write', `${LOAD} ${ONE}`, 'FCALL o 0'],
  ['a function with no writes', `${LOAD} ${NONE}`, 'FCALL n 0', 'SET k v'],
  ['a function that calls set_repl(REPL_NONE)', `${LOAD} ${MUTED}`, 'FCALL m 0', 'SET k v'],
  [
    'loading, calling and deleting a function in a transaction',
    'MULTI',
    `${LOAD} ${WRITE}`,
    'FCALL w 0',
    'FUNCTION DELETE w',
    'EXEC',
  ],
  ['a function called on another database', 'SELECT 3', `${LOAD} ${WRITE}`, 'FCALL w 0'],
];

describe.skipIf(!oracleAvailable)(
  'functions propagate the same commands as in redis-server (needs redis-server)',
  () => {
    let oracle: Oracle;
    beforeAll(async () => {
      oracle = await requireOracle(['--repl-diskless-sync', 'no']);
    });
    afterAll(() => oracle?.stop());

    it.each(ROWS)('propagates the same writes to replicas for: %s', async (_title, ...requests) => {
      const moves = ['FUNCTION FLUSH', ...requests].map((request) => ['a', request] as const);
      await expectSameEffects(oracle, moves);
    });
  },
);
