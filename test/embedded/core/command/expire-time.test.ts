import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import {
  EX,
  EXAT,
  expireTimeArg,
  millisecondsReply,
  PX,
  PXAT,
  positiveExpireTimeArg,
  secondsReply,
} from '../../../../src/embedded/core/command/expire-time.ts';

const origin = { nowMs: 1_700_000_000_000, commandName: 'set' };
const INVALID = expect.objectContaining({ text: "ERR invalid expire time in 'set' command" });
const NOT_INTEGER = expect.objectContaining({ text: 'ERR value is not an integer or out of range' });
const MAX = 9223372036854775807n;

function thrownBy(work: () => unknown): unknown {
  try {
    return work();
  } catch (thrown) {
    return thrown;
  }
}

describe('expire times', () => {
  it.each([
    ['EX 10', EX, '10', 1_700_000_010_000],
    ['PX 10', PX, '10', 1_700_000_000_010],
    ['EXAT 10', EXAT, '10', 10_000],
    ['PXAT 10', PXAT, '10', 10],
    ['the largest PXAT', PXAT, String(MAX), 2 ** 63],
    ['the largest EXAT', EXAT, '9223372036854775', 9223372036854775000],
    ['the largest EXAT plus 1', EXAT, '9223372036854776', INVALID],
    ['the largest EX that can be added to the current time', EX, '9223370336854775', 9223372036854775000],
    ['the largest EX plus 1', EX, '9223370336854776', INVALID],
    ['the largest PX that can be added to the current time', PX, String(MAX - 1_700_000_000_000n), 2 ** 63],
    ['the largest PX plus 1', PX, String(MAX - 1_700_000_000_000n + 1n), INVALID],
    ['a non-integer', EX, '1.5', NOT_INTEGER],
    ['more than 64 bits', PXAT, '9223372036854775808', NOT_INTEGER],
  ])('are parsed, or rejected if invalid or out of range: %s', (_title, form, text, expected) => {
    expect(thrownBy(() => expireTimeArg(bytes(text), form, origin))).toEqual(expected);
    expect(thrownBy(() => positiveExpireTimeArg(bytes(text), form, origin))).toEqual(expected);
  });

  it('may be zero or negative for EXPIRE, but not for SET', () => {
    expect(expireTimeArg(bytes('-1'), EX, origin)).toBe(origin.nowMs - 1000);
    expect(expireTimeArg(bytes('-9223372036854775808'), PXAT, origin)).toBe(-(2 ** 63));
    expect(thrownBy(() => expireTimeArg(bytes('-9223372036854776'), EX, origin))).toEqual(INVALID);
    expect(thrownBy(() => positiveExpireTimeArg(bytes('0'), PXAT, origin))).toEqual(INVALID);
    expect(thrownBy(() => positiveExpireTimeArg(bytes('-1'), EX, origin))).toEqual(INVALID);
  });

  it('are returned in milliseconds, or rounded to the nearest second', () => {
    expect([millisecondsReply(1500), millisecondsReply(1500, 1000)]).toEqual([1500, 500]);
    expect([secondsReply(1499), secondsReply(1500), secondsReply(2500, 1001)]).toEqual([1, 2, 1]);
    expect([millisecondsReply(2 ** 63), millisecondsReply(2 ** 63, 7)]).toEqual([MAX, MAX - 7n]);
    expect(secondsReply(2 ** 63)).toBe(9223372036854776n);
  });
});
