/**
 * SetValue: a set, with the same encodings as in Redis. A small set of integers is a sorted intset; any other set
 * becomes a hash table, and never converts back. Newer versions also have a listpack encoding for small sets, which
 * preserves insertion order. Members are indexed from 0 to size - 1, so random picks and pops are O(1). Deleting from a
 * hash table may move the last member into the freed index.
 */
import { type ByteString, bytes, EMPTY } from '../../../base/bytes.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import type { PrefetchedSlots } from '../../../base/structs/hash-table/prefetch.ts';
import type { IncrementalWalk } from '../../../base/structs/hash-table/walk.ts';
import { IntSet, type WideInt } from '../../../base/structs/int-set.ts';
import { KeySet } from '../../../base/structs/key-set.ts';
import type { SizeLimits } from './size-limits.ts';
import { type DatabaseContext, expectClass, type MeasureOptions, type ObjectValue } from './value.ts';
import { sampledStringBytes } from './value-size.ts';

/** The settings that determine a set's encoding. `set-max-listpack-entries` is 0 for versions without listpack sets. */
export type SetLimits = Pick<
  SizeLimits,
  'set-max-intset-entries' | 'set-max-listpack-entries' | 'set-max-listpack-value'
>;

export class SetValue implements ObjectValue {
  readonly type = 'set';
  /** Exactly one of these three fields holds the members: hash table, intset or listpack. */
  #hashTable: KeySet | undefined = undefined;
  #intset: IntSet | undefined = undefined;
  #listpackMembers: KeySet | undefined = undefined;

  /** @param isListpack whether a KeySet represents a listpack rather than a hash table */
  constructor(members: IntSet | KeySet = new IntSet(), isListpack = false) {
    if (members instanceof IntSet) this.#intset = members;
    else if (isListpack) this.#listpackMembers = members;
    else this.#hashTable = members;
  }

  /**
   * Creates an empty set that is about to receive `count` members, starting with `first`. In versions with listpack
   * sets, these hints determine the initial encoding (setTypeCreate in Redis).
   */
  static forExpectedSize(count: number, first: ByteString, limits: SetLimits): SetValue {
    const maxListed = limits['set-max-listpack-entries'];
    const isOfIntegers = count <= limits['set-max-intset-entries'] && parseInt64(first) !== undefined;
    return maxListed === 0 || isOfIntegers ? new SetValue() : new SetValue(new KeySet(), count <= maxListed);
  }

  /** Creates a set from integers in ascending order: an intset, or a hash table if there are too many. */
  static fromIntegers(values: readonly WideInt[], limits: SetLimits): SetValue {
    const created = new SetValue(IntSet.fromSorted(values));
    if (values.length > limits['set-max-intset-entries']) created.#convertToTable();
    return created;
  }

  /** Creates a set with the hashtable or listpack encoding. Returns undefined if a member is duplicated. */
  static fromMembers(members: readonly ByteString[], encoding = 'hashtable'): SetValue | undefined {
    const table = KeySet.fromDistinct(members);
    return table && new SetValue(table, encoding === 'listpack');
  }

