/** The constants of the RDB format, from rdb.h in Redis. */

/** The length of a file's header: `REDIS` or `VALKEY`, followed by the version's digits. */
export const MAGIC_LENGTH = 9;
/** Valkey shares Redis's type numbers up to this one, and gives its own meanings to higher ones. */
export const LAST_TYPE_SHARED_WITH_VALKEY = 22;
/** Types are numbered upwards from 0 and opcodes downwards from 255, so an unknown byte from here on is an opcode. */
export const FIRST_OPCODE = 0xe0;
/** Since this version, files end with a checksum. */
export const FIRST_VERSION_WITH_CHECKSUM = 5;

/** The upper two bits of a length's first byte. */
export const LENGTH_KIND = { six: 0, fourteen: 1, wide: 2, encoded: 3 } as const;

/** The first byte of a 32-bit and of a 64-bit length. */
export const LENGTH_32_MARKER = 0x80;
export const LENGTH_64_MARKER = 0x81;

/**
 * The special encodings of a string. They are stored in the lower six bits of a length byte whose kind is `encoded`.
 */
export const STRING_ENCODING = { int8: 0, int16: 1, int32: 2, lzf: 3 } as const;

/** Opcodes for entries other than keys. They appear where a value's type byte would be. */
export const OPCODE = {
  end: 0xff,
  database: 0xfe,
  expirySeconds: 0xfd,
  expiryMs: 0xfc,
  databaseSize: 0xfb,
  aux: 0xfa,
  frequency: 0xf9,
  idle: 0xf8,
  moduleAux: 0xf7,
  functionOfCandidate: 0xf6,
  function: 0xf5,
  slotInfo: 0xf4,
  keyMetadata: 0xf3,
  hashTemplate: 0xf2,
  /** Protects the next key from eviction (Redis 8.12). It has no payload. */
  neverEvicted: 0xf1,
  /** These two occur in Redis Enterprise exports. Each is followed by a length, which we ignore. */
  enterprise: 0x6b,
  enterpriseOther: 0x79,
} as const;

/** The name of the auxiliary field that marks a file as written by tidelock. Other readers ignore it. */
export const WRITER_MARK_AUX_FIELD = 'tidelock';
/** The auxiliary field that identifies a data directory's snapshot (see persistence/snapshot/snapshot-stamp.ts). */
export const STAMP_AUX_FIELD = 'tidelock-stamp';
/** The auxiliary field that says how far the AOF had got when the snapshot began. */
export const AOF_POSITION_AUX_FIELD = 'tidelock-aof';

/** The type bytes of values. Each identifies a data type and its encoding. */
export const RDB_TYPE = {
  string: 0,
  list: 1,
  set: 2,
  zsetOfText: 3,
  hash: 4,
  zset: 5,
  moduleOld: 6,
  module: 7,
  hashZipmap: 9,
  listZiplist: 10,
  setIntset: 11,
  zsetZiplist: 12,
  hashZiplist: 13,
  listOfZiplists: 14,
  stream: 15,
  hashListpack: 16,
  zsetListpack: 17,
  listOfListpacks: 18,
  stream2: 19,
  setListpack: 20,
  stream3: 21,
  /**
   * A hash with field TTLs, from the release candidates of Redis 7.4. Valkey 9 uses the same number for its own format.
   */
  hashExpiringPreGa: 22,
  hashListpackExpiringOfCandidate: 23,
  hashExpiring: 24,
  hashListpackExpiring: 25,
  stream4: 26,
  stream5: 27,
  array: 28,
  /**
   * A compact hash, which shares its field names with other hashes through a template. A DUMP payload contains the
   * template, whereas a key in a file refers to it.
   */
  hashTemplateListpackDump: 29,
  hashTemplateListpack: 30,
  hashTemplateDump: 31,
  hashTemplateArray: 32,
  bitmap: 33,
  setListpackExpiring: 34,
  setExpiring: 35,
} as const;

/** The type bytes that have another meaning in Valkey. */
export const VALKEY_RDB_TYPE = { pathHash: 23 } as const;

/** The container type that precedes each node of a quicklist (value type 18). */
export const QUICKLIST_CONTAINER = { plain: 1, packed: 2 } as const;
