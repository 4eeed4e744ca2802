/**
 * Stores unit vectors as contiguous rows of floats, bytes or bits, and computes their distances to a query. The
 * distance is 1 minus the cosine, from 0 to 2, and matches Redis 8 bit for bit.
 *
 * Small sets use an ordinary ArrayBuffer. Above MAX_NON_WASM_BYTES, the rows move to WebAssembly memory, where
 * comparisons are ten times as fast. Both have the same layout: the row numbers to compare, the results, the query,
 * then the rows.
 */

import {
  computeFloatDotProducts,
  computeHammingDistances,
  computeInt8DotProducts,
  type KernelArgs,
} from './javascript-kernel.ts';
import { type DistanceKernel, MAX_PAGES, makeKernel, PAGE_BYTES } from './kernel.ts';

export type Quantization = 'float' | 'byte' | 'bit';

/** The minimum number of rows that one call of `computeDistances` can handle. */
const MIN_BATCH_SIZE = 64;
/** Rows are aligned to this many bytes, the width of a SIMD register. */
const ROW_ALIGNMENT = 16;
const MAX_NON_WASM_BYTES = 2 ** 16;
const MAX_MEMORY_BYTES = PAGE_BYTES * MAX_PAGES;
/** In int8 quantization, the component with the largest magnitude maps to ±127. */
const INT8_MAX = 127;
const { fround } = Math;

/** A row's length in bytes, and how many of those bytes the kernel's main loop handles (see kernel.ts). */
interface RowSize {
  readonly totalBytes: number;
  readonly mainLoopBytes: number;
}

/** Returns the size of a stored vector in bytes, as `rawBytesOf` returns it. */
export function rowBytes(quantization: Quantization, dimension: number): number {
  return rowSize(quantization, dimension).totalBytes;
}

function rowSize(quantization: Quantization, dimension: number): RowSize {
  if (quantization === 'float') return { totalBytes: dimension * 4, mainLoopBytes: (dimension & ~7) * 4 };
  const totalBytes = quantization === 'byte' ? dimension : Math.ceil(dimension / 64) * 8;
  return {
    totalBytes,
    mainLoopBytes:
      quantization === 'byte' ? Math.ceil(totalBytes / ROW_ALIGNMENT) * ROW_ALIGNMENT : totalBytes,
  };
}

export class VectorRows {
  readonly quantization: Quantization;
  readonly dimension: number;
  /** The maximum number of rows for one call of `computeDistances`. */
  readonly batchSize: number;
  /** The input of `computeDistances`: the row numbers to compare with the query. */
  rowsToCompare!: Int32Array;
  /** The output of `computeDistances`: the distance for each row in `rowsToCompare`. */
  readonly distances: Float64Array;
  readonly #rowSize: RowSize;
  readonly #stride: number;
  /** The byte offset of the query vector. The rows follow it. */
  readonly #querySlotOffset: number;
  #bytes!: Uint8Array;
  #integerResults!: Int32Array;
  #floatResults!: Float32Array;
  #kernel: DistanceKernel | undefined;
  #count = 0;
  /** Each row's largest absolute component, which is the scale for int8 quantization. */
  #quantizationRanges = new Float32Array(1);
  /**
   * The byte offset of the current query, which may be a stored row. `#queryQuantizationRange` is its largest absolute component.
   */
  #activeQueryOffset = 0;
  #queryQuantizationRange = 0;

  constructor(quantization: Quantization, dimension: number, batch = MIN_BATCH_SIZE) {
    this.quantization = quantization;
    this.dimension = dimension;
    this.batchSize = Math.max(MIN_BATCH_SIZE, batch);
    this.distances = new Float64Array(this.batchSize);
    this.#rowSize = rowSize(quantization, dimension);
    this.#stride = Math.ceil(this.#rowSize.totalBytes / ROW_ALIGNMENT) * ROW_ALIGNMENT;
    this.#querySlotOffset = this.batchSize * 8;
    this.#switchBuffer(new ArrayBuffer(this.#bytesNeededFor(1)));
  }

  get count(): number {
    return this.#count;
  }

