/** Compares what the bitmap, HyperLogLog, geo and SORT commands propagate with redis-server. */
import { afterAll, beforeAll, describe, it } from 'vitest';
import { splitRequests } from '../../support/commands/differential.ts';
import { expectSameEffects } from '../../support/commands/side-by-side-effects.ts';
import { type Oracle, oracleAvailable, requireOracle } from '../../support/redis/oracle.ts';

describe.skipIf(!oracleAvailable)('propagates the same commands as redis-server (needs redis-server)', () => {
  let oracle: Oracle;
  beforeAll(async () => {
    oracle = await requireOracle(['--repl-diskless-sync', 'no', '--enable-debug-command', 'yes']);
  });
  afterAll(() => oracle.stop());

  it.each([
    [
      'bitmap commands',
      `SETBIT k 7 1 | SETBIT k 7 1 | SETBIT k 9 0 | BITOP NOT d k | BITOP AND d missing | BITOP AND d missing | BITFIELD k GET u8 0
       BITFIELD k SET u8 0 1 | BITFIELD k OVERFLOW FAIL INCRBY u8 0 999 | BITFIELD k INCRBY u8 0 0`,
    ],
    [
      'HyperLogLog commands',
      `PFADD k a b | PFADD k a b | PFCOUNT k | PFCOUNT k | PFADD k | PFMERGE d k | PFCOUNT d k | PFDEBUG TODENSE d | PFDEBUG TODENSE d`,
    ],
    [
      'geo commands',
      `GEOADD s 13.361389 38.115556 a | GEOADD s NX CH 13 38 a 14 38 b | GEOADD s XX 1 1 c | GEOSEARCHSTORE d s FROMLONLAT 13 38 BYRADIUS 100 km
       GEORADIUS s 13 38 100 km STORE e | GEORADIUS s 0 0 1 km STORE e | GEORADIUS s 0 0 1 km STORE e | GEOADD s 13.361389 38.115556 a`,
    ],
    [
      'sort',
      `RPUSH l 3 1 2 | SORT l | SORT l STORE d | SORT l BY w_* GET # STORE d | SORT missing STORE d | SORT missing STORE d`,
    ],
  ])('for a sequence of %s commands', async (_, requests) => {
    await expectSameEffects(
      oracle,
      splitRequests(requests).map((request) => ['a', request.trim()] as const),
    );
  });
});
