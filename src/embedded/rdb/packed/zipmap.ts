/**
 * Reads zipmaps, the encoding for small hashes in Redis 2.4 (zipmap.c). After a count byte, each entry has the field's
 * length, the field, the value's length, the padding's length, the value and the padding. 0xFF ends the map.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { RdbCorruptionError } from '../rdb-corruption-error.ts';

const END_MARKER = 0xff;
const LONG_LENGTH_MARKER = 0xfe;

/** Returns the fields and values, alternating. @throws RdbCorruptionError if the zipmap is corrupt */
export function readZipmap(content: Buffer, offset: number): ByteString[] {
  const end = content.length - 1;
  const pairs: ByteString[] = [];
  let at = 1;
  const item = (): ByteString => {
    const isLong = content[at] === LONG_LENGTH_MARKER;
    if (at + (isLong ? 5 : 1) > end) throw new RdbCorruptionError('a zipmap is truncated', offset + at);
    const length = isLong ? content.readUInt32LE(at + 1) : content[at]!;
    at += isLong ? 5 : 1;
    const free = pairs.length % 2 === 0 ? 0 : content[at++]!;
    if (at + length + free > end)
      throw new RdbCorruptionError('a zipmap has an item that extends past its end', offset + at);
    const text = bytes(content.latin1Slice(at, at + length));
    at += length + free;
    return text;
  };
  if (end < 1 || content[end] !== END_MARKER)
    throw new RdbCorruptionError('a zipmap has no terminator', offset);
  while (at < end) pairs.push(item());
  if (pairs.length % 2 !== 0) throw new RdbCorruptionError('a zipmap has a field without a value', offset);
  return pairs;
}
