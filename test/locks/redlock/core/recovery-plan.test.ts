/** Tests that an unreadable reply about an instance's record is never taken for a record, or for an empty server. */

import { expect, it } from 'vitest';
import { toRecordState } from '../../../../src/locks/redlock/core/recovery-plan.ts';
import { parseReplies } from '../../../../src/locks/redlock/message/answer.ts';
import { inspectRequest } from '../../../../src/locks/redlock/script/inspect.ts';

it.each([
  [['voting', 'x']],
  [['amnesiac', 'x', 'marker']],
  [['unrecovered', 'x', 1]],
  [['unrecovered', 1, 'x']],
  [['unknown', 1, 1]],
])('an instance that replies %j is treated like one that did not reply', (answer) => {
  const [reply] = parseReplies([{ request: inspectRequest('record', 'name') }], answer.join(' '));
  expect(toRecordState(reply).kind).toBe('silent');
});
