/** Compares DUMP and RESTORE with redis-server: options, errors, and the resulting key. */
import { type ByteString, bytes } from '../../../../src/base/bytes.ts';
import { appendPayloadFooter } from '../../../../src/embedded/rdb/dump-payload.ts';
import {
  differential,
  exact,
  type Scenario,
  sameShape,
  splitRequests,
} from '../../../support/commands/differential.ts';

/** Builds a payload with a valid checksum around arbitrary content. */
function withChecksum(...content: number[]): ByteString {
  return appendPayloadFooter(Buffer.from(content));
}

const TEXT = withChecksum(0, 2, 104, 105);
const LATER = '32503680000000';

/** Corrupt contents that the checksum does not reveal. */
const DAMAGED: readonly (readonly [string, ...number[]])[] = [
  ['an unknown type', 8, 1, 97],
  ['a type from a newer server', 20, 1, 97],
  ['an opcode in place of a type', 255],
  ['a truncated string', 0, 63, 97],
  ['an empty list', 1, 0],
  ['an empty set', 2, 0],
  ['a set with a duplicate member', 2, 2, 1, 97, 1, 97],
  ['a hash with a field without a value', 4, 1, 1, 97],
  ['a sorted set with a NaN score', 5, 1, 1, 97, 0, 0, 0, 0, 0, 0, 248, 127],
  ['a listpack whose header has the wrong length', 16, 7, 9, 0, 0, 0, 0, 0, 255],
  ['an impossibly large member count', 2, 0x81, 127, 255, 255, 255, 255, 255, 255, 255],
  ['an empty intset', 11, 8, 2, 0, 0, 0, 0, 0, 0, 0],
];

const scenarios: readonly Scenario[] = [
  ['DUMP', ...splitRequests(`DUMP missing | SET k hi | DUMP k | DUMP | DUMP a b`)],
  [
    'RESTORE',
    exact('RESTORE', 'k', 0, TEXT),
    'GET k',
    'TTL k',
    exact('RESTORE', 'k', 0, TEXT),
    exact('RESTORE', 'k', 0, TEXT, 'replace'),
    'GET k',
  ],
  [
    'RESTORE with a relative or absolute TTL',
    exact('RESTORE', 'k', LATER, TEXT, 'ABSTTL'),
    'PEXPIRETIME k',
    exact('RESTORE', 'l', 100_000, TEXT),
    'TTL l',
    exact('RESTORE', 'gone', 1, TEXT, 'ABSTTL'),
    'EXISTS gone',
    exact('RESTORE', 'k', 1, TEXT, 'ABSTTL', 'REPLACE'),
    'EXISTS k',
    exact('RESTORE', 'm', -1, TEXT),
    exact('RESTORE', 'm', 'x', TEXT),
    exact('RESTORE', 'm', '99999999999999999999', TEXT),
  ],
  [
    'RESTORE with IDLETIME and FREQ',
    exact('RESTORE', 'k', 0, TEXT, 'IDLETIME', 1000),
    'OBJECT IDLETIME k',
    exact('RESTORE', 'l', 0, TEXT, 'FREQ', 100),
    exact('RESTORE', 'm', 0, TEXT, 'IDLETIME', -1),
    exact('RESTORE', 'm', 0, TEXT, 'FREQ', 256),
    exact('RESTORE', 'm', 0, TEXT, 'FREQ', -1),
    exact('RESTORE', 'm', 0, TEXT, 'FREQ', 'x'),
    exact('RESTORE', 'm', 0, TEXT, 'FREQ'),
    exact('RESTORE', 'm', 0, TEXT, 'IDLETIME', 1, 'FREQ', 1),
    exact('RESTORE', 'm', 0, TEXT, 'FREQ', 1, 'IDLETIME', 1),
    exact('RESTORE', 'm', 0, TEXT, 'NOSUCH'),
    'EXISTS m',
  ],
  [
    'RESTORE rejects an invalid payload',
    ...['', 'short', TEXT.slice(1), `${TEXT}x`].map((payload) => exact('RESTORE', 'k', 0, payload)),
    'SET k v',
    exact('RESTORE', 'k', 0, 'short'),
    exact('RESTORE', 'k', 0, 'short', 'REPLACE'),
    exact('RESTORE', 'k', 'x', 'short', 'REPLACE'),
    'GET k',
    'RESTORE k 0',
  ],
  ...DAMAGED.map(
    ([what, ...content]): Scenario => [
      `RESTORE of ${what}`,
      exact('RESTORE', 'k', 0, withChecksum(...content)),
      'EXISTS k',
    ],
  ),
  ['RESTORE-ASKING', exact('RESTORE-ASKING', 'k', 0, TEXT), 'GET k'],
  [
    'DUMP and RESTORE in a script',
    sameShape(`EVAL return(redis.call('dump',KEYS[1])) 1 k`),
    exact('EVAL', "return redis.call('restore', KEYS[1], 0, ARGV[1])", 1, 'k', bytes(TEXT)),
    'GET k',
  ],
];

differential('DUMP and RESTORE', scenarios);
