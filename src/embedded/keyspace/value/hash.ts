/**
 * HashValue: the fields of a hash. Up to MAX_FLAT_PAIRS pairs are stored in one flat array, and more in a Dict. Separately,
 * it tracks whether Redis would encode the hash as a listpack, which preserves insertion order. Once a hash is
 * converted to a hashtable, it never converts back.
 */
import { type ByteString, EMPTY } from '../../../base/bytes.ts';
import { Dict } from '../../../base/structs/dict.ts';
import type { PrefetchedSlots } from '../../../base/structs/hash-table/prefetch.ts';
import type { IncrementalWalk } from '../../../base/structs/hash-table/walk.ts';
import type { StringPool } from '../../../base/structs/string-pool.ts';
import { KeyExpiryIndex } from './key-expiry-index.ts';
import type { SizeLimits } from './size-limits.ts';
import type { MeasureOptions, ObjectValue } from './value.ts';
import { sampledStringBytes } from './value-size.ts';

/** Up to this many pairs, searching the array is as fast as a hash lookup (measured: up to 16–32). */
const MAX_FLAT_PAIRS = 24;

/** The engine state needed to write to a hash: the configured size limits, and the pool of interned field names. */
export interface HashEncodingContext {
  readonly config: SizeLimits;
  readonly fieldNames: StringPool;
}

/** Shared by all empty hashes. Adding the first pair allocates a new array. */
const NO_PAIRS: ByteString[] = [];

export class HashValue implements ObjectValue {
  #storage: ByteString[] | Dict<ByteString> = NO_PAIRS;
  #isListpack = true;
  /** The expire times of fields that have a TTL. Undefined if there are none. */
  #fieldExpiries: KeyExpiryIndex | undefined = undefined;
  /** Whether any field has ever had a TTL. If so, a listpack keeps reporting the `listpackex` encoding. */
  #hasHadTtl = false;

  /**
   * Creates a hash from a flat array (field, value, field, value …), taking ownership of the array. Returns undefined
   * if a field is duplicated. `isListpack` is whether Redis would encode it as a listpack.
   */
  static fromPairs(
    pairs: ByteString[],
    isListpack: boolean,
    context: HashEncodingContext,
  ): HashValue | undefined {
    const created = new HashValue();
    created.#isListpack = isListpack;
    if (pairs.length > MAX_FLAT_PAIRS * 2) {
      const dict = toDict(pairs);
      created.#storage = dict;
      return dict.size * 2 === pairs.length ? created : undefined;
    }
    for (let i = 0; i < pairs.length; i += 2) {
      const field = elementAt(pairs, i);
      if (positionOf(pairs, field, i) >= 0) return undefined;
      pairs[i] = context.fieldNames.intern(field);
    }
    created.#storage = pairs.slice();
    return created;
  }

  get type(): 'hash' {
    return 'hash';
  }

  /** The number of fields. */
  get size(): number {
    const body = this.#storage;
    return Array.isArray(body) ? body.length >>> 1 : body.size;
  }

  get(field: ByteString): ByteString | undefined {
    const body = this.#storage;
    if (!Array.isArray(body)) return body.get(field);
    const at = positionOf(body, field);
    return at < 0 ? undefined : body[at + 1];
  }

  prefetchElements(requests: readonly (readonly ByteString[])[]): PrefetchedSlots | undefined {
    const body = this.#storage;
    return Array.isArray(body) ? undefined : body.prefetch(requests.map((argv) => argv[2] ?? EMPTY));
  }

  has(field: ByteString): boolean {
    const body = this.#storage;
    return Array.isArray(body) ? positionOf(body, field) >= 0 : body.has(field);
  }

  /** Sets a field, and returns true if it is new. */
  set(field: ByteString, value: ByteString, context: HashEncodingContext): boolean {
    this.#convertIfTooLong(field, value, context.config);
    const body = this.#storage;
    let isNew = true;
    if (!Array.isArray(body)) isNew = body.set(field, value);
    else {
      const at = positionOf(body, field);
      isNew = at < 0;
      if (isNew) this.#append(body, field, value, context);
      else body[at + 1] = value;
    }
    // Check even if the field isn't new, because the configured limit may have changed.
    this.#convertIfTooManyFields(context.config);
    return isNew;
  }

  /** Sets the field-value pairs in `args`, starting at index `from`. Returns the number of new fields. */
  setPairs(args: readonly ByteString[], from: number, context: HashEncodingContext): number {
    const before = this.size;
    const body = this.#storage;
    if (Array.isArray(body) && args.length - from > 2) this.#setPairsInArray(body, args, from, context);
    else
      for (let i = from; i < args.length; i += 2)
        this.set(elementAt(args, i), elementAt(args, i + 1), context);
    return this.size - before;
  }

