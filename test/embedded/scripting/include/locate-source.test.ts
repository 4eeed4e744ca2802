import { describe, expect, it } from 'vitest';
import { indexLines, locateFile } from '../../../../src/embedded/scripting/include/locate-source.ts';

const FILE = `-- Adds, and says so.
local n = redis.call('INCRBY', KEYS[1], ARGV[1])

return n
`;

/** Maps the lines of a script to those of a file, as `scriptLine:fileLine`. */
function lineMapping(file: string, script: string): string | undefined {
  const map = locateFile(indexLines(file), indexLines(script));
  return map && [...map].map((pair) => pair.join(':')).join(' ');
}

describe('matching a source file to a script', () => {
  it.each([
    ['matches an identical script', FILE, '2:2 3:3 4:4'],
    ['ignores surrounding whitespace', FILE.trim(), '2:2 3:3 4:4'],
    ['ignores CRLF line endings', FILE.replaceAll('\n', '\r\n'), '2:2 3:3 4:4'],
    ['ignores indentation', FILE.replace(/^/gm, '    '), '2:2 3:3 4:4'],
    ['ignores removed blank lines', FILE.replace('\n\n', '\n'), '2:2 3:4'],
    ['does not match a script with unrelated code added', `local a = 1\nlocal b = 2\n${FILE}`, undefined],
    ['does not match a different script', FILE.replace('INCRBY', 'DECRBY'), undefined],
  ])('%s', (_title, script, expected) => {
    expect(lineMapping(FILE, script)).toBe(expected);
  });

  it('ignores a byte-order mark and a shebang line', () => {
    expect(lineMapping(`\uFEFF${FILE}`, FILE)).toBe('2:2 3:3 4:4');
    expect(lineMapping(`#!lua name=l\n${FILE}`, `\n${FILE}`)).toBe('3:3 4:4 5:5');
  });

  it('matches both an included file and the file that includes it', () => {
    const included = 'local function now()\n  return 1\nend';
    const main = '--- @include "now"\nlocal a = now()\nlocal b = 1\n--- @include "later"\nreturn a';
    const script = `${included}\nlocal a = now()\nlocal b = 1\nlocal later = 2\nreturn a`;
    expect(lineMapping(included, script)).toBe('1:1 2:2 3:3');
    expect(lineMapping(main, script)).toBe('4:2 5:3 7:5');
  });
});
