/**
 * Finds the pieces of a script that an application has joined at run time. A piece is a string or a Lua file that may
 * appear anywhere in the script. Comments and whitespace are ignored, because loaders strip them.
 */
import { readTokens } from '../../lint/syntax/token-list.ts';
import {
  buildScriptPattern,
  type CharacterOrigin,
  type CompactText,
  matchCharacters,
  type OriginsByLine,
  type ScriptPattern,
  toCompactText,
  toOriginsByLine,
} from './match-script.ts';
import { decodeStringLiteral, type Fragment, SourceFile } from './text.ts';
import type { Token } from './token.ts';

/** Matches the text in a Lua file that a loader may replace: placeholders, and `@include` lines. */
const PLACEHOLDER_PATTERN = /\{\{.*?\}\}|\$\{.*?\}|<%.*?%>|%[sd]|^--+\s*@include\b.*/gm;

/** Replaces a character that a piece has claimed, so that no other piece matches it. */
const CLAIMED = '\uffff';

function blankComments(text: string): string {
  // The lexer would stop at a shebang line.
  const body = text.replace(/^\s*#!.*/, (line) => line.replace(/./g, ' '));
  let code = '';
  for (const { start, text: comment } of readTokens(body).comments)
    code += body.slice(code.length, start) + comment.replace(/[^\r\n]/g, ' ');
  return code + body.slice(code.length);
}

export function buildPiecePattern(fragments: readonly Fragment[]): ScriptPattern {
  const texts = fragments.map((each) => (each.kind === 'known' ? each.value : 'x'));
  const code = blankComments(texts.join(''));
  let end = 0;
  const withoutComments = fragments.map((each, i) => {
    const value = code.slice(end, (end += texts[i]?.length ?? 0));
    return each.kind === 'known' ? { ...each, value } : each;
  });
  return { ...buildScriptPattern(withoutComments), startsWithWildcard: true, endsWithWildcard: true };
}

export function buildLuaFilePattern(path: string, source: string): ScriptPattern {
  const file = new SourceFile(path, source);
  const fragments: Fragment[] = [];
  let start = 0;
  for (const { index, 0: expression } of source.matchAll(PLACEHOLDER_PATTERN)) {
    fragments.push(
      { kind: 'known', value: source.slice(start, index), file, start },
      { kind: 'unknown', expression, file, offset: index },
    );
    start = index + expression.length;
  }
  return buildPiecePattern([...fragments, { kind: 'known', value: source.slice(start), file, start }]);
}

/** Returns every string literal as it is written, including those that evaluation drops, such as the other branch of `?:`. */
export function listLiterals(file: SourceFile, tokens: readonly Token[]): readonly (readonly Fragment[])[] {
  return tokens.flatMap((token) => {
    if (token.kind !== 'string') return [];
    const own = token.parts.map(
      (part): Fragment =>
        'start' in part
          ? decodeStringLiteral(file, part, token.isRaw)
          : { kind: 'unknown', expression: '', file, offset: token.start },
    );
    return [own, ...token.parts.flatMap((part) => ('start' in part ? [] : listLiterals(file, part)))];
  });
}

const lengthOf = ({ constantSegments }: ScriptPattern): number =>
  constantSegments.reduce((sum, { text }) => sum + text.length, 0);

/** Assigns each character of a script's code to at most one piece. */
export class PieceMatcher {
  readonly #code: string;
  readonly #compact: CompactText;
  readonly #origins: (CharacterOrigin | undefined)[] = [];
  #unclaimed: string;

  /** @param isMapped whether the origin of a line is already known */
  constructor(script: string, isMapped: (line: number) => boolean) {
    this.#code = blankComments(script)
      .split('\n')
      .map((line, i) => (isMapped(i + 1) ? line.replace(/\S/g, CLAIMED) : line))
      .join('\n');
    this.#compact = toCompactText(this.#code);
    this.#unclaimed = this.#compact.text;
  }

  /** Tries the longest pieces first, because a short one may also occur inside a longer one. */
  match(pieces: readonly ScriptPattern[]): void {
    for (const piece of pieces.toSorted((a, b) => lengthOf(b) - lengthOf(a))) {
      const found = matchCharacters(piece, this.#unclaimed);
      if (found === undefined) continue;
      for (const [i, origin] of found.entries()) this.#origins[i] ??= origin;
      this.#unclaimed = this.#unclaimed.replace(/./gs, (each, i) => (found[i] ? CLAIMED : each));
    }
  }

  /** The share of the code whose origin is known, from 0 to 1. */
  get matchedShare(): number {
    return 1 - this.#unclaimed.replaceAll(CLAIMED, '').length / Math.max(1, this.#unclaimed.length);
  }

  get originsByLine(): OriginsByLine {
    return toOriginsByLine(this.#origins, this.#code, this.#compact);
  }

  /** The runs of consecutive lines whose origin is still unknown. */
  get gaps(): readonly string[] {
    const mapped = this.originsByLine;
    const lines = this.#code.split('\n').map((line, i) => (mapped.has(i + 1) ? CLAIMED : line));
    return lines
      .join('\n')
      .split(CLAIMED)
      .filter((gap) => gap.trim() !== '');
  }
}
