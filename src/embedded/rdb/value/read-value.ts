/** Reads the value of a key, whatever its type and encoding. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { parseDouble } from '../../../base/number/number.ts';
import { readIntset } from '../packed/intset.ts';
import { readListpack } from '../packed/listpack.ts';
import { readZiplist } from '../packed/ziplist.ts';
import { readZipmap } from '../packed/zipmap.ts';
import { LAST_TYPE_SHARED_WITH_VALKEY, QUICKLIST_CONTAINER, RDB_TYPE } from '../rdb-format.ts';
import type { RdbReader } from '../rdb-reader.ts';
import { readModuleId, skipModuleItems } from './module.ts';
import type { RdbHash, RdbList, RdbValue, RdbZSet } from './rdb-value.ts';
import {
  type HashTemplates,
  type OpenCollection,
  openExpiringHash,
  readExpiringListpack,
  readSelfContainedTemplateHash,
  readTemplateHash,
} from './read-hash.ts';
import { JSON_ENCODING_BY_VERSION, JSON_MODULE_NAME, readJson } from './read-json.ts';
import { readStream } from './read-stream.ts';
import { readVectorSet } from './read-vectors.ts';
import { findUnsupportedType, type UnsupportedType } from './unsupported-type.ts';
import { VECTOR_MODULE_NAME } from './vector-format.ts';

/** The context needed to decode a value, in addition to its type byte. */
export interface ValueContext {
  /**
   * Whether the data comes from Valkey, which gives type 22 a different format than the Redis 7.4 release candidates
   * did.
   */
  readonly isValkey: boolean;
  readonly templates: HashTemplates;
  /** Collects a description of each part of the value that tidelock can't keep. */
  readonly droppedParts?: Set<string>;
}

/** Placeholder for a value that was skipped, because tidelock doesn't implement its type. */
export class SkippedValue {
  /** The value's type, or the name of the module that implements it. */
  readonly type: UnsupportedType | string;

  constructor(type: UnsupportedType | string) {
    this.type = type;
  }

  /** Completes a sentence about the key, such as `is an array, which tidelock does not support`. */
  get problem(): string {
    const { type } = this;
    const what = typeof type === 'string' ? `contains data from the module '${type}'` : `is ${type.singular}`;
    return `${what}, which tidelock does not support`;
  }
}

type Unpack = (content: Buffer, offset: number) => ByteString[];
type ValueReader = (reader: RdbReader, type: number, context: ValueContext) => RdbValue | SkippedValue;

type CollectionOpener = (reader: RdbReader, type: number, isValkey: boolean) => OpenCollection;

/** A node of a quicklist has up to a few thousand elements. */
const NODES_PER_PART = 16;
/** A larger listpack consists of a long string, which is stored outside the heap. */
const MAX_METERED_PACKED_BYTES = 2 ** 20;

function opener(read: OpenCollection['read'], partSize?: number): CollectionOpener {
  return (reader) => ({ count: reader.readLength(), read, partSize });
}

/** The types that are stored as a count, followed by that many items. */
const OPENER_BY_TYPE: Readonly<Record<number, CollectionOpener>> = {
  [RDB_TYPE.list]: opener((reader, count) => ({ kind: 'list', elements: reader.readStrings(count) })),
  [RDB_TYPE.set]: opener((reader, count) => ({
    kind: 'set',
    members: reader.readStrings(count),
    isPacked: false,
  })),
  [RDB_TYPE.zsetOfText]: opener((reader, count) => readZSet(reader, count, readTextScore)),
  [RDB_TYPE.zset]: opener((reader, count) => readZSet(reader, count, () => reader.readDouble())),
  [RDB_TYPE.hash]: opener((reader, count) => ({
    kind: 'hash',
    pairs: reader.readStrings(2 * count),
    isPacked: false,
  })),
  [RDB_TYPE.listOfZiplists]: opener(
    (reader, count) => readQuicklist(count, () => readPacked(reader, readZiplist)),
    NODES_PER_PART,
  ),
  [RDB_TYPE.listOfListpacks]: opener(
    (reader, count) => readQuicklist(count, () => readQuicklistNode(reader)),
    NODES_PER_PART,
  ),
  [RDB_TYPE.hashExpiringPreGa]: openExpiringHash,
  [RDB_TYPE.hashExpiring]: (reader, type) => openExpiringHash(reader, type, false),
};

