import { expect, it } from 'vitest';
import { LuaError } from '../../../src/vm/index.ts';
import { makeVm } from '../library.ts';
import { chunkName, type Program, readPrograms } from '../program.ts';

/** A program's output, and the fuel that it used. */
interface Run {
  readonly printed: string;
  readonly fuel: number;
}

/** Runs a program, compiling it after `compileAfter` instructions, or immediately if that is undefined. */
function run(program: Program, compileAfter: number | undefined): Run {
  const { vm, output } = makeVm(compileAfter);
  const name = chunkName(program);
  vm.fuel = 2 ** 30;
  try {
    const body =
      compileAfter === undefined
        ? vm.compile(program.source, name)
        : vm.compileLazily(program.source, name).body;
    vm.call(body);
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    output.push(`error: ${error.message}\n`);
  }
  return { printed: output.join(''), fuel: 2 ** 30 - vm.fuel };
}

/**
 * Whether a program is too large to interpret in a test, or overflows the JS stack, whose depth differs between modes.
 */
function isExcluded({ name, expected }: Program): boolean {
  return /^(limit|regression)\/|recursion/.test(name) || expected.includes('stack overflow');
}

const programs = readPrograms('vm').filter((program) => !isExcluded(program));
const runs = (compileAfter: number | undefined): readonly unknown[] =>
  programs.map((program) => ({ name: program.name, ...run(program, compileAfter) }));

it('each Lua program has the same output and step count when interpreted, compiled, or compiled mid-run', () => {
  const compiled = runs(undefined);
  expect(runs(Number.POSITIVE_INFINITY)).toEqual(compiled);
  expect(runs(40)).toEqual(compiled);
});
