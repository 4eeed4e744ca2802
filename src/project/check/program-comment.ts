/**
 * Comments of a program that silence findings in its scripts, whose text, and so whose digest, stays as it is. One that is for
 * the line in which a string begins is for all of that string, and one before joined strings or a list of lines is for all of them.
 */
import { bytes } from '../../base/bytes.ts';
import { type Directives, readDirectives } from '../../lint/comment.ts';
import { Places } from '../../lint/finding/place.ts';
import type { RuleName } from '../../lint/finding/rule.ts';
import { textOf } from '../embedded/declaration.ts';
import type { Program } from '../embedded/program.ts';
import { type Known, lastUpTo } from '../embedded/text.ts';

export class ProgramComments {
  readonly #directives: Directives;
  readonly #program: Program;

  constructor(program: Program) {
    const { source } = program.file;
    this.#program = program;
    const remarks = source.includes('tidelock:') ? gapsIn(program) : [];
    this.#directives = readDirectives(remarks, new Places(bytes(source)));
  }

  get globals(): readonly string[] {
    return this.#directives.globals;
  }

  /** Names of rules that do not exist, and where they are. */
  get unknown(): Directives['unknown'] {
    return this.#directives.unknown;
  }

  /** Whether a rule is silenced in a line, or for the string that has this piece of a script. */
  isIgnored(rule: RuleName, line: number, piece: Known): boolean {
    const lines = [line, ...this.#beginningsOf(piece), ...this.#beginningOfAll(piece)];
    return lines.some((each) => this.#directives.isIgnored(rule, each));
  }

  /** The line in which a string begins, and the one before it if that ends with `=` or an open bracket. */
  #beginningsOf(piece: Known): readonly number[] {
    const { file } = this.#program;
    const start = piece.start - 1;
    const before = OPENS.exec(file.source.slice(Math.max(0, start - BEFORE), start));
    const lines = before === null ? [start] : [start, start - before[0].length];
    return lines.map((offset) => file.placeOf(Math.max(0, offset)).line);
  }

  /** The line of the `=` or the bracket before all that are joined with a string; none if its comment is for one of them. */
  #beginningOfAll(piece: Known): readonly number[] {
    const { file, tokens } = this.#program;
    let first = lastUpTo(tokens, piece.start, ({ start }) => start);
    let isList = false;
    for (; JOINS.test(textOf(tokens[first - 1]) ?? '') && tokens[first - 2]?.kind !== 'mark'; first -= 2)
      isList ||= textOf(tokens[first - 1]) === ',';
    const [opening, string] = [tokens[first - 1], tokens[first]];
    if (opening === undefined || string === undefined) return [];
    if (!(isList ? /^\[$/ : /^[=([:]$/).test(textOf(opening) ?? '')) return [];
    const { line } = file.placeOf(opening.start);
    const rest = file.source.slice(string.start, file.offsetOf({ line: line + 1, column: 1 }));
    return rest.includes('tidelock:') ? [] : [line];
  }
}

/** The end of a line that a string follows. One that begins with a string is its neighbour in a list, with a comment of its own. */
const OPENS = /(?:[=([{:]|(?<!\n[ \t]*['"`].*),)[ \t]*(?:\/\/.*|\/\*.*\*\/)?\r?\n\s*$/;
/** What stands between the strings of one script. */
const JOINS = /^[+,]$/;
/** How much of the source before a string is looked at. */
const BEFORE = 200;

/** What stands between the tokens of a program. */
function gapsIn({ file, tokens }: Program): readonly { readonly text: string; readonly start: number }[] {
  const ends = [0, ...tokens.map(({ end }) => end)];
  const starts = [...tokens.map(({ start }) => start), file.source.length];
  return ends
    .map((start, i) => ({ text: file.source.slice(start, starts[i]), start }))
    .filter(({ text }) => text.includes('tidelock:'));
}
