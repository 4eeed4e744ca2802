/**
 * Constants of the RDB format for vector sets. Redis 8 stores them as values of its `vectorset` module: a sequence of
 * integers and strings.
 */

/** The module ID, which encodes the module's name and its format version. */
export const VECTOR_MODULE_ID = 0xbde72da2bb1eb400n;
export const VECTOR_MODULE_NAME = 'vectorset';

/** The type tags of items in module data. */
export const ITEM_TAG = { end: 0, signed: 1, unsigned: 2, float: 3, double: 4, string: 5 } as const;

/**
 * The codes for quantization types. They are in the low byte of an integer whose higher bits hold the HNSW parameter M.
 */
export const PRECISION_CODE = { float: 0, byte: 1, bit: 2 } as const;
export const HNSW_M_MULTIPLIER = 256;

export const VECTOR_SET_FLAG = { projection: 1, attributes: 2 } as const;

/**
 * A version flag in the integer that holds an element's highest layer, set by Redis releases after 8.0.2. If it is set,
 * each layer also stores the distance to its farthest link.
 */
export const ELEMENT_VERSION_FLAG = 1 << 24;
