/** The `cjson` library's options, the functions that scripts call to set them, and the value `cjson.null`. */

import { bytes } from '../../../base/bytes.ts';
import {
  badArgument,
  checkNumber,
  checkString,
  type Library,
  type LuaResult,
  type LuaValue,
  Userdata,
} from '../../../vm/index.ts';

/** The settings of `cjson`. As in redis-server, a change made by a script lasts until SCRIPT FLUSH. */
export interface CjsonOptions {
  sparseConvert: boolean;
  sparseRatio: number;
  sparseSafe: number;
  encodeMaxDepth: number;
  decodeMaxDepth: number;
  /** Significant digits of a number, 1 to 14. */
  precision: number;
  keepBuffer: boolean;
  /**
   * How NaN and infinities are encoded: `off` raises an error, `on` writes `nan` or `inf`, and `null` writes `null`.
   */
  encodeInvalid: 'off' | 'on' | 'null';
  decodeInvalid: boolean;
  /**
   * Whether decoded arrays get a metatable, so that an empty one is encoded as `[]` again. Undefined if the emulated
   * server doesn't have this option.
   */
  marksArrays: boolean | undefined;
  /** Incremented whenever an option is set, so that changes are cheap to detect. */
  changeCount: number;
}

/** cjson.null, which represents JSON's null. */
export const JSON_NULL = new Userdata();

/** The metatable field that makes the encoder treat a table as an array. */
export const ARRAY_MARKER_FIELD = bytes('__is_cjson_array');

const INT_MAX = 2147483647;
const MAX_PRECISION = 14;

export function createDefaultOptions(canMarkArrays = true): CjsonOptions {
  return {
    sparseConvert: false,
    sparseRatio: 2,
    sparseSafe: 10,
    encodeMaxDepth: 1000,
    decodeMaxDepth: 1000,
    precision: MAX_PRECISION,
    keepBuffer: true,
    encodeInvalid: 'off',
    decodeInvalid: true,
    marksArrays: canMarkArrays ? false : undefined,
    changeCount: 0,
  };
}

/** The functions that set options, in the order in which the library registers them. Each returns the new value. */
export function createOptionLibrary(options: CjsonOptions): Library {
  const setters = createOptionSetters(options);
  return Object.fromEntries(
    Object.entries(setters).map(([name, set]) => [
      name,
      (...args: LuaValue[]) => {
        options.changeCount++;
        return set(...args);
      },
    ]),
  );
}

function createOptionSetters(
  options: CjsonOptions,
): Readonly<Record<string, (...args: LuaValue[]) => LuaResult>> {
  return {
    ...(options.marksArrays !== undefined && {
      decode_array_with_array_mt: createBooleanSetter(options, 'marksArrays'),
    }),
    encode_sparse_array: (...args) => {
      checkMaxArguments(args, 3);
      options.sparseConvert = readBooleanOption(args, 1, options.sparseConvert);
      options.sparseRatio = readIntegerOption(args, 2, {
        current: options.sparseRatio,
        min: 0,
        max: INT_MAX,
      });
      options.sparseSafe = readIntegerOption(args, 3, { current: options.sparseSafe, min: 0, max: INT_MAX });
      return [options.sparseConvert, options.sparseRatio, options.sparseSafe];
    },
    encode_max_depth: createIntegerSetter(options, 'encodeMaxDepth', INT_MAX),
    decode_max_depth: createIntegerSetter(options, 'decodeMaxDepth', INT_MAX),
    encode_number_precision: createIntegerSetter(options, 'precision', MAX_PRECISION),
    encode_keep_buffer: createBooleanSetter(options, 'keepBuffer'),
    encode_invalid_numbers: (...args) => {
      checkMaxArguments(args, 1);
      if (args[0] !== undefined) options.encodeInvalid = readEncodeInvalidOption(args);
      return options.encodeInvalid === 'null' ? bytes('null') : options.encodeInvalid === 'on';
    },
    decode_invalid_numbers: createBooleanSetter(options, 'decodeInvalid'),
  };
}

function createIntegerSetter(
  options: CjsonOptions,
  name: 'encodeMaxDepth' | 'decodeMaxDepth' | 'precision',
  max: number,
): (...args: LuaValue[]) => number {
  return (...args) => {
    checkMaxArguments(args, 1);
    options[name] = readIntegerOption(args, 1, { current: options[name], min: 1, max });
    return options[name];
  };
}

function createBooleanSetter(
  options: CjsonOptions,
  name: 'keepBuffer' | 'decodeInvalid' | 'marksArrays',
): (...args: LuaValue[]) => boolean {
  return (...args) => {
    checkMaxArguments(args, 1);
    return (options[name] = readBooleanOption(args, 1, options[name] ?? false));
  };
}

function checkMaxArguments(args: readonly LuaValue[], most: number): void {
  if (args.length > most) badArgument(most + 1, 'found too many arguments');
}

function readBooleanOption(args: readonly LuaValue[], position: number, current: boolean): boolean {
  const value = args[position - 1];
  if (value === undefined) return current;
  return typeof value === 'boolean' ? value : readEnumOption(args, position, ['off', 'on']) === 'on';
}

function readEncodeInvalidOption(args: readonly LuaValue[]): CjsonOptions['encodeInvalid'] {
  const [value] = args;
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  return readEnumOption(args, 1, ['off', 'on', 'null']);
}

function readEnumOption<Choice extends string>(
  args: readonly LuaValue[],
  position: number,
  words: readonly Choice[],
): Choice {
  const text = checkString(position, args[position - 1]);
  const found = words.find((word) => word === text);
  return found ?? badArgument(position, `invalid option '${text}'`);
}

/** Reads an integer argument. As in lua-cjson, the error always names argument 1. */
function readIntegerOption(
  args: readonly LuaValue[],
  position: number,
  { current, min, max }: { current: number; min: number; max: number },
): number {
  const value = args[position - 1];
  if (value === undefined) return current;
  const integer = Math.trunc(checkNumber(position, value));
  if (!(integer >= min && integer <= max)) badArgument(1, `expected integer between ${min} and ${max}`);
  return integer;
}
