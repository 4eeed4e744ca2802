import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { MIN_EXTERNAL_STRING_BYTES, readTransientString } from '../../../src/base/memory/transient-string.ts';

const MODULE_URL = new URL('../../../src/base/memory/transient-string.ts', import.meta.url).href;

/** Keeps `count` strings of 4 MB in a process with a heap of 64 MB, and returns how many MB lie outside the heap. */
function measureExternalMegabytes(count: number): number {
  const code = `
    import { readTransientString } from ${JSON.stringify(MODULE_URL)};
    const buffer = Buffer.alloc(4e6, 'x');
    const before = process.memoryUsage().external;
    const strings = Array.from({ length: ${count} }, () => readTransientString(buffer, 0, buffer.length));
    for (const text of strings) buffer.latin1Write(text);
    console.log((process.memoryUsage().external - before) / 1e6);`;
  const options = ['--max-old-space-size=64', '--input-type=module', '--eval', code];
  return Number(execFileSync(process.execPath, options, { encoding: 'utf8' }));
}

it.each([0, 30, MIN_EXTERNAL_STRING_BYTES - 1, MIN_EXTERNAL_STRING_BYTES, 1_100_000, 2 ** 24, 2 ** 24 + 1])(
  'copies %d bytes, which later changes to the buffer do not affect',
  (length) => {
    const buffer = randomBytes(length + 14);
    const expected = Buffer.from(buffer.subarray(7, 7 + length));
    const text = readTransientString(buffer, 7, 7 + length);
    buffer.fill(0);
    expect(Buffer.from(text, 'latin1').equals(expected)).toBe(true);
  },
);

it('puts a long string on the heap', () => {
  expect(measureExternalMegabytes(1)).toBeLessThan(1);
});

it('puts strings outside the heap when they would fill it', () => {
  expect(measureExternalMegabytes(100)).toBeGreaterThan(300);
});
