import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../../src/base/bytes.ts';
import { StringPool } from '../../../../src/base/structs/string-pool.ts';
import { Config } from '../../../../src/embedded/core/parameter/config.ts';
import { HashValue } from '../../../../src/embedded/keyspace/value/hash.ts';

const MAX_ENTRIES = 50;
const MAX_BYTES = 8;

function createHost() {
  const config = new Config();
  config['hash-max-listpack-entries'] = MAX_ENTRIES;
  config['hash-max-listpack-value'] = MAX_BYTES;
  return { config, fieldNames: new StringPool() };
}

const field = fc.oneof(
  { weight: 12, arbitrary: fc.nat(59).map((i) => bytes(`f${i}`)) },
  { weight: 1, arbitrary: fc.constantFrom(...['', '__proto__', 'constructor', '\xff\0'].map(bytes)) },
);
const value = fc.oneof(
  { weight: 200, arbitrary: fc.nat(99).map((n) => bytes(String(n))) },
  { weight: 1, arbitrary: fc.constant(bytes('123456789')) },
);
const step = fc.oneof(
  { weight: 5, arbitrary: fc.record({ kind: fc.constant('set' as const), field, value }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('delete' as const), field }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('pairs' as const),
      pairs: fc.array(fc.tuple(field, value), { minLength: 1, maxLength: 30 }),
    }),
  },
);
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

/** The model is a Map, which keeps insertion order like a listpack. */
class Model {
  readonly map = new Map<ByteString, ByteString>();
  isListpack = true;

  set(name: ByteString, content: ByteString): boolean {
    const isNew = !this.map.has(name);
    this.map.set(name, content);
    if (Math.max(name.length, content.length) > MAX_BYTES || this.map.size > MAX_ENTRIES)
      this.isListpack = false;
    return isNew;
  }
}

function apply(hash: HashValue, model: Model, steps: readonly Step[]): void {
  const around = createHost();
  for (const each of steps) {
    if (each.kind === 'set')
      assert.equal(hash.set(each.field, each.value, around), model.set(each.field, each.value));
    else if (each.kind === 'delete') assert.equal(hash.delete(each.field), model.map.delete(each.field));
    else {
      const created = each.pairs.filter(([name, content]) => model.set(name, content)).length;
      assert.equal(hash.setPairs([bytes('HSET'), bytes('h'), ...each.pairs.flat()], 2, around), created);
    }
  }
}

function expectSame(hash: HashValue, model: Model): void {
  assert.equal(hash.encoding(), model.isListpack ? 'listpack' : 'hashtable');
  assert.equal(hash.size, model.map.size);
  const pairs = [...model.map];
  const places = Array.from({ length: hash.size }, (_, i) => [hash.fieldAt(i), hash.valueAt(i)]);
  if (model.isListpack) assert.deepEqual(places, pairs);
  else assert.deepEqual(new Map(places as [ByteString, ByteString][]), model.map);
  assert.deepEqual(hash.pairs(), places.flat());
  assert.deepEqual(
    hash.fields(),
    places.map(([name]) => name),
  );
  assert.deepEqual(
    hash.values(),
    places.map(([, content]) => content),
  );
  for (let i = 0; i < 60; i++) assert.equal(hash.get(bytes(`f${i}`)), model.map.get(bytes(`f${i}`)));
  for (const name of ['', '__proto__', 'valueOf'].map(bytes))
    assert.equal(hash.has(name), model.map.has(name));
}

describe('HashValue', () => {
  it('matches a Map after any writes, including the order while it is a listpack', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 120, size: 'max' }), (steps) => {
        const hash = new HashValue();
        const model = new Model();
        apply(hash, model, steps);
        expectSame(hash, model);
      }),
      { numRuns: 200 },
    );
  });

  it('clones are independent of the original', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), fc.array(step, { maxLength: 40 }), (before, after) => {
        const hash = new HashValue();
        const model = new Model();
        apply(hash, model, before);
        const copy = hash.clone();
        const other = new Model();
        for (const [name, content] of model.map) other.map.set(name, content);
        other.isListpack = model.isListpack;
        apply(copy, other, after);
        expectSame(hash, model);
        expectSame(copy, other);
      }),
    );
  });

  it('scans a listpack in one call, and a hash table by cursor', () => {
    const hash = new HashValue();
    const around = createHost();
    const seen: string[] = [];
    for (let i = 0; i < MAX_ENTRIES; i++) hash.set(bytes(`f${i}`), bytes('v'), around);
    expect(hash.scan(7, 1, (name) => seen.push(name))).toBe(0);
    expect(seen).toHaveLength(MAX_ENTRIES);
    hash.set(bytes('more'), bytes('v'), around);
    seen.length = 0;
    let cursor = 0;
    do cursor = hash.scan(cursor, 4, (name) => seen.push(name));
    while (cursor !== 0);
    expect(new Set(seen).size).toBe(MAX_ENTRIES + 1);
  });
});
