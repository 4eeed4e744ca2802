/**
 * Decodes the binary form in which Redis 8.8 stores a JSON document: CBOR (RFC 8949), with arrays of numbers as typed
 * arrays (RFC 8746).
 */

import { bytes } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { type Json, type JsonObject, makeFloat, makeInteger, memberBytes, shallowHeapBytes } from './json.ts';
import { JsonSizeMeter, MAX_DOCUMENT_DEPTH, TOO_DEEP } from './limit.ts';
import { JsonMembers } from './members.ts';
import { FLOAT_FORMATS, type FloatFormat, toShortestNarrowDecimal, unpackFloat } from './narrow-float.ts';
import { checkUtf8 } from './parse.ts';

const INVALID_CBOR = new ErrorReply('ERR invalid CBOR');

const MAJOR_TYPE = {
  unsigned: 0,
  negative: 1,
  bytes: 2,
  text: 3,
  array: 4,
  map: 5,
  tag: 6,
  simple: 7,
} as const;
const SIMPLE_VALUES = new Map<number, Json>([
  [20, false],
  [21, true],
  [22, null],
]);

type TypedArrayFormat = readonly [width: number, read: (content: Buffer, at: number) => Json];

/** The element type for each tag. The last tag is Redis's own, for bfloat16. */
const TYPED_ARRAYS = new Map<number, TypedArrayFormat>([
  [64, [1, (content, at) => content.readUInt8(at)]],
  [69, [2, (content, at) => content.readUInt16LE(at)]],
  [70, [4, (content, at) => content.readUInt32LE(at)]],
  [71, [8, (content, at) => makeInteger(content.readBigUInt64LE(at))]],
  [72, [1, (content, at) => content.readInt8(at)]],
  [77, [2, (content, at) => content.readInt16LE(at)]],
  [78, [4, (content, at) => content.readInt32LE(at)]],
  [79, [8, (content, at) => makeInteger(content.readBigInt64LE(at))]],
  [84, [2, (content, at) => decodeNarrowFloat(content.readUInt16LE(at), FLOAT_FORMATS.FP16)]],
  [85, [4, (content, at) => decodeNarrowFloat(content.readUInt32LE(at), FLOAT_FORMATS.FP32)]],
  [86, [8, (content, at) => requireFiniteFloat(content.readDoubleLE(at))]],
  [0x10000, [2, (content, at) => decodeNarrowFloat(content.readUInt16LE(at), FLOAT_FORMATS.BF16)]],
]);

/** @throws ErrorReply if the data is invalid, too deep or too large */
export function decodeCbor(content: Buffer): Json {
  return new CborDecoder(content).readDocument();
}

class CborDecoder {
  readonly #content: Buffer;
  readonly #meter = new JsonSizeMeter();
  #offset = 0;

  constructor(content: Buffer) {
    this.#content = content;
  }

  readDocument(): Json {
    const value = this.#readValue(0);
    if (this.#offset !== this.#content.length) throw INVALID_CBOR;
    return value;
  }

  #readValue(depth: number): Json {
    const head = this.#readBytes(1).readUInt8();
    const value =
      head >> 5 === MAJOR_TYPE.simple
        ? this.#readSimpleValue(head & 31)
        : this.#readItem(head >> 5, this.#readArgument(head & 31), depth);
    this.#meter.add(shallowHeapBytes(value));
    return value;
  }

  #readItem(major: number, argument: bigint, depth: number): Json {
    if (major === MAJOR_TYPE.unsigned) return makeInteger(argument);
    if (major === MAJOR_TYPE.negative && argument < 2n ** 63n) return makeInteger(-1n - argument);
    if (major === MAJOR_TYPE.text) {
      const text = bytes(this.#readBytes(Number(argument)).latin1Slice());
      checkUtf8(text);
      return text;
    }
    if (depth >= MAX_DOCUMENT_DEPTH) throw TOO_DEEP;
    if (major === MAJOR_TYPE.tag) return this.#readTypedArray(TYPED_ARRAYS.get(Number(argument)));
    if (major === MAJOR_TYPE.map) return this.#readObject(Number(argument), depth + 1);
    if (major !== MAJOR_TYPE.array) throw INVALID_CBOR;
    const array: Json[] = [];
    while (array.length < argument) array.push(this.#readValue(depth + 1));
    return array;
  }

  #readObject(size: number, depth: number): JsonObject {
    const object: JsonObject = new JsonMembers();
    for (let left = size; left > 0; left--) {
      const name = this.#readValue(depth);
      if (typeof name !== 'string' || object.has(name)) throw INVALID_CBOR;
      this.#meter.add(memberBytes(name) - shallowHeapBytes(name));
      object.set(name, this.#readValue(depth));
    }
    return object.compact();
  }

  #readTypedArray(type: TypedArrayFormat | undefined): Json[] {
    const head = this.#readBytes(1).readUInt8();
    if (type === undefined || head >> 5 !== MAJOR_TYPE.bytes) throw INVALID_CBOR;
    const [width, read] = type;
    const content = this.#readBytes(Number(this.#readArgument(head & 31)));
    if (content.length % width !== 0) throw INVALID_CBOR;
    const array: Json[] = [];
    for (let at = 0; at < content.length; at += width) {
      const element = read(content, at);
      this.#meter.add(shallowHeapBytes(element));
      array.push(element);
    }
    return array;
  }

  #readSimpleValue(info: number): Json {
    if (info === 25)
      return requireFiniteFloat(unpackFloat(this.#readBytes(2).readUInt16BE(), FLOAT_FORMATS.FP16));
    if (info === 26) return requireFiniteFloat(this.#readBytes(4).readFloatBE());
    if (info === 27) return requireFiniteFloat(this.#readBytes(8).readDoubleBE());
    const value = SIMPLE_VALUES.get(info);
    if (value === undefined) throw INVALID_CBOR;
    return value;
  }

  /** Reads the number that follows an item's first byte: its value, its length or its tag. */
  #readArgument(info: number): bigint {
    if (info < 24) return BigInt(info);
    if (info > 27) throw INVALID_CBOR;
    const width = 1 << (info - 24);
    return width === 8
      ? this.#readBytes(8).readBigUInt64BE()
      : BigInt(this.#readBytes(width).readUIntBE(0, width));
  }

  #readBytes(length: number): Buffer {
    if (length > this.#content.length - this.#offset) throw INVALID_CBOR;
    return this.#content.subarray(this.#offset, (this.#offset += length));
  }
}

function requireFiniteFloat(value: number): Json {
  if (!Number.isFinite(value)) throw INVALID_CBOR;
  return makeFloat(value);
}

function decodeNarrowFloat(bits: number, format: FloatFormat): Json {
  return requireFiniteFloat(toShortestNarrowDecimal(unpackFloat(bits, format), format));
}