const READER_BY_TYPE: Readonly<Record<number, ValueReader>> = {
  [RDB_TYPE.string]: (reader) => reader.readString(),
  [RDB_TYPE.module]: readModule,
  [RDB_TYPE.hashZipmap]: (reader) => ({
    kind: 'hash',
    pairs: readPacked(reader, readZipmap),
    isPacked: false,
  }),
  [RDB_TYPE.listZiplist]: (reader) => ({ kind: 'list', elements: readPacked(reader, readZiplist) }),
  [RDB_TYPE.setIntset]: (reader) => {
    const content = reader.readStringAsBuffer();
    return { kind: 'intset', members: readIntset(content, reader.fileOffset - content.length) };
  },
  [RDB_TYPE.zsetZiplist]: (reader) => readPackedZSet(reader, readZiplist),
  [RDB_TYPE.zsetListpack]: (reader) => readPackedZSet(reader, readListpack),
  [RDB_TYPE.hashZiplist]: (reader) => readPackedHash(reader, readZiplist),
  [RDB_TYPE.hashListpack]: (reader) => readPackedHash(reader, readListpack),
  [RDB_TYPE.setListpack]: (reader) => ({
    kind: 'set',
    members: readPacked(reader, readListpack),
    isPacked: true,
  }),
  [RDB_TYPE.hashListpackExpiringOfCandidate]: readExpiringListpack,
  [RDB_TYPE.hashListpackExpiring]: readExpiringListpack,
  [RDB_TYPE.hashTemplateListpackDump]: readSelfContainedTemplateHash,
  [RDB_TYPE.hashTemplateDump]: readSelfContainedTemplateHash,
  [RDB_TYPE.hashTemplateListpack]: (reader, type, { templates }) => readTemplateHash(reader, type, templates),
  [RDB_TYPE.hashTemplateArray]: (reader, type, { templates }) => readTemplateHash(reader, type, templates),
  [RDB_TYPE.stream]: readStream,
  [RDB_TYPE.stream2]: readStream,
  [RDB_TYPE.stream3]: readStream,
  [RDB_TYPE.stream4]: readStream,
  [RDB_TYPE.stream5]: readStream,
};

/** Error messages for the types that we recognise but can't load. */
const UNSUPPORTED_TYPE_ERRORS: Readonly<Record<number, string>> = {
  [RDB_TYPE.moduleOld]: 'module data from a Redis 4.0 release candidate can be neither loaded nor skipped',
};

const IS_VALUE_TYPE = Uint8Array.from({ length: 256 }, (_, type) =>
  type in OPENER_BY_TYPE || type in READER_BY_TYPE || type in UNSUPPORTED_TYPE_ERRORS ? 1 : 0,
);

/** Whether a byte is a value type that we recognise, including those that we can't load. */
export function isValueType(type: number, isValkey: boolean): boolean {
  return hasReader(type, isValkey) || findUnsupportedType(type, isValkey) !== undefined;
}

function hasReader(type: number, isValkey: boolean): boolean {
  return IS_VALUE_TYPE[type] === 1 && (!isValkey || type <= LAST_TYPE_SHARED_WITH_VALKEY);
}

/** Reads the header of a collection. Returns undefined, without reading anything, if the type can't be read in parts. */
export function openCollection(
  reader: RdbReader,
  type: number,
  isValkey: boolean,
): OpenCollection | undefined {
  return hasReader(type, isValkey) ? OPENER_BY_TYPE[type]?.(reader, type, isValkey) : undefined;
}

