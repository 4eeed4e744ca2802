/**
 * Reads the `tidelock:` comments of a source file, which silence diagnostics in embedded scripts without changing their
 * text or SHA1. A comment on the line where a string starts covers that whole string. A comment before concatenated
 * strings or an array of lines covers all of them.
 */
import { bytes, fromText } from '../../../base/bytes.ts';
import { type Directives, readDirectives } from '../../lint/comment.ts';
import { LineIndex } from '../../lint/diagnostic/position.ts';
import { textOf } from '../embedded/source/declaration.ts';
import { findLastAtOrBefore } from '../embedded/source/file-position.ts';
import type { ConstantFragment } from '../embedded/source/fragment.ts';
import type { SourceModule } from '../embedded/source/source-file.ts';

/** Whether a `tidelock: ignore` comment in a script or a source file covers a line. The text needn't compile. */
export function isIgnoredInText(text: string, rule: string, line: number): boolean {
  if (!text.includes('tidelock:')) return false;
  const source = fromText(text);
  return readDirectives([{ text: source, start: 0 }], new LineIndex(source)).isIgnored(rule, line);
}

export class SourceComments {
  readonly #directives: Directives;
  readonly #sourceModule: SourceModule;

  constructor(sourceModule: SourceModule) {
    const { source } = sourceModule.file;
    this.#sourceModule = sourceModule;
    const comments = source.includes('tidelock:') ? findDirectiveComments(sourceModule) : [];
    this.#directives = readDirectives(comments, new LineIndex(bytes(source)));
  }

  get globals(): readonly string[] {
    return this.#directives.globals;
  }

  /** The unknown rule names in these comments, with their offsets. */
  get unknownRules(): Directives['unknownRules'] {
    return this.#directives.unknownRules;
  }

  /** Whether a rule is silenced on this line, or for the whole string that contains this piece of the script. */
  isIgnored(rule: string, line: number, fragment: ConstantFragment): boolean {
    const lines = [line, ...this.#startLinesOf(fragment), ...this.#expressionStartLine(fragment)];
    return lines.some((each) => this.#directives.isIgnored(rule, each));
  }

  /** Returns the line where a string starts, and also the previous line if that ends with `=` or an opening bracket. */
  #startLinesOf(fragment: ConstantFragment): readonly number[] {
    const { file } = this.#sourceModule;
    const start = fragment.start - 1;
    const before = STRING_INTRODUCER_PATTERN.exec(
      file.source.slice(Math.max(0, start - LOOKBEHIND_LENGTH), start),
    );
    const lines = before === null ? [start] : [start, start - before[0].length];
    return lines.map((offset) => file.positionOf(Math.max(0, offset)).line);
  }

  /**
   * Returns the line of the `=` or bracket that opens the concatenation or array containing this string. The result is
   * empty if the `tidelock:` comment on that line comes after the first string, because the comment then only applies
   * to that string.
   */
  #expressionStartLine(fragment: ConstantFragment): readonly number[] {
    const { file, tokens } = this.#sourceModule;
    let first = findLastAtOrBefore(tokens, fragment.start, ({ start }) => start);
    let isList = false;
    for (
      ;
      STRING_SEPARATOR_PATTERN.test(textOf(tokens[first - 1]) ?? '') && tokens[first - 2]?.kind !== 'mark';
      first -= 2
    )
      isList ||= textOf(tokens[first - 1]) === ',';
    const [opening, string] = [tokens[first - 1], tokens[first]];
    if (opening === undefined || string === undefined) return [];
    if (!(isList ? /^\[$/ : /^[=([:]$/).test(textOf(opening) ?? '')) return [];
    const { line } = file.positionOf(opening.start);
    const rest = file.source.slice(string.start, file.offsetOf({ line: line + 1, column: 1 }));
    return rest.includes('tidelock:') ? [] : [line];
  }
}

/**
 * Matches the end of a line that introduces a string on the next line, such as `const script =`. A line that starts
 * with a string doesn't match, because it is the previous array element and a comment there only applies to that
 * element.
 */
const STRING_INTRODUCER_PATTERN =
  /(?:[=([{:]|,(?<!\n[ \t]{0,200}['"`].{0,200}))[ \t]*(?:\/\/.{0,200}|\/\*.{0,200}\*\/)?\r?\n\s*$/;
/** The tokens that can separate the strings of one script. */
const STRING_SEPARATOR_PATTERN = /^[+,]$/;
/** How many characters to look back from a string for the line that introduces it. */
const LOOKBEHIND_LENGTH = 200;

/** Returns the gaps between tokens (whitespace and comments) that contain `tidelock:`. */
function findDirectiveComments({
  file,
  tokens,
}: SourceModule): readonly { readonly text: string; readonly start: number }[] {
  const ends = [0, ...tokens.map(({ end }) => end)];
  const starts = [...tokens.map(({ start }) => start), file.source.length];
  return ends
    .map((start, i) => ({ text: file.source.slice(start, starts[i]), start }))
    .filter(({ text }) => text.includes('tidelock:'));
}
