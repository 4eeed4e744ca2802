/**
 * Reads hashes with field TTLs (Redis 7.4 and later, Valkey 9), and hashes that share their field names through a
 * template (Redis 8.10).
 */
import type { ByteString } from '../../../base/bytes.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import { readListpack } from '../packed/listpack.ts';
import { RDB_TYPE } from '../rdb-format.ts';
import type { RdbReader } from '../rdb-reader.ts';
import type { RdbCollection, RdbHash } from './rdb-value.ts';

/** A collection whose header has been read. Its items can be read all at once, or a part at a time. */
export interface OpenCollection {
  readonly count: number;
  /** How many items make one part, if they are nodes that contain many elements each. */
  readonly partSize?: number | undefined;
  read(reader: RdbReader, count: number): RdbCollection;
}

/** The field names of each hash template in a file, by template ID. */
export type HashTemplates = Map<number, readonly ByteString[]>;

/** Reads the header of a hash that stores an expiry time with each field. */
export function openExpiringHash(reader: RdbReader, type: number, isValkey: boolean): OpenCollection {
  if (isValkey) return { count: reader.readLength(), read: readValkeyFields };
  const earliestMs = type === RDB_TYPE.hashExpiring ? reader.readInt64() : 0;
  const read = (from: RdbReader, count: number): RdbHash => {
    const pairs: ByteString[] = [];
    const expiresAtMs: number[] = [];
    for (let left = count; left > 0; left--) {
      const ttl = from.readLength();
      expiresAtMs.push(ttl === 0 || type !== RDB_TYPE.hashExpiring ? ttl : ttl + earliestMs - 1);
      pairs.push(from.readString(), from.readString());
    }
    return buildExpiringHash(pairs, expiresAtMs, false);
  };
  return { count: reader.readLength(), read };
}

function readValkeyFields(reader: RdbReader, count: number): RdbHash {
  const pairs: ByteString[] = [];
  const expiresAtMs: number[] = [];
  for (let left = count; left > 0; left--) {
    pairs.push(reader.readString(), reader.readString());
    expiresAtMs.push(Math.max(0, reader.readInt64()));
  }
  return buildExpiringHash(pairs, expiresAtMs, false);
}

/** Reads a hash stored as a listpack of (field, value, expiry time) triples. */
export function readExpiringListpack(reader: RdbReader, type: number): RdbHash {
  if (type === RDB_TYPE.hashListpackExpiring) reader.readInt64();
  const items = readListpackItems(reader);
  if (items.length % 3 !== 0) throw reader.corruptionError('a hash has a field without a value or an expiry');
  const pairs: ByteString[] = [];
  const expiresAtMs: number[] = [];
  for (let at = 0; at < items.length; at += 3) {
    pairs.push(items[at]!, items[at + 1]!);
    const atMs = parseInt64(items[at + 2]!);
    if (atMs === undefined || atMs < 0)
      throw reader.corruptionError('a hash field has an invalid expiry time');
    expiresAtMs.push(Number(atMs));
  }
  return buildExpiringHash(pairs, expiresAtMs, true);
}

function buildExpiringHash(pairs: ByteString[], expiresAtMs: number[], isPacked: boolean): RdbHash {
  const isAny = expiresAtMs.some((atMs) => atMs !== 0);
  return { kind: 'hash', pairs, isPacked, ...(isAny && { fieldExpiresAtMs: expiresAtMs }) };
}

/** Reads a hash template, which consists of an ID and field names, and adds it to `templates`. */
export function readHashTemplate(reader: RdbReader, templates: HashTemplates): void {
  const id = reader.readLength();
  templates.set(id, reader.readStrings(reader.readCount()));
}

/** Reads a hash that refers to one of the file's templates. */
export function readTemplateHash(reader: RdbReader, type: number, templates: HashTemplates): RdbHash {
  const items = type === RDB_TYPE.hashTemplateListpack ? readListpackItems(reader) : undefined;
  const names = templates.get(items === undefined ? reader.readLength() : Number(items[0]));
  if (names === undefined)
    throw reader.corruptionError('a hash refers to a template that is not in the file');
  return fillTemplate(reader, names, items?.slice(1));
}

/** How a DUMP payload stores a template's field names. */
const FIELD_NAMES_FORMAT = { listpack: 0, strings: 1 } as const;

/** Reads a hash that is preceded by its own template, as in a DUMP payload. */
export function readSelfContainedTemplateHash(reader: RdbReader, type: number): RdbHash {
  const names = readFieldNames(reader);
  // The listpack starts with the ID that the template had on the original server.
  const packed = type === RDB_TYPE.hashTemplateListpackDump ? readListpackItems(reader).slice(1) : undefined;
  return fillTemplate(reader, names, packed);
}

function readFieldNames(reader: RdbReader): readonly ByteString[] {
  const format = reader.readLength();
  if (format === FIELD_NAMES_FORMAT.listpack) return readListpackItems(reader);
  if (format === FIELD_NAMES_FORMAT.strings) return reader.readStrings(reader.readCount());
  throw reader.corruptionError(`a hash template has the unknown format ${format}`);
}

/** Pairs a template's field names with the values from a listpack, or else with the strings that follow. */
function fillTemplate(
  reader: RdbReader,
  names: readonly ByteString[],
  packed: readonly ByteString[] | undefined,
): RdbHash {
  const values = packed ?? reader.readStrings(names.length);
  if (names.length !== values.length)
    throw reader.corruptionError('a hash has the wrong number of values for its template');
  const pairs = names.flatMap((name, at) => [name, values[at]!]);
  return { kind: 'hash', pairs, isPacked: packed !== undefined };
}

function readListpackItems(reader: RdbReader): ByteString[] {
  const content = reader.readStringAsBuffer();
  return readListpack(content, reader.fileOffset - content.length);
}
