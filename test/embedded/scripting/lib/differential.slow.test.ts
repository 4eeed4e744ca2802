import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { makeBitLibrary } from '../../../../src/embedded/scripting/lib/bit.ts';
import { createCjsonLibrary } from '../../../../src/embedded/scripting/lib/cjson.ts';
import { createDefaultOptions } from '../../../../src/embedded/scripting/lib/cjson-option.ts';
import { createCmsgpackLibrary } from '../../../../src/embedded/scripting/lib/cmsgpack.ts';
import { makeStructLibrary } from '../../../../src/embedded/scripting/lib/struct.ts';
import type { LuaVm } from '../../../../src/vm/index.ts';
import { type Oracle, oracleAvailable, requireOracle } from '../../../support/redis/oracle.ts';
import { labelled, runOnOracle, runOnVm, scriptOf, standardVm } from '../../../vm/stdlib/lua-rows.ts';
import { CJSON_DECODE_ROWS, CJSON_ENCODE_ROWS, CJSON_OPTION_ROWS } from './cjson-rows.ts';
import { BIT_ROWS, CMSGPACK_ROWS, MEMBER_ROWS, STRUCT_ROWS } from './library-rows.ts';

function libraryVm(): LuaVm {
  const vm = standardVm();
  const tables = {
    cjson: vm.host.makeLibraryTable(
      createCjsonLibrary(
        vm.host,
        (library) => vm.host.makeLibraryTable(library),
        createDefaultOptions(false),
      ),
    ),
    cmsgpack: vm.host.makeLibraryTable(createCmsgpackLibrary(vm.host)),
    struct: makeStructLibrary(vm.host),
    bit: makeBitLibrary(vm.host),
  };
  for (const [name, table] of Object.entries(tables)) {
    table.readonly = true;
    vm.globals.set(name, table);
  }
  return vm;
}

/** The number of expressions per script, because a Lua function's size is limited. */
const BATCH = 250;

describe.skipIf(!oracleAvailable)('the Lua libraries match redis-server (needs redis-server)', () => {
  let oracle: Oracle;
  beforeAll(async () => {
    oracle = await requireOracle();
  });
  afterAll(() => oracle?.stop());

  it.each([
    ['library members and their order', MEMBER_ROWS],
    ['cjson.encode', CJSON_ENCODE_ROWS],
    ['cjson.decode', CJSON_DECODE_ROWS],
    ['options of cjson', CJSON_OPTION_ROWS],
    ['cmsgpack', CMSGPACK_ROWS],
    ['struct', STRUCT_ROWS],
    ['bit', BIT_ROWS],
  ])('the %s library returns the same results and errors', async (_name, rows) => {
    const vm = libraryVm();
    for (let from = 0; from < rows.length; from += BATCH) {
      const batch = rows.slice(from, from + BATCH);
      const script = scriptOf(batch);
      // In redis-server, a NaN parsed from text or bytes may be positive. In tidelock it is always negative.
      const theirs = (await runOnOracle(oracle, script)).map((row) => row.replace(/(?<!-)\bnan\b/g, '-nan'));
      expect(
        labelled(batch, runOnVm(vm, script)).map((row) => row.replace(/(?<!-)\bnan\b/g, '-nan')),
      ).toEqual(labelled(batch, theirs).map((row) => row.replace(/(?<!-)\bnan\b/g, '-nan')));
    }
  });
});
