/**
 * ZSetValue: a sorted set, with two encodings like Redis's: a list while it is small, and then a tree, which never
 * converts back. Scores are never NaN, because commands check for that before adding.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { PrefetchedSlots } from '../../../base/structs/hash-table/prefetch.ts';
import type { IncrementalWalk } from '../../../base/structs/hash-table/walk.ts';
import { KeyTable } from '../../../base/structs/key-table.ts';
import type { SizeLimits } from './size-limits.ts';
import { type DatabaseContext, expectClass, type MeasureOptions, type ObjectValue } from './value.ts';
import { sampledStringBytes } from './value-size.ts';
import {
  EMPTY_RANK_RANGE,
  type EntryVisitor,
  type LexRange,
  MEMBER_ADDED,
  type RangeTraversal,
  type RankRange,
  satisfiesMax,
  satisfiesMin,
  type UpsertResult,
  type ZSetEntries,
} from './zset-entry.ts';
import { ZSetList } from './zset-list.ts';
import { ZSetTree } from './zset-tree.ts';

/** A range of scores. Either bound can be exclusive. */
export interface ScoreRange {
  readonly min: number;
  readonly max: number;
  readonly minExclusive: boolean;
  readonly maxExclusive: boolean;
}

/** Whether a new sorted set with these members fits the listpack encoding. */
export function fitsListpack(members: readonly ByteString[], config: SizeLimits): boolean {
  return (
    members.length <= config['zset-max-listpack-entries'] &&
    members.every((member) => member.length <= config['zset-max-listpack-value'])
  );
}

export class ZSetValue implements ObjectValue {
  readonly type = 'zset';
  #list: ZSetList | undefined;
  #tree: ZSetTree | undefined;

  constructor(entries: ZSetList | ZSetTree = new ZSetList()) {
    this.#list = entries instanceof ZSetList ? entries : undefined;
    this.#tree = entries instanceof ZSetTree ? entries : undefined;
  }

  /** Creates a sorted set from sorted, unique entries. */
  static fromSorted(
    scores: readonly number[],
    members: readonly ByteString[],
    config: SizeLimits,
  ): ZSetValue {
    const fits = fitsListpack(members, config);
    return new ZSetValue(fits ? ZSetList.fromSorted(scores, members) : ZSetTree.fromSorted(scores, members));
  }

  /**
   * Creates a sorted set in the given encoding from sorted but untrusted entries. Returns undefined if a member is
   * duplicated.
   */
  static fromEntries(
    scores: readonly number[],
    members: readonly ByteString[],
    isListpack: boolean,
  ): ZSetValue | undefined {
    // A `Set` would be slower, because it adds each member to V8's string table.
    if (isListpack)
      return KeyTable.fromDistinct(members) === undefined
        ? undefined
        : new ZSetValue(ZSetList.fromListpack(scores, members));
    const tree = ZSetTree.fromSorted(scores, members);
    return tree.distinctCount < members.length ? undefined : new ZSetValue(tree);
  }

  get size(): number {
    return this.entries.size;
  }

  /** The entries in their current encoding. Don't hold on to this across a call to `add`, which may convert them. */
  get entries(): ZSetEntries {
    return (this.#list ?? this.#tree) as ZSetEntries;
  }

  prefetchElements(requests: readonly (readonly ByteString[])[]): PrefetchedSlots | undefined {
    return this.#tree?.prefetch(requests);
  }

  /** Adds a member, or updates its score. */
  add(score: number, member: ByteString, config: SizeLimits): UpsertResult {
    const list = this.#list;
    if (list === undefined) return this.#ensureTree().upsert(score, member);
    if (list.size < config['zset-max-listpack-entries'] && member.length <= config['zset-max-listpack-value'])
      return list.upsert(score, member);
    if (list.scoreOf(member) !== undefined) return list.upsert(score, member);
    this.convertToTree();
    this.#ensureTree().upsert(score, member);
    return MEMBER_ADDED;
  }

  /** Converts the listpack representation to a tree, which OBJECT ENCODING reports as `skiplist`. */
  convertToTree(): void {
    const list = this.#list;
    if (list === undefined) return;
    this.#list = undefined;
    this.#tree = ZSetTree.fromSorted(list.scores, list.members);
  }

  /** Converts a range of scores to a range of ranks. */
  ranksInScoreRange({ min, max, minExclusive, maxExclusive }: ScoreRange): RankRange {
    const { entries } = this;
    const start = entries.countBelowScore(min, minExclusive);
    const stop = entries.countBelowScore(max, !maxExclusive);
    return start < stop ? { start, stop } : EMPTY_RANK_RANGE;
  }

  /**
   * Converts a lexicographical range to ranks, skipping the first `offset` entries. A negative offset gives an empty
   * range. As in Redis, the range is also empty if the first member is above it or the last member is below it, which
   * only makes a difference if the scores aren't all equal.
   */
  ranksInLexRange(range: LexRange, walk: RangeTraversal): RankRange {
    const { entries } = this;
    if (walk.skipCount < 0 || !this.#mayOverlapRange(range)) return EMPTY_RANK_RANGE;
    const ranks = entries.ranksInLexRange(range, walk);
    return ranks.start < ranks.stop ? ranks : EMPTY_RANK_RANGE;
  }

  #mayOverlapRange({ min, max }: LexRange): boolean {
    const { entries } = this;
    let reaches = false;
    entries.range(0, 1, (_score, member) => {
      reaches = satisfiesMax(member, max);
    });
    entries.range(entries.size - 1, entries.size, (_score, member) => {
      reaches &&= satisfiesMin(member, min);
    });
    return reaches;
  }

  /** Visits about `count` entries and returns the next cursor. A listpack is visited in a single call. */
  scan(cursor: number, count: number, visit: EntryVisitor): number {
    const list = this.#list;
    if (list === undefined) return this.#ensureTree().scan(cursor, count, visit);
    list.range(0, list.size, visit);
    return 0;
  }

  /**
   * Starts an incremental walk over the entries as they are now, from highest to lowest. Returns undefined for a
   * listpack.
   */
  startWalk(visit: EntryVisitor): IncrementalWalk | undefined {
    return this.#tree?.startWalk(visit);
  }

  endWalk(): void {
    this.#tree?.endWalk();
  }

  encoding(): string {
    return this.#list === undefined ? 'skiplist' : 'listpack';
  }

  heapBytes({ maxSamples }: MeasureOptions): number {
    const { entries } = this;
    const ofEntry = this.#list === undefined ? 72 : 20;
    return (
      450 +
      ofEntry * entries.size +
      sampledStringBytes(entries.size, (index) => entries.memberAt(index), maxSamples)
    );
  }

  clone(): ZSetValue {
    const copy = new ZSetValue();
    copy.#list = this.#list?.clone();
    copy.#tree = this.#tree?.clone();
    return copy;
  }

  #ensureTree(): ZSetTree {
    return this.#tree as ZSetTree;
  }
}

/** Looks up a sorted set for reading. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpZSetForRead(keys: DatabaseContext, key: ByteString): ZSetValue | undefined {
  return expectClass(keys.db.lookUpForRead(key), ZSetValue);
}

/** Looks up a sorted set for writing. @throws ErrorReply WRONGTYPE if the key holds another type */
export function lookUpZSetForWrite(keys: DatabaseContext, key: ByteString): ZSetValue | undefined {
  return expectClass(keys.db.lookUpForWrite(key), ZSetValue);
}
