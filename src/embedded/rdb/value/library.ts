/**
 * Reads function libraries in the format of the Redis 7.0 release candidates, which stored the library's name and
 * engine separately from its source.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { untilNul } from '../../../base/error-reply.ts';
import type { RdbReader } from '../rdb-reader.ts';

/** Wraps the reading of each field, so that the caller can name the field in an error message. */
export type FieldReadWrapper = <Result>(part: string, read: () => Result) => Result;

const READ_FIELD_UNWRAPPED: FieldReadWrapper = (_part, read) => read();

/** Reads a library and returns its source in the current format, with the engine and name in a shebang line. */
export function readPreGaLibrary(
  reader: RdbReader,
  readPart: FieldReadWrapper = READ_FIELD_UNWRAPPED,
): ByteString {
  const name = readPart('library name', () => reader.readString());
  const engine = readPart('engine name', () => reader.readString());
  const isDescribed = readPart('library description indicator', () => reader.readLength()) !== 0;
  if (isDescribed) readPart('library description', () => reader.readString());
  const body = readPart('library blob', () => reader.readString());
  return bytes(`#!${untilNul(engine)} name=${untilNul(name)}\n${untilNul(body)}`);
}
