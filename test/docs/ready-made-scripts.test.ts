/** The scripts in lua/ that the manual offers for use in applications. */
import { expect, it } from 'vitest';
import reserveStock from '../../lua/reserve-stock.lua';
import tokenBucket from '../../lua/token-bucket.lua';
import { Engine } from '../../src/index.ts';

function createShop() {
  const engine = new Engine();
  engine.call('MSET', 'cups', 3, 'pots', 3, 'tea', 2.5);
  const reserve = (keys: readonly string[], ...quantities: readonly (string | number)[]) =>
    engine.call('EVAL', reserveStock, keys.length, ...keys, ...quantities);
  return { reserve, readCups: () => [engine.call('GET', 'cups'), engine.call('HGET', 'order', 'cups')] };
}

it.each([
  [2, 'cups', ['3', null]],
  [1, 'OK', ['0', '3']],
  [0, 'OK', ['1', '2']],
])('reserve-stock.lua adds up an item that is listed twice: 2 and %i of 3', (more, reply, cups) => {
  const { reserve, readCups } = createShop();
  expect([reserve(['cups', 'cups', 'order'], 2, more), readCups()]).toEqual([reply, cups]);
});

it.each([
  ...['-1', '0.5', '1.0', '01', '1e0', '-0', 'nan', ''].map((quantity) => [
    'pots',
    quantity,
    'order',
    'the quantity of pots',
  ]),
  ['tea', '1', 'order', 'the stock in tea'],
  ['pots', '1', 'tea', 'WRONGTYPE'],
])('reserve-stock.lua changes nothing for bad input: %s, %j, %s', (item, quantity, order, message) => {
  const { reserve, readCups } = createShop();
  expect(() => reserve(['cups', item, order], 1, quantity)).toThrow(message);
  expect(readCups()).toEqual(['3', null]);
});

it("token-bucket.lua refills by the server's clock, also in a bucket that callers fill by theirs", () => {
  const engine = new Engine({ clock: 'manual' });
  const take = (time: string | number, cost: number) =>
    engine.call('EVAL', tokenBucket, 1, 'api', 10, 4, time, cost);
  const [seconds, micros] = (engine.call('TIME') as string[]).map(Number);
  expect(take(seconds! * 1_000 + Math.floor(micros! / 1_000), 10)).toEqual([1, 0]);
  expect(take('server', 1)).toEqual([0, 250]);
  engine.clock.advance(750);
  expect(take('server', 1)).toEqual([1, 2]);
});