  /** The maximum number of rows that fit in memory. */
  get maxRows(): number {
    return Math.floor((MAX_MEMORY_BYTES - this.#querySlotOffset) / this.#stride) - 1;
  }

  /** How much memory the rows take. */
  get heapBytes(): number {
    return this.#bytes.length + this.#quantizationRanges.length * 4;
  }

  /** Adds a unit vector and returns its row. */
  add(unit: Float32Array): number {
    const row = this.#allocateRow();
    this.#quantizationRanges[row] = this.#writeQuantized(this.#rowOffset(row), unit);
    return row;
  }

  /** Adds a vector that is already quantized, in the format that `rawBytesOf` returns. */
  addRaw(raw: Uint8Array, range: number): number {
    const row = this.#allocateRow();
    this.#bytes.set(raw.subarray(0, this.#rowSize.totalBytes), this.#rowOffset(row));
    this.#quantizationRanges[row] = range;
    return row;
  }

  /** Removes a row; the last one takes its place. */
  removeAt(row: number): void {
    const last = --this.#count;
    const from = this.#rowOffset(last);
    this.#bytes.copyWithin(this.#rowOffset(row), from, from + this.#stride);
    this.#quantizationRanges[row] = this.#quantizationRanges[last]!;
  }

  /** Returns a row's stored bytes, as a view that is only valid until the rows change. */
  rawBytesOf(row: number): Uint8Array {
    const at = this.#rowOffset(row);
    return this.#bytes.subarray(at, at + this.#rowSize.totalBytes);
  }

  /** Returns a row's largest absolute component, or 0 for binary quantization. */
  quantizationRangeOf(row: number): number {
    return this.#quantizationRanges[row]!;
  }

  /** Returns a row as floats. For quantized rows, the result is an approximation of the original. */
  dequantize(row: number): Float32Array {
    const { buffer } = this.#bytes;
    const at = this.#rowOffset(row);
    if (this.quantization === 'float') return new Float32Array(buffer, at, this.dimension).slice();
    const components = new Float32Array(this.dimension);
    const range = this.quantizationRangeOf(row);
    const signed = new Int8Array(buffer, at, this.#stride);
    for (let i = 0; i < components.length; i++)
      if (this.quantization === 'bit') components[i] = ((signed[i >> 3]! >> (i & 7)) & 1) * 2 - 1;
      else components[i] = fround(signed[i]! * range) / INT8_MAX;
    return components;
  }

  /** Sets the vector that `computeDistances` measures distances to. */
  setQuery(unit: Float32Array): void {
    this.#activeQueryOffset = this.#querySlotOffset;
    this.#queryQuantizationRange = this.#writeQuantized(this.#querySlotOffset, unit);
  }

  /** Uses a stored row as the query. This is only valid until the rows change. */
  setQueryRow(row: number): void {
    this.#activeQueryOffset = this.#rowOffset(row);
    this.#queryQuantizationRange = this.quantizationRangeOf(row);
  }

  /**
   * Computes the distance from the query to each of the first `count` rows in `rowsToCompare`. A NaN distance becomes Infinity.
   */
  computeDistances(count: number): void {
    if (this.quantization === 'float') this.#compareFloats(count);
    else if (this.quantization === 'byte') this.#compareBytes(count);
    else this.#compareBits(count);
  }

  clone(): VectorRows {
    const copy = new VectorRows(this.quantization, this.dimension, this.batchSize);
    copy.reserve(this.#count);
    copy.#bytes.set(this.#bytes.subarray(0, this.#bytesNeededFor(this.#count)));
    copy.#quantizationRanges = this.#quantizationRanges.slice();
    copy.#count = this.#count;
    return copy;
  }

  /** Compares `count` rows with the query, in WebAssembly if the rows are stored there and in JavaScript otherwise. */
  #runKernel(
    name: Exclude<keyof DistanceKernel, 'memory'>,
    plain: (comparison: KernelArgs) => void,
    count: number,
  ): void {
    if (this.#kernel === undefined) plain(this.#kernelArgs(count));
    else {
      const { totalBytes, mainLoopBytes } = this.#rowSize;
      this.#kernel[name](
        this.#activeQueryOffset,
        this.#rowOffset(0),
        this.#stride,
        mainLoopBytes,
        totalBytes,
        0,
        this.batchSize * 4,
        count,
      );
    }
  }

  #compareFloats(count: number): void {
    this.#runKernel('dotFloats', computeFloatDotProducts, count);
    for (let i = 0; i < count; i++) this.distances[i] = cosineToDistance(this.#floatResults[i]!);
  }

  #compareBytes(count: number): void {
    this.#runKernel('dotBytes', computeInt8DotProducts, count);
    const scale = fround(this.#queryQuantizationRange / INT8_MAX);
    for (let i = 0; i < count; i++) {
      const range = fround(this.#quantizationRanges[this.rowsToCompare[i]!]! / INT8_MAX);
      const found = cosineToDistance(fround(fround(this.#integerResults[i]!) * fround(scale * range)));
      this.distances[i] = Math.max(found, 0);
    }
  }

  #compareBits(count: number): void {
    this.#runKernel('differingBits', computeHammingDistances, count);
    for (let i = 0; i < count; i++)
      this.distances[i] = fround((this.#integerResults[i]! * 2) / this.dimension);
  }

  #kernelArgs(count: number) {
    return {
      buffer: this.#bytes.buffer as ArrayBuffer,
      queryOffset: this.#activeQueryOffset,
      rowsOffset: this.#rowOffset(0),
      stride: this.#stride,
      length: this.#rowSize.totalBytes,
      ids: this.rowsToCompare,
      results: this.quantization === 'float' ? this.#floatResults : this.#integerResults,
      count,
    };
  }

  /** Quantizes a unit vector, stores it at byte offset `at`, and returns its largest absolute component. */
  #writeQuantized(at: number, unit: Float32Array): number {
    const { buffer } = this.#bytes;
    if (this.quantization === 'bit') {
      this.#bytes.fill(0, at, at + this.#stride);
      for (let i = 0; i < unit.length; i++) if (unit[i]! > 0) this.#bytes[at + (i >> 3)]! |= 1 << (i & 7);
      return 0;
    }
    let range = 0;
    for (let i = 0; i < unit.length; i++) if (Math.abs(unit[i]!) > range) range = Math.abs(unit[i]!);
    if (this.quantization === 'float') new Float32Array(buffer, at, unit.length).set(unit);
    else {
      const scale = range === 0 ? 0 : fround(INT8_MAX / range);
      const row = new Int8Array(buffer, at, unit.length);
      for (let i = 0; i < unit.length; i++) row[i] = roundHalfAwayFromZero(fround(unit[i]! * scale));
    }
    return range;
  }

  #rowOffset(row: number): number {
    return this.#querySlotOffset + (row + 1) * this.#stride;
  }

  #bytesNeededFor(count: number): number {
    return this.#rowOffset(count);
  }

  #allocateRow(): number {
    this.reserve(this.#count + 1);
    return this.#count++;
  }

  /** Allocates room for `count` rows. @throws RangeError if memory runs out, leaving the rows unchanged */
  reserve(count: number): void {
    const needed = this.#bytesNeededFor(count);
    if (count > this.#quantizationRanges.length) {
      const ranges = new Float32Array(Math.max(count, this.#quantizationRanges.length * 2));
      ranges.set(this.#quantizationRanges);
      this.#quantizationRanges = ranges;
    }
    if (needed <= this.#bytes.length) return;
    const pages = Math.min(MAX_PAGES, Math.ceil((needed * 1.125) / PAGE_BYTES));
    if (this.#kernel !== undefined) {
      const { memory } = this.#kernel;
      memory.grow(pages - memory.buffer.byteLength / PAGE_BYTES);
      this.#createViews(memory.buffer);
      return;
    }
    this.#kernel = needed > MAX_NON_WASM_BYTES ? makeKernel(pages) : undefined;
    this.#switchBuffer(
      this.#kernel?.memory.buffer ?? new ArrayBuffer(Math.max(needed, this.#bytes.length * 2)),
    );
  }

  /** Switches to a new buffer, and copies the old contents into it. */
  #switchBuffer(buffer: ArrayBuffer): void {
    const before = this.#bytes;
    this.#createViews(buffer);
    if (before !== undefined) this.#bytes.set(before);
  }

  #createViews(buffer: ArrayBuffer): void {
    this.#bytes = new Uint8Array(buffer);
    this.rowsToCompare = new Int32Array(buffer, 0, this.batchSize);
    this.#integerResults = new Int32Array(buffer, this.batchSize * 4, this.batchSize);
    this.#floatResults = new Float32Array(buffer, this.batchSize * 4, this.batchSize);
  }
}

/** Rounds halves away from zero, like C's `roundf`. NaN becomes 0 when it is stored. */
function roundHalfAwayFromZero(value: number): number {
  return value < 0 ? -Math.floor(0.5 - value) : Math.floor(value + 0.5);
}

function cosineToDistance(cosine: number): number {
  const distance = fround(1 - cosine);
  return Number.isNaN(distance) ? Number.POSITIVE_INFINITY : distance;
}