  get size(): number {
    return (this.#hashTable ?? this.#intset ?? this.#getListpackMembers()).size;
  }

  /** Whether the set uses the intset encoding, in which members are integers in ascending order. */
  get isIntset(): boolean {
    return this.#intset !== undefined;
  }

  /** The integers of an intset, in ascending order. This is the internal array, so don't keep or modify it. */
  get integers(): readonly WideInt[] {
    return this.#intset?.values ?? [];
  }

  has(member: ByteString): boolean {
    if (this.#hashTable !== undefined) return this.#hashTable.has(member);
    if (this.#intset === undefined) return this.#getListpackMembers().has(member);
    const value = parseInt64(member);
    return value !== undefined && this.#intset.has(value);
  }

  prefetchElements(requests: readonly (readonly ByteString[])[]): PrefetchedSlots | undefined {
    return this.#hashTable?.prefetch(requests.map((argv) => argv[2] ?? EMPTY));
  }

  /** Adds a member. Returns false if it already existed. */
  add(member: ByteString, limits: SetLimits): boolean {
    if (this.#hashTable !== undefined) return this.#hashTable.add(member);
    if (this.#intset === undefined) return this.#addToListpack(member, limits);
    const value = parseInt64(member);
    if (value === undefined) return this.#convertAndAdd(member, limits);
    if (!this.#intset.add(value)) return false;
    if (this.#intset.size > limits['set-max-intset-entries']) this.#convertToTable();
    return true;
  }

  /** Deletes a member. Returns false if it didn't exist. */
  delete(member: ByteString): boolean {
    if (this.#hashTable !== undefined) return this.#hashTable.delete(member);
    if (this.#intset === undefined) return this.#deleteFromListpack(member);
    const value = parseInt64(member);
    return value !== undefined && this.#intset.delete(value);
  }

  /** Returns the member at an index from 0 to size - 1. */
  memberAt(index: number): ByteString {
    if (this.#intset === undefined) return (this.#hashTable ?? this.#getListpackMembers()).keyAt(index);
    return formatInteger(this.#intset.at(index) as WideInt);
  }

  /** Removes and returns the member at an index. */
  takeAt(index: number): ByteString {
    const member = this.memberAt(index);
    if (this.#hashTable !== undefined) this.#hashTable.removeAt(index);
    else this.delete(member);
    return member;
  }

  /** Returns all members in index order. This may be the internal array, so don't keep or modify it. */
  members(): readonly ByteString[] {
    return this.#intset === undefined
      ? (this.#hashTable ?? this.#getListpackMembers()).keys
      : this.#intset.values.map(formatInteger);
  }

  /** Visits about `count` members and returns the next cursor. An intset or listpack is visited in a single call. */
  scan(cursor: number, count: number, visit: (member: ByteString) => void): number {
    if (this.#hashTable !== undefined) return this.#hashTable.scan(cursor, count, visit);
    for (const member of this.members()) visit(member);
    return 0;
  }

  /**
   * Starts an incremental walk over the current members. Returns undefined for an intset or listpack, because such a
   * set is small enough to read at once.
   */
  startWalk(visit: (member: ByteString) => void): IncrementalWalk | undefined {
    return this.#hashTable?.startWalk(visit);
  }

  endWalk(): void {
    this.#hashTable?.endWalk();
  }

  encoding(): string {
    if (this.#hashTable !== undefined) return 'hashtable';
    return this.#intset === undefined ? 'listpack' : 'intset';
  }

  heapBytes({ maxSamples }: MeasureOptions): number {
    const { size } = this;
    if (this.#intset !== undefined) return 150 + 8 * Math.max(17, 1.3 * size);
    const ofMember = size <= 8 ? 8 : 32;
    return 230 + ofMember * size + sampledStringBytes(size, (index) => this.memberAt(index), maxSamples);
  }

  clone(): SetValue {
    const members = this.#hashTable ?? this.#intset ?? this.#getListpackMembers();
    return new SetValue(members.clone(), this.#listpackMembers !== undefined);
  }

  /** Returns the members of a listpack-encoded set. */
  #getListpackMembers(): KeySet {
    return this.#listpackMembers as KeySet;
  }

  #addToListpack(member: ByteString, limits: SetLimits): boolean {
    const list = this.#getListpackMembers();
    if (list.has(member)) return false;
    return (fitsListpack(list.size, member, limits) ? list : this.#convertToTable()).add(member);
  }

  /** Adds a non-integer member to an intset, converting it to a listpack or hash table. */
  #convertAndAdd(member: ByteString, limits: SetLimits): boolean {
    const { size } = this;
    const table = this.#convertToTable();
    if (fitsListpack(size, member, limits)) {
      this.#listpackMembers = table;
      this.#hashTable = undefined;
    }
    return table.add(member);
  }

  /** Rebuilds the listpack without the member, to preserve the order of the others. */
  #deleteFromListpack(member: ByteString): boolean {
    const { keys } = this.#getListpackMembers();
    if (!this.#getListpackMembers().has(member)) return false;
    this.#listpackMembers = new KeySet();
    for (const key of keys) if (key !== member) this.#listpackMembers.add(key);
    return true;
  }

  #convertToTable(): KeySet {
    const table = this.#listpackMembers ?? new KeySet();
    for (const value of this.#intset?.values ?? []) table.add(formatInteger(value));
    this.#intset = undefined;
    this.#listpackMembers = undefined;
    this.#hashTable = table;
    return table;
  }
}

/** Looks up a set for reading. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpSetForRead(keys: DatabaseContext, key: ByteString): SetValue | undefined {
  return expectClass(keys.db.lookUpForRead(key), SetValue);
}

/** Looks up a set for writing. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpSetForWrite(keys: DatabaseContext, key: ByteString): SetValue | undefined {
  return expectClass(keys.db.lookUpForWrite(key), SetValue);
}

/** Whether a listpack with `size` members can take this member without exceeding the limits. */
function fitsListpack(size: number, member: ByteString, limits: SetLimits): boolean {
  return size < limits['set-max-listpack-entries'] && member.length <= limits['set-max-listpack-value'];
}

function formatInteger(value: WideInt): ByteString {
  return bytes(String(value));
}
