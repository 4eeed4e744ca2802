import { describe, expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { ErrorReply } from '../../../src/base/reply.ts';
import { parseShebang } from '../../../src/embedded/scripting/shebang.ts';

function problemOf(source: string): string {
  try {
    parseShebang(bytes(source));
  } catch (thrown) {
    if (thrown instanceof ErrorReply) return thrown.text;
    throw thrown;
  }
  return '';
}

describe("a script's shebang line", () => {
  it('is stripped but keeps its newline, so that line numbers stay correct', () => {
    const head = parseShebang(bytes('#!lua flags=no-writes,allow-stale\nreturn 1'));
    expect(head.body).toBe('\nreturn 1');
    expect([...head.flags]).toEqual(['no-writes', 'allow-stale']);
    expect(head.lacksShebang).toBe(false);
  });

  it('is optional', () => {
    const head = parseShebang(bytes('return 1'));
    expect([head.body, head.flags.size, head.lacksShebang]).toEqual(['return 1', 0, true]);
  });

  it.each([
    ['#!lua', 'ERR Invalid script shebang'],
    ['#!js\nreturn 1', 'ERR Unexpected engine in script shebang: #!js'],
    ['#!lua flags=xx\nreturn 1', 'ERR Unexpected flag in script shebang: xx'],
    ['#!lua name=a\nreturn 1', 'ERR Unknown lua shebang option: name=a'],
  ])('is rejected in %j', (source, problem) => {
    expect(problemOf(source)).toBe(problem);
  });
});
