/** Tests that engines write files and payloads in the RDB version of the server that they emulate. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { CompatServer } from '../../../../src/embedded/compat/compat.ts';
import { CommandError, Engine } from '../../../../src/index.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const TIME = 32_503_680_000_000;

function hasFieldExpiry(server: CompatServer): boolean {
  return server === 'redis-8.0' || server === 'valkey-9.1';
}

function fill(engine: Engine): void {
  engine.call('SADD', 's', 'a', 'b');
  engine.call('ZADD', 'z', 0.1, 'a');
  engine.call('RPUSH', 'l', 'a', 'b'.repeat(10_000));
  engine.call('XADD', 'x', '1-1', 'f', 'v');
  engine.call('XGROUP', 'CREATE', 'x', 'g', 0);
  engine.call('XREADGROUP', 'GROUP', 'g', 'me', 'STREAMS', 'x', '>');
  engine.call('HSET', 'h', 'f', 'v', 'g', 'w');
  if (hasFieldExpiry(engine.core.compat.server)) engine.call('HPEXPIREAT', 'h', TIME, 'FIELDS', 1, 'f');
}

it.each<[CompatServer, string]>([
  ['redis-7.0', 'REDIS0010'],
  ['redis-8.0', 'REDIS0012'],
  ['valkey-8.1', 'REDIS0011'],
  ['valkey-9.1', 'VALKEY080'],
])(
  'with compat %s, files have the header %s, and other engines can read the snapshot and AOF',
  async (compat, word) => {
    const dir = createTemporaryDirectory();
    const engine = await Engine.open({ dir, compat, save: '' });
    fill(engine);
    engine.call('SAVE');
    expect(readFileSync(join(dir, 'dump.rdb')).latin1Slice(0, 9)).toBe(word);
    await engine.close();

    // The AOF starts with a base file in the same format.
    const logged = await Engine.open({ dir, compat, appendonly: true });
    logged.call('SET', 'late', 1);
    await logged.close();
    const other = await Engine.open({ dir });
    expect(other.call('DBSIZE')).toBe(6);
    expect(other.call('HPEXPIRETIME', 'h', 'FIELDS', 2, 'f', 'g')).toEqual([
      hasFieldExpiry(compat) ? TIME : -1,
      -1,
    ]);
    expect(other.call('XPENDING', 'x', 'g')).toEqual([1, '1-1', '1-1', [['me', '1']]]);
    await other.close();
  },
);

it('compat valkey-9.1 rejects Redis 8 payloads, but an engine without compat accepts both kinds', () => {
  const [redis, valkey, own] = [
    new Engine({ compat: 'redis-8.0' }),
    new Engine({ compat: 'valkey-9.1' }),
    new Engine(),
  ];
  for (const from of [redis, valkey]) {
    fill(from);
    for (const key of ['s', 'z', 'l', 'x', 'h'])
      expect(own.call('RESTORE', key, 0, from.callBuffer('DUMP', key) as Buffer, 'REPLACE')).toBe('OK');
    expect(own.call('HPEXPIRETIME', 'h', 'FIELDS', 2, 'f', 'g')).toEqual([TIME, -1]);
  }
  const payload = redis.callBuffer('DUMP', 's') as Buffer;
  expect(() => valkey.call('RESTORE', 'twin', 0, payload)).toThrow(CommandError);
  expect(redis.call('RESTORE', 'twin', 0, own.callBuffer('DUMP', 's') as Buffer)).toBe('OK');
});
