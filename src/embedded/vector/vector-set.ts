/**
 * The vector set data type: named elements, each with a vector and optional attributes. An element's "place" is its
 * index, which is also the row of its vector. Small sets are searched with a linear scan, and larger ones with an HNSW
 * graph.
 */
import { type ByteString, EMPTY } from '../../base/bytes.ts';
import { WRONG_TYPE } from '../../base/error-reply.ts';
import { KeyTable } from '../../base/structs/key-table.ts';
import type { DatabaseContext, MeasureOptions, ModuleValue, Value } from '../keyspace/value/value.ts';
import { sampledStringBytes } from '../keyspace/value/value-size.ts';
import { HnswGraph, type SearchOptions } from './search/graph.ts';
import type { NearestRows } from './search/link.ts';
import { type Quantization, VectorRows } from './search/rows.ts';
import { scanRows } from './search/scan.ts';
import { normalise, type Projection, project } from './search/unit-vector.ts';

/** Sets up to this size are searched with a linear scan, which is exact and no slower than the graph. */
const MAX_LINEAR_SCAN_SIZE = 1000;

/** The settings of a vector set, which are fixed when it is created. */
export interface VectorSettings {
  readonly dimension: number;
  readonly quantization: Quantization;
  /** The number of links that a new element gets in the graph (the M option). */
  readonly links: number;
  /** Reduces input vectors to `dimension`, if the set was created with REDUCE. */
  readonly projection: Projection | undefined;
}

/** An element to add or change. */
export interface NewElement {
  readonly element: ByteString;
  /**
   * The element's vector. Its length must be the set's dimension or, if the set has a projection (REDUCE), the
   * projection's input dimension.
   */
  readonly vector: Float32Array;
  /** The search effort for finding the element's neighbours (the EF option). */
  readonly ef: number;
  /** The element's JSON attributes. If undefined, an existing element keeps its current attributes. */
  readonly attributes: ByteString | undefined;
}

/** An element in its stored form. */
export interface StoredElement {
  readonly element: ByteString;
  /** The normalized, quantized vector. `range` and `norm` are the scale factors that restore the original values. */
  readonly raw: Uint8Array;
  readonly range: number;
  readonly norm: number;
  /** A sequence number, which increases each time an element is added or replaced. */
  readonly sequenceNumber: number;
  /** The element's JSON attributes, or an empty string if it has none. */
  readonly attributes: ByteString;
}

export class VectorSet implements ModuleValue<'vectorset'> {
  readonly type = 'vectorset';
  readonly settings: VectorSettings;
  /** An ID that is unique within the engine. VINFO reports it as `vset-uid`. */
  readonly id: number;
  #elements = new KeyTable();
  #graph: HnswGraph;
  /** Parallel arrays, indexed by place: each element's original vector length, sequence number and attributes. */
  #norms: number[] = [];
  #sequenceNumbers: number[] = [];
  #attributes: ByteString[] = [];
  #attributeCount = 0;
  #lastSequenceNumber = 0;

