/**
 * Reads ziplists, which Redis used instead of listpacks before 7.0 (ziplist.c): a u32 size, a u32 offset of the last
 * item, a u16 item count, the items, and 0xFF. Each item has the previous item's length, an encoding, and data.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { RdbCorruptionError } from '../rdb-corruption-error.ts';

const HEADER_BYTES = 10;
const END_MARKER = 0xff;
const UNKNOWN_COUNT = 0xffff;
/** This marker byte means that the previous item's length follows in four more bytes. */
const LONG_PREVLEN_MARKER = 0xfe;

/** The size of an integer for each encoding. */
const INTEGER_BYTES_BY_ENCODING: Readonly<Record<number, number>> = {
  192: 2,
  208: 4,
  224: 8,
  240: 3,
  254: 1,
};

/** Returns all items as strings. @throws RdbCorruptionError if the ziplist is corrupt */
export function readZiplist(content: Buffer, offset: number): ByteString[] {
  const end = content.length - 1;
  const damage = (what: string, at: number): RdbCorruptionError =>
    new RdbCorruptionError(`a ziplist ${what}`, offset + at);
  if (content.length <= HEADER_BYTES || content.readUInt32LE(0) !== content.length)
    throw damage('has the wrong length in its header', 0);
  if (content[end] !== END_MARKER) throw damage('has no terminator', end);
  const items: ByteString[] = [];
  let at = HEADER_BYTES;
  while (at < end) {
    at += content[at] === LONG_PREVLEN_MARKER ? 5 : 1;
    const head = readItemHeader(content, at);
    if (head === undefined) throw damage('has an unknown encoding', at);
    at += head.headerBytes;
    if (at + head.dataBytes > end) throw damage('has an item that extends past its end', at);
    items.push(head.value ?? readData(content, at, head));
    at += head.dataBytes;
  }
  const count = content.readUInt16LE(8);
  if (at !== end || (count !== UNKNOWN_COUNT && count !== items.length))
    throw damage('has the wrong item count in its header', 0);
  return items;
}

interface ItemHeader {
  /** The number of bytes in the item's encoding field, which gives its type and length. */
  readonly headerBytes: number;
  /** The number of bytes of data that follow the encoding field. */
  readonly dataBytes: number;
  readonly isInteger?: true;
  /** The value of a small integer, which is stored in the encoding byte itself. */
  readonly value?: ByteString;
}

/**
 * Reads an item's header. Bytes past the end of the input are read as zero, and the caller checks that the item fits.
 */
function readItemHeader(content: Buffer, at: number): ItemHeader | undefined {
  const first = content[at] ?? 0;
  if (first < 0x40) return { headerBytes: 1, dataBytes: first };
  if (first < 0x80) return { headerBytes: 2, dataBytes: ((first & 0x3f) << 8) | (content[at + 1] ?? 0) };
  if (first < 0xc0)
    return at + 5 > content.length ? undefined : { headerBytes: 5, dataBytes: content.readUInt32BE(at + 1) };
  if (first > 0xf0 && first < 0xfe)
    return { headerBytes: 1, dataBytes: 0, value: bytes(String(first - 0xf1)) };
  const dataBytes = INTEGER_BYTES_BY_ENCODING[first];
  return dataBytes === undefined ? undefined : { headerBytes: 1, dataBytes, isInteger: true };
}

function readData(content: Buffer, at: number, { dataBytes, isInteger }: ItemHeader): ByteString {
  if (!isInteger) return bytes(content.latin1Slice(at, at + dataBytes));
  return bytes(String(dataBytes === 8 ? content.readBigInt64LE(at) : content.readIntLE(at, dataBytes)));
}
