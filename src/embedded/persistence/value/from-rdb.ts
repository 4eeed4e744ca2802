/**
 * Builds engine values from parsed RDB values, with the encodings that Redis 7.0 chooses on load. A value that was
 * stored as a listpack stays one unless it has too many elements. Any other value only becomes a listpack if its
 * elements are both few and short.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import type { StringPool } from '../../../base/structs/string-pool.ts';
import type { Stats } from '../../core/observe/stats.ts';
import type { Config } from '../../core/parameter/config.ts';
import { HashValue } from '../../keyspace/value/hash.ts';
import { ListValue } from '../../keyspace/value/list.ts';
import { SetValue } from '../../keyspace/value/set.ts';
import type { Value } from '../../keyspace/value/value.ts';
import { ZSetValue } from '../../keyspace/value/zset.ts';
import { MEMBER_ADDED } from '../../keyspace/value/zset-entry.ts';
import type { RdbCollection, RdbHash, RdbSet, RdbValue, RdbZSet } from '../../rdb/value/rdb-value.ts';
import { jsonFromRdb } from './json-value.ts';
import { streamFromRdb } from './stream-from-rdb.ts';
import type { ValueResult } from './value-result.ts';
import { vectorSetFromRdb } from './vectors-from-rdb.ts';

/** The engine state that is needed to build values. */
export interface ValueContext {
  readonly config: Config;
  readonly fieldNames: StringPool;
  readonly stats: Pick<Stats, 'moduleValueCount'>;
  nowMs(): number;
  /** Called for each hash field that is left out because it has expired. */
  readonly onExpiredField?: ((field: ByteString) => void) | undefined;
  /** Called before memory is allocated. It throws if there is no room. */
  readonly reserveHeap?: ((bytes: number) => void) | undefined;
}

/** Estimated heap sizes. They only decide how soon the heap is measured again. */
const VALUE_HEAP_BYTES = 200;
const ELEMENT_HEAP_BYTES = 48;
const POINTER_BYTES = 8;

export function valueFromRdb(rdb: Exclude<RdbValue, ByteString>, context: ValueContext): ValueResult {
  context.reserveHeap?.(VALUE_HEAP_BYTES + ELEMENT_HEAP_BYTES * countElements(rdb));
  switch (rdb.kind) {
    case 'list':
      return rdb.elements.length === 0 ? 'empty' : { value: ListValue.from(rdb.elements) };
    case 'intset':
      if (rdb.members.length === 0) return 'empty';
      return { value: SetValue.fromIntegers(rdb.members, context.config) };
    case 'set':
      return rdb.members.length === 0
        ? 'empty'
        : valueOrDuplicateError(setFromRdb(rdb, context.config), 'a set has a member twice');
    case 'zset':
      if (rdb.members.length === 0) return 'empty';
      return valueOrDuplicateError(zsetFromRdb(rdb, context.config), 'a sorted set has a member twice');
    case 'hash':
      return hashFromRdb(rdb, context);
    case 'stream':
      return streamFromRdb(rdb, context.config, context.reserveHeap);
    case 'json':
      return jsonFromRdb(rdb);
    case 'vectorset':
      return vectorSetFromRdb(rdb, context.stats.moduleValueCount++, context.reserveHeap);
  }
}

/** Adds the next part of a large collection to the value that was built from its first. Returns any problem with it. */
export function addPart(value: Value, part: RdbCollection, context: ValueContext): string | undefined {
  const { config } = context;
  context.reserveHeap?.(ELEMENT_HEAP_BYTES * countElements(part));
  switch (part.kind) {
    case 'list': {
      const { items } = value as ListValue;
      // A full list moves into a buffer of twice the size.
      if (items.length + part.elements.length > items.capacity)
        context.reserveHeap?.(2 * POINTER_BYTES * items.capacity);
      for (const element of part.elements) items.pushBack(element);
      return undefined;
    }
    case 'set':
      return part.members.every((member) => (value as SetValue).add(member, config))
        ? undefined
        : 'a set has a member twice';
    case 'zset': {
      const add = (member: ByteString, at: number): boolean =>
        (value as ZSetValue).add(part.scores[at]!, member, config) === MEMBER_ADDED;
      return part.members.every(add) ? undefined : 'a sorted set has a member twice';
    }
    case 'hash': {
      const pairs = unexpiredPairs(part, context);
      if ((value as HashValue).setPairs(pairs, 0, context) * 2 < pairs.length)
        return 'a hash has a field twice';
      setExpiries(value as HashValue, part);
      return undefined;
    }
  }
}