  constructor(settings: VectorSettings, id: number) {
    this.settings = settings;
    this.id = id;
    this.#graph = new HnswGraph(
      new VectorRows(settings.quantization, settings.dimension, settings.links * 2 + 1),
      settings.links,
    );
  }

  get size(): number {
    return this.#elements.size;
  }

  /** How many elements have attributes. */
  get attributeCount(): number {
    return this.#attributeCount;
  }

  /** The highest sequence number assigned so far. */
  get lastSequenceNumber(): number {
    return this.#lastSequenceNumber;
  }

  /** Tries to allocate room for one more element, and returns whether that succeeded. */
  tryReserve(): boolean {
    if (this.size >= this.#vectors.maxRows) return false;
    try {
      this.#graph.reserve();
      return true;
    } catch (error) {
      if (error instanceof RangeError) return false;
      throw error;
    }
  }

  get graph(): HnswGraph {
    return this.#graph;
  }

  get #vectors(): VectorRows {
    return this.#graph.vectors;
  }

  /** Returns an element's place, or -1 if it isn't in the set. */
  indexOf(element: ByteString): number {
    return this.#elements.find(element);
  }

  elementAt(index: number): ByteString {
    return this.#elements.keyAt(index);
  }

  attributesAt(index: number): ByteString {
    return this.#attributes[index]!;
  }

  sequenceNumberAt(index: number): number {
    return this.#sequenceNumbers[index]!;
  }

  /** Returns the index of every element, ordered from the oldest element to the newest. */
  indexesByAge(): number[] {
    return this.#sequenceNumbers
      .map((_, index) => index)
      .sort((a, b) => this.sequenceNumberAt(a) - this.sequenceNumberAt(b));
  }

  storedElementAt(index: number): StoredElement {
    return {
      element: this.elementAt(index),
      raw: this.#vectors.rawBytesOf(index),
      range: this.#vectors.quantizationRangeOf(index),
      norm: this.#norms[index]!,
      sequenceNumber: this.#sequenceNumbers[index]!,
      attributes: this.attributesAt(index),
    };
  }

  /** Adds an element, or replaces its vector if it exists. Returns true if the element is new. */
  add({ element, vector, ef, attributes }: NewElement, random: () => number): boolean {
    const before = this.indexOf(element);
    const stored = before < 0 ? EMPTY : this.attributesAt(before);
    if (before >= 0) this.removeAt(before);
    const { components, norm } = normalise(this.#project(vector));
    const index = this.#vectors.add(components);
    this.#registerElement({
      element,
      norm,
      sequenceNumber: this.#lastSequenceNumber + 1,
      attributes: attributes ?? stored,
    });
    this.#graph.add(index, ef, random());
    return before < 0;
  }

  /**
   * Adds an element from an RDB file or DUMP payload, without links. `height` is the number of graph layers it belongs
   * to.
   */
  restore(stored: StoredElement, height: number): void {
    const index = this.#vectors.addRaw(stored.raw, stored.range);
    this.#registerElement(stored);
    this.#graph.addUnlinked(index, height);
  }

  removeAt(index: number): void {
    if (this.attributesAt(index) !== EMPTY) this.#attributeCount--;
    const last = this.#elements.removeAt(index);
    for (const column of [this.#norms, this.#sequenceNumbers] as number[][]) column[index] = column[last]!;
    this.#attributes[index] = this.#attributes[last]!;
    for (const column of [this.#norms, this.#sequenceNumbers, this.#attributes]) column.pop();
    this.#graph.remove(index);
  }

  setAttributes(index: number, attributes: ByteString): void {
    this.#attributeCount += Number(attributes !== EMPTY) - Number(this.attributesAt(index) !== EMPTY);
    this.#attributes[index] = attributes;
  }

  /**
   * Returns an element's vector, scaled back to its original length. With binary quantization, each component is just 1
   * or -1.
   */
  vectorAt(index: number): Float32Array {
    const components = this.#vectors.dequantize(index);
    const length = this.#norms[index]!;
    return this.settings.quantization === 'bit'
      ? components
      : components.map((component) => component * length);
  }

  /**
   * Finds the elements nearest to a vector, which has either the set's dimension or its projection's input dimension.
   */
  search(vector: Float32Array, options: SearchOptions & { readonly isExact: boolean }): NearestRows {
    this.#vectors.setQuery(normalise(this.#project(vector)).components);
    if (options.isExact || this.size <= MAX_LINEAR_SCAN_SIZE)
      return scanRows(this.#vectors, options, (index) => this.#sequenceNumbers[index]!);
    return this.#graph.search(options);
  }

  /** The distances from one element to others. */
  distancesFrom(index: number, others: ArrayLike<number>): number[] {
    this.#vectors.setQueryRow(index);
    this.#vectors.rowsToCompare.set(others);
    this.#vectors.computeDistances(others.length);
    return [...this.#vectors.distances.subarray(0, others.length)];
  }

  encoding(): string {
    return 'raw';
  }

  *digestStrings(): Iterable<readonly [string, string]> {
    for (let index = 0; index < this.size; index++) {
      const { element, raw, attributes } = this.storedElementAt(index);
      yield [element, Buffer.from(raw).latin1Slice() + attributes];
    }
  }

  heapBytes({ maxSamples }: MeasureOptions): number {
    const { size } = this;
    const texts =
      sampledStringBytes(size, (index) => this.elementAt(index), maxSamples) +
      sampledStringBytes(size, (index) => this.attributesAt(index), maxSamples);
    return 900 + 40 * size + texts + this.#vectors.heapBytes + this.#graph.heapBytes;
  }

  clone(): VectorSet {
    const copy = new VectorSet(this.settings, this.id);
    copy.#elements = this.#elements.clone();
    copy.#graph = this.#graph.clone(this.#vectors.clone());
    copy.#norms = this.#norms.slice();
    copy.#sequenceNumbers = this.#sequenceNumbers.slice();
    copy.#attributes = this.#attributes.slice();
    copy.#attributeCount = this.#attributeCount;
    copy.#lastSequenceNumber = this.#lastSequenceNumber;
    return copy;
  }

  #project(vector: Float32Array): Float32Array {
    const { projection, dimension } = this.settings;
    // As in Redis, a vector that already has the reduced dimension isn't projected.
    return projection === undefined || vector.length === dimension ? vector : project(projection, vector);
  }

  #registerElement({
    element,
    norm,
    sequenceNumber,
    attributes,
  }: Omit<StoredElement, 'raw' | 'range'>): void {
    this.#elements.add(element);
    this.#norms.push(norm);
    this.#sequenceNumbers.push(sequenceNumber);
    this.#attributes.push(attributes);
    if (attributes !== EMPTY) this.#attributeCount++;
    if (sequenceNumber > this.#lastSequenceNumber) this.#lastSequenceNumber = sequenceNumber;
  }
}

/** Looks up a vector set for reading. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpVectorSetForRead(keys: DatabaseContext, key: ByteString): VectorSet | undefined {
  return expectVectorSet(keys.db.lookUpForRead(key));
}

/** Looks up a vector set for writing. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpVectorSetForWrite(keys: DatabaseContext, key: ByteString): VectorSet | undefined {
  return expectVectorSet(keys.db.lookUpForWrite(key));
}

function expectVectorSet(value: Value | undefined): VectorSet | undefined {
  if (value === undefined || value instanceof VectorSet) return value;
  throw WRONG_TYPE;
}
