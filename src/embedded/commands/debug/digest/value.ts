/** Adds one value to a digest, in the same way as Redis does for each type. */
import type { ByteString } from '../../../../base/bytes.ts';
import { formatG } from '../../../../base/number/number.ts';
import { formatDigits } from '../../../../base/number/shortest-double.ts';
import { MAX_STREAM_ID, MIN_STREAM_ID } from '../../../../base/structs/stream-id.ts';
import type { Differences } from '../../../compat/difference.ts';
import { asTypedValue } from '../../../keyspace/typed-value.ts';
import type { HashValue } from '../../../keyspace/value/hash.ts';
import type { Stream } from '../../../keyspace/value/stream/stream.ts';
import { textOf } from '../../../keyspace/value/string.ts';
import { type TypeName, typeOf, type Value } from '../../../keyspace/value/value.ts';
import type { ZSetValue } from '../../../keyspace/value/zset.ts';
import { Digest } from './digest.ts';

/** Redis's numeric type codes, as four bytes in network byte order. */
const TYPE_CODES = {
  string: '\0\0\0\0',
  list: '\0\0\0\x01',
  set: '\0\0\0\x02',
  zset: '\0\0\0\x03',
  hash: '\0\0\0\x04',
  'ReJSON-RL': '\0\0\0\x05',
  vectorset: '\0\0\0\x05',
  stream: '\0\0\0\x06',
} as const satisfies Readonly<Record<TypeName, string>>;

/** The version differences that affect digests. */
export type DigestCompat = Pick<Differences, 'digestsShortScores' | 'digestsFieldExpiry'>;

/** Adds a value's type and contents to the digest. */
export function digestValue(digest: Digest, stored: Value, compat: DigestCompat): void {
  digest.addOrdered(TYPE_CODES[typeOf(stored)]);
  if (typeof stored !== 'object') {
    digest.addOrdered(textOf(stored));
    return;
  }
  const value = asTypedValue(stored);
  switch (value.type) {
    case 'string':
      digest.addOrdered(textOf(value));
      break;
    case 'list':
      for (const element of value.items.slice(0, value.length)) digest.addOrdered(element);
      break;
    case 'set':
      for (const member of value.members()) digest.addUnordered(member);
      break;
    case 'zset':
      digestZSet(digest, value, compat);
      break;
    case 'hash':
      digestHash(digest, value, compat);
      break;
    case 'stream':
      digestStream(digest, value);
      break;
    default:
      for (const texts of value.digestStrings()) digest.addDigest(digestPair(...texts));
  }
}

function digestZSet(digest: Digest, value: ZSetValue, { digestsShortScores }: DigestCompat): void {
  const textOfScore = digestsShortScores ? formatDigits : (score: number): string => formatG(score, 17);
  value.entries.range(0, value.size, (score, member) =>
    digest.addDigest(digestPair(member, textOfScore(score))),
  );
}

function digestHash(digest: Digest, value: HashValue, { digestsFieldExpiry }: DigestCompat): void {
  const pairs = value.pairs() as string[];
  for (let i = 0; i + 1 < pairs.length; i += 2) {
    const [field, content] = [pairs[i] as ByteString, pairs[i + 1] as ByteString];
    const pair = digestPair(field, content);
    if (digestsFieldExpiry && value.expiryOf(field) !== undefined) pair.addUnordered('!!hexpire!!');
    digest.addDigest(pair);
  }
}

function digestPair(first: string, second: string): Digest {
  const pair = new Digest();
  pair.addOrdered(first);
  pair.addOrdered(second);
  return pair;
}

function digestStream(digest: Digest, { log }: Stream): void {
  log.range(MIN_STREAM_ID, MAX_STREAM_ID, (id, fields) => {
    digest.addOrdered(`${id.ms}.${id.seq}`);
    for (const word of fields) digest.addOrdered(word);
  });
}
