import { expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { type InitialData, writeInitialData } from '../../../src/test-tools/testing/initial-data.ts';

function seed(data: InitialData, engine = new Engine()): Engine {
  writeInitialData(engine, data, { db: 0, keyPrefix: '' });
  return engine;
}

it('stores a Date as its ISO string, alone or in a collection', () => {
  const iso = '2030-01-02T03:04:05.006Z';
  const at = new Date(iso);
  const engine = seed({ at, list: [at], hash: { at } });
  expect([engine.call('GET', 'at'), engine.call('LPOP', 'list'), engine.call('HGET', 'hash', 'at')]).toEqual([
    iso,
    iso,
    iso,
  ]);
});

it('writes a list of 300,000 items in order', () => {
  const engine = seed({ list: Array.from({ length: 300_000 }, (_, i) => i) });
  expect(engine.call('LLEN', 'list')).toBe(300_000);
  expect(engine.call('LRANGE', 'list', 1_999, 2_000)).toEqual(['1999', '2000']);
});

it('keeps pairs together in collections that need several commands', () => {
  const pairs = Array.from({ length: 2_501 }, (_, i) => [`m${i}`, i] as const);
  const engine = seed({
    hash: Object.fromEntries(pairs),
    zset: new Map(pairs),
    set: new Set(pairs.map(([member]) => member)),
  });
  expect([engine.call('HLEN', 'hash'), engine.call('ZCARD', 'zset'), engine.call('SCARD', 'set')]).toEqual([
    2_501, 2_501, 2_501,
  ]);
  expect(engine.call('HGET', 'hash', 'm2500')).toBe('2500');
});

it.each([[null], [true], [{ nested: {} }], [['a', undefined]], [new Date(Number.NaN)]])(
  'names the key whose value is %o, and changes nothing',
  (value) => {
    const engine = seed({ first: 'old', bad: 'old' });
    expect(() => seed({ first: 'new', bad: value as never }, engine)).toThrow(
      "the data for the key 'bad' contains",
    );
    expect(engine.call('MGET', 'first', 'bad')).toEqual(['old', 'old']);
  },
);

it('throws for an object that has no fields to store, unless it is an empty hash', () => {
  expect(() => seed({ empty: {} })).not.toThrow();
  expect(() => seed({ pending: Promise.resolve('a') as never })).toThrow("'pending' contains a Promise");
});
