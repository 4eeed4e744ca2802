/** Tests function behaviour that the differential tests cannot cover: time, randomness, forks and untrusted payloads. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { ManualWorld } from '../../../../src/base/world.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { appendPayloadFooter } from '../../../../src/embedded/rdb/dump-payload.ts';
import { writeLibraries } from '../../../../src/embedded/rdb/file/function-payload.ts';
import { LibraryStore } from '../../../../src/embedded/scripting/function/library-store.ts';
import { quickOrSlow } from '../../../support/quick-sample.ts';

const COUNTER = `#!lua name=counter
local n = 0
redis.register_function('next', function() n = n + 1 return n end)
redis.register_function{function_name='peek', callback=function() return n end, flags={'no-writes'}}`;

const ENDLESS = '#!lua name=endless\nwhile true do end';
const TIMEOUT = 'ERR Error registering functions: ERR FUNCTION LOAD timeout';

function withCounter(): Engine {
  const engine = new Engine();
  engine.call('FUNCTION', 'LOAD', COUNTER);
  return engine;
}

describe('loading a library', () => {
  it('times out after 500 ms', () => {
    let reads = 0;
    class Ticking extends ManualWorld {
      override monotonicMs(): number {
        return reads++ * 100;
      }
    }
    const engine = new Engine({ world: new Ticking() });
    reads = 0;
    expect(() => engine.call('FUNCTION', 'LOAD', ENDLESS)).toThrow(TIMEOUT);
    expect(reads).toBeGreaterThanOrEqual(7);
    expect(reads).toBeLessThan(12);
  });

  it('times out even if the manual clock does not advance', () => {
    const engine = new Engine({ clock: 'manual' });
    expect(() => engine.call('FUNCTION', 'LOAD', ENDLESS)).toThrow(TIMEOUT);
    expect(() =>
      engine.call('FUNCTION', 'RESTORE', Buffer.from(writeLibraries([bytes(ENDLESS)]), 'latin1')),
    ).toThrow(TIMEOUT);
    engine.call('FUNCTION', 'LOAD', COUNTER);
    expect(engine.call('FCALL', 'next', 0)).toBe(1);
  });

  it('does not apply its timeout to later FCALLs', () => {
    const engine = new Engine({ clock: 'manual' });
    engine.call(
      'FUNCTION',
      'LOAD',
      "#!lua name=a\nredis.register_function('f', function() for i = 1, 2e7 do end return 1 end)",
    );
    expect(engine.call('FCALL', 'f', 0)).toBe(1);
  });
});

describe('functions and scripts', () => {
  it('share one math.random generator, which flushing does not reset', () => {
    const engine = new Engine();
    const draw = 'return tostring(math.random())';
    engine.call('FUNCTION', 'LOAD', `#!lua name=a\nredis.register_function('f', function() ${draw} end)`);
    const drawn = [engine.eval(draw), engine.call('FCALL', 'f', 0)];
    engine.call('SCRIPT', 'FLUSH');
    engine.call('FUNCTION', 'FLUSH');
    expect([...drawn, engine.eval(draw)]).toEqual([
      '0.39646477363839',
      '0.84048536971234',
      '0.35333609737146',
    ]);
  });
});

describe('function libraries in forks and snapshots', () => {
  it('a fork gets independent copies of the libraries, with fresh state', () => {
    const engine = withCounter();
    expect([engine.call('FCALL', 'next', 0), engine.call('FCALL', 'next', 0)]).toEqual([1, 2]);
    const fork = engine.fork();
    expect(fork.call('FCALL', 'next', 0)).toBe(1);
    expect(engine.call('FCALL', 'next', 0)).toBe(3);
    fork.call('FUNCTION', 'FLUSH');
    expect(engine.call('FCALL_RO', 'peek', 0)).toBe(3);
  });

  it('restore() brings back deleted libraries and removes newer ones', () => {
    const engine = withCounter();
    const before = engine.snapshot();
    engine.call('FUNCTION', 'DELETE', 'counter');
    engine.call('FUNCTION', 'LOAD', "#!lua name=late\nredis.register_function('late', function() end)");
    engine.restore(before);
    expect(engine.call('FCALL', 'next', 0)).toBe(1);
    expect(() => engine.call('FCALL', 'late', 0)).toThrow('ERR Function not found');
  });
});

describe('FUNCTION RESTORE', () => {
  const names = fc.constantFrom('counter', 'other', 'a', '-');
  const functions = fc.constantFrom('next', 'f', 'g', '');
  const source = fc
    .record({ name: names, fn: functions, body: fc.constantFrom('', 'x y', 'error()', 'return') })
    .map(
      ({ name, fn, body }) => `#!lua name=${name}\nredis.register_function('${fn}', function() end) ${body}`,
    );
  const damage = fc.record({ at: fc.nat(200), byte: fc.nat(255) });
  const policies = fc.constantFrom('APPEND', 'REPLACE', 'FLUSH');

  it('is atomic for any payload', async () => {
    const engine = withCounter();
    const state = () => JSON.stringify(engine.call('FUNCTION', 'LIST', 'WITHCODE'));
    const property = fc.property(
      fc.array(source, { maxLength: 3 }),
      fc.array(damage, { maxLength: 2 }),
      policies,
      (sources, damages, policy) => {
        const content = Buffer.from(writeLibraries(sources.map(bytes)), 'latin1').subarray(0, -10);
        for (const { at, byte } of damages) if (at < content.length) content[at] = byte;
        const payload = Buffer.from(appendPayloadFooter(content), 'latin1');
        const before = state();
        try {
          engine.call('FUNCTION', 'RESTORE', payload, policy);
        } catch {
          expect(state()).toBe(before);
        }
      },
    );
    await fc.assert(property, { numRuns: quickOrSlow(100, 1000) });
  });
});

describe('an unchanged library', () => {
  // Only large functions start out interpreted.
  const padding = 'n = n + 0 '.repeat(50);
  const source = `#!lua name=counter
    local n = 0
    local function add(by) n = n + by return n end
    local function twice(by) add(by) return (add(by)) end
    redis.register_function('once', function(_, args) for i = 1, args[1] do add(1) end ${padding} return n end)
    redis.register_function('twice', function(_, args) for i = 1, args[1] do twice(1) end ${padding} return n end)`;

  it('is parsed only once, and each reload resets its variables', () => {
    const engine = new Engine();
    let parseCount = 0;
    engine.core.compileCache = {
      get(_, compile) {
        parseCount++;
        return compile();
      },
    };
    for (let load = 0; load < 3; load++) {
      engine.call('FUNCTION', 'LOAD', 'REPLACE', source);
      expect(engine.call('FCALL', 'once', 0, 2)).toBe(2);
    }
    expect(parseCount).toBe(1);
  });

  it('keeps its variables while its functions are compiled one after another', () => {
    const engine = new Engine();
    engine.call('FUNCTION', 'LOAD', source);
    const counts = ['once', 'twice', 'once'].flatMap((name) =>
      [1, 5000].map((times) => engine.call('FCALL', name, 0, times)),
    );
    expect(counts).toEqual([1, 5001, 5003, 15_003, 15_004, 20_004]);
  });
});

describe('LibraryStore', () => {
  const fn = (name: string) => ({
    name: bytes(name),
    description: undefined,
    flags: new Set<never>(),
    body: () => undefined,
    keepsState: () => false,
  });
  const library = (name: string, ...names: string[]) => ({
    name: bytes(name),
    source: bytes(''),
    functions: names.map(fn),
  });

  it('finds the first of two functions whose names differ only in case', () => {
    const store = new LibraryStore();
    store.add([library('a', 'F', 'f')]);
    expect(store.find('f')?.name).toBe('F');
    expect(store.functionCount).toBe(1);
    store.delete(bytes('a'));
    expect(store.find('f')).toBeUndefined();
  });

  it('is unchanged if add() fails on a duplicate function name, but lets replaced libraries swap functions', () => {
    const store = new LibraryStore();
    store.add([library('a', 'f'), library('b', 'g')]);
    expect(() => store.add([library('c', 'h'), library('b', 'F')])).toThrow();
    expect([[...store.libraries.keys()], store.functionCount]).toEqual([['a', 'b'], 2]);
    store.add([library('b', 'f'), library('a', 'g', 'h')]);
    expect([[...store.libraries.keys()], store.functionCount]).toEqual([['b', 'a'], 3]);
  });
});
