import { describe, expect, it } from 'vitest';
import {
  COMPILE_CHUNK_NAME_SIZE,
  formatChunkName,
  RUNTIME_CHUNK_NAME_SIZE,
} from '../../../src/vm/code/chunk-name.ts';

/** The text that `lua5.1` shows before the line number for `loadstring('error()', name)`. */
const ROWS: readonly (readonly [name: string, shown: string])[] = [
  ['=user_script', 'user_script'],
  ['@limit.lua', 'limit.lua'],
  [`@${'f'.repeat(60)}`, `...${'f'.repeat(52)}`],
  ['return 1', '[string "return 1"]'],
  ['return 1\nreturn 2', '[string "return 1..."]'],
  ['x'.repeat(50), `[string "${'x'.repeat(43)}..."]`],
];

describe('chunk names in error messages', () => {
  it.each(ROWS)('formats %j as %s', (name, shown) => {
    expect(formatChunkName(name, RUNTIME_CHUNK_NAME_SIZE)).toBe(shown);
  });

  it('keeps more of a long name in compile errors before truncating it', () => {
    expect(formatChunkName('x'.repeat(70), COMPILE_CHUNK_NAME_SIZE)).toBe(`[string "${'x'.repeat(63)}..."]`);
  });
});
