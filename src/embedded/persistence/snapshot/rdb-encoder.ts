/** Writes the dataset in RDB format. */
import { bytes } from '../../../base/bytes.ts';
import type { Core } from '../../core/core.ts';
import type { WalkedKey } from '../../keyspace/key-walk.ts';
import { decodeIdleAndFrequency, type IdleAndFrequency } from '../../keyspace/usage/idle-and-frequency.ts';
import { Crc64 } from '../../rdb/crc64.ts';
import { MAGIC_LENGTH, OPCODE, WRITER_MARK_AUX_FIELD } from '../../rdb/rdb-format.ts';
import type { RdbDialect } from '../../rdb/rdb-version.ts';
import { RdbWriter } from '../../rdb/rdb-writer.ts';
import { dialectOf } from '../value/rdb-version.ts';
import { ValueWriter } from '../value/value-writer.ts';
import type { DatasetEncoder, LargeValueWriter } from './dataset-encoder.ts';
import { LargeRdbValue } from './large-rdb-value.ts';

/** The chunk size. Writing one chunk takes about a millisecond. */
const CHUNK_BYTES = 64 * 1024;
/**
 * The chunk size for large collections, whose members are scattered in memory and take three times as long to write.
 */
const LARGE_VALUE_CHUNK_BYTES = 20 * 1024;
const NO_DATABASE = -1;

/** Returns an RDB file without keys, which contains only the function libraries or nothing at all. */
export function writeRdbWithoutKeys(core: Core, options: RdbEncoderOptions): Buffer {
  const form = new RdbEncoder(core, options);
  form.begin();
  form.end();
  return form.take() as Buffer;
}

export interface RdbEncoderOptions {
  /** Whether the file is the base of an AOF. Default false. */
  readonly isAofBase?: boolean;
  /** Limits the contents. By default, the file contains the function libraries and all keys. */
  readonly contents?: 'functions' | 'nothing' | undefined;
  /** The RDB version to write. By default, it is that of the server that the engine emulates. */
  readonly dialect?: RdbDialect | undefined;
  /** The auxiliary fields that stamp a data directory's own snapshot. */
  readonly stamp?: Readonly<Record<string, string>>;
}

export class RdbEncoder implements DatasetEncoder {
  readonly checksum: Crc64 | undefined;
  readonly #core: Core;
  readonly #isAofBase: boolean;
  readonly #dialect: RdbDialect;
  readonly #contents: RdbEncoderOptions['contents'];
  readonly #stamp: RdbEncoderOptions['stamp'];
  readonly #writesAccessData: boolean;
  readonly #valueWriter: ValueWriter;
  /** The database that is currently selected in the output. */
  #database = NO_DATABASE;

  constructor(
    core: Core,
    { isAofBase = false, contents, stamp, dialect = dialectOf(core) }: RdbEncoderOptions = {},
  ) {
    this.#core = core;
    this.#dialect = dialect;
    this.#contents = contents;
    this.#stamp = stamp;
    this.#isAofBase = isAofBase;
    this.checksum = core.config.rdbchecksum ? new Crc64() : undefined;
    this.#writesAccessData = /-l[rf]u$/.test(core.config['maxmemory-policy']);
    const writer = new RdbWriter({ compresses: core.config.rdbcompression });
    this.#valueWriter = new ValueWriter(writer, core.config, dialect);
  }

  isFull(): boolean {
    return this.#valueWriter.writer.size >= CHUNK_BYTES;
  }

  /**
   * Returns the buffered chunk and starts a new one. Each chunk repeats the SELECTDB opcode, because a large value from
   * another database may be written between two chunks.
   */
  take(): Buffer | undefined {
    const { writer } = this.#valueWriter;
    this.#database = NO_DATABASE;
    return writer.size === 0 ? undefined : writer.take();
  }

  begin(): void {
    const { writer } = this.#valueWriter;
    const core = this.#core;
    const aux = (name: string, value: number | string): void => {
      writer.writeByte(OPCODE.aux);
      writer.writeString(bytes(name));
      writer.writeString(bytes(String(value)));
    };
    const { magicWord, version, versionWithFieldTtls } = this.#dialect;
    const digits = String(core.fieldExpiry.hasFieldTtls ? versionWithFieldTtls : version);
    writer.writeRaw(Buffer.from(magicWord + digits.padStart(MAGIC_LENGTH - magicWord.length, '0')));
    aux(`${core.compat.product}-ver`, core.compat.version);
    aux('redis-bits', 64);
    aux('ctime', Math.floor(core.world.nowMs() / 1000));
    aux('used-mem', process.memoryUsage.rss());
    aux(WRITER_MARK_AUX_FIELD, 1);
    for (const [name, value] of Object.entries(this.#stamp ?? {})) aux(name, value);
    const position = this.#isAofBase ? undefined : core.replication.ifCreated?.streamPosition;
    if (position !== undefined) {
      aux('repl-stream-db', position.db);
      aux('repl-id', position.id);
      aux('repl-offset', position.offset);
    }
    aux('aof-base', this.#isAofBase ? 1 : 0);
    if (this.#contents === 'nothing') return;
    for (const { source } of core.scripts.ifCreated?.functions.libraries() ?? []) {
      writer.writeByte(OPCODE.function);
      writer.writeString(source);
    }
    if (this.#contents === 'functions') return;
    for (const db of core.keyspace.databases) {
      if (db.size === 0) continue;
      writeSelectDb(writer, db.index);
      writer.writeByte(OPCODE.databaseSize);
      writer.writeLength(db.size);
      writer.writeLength(db.volatileSize);
    }
  }

  writeKey(index: number, { key, value, expiresAtMs, accessStamp }: WalkedKey): void {
    const { writer } = this.#valueWriter;
    if (this.#database !== index) writeSelectDb(writer, index);
    this.#database = index;
    this.#valueWriter.writeEntry(key, value, expiresAtMs, this.#accessDataOf(accessStamp));
  }

  beginLargeValue(index: number, found: WalkedKey): LargeValueWriter | undefined {
    const large = LargeRdbValue.begin(found, {
      config: this.#core.config,
      dialect: this.#dialect,
      parentWriter: this.#valueWriter.writer,
      writeSelectDb: (writer) => writeSelectDb(writer, index),
      accessData: this.#accessDataOf(found.accessStamp),
    });
    if (large === undefined) return undefined;
    const { writer } = large;
    return {
      step: () => large.step(() => writer.size >= LARGE_VALUE_CHUNK_BYTES),
      take: () => (writer.size === 0 ? undefined : writer.take()),
      end: () => large.end(),
    };
  }

  end(): void {
    const { writer } = this.#valueWriter;
    writer.writeByte(OPCODE.end);
    const sum = this.checksum?.update(writer.view()).digest();
    writer.writeRaw(sum ?? new Uint8Array(8));
  }

  #accessDataOf(mark: number): IdleAndFrequency | undefined {
    return this.#writesAccessData ? decodeIdleAndFrequency(this.#core.keyspace, mark) : undefined;
  }
}

function writeSelectDb(writer: RdbWriter, index: number): void {
  writer.writeByte(OPCODE.database);
  writer.writeLength(index);
}