  /** Whether any field has a TTL. */
  get hasFieldTtls(): boolean {
    return this.#fieldExpiries !== undefined;
  }

  /** The earliest field expire time as Unix time in ms, or Infinity if no field has a TTL. */
  get earliestExpiryAtMs(): number {
    return this.#fieldExpiries?.earliestAtMs ?? Number.POSITIVE_INFINITY;
  }

  /** Returns a field's expire time as Unix time in ms, or undefined if it has no TTL. */
  expiryOf(field: ByteString): number | undefined {
    return this.#fieldExpiries?.get(field);
  }

  /** Sets the expire time of an existing field. */
  setExpiry(field: ByteString, atMs: number): void {
    this.#fieldExpiries ??= new KeyExpiryIndex();
    this.#hasHadTtl = true;
    // Share the hash's own string, so that HSET followed by HPEXPIREAT, as in an AOF, takes no more memory than HSETEX.
    const body = this.#storage;
    const slot = Array.isArray(body) ? -1 : body.slotOf(field);
    this.#fieldExpiries.set(slot < 0 ? field : this.fieldAt(slot), atMs);
  }

  /** Removes a field's TTL. Returns false if it had none. */
  clearExpiry(field: ByteString): boolean {
    if (this.#fieldExpiries === undefined || !this.#fieldExpiries.delete(field)) return false;
    if (this.#fieldExpiries.size === 0) this.#fieldExpiries = undefined;
    return true;
  }

  /** Deletes the expired fields and returns their names. */
  takeExpired(nowMs: number): readonly ByteString[] {
    const expired: ByteString[] = [];
    while (this.earliestExpiryAtMs < nowMs) {
      const field = this.#fieldExpiries?.earliestKey as ByteString;
      this.delete(field);
      expired.push(field);
    }
    return expired;
  }

  /** Deletes a field. Returns false if it didn't exist. */
  delete(field: ByteString): boolean {
    if (this.#fieldExpiries !== undefined) this.clearExpiry(field);
    const body = this.#storage;
    if (Array.isArray(body)) {
      const position = positionOf(body, field);
      if (position < 0) return false;
      this.#storage = withoutPair(body, position);
      return true;
    }
    const slot = body.slotOf(field);
    if (slot < 0) return false;
    if (this.#isListpack) body.removeKeepingOrder(slot);
    else body.removeAt(slot);
    return true;
  }

  /** Returns the field at a position from 0 to size - 1. Positions are stable until the next delete. */
  fieldAt(position: number): ByteString {
    const body = this.#storage;
    return Array.isArray(body) ? elementAt(body, position * 2) : body.keyAt(position);
  }

  /** The value at a position from 0 to size - 1. */
  valueAt(position: number): ByteString {
    const body = this.#storage;
    return Array.isArray(body) ? elementAt(body, position * 2 + 1) : body.valueAt(position);
  }

  /** Returns a new flat array (field, value, field, value …) in storage order. */
  pairs(): ByteString[] {
    const body = this.#storage;
    if (Array.isArray(body)) return body.slice();
    const pairs: ByteString[] = [];
    for (let slot = 0; slot < body.size; slot++) pairs.push(body.keyAt(slot), body.valueAt(slot));
    return pairs;
  }

  /** A new array of the fields. */
  fields(): ByteString[] {
    const body = this.#storage;
    return Array.isArray(body) ? body.filter((_, i) => i % 2 === 0) : body.keys.slice();
  }

  /** A new array of the values. */
  values(): ByteString[] {
    const body = this.#storage;
    return Array.isArray(body) ? body.filter((_, i) => i % 2 === 1) : body.values.slice();
  }

  /**
   * Visits about `count` fields starting at `cursor`, and returns the next cursor, or 0 at the end. A hash that Redis
   * would encode as a listpack, or that we store as a flat array, is visited in a single call.
   */
  scan(cursor: number, count: number, visit: (field: ByteString, value: ByteString) => void): number {
    const body = this.#storage;
    if (!Array.isArray(body) && !this.#isListpack) return body.scan(cursor, count, visit);
    for (let i = 0; i < this.size; i++) visit(this.fieldAt(i), this.valueAt(i));
    return 0;
  }

  /**
   * Starts an incremental walk over the pairs as they are now. Returns undefined for a flat hash, which is small, and
   * for a hash with field TTLs, because the walk doesn't preserve old expire times.
   */
  startWalk(visit: (field: ByteString, value: ByteString) => void): IncrementalWalk | undefined {
    return Array.isArray(this.#storage) || this.hasFieldTtls ? undefined : this.#storage.startWalk(visit);
  }

  endWalk(): void {
    if (!Array.isArray(this.#storage)) this.#storage.endWalk();
  }

  encoding(): string {
    if (!this.#isListpack) return 'hashtable';
    return this.#hasHadTtl ? 'listpackex' : 'listpack';
  }

  /**
   * Estimates the heap size of the hash. Interned field names are shared between small hashes, so they aren't counted.
   */
  heapBytes({ maxSamples, fieldNames }: MeasureOptions): number {
    const { size } = this;
    const times = this.#fieldExpiries === undefined ? 0 : 300 + 50 * this.#fieldExpiries.size;
    const values = times + sampledStringBytes(size, (index) => this.valueAt(index), maxSamples);
    if (!Array.isArray(this.#storage))
      return 250 + 38 * size + values + sampledStringBytes(size, (index) => this.fieldAt(index), maxSamples);
    const ownName = (index: number): ByteString => {
      const field = this.fieldAt(index);
      return fieldNames.has(field) ? EMPTY : field;
    };
    return 92 + 16 * size + values + sampledStringBytes(size, ownName, maxSamples);
  }

  clone(): HashValue {
    const copy = new HashValue();
    const body = this.#storage;
    copy.#storage = Array.isArray(body) ? body.slice() : body.clone();
    copy.#isListpack = this.#isListpack;
    copy.#fieldExpiries = this.#fieldExpiries?.clone();
    copy.#hasHadTtl = this.#hasHadTtl;
    return copy;
  }

  #convertIfTooLong(field: ByteString, value: ByteString, config: SizeLimits): void {
    if (!this.#isListpack) return;
    const limit = config['hash-max-listpack-value'];
    if (field.length > limit || value.length > limit) this.#isListpack = false;
  }

  #convertIfTooManyFields(config: SizeLimits): void {
    if (this.#isListpack && this.size > config['hash-max-listpack-entries']) this.#isListpack = false;
  }

  #append(body: ByteString[], field: ByteString, value: ByteString, context: HashEncodingContext): void {
    const { length } = body;
    if (length >= MAX_FLAT_PAIRS * 2) {
      this.#storage = toDict(body);
      this.#storage.set(field, value);
      return;
    }
    const grown = growPairArray(body, length + 2);
    grown[length] = context.fieldNames.intern(field);
    grown[length + 1] = value;
    this.#storage = grown;
  }

  /**
   * Sets several field-value pairs in a hash that is stored as a flat array. The array is copied at most once, because
   * the copy is large enough even if every field is new.
   */
  #setPairsInArray(
    body: ByteString[],
    args: readonly ByteString[],
    from: number,
    context: HashEncodingContext,
  ): void {
    const room = body.length + args.length - from;
    if (room > MAX_FLAT_PAIRS * 2) {
      for (let i = from; i < args.length; i += 2)
        this.set(elementAt(args, i), elementAt(args, i + 1), context);
      return;
    }
    let used = body.length;
    let target = body;
    for (let i = from; i < args.length; i += 2) {
      const field = elementAt(args, i);
      const value = elementAt(args, i + 1);
      this.#convertIfTooLong(field, value, context.config);
      const position = positionOf(target, field, used);
      if (position >= 0) {
        target[position + 1] = value;
        continue;
      }
      if (target === body) target = growPairArray(body, room);
      target[used] = context.fieldNames.intern(field);
      target[used + 1] = value;
      used += 2;
    }
    this.#storage = used < target.length ? target.slice(0, used) : target;
    this.#convertIfTooManyFields(context.config);
  }
}

function elementAt(args: readonly ByteString[], position: number): ByteString {
  return args[position]!;
}

function positionOf(pairs: readonly ByteString[], field: ByteString, length = pairs.length): number {
  for (let i = 0; i < length; i += 2) if (pairs[i] === field) return i;
  return -1;
}

/** Copies an array into a longer one of exactly `length` elements. `push` would over-allocate. */
function growPairArray(pairs: readonly ByteString[], length: number): ByteString[] {
  const grown = new Array<ByteString>(length);
  for (let i = 0; i < pairs.length; i++) grown[i] = elementAt(pairs, i);
  return grown;
}

function withoutPair(pairs: readonly ByteString[], position: number): ByteString[] {
  const shorter = new Array<ByteString>(pairs.length - 2);
  for (let i = 0; i < position; i++) shorter[i] = elementAt(pairs, i);
  for (let i = position + 2; i < pairs.length; i++) shorter[i - 2] = elementAt(pairs, i);
  return shorter;
}

function toDict(pairs: readonly ByteString[]): Dict<ByteString> {
  const dict = new Dict<ByteString>();
  for (let i = 0; i < pairs.length; i += 2) dict.set(elementAt(pairs, i), elementAt(pairs, i + 1));
  return dict;
}
