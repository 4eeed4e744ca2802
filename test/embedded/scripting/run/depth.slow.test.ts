/** Tests scripts that recurse deeply enough to overflow the JavaScript stack. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';

const COMMANDS: readonly (readonly [call: string, size: readonly string[]])[] = [
  ["'RPUSH','k',n", ['LLEN', 'k']],
  ["'SADD','k','m'..n", ['SCARD', 'k']],
  ["'HSET','k','f'..n,n", ['HLEN', 'k']],
  ["'ZADD','k',n,'m'..n", ['ZCARD', 'k']],
  ["'INCR','k'", ['GET', 'k']],
  ["'SET','k'..n,n", ['DBSIZE']],
  ["'XADD','k','*','f',n", ['XLEN', 'k']],
];

/** Returns a function that calls a command at each level, and recurses until the stack overflows. */
function writer(call: string, locals: number): string {
  const names = Array.from({ length: locals }, (_, i) => `v${i}`);
  const declared = names.map((name) => `local ${name} = n `).join('');
  return `local function f(n) ${declared} redis.call(${call}) return f(n + 1) + ${['0', ...names].join('+')} end`;
}

describe('when a script overflows the JavaScript stack', () => {
  it('no command is half-applied: every write is also propagated', async () => {
    const shape = fc.tuple(fc.constantFrom(...COMMANDS), fc.nat({ max: 30 }), fc.nat({ max: 400 }));
    await fc.assert(
      fc.property(shape, ([[call, size], locals, before]) => {
        const engine = new Engine();
        let effects = 0;
        engine.on('effect', (group) => {
          effects += group.filter(({ argv }) => !['MULTI', 'EXEC'].includes(String(argv[0]))).length;
        });
        const nested = `local function g(n) if n == 0 then return f(1) end return 1 + g(n - 1) end pcall(g, ${before})`;
        // A stateful function cannot be rerun in the resumable form, so it runs on the JavaScript stack.
        engine.call(
          'FUNCTION',
          'LOAD',
          `#!lua name=lib\nlocal calls = 0 redis.register_function('f', function() calls = calls + 1 ${writer(call, locals)} ${nested} end)`,
        );
        effects = 0;
        engine.call('FCALL', 'f', '0');
        expect(effects).toBeGreaterThan(1000);
        expect(Number(engine.call(...(size as [string, ...string[]])))).toBe(effects);
      }),
      { numRuns: 50 },
    );
  });

  const deep = 'local function f(n) if n == 0 then return 0 end return 1 + f(n - 1) end ';

  it('the script is rerun in a mode that allows 20,000 nested calls, without repeating writes', async () => {
    const source = `${deep} redis.call('INCR', 'k') return f(19000) + redis.call('INCR', 'k')`;
    const engine = new Engine();
    expect(engine.eval(source)).toBe(19_002);
    const connection = new EngineConnection(engine);
    expect(connection.call(['EVAL', source, '0'])).toBe('');
    await expect.poll(() => connection.received).toEqual([':19004\r\n']);
    expect(engine.call('GET', 'k')).toBe('4');
  });

  it("infinite recursion raises Lua's catchable stack overflow error", () => {
    const source = `${deep} return {pcall(f, 1e9)}`;
    const engine = new Engine();
    expect(engine.eval(source)).toEqual([null, 'user_script:1: stack overflow']);
  });

  it('engine.eval throws "stack overflow" instead of rerunning a script that has already called 2,000 commands', () => {
    const engine = new Engine();
    const loop = "for i = 1, 2000 do redis.call('INCR', 'k') end ";
    expect(() => engine.eval(`${loop}${deep} return f(19000)`)).toThrow('stack overflow');
    expect(engine.call('GET', 'k')).toBe('2000');
    expect(engine.eval(`${deep} return f(19000)`)).toBe(19_000);
  });
});
