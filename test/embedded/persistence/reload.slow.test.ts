/** Tests that data created by any commands is unchanged after it is saved and reloaded. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { SEED } from '../../support/seed.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { FUZZ_KEYS, fuzzRequest } from '../fuzz/grammar.ts';

/** The queries to run on each key. Encodings may be more compact after a reload, as in redis-server. */
const STATE_QUERIES = [['TYPE'], ['PEXPIRETIME'], ['DEBUG', 'DIGEST-VALUE'], ['XINFO', 'STREAM']];

describe('any sequence of commands', () => {
  it(`leaves data that survives DEBUG RELOAD (SEED=${SEED})`, async () => {
    const sequence = fc.array(fuzzRequest, { minLength: 20, maxLength: 120, size: 'max' });
    await fc.assert(
      fc.property(sequence, (requests) => {
        const engine = new Engine({ clock: 'manual' });
        const ours = new EngineConnection(engine);
        for (const { argv } of requests) ours.call(argv);
        ours.call(['DISCARD']);
        const state = (): string[] => [
          ours.call(['DEBUG', 'DIGEST']),
          ours.call(['FUNCTION', 'DUMP']),
          ...FUZZ_KEYS.flatMap((key) => STATE_QUERIES.map((question) => ours.call([...question, key]))),
        ];
        const before = state();
        expect(ours.call(['DEBUG', 'RELOAD'])).toBe('+OK\r\n');
        expect(state()).toEqual(before);
      }),
      { seed: Number(SEED), numRuns: 150 },
    );
  });
});

it('DEBUG RELOAD keeps a hash field whose TTL ends in the current millisecond', () => {
  const engine = new Engine({ clock: 'manual', compat: 'valkey-9.1' });
  engine.call('HSET', 'hash', 'field', 'value');
  engine.call('HPEXPIRE', 'hash', 2, 'FIELDS', 1, 'field');
  engine.clock.advance(2);
  expect(engine.call('HGET', 'hash', 'field')).toBe('value');
  engine.call('DEBUG', 'RELOAD');
  expect(engine.call('HGET', 'hash', 'field')).toBe('value');
});

it.each([
  { args: [], expected: '2' },
  { args: ['NOSAVE'], expected: '1' },
])(
  "DEBUG RELOAD $args in a transaction doesn't make the AOF repeat the transaction's earlier writes",
  async ({ args, expected }) => {
    const dir = createTemporaryDirectory();
    const engine = await Engine.open({ dir, appendonly: true, save: '', clock: 'manual' });
    // If the reload drops an expired key, it appends the whole dataset to the AOF.
    engine.call('DEBUG', 'SET-ACTIVE-EXPIRE', 0);
    engine.call('SET', 'expired', 'value', 'PX', 1);
    engine.call('SET', 'counter', 1);
    engine.call('SAVE');
    engine.clock.advance(2);
    const connection = new EngineConnection(engine);
    for (const argv of [['MULTI'], ['INCR', 'counter'], ['DEBUG', 'RELOAD', ...args], ['EXEC']])
      connection.call(argv);
    expect(engine.call('GET', 'counter')).toBe(expected);
    await engine.close();
    await using reopened = await Engine.open({ dir, save: '' });
    expect(reopened.call('GET', 'counter')).toBe(expected);
  },
);
