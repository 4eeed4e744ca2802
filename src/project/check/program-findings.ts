/**
 * Checks the scripts in the strings of programs. Of what only the running program knows, nothing is an error: if a script cannot be
 * judged because of that, it is said once.
 */
import { fromText, LINE_BREAK } from '../../base/bytes.ts';
import type { RuleName } from '../../lint/finding/rule.ts';
import type { Finding, ScriptLinter } from '../../lint/lint.ts';
import { asLua, HOLE } from '../../lint/syntax/hole.ts';
import { originOf } from '../../script/include/whole-script.ts';
import { type Assembled, assemble } from '../embedded/assembled.ts';
import type { Programs } from '../embedded/program.ts';
import type { ProgramScript } from '../embedded/program-script.ts';
import type { FilePlace, SourceFile, Unknown } from '../embedded/text.ts';
import { type FileFinding, withLineIn } from './file-finding.ts';
import { type Parts, templateIn } from './fragment.ts';
import { ProgramComments } from './program-comment.ts';

/** A script that could not be judged, and why. */
export interface Unjudged extends FilePlace {
  readonly reason: string;
}

export interface ProgramFindings {
  readonly findings: readonly FileFinding[];
  readonly unjudged: readonly Unjudged[];
}

/** Rules about names, which an unknown part of a script may declare or use. */
const ABOUT_NAMES = new Set<RuleName>(['unknown-global', 'global-write', 'unused-local', 'unused-position']);

export class ProgramLinter {
  readonly #linterOf: (path: string) => ScriptLinter;
  readonly #programs: Programs;
  readonly #parts: Parts;
  readonly #comments = new Map<string, ProgramComments | undefined>();

  constructor(
    linterOf: (path: string) => ScriptLinter,
    { programs, parts }: { readonly programs: Programs; readonly parts: Parts },
  ) {
    this.#linterOf = linterOf;
    this.#parts = parts;
    this.#programs = programs;
  }

  lint(scripts: readonly ProgramScript[]): ProgramFindings {
    const findings: FileFinding[] = [];
    const unjudged: Unjudged[] = [];
    for (const script of scripts) {
      const found = this.#lintScript(script);
      if ('reason' in found) unjudged.push(found);
      else findings.push(...found.findings);
    }
    for (const path of new Set(scripts.map(({ file }) => file))) findings.push(...this.#wrongComments(path));
    return { findings, unjudged };
  }

  /** Comments that name a rule that does not exist. */
  #wrongComments(path: string): readonly FileFinding[] {
    const file = this.#programs.at(path)?.file;
    return (this.#commentsOf(path)?.unknown ?? []).map(({ at, name }) => ({
      severity: 'error',
      rule: 'syntax',
      message: `there is no rule '${name}'`,
      ...(file as SourceFile).placeOf(at),
    }));
  }

  #lintScript(script: ProgramScript): Unjudged | { readonly findings: readonly FileFinding[] } {
    const assembled = assemble(script.pieces, asLua);
    const globals = this.#commentsOf(script.file)?.globals ?? [];
    const found = this.#linterOf(script.file)(fromText(assembled.text), globals).map((finding) => ({
      ...finding,
      at: offsetOf(assembled.text, finding),
    }));
    const fault = found.find(({ rule }) => rule === 'syntax');
    if (fault !== undefined && !script.isCertain) return { findings: [] };
    const unknown = fault === undefined ? undefined : unknownBefore(script, assembled, fault.at);
    if (unknown !== undefined) return unjudged(unknown);
    const hasUnknownLines = assembled.text.includes(`${HOLE}()`);
    // Names that nobody declares are no sign of a part if unknown lines may declare them.
    const isWhole = script.isRun || (hasUnknownLines && fault === undefined);
    const part = isWhole ? templateIn(found) : this.#parts.reasonIn(assembled.text, found);
    if (part !== undefined) return { ...assembled.placeOf(part.finding.at), reason: part.reason };
    return {
      findings: found
        .filter(({ rule }) => !hasUnknownLines || !ABOUT_NAMES.has(rule))
        .flatMap((finding) => this.#placed(finding, assembled))
        .map((finding) => withLineIn(finding, (line) => originOf(script, line))),
    };
  }

  /** The finding at its place in the program, unless a comment silences it there. */
  #placed(
    { at, ...finding }: Finding & { readonly at: number },
    assembled: Assembled,
  ): readonly FileFinding[] {
    const place = assembled.placeOf(at);
    const piece = assembled.pieceAt(at);
    const isSilent =
      piece.kind === 'known' &&
      this.#commentsOf(place.file)?.isIgnored(finding.rule, place.line, piece) === true;
    return isSilent ? [] : [{ ...finding, ...place }];
  }

  #commentsOf(path: string): ProgramComments | undefined {
    if (!this.#comments.has(path)) {
      const program = this.#programs.at(path);
      this.#comments.set(path, program && new ProgramComments(program));
    }
    return this.#comments.get(path);
  }
}

/** Longer expressions are cut. */
const MAX_SHOWN = 60;

function unjudged({ file, offset, expression }: Unknown): Unjudged {
  const text = expression.replace(/\s+/g, ' ');
  const shown = text.length > MAX_SHOWN ? `${text.slice(0, MAX_SHOWN)}…` : text;
  return { ...file.placeOf(offset), reason: `only the running program knows ${shown}` };
}

/** What may be the cause of a syntax error: something unknown in its line or right before it, or a whole line before it. */
function unknownBefore(
  { unknown }: ProgramScript,
  { text, pieceAt }: Assembled,
  at: number,
): Unknown | undefined {
  if (unknown.length === 0) return undefined;
  const lineStart = text.lastIndexOf('\n', at - 1) + 1;
  const holes = [...text.matchAll(new RegExp(`${HOLE}(\\(\\))?`, 'g'))];
  const cause = holes.find(
    ({ index, 0: hole, 1: isLine }) =>
      index <= at &&
      (isLine !== undefined || index >= lineStart || text.slice(index + hole.length, at).trim() === ''),
  );
  const piece = cause === undefined ? undefined : pieceAt(cause.index);
  return piece?.kind === 'unknown' ? piece : undefined;
}

/** The offset of a place in a text, which has the line breaks of Lua. */
function offsetOf(text: string, { line, column }: Finding): number {
  let start = 0;
  const lineEnds = text.matchAll(LINE_BREAK);
  for (let i = 1; i < line; i++) {
    const end = lineEnds.next().value;
    if (end !== undefined) start = end.index + end[0].length;
  }
  return start + column - 1;
}
