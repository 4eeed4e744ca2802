/**
 * Json: a parsed JSON value. Unlike the result of `JSON.parse`, it keeps 64-bit integers, tells `2` from `2.0`, and
 * keeps the order of all members. Strings and member names are UTF-8 bytes.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { stringHeapBytes } from '../../keyspace/value/value-size.ts';
import { JsonMembers } from './members.ts';

/** A float without a fraction, such as `2.0` or `1e300`. Other floats are plain numbers, which saves an object each. */
export class IntegralFloat {
  readonly value: number;
  constructor(value: number) {
    this.value = value;
  }
}

/** An integer is a `number` if it is safe, and otherwise a `bigint` from -2^63 to 2^64 - 1. */
export type JsonNumber = number | bigint | IntegralFloat;
export type JsonObject = JsonMembers<Json>;
export type Container = Json[] | JsonObject;
export type Json = null | boolean | ByteString | JsonNumber | Container;

/** The type names that JSON.TYPE returns. `number` means a float. */
export type JsonType = 'null' | 'boolean' | 'string' | 'integer' | 'number' | 'array' | 'object';

export function typeOfJson(value: Json): JsonType {
  if (value === null) return 'null';
  if (typeof value === 'boolean') return 'boolean';
  if (typeof value === 'string') return 'string';
  if (isNumber(value)) return isInteger(value) ? 'integer' : 'number';
  return Array.isArray(value) ? 'array' : 'object';
}

export function isNumber(value: Json): value is JsonNumber {
  return typeof value === 'number' || typeof value === 'bigint' || value instanceof IntegralFloat;
}

export function isInteger(value: JsonNumber): boolean {
  return typeof value === 'bigint' || Number.isInteger(value);
}

export function isContainer(value: Json | undefined): value is Container {
  return Array.isArray(value) || value instanceof JsonMembers;
}

export function makeFloat(value: number): JsonNumber {
  return Number.isInteger(value) ? new IntegralFloat(value) : value;
}

export function makeInteger(value: bigint): JsonNumber {
  return value >= Number.MIN_SAFE_INTEGER && value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
}

/** Returns a number's value, which `<` and `>` compare exactly. */
export function numericValue(value: JsonNumber): number | bigint {
  return value instanceof IntegralFloat ? value.value : value;
}

export function cloneJson(value: Json): Json {
  if (Array.isArray(value)) return value.map(cloneJson);
  return value instanceof JsonMembers ? value.map(cloneJson) : value;
}

/** Compares deeply, ignoring the order of members. With `isStrict`, an integer never equals a float. */
export function areEqual(a: Json, b: Json | undefined, isStrict: boolean): boolean {
  if (a === b) return true;
  if (b === undefined) return false;
  if (isNumber(a) && isNumber(b)) {
    const [x, y] = [numericValue(a), numericValue(b)];
    return x <= y && x >= y && (!isStrict || isInteger(a) === isInteger(b));
  }
  if (Array.isArray(a))
    return Array.isArray(b) && a.length === b.length && a.every((each, i) => areEqual(each, b[i], isStrict));
  if (!(a instanceof JsonMembers && b instanceof JsonMembers) || a.size !== b.size) return false;
  for (const [name, member] of a) if (!areEqual(member, b.get(name), isStrict)) return false;
  return true;
}

/** Sizes in V8's heap: a reference, a boxed number, an empty array, an empty object, and a member's share of the index. */
const V8_HEAP_BYTES = { slot: 8, boxed: 16, array: 48, object: 88, member: 8 } as const;

/** Matches the characters that JSON text must escape. */
export const NEEDS_ESCAPE_PATTERN = /["\\\x00-\x1f]/g;

/**
 * Estimates a value's heap size, without its elements. A string also counts its escapes, so that the JSON text of a
 * value is never more than twice as long as the estimate.
 */
export function shallowHeapBytes(value: Json): number {
  if (typeof value === 'string')
    return V8_HEAP_BYTES.slot + stringHeapBytes(value) + escapeOverheadBytes(value);
  if (typeof value === 'number')
    return V8_HEAP_BYTES.slot + ((value | 0) === value ? 0 : V8_HEAP_BYTES.boxed);
  if (value === null || typeof value === 'boolean') return V8_HEAP_BYTES.slot;
  if (isNumber(value)) return V8_HEAP_BYTES.slot + 3 * V8_HEAP_BYTES.boxed;
  return V8_HEAP_BYTES.slot + (Array.isArray(value) ? V8_HEAP_BYTES.array : V8_HEAP_BYTES.object);
}

/** A control character can take six bytes as text, so it counts as three. */
function escapeOverheadBytes(text: ByteString): number {
  let count = 0;
  for (let at = text.search(NEEDS_ESCAPE_PATTERN); at >= 0 && at < text.length; at++)
    if (text.charCodeAt(at) < 0x20) count += 2;
  return count;
}

/** Estimates the heap size of an object's member, without its value. */
export function memberBytes(name: ByteString): number {
  return V8_HEAP_BYTES.member + shallowHeapBytes(name);
}

/** Estimates the heap size of a value with all its elements. */
export function deepHeapBytes(value: Json): number {
  let sum = shallowHeapBytes(value);
  if (Array.isArray(value)) for (const element of value) sum += deepHeapBytes(element);
  else if (value instanceof JsonMembers)
    value.forEach((member, name) => {
      sum += memberBytes(name) + deepHeapBytes(member);
    });
  return sum;
}
