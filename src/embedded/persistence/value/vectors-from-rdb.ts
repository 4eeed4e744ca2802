/** Builds a vector set from its parsed RDB form. Links that aren't mutual are dropped. */

import type { RdbVectorElement, RdbVectorSet } from '../../rdb/value/rdb-value.ts';
import { type Quantization, rowBytes } from '../../vector/search/rows.ts';
import { VectorSet } from '../../vector/vector-set.ts';
import type { ValueResult } from './value-result.ts';

/** Sanity limits. No server writes larger values, and accepting them would allocate too much memory. */
const MAX_LINKS_PER_ELEMENT = 4096;
const MAX_HNSW_LAYERS = 64;
/** The estimated heap size of an element, without its strings. */
const ELEMENT_HEAP_BYTES = 150;

/** Builds the vector set, or reports why its data is invalid. `id` is the new set's unique number within its engine. */
export function vectorSetFromRdb(
  rdb: RdbVectorSet,
  id: number,
  reserveHeap?: (bytes: number) => void,
): ValueResult {
  const problem = findValidationError(rdb);
  if (problem !== undefined) return { problem };
  if (rdb.elements.length === 0) return 'empty';
  try {
    return buildVectorSet(rdb, id, reserveHeap);
  } catch (error) {
    if (error instanceof RangeError) return { problem: 'there is not enough memory for a vector set' };
    throw error;
  }
}

function buildVectorSet(rdb: RdbVectorSet, id: number, reserveHeap?: (bytes: number) => void): ValueResult {
  const { dimension, precision, linksPerElement: links, projection, elements } = rdb;
  const form = {
    dimension,
    quantization: precision,
    links,
    projection: projection && projectionFromRdb(projection),
  };
  const set = new VectorSet(form, id);
  const indexes = new Map<number, number>();
  for (let at = elements.length - 1; at >= 0; at--) {
    const each = elements.at(at) as RdbVectorElement;
    reserveHeap?.(ELEMENT_HEAP_BYTES + each.element.length + each.attributes.length);
    if (each.vector.length !== rowBytes(precision satisfies Quantization, dimension))
      return { problem: 'a vector has the wrong size' };
    if (each.links.length === 0 || each.links.length > MAX_HNSW_LAYERS)
      return { problem: 'an element of a vector set has the wrong number of layers' };
    if (set.indexOf(each.element) >= 0) return { problem: 'a vector set has an element twice' };
    if (indexes.has(each.sequenceNumber))
      return { problem: 'a vector set has two elements with the same ID' };
    indexes.set(each.sequenceNumber, set.size);
    set.restore({ ...each, raw: each.vector }, each.links.length);
  }
  const { graph } = set;
  for (const { sequenceNumber, links: ofLayers } of elements)
    for (const [level, linked] of ofLayers.entries()) {
      const index = indexes.get(sequenceNumber) as number;
      const others = new Set(linked.map((other) => indexes.get(other) ?? index));
      others.delete(index);
      graph.layers[level]?.setLinks(index, [...others]);
    }
  graph.finishLoading();
  return { value: set };
}

function findValidationError({ dimension, linksPerElement, projection }: RdbVectorSet): string | undefined {
  if (dimension === 0) return 'a vector set has no dimensions';
  if (linksPerElement < 2 || linksPerElement > MAX_LINKS_PER_ELEMENT)
    return 'a vector set has the wrong number of links';
  if (projection !== undefined && projection.matrix.length !== projection.inputs * dimension * 4)
    return 'the projection of a vector set has the wrong size';
  return undefined;
}

function projectionFromRdb({ inputs, matrix }: { readonly inputs: number; readonly matrix: Buffer }) {
  return { inputDimension: inputs, matrix: new Float32Array(Uint8Array.from(matrix).buffer) };
}
