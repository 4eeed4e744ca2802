import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatShortest } from '../../../src/base/number/shortest-double.ts';
import { isInstalled, RawConnection, requireOracle } from '../../support/redis/oracle.ts';
import { createSeededRandom } from '../../support/replication/writes.ts';

describe('formatShortest, the double format since Redis 7.2', () => {
  it.each([
    [0.1, '0.1'],
    [-3.3, '-3.3'],
    [0, '0'],
    [-0, '-0'],
    [Number.NEGATIVE_INFINITY, '-inf'],
    [2 ** 62, '4611686018427387904'],
    [2 ** 63, '9223372036854776000'],
    [1e22, '1e+22'],
    [1e23, '99999999999999990000000'],
    [8.5e18, '8.5e+18'],
    [0.0000015, '1.5e-6'],
    [12345.678901234567, '1.2345678901234567e+4'],
    [1234567890123456.8, '1234567890123456.7'],
    [2.205101079633025e22, '22051010796330250000000'],
    [0.0001, '0.0001'],
    [1.1e-7, '1.1e-7'],
    [5e-324, '5e-324'],
    [Number.MAX_VALUE, '1.7976931348623157e+308'],
    [21.24817, '21.248169999999998'],
  ])('formats %s as %s', (value, text) => {
    expect(formatShortest(value)).toBe(text);
  });
});

it('returns a string that parses back to the same double', async () => {
  await fc.assert(
    fc.property(fc.double({ noNaN: true, noDefaultInfinity: true }), (value) => {
      expect(Number(formatShortest(value))).toBe(value);
    }),
  );
});

/** Returns numbers of all magnitudes, with few digits and with many. */
function numbers(count: number): readonly number[] {
  const chance = createSeededRandom();
  const draw = (limit: number): number => Math.floor(chance() * limit);
  const bits = new DataView(new ArrayBuffer(8));
  return Array.from({ length: count }, (_, i) => {
    if (i % 3 === 0) return draw(2 ** 31) / 10 ** draw(12);
    if (i % 3 === 1) return draw(2 ** 31) * 2 ** draw(80);
    bits.setUint32(0, draw(2 ** 31));
    bits.setUint32(4, draw(2 ** 31));
    return bits.getFloat64(0);
  }).filter(Number.isFinite);
}

it.skipIf(!isInstalled('redis-server-8'))('matches redis-server 8 (needs redis-server-8)', async () => {
  const oracle = await requireOracle([], { server: 'redis-server-8' });
  const connection = await RawConnection.connect(oracle.port);
  const values = numbers(5000);
  const replies = await connection.pipeline(
    values.flatMap((value) => [
      ['ZADD', 'z', String(value), 'm'],
      ['ZSCORE', 'z', 'm'],
    ]),
  );
  connection.close();
  await oracle.stop();
  const texts = values.map((value) => {
    const text = formatShortest(value);
    return `$${text.length}\r\n${text}\r\n`;
  });
  expect(replies.filter((_, i) => i % 2 === 1)).toEqual(texts);
});
