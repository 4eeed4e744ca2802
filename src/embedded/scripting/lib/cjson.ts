/** The `cjson` library 2.1.0. */
import { bytes } from '../../../base/bytes.ts';
import {
  badArgument,
  checkString,
  type Library,
  type LuaHost,
  type LuaTable,
  returnsOneValue,
  returnsString,
} from '../../../vm/index.ts';
import { decodeJson } from './cjson-decode.ts';
import { JsonEncoder } from './cjson-encode.ts';
import { FastJsonDecoder } from './cjson-fast.ts';
import { type CjsonOptions, createDefaultOptions, createOptionLibrary, JSON_NULL } from './cjson-option.ts';

/** The library's members, in lua-cjson's registration order. `install` builds the table that `cjson.new` returns. */
export function createCjsonLibrary(
  host: LuaHost,
  install: (library: Library) => LuaTable,
  options: CjsonOptions = createDefaultOptions(),
): Library {
  /**
   * The decoder and encoder are created on first use. Most scripts need neither, and their modules are loaded lazily.
   */
  let decoder: FastJsonDecoder | undefined;
  let encoder: JsonEncoder | undefined;
  return {
    encode: returnsString((...args) => {
      if (args.length !== 1) badArgument(1, 'expected 1 argument');
      encoder ??= new JsonEncoder(host, options);
      const text = encoder.encode(args[0]);
      host.chargeFuel(text.length >> 4);
      return text;
    }),
    decode: returnsOneValue((...args) => {
      if (args.length !== 1) badArgument(1, 'expected 1 argument');
      const text = checkString(1, args[0], args.length);
      host.chargeFuel(text.length >> 4);
      decoder ??= new FastJsonDecoder(host);
      return decodeJson(host, text, options, decoder);
    }),
    ...createOptionLibrary(options),
    new: () =>
      install(createCjsonLibrary(host, install, createDefaultOptions(options.marksArrays !== undefined))),
    null: JSON_NULL,
    _NAME: bytes('cjson'),
    _VERSION: bytes('2.1.0'),
  };
}
