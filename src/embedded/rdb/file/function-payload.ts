/** Reads and writes the payload of FUNCTION DUMP and FUNCTION RESTORE: each library's source, preceded by an opcode. */
import type { ByteString } from '../../../base/bytes.ts';
import { BAD_DUMP_PAYLOAD } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { appendPayloadFooter, FOOTER_LENGTH, verifyPayload } from '../dump-payload.ts';
import { RdbCorruptionError } from '../rdb-corruption-error.ts';
import { OPCODE } from '../rdb-format.ts';
import { RdbReader } from '../rdb-reader.ts';
import { type RdbDialect, REDIS_7_0 } from '../rdb-version.ts';
import { RdbWriter } from '../rdb-writer.ts';
import { readPreGaLibrary } from '../value/library.ts';

/**
 * The error for a library in the format of the Redis 7.0 release candidates. Redis 7.0 accepts that format, but later
 * versions don't.
 */
const PRE_GA_FORMAT_ERROR = new ErrorReply('ERR Pre-GA function format not supported');
const NOT_A_FUNCTION_ERROR = new ErrorReply('ERR given type is not a function');

/** Builds a FUNCTION DUMP payload from the sources of libraries. */
export type LibraryWriter = (sources: Iterable<ByteString>) => ByteString;

/**
 * Creates a writer. Reuse it if you write often: allocating its compression table takes longer than writing most
 * payloads.
 */
export function createLibraryWriter(dialect?: RdbDialect): LibraryWriter {
  const writer = new RdbWriter();
  return (sources) => {
    writer.reset();
    for (const source of sources) {
      writer.writeByte(OPCODE.function);
      writer.writeString(source);
    }
    return appendPayloadFooter(writer.view(), dialect);
  };
}

/** Builds a single FUNCTION DUMP payload in the format of Redis 7.0. */
export function writeLibraries(sources: Iterable<ByteString>): ByteString {
  return createLibraryWriter()(sources);
}

/**
 * Yields the source of each library in a payload. As in Redis, a corrupt library is reported only after the ones before
 * it have been read.
 *
 * @throws ErrorReply if the payload is invalid
 */
export function* readLibraries(payload: ByteString, dialect?: RdbDialect): Iterable<ByteString> {
  const opened = verifyPayload(payload, dialect);
  if (opened === undefined) throw BAD_DUMP_PAYLOAD;
  const reader = new RdbReader(opened.content);
  while (reader.remainingBytes > FOOTER_LENGTH) {
    yield readLibrarySource(reader, dialect);
  }
}

function readLibrarySource(reader: RdbReader, dialect = REDIS_7_0): ByteString {
  const opcode = reader.readByte();
  if (opcode === OPCODE.functionOfCandidate && dialect.version > REDIS_7_0.version) throw PRE_GA_FORMAT_ERROR;
  if (opcode === OPCODE.functionOfCandidate) return readPreGaLibrary(reader, readOrThrow);
  if (opcode !== OPCODE.function) throw NOT_A_FUNCTION_ERROR;
  return readOrThrow('library payload', () => reader.readString());
}

function readOrThrow<Result>(what: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof RdbCorruptionError)) throw error;
    throw new ErrorReply(`ERR Failed loading ${what}`);
  }
}
