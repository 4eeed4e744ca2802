import assert from 'node:assert/strict';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';

describe('the script cache', () => {
  it('finds a script by its upper- or lower-case SHA-1', () => {
    const engine = new Engine();
    const sha = String(engine.call('SCRIPT', 'LOAD', 'return ARGV[1]'));
    expect(engine.evalsha(sha.toUpperCase(), [], ['x'])).toBe('x');
    expect(engine.call('SCRIPT', 'EXISTS', sha, '0'.repeat(40))).toEqual([1, 0]);
  });

  it('is filled by EVAL, and cleared by SCRIPT FLUSH', () => {
    const engine = new Engine();
    const sha = 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db';
    expect(() => engine.evalsha(sha)).toThrow('NOSCRIPT');
    expect(engine.eval('return 1')).toBe(1);
    expect(engine.evalsha(sha)).toBe(1);
    engine.call('SCRIPT', 'FLUSH');
    expect(() => engine.evalsha(sha)).toThrow('NOSCRIPT');
  });

  it('after the internal rest() marks all scripts as flushed, EVALSHA replies NOSCRIPT until the source is resent', () => {
    const engine = new Engine();
    const sha = String(engine.call('SCRIPT', 'LOAD', 'return 1'));
    engine.core.scripts.get()?.flushKeepingCompiledCode();
    engine.core.scripts.get()?.flushKeepingCompiledCode();
    expect(() => engine.evalsha(sha)).toThrow('NOSCRIPT');
    expect(engine.call('SCRIPT', 'EXISTS', sha)).toEqual([0]);
    expect(engine.core.scripts.get()?.usage().count).toBe(0);
    expect(engine.eval('return 1')).toBe(1);
    expect(engine.evalsha(sha)).toBe(1);
    expect(engine.core.scripts.get()?.usage().count).toBe(1);
  });

  it('keeps cjson options set by a script until SCRIPT FLUSH', () => {
    const engine = new Engine();
    engine.eval('cjson.encode_number_precision(3)');
    expect(engine.eval('return cjson.encode(3.14159)')).toBe('3.14');
    engine.call('SCRIPT', 'FLUSH');
    expect(engine.eval('return cjson.encode(3.14159)')).toBe('3.14159');
  });

  it("a script's writes remain if it fails afterwards", () => {
    const engine = new Engine();
    expect(() => engine.eval("redis.call('SET', 'a', '1') error('late')")).toThrow('late');
    expect(engine.call('GET', 'a')).toBe('1');
  });

  it('error() with a bare table returns an error reply, where redis-server 7.0.15 crashes', () => {
    const engine = new Engine();
    expect(() => engine.eval('error({})')).toThrow('ERR');
    expect(() => engine.eval('error({a = 1})')).toThrow('ERR');
    expect(engine.eval('return 1')).toBe(1);
  });

  it('is copied by fork(), and restored from a snapshot', () => {
    const engine = new Engine();
    const sha = String(engine.call('SCRIPT', 'LOAD', 'return 7'));
    expect(engine.fork().evalsha(sha)).toBe(7);
    const snapshot = engine.snapshot();
    engine.call('SCRIPT', 'FLUSH');
    engine.restore(snapshot);
    expect(engine.evalsha(sha)).toBe(7);
  });

  it('a script does not see globals or KEYS from the previous run', () => {
    const engine = new Engine();
    engine.eval("KEYS[2] = 'added' return 1", ['a']);
    expect(engine.eval('return #KEYS', [])).toBe(0);
    expect(() => engine.eval('leaked = 1')).toThrow('readonly');
  });
});

describe('with a limit on cached EVAL scripts', () => {
  const limited = (keptEvalScripts: number) => new Engine({ compat: { keptEvalScripts } });
  const cached = (engine: Engine) => engine.core.scripts.get()?.usage();
  const shaOf = (engine: Engine, source: string) => {
    engine.eval(source);
    return engine.eval(`return redis.sha1hex(ARGV[1])`, [], [source]) as string;
  };

  it('evicts the least recently used script', () => {
    const engine = limited(3);
    const first = shaOf(engine, 'return 1');
    engine.eval('return 2');
    engine.eval('return 1');
    engine.eval('return 3');
    expect(engine.evalsha(first)).toBe(1);
    engine.eval('return 4');
    engine.eval('return 5');
    expect(engine.evalsha(first)).toBe(1);
    for (let i = 6; i < 9; i++) engine.eval(`return ${i}`);
    expect(() => engine.evalsha(first)).toThrow('NOSCRIPT');
    expect(engine.eval('return 1')).toBe(1);
  });

  it('never evicts scripts added by SCRIPT LOAD, even if EVAL cached them first', () => {
    const engine = limited(2);
    const early = engine.call('SCRIPT', 'LOAD', 'return 1') as string;
    const late = shaOf(engine, 'return 2');
    engine.call('SCRIPT', 'LOAD', 'return 2');
    for (let i = 10; i < 20; i++) engine.eval(`return ${i}`);
    expect([engine.evalsha(early), engine.evalsha(late)]).toEqual([1, 2]);
    expect(cached(engine)).toMatchObject({ count: 4, evictedCount: 9 });
    expect(engine.call('INFO', 'stats')).toContain('evicted_scripts:9\r\n');
  });

  it('caches only the configured number after 10,000 distinct scripts', () => {
    const engine = limited(500);
    for (let i = 0; i < 10_000; i++) assert.equal(engine.eval(`return ${i}`), i);
    expect(cached(engine)).toMatchObject({ count: 500, evictedCount: 9500 });
    engine.call('CONFIG', 'RESETSTAT');
    expect(engine.call('INFO', 'stats')).toContain('evicted_scripts:0\r\n');
    engine.call('SCRIPT', 'FLUSH');
    expect(cached(engine)).toMatchObject({ count: 0, sourceBytes: 0 });
  });

  it('a fork inherits the limit, and an engine without a limit evicts nothing', () => {
    const engine = limited(2);
    const fork = engine.fork();
    for (let i = 0; i < 10; i++) fork.eval(`return ${i}`);
    expect(cached(fork)?.count).toBe(2);
    const unlimited = new Engine();
    for (let i = 0; i < 1000; i++) unlimited.eval(`return ${i}`);
    expect(cached(unlimited)).toMatchObject({ count: 1000, evictedCount: 0 });
    expect(unlimited.call('INFO')).not.toContain('evicted_scripts');
  });
});

describe('INFO', () => {
  it('reports the number and source size of scripts, functions and libraries', () => {
    const engine = new Engine();
    engine.eval('return 1');
    const library = "#!lua name=a\nredis.register_function('f', function() end)";
    engine.call('FUNCTION', 'LOAD', `${library} redis.register_function('g', function() end)`);
    const info = engine.call('INFO', 'memory') as string;
    expect(info).toContain(
      'number_of_cached_scripts:1\r\nnumber_of_functions:2\r\nnumber_of_libraries:1\r\n',
    );
    expect(info).toContain('used_memory_scripts_eval:8\r\n');
    expect(info).toContain('used_memory_functions:103\r\n');
    expect(info).toContain('used_memory_scripts:111\r\n');
  });
});
