/** The `struct` library. */
import type { LuaHost, LuaTable } from '../../../vm/index.ts';
import { makeLibraryTable } from './library-table.ts';
import { FormatCache } from './struct/format.ts';
import { PackOutput, pack, packedSize } from './struct/pack.ts';
import { unpack } from './struct/unpack.ts';

const LIBRARY_FUNCTION_COUNT = 3;

/** Builds the library's table. The format cache and output buffer are created on first use. */
export function makeStructLibrary(host: LuaHost): LuaTable {
  let formats: FormatCache | undefined;
  let text: PackOutput | undefined;
  return makeLibraryTable(host, LIBRARY_FUNCTION_COUNT, {
    pack: (...args) => pack((formats ??= new FormatCache(host)), (text ??= new PackOutput()), args),
    unpack: (...args) => unpack((formats ??= new FormatCache(host)), args),
    size: (...args) => packedSize((formats ??= new FormatCache(host)), args),
  });
}
