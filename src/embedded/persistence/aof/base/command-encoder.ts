/**
 * Writes the dataset as commands, in checksummed batches. This is the format of an AOF's base if `aof-use-rdb-preamble`
 * is off.
 */
import { type ByteString, bytes } from '../../../../base/bytes.ts';
import type { IncrementalWalk } from '../../../../base/structs/hash-table/walk.ts';
import type { Core } from '../../../core/core.ts';
import type { Serializer } from '../../../core/port/serializer.ts';
import type { WalkedKey } from '../../../keyspace/key-walk.ts';
import { asTypedValue } from '../../../keyspace/typed-value.ts';
import { HashValue } from '../../../keyspace/value/hash.ts';
import { ListValue } from '../../../keyspace/value/list.ts';
import { SetValue } from '../../../keyspace/value/set.ts';
import type { Stream } from '../../../keyspace/value/stream/stream.ts';
import { textOf } from '../../../keyspace/value/string.ts';
import type { Value } from '../../../keyspace/value/value.ts';
import type { ZSetValue } from '../../../keyspace/value/zset.ts';
import { ANY_DATABASE } from '../../../wire/command-stream.ts';
import type { DatasetEncoder, LargeValueWriter } from '../../snapshot/dataset-encoder.ts';
import { Batch } from '../file/batch.ts';
import { LongStringWriter } from './long-string-writer.ts';
import { streamMetadataCommands, writeEntries, writeStream } from './stream-commands.ts';
import { VariadicCommandWriter, type WriteCommand } from './variadic-command-writer.ts';

/** The chunk size. Writing one chunk takes about a millisecond. */
const CHUNK_BYTES = 64 * 1024;

type Collection = ListValue | SetValue | HashValue | ZSetValue;

export class CommandEncoder implements DatasetEncoder {
  /** There is no checksum for the whole file, because each batch has its own. */
  readonly checksum = undefined;
  readonly #core: Core;
  readonly #batch = new Batch();
  /** For each database, a function that adds a command to the batch. */
  readonly #writersByDatabase: readonly WriteCommand[];
  readonly isFull = (): boolean => this.#batch.length >= CHUNK_BYTES;

