import { constants } from 'node:buffer';
import { expect, test } from 'vitest';
import { MAX_STRING_BYTES } from '../../../src/base/bytes.ts';
import { expectedBulkError, ProtocolError } from '../../../src/embedded/wire/protocol-error.ts';

test('ProtocolError is an Error with the same message as redis-server', () => {
  const error = new ProtocolError('invalid bulk length');
  expect(error).toBeInstanceOf(Error);
  expect([error.name, error.message]).toEqual(['ProtocolError', 'Protocol error: invalid bulk length']);
});

test.each([
  ['x', 'x'],
  ['\r', ' '],
  ['\n', ' '],
])('the unexpected byte %j in place of $ is shown as %j', (got, shown) => {
  expect(expectedBulkError(got).message).toBe(`Protocol error: expected '$', got '${shown}'`);
});

test('the maximum argument size fits in a JavaScript string', () => {
  expect(MAX_STRING_BYTES).toBeLessThanOrEqual(constants.MAX_STRING_LENGTH);
});
