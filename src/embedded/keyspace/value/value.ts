/**
 * Value: the value stored at a key. A string is a ByteString, a number after commands such as INCR, or a StringBuffer
 * after it was modified in place. Each collection type is a class whose `type` property holds its Redis type name.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { WRONG_TYPE } from '../../../base/error-reply.ts';
import type { PrefetchedSlots } from '../../../base/structs/hash-table/prefetch.ts';
import type { StringPool } from '../../../base/structs/string-pool.ts';
import type { SizeLimits } from './size-limits.ts';

/** The types that Redis implements in its bundled modules, by the names that TYPE returns. */
export type ModuleTypeName = 'vectorset' | 'ReJSON-RL';

/** Every data type. If you add one, the compiler lists the code that must handle it (see ../typed-value.ts). */
export type TypeName = 'string' | 'list' | 'set' | 'zset' | 'hash' | 'stream' | ModuleTypeName;

/** Options for measuring a value's size. */
export interface MeasureOptions {
  /** The maximum number of elements to sample, or 0 to measure all of them. */
  readonly maxSamples: number;
  /** The interned hash field names, which aren't counted because all hashes share them. */
  readonly fieldNames: Pick<StringPool, 'has'>;
}

/** The interface implemented by every value that is stored as an object. */
export interface ObjectValue {
  readonly type: TypeName;
  /** Returns the encoding name for OBJECT ENCODING. */
  encoding(config: SizeLimits): string;
  /** A deep copy that shares nothing mutable. */
  clone(): ObjectValue;
  /** Prefetches the elements of a large collection that upcoming requests will look up (see embedded/network/prefetch.ts). */
  prefetchElements?(requests: readonly (readonly ByteString[])[]): PrefetchedSlots | undefined;
  /** Returns the estimated heap size (see value-size.ts). */
  heapBytes(measuring: MeasureOptions): number;
}

/** A value of a module type, such as a vector set. */
export interface ModuleValue<Name extends ModuleTypeName> extends ObjectValue {
  readonly type: Name;
  /** The number of elements, which decides whether a snapshot writes the value in several steps. */
  readonly size: number;
  /** Returns the strings that DEBUG DIGEST hashes for each element. */
  digestStrings(): Iterable<readonly [string, string]>;
}

/** Any object with a selected database, such as Context. The lookup helpers need nothing more. */
export interface DatabaseContext {
  readonly db: {
    lookUpForRead(key: ByteString): Value | undefined;
    lookUpForWrite(key: ByteString): Value | undefined;
  };
}

/** The rough size of one collection element, also used to express a string's length in elements. */
export const BYTES_PER_ELEMENT = 48;

export type Value = ByteString | number | ObjectValue;

export function typeOf(value: Value): TypeName {
  return typeof value === 'object' ? value.type : 'string';
}

/** Returns the number of elements in a value. A string counts as one element per BYTES_PER_ELEMENT bytes. */
export function elementCount(value: ObjectValue): number {
  const { size, length = 0 } = value as { readonly size?: number; readonly length?: number };
  return size ?? (value.type === 'string' ? length / BYTES_PER_ELEMENT : length);
}

/** Roughly estimates the bytes freed by deleting a value, ignoring the string contents of a collection's elements. */
export function estimateFreedBytes(value: Value): number {
  if (typeof value === 'object') return BYTES_PER_ELEMENT * (1 + elementCount(value));
  return BYTES_PER_ELEMENT + (typeof value === 'string' ? value.length : 0);
}

export function cloneValue(value: Value): Value {
  return typeof value === 'object' ? value.clone() : value;
}

/**
 * Asserts that a value is missing or an instance of the given class.
 * @throws ErrorReply WRONGTYPE if the key holds another type
 */
export function expectClass<T extends ObjectValue>(
  value: Value | undefined,
  type: abstract new (...args: never[]) => T,
): T | undefined {
  if (value === undefined || value instanceof type) return value as T | undefined;
  throw WRONG_TYPE;
}

export function isStream(value: Value | undefined): boolean {
  return typeof value === 'object' && value.type === 'stream';
}
