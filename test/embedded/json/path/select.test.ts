/** JSONPath, legacy paths and the regular expressions in filters. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { Regex } from '../../../../src/embedded/json/path/regex.ts';
import { SEED } from '../../../support/seed.ts';

const engine = new Engine();
const items = [
  { name: 'pen', price: 2, sale: true },
  { name: 'ink', price: 7.5 },
  { name: 'Pad', price: 4 },
];
engine.call('JSON.SET', 'k', '$', JSON.stringify({ items, limit: 4, 'a b': { name: 'x' } }));

describe('paths', () => {
  it.each([
    ['$.limit', '[4]'],
    ['.limit', '4'],
    ['items[1].name', '"ink"'],
    ['$.none', '[]'],
    ['$["a b"].name', '["x"]'],
    ['$..name', '["pen","ink","Pad","x"]'],
    ['$.items[-1].price', '[4]'],
    ['$.items[*].price', '[2,7.5,4]'],
    ['$.items[::2].price', '[2,4]'],
    ['$.items[2,0].price', '[4,2]'],
    ['$.items[?(@.sale)].name', '["pen"]'],
    ['$.items[?(@.price >= $.limit && @.name != "ink")].name', '["Pad"]'],
    ['$.items[?(@.price < 3 || @.price > 7)].name', '["pen","ink"]'],
    ['$.items[?(@.name =~ "(?i)^p")].name', '["pen","Pad"]'],
  ])('%s selects %s', (path, expected) => expect(engine.call('JSON.GET', 'k', path)).toBe(expected));

  it('reports a missing legacy path and a syntax error', () => {
    expect(() => engine.call('JSON.GET', 'k', '.none')).toThrow(/does not exist/);
    expect(() => engine.call('JSON.GET', 'k', '$.items[')).toThrow(/Error occurred/);
  });

  it.each([
    ['is very long', `$${'.a'.repeat(1_000_000)}`],
    ['is deeply nested', `$[?${'('.repeat(10_000)}@${')'.repeat(10_000)}]`],
    ['has exponentially many matches', `$${'[0,0]'.repeat(60)}`],
    ['has a huge regular expression', '$..[?(@ =~ "(a{1000}){1000}")]'],
  ])('rejects a path that %s', (_title, path) => {
    engine.call('JSON.SET', 'deep', '$', `${'['.repeat(100)}"a"${']'.repeat(100)}`);
    expect(() => engine.call('JSON.GET', 'deep', path)).toThrow(/^ERR the .*JSON path/);
  });
});

describe('regular expressions', () => {
  it(`match the same strings as JavaScript's RegExp (SEED=${SEED})`, async () => {
    const { pattern } = fc.letrec<{ pattern: string }>((tie) => ({
      pattern: fc.oneof(
        { maxDepth: 3 },
        fc.constantFrom('a', 'b', '.', '[^a]', '\\d', '^', '$', '\\b'),
        fc.tuple(tie('pattern'), fc.constantFrom('', '|'), tie('pattern')).map((parts) => parts.join('')),
        fc
          .tuple(tie('pattern'), fc.constantFrom('*', '+?', '?', '{2}', '{1,2}'))
          .map(([inner, times]) => `(${inner})${times}`),
      ),
    }));
    const text = fc.string({ unit: fc.constantFrom(...'ab1 '), maxLength: 6 });
    await fc.assert(
      fc.property(pattern, text, (source, input) => {
        expect(new Regex(source).test(input, () => {})).toBe(new RegExp(source).test(input));
      }),
      { seed: Number(SEED), numRuns: 1000 },
    );
  });

  it('take linear time where backtracking takes exponential time', () => {
    let work = 0;
    expect(new Regex('^(a+)+$').test(`${'a'.repeat(1000)}b`, (more) => (work += more))).toBe(false);
    expect(work).toBeLessThan(20_000);
  });
});