/** Reads a value with the given type byte. @throws RdbCorruptionError if it is corrupt or unsupported */
export function readValue(reader: RdbReader, type: number, context: ValueContext): RdbValue | SkippedValue {
  if (type === RDB_TYPE.string) return reader.readString();
  const collection = openCollection(reader, type, context.isValkey);
  if (collection !== undefined) return collection.read(reader, reader.checkCount(collection.count));
  const read = hasReader(type, context.isValkey) ? READER_BY_TYPE[type] : undefined;
  if (read !== undefined) return read(reader, type, context);
  const unsupported = findUnsupportedType(type, context.isValkey);
  if (unsupported === undefined)
    throw reader.corruptionError(UNSUPPORTED_TYPE_ERRORS[type] ?? `unknown value type ${type}`);
  unsupported.skip(reader);
  return new SkippedValue(unsupported);
}

function readPacked(reader: RdbReader, unpack: Unpack): ByteString[] {
  const content = reader.readStringAsBuffer();
  reader.reserveHeap?.(Math.min(content.length, MAX_METERED_PACKED_BYTES));
  return unpack(content, reader.fileOffset - content.length);
}

function readPackedHash(reader: RdbReader, unpack: Unpack): RdbHash {
  const pairs = readPacked(reader, unpack);
  if (pairs.length % 2 !== 0) throw reader.corruptionError('a hash has a field without a value');
  return { kind: 'hash', pairs, isPacked: true };
}

function readPackedZSet(reader: RdbReader, unpack: Unpack): RdbZSet {
  const items = readPacked(reader, unpack);
  if (items.length % 2 !== 0) throw reader.corruptionError('a sorted set has a member without a score');
  const members = new Array<ByteString>(items.length / 2);
  const scores = new Array<number>(members.length);
  for (let at = 0; at < members.length; at++) {
    members[at] = items[2 * at]!;
    scores[at] = parseScore(items[2 * at + 1]!, reader);
  }
  return { kind: 'zset', members, scores, isPacked: true };
}

function readZSet(reader: RdbReader, count: number, readScore: (reader: RdbReader) => number): RdbZSet {
  const members: ByteString[] = [];
  const scores: number[] = [];
  for (let left = count; left > 0; left--) {
    members.push(reader.readString());
    const score = readScore(reader);
    if (Number.isNaN(score)) throw reader.corruptionError('a sorted set has a score that is not a number');
    scores.push(score);
  }
  return { kind: 'zset', members, scores, isPacked: false };
}

/**
 * A score that is stored as text starts with a length byte. These three values of that byte mean NaN and the infinities
 * instead.
 */
const SPECIAL_SCORES: Readonly<Record<number, number>> = {
  253: Number.NaN,
  254: Number.POSITIVE_INFINITY,
  255: Number.NEGATIVE_INFINITY,
};

function readTextScore(reader: RdbReader): number {
  const length = reader.readByte();
  return SPECIAL_SCORES[length] ?? parseScore(bytes(reader.readRaw(length).latin1Slice()), reader);
}

function parseScore(text: ByteString, reader: RdbReader): number {
  const score = parseDouble(text);
  if (score === undefined) throw reader.corruptionError('a sorted set has a score that is not a number');
  return score;
}

function readQuicklist(count: number, read: () => ByteString[]): RdbList {
  const elements = count === 0 ? [] : read();
  for (let left = count - 1; left > 0; left--) for (const element of read()) elements.push(element);
  return { kind: 'list', elements };
}

function readQuicklistNode(reader: RdbReader): ByteString[] {
  const container = reader.readLength();
  if (container === QUICKLIST_CONTAINER.plain) return [reader.readString()];
  if (container !== QUICKLIST_CONTAINER.packed)
    throw reader.corruptionError(`unknown list node type ${container}`);
  return readPacked(reader, readListpack);
}

function readModule(reader: RdbReader): RdbValue | SkippedValue {
  const { name: module, version } = readModuleId(reader);
  const jsonEncoding = module === JSON_MODULE_NAME ? JSON_ENCODING_BY_VERSION.get(version) : undefined;
  if (jsonEncoding !== undefined) return readJson(reader, jsonEncoding);
  if (module === VECTOR_MODULE_NAME) return readVectorSet(reader);
  skipModuleItems(reader);
  return new SkippedValue(module);
}
