/**
 * Writes a large value to an RDB file incrementally. The output is the value as it was when the snapshot began, even if
 * commands keep modifying it while it is being written.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import type { IncrementalWalk } from '../../../base/structs/hash-table/walk.ts';
import type { Config } from '../../core/parameter/config.ts';
import type { WalkedKey } from '../../keyspace/key-walk.ts';
import { asTypedValue } from '../../keyspace/typed-value.ts';
import type { IdleAndFrequency } from '../../keyspace/usage/idle-and-frequency.ts';
import type { HashValue } from '../../keyspace/value/hash.ts';
import { SetValue } from '../../keyspace/value/set.ts';
import { textOf } from '../../keyspace/value/string.ts';
import type { Value } from '../../keyspace/value/value.ts';
import { ZSetValue } from '../../keyspace/value/zset.ts';
import { ListpackWriter } from '../../rdb/packed/listpack-writer.ts';
import { RDB_TYPE } from '../../rdb/rdb-format.ts';
import type { RdbDialect } from '../../rdb/rdb-version.ts';
import type { RdbWriter } from '../../rdb/rdb-writer.ts';
import type { VectorSet } from '../../vector/vector-set.ts';
import { ValueWriter } from '../value/value-writer.ts';
import {
  type StreamWithRdbType,
  withRdbType,
  writeChunk,
  writeStreamMetadata,
} from '../value/write-stream.ts';
import { VectorSetWriter } from '../value/write-vectors.ts';

/** A collection with at least this many elements counts as large. */
const LARGE_ELEMENT_COUNT = 1000;
/** A string with at least this many bytes counts as large. */
const LARGE_STRING_BYTES = 2 ** 20;
/** How many bytes of a long string are written per step. */
const CHUNK_BYTES = 2 ** 17;

/** An incremental walk over a value's contents. `end` releases the value, even before the walk is complete. */
interface ContentWalk extends IncrementalWalk {
  readonly end: () => void;
}

/** The context that a large value needs from the enclosing file. */
export interface RdbFileContext {
  readonly config: Config;
  readonly dialect: RdbDialect;
  /** The writer of the enclosing file. The large value gets a separate writer with the same settings. */
  readonly parentWriter: RdbWriter;
  /** Writes the opcode that selects the key's database. */
  readonly writeSelectDb: (to: RdbWriter) => void;
  readonly accessData: IdleAndFrequency | undefined;
}

export class LargeRdbValue {
  /** Buffers the output until it is taken. */
  readonly writer: RdbWriter;
  readonly #contentWalk: ContentWalk;

  /** Returns undefined if the value's encoding can only be written in one step. */
  static begin({ key, value, expiresAtMs }: WalkedKey, context: RdbFileContext): LargeRdbValue | undefined {
    const { config, dialect, parentWriter, writeSelectDb, accessData } = context;
    const writer = parentWriter.createSibling();
    const begin = (type: number, count?: number): void => {
      writeSelectDb(writer);
      new ValueWriter(writer, config, dialect).writeKeyMetadata(expiresAtMs, accessData);
      writer.writeByte(type);
      writer.writeString(key);
      if (count !== undefined) writer.writeLength(count);
    };
    const contentWalk = writeContent(value, { writer, begin, dialect });
    return contentWalk === undefined ? undefined : new LargeRdbValue(writer, contentWalk);
  }

  private constructor(writer: RdbWriter, contentWalk: ContentWalk) {
    this.writer = writer;
    this.#contentWalk = contentWalk;
  }

  /** Writes until `isFull` returns true. Returns false when the value is complete. */
  step(isFull: () => boolean): boolean {
    const isMore = this.#contentWalk.step(isFull);
    if (!isMore) this.#contentWalk.end();
    return isMore;
  }

  /** Releases the value. */
  end(): void {
    this.#contentWalk.end();
  }
}

/** Whether a value is too large to write in one step. */
export function isLarge(stored: Value): boolean {
  if (typeof stored !== 'object') return typeof stored === 'string' && stored.length >= LARGE_STRING_BYTES;
  const value = asTypedValue(stored);
  if (value.type === 'string') return value.length >= LARGE_STRING_BYTES;
  return (value.type === 'list' ? value.length : value.size) >= LARGE_ELEMENT_COUNT;
}

type WriteValueHeader = (type: number, count?: number) => void;

