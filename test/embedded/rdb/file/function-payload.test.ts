import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { ErrorReply } from '../../../../src/base/reply.ts';
import { appendPayloadFooter } from '../../../../src/embedded/rdb/dump-payload.ts';
import { readLibraries, writeLibraries } from '../../../../src/embedded/rdb/file/function-payload.ts';

const withChecksum = (...content: number[]) => appendPayloadFooter(Buffer.from(content));

/** Reads a payload, and returns the sources and the error that stopped it, if any. */
function outcome(payload: string): { sources: string[]; complaint?: string } {
  const sources: string[] = [];
  try {
    for (const source of readLibraries(bytes(payload))) sources.push(source);
    return { sources };
  } catch (error) {
    if (!(error instanceof ErrorReply)) throw error;
    return { sources, complaint: error.text };
  }
}

describe('a FUNCTION DUMP payload', () => {
  it('round-trips the library sources in order', async () => {
    await fc.assert(
      fc.property(fc.array(fc.string({ unit: 'binary-ascii', maxLength: 200 })), (sources) => {
        expect(outcome(writeLibraries(sources.map(bytes)))).toEqual({ sources });
      }),
    );
  });

  it('can be in the format of a Redis 7.0 release candidate', () => {
    const fields = [1, 97, 3, 76, 85, 65, 1, 1, 100, 2, 120, 121];
    expect(outcome(withChecksum(0xf6, ...fields))).toEqual({ sources: ['#!LUA name=a\nxy'] });
  });

  const WRONG = 'ERR DUMP payload version or checksum are wrong';
  it.each([
    ['an empty string', '', [], WRONG],
    ['arbitrary bytes', 'x'.repeat(40), [], WRONG],
    ['another type', withChecksum(0, 1, 97), [], 'ERR given type is not a function'],
    [
      'the release candidate format without an engine name',
      withChecksum(0xf6, 1, 97),
      [],
      'ERR Failed loading engine name',
    ],
    ['a damaged library', withChecksum(0xf5, 0xc4), [], 'ERR Failed loading library payload'],
    [
      'a damaged library after an intact one',
      withChecksum(0xf5, 1, 97, 0),
      ['a'],
      'ERR given type is not a function',
    ],
    [
      'a string length that extends into the footer',
      withChecksum(0xf5, 60),
      [],
      'ERR Failed loading library payload',
    ],
  ])('is rejected with the expected error message for %s', (_what, payload, sources, complaint) => {
    expect(outcome(payload)).toEqual({ sources, complaint });
  });

  it('never causes an unexpected exception, whatever its bytes', async () => {
    const opcode = fc.constantFrom(0xf5, 0xf5, 0xf5, 0xf6, 0);
    const content = fc.array(fc.tuple(opcode, fc.uint8Array({ maxLength: 12 })), { maxLength: 5 });
    await fc.assert(
      fc.property(content, (pieces) => {
        const payload = withChecksum(...pieces.flatMap(([first, rest]) => [first, ...rest]));
        expect(outcome(payload).sources.length).toBeLessThanOrEqual(60);
      }),
      { numRuns: 3000 },
    );
  });
});
