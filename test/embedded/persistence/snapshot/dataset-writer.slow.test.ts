/** Tests that a snapshot written during other commands contains the data from the moment it started. */
import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { DatasetWriter } from '../../../../src/embedded/persistence/snapshot/dataset-writer.ts';
import { SEED } from '../../../support/seed.ts';
import { everyValue } from '../value/every-value.ts';

/** Returns a random command on a few keys of each type. Some keys are large enough to be written incrementally. */
function randomCommand(random: () => number): readonly (string | number)[] {
  const pick = (count: number): number => Math.floor(random() * count);
  const member = `m${pick(1500)}`;
  const commands: readonly (() => readonly (string | number)[])[] = [
    () => ['SET', `s${pick(30)}`, pick(1000)],
    () => ['APPEND', `s${pick(30)}`, 'more'],
    () => ['INCR', `n${pick(5)}`],
    () => ['SETRANGE', 'long', pick(2_000_000), 'changed'],
    () => ['DEL', `s${pick(30)}`],
    () => ['PEXPIRE', `s${pick(30)}`, 1000 + pick(1e6)],
    () => ['PERSIST', `s${pick(30)}`],
    () => ['HSET', 'hash', member, pick(9)],
    () => ['HDEL', 'hash', member],
    () => ['SADD', 'set', member],
    () => ['SPOP', 'set'],
    () => ['ZADD', 'zset', pick(100), member],
    () => ['ZPOPMIN', 'zset'],
    () => ['ZREM', 'zset', member],
    () => ['LPUSH', 'list', pick(1000)],
    () => ['RPOP', 'list'],
    () => ['LPOP', 'list'],
    () => ['LSET', 'list', pick(900), 'set'],
    () => ['LTRIM', 'list', pick(3), -1 - pick(3)],
    () => ['LREM', 'list', 1, pick(1000)],
    () => ['XADD', 'stream', '*', 'f', pick(100)],
    () => ['XTRIM', 'stream', 'MAXLEN', 1100],
    () => ['XREADGROUP', 'GROUP', 'g', 'c', 'COUNT', 3, 'STREAMS', 'stream', '>'],
    () => ['XAUTOCLAIM', 'stream', 'g', 'd', 0, '-', 'COUNT', 2],
    () => ['XDEL', 'stream', `${1000 + pick(1500)}-0`],
    () => ['RENAME', 'hash', 'other'],
    () => ['RENAME', 'other', 'hash'],
    () => ['SWAPDB', 0, 1],
    () => ['MOVE', `s${pick(30)}`, 1],
    () => ['COPY', 'zset', 'zset2', 'REPLACE'],
  ];
  return commands[pick(commands.length)]!();
}

function filled(): Engine {
  const engine = new Engine({ clock: 'manual' });
  const many = Array.from({ length: 1500 }, (_, i) => i);
  for (const i of many.slice(0, 30)) engine.call('SET', `s${i}`, `value ${i}`);
  engine.call('HSET', 'hash', ...many.flatMap((i) => [`m${i}`, i]));
  engine.call('SADD', 'set', ...many.map((i) => `m${i}`));
  engine.call('ZADD', 'zset', ...many.flatMap((i) => [i % 50, `m${i}`]));
  engine.call('RPUSH', 'list', ...many);
  for (const i of many) engine.call('XADD', 'stream', `${1000 + i}-0`, 'f', i);
  engine.call('XGROUP', 'CREATE', 'stream', 'g', 0);
  engine.call('SET', 'long', 'x'.repeat(1_500_000));
  return engine;
}

/** Returns the digest, plus the state that it omits: expiry times, consumer groups and their pending entries. */
function stateOf(engine: Engine): unknown {
  const state: unknown[] = [engine.call('DEBUG', 'DIGEST')];
  for (const db of [0, 1]) {
    engine.call('SELECT', db);
    for (const key of (engine.call('KEYS', '*') as string[]).toSorted())
      state.push([
        db,
        key,
        engine.call('PEXPIRETIME', key),
        String(engine.call('OBJECT', 'ENCODING', key)).replace('embstr', 'raw'),
      ]);
    if (engine.call('EXISTS', 'stream') === 1)
      state.push(engine.call('XINFO', 'STREAM', 'stream', 'FULL', 'COUNT', 0));
  }
  engine.call('SELECT', 0);
  return state;
}

const attempt = (engine: Engine, command: readonly (string | number)[]): void => {
  try {
    engine.call(...(command as [string, ...string[]]));
  } catch {
    // What the server would refuse is refused here, too, and changes nothing.
  }
};

describe('a snapshot', () => {
  it(`contains the data from when it started, despite concurrent writes (SEED=${SEED})`, async () => {
    const world = new ManualWorld({ seed: Number(SEED) });
    const random = (): number => world.random();
    for (let round = 0; round < 8; round++) {
      const engine = filled();
      for (let i = 0; i < 100; i++) attempt(engine, randomCommand(random));
      const before = stateOf(engine);
      const writer = new DatasetWriter(engine.core);
      const pieces: Buffer[] = [];
      for (let piece = writer.next(); piece !== undefined; piece = writer.next()) {
        pieces.push(piece);
        if (round % 4 === 3 && pieces.length === 2) engine.call('FLUSHALL');
        for (let i = 0; i < random() * 60; i++) attempt(engine, randomCommand(random));
      }
      writer.end();
      const copy = await Engine.load(Buffer.concat(pieces), { clock: 'manual' });
      expect(stateOf(copy), `round ${round}`).toEqual(before);
      await copy.close();
      await engine.close();
    }
  });

  it('preserves every type, in several databases, with functions and expiry times', async () => {
    const engine = new Engine({ clock: 'manual' });
    for (const [at, { requests }] of everyValue.entries()) {
      for (const [name, , ...rest] of requests) {
        if (name === 'XGROUP' || name === 'XREADGROUP') continue;
        engine.callBuffer(name as string, `k${at}`, ...rest.map((arg) => Buffer.from(arg, 'latin1')));
      }
      if (at % 3 === 0) engine.call('PEXPIREAT', `k${at}`, 1_800_000_000_000 + at);
      if (at % 20 === 0) engine.call('SELECT', at / 20);
    }
    engine.call('FUNCTION', 'LOAD', "#!lua name=lib\nredis.register_function('f', function() return 1 end)");
    const before = [
      engine.call('DEBUG', 'DIGEST'),
      engine.call('PEXPIRETIME', 'k60'),
      engine.call('FUNCTION', 'LIST'),
    ];
    engine.call('DEBUG', 'RELOAD');
    expect([
      engine.call('DEBUG', 'DIGEST'),
      engine.call('PEXPIRETIME', 'k60'),
      engine.call('FUNCTION', 'LIST'),
    ]).toEqual(before);
    expect(engine.call('FCALL', 'f', 0)).toBe(1);
  });
});
