/** Tests that several engines in one process, as in any test suite, do not affect each other. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { quickRuns } from '../../support/quick-sample.ts';

const CALLS: readonly ((engine: Engine) => unknown)[] = [
  (engine) =>
    engine.eval(
      'local c = coroutine.wrap(function() for i = 1, 3 do coroutine.yield(i) end end) return {c(), c()}',
    ),
  (engine) => engine.eval("return redis.call('INCR', KEYS[1])", ['n']),
  (engine) => engine.eval('return {math.random(1000), tostring({}), tostring(print)}'),
  (engine) =>
    engine.eval("return {pcall(error, 'x'), xpcall(function() error('y') end, function(m) return m end)}"),
  (engine) => engine.eval('return cjson.encode(setmetatable({1, 2}, {__index = {3}}))'),
  (engine) => engine.eval("return redis.pcall('INCR', 'text')"),
  (engine) => engine.eval("redis.setresp(3) return redis.call('HGETALL', 'h')"),
  (engine) => engine.eval("return string.gsub('abc', '%w', function(c) return c .. c end)"),
  (engine) =>
    engine.call(
      'FUNCTION',
      'LOAD',
      'REPLACE',
      "#!lua name=l\nlocal n = 0 redis.register_function('f', function() n = n + 1 return n end)",
    ),
  (engine) => engine.call('FCALL', 'f', 0),
  (engine) => engine.call('SCRIPT', 'FLUSH'),
  (engine) => engine.call('SET', 'text', 'x'),
  (engine) => engine.call('HSET', 'h', 'a', 1, 'b', 2),
  (engine) => engine.call('SPOP', 'set'),
  (engine) => engine.call('SADD', 'set', 1, 2, 3, 'a', 'b'),
  (engine) => engine.call('MULTI'),
  (engine) => engine.call('EXEC'),
  (engine) => engine.call('CONFIG', 'SET', 'hash-max-listpack-entries', 1),
  (engine) => engine.call('OBJECT', 'ENCODING', 'h'),
  (engine) => engine.call('INFO', 'commandstats'),
  (engine) => engine.clock.advance(10),
];

function answer(engine: Engine, call: number): string {
  try {
    return JSON.stringify(CALLS[call]?.(engine)) ?? 'nothing';
  } catch (error) {
    return String(error);
  }
}

const make = (): Engine => new Engine({ clock: 'manual' });

describe('several engines with interleaved calls', () => {
  it('each return the same replies as when running alone', async () => {
    const turns = fc.array(fc.tuple(fc.nat(2), fc.nat(CALLS.length - 1)), { maxLength: 40 });
    await fc.assert(
      fc.property(turns, (calls) => {
        const together = [make(), make(), make()];
        const answers = calls.map(([which, call]) => answer(together[which]!, call));
        for (const alone of [0, 1, 2]) {
          const engine = make();
          calls.forEach(([which, call], i) => {
            if (which === alone) expect(answer(engine, call)).toBe(answers[i]);
          });
        }
      }),
      { numRuns: quickRuns(60) },
    );
  });
});
