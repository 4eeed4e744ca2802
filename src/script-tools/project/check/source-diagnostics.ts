/**
 * Checks the scripts in the strings of source files. A value that is only known at run time is never an error; if it keeps a
 * script from being checked, the script is reported as `not-checked`.
 */
import { fromText, LINE_BREAK } from '../../../base/bytes.ts';
import type { LineAndColumn } from '../../lint/diagnostic/position.ts';
import type { Diagnostic, ScriptLinter } from '../../lint/lint.ts';
import { NOT_CHECKED_MESSAGES } from '../../lint/rule/not-checked.ts';
import { describeUnknownRule } from '../../lint/rule/syntax.ts';
import { PLACEHOLDER_NAME, placeholderCode } from '../../lint/syntax/placeholder.ts';
import { type AssembledScript, assembleScript } from '../embedded/assembled-script.ts';
import { type EmbeddedScript, fragmentIdsOf } from '../embedded/embedded-script.ts';
import type { SourceFile } from '../embedded/source/file-position.ts';
import type { DynamicFragment, Fragment } from '../embedded/source/fragment.ts';
import { isJavaScriptFile } from '../embedded/source/script-selector.ts';
import type { SourceModules } from '../embedded/source/source-file.ts';
import { type FileDiagnostic, toFileDiagnostic } from './file-diagnostic.ts';
import { createNotCheckedDiagnostic, type FragmentAnalyzer } from './fragment.ts';
import { SourceComments } from './source-comment.ts';

export interface SourceDiagnostics {
  readonly diagnostics: readonly FileDiagnostic[];
  /** The files whose text was checked as part of a script. */
  readonly checkedFiles: ReadonlySet<string>;
}

/** A diagnostic, and the string or file that it points into. */
interface LocatedDiagnostic {
  readonly diagnostic: FileDiagnostic;
  readonly fragment: Fragment;
}

export class SourceLinter {
  readonly #linterOf: (path: string) => ScriptLinter;
  readonly #sourceModules: SourceModules;
  readonly #fragmentAnalyzer: FragmentAnalyzer;
  readonly #commentsByPath = new Map<string, SourceComments | undefined>();

  constructor(
    linterOf: (path: string) => ScriptLinter,
    {
      sourceModules,
      fragments,
    }: { readonly sourceModules: SourceModules; readonly fragments: FragmentAnalyzer },
  ) {
    this.#linterOf = linterOf;
    this.#fragmentAnalyzer = fragments;
    this.#sourceModules = sourceModules;
  }

  lint(scripts: readonly EmbeddedScript[]): SourceDiagnostics {
    const checkedFiles = new Set<string>();
    const joinedIds = new Set(
      scripts.flatMap(({ isSentToRedis, dynamicFragments, fragments }) =>
        isSentToRedis && dynamicFragments.length > 0 ? fragmentIdsOf(fragments) : [],
      ),
    );
    const placed = scripts.flatMap((script) => {
      // The BODY in `eval(header + BODY)` is also found as a script of its own.
      const isJoined =
        !script.isSentToRedis && fragmentIdsOf(script.fragments).every((id) => joinedIds.has(id));
      return this.#lintScript(isJoined ? { ...script, isAppended: true } : script, checkedFiles);
    });
    const diagnostics = placed
      .filter((each) => each.diagnostic.rule !== 'unused-local' || isUnusedEverywhere(each, placed, scripts))
      .map(({ diagnostic }) => diagnostic);
    for (const path of new Set(scripts.map(({ file }) => file)))
      diagnostics.push(...this.#checkIgnoreComments(path));
    return { diagnostics, checkedFiles };
  }

  /** Reports ignore comments that name an unknown rule. */
  #checkIgnoreComments(path: string): readonly FileDiagnostic[] {
    const file = this.#sourceModules.get(path)?.file;
    return (this.#commentsOf(path)?.unknownRules ?? []).map(({ at, name }) => ({
      ...(file as SourceFile).positionOf(at),
      severity: 'error',
      rule: 'syntax',
      message: describeUnknownRule(name),
    }));
  }

  #lintScript(script: EmbeddedScript, checkedFiles: Set<string>): readonly LocatedDiagnostic[] {
    const assembled = assembleScript(script.fragments, placeholderCode);
    const lines = new LuaLineIndex(assembled.text);
    const isShown = (diagnostic: Diagnostic): boolean =>
      !this.#isSilenced(diagnostic, script, { assembled, lines });
    const revise = (all: readonly Diagnostic[]): readonly Diagnostic[] => {
      const fault = all.find(({ isFatal }) => isFatal);
      if (fault === undefined) for (const { file } of script.fragments) checkedFiles.add(file.path);
      // A string that doesn't compile and isn't clearly Lua may just be prose that mentions `redis.call`.
      else if (!script.isCertainlyLua) return [];
      const cause = fault && findDynamicFragmentBefore(assembled, lines.offsetOf(fault));
      if (cause !== undefined)
        return [
          createNotCheckedDiagnostic(
            lines.positionOf(cause.at),
            NOT_CHECKED_MESSAGES.runtimeValue(cause.fragment.expression),
          ),
        ].filter(isShown);
      const hasUnknownLines = fault === undefined && assembled.text.includes(`${PLACEHOLDER_NAME}()`);
      const usage =
        hasUnknownLines || script.isAppended ? 'joined' : script.isSentToRedis ? 'whole' : 'unknown';
      return this.#fragmentAnalyzer
        .filterDiagnostics(assembled.text, all.filter(isShown), usage, script.file)
        .filter(isShown);
    };
    const globals = this.#commentsOf(script.file)?.globals ?? [];
    return this.#linterOf(script.file)(fromText(assembled.text), {
      globals,
      calls: script.callSites,
      hostText: script.fragments[0]?.file.source,
      droppedEscapes: findDroppedEscapes(script.fragments, assembled),
      revise,
    }).map((each) => ({
      diagnostic: toFileDiagnostic(withSafeFix(each, { assembled, lines }), (position) =>
        assembled.positionOf(lines.offsetOf(position)),
      ),
      fragment: assembled.fragmentAt(lines.offsetOf(each)),
    }));
  }

  /** Whether a comment of the source file silences a diagnostic. */
  #isSilenced(
    diagnostic: Diagnostic,
    { fragments }: EmbeddedScript,
    { assembled, lines }: IndexedScript,
  ): boolean {
    const at = lines.offsetOf(diagnostic);
    const own = assembled.fragmentAt(at);
    const fragment = own.kind === 'known' ? own : fragments.find((each) => each.kind === 'known');
    const { file, line } = assembled.positionOf(at);
    return (
      fragment?.kind === 'known' &&
      this.#commentsOf(file)?.isIgnored(diagnostic.rule, line, fragment) === true
    );
  }

  #commentsOf(path: string): SourceComments | undefined {
    if (!this.#commentsByPath.has(path)) {
      const sourceModule = this.#sourceModules.get(path);
      this.#commentsByPath.set(path, sourceModule && new SourceComments(sourceModule));
    }
    return this.#commentsByPath.get(path);
  }
}

