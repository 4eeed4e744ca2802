/** Serialises single values for DUMP and RESTORE, in redis-server's payload format. */

import { BAD_DUMP_PAYLOAD, OUT_OF_MEMORY } from '../../../base/error-reply.ts';
import { bufferPool } from '../../../base/memory/buffer-pool.ts';
import { processMemoryBudget } from '../../../base/memory/free-memory.ts';
import { MAX_UNCHECKED_BYTES } from '../../../base/memory/heap.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { Core } from '../../core/core.ts';
import type { Serializer } from '../../core/port/serializer.ts';
import { HashValue } from '../../keyspace/value/hash.ts';
import {
  appendPayloadFooter,
  FOOTER_LENGTH,
  type VerifiedPayload,
  verifyPayload,
} from '../../rdb/dump-payload.ts';
import { RdbCorruptionError } from '../../rdb/rdb-corruption-error.ts';
import { RdbReader } from '../../rdb/rdb-reader.ts';
import { RdbWriter } from '../../rdb/rdb-writer.ts';
import { readValue, SkippedValue } from '../../rdb/value/read-value.ts';
import { valueFromRdb } from './from-rdb.ts';
import { dialectForRestore, dialectOf } from './rdb-version.ts';
import { ValueWriter } from './value-writer.ts';

const BAD_DATA = new ErrorReply('ERR Bad data format');

/** Creates an engine's serializer. Its writers are created on first use. */
export function createSerializer(core: Core): Serializer {
  const writers = new Map<boolean, ValueWriter>();

  function writerFor(compresses: boolean): ValueWriter {
    const made =
      writers.get(compresses) ?? new ValueWriter(new RdbWriter({ compresses }), core.config, dialectOf(core));
    writers.set(compresses, made);
    return made;
  }

  return {
    dump(value) {
      const values = writerFor(core.config.rdbcompression);
      try {
        values.writeTypeAndValue(value);
        return appendPayloadFooter(values.writer.view(), dialectOf(core));
      } finally {
        values.writer.reset();
      }
    },
    restore(payload) {
      const opened = verifyPayload(payload, dialectForRestore(core));
      if (opened === undefined) return BAD_DUMP_PAYLOAD;
      try {
        return readPayload(core, opened);
      } catch (error) {
        if (!(error instanceof RdbCorruptionError)) throw error;
        return badDataError(core, opened, error.message);
      } finally {
        bufferPool.recycle(opened.content);
      }
    },
  };
}

/**
 * Redis doesn't say what is wrong with a payload. We do if the payload may well be valid, because another server has
 * accepted it, or because its RDB version is newer than the one that this engine writes.
 */
function badDataError(core: Core, { version }: VerifiedPayload, problem: string): ErrorReply {
  if (!core.keyspace.isReplaying && version <= dialectOf(core).version) return BAD_DATA;
  return new ErrorReply(
    `${BAD_DATA.text} (tidelock cannot read this payload of RDB version ${version}: ${problem})`,
  );
}

/** @throws ErrorReply OOM */
function reserveHeap(bytes: number): void {
  if (!processMemoryBudget.tryReserve(bytes)) throw OUT_OF_MEMORY;
}

function readPayload(core: Core, payload: VerifiedPayload): ReturnType<Serializer['restore']> {
  const { content, isValkey } = payload;
  const reader = new RdbReader(content.subarray(0, content.length - FOOTER_LENGTH));
  if (content.length > MAX_UNCHECKED_BYTES) reader.reserveHeap = reserveHeap;
  const type = reader.readByte();
  const read = readValue(reader, type, { isValkey, templates: new Map() });
  if (read instanceof SkippedValue) return new ErrorReply(`${BAD_DATA.text} (the value ${read.problem})`);
  if (typeof read === 'string') return { value: read };
  const { config, stats, keyspace } = core;
  const { fieldNames } = keyspace;
  // The AOF and the master delete expired hash fields with commands of their own, and may extend their TTLs first.
  const nowMs = (): number => (keyspace.expiredKeyPolicy === 'kept' ? 0 : keyspace.nowMs());
  const made = valueFromRdb(read, { config, stats, fieldNames, nowMs, reserveHeap: reader.reserveHeap });
  if (made === 'empty') return BAD_DATA;
  if ('problem' in made) return badDataError(core, payload, made.problem);
  const { value } = made;
  if (read.kind !== 'hash' || read.fieldExpiresAtMs === undefined || !(value instanceof HashValue))
    return made;
  return { value, expiredFields: read.pairs.filter((field, at) => at % 2 === 0 && !value.has(field)) };
}
