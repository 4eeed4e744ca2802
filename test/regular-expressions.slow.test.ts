/**
 * Checks that no regular expression in the source takes more than linear time. scslre understands lookarounds, but
 * only tries runs of one character. recheck tries any input, but gives up on lookarounds and backreferences.
 */

import { RegExpParser } from '@eslint-community/regexpp';
import { check } from 'recheck';
import { analyse, type Literal } from 'scslre';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { sampleCases } from './support/effort.ts';
import { readSources } from './support/source-code.ts';

const REPETITION = /[*+]|,\}/;

/** Reads a string or template. Each `${…}` becomes a letter, or a digit where it is a count. */
function readTemplate(node: ts.Node | undefined, isRaw = false): string | undefined {
  if (node === undefined) return undefined;
  if (ts.isTaggedTemplateExpression(node)) return readTemplate(node.template, true);
  const read = (part: ts.TemplateLiteralLikeNode) => (isRaw ? (part.rawText ?? '') : part.text);
  if (ts.isStringLiteralLike(node)) return read(node);
  if (!ts.isTemplateExpression(node)) return undefined;
  return [node.head, ...node.templateSpans.map((span) => span.literal)]
    .map(read)
    .join('x')
    .replace(/(?<=[{,])x(?=\})/g, '1');
}

function readPattern(node: ts.Node): Literal | undefined {
  if (ts.isRegularExpressionLiteral(node)) {
    const end = node.text.lastIndexOf('/');
    return { source: node.text.slice(1, end), flags: node.text.slice(end + 1) };
  }
  if (!ts.isNewExpression(node) || node.expression.getText() !== 'RegExp') return undefined;
  const source = readTemplate(node.arguments?.[0]);
  return source === undefined ? undefined : { source, flags: readTemplate(node.arguments?.[1]) ?? '' };
}

function findPatterns(node: ts.Node): readonly Literal[] {
  const found = [readPattern(node) ?? []].flat();
  node.forEachChild((child) => void found.push(...findPatterns(child)));
  return found;
}

async function backtracks(pattern: Literal, triesAnyInput = true): Promise<boolean> {
  if (!REPETITION.test(pattern.source)) return false;
  if (analyse(pattern).reports.length > 0) return true;
  if (!triesAnyInput) return false;
  // A large count makes recheck's automaton huge, but only changes the time by a constant factor.
  const source = pattern.source.replace(
    /(?<=(?<!\\u)\{(?:\d+,)?)\d+(?=,\d*\}|\})/g,
    (count) => `${Math.min(+count, 3)}`,
  );
  const options = { checker: 'automaton', timeout: null, recallTimeout: -1 } as const;
  // A pattern only backtracks if one of its alternatives does, and recheck is far faster on each than on their union.
  const flags = { unicode: pattern.flags.includes('u'), unicodeSets: pattern.flags.includes('v') };
  for (const { raw } of new RegExpParser().parsePattern(source, 0, source.length, flags).alternatives)
    if (
      REPETITION.test(raw) &&
      (await check(raw, pattern.flags.replace('d', ''), options)).status === 'vulnerable'
    )
      return true;
  return false;
}

it.each([/^(a+)+$/, /^\d+\.?\d*$/, /[\r\n]+$/, /,(?![^{]*\})/, /begin.*end/])(
  'recognises that %s backtracks',
  async (pattern) => {
    expect(await backtracks(pattern)).toBe(true);
  },
);

it('finds no regular expression in the source that backtracks', { timeout: 1_200_000 }, async () => {
  const patterns = readSources().flatMap(({ path, tree }) =>
    findPatterns(tree).map((each) => ({ path, ...each })),
  );
  const slow = [];
  const byText = Map.groupBy(patterns, ({ source, flags }) => `/${source}/${flags}`);
  // recheck takes minutes for all patterns.
  const rechecked = new Set(sampleCases([...byText.keys()], 150));
  for (const [text, uses] of byText)
    if (await backtracks(uses[0]!, rechecked.has(text)))
      slow.push(...uses.map(({ path }) => `${path}: ${text}`));
  expect(patterns.length).toBeGreaterThan(1000);
  expect(slow).toEqual([]);
});