interface IndexedScript {
  readonly assembled: AssembledScript;
  readonly lines: LuaLineIndex;
}

/** Returns the byte offsets of the characters that JavaScript reads as themselves after a backslash, as in `\d`. */
function findDroppedEscapes(
  fragments: readonly Fragment[],
  { text, offsetAt }: AssembledScript,
): readonly number[] {
  return fragments.flatMap((fragment) => {
    // Other languages have further escapes, or keep the backslash.
    if (fragment.kind !== 'known' || !isJavaScriptFile(fragment.file.path)) return [];
    const { file, value, characterOffsets = [] } = fragment;
    return characterOffsets.flatMap((offset, i) => {
      // Quotes, backslashes and the `$` of `${` can't be written without a backslash, and `\x78` really is an x.
      const isDropped = file.source.startsWith(`\\${value[i]}`, offset) && !'\'"`\\$xu'.includes(value[i]!);
      const at = isDropped ? offsetAt(file.positionOf(offset)) : undefined;
      return at === undefined ? [] : fromText(text.slice(0, at)).length;
    });
  });
}

/** Drops a quick fix whose edit would span more than one string literal. */
function withSafeFix(diagnostic: Diagnostic, { assembled, lines }: IndexedScript): Diagnostic {
  const isInOnePiece = diagnostic.fix?.edits.every(({ start, end }) => {
    const fragment = assembled.fragmentAt(lines.offsetOf(start));
    return fragment.kind === 'known' && fragment === assembled.fragmentAt(lines.offsetOf(end));
  });
  return isInOnePiece === false ? { ...diagnostic, fix: undefined } : diagnostic;
}

/**
 * Whether a local variable is unused in every script that includes the source fragment that declares it. Only then is a
 * variable in a shared fragment reported as unused.
 */
function isUnusedEverywhere(
  { diagnostic, fragment }: LocatedDiagnostic,
  all: readonly LocatedDiagnostic[],
  scripts: readonly EmbeddedScript[],
): boolean {
  const isSamePiece = (other: Fragment): boolean =>
    other.kind === 'known' &&
    fragment.kind === 'known' &&
    other.start === fragment.start &&
    other.file.path === fragment.file.path;
  const reports = all.filter(
    ({ diagnostic: { rule, file, line, column } }) =>
      rule === diagnostic.rule &&
      file === diagnostic.file &&
      line === diagnostic.line &&
      column === diagnostic.column,
  );
  return reports.length >= scripts.filter(({ fragments }) => fragments.some(isSamePiece)).length;
}

/**
 * Finds a run-time value that may have caused a syntax error: one on the same line or directly before the error, or one
 * that fills a whole earlier line.
 */
function findDynamicFragmentBefore(
  { text, fragmentAt }: AssembledScript,
  at: number,
): { readonly fragment: DynamicFragment; readonly at: number } | undefined {
  const lineStart = text.lastIndexOf('\n', at - 1) + 1;
  const cause = [...text.matchAll(new RegExp(`${PLACEHOLDER_NAME}(\\(\\))?`, 'g'))].find(
    ({ index, 0: hole, 1: isLine }) =>
      index <= at &&
      (isLine !== undefined || index >= lineStart || text.slice(index + hole.length, at).trim() === ''),
  );
  const fragment = cause && fragmentAt(cause.index);
  return cause !== undefined && fragment?.kind === 'unknown' ? { fragment, at: cause.index } : undefined;
}

/** Converts between offsets and positions in a text with Lua's line breaks. */
class LuaLineIndex {
  readonly #text: string;
  #cachedLineStarts: readonly number[] | undefined;

  constructor(text: string) {
    this.#text = text;
  }

  get #lineStarts(): readonly number[] {
    return (this.#cachedLineStarts ??= [
      0,
      ...[...this.#text.matchAll(LINE_BREAK)].map((end) => end.index + end[0].length),
    ]);
  }

  offsetOf({ line, column }: LineAndColumn): number {
    return (this.#lineStarts[line - 1] ?? this.#text.length) + column - 1;
  }

  positionOf(offset: number): LineAndColumn {
    const index = this.#lineStarts.findLastIndex((start) => start <= offset);
    return { line: index + 1, column: offset - (this.#lineStarts[index] ?? 0) + 1 };
  }
}
