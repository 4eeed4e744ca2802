/**
 * Tests pipelines on large collections and databases, where keys and members are prefetched. Each reply must match
 * redis-server, whatever earlier requests removed or moved.
 */
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../../support/redis/oracle.ts';

/** Above the size at which prefetching starts. */
const SIZE = 5000;
const numbers = Array.from({ length: SIZE }, (_, i) => String(i));

const FILL: readonly (readonly string[])[] = [
  ['MSET', ...numbers.flatMap((n) => [`key:${n}`, n])],
  ['SADD', 'set', ...numbers.map((n) => `member:${n}`)],
  ['HSET', 'hash', ...numbers.flatMap((n) => [`field:${n}`, n])],
  ['ZADD', 'zset', ...numbers.flatMap((n) => [String((Number(n) * 7919) % 1000), `member:${n}`])],
];

/** Some exist, some don't, and a few are frequent. */
const number = fc.oneof(fc.nat(SIZE + 500), fc.nat(5)).map(String);
const row = (make: (n: string, other: string) => string[]) =>
  fc.tuple(number, number).map((pair) => make(...pair));

const onKeys = fc.oneof(
  row((n) => ['INCR', `key:${n}`]),
  row((n) => ['GET', `key:${n}`]),
  row((n) => ['DEL', `key:${n}`]),
  row((n, other) => ['SET', `key:${n}`, other]),
  row((n, other) => ['RENAME', `key:${n}`, `key:${other}`]),
  row((n, other) => ['MGET', `key:${n}`, `key:${other}`]),
  row((n) => ['SETBIT', `bits:${n}`, '300', '1']),
);
const onSet = fc.oneof(
  row((n) => ['SADD', 'set', `member:${n}`]),
  row((n) => ['SREM', 'set', `member:${n}`]),
  row((n) => ['SISMEMBER', 'set', `member:${n}`]),
);
const onHash = fc.oneof(
  row((n, other) => ['HSET', 'hash', `field:${n}`, other]),
  row((n) => ['HDEL', 'hash', `field:${n}`]),
  row((n) => ['HINCRBY', 'hash', `field:${n}`, '1']),
);
const onSortedSet = fc.oneof(
  row((n, other) => ['ZADD', 'zset', other, `member:${n}`]),
  row((n) => ['ZREM', 'zset', `member:${n}`]),
  row((n) => ['ZRANK', 'zset', `member:${n}`]),
  row((n) => ['ZINCRBY', 'zset', '1', `member:${n}`]),
  fc.constantFrom(['ZPOPMIN', 'zset'], ['zpopmax', 'zset'], ['ZCARD', 'zset']),
);
const pipeline = fc.oneof(
  ...[onKeys, onSet, onHash, onSortedSet, fc.oneof(onKeys, onSet, onHash, onSortedSet)].map((each) =>
    fc.array(each, { minLength: 2, maxLength: 40, size: 'max' }),
  ),
);

describe.skipIf(!oracleAvailable)(
  'pipelines on a dataset that is large enough for key lookups to be prefetched (needs redis-server)',
  () => {
    const engine = new Engine();
    let oracle: Oracle;
    let clients: readonly RawConnection[] = [];
    beforeAll(async () => {
      oracle = await requireOracle();
      const { port } = await engine.listen();
      clients = await Promise.all([port, oracle.port].map((target) => RawConnection.connect(target)));
      for (const client of clients) await client.pipeline(FILL);
    });
    afterAll(async () => {
      for (const client of clients) client.close();
      await engine.close();
      await oracle.stop();
    });

    it('return the same replies as redis-server', async () => {
      await fc.assert(
        fc.property(pipeline, async (requests) => {
          const [ours, theirs] = await Promise.all(clients.map((client) => client.pipeline(requests)));
          expect(ours).toEqual(theirs);
        }),
        { numRuns: 300 },
      );
    });
  },
);
