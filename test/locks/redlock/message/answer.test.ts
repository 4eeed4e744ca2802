import { describe, expect, it } from 'vitest';
import type { Answer } from '../../../../src/locks/redlock/message/answer.ts';
import { AS_REQUESTED, parseReplies } from '../../../../src/locks/redlock/message/answer.ts';
import { extendRequest } from '../../../../src/locks/redlock/script/extend.ts';

const batchOf = (length: number) =>
  Array.from({ length }, () => ({ request: { parse: (answer: Answer) => answer } }));
const MALFORMED = {
  kind: 'down',
  cause: expect.objectContaining({ message: expect.stringMatching(/^unexpected answer/) }),
};

describe("parsing a lock script's result", () => {
  it.each([
    ['lost', ['lost']],
    ['granted 1795706613003', ['granted', '1795706613003']],
    ['1795706613003', ['1795706613003']],
    ['held left_ms=500 counter=7', ['held', 'left_ms=500', 'counter=7']],
    ['broken WRONGTYPE of a key', { kind: 'down', cause: new Error('WRONGTYPE of a key') }],
    ['', ['']],
  ])('gives the line "%s" to its own request', (line, reply) => {
    expect(parseReplies(batchOf(1), line)).toEqual([reply]);
    expect(parseReplies(batchOf(2), `lost\n${line}`)).toEqual([['lost'], reply]);
  });

  it('fails every request if the number of lines differs from the number of requests', () => {
    expect(parseReplies(batchOf(1), 'lost\nlost')).toEqual([MALFORMED]);
    expect(parseReplies(batchOf(2), 'lost')).toEqual([MALFORMED, MALFORMED]);
  });

  it('only takes an integer for the shorthand if it is the number of requests', () => {
    expect(parseReplies(batchOf(2), 2)).toEqual([AS_REQUESTED, AS_REQUESTED]);
    expect(parseReplies(batchOf(1), 2)).toEqual([MALFORMED]);
    expect(parseReplies(batchOf(1), '1')[0]).not.toBe(AS_REQUESTED);
  });

  it("fails a request whose script doesn't use the shorthand", () => {
    const request = extendRequest({ resources: [], value: 'me' }, { ttlMs: 1, token: 1, action: 'extend' });
    expect(parseReplies([{ request }], 1)).toEqual([MALFORMED]);
  });
});
