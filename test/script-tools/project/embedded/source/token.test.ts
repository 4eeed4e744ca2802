/** Compares the string literals that our tokenizer finds with those that TypeScript's parser finds. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { SourceFile } from '../../../../../src/script-tools/project/embedded/source/file-position.ts';
import { decodeStringLiteral } from '../../../../../src/script-tools/project/embedded/source/string-literal.ts';
import {
  readTokens,
  type StringToken,
  type Token,
} from '../../../../../src/script-tools/project/embedded/source/token.ts';
import { sampleCases } from '../../../../support/effort.ts';
import { filesBelow, ROOT } from '../../../../support/project-files.ts';

const isTokens = (part: unknown): part is readonly Token[] => Array.isArray(part);

/** Returns all strings, including those nested in template literals. */
function stringsIn(tokens: readonly Token[]): readonly StringToken[] {
  return tokens.flatMap((token) =>
    token.kind === 'string' ? [token, ...token.parts.filter(isTokens).flatMap(stringsIn)] : [],
  );
}

/** Maps each string's start offset to its value, with a placeholder for each interpolated expression. */
function ourStrings(source: string): ReadonlyMap<number, string> {
  const file = new SourceFile('file.ts', source);
  return new Map(
    stringsIn(readTokens(source)).map(({ start, parts }) => [
      start,
      parts.map((part) => (isTokens(part) ? 'HOLE' : decodeStringLiteral(file, part, false).value)).join(''),
    ]),
  );
}

const PARSING = { languageVersion: ts.ScriptTarget.ESNext, jsDocParsingMode: ts.JSDocParsingMode.ParseNone };

function typeScriptStrings(source: string): ReadonlyMap<number, string> {
  const found = new Map<number, string>();
  const file = ts.createSourceFile('file.ts', source, PARSING);
  const visit = (node: ts.Node): void => {
    if (ts.isStringLiteral(node) || ts.isNoSubstitutionTemplateLiteral(node))
      found.set(node.getStart(file), node.text);
    if (ts.isTemplateExpression(node) || ts.isTemplateLiteralTypeNode(node))
      found.set(
        node.getStart(file),
        node.head.text + node.templateSpans.map(({ literal }) => `HOLE${literal.text}`).join(''),
      );
    ts.forEachChild(node, visit);
  };
  visit(file);
  return found;
}

it("finds exactly the string literals that TypeScript's parser finds", () => {
  const files = ['test', 'examples'].flatMap((directory) => filesBelow(join(ROOT, directory), /\.ts$/));
  const wrong = sampleCases(files, 100).flatMap((file) => {
    const source = readFileSync(file, 'utf8');
    const [ours, theirs] = [ourStrings(source), typeScriptStrings(source)];
    return [...new Set([...ours.keys(), ...theirs.keys()])]
      .filter(
        (start) => ours.get(start) !== theirs.get(start) && !source.startsWith('String.raw', start - 10),
      )
      .map((start) => `${file} at ${start}: ${ours.get(start)} for ${theirs.get(start)}`);
  });
  expect(wrong).toEqual([]);
});

it.each<[title: string, source: string, value: string, offsets: readonly number[]]>([
  ['escape sequences', String.raw`'a\n\x41\u{1F600}'`, 'a\nA😀', [1, 2, 4, 8, 8, 17]],
  ['a line continuation', "'a\\\nb'", 'ab', [1, 4, 5]],
  ['a CRLF line ending', '`a\r\nb`', 'a\nb', [1, 2, 4, 5]],
])('maps each character to its source offset in a string with %s', (_title, source, value, offsets) => {
  const span = { start: 1, end: source.length - 1 };
  expect(decodeStringLiteral(new SourceFile('a.ts', source), span, false)).toMatchObject({
    value,
    characterOffsets: offsets,
  });
});
