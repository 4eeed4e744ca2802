/**
 * JsonDocument: the value of a JSON key. All changes go through this class, which keeps a running estimate of the
 * document's size. So the cost of a change depends on the values that it adds and removes, not on the whole document.
 */

import type { ByteString } from '../../../base/bytes.ts';
import { BYTES_PER_ELEMENT, type ModuleValue } from '../../keyspace/value/value.ts';
import { formatJson } from './format.ts';
import { cloneJson, deepHeapBytes, type Json, type JsonObject, memberBytes } from './json.ts';
import { JsonMembers } from './members.ts';

/** A value in a document, with the way to it from the root. */
export interface PathMatch {
  readonly value: Json;
  /** The array or object that contains the value. Undefined for the root. */
  readonly parent: PathMatch | undefined;
  readonly key: ByteString | number;
  /** The number of arrays and objects around the value. */
  readonly depth: number;
}

/** The overhead of the document object itself. */
const DOCUMENT_OVERHEAD_BYTES = 40;

export class JsonDocument implements ModuleValue<'ReJSON-RL'> {
  readonly type = 'ReJSON-RL';
  #root: Json;
  #bytes: number;

  constructor(root: Json, bytes = deepHeapBytes(root)) {
    this.#root = root;
    this.#bytes = bytes;
  }

  get root(): Json {
    return this.#root;
  }

  /** The estimated heap size of the root value. */
  get bytes(): number {
    return this.#bytes;
  }

  get size(): number {
    return Math.ceil(this.#bytes / BYTES_PER_ELEMENT);
  }

  /** Returns the value that is now in the place of a match, or undefined if an earlier change has removed that place. */
  currentValueAt({ parent, key }: PathMatch): Json | undefined {
    if (parent === undefined) return this.#root;
    const container = this.currentValueAt(parent);
    if (typeof key === 'number') return Array.isArray(container) ? container[key] : undefined;
    return container instanceof JsonMembers ? container.get(key) : undefined;
  }

  /** Replaces the value in the place of a match, which must still exist. */
  replace(match: PathMatch, value: Json, bytes = deepHeapBytes(value)): void {
    const { parent, key } = match;
    if (parent === undefined) {
      this.#root = value;
      this.#bytes = bytes;
      return;
    }
    this.#bytes += bytes - deepHeapBytes(this.currentValueAt(match) as Json);
    const container = this.currentValueAt(parent);
    if (typeof key === 'number') (container as Json[])[key] = value;
    else (container as JsonObject).set(key, value);
  }

  /** Adds or replaces a member of an object in this document. */
  setMember(object: JsonObject, name: ByteString, value: Json): void {
    const old = object.get(name);
    this.#bytes += deepHeapBytes(value) + (old === undefined ? memberBytes(name) : -deepHeapBytes(old));
    object.set(name, value);
  }

  deleteMember(object: JsonObject, name: ByteString): void {
    const old = object.get(name);
    if (old === undefined) return;
    this.#bytes -= memberBytes(name) + deepHeapBytes(old);
    object.delete(name);
  }

  /** Inserts values into an array in this document, before the given index. */
  insert(array: Json[], index: number, values: readonly Json[]): void {
    const moved = array.splice(index);
    for (const value of values) {
      this.#bytes += deepHeapBytes(value);
      array.push(value);
    }
    for (const value of moved) array.push(value);
  }

  /** Removes `count` elements from an array in this document, and returns them. */
  remove(array: Json[], index: number, count: number): readonly Json[] {
    const removed = array.splice(index, count);
    for (const value of removed) this.#bytes -= deepHeapBytes(value);
    return removed;
  }

  /** Removes the elements with the given indexes from an array in this document, in one pass. */
  removeAll(array: Json[], indexes: ReadonlySet<number | ByteString>): void {
    let kept = array.length;
    for (const index of indexes) kept = Math.min(kept, index as number);
    for (let at = kept; at < array.length; at++) {
      const value = array[at] as Json;
      if (indexes.has(at)) this.#bytes -= deepHeapBytes(value);
      else array[kept++] = value;
    }
    array.length = kept;
  }

  encoding(): string {
    return 'raw';
  }

  heapBytes(): number {
    return DOCUMENT_OVERHEAD_BYTES + this.#bytes;
  }

  clone(): JsonDocument {
    return new JsonDocument(cloneJson(this.#root), this.#bytes);
  }

  digestStrings(): Iterable<readonly [string, string]> {
    return [['', formatJson(this.#root)]];
  }
}
