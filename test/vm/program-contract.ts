/** Checks that each Lua program prints its expected output in every runtime that it supports. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hasLua51 } from '../support/installed.ts';
import { type Oracle, oracleAvailable, requireOracle } from '../support/redis/oracle.ts';
import { type Program, type Runtime, readPrograms } from './program.ts';
import { printedByRealLua, printedByServer, printedByVm, scriptPrinter } from './program-world.ts';

/** Prefixes each output with its program's name, so that a diff identifies the program. */
function labelled(list: readonly Program[], printed: readonly (string | undefined)[]): readonly string[] {
  return list.map(({ name }, i) => `${name}\n${printed[i]}`);
}

function expected(list: readonly Program[]): readonly string[] {
  return labelled(
    list,
    list.map((program) => program.expected),
  );
}

export function programContract(isSelected: (program: Program) => boolean): void {
  const programsOf = (world: Runtime) => readPrograms(world).filter(isSelected);

  it.each(programsOf('vm'))(
    'the Lua program $name prints the output that its `expect` comments specify',
    (program) => {
      expect(printedByVm(program)).toBe(program.expected);
    },
  );

  const printedByScript = scriptPrinter();

  it.each(programsOf('script'))(
    'the Lua program $name prints its expected output when run with EVAL',
    (program) => {
      expect(printedByScript(program)).toBe(program.expected);
    },
  );

  it.skipIf(!hasLua51)('the real lua5.1 prints the expected output of every program', () => {
    const list = programsOf('lua5.1');
    expect(labelled(list, printedByRealLua(list) ?? [])).toEqual(expected(list));
  });

  describe.skipIf(!oracleAvailable)('redis-server (needs redis-server)', () => {
    let oracle: Oracle;
    beforeAll(async () => {
      oracle = await requireOracle();
    });
    afterAll(() => oracle?.stop());

    it('prints the expected output of every program', async () => {
      const list = programsOf('redis-server');
      expect(labelled(list, await printedByServer(oracle, list))).toEqual(expected(list));
    });
  });
}
