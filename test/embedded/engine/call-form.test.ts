/**
 * Tests calls that use another library's signature or contain a mistake. They must work or throw, and never be
 * misinterpreted.
 */
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { freePort } from '../../support/redis/guarded-server.ts';

const SHOW = 'return {#KEYS, KEYS[1] or false, #ARGV, ARGV[1] or false}';

/** An untyped view of the engine, as plain JavaScript would call it. */
type UntypedEngine = Readonly<Record<string, (...given: readonly unknown[]) => unknown>>;

function resultOrError(method: string, ...given: readonly unknown[]): unknown {
  const engine = new Engine();
  const sha1 = engine.call('SCRIPT', 'LOAD', SHOW);
  const loose = engine as unknown as UntypedEngine;
  try {
    return loose[method]?.(...given.map((each) => (each === 'SHA1' ? sha1 : each)));
  } catch (error) {
    return `${(error as Error).name}: ${(error as Error).message}`;
  }
}

describe('engine.eval', () => {
  it.each([
    [[], [0, null, 0, null]],
    [[['k']], [1, 'k', 0, null]],
    [
      [['k'], ['a']],
      [1, 'k', 1, 'a'],
    ],
    [
      [undefined, ['a']],
      [0, null, 1, 'a'],
    ],
    [[0], [0, null, 0, null]],
    [
      [0, 'a', 'b'],
      [0, null, 2, 'a'],
    ],
    [
      [1, 'k', 'a', 'b', 'c', 'd'],
      [1, 'k', 4, 'a'],
    ],
    [[2, 'k'], "CommandError: ERR Number of keys can't be greater than number of args"],
    [[-1, 'k'], "CommandError: ERR Number of keys can't be negative"],
    [['k', [50]], /^TypeError: pass keys and arguments as arrays, .*\(.*, \['key'\], \['argument'\]\)/],
    [[['k'], '50'], /^TypeError: pass keys and arguments as arrays/],
    [[['k'], 50], /^TypeError: pass keys and arguments as arrays/],
    [['1', 'k'], /^TypeError: pass keys and arguments as arrays/],
    [[Buffer.from('k')], /^TypeError: pass keys and arguments as arrays/],
    [[{ keys: ['k'], arguments: ['a'] }], /^TypeError: pass keys and arguments as arrays/],
    [[['k'], ['a'], {}, 'b'], /^TypeError: pass keys and arguments as arrays/],
    [
      [['k'], ['a'], { timeout: 1 }],
      "TypeError: a script has no option 'timeout': did you mean 'timeoutMs'?",
    ],
    [[['k'], [['a']]], /^TypeError: command arguments must be/],
    [[1, 'k', undefined], /^TypeError: command arguments must be/],
  ] as const)(
    'given the arguments %j after the script, either runs it or throws a TypeError that explains the mistake',
    async (given, expected) => {
      const sync = [resultOrError('eval', SHOW, ...given), resultOrError('evalsha', 'SHA1', ...given)];
      const late = await Promise.resolve(resultOrError('evalAsync', SHOW, ...given)).catch(
        (error: Error) => `${error.name}: ${error.message}`,
      );
      for (const got of [...sync, late])
        if (expected instanceof RegExp) expect(got).toMatch(expected);
        else expect(got).toEqual(expected);
    },
  );

  it('throws an error that points to evalAsync when given a signal', () => {
    const { signal } = new AbortController();
    expect(resultOrError('eval', SHOW, [], [], { signal })).toMatch(/only evalAsync/);
  });
});

describe('engine.listen', () => {
  it('accepts a port, or a port and a host, as positional arguments', async () => {
    const port = await freePort();
    const engine = new Engine();
    const first = await engine.listen(port);
    expect(first.address).toBe(`127.0.0.1:${port}`);
    await first.close();
    const second = await engine.listen(port, 'localhost');
    expect(second.port).toBe(port);
    await engine.close();
  });

  it.each([
    [[{ bind: '::1' }], /no option 'bind': did you mean 'host'/],
    [['/tmp/redis.sock'], /an object of options, not a string/],
    [[0, () => {}], /returns a promise/],
  ])('rejects the arguments %j with a helpful error', async (given, expected) => {
    await expect(resultOrError('listen', ...given)).rejects.toThrow(expected);
  });
});

describe('invalid engine options and calls', () => {
  const make = (options: object) => () => new Engine(options);

  it.each([
    [{ requirepass: 'x' }, "Engine has no option 'requirepass': did you mean 'password'?"],
    [{ port: 6379 }, "Engine has no option 'port': pass it to engine.listen()"],
    [
      { compat: { keptScripts: 1 } },
      "Engine's compat has no option 'keptScripts': did you mean 'keptEvalScripts'?",
    ],
    [
      { clock: 'fake' },
      `clock must be 'real', 'manual' or the result of manualClock(), got the string 'fake'`,
    ],
    [{ databases: 0 }, 'databases must be at least 1, got 0'],
  ])('the constructor throws a helpful error for %j', (options, expected) => {
    expect(make(options)).toThrow(expected);
  });

  it.each(['SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE'])(
    '%s throws in a synchronous call, which cannot receive messages',
    (name) => {
      const engine = new Engine();
      expect(() => engine.call(name, 'news')).toThrow(
        `${name} isn't allowed for a DENY BLOCKING client: a synchronous call`,
      );
      expect(engine.call('PUBLISH', 'news', 'x')).toBe(0);
    },
  );

  it('fork() and snapshot() reject any options', () => {
    expect(resultOrError('fork', { clock: 'manual' })).toBe(
      "TypeError: engine.fork has no option 'clock': it accepts no options",
    );
    expect(resultOrError('snapshot', { dir: 'x' })).toBe(
      "TypeError: engine.snapshot has no option 'dir': it accepts no options",
    );
  });

  it('on() rejects an unknown event and lists the valid ones', () => {
    expect(resultOrError('on', 'effects', () => {})).toMatch(/unknown event "effects": .*'effect' and 'log'/);
  });
});
