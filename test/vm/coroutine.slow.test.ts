import { expect, it } from 'vitest';
import { sampleCases } from '../support/effort.ts';
import { makeVm } from './library.ts';
import { readPrograms } from './program.ts';

/** These programs print something different in a coroutine than in the main chunk. */
const MAIN_CHUNK_ONLY = new Set(['coroutine/basic.lua', 'coroutine/running.lua', 'error/overflow.lua']);

const programs = readPrograms('vm').filter(({ name }) => !MAIN_CHUNK_ONLY.has(name));

it.each(sampleCases(programs, 50))(
  'the Lua program $name prints the same output inside a coroutine as outside one',
  ({ source, name, expected }) => {
    const { vm, output } = makeVm();
    vm.globals.set('main', vm.compile(source, `@${name.split('/').at(-1)}`));
    vm.call(vm.compile('assert(coroutine.resume(coroutine.create(main)))', '=driver'));
    expect(output.join('')).toBe(expected);
  },
);
