import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { heapUsedBytes } from '../../../src/base/memory/heap.ts';
import { literal } from '../../../src/vm/compile/literal.ts';
import { LuaVm } from '../../../src/vm/index.ts';

const bytes = fc.string({ unit: fc.integer({ min: 0, max: 255 }).map((code) => String.fromCharCode(code)) });

/** Returns a Lua string literal with every byte escaped. */
function escapeAllBytes(text: string): string {
  return `"${[...text].map((c) => `\\${String(c.charCodeAt(0)).padStart(3, '0')}`).join('')}"`;
}

it('a generated JavaScript literal evaluates to its value, and is Latin-1 without control characters', async () => {
  await fc.assert(
    fc.property(fc.oneof(bytes, fc.double(), fc.boolean(), fc.constant(undefined)), (value) => {
      const text = literal(value);
      expect(text).toMatch(/^[\x20-\xff]*$/);
      expect(new Function(`return ${text}`)()).toBe(value);
    }),
  );
});

it('arbitrary bytes work as string constants, table keys and chunk names', async () => {
  const vm = new LuaVm();
  await fc.assert(
    fc.property(bytes, bytes, (key, value) => {
      const source = `local t = {[${escapeAllBytes(key)}] = ${escapeAllBytes(value)}} return t[${escapeAllBytes(key)}]`;
      expect(vm.call(vm.compile(source, key))).toBe(value);
    }),
  );
});

it.each(['__proto__', 'constructor', 'hasOwnProperty', 'toString', 'array', 'nodes', 'S', 'kit'])(
  '%s works as a Lua name without clashing with JavaScript or generated code',
  (name) => {
    const vm = new LuaVm();
    const source = `${name} = 1 local ${name} = {${name} = ${name} + 1} return _G.${name}, ${name}.${name}`;
    expect(vm.call(vm.compile(source, '=test'))).toEqual([1, 2]);
  },
);

it('a long string constant is not copied into the generated code', () => {
  const vm = new LuaVm();
  const long = '\xe9'.repeat(2 ** 19);
  const fields = ['a', 'b', 'c', 'd', 'e', 'f', 'g'].map((name, i) => `["${name}${long}"] = ${i}`);
  const used = heapUsedBytes();
  vm.compile(`return {${fields}}`, '=test');
  expect(heapUsedBytes() - used).toBeLessThan(15 * fields.length * long.length);
});
