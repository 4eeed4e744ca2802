import { expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { commandTable } from '../../../../src/embedded/commands/table.ts';
import { keysWrittenBy } from '../../../../src/embedded/core/command/written-key.ts';

it.each([
  ['SET a 1', ['a']],
  ['MSET a 1 b 2', ['a', 'b']],
  ['XGROUP CREATE s g $', ['s']],
  ['RENAME a b', ['a', 'b']],
  ['GET a', []],
  ['PUBLISH a b', []],
  ['NOSUCH a', []],
  ['FLUSHALL', 'any'],
  ['SWAPDB 0 1', 'any'],
])('keysWrittenBy reports that the request %s may write the keys %j', (request, keys) => {
  expect(keysWrittenBy(commandTable, request.split(' ').map(bytes))).toEqual(keys);
});
