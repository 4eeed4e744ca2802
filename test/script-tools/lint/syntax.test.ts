/** The syntax tree is lossless: a program that is printed from its tree compiles to the same bytecode. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parseChunk } from '../../../src/script-tools/lint/syntax/parser.ts';
import { ParseError, readTokens } from '../../../src/script-tools/lint/syntax/token-list.ts';
import { Lexer } from '../../../src/vm/code/lexer.ts';
import { compileFunctions } from '../../../src/vm/dump/statement-reader.ts';
import { parse } from '../../../src/vm/fengari/parser.ts';
import { writeBlock } from '../../support/lint/write-tree.ts';

const PROGRAMS = fileURLToPath(new URL('../../vm/lua-programs', import.meta.url));

function programs(): readonly (readonly [string, string])[] {
  return readdirSync(PROGRAMS, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.lua'))
    .map((name) => [name, readFileSync(join(PROGRAMS, name), 'latin1')]);
}

/** Returns the instructions and constants of all functions, or undefined for invalid Lua. */
function bytecodeOf(source: string): unknown {
  try {
    parse(source, '=text');
    return compileFunctions(new Lexer(source, () => {})).map(({ instructions, constants, locals }) => ({
      instructions,
      constants,
      names: locals.map(({ name }) => name),
    }));
  } catch {
    return undefined;
  }
}

describe('the parser', () => {
  it('builds a tree that prints back to a program with the same bytecode', () => {
    const right = programs().filter(([, source]) => bytecodeOf(source) !== undefined);
    expect(right.length).toBeGreaterThan(400);
    const wrong = right.filter(([, source]) => {
      const expected = bytecodeOf(source);
      const written = writeBlock(parseChunk(readTokens(source).tokens).block);
      return JSON.stringify(bytecodeOf(written)) !== JSON.stringify(expected);
    });
    expect(wrong.map(([name]) => name)).toEqual([]);
  });

  it.each([
    ['a repeated keyword', 'return return', 7],
    ['a field name in a local declaration', 'local a.b = 1', 7],
    ['an assignment to a call', 'f() = 1', 4],
    ['an unmatched bracket', 'x = }', 4],
    ['nesting that is too deep for the VM', `return ${'('.repeat(10_000)}`, 256],
  ])('throws a ParseError at the right offset for %s', (_title, source, at) => {
    expect(() => parseChunk(readTokens(source).tokens)).toThrow(new ParseError(at) as unknown as Error);
  });

  it('parses chains of 50,000 operators or calls without overflowing the stack', () => {
    const chain = `return ${'x + '.repeat(50_000)}x, ${'f().g'.repeat(50_000)}`;
    expect(parseChunk(readTokens(chain).tokens).block.statements).toHaveLength(1);
  });
});
