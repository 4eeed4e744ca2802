/**
 * The decoded value of a key in an RDB file or DUMP payload: a string, or plain arrays for the other types.
 * src/embedded/persistence converts these to the engine's values.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { LazyList } from './lazy-list.ts';

export type RdbValue =
  ByteString | RdbList | RdbSet | RdbIntset | RdbZSet | RdbHash | RdbStream | RdbVectorSet | RdbJson;

/** The values that can be read in parts. */
export type RdbCollection = RdbList | RdbSet | RdbZSet | RdbHash;

export interface RdbList {
  readonly kind: 'list';
  readonly elements: readonly ByteString[];
}

export interface RdbSet {
  readonly kind: 'set';
  readonly members: readonly ByteString[];
  /** Whether the set was stored as a listpack. Intsets are decoded as `RdbIntset` instead. */
  readonly isPacked: boolean;
}

/** A set that was stored as an intset. The members are in ascending order. */
export interface RdbIntset {
  readonly kind: 'intset';
  readonly members: readonly (number | bigint)[];
}

export interface RdbZSet {
  readonly kind: 'zset';
  readonly members: readonly ByteString[];
  readonly scores: readonly number[];
  /**
   * Whether the sorted set was stored as a listpack. If so, it stays a listpack unless it has too many members, however
   * long they are.
   */
  readonly isPacked: boolean;
}

export interface RdbHash {
  readonly kind: 'hash';
  /** Fields and values, alternating. */
  readonly pairs: readonly ByteString[];
  /**
   * Whether the hash was stored as a listpack. If so, the loaded hash stays a listpack unless it has too many fields.
   * The length of the fields and values doesn't matter.
   */
  readonly isPacked: boolean;
  /**
   * Each field's expiry time in milliseconds since the epoch, or 0 if it has no TTL. Undefined if no field has a TTL.
   */
  readonly fieldExpiresAtMs?: readonly number[];
}

type Uint64 = number | bigint;

export interface RdbStreamId {
  readonly ms: Uint64;
  readonly seq: Uint64;
}

/** One node of a stream: a run of consecutive entries, including deleted ones. */
export interface RdbStreamNode {
  readonly ms: Uint64[];
  readonly seq: Uint64[];
  /** Each entry's fields and values, alternating. Undefined for a deleted entry. */
  readonly fields: (readonly ByteString[] | undefined)[];
  /** The field names of the node's first entry. Entries with the same names store only their values. */
  readonly masterFields: readonly ByteString[];
  /** The size of the node's listpack. */
  readonly listpackBytes: number;
}

export interface RdbPendingEntry {
  readonly id: RdbStreamId;
  readonly deliveredAtMs: number;
  readonly deliveryCount: Uint64;
}

export interface RdbConsumer {
  readonly name: ByteString;
  readonly seenAtMs: number;
  /** When the consumer last received an entry. Undefined if it never has. */
  readonly activeAtMs: number | undefined;
  readonly pending: LazyList<RdbPendingEntry>;
}

export interface RdbGroup {
  readonly name: ByteString;
  readonly lastId: RdbStreamId;
  /** The number of entries that the group has read, or 2^64 - 1 if unknown. Undefined in files from Redis 5 and 6. */
  readonly entriesRead: Uint64 | undefined;
  readonly consumers: readonly RdbConsumer[];
  /** The pending entries without a consumer, in the order of their release by XNACK. */
  readonly unassignedEntries: LazyList<RdbPendingEntry>;
}

/** A stream's state for `XADD IDMP`. */
export interface RdbProducers {
  readonly durationSeconds: number;
  readonly maxSize: number;
  /** The remembered messages. Those of each producer are ordered from oldest to newest. */
  readonly messages: readonly (readonly [producer: ByteString, name: ByteString, entry: RdbStreamId])[];
  readonly addedCount: Uint64;
  readonly duplicateCount: Uint64;
}

export interface RdbStream {
  readonly kind: 'stream';
  /** Each function returns one node. Use one at a time, because all of them together may not fit into the heap. */
  readonly nodes: readonly (() => RdbStreamNode)[];
  readonly lastId: RdbStreamId;
  /** The stream's counters, which files from Redis 5 and 6 don't have. */
  readonly counters: { readonly maxDeletedId: RdbStreamId; readonly entriesAdded: Uint64 } | undefined;
  readonly groups: readonly RdbGroup[];
  /** Undefined in the formats before Redis 8.6. */
  readonly producers: RdbProducers | undefined;
}

export interface RdbVectorElement {
  readonly element: ByteString;
  /** The element's JSON attributes, or an empty string if it has none. */
  readonly attributes: ByteString;
  /** The stored vector. Its size depends on the set's precision and dimension. */
  readonly vector: Buffer;
  readonly range: number;
  readonly norm: number;
  readonly sequenceNumber: number;
  /** The `sequenceNumber` of each neighbour in the HNSW graph, for each layer, starting with the lowest. */
  readonly links: readonly (readonly number[])[];
}

export interface RdbVectorSet {
  readonly kind: 'vectorset';
  readonly dimension: number;
  readonly precision: 'float' | 'byte' | 'bit';
  /** The number of links that a new element gets (the HNSW parameter M). */
  readonly linksPerElement: number;
  readonly projection: { readonly inputs: number; readonly matrix: Buffer } | undefined;
  /** The elements, newest first. */
  readonly elements: LazyList<RdbVectorElement>;
}

export interface RdbJson {
  readonly kind: 'json';
  /** Redis 8.8 and later write CBOR, and earlier versions JSON text. */
  readonly encoding: 'text' | 'cbor';
  readonly content: ByteString;
}
