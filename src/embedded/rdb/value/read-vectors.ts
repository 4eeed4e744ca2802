/** Reads a vector set. */
import { type ByteString, EMPTY } from '../../../base/bytes.ts';
import { RdbReader } from '../rdb-reader.ts';
import { createLazyList } from './lazy-list.ts';
import type { RdbVectorElement, RdbVectorSet } from './rdb-value.ts';
import {
  ELEMENT_VERSION_FLAG,
  HNSW_M_MULTIPLIER,
  ITEM_TAG,
  PRECISION_CODE,
  VECTOR_SET_FLAG,
} from './vector-format.ts';

/** Reads the data that follows the module ID. @throws RdbCorruptionError if it is corrupt */
export function readVectorSet(reader: RdbReader): RdbVectorSet {
  const items = new ModuleItemReader(reader);
  const dimension = items.readSafeInteger();
  const size = items.readSafeInteger();
  const form = items.readSafeInteger();
  const precision = PRECISION_BY_CODE.get(form % HNSW_M_MULTIPLIER);
  if (precision === undefined) throw reader.corruptionError('a vector set has an unknown quantization type');
  const flags = items.readSafeInteger();
  const projection =
    (flags & VECTOR_SET_FLAG.projection) === 0
      ? undefined
      : { inputs: items.readSafeInteger(), matrix: items.readBuffer() };
  const hasAttributes = (flags & VECTOR_SET_FLAG.attributes) !== 0;
  const { content, offsets } = reader.scanItems(size, () => readElement(items, hasAttributes));
  const stored = new RdbReader(content);
  const elements = createLazyList(size, (index) => {
    stored.position = offsets[index]!;
    return readElement(new ModuleItemReader(stored), hasAttributes);
  });
  items.expectEnd();
  return {
    kind: 'vectorset',
    dimension,
    precision,
    linksPerElement: Math.floor(form / HNSW_M_MULTIPLIER),
    projection,
    elements,
  };
}

const PRECISION_BY_CODE = new Map(
  (Object.keys(PRECISION_CODE) as (keyof typeof PRECISION_CODE)[]).map(
    (name) => [PRECISION_CODE[name], name] as const,
  ),
) as ReadonlyMap<number, keyof typeof PRECISION_CODE>;

/** Reads an element: its name, attributes and vector, then its HNSW node as a list of integers. */
function readElement(items: ModuleItemReader, hasAttributes: boolean): RdbVectorElement {
  const element = items.readString();
  const attributes = hasAttributes ? items.readString() : EMPTY;
  const vector = items.readBuffer();
  const end = items.readSafeInteger() + items.integersRead;
  const sequenceNumber = items.readSafeInteger();
  const form = items.readSafeInteger();
  const height = (form % ELEMENT_VERSION_FLAG) + 1;
  const links: number[][] = [];
  // Each layer is stored as two counts followed by the layer's links. The newer format adds the distance to the
  // farthest link. The loop stops before the element's last integer, which contains two packed floats.
  while (items.integersRead < end - 1) {
    const count = items.readSafeInteger();
    items.readSafeInteger();
    if (items.integersRead + count >= end)
      throw items.corruptionError('an element of a vector set has too many links');
    links.push(Array.from({ length: count }, () => items.readSafeInteger()));
    if (form >= ELEMENT_VERSION_FLAG) items.readUnsigned();
  }
  if (links.length !== height)
    throw items.corruptionError('an element of a vector set has the wrong number of layers');
  const floats = new DataView(new ArrayBuffer(8));
  floats.setBigUint64(0, BigInt(items.readUnsigned()));
  return {
    element,
    attributes,
    vector,
    sequenceNumber,
    links,
    range: floats.getFloat32(0),
    norm: floats.getFloat32(4),
  };
}

class ModuleItemReader {
  readonly #reader: RdbReader;
  /** How many integers have been read. */
  integersRead = 0;

  constructor(reader: RdbReader) {
    this.#reader = reader;
  }

  readUnsigned(): number | bigint {
    this.#expectTag(ITEM_TAG.unsigned);
    this.integersRead++;
    return this.#reader.readUint64();
  }

  /**
   * Reads an integer that must fit in a JavaScript number. Use `readUnsigned` for the 64-bit integers that contain packed
   * floats.
   */
  readSafeInteger(): number {
    const value = this.readUnsigned();
    if (typeof value === 'bigint') throw this.corruptionError('a vector set has a count that is too large');
    return value;
  }

  readString(): ByteString {
    this.#expectTag(ITEM_TAG.string);
    return this.#reader.readString();
  }

  readBuffer(): Buffer {
    this.#expectTag(ITEM_TAG.string);
    return this.#reader.readStringAsBuffer();
  }

  expectEnd(): void {
    this.#expectTag(ITEM_TAG.end);
  }

  corruptionError(what: string): Error {
    return this.#reader.corruptionError(what);
  }

  #expectTag(item: number): void {
    if (this.#reader.readLength() !== item)
      throw this.corruptionError('a vector set contains an item of the wrong type');
  }
}
