import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { INVALID_CURSOR, SYNTAX_ERROR } from '../../../../src/base/error-reply.ts';
import { behaviourOf, DEFAULT_BEHAVIOUR } from '../../../../src/embedded/compat/compat.ts';
import {
  cursorArg,
  parseScanOptions,
  type ScanTarget,
  scanReply,
} from '../../../../src/embedded/core/command/scan.ts';

function optionsOf(text: string, scanned: ScanTarget = 'keys') {
  return parseScanOptions(DEFAULT_BEHAVIOUR, text.split(' ').map(bytes), scanned);
}

function thrownBy(work: () => unknown): unknown {
  try {
    return work();
  } catch (thrown) {
    return thrown;
  }
}

describe('SCAN cursors', () => {
  it.each([
    ['0', 0],
    ['', 0],
    ['+7', 7],
    ['007', 7],
    ['-0', 0],
    ['-1', 2 ** 64],
    ['-18446744073709551615', 1],
    ['18446744073709551615', 2 ** 64],
  ])('%j is parsed as %d', (text, cursor) => {
    expect(cursorArg(bytes(text), DEFAULT_BEHAVIOUR)).toBe(cursor);
  });

  it.each(['x', ' 1', '1 ', '1x', '+', '-', '+-1', '1.0', '0x1', '18446744073709551616'])(
    '%j is rejected as an invalid cursor',
    (text) => {
      expect(thrownBy(() => cursorArg(bytes(text), DEFAULT_BEHAVIOUR))).toBe(INVALID_CURSOR);
    },
  );

  it('are rejected if empty or negative when emulating Redis 8.0, which accepts " 7" and "+7"', () => {
    const newer = behaviourOf('redis-8.0');
    for (const text of ['', '-1', '1 ', ' ', 'x'])
      expect(thrownBy(() => cursorArg(bytes(text), newer))).toBe(INVALID_CURSOR);
    expect([' 7', '+7', '-0'].map((text) => cursorArg(bytes(text), newer))).toEqual([7, 7, 0]);
  });

  it('round-trip through a reply and the next request', async () => {
    await fc.assert(
      fc.property(fc.maxSafeInteger(), (cursor) => {
        const [text] = scanReply(Math.abs(cursor), []) as unknown as [string];
        expect(cursorArg(bytes(text), DEFAULT_BEHAVIOUR)).toBe(Math.abs(cursor));
      }),
    );
  });
});

describe('SCAN options', () => {
  it('default to COUNT 10 with no filter, and are parsed case-insensitively', () => {
    expect(optionsOf('SCAN 0')).toStrictEqual({
      count: 10,
      matchesPattern: undefined,
      type: undefined,
      omitsValues: false,
    });
    const { count, matchesPattern, type } = optionsOf('SCAN 0 match a* COUNT 7 Type LIST');
    expect([count, matchesPattern?.(bytes('ab')), matchesPattern?.(bytes('ba')), type]).toEqual([
      7,
      true,
      false,
      'LIST',
    ]);
    expect(optionsOf('SCAN 0 MATCH *').matchesPattern).toBeUndefined();
  });

  it.each(['COUNT', 'COUNT 0', 'COUNT -1', 'MATCH', 'TYPE set', 'FOO', 'FOO 1', 'COUNT 1 MATCH'])(
    '%j is a syntax error for HSCAN',
    (text) => {
      expect(thrownBy(() => optionsOf(`HSCAN k 0 ${text}`, 'hash'))).toBe(SYNTAX_ERROR);
    },
  );
});
