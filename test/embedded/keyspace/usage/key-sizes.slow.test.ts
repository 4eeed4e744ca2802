/** Compares the incrementally tracked data size with the size measured from scratch. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import type { Command } from '../../../../src/embedded/core/command/command.ts';
import { Engine } from '../../../../src/index.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { sampleOf } from '../../../support/property.ts';

/** Returns the tracked size and the size measured from scratch. */
function sizes(engine: Engine): { readonly kept: number; readonly measured: number } {
  const { core } = engine;
  const kept = core.limits.eviction?.dataBytes ?? Number.NaN;
  engine.call('CONFIG', 'SET', 'maxmemory', '0');
  engine.call('CONFIG', 'SET', 'maxmemory', '100gb');
  return { kept, measured: core.limits.eviction?.dataBytes ?? Number.NaN };
}

const run = (engine: Engine, [name = '', ...args]: readonly string[]): unknown => engine.call(name, ...args);

const text = fc.integer({ min: 1, max: 300 }).map((length) => 'x'.repeat(length));
const few = fc.integer({ min: 0, max: 12 }).map(String);
const many = fc.integer({ min: 0, max: 3000 }).map(String);
const value = fc.tuple(text, many).map(([pad, n]) => pad + n);

const write = fc.oneof(
  fc.tuple(fc.constant('SET'), few, value),
  fc.tuple(fc.constant('APPEND'), few, value),
  fc.tuple(fc.constantFrom('LPUSH', 'RPUSH'), fc.constant('list'), value, value),
  fc.tuple(fc.constantFrom('LPOP', 'RPOP'), fc.constant('list')),
  fc.tuple(fc.constant('HSET'), fc.constant('hash'), many, value),
  fc.tuple(fc.constant('HDEL'), fc.constant('hash'), many),
  fc.tuple(fc.constant('SADD'), fc.constantFrom('set', 'ints'), many, many),
  fc.tuple(fc.constant('SADD'), fc.constant('set'), value),
  fc.tuple(fc.constant('SREM'), fc.constant('set'), many),
  fc.tuple(fc.constant('ZADD'), fc.constant('zset'), many, value),
  fc.tuple(fc.constant('ZPOPMIN'), fc.constant('zset')),
  fc.tuple(fc.constant('XADD'), fc.constant('stream'), fc.constant('*'), fc.constant('field'), value),
  fc.tuple(fc.constantFrom('DEL', 'PERSIST'), few),
  fc.tuple(fc.constant('EXPIRE'), few, fc.constant('1000')),
  fc.tuple(
    fc.constant('LMOVE'),
    fc.constant('list'),
    fc.constant('other'),
    fc.constant('LEFT'),
    fc.constant('LEFT'),
  ),
  fc.tuple(fc.constant('SUNIONSTORE'), fc.constant('union'), fc.constant('set'), fc.constant('ints')),
);

describe('the incrementally tracked data size', () => {
  it('is exact after every change to small values', async () => {
    await fc.assert(
      fc.property(fc.array(write, { maxLength: 60 }), (writes) => {
        const engine = new Engine();
        engine.call('CONFIG', 'SET', 'maxmemory', '100gb');
        for (const argv of writes) run(engine, argv);
        const { kept, measured } = sizes(engine);
        expect(kept).toBe(measured);
        engine.call('FLUSHALL');
        expect(sizes(engine)).toEqual({ kept: 0, measured: 0 });
      }),
    );
  });

  it('stays close to the measured size while large values change', () => {
    const engine = new Engine();
    engine.call('CONFIG', 'SET', 'maxmemory', '100gb');
    for (const argv of sampleOf(write, { numRuns: 20_000 })) run(engine, argv);
    const { kept, measured } = sizes(engine);
    expect(kept / measured).toBeGreaterThan(0.9);
    expect(kept / measured).toBeLessThan(1.1);
    for (const key of engine.call('KEYS', '*') as string[]) engine.call('DEL', key);
    expect(sizes(engine)).toEqual({ kept: 0, measured: 0 });
  });

  it('grows when hash values are overwritten with longer ones', () => {
    const engine = new Engine();
    engine.call('CONFIG', 'SET', 'maxmemory', '100gb');
    for (const length of [10, 1000])
      for (let field = 0; field < 5000; field++) engine.call('HSET', 'h', String(field), 'x'.repeat(length));
    const { kept, measured } = sizes(engine);
    expect(kept / measured).toBeGreaterThan(0.7);
    expect(kept / measured).toBeLessThan(1.1);
  });

  it('includes writes replayed from an AOF', () => {
    const engine = new Engine();
    const { core } = engine;
    const { session } = new EngineConnection(engine);
    engine.call('CONFIG', 'SET', 'maxmemory', '100gb');
    const rpush = core.commands.find('rpush') as Command;
    for (let i = 0; i < 5000; i++)
      core.executor.replay(session, rpush, [bytes('RPUSH'), bytes('list'), bytes('x'.repeat(1000))]);
    const { kept, measured } = sizes(engine);
    expect(kept / measured).toBeGreaterThan(0.9);
  });
});
