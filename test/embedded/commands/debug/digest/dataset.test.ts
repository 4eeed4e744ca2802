import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../../src/embedded/engine/engine.ts';
import { differential } from '../../../../support/commands/differential.ts';

const FILL = [
  'RPUSH list a b a',
  'SADD ints 3 1 2',
  'SADD words x y 1',
  'HSET hash f 1 g 2',
  'ZADD zset 1 a 2.5 b -inf c',
  'XADD stream 1-1 f v g w',
  'SET text hello',
  'SET number 12',
  'APPEND number 3',
];

differential('digests', [
  [
    'DEBUG DIGEST-VALUE hashes values of every type',
    ...FILL,
    'DEBUG DIGEST-VALUE list ints words hash zset stream text number missing',
  ],
  [
    'DEBUG DIGEST changes when the dataset changes',
    'DEBUG DIGEST',
    ...FILL,
    'DEBUG DIGEST',
    'SELECT 3',
    'SET a 1',
    'DEBUG DIGEST',
  ],
  [
    'a digest depends on whether a key has a TTL, but not on its value',
    'SET a 1',
    'PEXPIREAT a 4102444800000',
    'DEBUG DIGEST-VALUE a',
    'PEXPIREAT a 4102444900000',
    'DEBUG DIGEST-VALUE a',
  ],
]);

describe('DEBUG DIGEST', () => {
  it('does not depend on the order in which keys were added', () => {
    const fill = (requests: readonly string[]): unknown => {
      const engine = new Engine();
      for (const request of requests) {
        const [name = '', ...args] = request.split(' ');
        engine.call(name, ...args);
      }
      return engine.call('DEBUG', 'DIGEST');
    };
    const order = FILL.filter((request) => !request.includes('number'));
    expect(fill(order)).toEqual(fill([...order].reverse()));
    expect(fill(order)).not.toEqual(fill(order.slice(1)));
  });
});
