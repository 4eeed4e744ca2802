import { describe, expect, it } from 'vitest';
import { makeVm } from '../library.ts';

/** Returns the position prefix of an `error` with this level. `inner` raises it, and `outer` calls `inner`. */
function positionOf(level: number, compileAfter?: number): string {
  const { vm, output } = makeVm(compileAfter);
  const source = `local function inner() error('x', ${level}) end
local function outer()
  inner()
end
print(select(2, pcall(function()
  outer()
end)))`;
  vm.beginSlicedRun(vm.compile(source, '@s')).runSlice();
  return output.join('').replace(/ ?x\n$/, '');
}

describe('the position that error() adds to a message', () => {
  it.each([
    ['the line of the error() call at level 1', 1, 's:1:'],
    ["the caller's line at level 2", 2, 's:3:'],
    ["the line of the caller's caller at level 3", 3, 's:6:'],
    ['empty if the level refers to a builtin such as pcall', 4, ''],
  ])('is %s', (_, level, position) => {
    expect(positionOf(level)).toBe(position);
    expect(positionOf(level, 0), 'compiled at once').toBe(position);
  });
});
