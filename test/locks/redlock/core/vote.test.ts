import { describe, expect, it } from 'vitest';
import type { LeaseReply } from '../../../../src/locks/redlock/core/vote.ts';
import { MAX_TOKEN, toVote } from '../../../../src/locks/redlock/core/vote.ts';
import { describeVote } from '../../../../src/locks/redlock/failure/describe-vote.ts';
import { parseReplies } from '../../../../src/locks/redlock/message/answer.ts';
import type { NewValue } from '../../../../src/locks/redlock/message/lock-value.ts';
import type { Request } from '../../../../src/locks/redlock/message/request.ts';
import { acquireRequest } from '../../../../src/locks/redlock/script/acquire.ts';
import { extendRequest } from '../../../../src/locks/redlock/script/extend.ts';

const CLAIM = { resources: [], value: 'me' as NewValue };
const voteFor = (request: Request<LeaseReply>) => (answer: unknown) => {
  const result = answer instanceof Error ? answer : Array.isArray(answer) ? answer.join(' ') : String(answer);
  return toVote(parseReplies([{ request }], result)[0]!);
};
const parseVote = voteFor(acquireRequest(CLAIM, 1_000, 0));
const parseExtensionVote = voteFor(extendRequest(CLAIM, { ttlMs: 1_000, token: 1, action: 'extend' }));

describe("parsing a lock script's answer as a vote", () => {
  it.each([
    [['granted', 7], { kind: 'granted', token: 7 }],
    [['granted', '7'], { kind: 'granted', token: 7 }],
    [7, { kind: 'granted', token: 7 }],
    [[Buffer.from('granted'), 7n], { kind: 'granted', token: 7 }],
    [['granted', MAX_TOKEN], { kind: 'granted', token: MAX_TOKEN }],
    [['held', 'left_ms=120', 'counter=6'], { kind: 'held', pttlMs: 120, token: 6 }],
    [['held', 'left_ms=-1', 'counter=6'], { kind: 'held', pttlMs: -1, token: 6 }],
    [['released'], { kind: 'released' }],
    [['lost'], { kind: 'lost' }],
    [['amnesiac'], { kind: 'amnesiac' }],
    [['quarantined', 'left_ms=40'], { kind: 'quarantined', leftMs: 40 }],
    [['unrecovered', 'until_ms=1700000000000'], { kind: 'unrecovered', untilMs: 1_700_000_000_000 }],
  ])("converts the script's answer %o to the matching vote object", (answer, vote) => {
    expect(parseVote(answer)).toEqual(vote);
  });

  it.each([
    [null],
    [undefined],
    [-1],
    [0.5],
    [2 ** 53],
    ['OK'],
    [[]],
    [['granted']],
    [['granted', -1]],
    [['granted', 'x']],
    [['granted', 2 ** 53]],
    [['granted', 0.5]],
    [['extended']],
    [['held', 'left_ms=1']],
    [['held', 'left_ms=soon', 'counter=1']],
    [['quarantined']],
    [['unrecovered', 'until_ms=soon']],
    [['maybe', 1]],
    [[['granted', 1]]],
    [{ granted: 1 }],
  ])('treats the malformed answer %o as a server that is down', (answer) => {
    const vote = parseVote(answer);
    expect(vote.kind).toBe('down');
    expect(describeVote(vote)).toMatch(/^down: unexpected answer/);
  });

  it('accepts the reply "extended" to an extend request, and treats "granted" as a server that is down', () => {
    expect(parseExtensionVote(['extended'])).toEqual({ kind: 'granted', token: 0 });
    expect(parseExtensionVote(['lost'])).toEqual({ kind: 'lost' });
    expect(parseExtensionVote(['granted', 7]).kind).toBe('down');
  });

  it('keeps the error as the cause of a failed vote', () => {
    const cause = new Error('READONLY You can’t write against a read only replica.');
    expect(parseVote(cause)).toEqual({ kind: 'down', cause });
    expect(parseVote(['broken', 'WRONGTYPE'])).toEqual({ kind: 'down', cause: new Error('WRONGTYPE') });
  });

  it.each([
    [['granted', 7], 'granted with token 7'],
    [['held', 'left_ms=120', 'counter=6'], 'held for 120 ms more'],
    [['held', 'left_ms=-1', 'counter=6'], 'held without a TTL'],
    [['released'], 'already released'],
    [['unrecovered', 'until_ms=5'], 'is recovering its fencing counters'],
    [['amnesiac'], "is new or was emptied, and hasn't joined the quorum yet"],
    [['quarantined', 'left_ms=40', 'why=moved'], 'has taken over this hash slot, and is in its grace period'],
  ])('describes the answer %o in plain words for error messages', (answer, words) => {
    expect(describeVote(parseVote(answer))).toBe(words);
  });
});
