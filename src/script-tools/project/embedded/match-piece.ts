/**
 * Finds the pieces of a script that an application has joined at run time. A piece is a string or a Lua file that may
 * appear anywhere in the script. Comments and whitespace are ignored, because loaders strip them.
 */
import { readTokens } from '../../lint/syntax/token-list.ts';
import {
  blankShebang,
  buildScriptPattern,
  compactScript,
  matchSegments,
  type OriginsByLine,
  type ScriptPattern,
  type SegmentMatch,
  toOriginsByLine,
} from './match-script.ts';
import { SourceFile } from './source/file-position.ts';
import type { Fragment } from './source/fragment.ts';
import { decodeStringLiteral } from './source/string-literal.ts';
import type { Token } from './source/token.ts';

/** Matches the text in a Lua file that a loader may replace: placeholders, and `@include` lines. */
const PLACEHOLDER_PATTERN = /\{\{.{0,200}?\}\}|\$\{.{0,200}?\}|<%.{0,200}?%>|%[sd]|^--+\s*@include\b.*/gm;

/** Replaces a character that a piece has claimed, so that no other piece matches it. */
const CLAIMED = '\uffff';

function blankComments(text: string): string {
  // The lexer would stop at a shebang line.
  const body = blankShebang(text);
  if (!body.includes('--')) return body;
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

/** Assigns each character of a script's code to at most one piece. */
export class PieceMatcher {
  readonly #code: string;
  readonly #matches: SegmentMatch[] = [];
  /** The pieces that didn't match. They can't match later, when even less of the script is left. */
  readonly #absent = new Set<ScriptPattern>();
  /** The compact text, in which the characters of matches are replaced. */
  #unclaimed: string;

  /** @param isMapped whether the origin of a line is already known */
  constructor(script: string, isMapped: (line: number) => boolean) {
    this.#code = blankComments(script)
      .split('\n')
      .map((line, i) => (isMapped(i + 1) ? line.replace(/\S/g, CLAIMED) : line))
      .join('\n');
    this.#unclaimed = compactScript(this.#code);
  }

  /** Tries the longest pieces first, because a short one may also occur inside a longer one. */
  match(pieces: readonly ScriptPattern[]): void {
    for (const piece of pieces.toSorted((a, b) => b.constantLength - a.constantLength)) {
      const matches = this.#absent.has(piece) ? undefined : matchSegments(piece, this.#unclaimed);
      if (matches === undefined) this.#absent.add(piece);
      for (const match of matches ?? []) this.#claim(match);
    }
  }

  #claim(match: SegmentMatch): void {
    const { length } = match.segment.text;
    const text = this.#unclaimed;
    this.#unclaimed = text.slice(0, match.start) + CLAIMED.repeat(length) + text.slice(match.start + length);
    this.#matches.push(match);
  }

  /** The share of the code whose origin is known, from 0 to 1. */
  get matchedShare(): number {
    return 1 - this.#unclaimed.replaceAll(CLAIMED, '').length / Math.max(1, this.#unclaimed.length);
  }

  get originsByLine(): OriginsByLine {
    return toOriginsByLine(this.#matches, this.#code);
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
