/** Conditions on a string's current value (Redis 8.4): IFEQ and IFNE compare the value, IFDEQ and IFDNE its digest. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { xxh3 } from '../../../base/structs/xxh3/xxh3.ts';
import { type StringValue, textOf, viewOf } from '../../keyspace/value/string.ts';

export type Condition = 'IFEQ' | 'IFNE' | 'IFDEQ' | 'IFDNE';

const DIGEST_HEX_LENGTH = 16;
const BAD_DIGEST = new ErrorReply('ERR must be exactly 16 hexadecimal characters');

/** Returns the digest of a string as 16 hexadecimal digits. */
export function digestOf(value: StringValue): ByteString {
  return bytes(xxh3(viewOf(value)).toString(16).padStart(DIGEST_HEX_LENGTH, '0'));
}

/**
 * Whether a value meets a condition.
 * @throws ErrorReply if the expected digest is not 16 characters long
 */
export function meetsCondition(value: StringValue, condition: Condition, wanted: ByteString): boolean {
  switch (condition) {
    case 'IFEQ':
      return textOf(value) === wanted;
    case 'IFNE':
      return textOf(value) !== wanted;
    case 'IFDEQ':
      return hasDigest(value, wanted);
    case 'IFDNE':
      return !hasDigest(value, wanted);
  }
}

function hasDigest(value: StringValue, wanted: ByteString): boolean {
  if (wanted.length !== DIGEST_HEX_LENGTH) throw BAD_DIGEST;
  return digestOf(value) === wanted.toLowerCase();
}
