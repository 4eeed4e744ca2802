/** The payload of FUNCTION DUMP and RESTORE: the sources of libraries, each after an opcode. */
import type { ByteString } from '../../base/bytes.ts';
import { BAD_DUMP_PAYLOAD } from '../../base/error-reply.ts';
import { ErrorReply } from '../../base/reply.ts';
import { FOOTER_LENGTH, openPayload, sealPayload } from '../dump-payload.ts';
import { RdbDamage } from '../rdb-damage.ts';
import { OPCODE } from '../rdb-format.ts';
import { RdbReader } from '../rdb-reader.ts';
import { type RdbDialect, REDIS_7_0 } from '../rdb-version.ts';
import { RdbWriter } from '../rdb-writer.ts';
import { readCandidateLibrary } from '../value/library.ts';

/** Only 7.0 takes what its release candidates wrote. */
const CANDIDATE = new ErrorReply('ERR Pre-GA function format not supported');
const NOT_A_FUNCTION = new ErrorReply('ERR given type is not a function');

/** Makes the payload for libraries with these sources. */
export type LibraryWriter = (sources: Iterable<ByteString>) => ByteString;

/** Who writes often keeps it: its table for compression takes longer to make than most payloads. */
export function libraryWriter(dialect?: RdbDialect): LibraryWriter {
  const writer = new RdbWriter();
  return (sources) => {
    writer.reset();
    for (const source of sources) {
      writer.byte(OPCODE.function);
      writer.string(source);
    }
    return sealPayload(writer.view(), dialect);
  };
}

/** The same, once, as redis-server 7.0 writes it. */
export function writeLibraries(sources: Iterable<ByteString>): ByteString {
  return libraryWriter()(sources);
}

/**
 * The sources in a payload, one by one. As in the server, an error in the payload is only raised after the libraries
 * before it were read.
 * @throws ErrorReply
 */
export function* readLibraries(payload: ByteString, dialect?: RdbDialect): Iterable<ByteString> {
  const opened = openPayload(payload, dialect);
  if (opened === undefined) throw BAD_DUMP_PAYLOAD;
  const reader = new RdbReader(opened.content);
  while (reader.remaining > FOOTER_LENGTH) {
    yield readSource(reader, dialect);
  }
}

function readSource(reader: RdbReader, dialect = REDIS_7_0): ByteString {
  const opcode = reader.byte();
  if (opcode === OPCODE.functionOfCandidate && dialect.version > REDIS_7_0.version) throw CANDIDATE;
  if (opcode === OPCODE.functionOfCandidate) return readCandidateLibrary(reader, orRefuse);
  if (opcode !== OPCODE.function) throw NOT_A_FUNCTION;
  return orRefuse('library payload', () => reader.string());
}

function orRefuse<Result>(what: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof RdbDamage)) throw error;
    throw new ErrorReply(`ERR Failed loading ${what}`);
  }
}