  constructor(core: Core) {
    this.#core = core;
    this.#writersByDatabase = core.keyspace.databases.map(
      ({ index }) =>
        (argv) =>
          this.#batch.add([{ db: index, argv }]),
    );
  }

  /**
   * Returns the buffered chunk. Each chunk starts with its own SELECT, because a long string from another database may
   * be written between two chunks.
   */
  take(): Buffer | undefined {
    const batch = this.#batch;
    batch.resetSelectedDatabase();
    if (batch.isEmpty) return undefined;
    const taken = Buffer.from(batch.seal());
    batch.clear();
    return taken;
  }

  begin(): void {
    const { config, world, scripts } = this.#core;
    if (config['aof-timestamp-enabled']) this.#batch.annotateTimestamp(Math.floor(world.nowMs() / 1000));
    for (const { source } of scripts.get()?.functions.libraries() ?? [])
      this.#batch.add([{ db: ANY_DATABASE, argv: [bytes('FUNCTION'), bytes('LOAD'), source] }]);
  }

  writeKey(index: number, { key, value, expiresAtMs }: WalkedKey): void {
    const write = this.#writersByDatabase[index]!;
    const form = chooseRepresentation(value);
    if (form.kind === 'string') write([bytes('SET'), key, form.text]);
    else if (form.kind === 'stream') writeStream(write, key, form.value, this.#core.config);
    else if (form.kind === 'collection') writeCollection(write, key, form.value);
    else write([bytes('RESTORE'), key, bytes('0'), (this.#core.serializer as Serializer).dump(value)]);
    if (expiresAtMs !== undefined) write(expiryCommand(key, expiresAtMs));
  }

  beginLargeValue(index: number, { key, value, expiresAtMs }: WalkedKey): LargeValueWriter | undefined {
    const form = chooseRepresentation(value);
    if (form.kind === 'payload') return undefined;
    const write = this.#writersByDatabase[index]!;
    const expiry = expiresAtMs === undefined ? undefined : expiryCommand(key, expiresAtMs);
    if (form.kind === 'string')
      return new LongStringWriter(form.text, { database: index, key, expiryCommand: expiry });
    const walk =
      form.kind === 'stream'
        ? walkStream(write, key, form.value, this.#core.config)
        : walkCollection(write, key, form.value);
    if (walk === undefined) return undefined;
    return {
      step: () => {
        if (walk.step(this.isFull)) return true;
        walk.end();
        if (expiry !== undefined) write(expiry);
        return false;
      },
      take: () => this.take(),
      end: () => walk.end(),
    };
  }

  /** This format has no trailer. */
  end(): void {}
}

/** The commands that recreate a value. A `payload` is written as one RESTORE command. */
type ValueRepresentation =
  | { readonly kind: 'string'; readonly text: ByteString }
  | { readonly kind: 'stream'; readonly value: Stream }
  | { readonly kind: 'collection'; readonly value: Collection }
  | { readonly kind: 'payload' };

function chooseRepresentation(stored: Value): ValueRepresentation {
  if (typeof stored !== 'object') return { kind: 'string', text: textOf(stored) };
  const value = asTypedValue(stored);
  switch (value.type) {
    case 'string':
      return { kind: 'string', text: textOf(value) };
    case 'stream':
      return { kind: 'stream', value };
    case 'list':
    case 'set':
    case 'zset':
    case 'hash':
      return { kind: 'collection', value };
    case 'vectorset':
    case 'ReJSON-RL':
      return { kind: 'payload' };
  }
}

function expiryCommand(key: ByteString, atMs: number): readonly ByteString[] {
  return [bytes('PEXPIREAT'), key, bytes(String(atMs))];
}

function writeCollection(write: WriteCommand, key: ByteString, value: Collection): void {
  const items = new VariadicCommandWriter(write, key, value);
  if (value instanceof ListValue) for (const element of value.items) items.addItem(element);
  else if (value instanceof SetValue) for (const member of value.members()) items.addItem(member);
  else if (value instanceof HashValue)
    for (let at = 0; at < value.size; at++) items.addPair(value.fieldAt(at), value.valueAt(at));
  else value.entries.range(0, value.size, items.addScoredMember);
  items.flush();
  if (value instanceof HashValue && value.hasFieldTtls) writeFieldExpiries(write, key, value);
}

/** Writes the TTLs of hash fields as Redis 7.4 does. */
function writeFieldExpiries(write: WriteCommand, key: ByteString, value: HashValue): void {
  for (const field of value.fields()) {
    const atMs = value.expiryOf(field);
    if (atMs !== undefined) write([...['HPEXPIREAT', key, String(atMs), 'FIELDS', '1'].map(bytes), field]);
  }
}

/** An incremental walk over a value's elements. `end` releases the value, even before the walk is complete. */
interface ContentWalk extends IncrementalWalk {
  readonly end: () => void;
}

/** Returns undefined if the value's encoding doesn't support an incremental walk. */
function walkCollection(write: WriteCommand, key: ByteString, value: Collection): ContentWalk | undefined {
  const items = new VariadicCommandWriter(write, key, value);
  const walk = startWalk(value, items);
  if (walk === undefined) return undefined;
  return {
    step: (isFull) => {
      if (walk.step(isFull)) return true;
      items.flush();
      return false;
    },
    end: () => (value instanceof ListValue ? value.items : value).endWalk(),
  };
}

function startWalk(value: Collection, items: VariadicCommandWriter): IncrementalWalk | undefined {
  if (value instanceof ListValue) return value.items.startWalk(items.addItem);
  if (value instanceof SetValue) return value.startWalk(items.addItem);
  return value instanceof HashValue ? value.startWalk(items.addPair) : value.startWalk(items.addScoredMember);
}

/** Writes a stream incrementally. Its counters and consumer groups are captured now, and written after the entries. */
function walkStream(
  write: WriteCommand,
  key: ByteString,
  stream: Stream,
  config: Core['config'],
): ContentWalk {
  const chunks = stream.log.freeze();
  const rest = [...streamMetadataCommands(key, stream, config)];
  let at = 0;
  let written = 0;
  return {
    step: (isFull) => {
      for (; at < chunks.length && !isFull(); at++) {
        const chunk = chunks[at]!;
        writeEntries(write, key, chunk);
        chunk.isFrozen = false;
      }
      if (at < chunks.length) return true;
      for (; written < rest.length && !isFull(); written++) write(rest[written]!);
      return written < rest.length;
    },
    end: () => {
      for (; at < chunks.length; at++) chunks[at]!.isFrozen = false;
    },
  };
}