/**
 * Writes the value's type and length, and returns a walk over its contents. Returns undefined, without writing
 * anything, if it can't be walked.
 */
function writeContent(
  stored: Value,
  {
    writer,
    begin,
    dialect,
  }: { readonly writer: RdbWriter; readonly begin: WriteValueHeader; readonly dialect: RdbDialect },
): ContentWalk | undefined {
  if (typeof stored !== 'object') return writeStringContent(textOf(stored), writer, begin);
  const value = asTypedValue(stored);
  switch (value.type) {
    case 'string':
      return writeStringContent(textOf(value), writer, begin);
    case 'list':
      begin(RDB_TYPE.list, value.length);
      return withEndCallback(
        value.items.startWalk((element) => writer.writeString(element)),
        () => value.items.endWalk(),
      );
    case 'hash':
    case 'set':
    case 'zset':
      return writeTableContent(value, writer, begin);
    case 'stream':
      return writeStreamContent(withRdbType(value, dialect), new ListpackWriter(dialect), { writer, begin });
    case 'vectorset':
      begin(RDB_TYPE.module);
      return writeVectorContent(value as VectorSet, writer);
    case 'ReJSON-RL':
      return undefined;
    default:
      return value satisfies never;
  }
}

/** Writes a clone of the vector set. Cloning a million elements takes a fraction of a second. */
function writeVectorContent(value: VectorSet, writer: RdbWriter): ContentWalk {
  const elements = new VectorSetWriter(writer, value.clone());
  return {
    step: (isFull) => {
      while (!isFull()) if (!elements.writeNext()) return false;
      return true;
    },
    end: () => {},
  };
}

function writeTableContent(
  value: HashValue | SetValue | ZSetValue,
  writer: RdbWriter,
  begin: WriteValueHeader,
): ContentWalk | undefined {
  const walk = startWalk(value, writer);
  if (walk === undefined) return undefined;
  begin(RDB_TYPE_BY_NAME[value.type], value.size);
  return withEndCallback(walk, () => value.endWalk());
}

const RDB_TYPE_BY_NAME = { hash: RDB_TYPE.hash, set: RDB_TYPE.set, zset: RDB_TYPE.zset } as const;

function startWalk(value: HashValue | SetValue | ZSetValue, writer: RdbWriter): IncrementalWalk | undefined {
  if (value instanceof SetValue) return value.startWalk((member) => writer.writeString(member));
  if (value instanceof ZSetValue)
    return value.startWalk((score, member) => {
      writer.writeString(member);
      writer.writeDouble(score);
    });
  return value.startWalk((field, content) => {
    writer.writeString(field);
    writer.writeString(content);
  });
}

function withEndCallback(walk: IncrementalWalk, end: () => void): ContentWalk {
  return { step: (isFull) => walk.step(isFull), end };
}

/**
 * Writes a long string in chunks. Strings are immutable, so no copy is needed. The string isn't compressed, because
 * compressing it would take as long as writing the rest of the file.
 */
function writeStringContent(text: ByteString, writer: RdbWriter, begin: WriteValueHeader): ContentWalk {
  begin(RDB_TYPE.string, text.length);
  let at = 0;
  return {
    step: (isFull) => {
      for (; at < text.length && !isFull(); at += CHUNK_BYTES)
        writer.writeLatin1(bytes(text.slice(at, at + CHUNK_BYTES)));
      return at < text.length;
    },
    end: () => {},
  };
}

/** Serialises the stream's counters and consumer groups now, and appends them after the entries. */
function writeStreamContent(
  stream: StreamWithRdbType,
  listpack: ListpackWriter,
  { writer, begin }: { readonly writer: RdbWriter; readonly begin: WriteValueHeader },
): ContentWalk {
  const { log } = stream.stream;
  begin(stream.type, log.chunkCount);
  const chunks = log.freeze();
  const rest = writer.createSibling();
  writeStreamMetadata(rest, stream);
  let at = 0;
  return {
    step: (isFull) => {
      for (; at < chunks.length && !isFull(); at++) {
        const chunk = chunks[at]!;
        writeChunk(writer, listpack, chunk);
        chunk.isFrozen = false;
      }
      if (at < chunks.length) return true;
      writer.writeRaw(rest.view());
      return false;
    },
    end: () => {
      for (; at < chunks.length; at++) chunks[at]!.isFrozen = false;
    },
  };
}
