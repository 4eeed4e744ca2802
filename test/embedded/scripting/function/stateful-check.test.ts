import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import type { FunctionLibrary } from '../../../../src/embedded/scripting/function/library.ts';

/** Returns whether function `f` of a library with this body is classified as stateful. */
function keepsState(body: string, calls: readonly string[] = []): boolean | undefined {
  const engine = new Engine();
  engine.call('FUNCTION', 'LOAD', `#!lua name=lib\n${body}`);
  for (const name of calls) engine.call('FCALL', name, 0);
  const [library] = (engine.core.scripts.get()?.functions.libraries() ?? []) as Iterable<FunctionLibrary>;
  return library?.functions.find(({ name }) => name === 'f')?.keepsState();
}

const STATELESS: readonly (readonly [title: string, body: string])[] = [
  ['no captures', "redis.register_function('f', function(keys) return #keys end)"],
  ['constants', "local ttl, name = 5, 'a' redis.register_function('f', function() return name .. ttl end)"],
  [
    'built-ins captured under other names',
    "local find = ('').find redis.register_function('f', function() return find('P', 'P') end)",
  ],
  [
    'helper functions, including recursive ones',
    "local function g(n) return n == 0 and 0 or g(n - 1) end redis.register_function('f', function() return g(3) end)",
  ],
  [
    'locals inside the function',
    "redis.register_function('f', function() local n = 0 n = n + 1 return n end)",
  ],
  [
    'a counter that only another function uses',
    "local n = 0 redis.register_function('g', function() n = n + 1 return n end) redis.register_function('f', function() return 1 end)",
  ],
  ['a built-in as the function itself', "redis.register_function('f', ('').upper)"],
];

const STATEFUL: readonly (readonly [title: string, body: string])[] = [
  ['a counter', "local n = 0 redis.register_function('f', function() n = n + 1 return n end)"],
  [
    'a counter in a nested function',
    "local n = 0 redis.register_function('f', function() local function g() n = n + 1 end g() return n end)",
  ],
  [
    'a counter in a helper',
    "local n = 0 local function g() n = n + 1 return n end redis.register_function('f', function() return g() end)",
  ],
  ['a table', "local t = {} redis.register_function('f', function() t[1] = 1 end)"],
  [
    'an iterator',
    "local next_word = ('a b c'):gmatch('%a') redis.register_function('f', function() return next_word() end)",
  ],
  ['an iterator as the function itself', "redis.register_function('f', ('a b'):gmatch('%a'))"],
];

describe('detecting whether a function keeps state between calls', () => {
  it.each(STATELESS)('classifies as stateless: %s', (_title, body) => expect(keepsState(body)).toBe(false));
  it.each(STATEFUL)('classifies as stateful: %s', (_title, body) => expect(keepsState(body)).toBe(true));

  it('notices when another function puts a table into a variable that was empty', () => {
    const body = `local seen
      redis.register_function('start', function() seen = {} end)
      redis.register_function('f', function() if seen then seen[#seen + 1] = 1 end end)`;
    expect([keepsState(body, ['f']), keepsState(body, ['f', 'start'])]).toEqual([false, true]);
  });
});
