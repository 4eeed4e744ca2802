import { expect, it } from 'vitest';
import { quickSample } from '../../support/quick-sample.ts';
import { type Program, readPrograms } from '../program.ts';
import { printedByVm } from '../program-world.ts';

/** Dead code that makes the main function so long that table accesses are no longer inlined. */
const PADDING = `if nil then local t ${'t.x = t.y '.repeat(300)}end `;

const programs = readPrograms('vm').filter(({ name }) => /^(control|error|meta|scope|table)\//.test(name));

it.each(quickSample(programs, 20))(
  'the Lua program $name prints the same output when it is too long for table accesses to be inlined',
  (program: Program) => {
    expect(printedByVm({ ...program, source: PADDING + program.source })).toBe(program.expected);
  },
);
