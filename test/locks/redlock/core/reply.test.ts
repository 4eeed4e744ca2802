import { describe, expect, it } from 'vitest';
import { parseAnswers } from '../../../../src/locks/redlock/message/answer.ts';

/** One-line replies, each with its parsed answer. */
const LINES: readonly (readonly [string, unknown])[] = [
  ['lost', ['lost']],
  ['granted 1795706613003', ['granted', '1795706613003']],
  ['1795706613003', 1_795_706_613_003],
  ['held left_ms=500 counter=7', ['held', 'left_ms=500', 'counter=7']],
  ['broken WRONGTYPE of a key', ['broken', 'WRONGTYPE of a key']],
  ['broken one', ['broken', 'one']],
  ['', ['']],
];

describe("parsing a lock script's reply", () => {
  it.each(LINES)('parses the line "%s" as a number, or as a keyword with fields', (line, answer) => {
    expect(parseAnswers(line, [7])).toEqual([answer]);
    expect(parseAnswers(Buffer.from(line), [7])).toEqual([answer]);
    expect(parseAnswers(`lost\n${line}`, [7, 8])).toEqual([['lost'], answer]);
  });

  it('returns undefined if the number of lines differs from the number of requests', () => {
    expect(parseAnswers('lost\nlost', [7])).toBeUndefined();
    expect(parseAnswers('lost', [7, 8])).toBeUndefined();
  });

  it.each([[2], ['2'], [2n], [Buffer.from('2')]])(
    'treats a reply equal to the number of requests as shorthand for "each got the token that it expected": %s',
    (reply) => {
      expect(parseAnswers(reply, [70, 80])).toEqual([70, 80]);
      expect(parseAnswers(reply, [70, 80, 90])).toBeUndefined();
    },
  );

  it.each([[null], [['granted', '5']], [undefined]])(
    "returns undefined for a reply that isn't a string or a number: %s",
    (reply) => {
      expect(parseAnswers(reply, [7])).toBeUndefined();
    },
  );
});
