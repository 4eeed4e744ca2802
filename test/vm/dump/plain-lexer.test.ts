import { expect, it } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { Lexer } from '../../../src/vm/code/lexer.ts';
import { TOKEN } from '../../../src/vm/code/token.ts';
import { NotPlain, PlainLexer } from '../../../src/vm/dump/plain-lexer.ts';
import type { TokenSource } from '../../../src/vm/dump/token-reader.ts';
import { SEED } from '../../support/seed.ts';

const COUNT = 50_000;
const MOST_PIECES = 9;
const PIECES = [
  ...[
    'a',
    'x',
    '1',
    '2.5e3',
    ' ',
    '..',
    '=',
    '==',
    '-',
    '--',
    '\n',
    '\r\n',
    '[[',
    ']]',
    '"',
    "'",
    '\0',
    '\xff',
  ],
  ...['\\', '\\\\', '\\n', '\\z', '\\"', '\\065', '\\1', '\\255', '\\999', '\\\0', '\\\n'],
];

type Token = readonly [kind: number, value: string | number, line: number];

function tokensOf(source: TokenSource): Token[] {
  const tokens: Token[] = [];
  for (;;) {
    const kind = source.read();
    const hasText = kind === TOKEN.NAME || kind === TOKEN.STRING;
    tokens.push([kind, hasText ? source.text : kind === TOKEN.NUMBER ? source.number : 0, source.line]);
    if (kind === TOKEN.EOS) return tokens;
  }
}

/** Undefined for a text that is not plain. */
function plainTokensOf(text: string): Token[] | undefined {
  try {
    return tokensOf(new PlainLexer(text));
  } catch (thrown) {
    if (thrown instanceof NotPlain) return undefined;
    throw thrown;
  }
}

it('reads the same tokens as the lexer, or none', () => {
  const world = new ManualWorld({ seed: Number(SEED) });
  const below = (count: number): number => Math.floor(world.random() * count);
  let read = 0;
  for (let i = 0; i < COUNT; i++) {
    const text = Array.from({ length: 1 + below(MOST_PIECES) }, () => PIECES[below(PIECES.length)]).join('');
    const tokens = plainTokensOf(text);
    if (tokens === undefined) continue;
    read++;
    expect(tokens, JSON.stringify(text)).toEqual(tokensOf(new Lexer(text, () => undefined)));
  }
  expect(read).toBeGreaterThan(COUNT / 20);
});