/** Counts the strings of a collection. The other types reserve memory while they are being built. */
export function countElements(rdb: Exclude<RdbValue, ByteString>): number {
  if (rdb.kind === 'list') return rdb.elements.length;
  if (rdb.kind === 'hash') return rdb.pairs.length;
  return 'members' in rdb ? rdb.members.length : 0;
}

function valueOrDuplicateError(value: Value | undefined, problem: string): ValueResult {
  return value === undefined ? { problem } : { value };
}

/** A small set of integers becomes an intset, unless it was stored as a listpack. */
function setFromRdb({ members, isPacked }: RdbSet, config: Config): SetValue | undefined {
  const maxListed = config['set-max-listpack-entries'];
  if (isPacked) return SetValue.fromMembers(members, members.length <= maxListed ? 'listpack' : 'hashtable');
  const areFew = members.length <= config['set-max-intset-entries'];
  if (!areFew || (maxListed === 0 && !members.every((member) => parseInt64(member) !== undefined)))
    return SetValue.fromMembers(members);
  const set = new SetValue();
  for (const member of members) if (!set.add(member, config)) return undefined;
  return set;
}

function zsetFromRdb({ members, scores, isPacked }: RdbZSet, config: Config): ZSetValue | undefined {
  const isListpack =
    members.length <= config['zset-max-listpack-entries'] &&
    (isPacked || members.every((member) => member.length <= config['zset-max-listpack-value']));
  const sorted = sortEntries(members, scores);
  return ZSetValue.fromEntries(sorted.scores, sorted.members, isListpack);
}

interface ScoredMembers {
  readonly members: readonly ByteString[];
  readonly scores: readonly number[];
}

/**
 * Returns the entries in ascending order. Files normally store them ascending or descending, so sorting is only a
 * fallback.
 */
function sortEntries(members: readonly ByteString[], scores: readonly number[]): ScoredMembers {
  if (isAscending(members, scores)) return { members, scores };
  const reversed = { members: members.toReversed(), scores: scores.toReversed() };
  if (isAscending(reversed.members, reversed.scores)) return reversed;
  const indexes = reversed.members.map((_, at) => at);
  indexes.sort((a, b) => compareEntries(reversed, a, b));
  return {
    members: indexes.map((at) => reversed.members[at]!),
    scores: indexes.map((at) => reversed.scores[at]!),
  };
}

function isAscending(members: readonly ByteString[], scores: readonly number[]): boolean {
  const entries = { members, scores };
  for (let at = 1; at < members.length; at++) if (compareEntries(entries, at - 1, at) > 0) return false;
  return true;
}

function compareEntries({ members, scores }: ScoredMembers, a: number, b: number): number {
  const difference = scores[a]! - scores[b]!;
  if (difference !== 0 && !Number.isNaN(difference)) return difference;
  return members[a]! < members[b]! ? -1 : 1;
}

function hashFromRdb(rdb: RdbHash, context: ValueContext): ValueResult {
  const pairs = unexpiredPairs(rdb, context);
  if (pairs.length === 0) return 'empty';
  const limit = context.config['hash-max-listpack-value'];
  const isListpack =
    pairs.length / 2 <= context.config['hash-max-listpack-entries'] &&
    (rdb.isPacked || pairs.every((word) => word.length <= limit));
  const hash = HashValue.fromPairs(pairs, isListpack, context);
  if (hash !== undefined) setExpiries(hash, rdb);
  return valueOrDuplicateError(hash, 'a hash has a field twice');
}

function setExpiries(hash: HashValue, { pairs, fieldExpiresAtMs = [] }: RdbHash): void {
  for (const [at, atMs] of fieldExpiresAtMs.entries()) {
    const field = pairs[at * 2]!;
    if (atMs !== 0 && hash.has(field)) hash.setExpiry(field, atMs);
  }
}

/** Returns the field-value pairs, without the fields that have expired. A field lives through its last millisecond. */
function unexpiredPairs({ pairs, fieldExpiresAtMs }: RdbHash, context: ValueContext): ByteString[] {
  if (fieldExpiresAtMs === undefined) return pairs as ByteString[];
  const nowMs = context.nowMs();
  return pairs.filter((word, at) => {
    const atMs = fieldExpiresAtMs[at >> 1]!;
    if (atMs === 0 || atMs >= nowMs) return true;
    if (at % 2 === 0) context.onExpiredField?.(word);
    return false;
  });
}
