import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import {
  type KeySpec,
  keyAt,
  keyPositions,
  keyRange,
  keysAfterKeyword,
  keysByNumkeys,
} from '../../../../src/embedded/core/command/key-spec.ts';

const rows: readonly [
  title: string,
  specs: readonly KeySpec[],
  request: string,
  expected: readonly number[] | undefined,
][] = [
  ['one key', [keyAt(1, 'RO')], 'GET a', [1]],
  ['every argument', [keyRange(1, -1, 1, 'RO')], 'DEL a b c', [1, 2, 3]],
  ['every other argument', [keyRange(1, -1, 2, 'OW')], 'MSET a 1 b 2', [1, 3]],
  ['all arguments but the last', [keyRange(1, -2, 1, 'RW')], 'BLPOP a b 0', [1, 2]],
  ['numkeys followed by the keys', [keysByNumkeys(2, 'RW')], 'EVAL x 2 a b c', [3, 4]],
  ['numkeys of 0', [keysByNumkeys(2, 'RW')], 'EVAL x 0', []],
  ['numkeys larger than the number of arguments', [keysByNumkeys(2, 'RW')], 'EVAL x 3 a', undefined],
  ['numkeys that is not a number', [keysByNumkeys(2, 'RW')], 'EVAL x y a', undefined],
  [
    'the first half of the arguments after a keyword',
    [keysAfterKeyword('STREAMS', 1, { lastKey: -1, step: 1, limit: 2 }, 'RO')],
    'XREAD streams a b 0 0',
    [2, 3],
  ],
  ['two specifications', [keyAt(1, 'OW'), keysByNumkeys(2, 'RO')], 'ZUNIONSTORE d 2 a b', [1, 3, 4]],
];

describe('key specifications', () => {
  it.each(rows)(
    'find the positions of the keys in a request, given: %s',
    (_title, specs, request, expected) => {
      expect(keyPositions(specs, request.split(' ').map(bytes))).toEqual(expected);
    },
  );
});
