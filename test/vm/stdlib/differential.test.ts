import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Oracle, oracleAvailable, requireOracle } from '../../support/redis/oracle.ts';
import { gridScript, labelled, runOnOracle, runOnVm, scriptOf, standardVm } from './lua-rows.ts';
import {
  FORMAT_GRID,
  FORMAT_ROWS,
  MATH_ROWS,
  PATTERN_GRID,
  STRING_ROWS,
  TABLE_ROWS,
} from './standard-rows.ts';

/** The number of rows per script, because a Lua function's size is limited. */
const BATCH = 250;

describe.skipIf(!oracleAvailable)(
  'the standard library returns the same results as redis-server (needs redis-server)',
  () => {
    let oracle: Oracle;
    beforeAll(async () => {
      oracle = await requireOracle();
    });
    afterAll(() => oracle?.stop());

    // Run three times, because a pattern is compiled to a RegExp by its third use.
    it.each([
      ['for patterns on their first use', PATTERN_GRID, 1],
      ['for patterns on their third use, when they are compiled to a RegExp', PATTERN_GRID, 3],
      ['for every string.format directive', FORMAT_GRID, 1],
    ])('%s', async (_name, grid, times) => {
      const script = gridScript(grid);
      expect(runOnVm(standardVm(), script, times)).toEqual(await runOnOracle(oracle, script));
    });

    it.each([
      ['string', STRING_ROWS],
      ['string.format errors', FORMAT_ROWS],
      ['table', TABLE_ROWS],
      ['math', MATH_ROWS],
    ])('for the test expressions on %s', async (_name, rows) => {
      const vm = standardVm();
      for (let from = 0; from < rows.length; from += BATCH) {
        const batch = rows.slice(from, from + BATCH);
        const script = scriptOf(batch);
        const ours = labelled(batch, runOnVm(vm, script));
        // The sign of a NaN depends on the libm. Ours are always negative, as in x86 arithmetic.
        const theirs = (await runOnOracle(oracle, script)).map((row) => row.replace(/(?<!-)\bnan/g, '-nan'));
        expect(ours).toEqual(labelled(batch, theirs));
      }
    });

    it('lists the members of string, table and math in the same order', async () => {
      const script = scriptOf(
        ['string', 'table', 'math'].map(
          (name) => `do local t={} for k in pairs(${name}) do t[#t+1]=k end return table.concat(t,' ') end`,
        ),
      );
      expect(runOnVm(standardVm(), script)).toEqual(await runOnOracle(oracle, script));
    });
  },
);
