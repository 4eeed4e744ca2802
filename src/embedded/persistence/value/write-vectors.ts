/**
 * Writes a vector set one element at a time, including its graph links, so that Redis 8 needn't rebuild the graph. It
 * uses the first version of the format, which every Redis 8 can read.
 */

import { canonicalInt } from '../../../base/structs/int-set.ts';
import type { RdbWriter } from '../../rdb/rdb-writer.ts';
import {
  HNSW_M_MULTIPLIER,
  ITEM_TAG,
  PRECISION_CODE,
  VECTOR_MODULE_ID,
  VECTOR_SET_FLAG,
} from '../../rdb/value/vector-format.ts';
import type { VectorSet } from '../../vector/vector-set.ts';

export class VectorSetWriter {
  readonly #writer: RdbWriter;
  readonly #set: VectorSet;
  /** The positions of the elements still to be written. They are written newest first, as redis-server does. */
  readonly #remainingIndexes: number[];

  /** Writes the header, which precedes the elements. */
  constructor(writer: RdbWriter, set: VectorSet) {
    this.#writer = writer;
    this.#set = set;
    this.#remainingIndexes = set.indexesByAge();
    const { dimension, quantization, links, projection } = set.settings;
    writer.writeUint64(VECTOR_MODULE_ID);
    this.#writeUnsigned(dimension);
    this.#writeUnsigned(set.size);
    this.#writeUnsigned(links * HNSW_M_MULTIPLIER + PRECISION_CODE[quantization]);
    const hasAttributes = set.attributeCount > 0;
    this.#writeUnsigned(
      (projection ? VECTOR_SET_FLAG.projection : 0) | (hasAttributes ? VECTOR_SET_FLAG.attributes : 0),
    );
    if (projection === undefined) return;
    this.#writeUnsigned(projection.inputDimension);
    writer.writeByte(ITEM_TAG.string);
    writer.writeBufferAsString(new Uint8Array(projection.matrix.buffer));
  }

  /** Writes the next element. After the last one, it writes the end marker and returns false. */
  writeNext(): boolean {
    const index = this.#remainingIndexes.pop();
    if (index === undefined) this.#writer.writeByte(ITEM_TAG.end);
    else this.#writeElement(index);
    return index !== undefined;
  }

  #writeElement(index: number): void {
    const writer = this.#writer;
    const set = this.#set;
    const { element, attributes, raw, range, norm, sequenceNumber } = set.storedElementAt(index);
    writer.writeByte(ITEM_TAG.string);
    writer.writeString(element);
    if (set.attributeCount > 0) {
      writer.writeByte(ITEM_TAG.string);
      writer.writeString(attributes);
    }
    writer.writeByte(ITEM_TAG.string);
    writer.writeBufferAsString(raw);
    const layers = set.graph.layers.filter((layer) => layer.has(index));
    const links = layers.map((layer) => [...layer.linksOf(index)]);
    this.#writeUnsigned(3 + links.reduce((sum, each) => sum + 2 + each.length, 0));
    this.#writeUnsigned(sequenceNumber);
    this.#writeUnsigned(layers.length - 1);
    for (const [level, linked] of links.entries()) {
      this.#writeUnsigned(linked.length);
      this.#writeUnsigned(layers[level]!.maxLinksPerRow);
      for (const other of linked) this.#writeUnsigned(set.sequenceNumberAt(other));
    }
    this.#writeUnsigned(joinUint32s(floatToBits(range), floatToBits(norm)));
  }

  #writeUnsigned(value: number | bigint): void {
    this.#writer.writeByte(ITEM_TAG.unsigned);
    this.#writer.writeUint64(value);
  }
}

/** Reinterprets the bits of a 32-bit float as an integer. */
function floatToBits(value: number): number {
  return new Uint32Array(new Float32Array([value]).buffer)[0]!;
}

function joinUint32s(high: number, low: number): number | bigint {
  return canonicalInt((BigInt(high) << 32n) | BigInt(low));
}
