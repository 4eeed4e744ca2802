/** The name of a value's encoding, as OBJECT ENCODING returns it. */
import type { ByteString } from '../../../base/bytes.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import type { ServerBehaviour } from '../../compat/compat.ts';
import { ListValue } from './list.ts';
import type { SizeLimits } from './size-limits.ts';
import { isString, stringEncoding } from './string.ts';
import type { Value } from './value.ts';

/** The key that holds a value. In newer servers, the encoding of a string depends on its key. */
export interface OwningKey {
  readonly key: ByteString;
  readonly hasTtl: boolean;
}

export function encodingOf(
  value: Value,
  { compat, config }: { readonly compat: ServerBehaviour; readonly config: SizeLimits },
  owningKey: OwningKey,
): string {
  if (typeof value === 'string' && compat.embedsWithKey && parseInt64(value) === undefined)
    return value.length <= maxEmbstrBytes(owningKey, compat) ? 'embstr' : 'raw';
  if (isString(value)) return stringEncoding(value);
  if (
    value instanceof ListValue &&
    compat.usesListpackForLists &&
    fitsListpack(value, config['list-max-listpack-size'])
  )
    return 'listpack';
  const name = value.encoding(config);
  // Valkey doesn't use a listpack for hashes with expiring fields.
  return name === 'listpackex' && compat.treatsFieldsAsValkey ? 'hashtable' : name;
}

/** Bytes available for an `embstr` value and its key: `short` in Redis 8.2 and Valkey 8, and `long` from Valkey 9. */
const EMBSTR_CAPACITY_BYTES = { short: 41, long: 113 } as const;
/** In Valkey 9, keys of at least this length have a larger header. */
const MIN_LARGE_HEADER_KEY_BYTES = 32;

function maxEmbstrBytes(
  { key, hasTtl }: OwningKey,
  { product, embedsLongStrings: isLong }: ServerBehaviour,
): number {
  const room =
    (isLong ? EMBSTR_CAPACITY_BYTES.long : EMBSTR_CAPACITY_BYTES.short) -
    key.length -
    (hasTtl && product === 'valkey' ? 8 : 0);
  return isLong && key.length >= MIN_LARGE_HEADER_KEY_BYTES ? room - 2 : room;
}

/** The byte limits that `list-max-listpack-size` values -1 to -5 stand for. */
const LISTPACK_SIZE_LIMITS = [4096, 8192, 16384, 32768, 65536];
/** The byte limit for a listpack when the setting limits its element count (SIZE_SAFETY_LIMIT in Redis). */
const SIZE_SAFETY_LIMIT = 8192;
/** A listpack's fixed overhead: total size, element count and terminator. */
const LISTPACK_OVERHEAD_BYTES = 7;

/** @param limit `list-max-listpack-size`: a maximum element count, or if negative, a byte limit from LIMITS */
function fitsListpack({ items, length }: ListValue, limit: number): boolean {
  const maxBytes =
    limit < 0 ? LISTPACK_SIZE_LIMITS[Math.min(-limit, LISTPACK_SIZE_LIMITS.length) - 1]! : SIZE_SAFETY_LIMIT;
  if (length > (limit < 0 ? maxBytes : Math.max(limit, 1))) return false;
  let size = LISTPACK_OVERHEAD_BYTES;
  for (let at = 0; at < length && size <= maxBytes; at++)
    size += listpackEntryBytes(items.get(at) as ByteString);
  return size <= maxBytes;
}

/** The listpack entry size for integers, as [minimum absolute value, bytes]. */
const INTEGER_ENTRY_SIZES = [
  [2 ** 31, 10],
  [2 ** 23, 6],
  [2 ** 15, 5],
  [2 ** 12, 4],
  [2 ** 7, 3],
] as const;

/** Returns the size of an element in a listpack. */
function listpackEntryBytes(element: ByteString): number {
  const integer = parseInt64(element);
  if (integer !== undefined)
    return INTEGER_ENTRY_SIZES.find(([from]) => integer >= from || -integer >= from)?.[1] ?? 2;
  const { length } = element;
  const head = length < 64 ? 1 : length < 4096 ? 2 : 5;
  return head + length + (length < 127 ? 1 : length < 16382 ? 2 : 3);
}
