/** Lints Lua files and the scripts embedded in source files, and maps each diagnostic to its file. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type ByteString, bytes, fromBuffer, toText } from '../../../base/bytes.ts';
import { tryOrUndefined } from '../../../base/error.ts';
import { decodeSource, rejectNul } from '../../../base/file/decode.ts';
import { checkSize } from '../../../base/file/read-limited.ts';
import { readExpandedSync } from '../../../embedded/scripting/include/expand.ts';
import { type ExpandedScript, originOf } from '../../../embedded/scripting/include/expanded-script.ts';
import type { LineAndColumn } from '../../lint/diagnostic/position.ts';
import type { Diagnostic, ScriptLinter } from '../../lint/lint.ts';
import { UTF8_BOM } from '../../lint/rule/byte-order-mark.ts';
import { NOT_CHECKED_MESSAGES } from '../../lint/rule/not-checked.ts';
import type { EmbeddedScript } from '../embedded/embedded-script.ts';
import { checkSourceSize, readEmbeddedAndImportedScripts } from '../embedded/read-source-files.ts';
import type { FilePlace } from '../embedded/source/file-position.ts';
import { isSourceFile } from '../embedded/source/script-selector.ts';
import { SourceModules } from '../embedded/source/source-file.ts';
import { findTypedLuaImports } from '../file/lua-imports.ts';
import {
  type EditorTextLookup,
  explainFailure,
  MAX_SCRIPT_MB,
  readPreferringEditor,
  readScriptFile,
} from '../file/read-text.ts';
import type { FoundFile } from '../find-scripts.ts';
import type { Linters } from './config-file.ts';
import type { EnclosingProject } from './enclosing-project.ts';
import { type FileDiagnostic, toFileDiagnostic } from './file-diagnostic.ts';
import {
  createNotCheckedDiagnostic,
  FragmentAnalyzer,
  type LuaUsage,
  listTopLevelDeclarations,
  mayBeExplainedByOtherCode,
} from './fragment.ts';
import {
  findOtherHostMarker,
  findRequiredModules,
  isRedisScript,
  META_FILE_PATTERN,
  REDIS_CALL_PATTERN,
} from './redis-lua.ts';
import { findRelatedSources } from './related-sources.ts';
import { SourceLinter } from './source-diagnostics.ts';

export interface CheckResult {
  /** Includes a `not-checked` diagnostic for every script that was skipped. */
  readonly diagnostics: readonly FileDiagnostic[];
  /** The number of files with scripts. */
  readonly fileCount: number;
  /** A message for each file that could not be read. */
  readonly failures: readonly string[];
  /** The selected Lua files that weren't checked, because nothing shows that they are written for Redis. */
  readonly skipped: readonly string[];
}

export interface CheckOptions {
  readonly linters: Pick<Linters, 'linterFor'>;
  readonly language?: string | undefined;
  readonly readEditorText?: EditorTextLookup | undefined;
  /** The text of standard input, if one of the files is `-`. */
  readonly stdin?: ByteString | undefined;
  /** Whether a header (a Lua file of declarations only) elsewhere in the project declares a name. */
  readonly isDeclaredElsewhere?: (name: string) => boolean;
  /** The rest of the project, which is read but not reported. */
  readonly enclosingProject?: EnclosingProject;
}

/**
 * Reports the diagnostics of `files`, and of the files that their scripts include. How a file was selected only decides
 * whether it is reported, never what its diagnostics are.
 */
export function checkFiles(files: readonly FoundFile[], options: CheckOptions): CheckResult {
  const { enclosingProject, readEditorText = () => undefined } = options;
  const { luaFiles: luaPaths = [], sources: sourcePaths = [] } = enclosingProject?.listFiles() ?? {};
  const selection = new SelectedFiles(files);
  const isOther = (path: string): boolean => !selection.has(path);
  const read = readFiles([...files.map(({ path }) => path), ...luaPaths.filter(isOther)], options);
  const readSource = (path: string) => readEditorText(path) ?? tryOrUndefined(() => readSourceFile(path));
  const withSources = (paths: readonly string[]): LoadedFiles => {
    const others = paths.filter(isOther).flatMap((path) => {
      const text = readSource(path);
      return text === undefined ? [] : [[path, text] as const];
    });
    // The first file that has a script decides its name and settings, so the order mustn't depend on the selection.
    return { ...read, sources: new Map(sortByAbsolutePath([...read.sources, ...others])) };
  };
  const used = [...read.luaFiles].filter(([file, { includedFiles }]) =>
    [file, ...includedFiles].some((path) => selection.has(path)),
  );
  const targets = [...files.map(({ path }) => displayPath(path)), ...used.map(([file]) => file)];
  const project = {
    root: enclosingProject?.roots[0] ?? '.',
    paths: sourcePaths,
    read: readSource,
    readEditorText,
  };
  const related = sourcePaths.some(isOther) ? findRelatedSources(targets, project) : undefined;
  if (related === undefined) return checkContents(withSources(sourcePaths), selection, options);
  // Parsing every source file is slow, so only do it if a diagnostic depends on the rest of the project.
  let needsProject = false;
  const watch =
    (lint: ScriptLinter): ScriptLinter =>
    (source, context) =>
      lint(source, {
        ...context,
        revise(found) {
          needsProject ||= found.some(mayBeExplainedByOtherCode);
          return context?.revise?.(found) ?? found;
        },
      });
  const linters = { linterFor: (path: string) => watch(options.linters.linterFor(path)) };
  const part = { ...withSources(related.paths), scriptPaths: related.scriptPaths };
  const result = checkContents(part, selection, { ...options, linters });
  return needsProject ? checkContents(withSources(sourcePaths), selection, options) : result;
}

function sortByAbsolutePath<Value>(entries: readonly (readonly [path: string, Value])[]) {
  return entries
    .map((entry) => ({ entry, key: resolve(entry[0]).replaceAll('\\', '/') }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ entry }) => entry);
}

/** The files that the user selected, whichever way their paths are spelled. */
class SelectedFiles {
  readonly #files: ReadonlyMap<string, FoundFile>;

  constructor(files: readonly FoundFile[]) {
    this.#files = new Map(files.map((file) => [resolve(displayPath(file.path)), file]));
  }

  get(path: string): FoundFile | undefined {
    return this.#files.get(resolve(displayPath(path)));
  }

  has(path: string): boolean {
    return this.get(path) !== undefined;
  }
}

function checkContents(
  { luaFiles, sources, readErrors, scriptPaths }: LoadedFiles,
  selection: SelectedFiles,
  options: CheckOptions,
): CheckResult {
  const { linters, language, readEditorText } = options;
  const isSelected = (path: string): boolean => selection.has(path);
  const sourceModules = new SourceModules('.', readEditorText);
  const allScripts = readEmbeddedAndImportedScripts(sources, sourceModules, { language, scriptPaths });
  const embeddedScripts = allScripts.filter((script) => verbatimLuaFileOf(script) === undefined);
  const analysis = analyzeProject({ luaFiles, sources, allScripts, embeddedScripts }, options);
  const { fragmentAnalyzer: fragments, usageOf } = analysis;

  const candidates = [...luaFiles].filter(([file, { includedFiles }]) =>
    [file, ...includedFiles].some(isSelected),
  );
  // A script that contains a selected file's includer decides whether that includer is linted on its own.
  const candidatePaths = new Set(candidates.map(([file]) => resolve(file)));
  const relevant = embeddedScripts.filter(({ fragments }) =>
    fragments.some(({ file }) => isSelected(file.path) || candidatePaths.has(resolve(file.path))),
  );
  const sourceLinter = new SourceLinter((path) => linters.linterFor(path), { sourceModules, fragments });
  const inPrograms = sourceLinter.lint(relevant);
  const isWanted = (file: string, { text }: ExpandedScript): boolean =>
    mayBeScript(text) || usageOf(file) === 'run' || selection.get(file)?.isNamedExplicitly === true;
  const includers = indexIncluders(candidates.flatMap(([file, each]) => (isWanted(file, each) ? each : [])));
  const scripts = candidates.filter(
    ([file, script]) => isWanted(file, script) || includers.has(resolve(file)),
  );
  const complete = scripts.filter(([, { includeErrors }]) => includeErrors.length === 0);
  const context = { ...analysis, linters, allScripts, includers, checkedFiles: inPrograms.checkedFiles };
  const diagnostics = [...inPrograms.diagnostics, ...lintLuaFiles(complete, context)];

  const wholes = [...complete, ...relevant.map((script) => [script.file, script] as const)];
  const reported = new Set(
    wholes
      .flatMap(([file, { includedFiles }]) =>
        isSelected(file) ? [file, ...includedFiles] : [...includedFiles].filter(isSelected),
      )
      .map((path) => resolve(displayPath(path))),
  );
  const shown = diagnostics.flatMap((each) => {
    const file = selection.get(each.file)?.path;
    if (file !== undefined) return { ...each, file: displayPath(file) };
    // Scripts that weren't linted may use the variables of a shared file.
    return reported.has(resolve(each.file)) && each.rule !== 'unused-local' ? each : [];
  });
  const failures = [
    ...[...readErrors].filter(([path]) => isSelected(path)).map(([, message]) => message),
    ...scripts.flatMap(([file, { includeErrors }]) => (isSelected(file) ? includeErrors : [])),
  ];
  const skipped = findSkippedFiles(
    luaFiles,
    (file) => isSelected(file) && !reported.has(resolve(displayPath(file))),
  );
  return { diagnostics: sortAndDeduplicate(shown), fileCount: reported.size, failures, skipped };
}

/** Returns the Lua files that weren't linted because they don't look like Redis scripts. */
function findSkippedFiles(
  luaFiles: LoadedFiles['luaFiles'],
  isUnreported: (file: string) => boolean,
): string[] {
  return [...luaFiles]
    .filter(
      ([file, { text, includeErrors }]) =>
        isUnreported(file) && isPlainLua(text) && includeErrors.length === 0,
    )
    .map(([file]) => file);
}

/** Maps the absolute path of each included file to the scripts that include it. */
function indexIncluders(scripts: readonly ExpandedScript[]): Map<string, readonly ExpandedScript[]> {
  const includers = new Map<string, readonly ExpandedScript[]>();
  for (const script of scripts)
    for (const path of script.includedFiles)
      includers.set(resolve(path), [...(includers.get(resolve(path)) ?? []), script]);
  return includers;
}

interface LuaLintContext
  extends ProjectAnalysis,
    Pick<CheckOptions, 'linters'>,
    Pick<ProjectContents, 'allScripts'> {
  /** The scripts that include each file, keyed by its absolute path. */
  readonly includers: ReadonlyMap<string, readonly ExpandedScript[]>;
  /** The files that were already checked as part of a script in a source file. */
  readonly checkedFiles: ReadonlySet<string>;
}

function lintLuaFiles(
  scripts: readonly (readonly [file: string, script: ExpandedScript])[],
  {
    linters,
    allScripts,
    includers,
    checkedFiles,
    fragmentAnalyzer,
    usageOf,
    findReasonToSkip,
  }: LuaLintContext,
): readonly FileDiagnostic[] {
  // An included file is linted as part of the scripts that include it, where the names it uses are defined. If none of
  // them can be checked, it is linted alone. Includers come first, because they include more files than their parts do.
  // Files that include each other tie, and the selection mustn't decide which of them is the script.
  const parts = new Set([...checkedFiles].map((path) => resolve(path)));
  const byFile = new Map<string, readonly FileDiagnostic[]>();
  for (const [file, script] of sortByAbsolutePath(scripts).sort(
    ([, a], [, b]) => b.includedFiles.size - a.includedFiles.size,
  )) {
    if (parts.has(resolve(file))) continue;
    const calls = allScripts
      .filter((each) => verbatimLuaFileOf(each) === resolve(file))
      .flatMap((each) => each.callSites);
    const globals = (includers.get(resolve(file)) ?? []).flatMap(({ text }) =>
      listTopLevelDeclarations(text),
    );
    const revise = (all: readonly Diagnostic[]): readonly Diagnostic[] => {
      const reason = file === '-' ? undefined : findReasonToSkip(file, script.text, all);
      if (reason !== undefined) return [reason];
      if (!all.some(({ isFatal }) => isFatal))
        for (const path of script.includedFiles) parts.add(resolve(path));
      return file === '-' ? all : fragmentAnalyzer.filterDiagnostics(script.text, all, usageOf(file), file);
    };
    byFile.set(
      file,
      mapAllToFiles(linters.linterFor(file)(script.text, { calls, globals, revise }), script, file),
    );
  }
  return scripts.flatMap(([file]) => byFile.get(file) ?? []);
}

interface ProjectContents extends Omit<LoadedFiles, 'readErrors'> {
  /** The scripts that the source files contain or load, and those of them that aren't simply a Lua file. */
  readonly allScripts: readonly EmbeddedScript[];
  readonly embeddedScripts: readonly EmbeddedScript[];
}

interface ProjectAnalysis {
  readonly fragmentAnalyzer: FragmentAnalyzer;
  usageOf(file: string): LuaUsage;
  /** Returns a `not-checked` diagnostic if a Lua file is a template or isn't written for Redis. */
  findReasonToSkip(file: string, text: string, found: readonly Diagnostic[]): Diagnostic | undefined;
}

/** Works out how the project uses each Lua file, and which Lua it may join to others in a way that we can't follow. */
function analyzeProject(
  { luaFiles, sources, allScripts, embeddedScripts }: ProjectContents,
  { isDeclaredElsewhere, enclosingProject }: CheckOptions,
): ProjectAnalysis {
  const run = new Set([
    ...allScripts.flatMap((script) => (script.isSentToRedis ? (verbatimLuaFileOf(script) ?? []) : [])),
    ...[...sources].flatMap(([path, source]) => findTypedLuaImports(path, source)),
  ]);
  const included = new Set(
    [...luaFiles.values()].flatMap((each) => [...each.includedFiles].map((path) => resolve(path))),
  );
  const loose = [...luaFiles].filter(
    ([file, { text }]) => isPlainLua(text) && !run.has(resolve(file)) && !included.has(resolve(file)),
  );
  const mayBePreprocessed = (file: string): boolean => enclosingProject?.hasLoaderFor(file) ?? true;
  const fragmentAnalyzer = new FragmentAnalyzer({
    prependableTexts: [...loose.map(([file, { text }]) => ({ file, text })), ...embeddedScripts],
    applicationSources: [...sources.values()],
    isDeclaredByOtherHeader: isDeclaredElsewhere ?? (() => false),
    mayBePreprocessed,
    mayBeJoinedTo: (other, file) => enclosingProject?.mayBeConcatenatedWith(other, file) ?? true,
  });
  const usageOf = (file: string): LuaUsage => (run.has(resolve(file)) ? 'run' : 'file');
  const isInProject = (module: string): boolean => enclosingProject?.hasModule(module) ?? true;
  const findReasonToSkip: ProjectAnalysis['findReasonToSkip'] = (file, text, found) => {
    const host = META_FILE_PATTERN.test(text) ? '---@meta' : findOtherHostMarker(text);
    // Redis has no `require`, so a script can only use it if a loader inlines the modules.
    const modules = host === 'require' ? findRequiredModules(text) : undefined;
    const isScript = modules !== undefined && !(modules.some(isInProject) && mayBePreprocessed(file));
    return host !== undefined && !isScript && usageOf(file) !== 'run'
      ? createNotCheckedDiagnostic({ line: 1, column: 1 }, NOT_CHECKED_MESSAGES.otherHost(host))
      : fragmentAnalyzer.checkTemplate(text, found, usageOf(file), file);
  };
  return { fragmentAnalyzer, usageOf, findReasonToSkip };
}

/** Returns the absolute path of the Lua file, if a script found in a source file is simply that file, unmodified. */
function verbatimLuaFileOf({ fragments: [fragment, another] }: EmbeddedScript): string | undefined {
  return another === undefined && fragment?.file.path.endsWith('.lua') === true
    ? resolve(fragment.file.path)
    : undefined;
}

function isPlainLua(text: string): boolean {
  return !META_FILE_PATTERN.test(text) && findOtherHostMarker(text) === undefined;
}

/** Lua for another host may be or contain a script if it calls Redis commands, and is then reported as `not-checked`. */
function mayBeScript(text: string): boolean {
  return (
    isRedisScript(text) ||
    (REDIS_CALL_PATTERN.test(text) &&
      !META_FILE_PATTERN.test(text) &&
      findOtherHostMarker(text) !== undefined)
  );
}

/**
 * Maps diagnostics to files. It drops `unused-local` in included files, because other scripts may use those functions.
 */
function mapAllToFiles(
  found: readonly Diagnostic[],
  script: ExpandedScript,
  file: string,
): readonly FileDiagnostic[] {
  const locate = ({ line, column }: LineAndColumn): FilePlace => {
    const origin = originOf(script, line);
    return { file: displayPath(origin.file), line: origin.line, column };
  };
  return found
    .filter(({ rule, line }) => rule !== 'unused-local' || originOf(script, line).file === file)
    .map((diagnostic) => toFileDiagnostic(diagnostic, locate));
}

/**
 * Sorts diagnostics by file and position. A shared fragment gets the same diagnostic from every script that includes
 * it, so duplicates are removed.
 */
function sortAndDeduplicate(all: readonly FileDiagnostic[]): readonly FileDiagnostic[] {
  const unique = new Map(
    all.map((each) => [`${resolve(each.file)}:${each.line}:${each.column} ${each.rule}`, each]),
  );
  const ranks = new Map([...new Set(all.map(({ file }) => file))].map((file, i) => [file, i]));
  const rankOf = ({ file }: FileDiagnostic): number => ranks.get(file) ?? 0;
  return [...unique.values()].sort((a, b) => rankOf(a) - rankOf(b) || a.line - b.line || a.column - b.column);
}

interface LoadedFiles {
  readonly luaFiles: ReadonlyMap<string, ExpandedScript>;
  /** The text of the application's source files. */
  readonly sources: ReadonlyMap<string, string>;
  /** The project's source files with scripts, if `sources` lacks some of them. */
  readonly scriptPaths?: readonly string[];
  /** The error message for each file that can't be read. The other files are still checked. */
  readonly readErrors: ReadonlyMap<string, string>;
}

function readFiles(
  paths: readonly string[],
  { language, readEditorText = () => undefined, stdin }: CheckOptions,
): LoadedFiles {
  const luaFiles = new Map<string, ExpandedScript>();
  const sources = new Map<string, string>();
  const readErrors = new Map<string, string>();
  for (const path of paths) {
    try {
      if (isSource(path, language)) {
        sources.set(
          displayPath(path),
          path === '-'
            ? toText(stdin ?? readPreferringEditor(path, readEditorText))
            : (readEditorText(path) ?? readSourceFile(path)),
        );
        continue;
      }
      const read = (file: string): ByteString => {
        if (file === '-' && stdin !== undefined) return stdin;
        if (readEditorText(file) !== undefined) return readPreferringEditor(file, readEditorText);
        const { text, content } = readScriptFile(file);
        // Restore the mark of a file that has a BOM or is UTF-16, so that `byte-order-mark` reports it. Standard input is
        // exempt, because the shell may have added the BOM.
        return file === path && fromBuffer(content) !== text ? bytes(UTF8_BOM + text) : text;
      };
      const script = readExpandedSync(path, read);
      explainFailure(`the script ${displayPath(path)}`, () => checkSize(script.text.length, MAX_SCRIPT_MB));
      luaFiles.set(path, script);
    } catch (error) {
      readErrors.set(path, (error as Error).message);
    }
  }
  return { luaFiles, sources, readErrors };
}

function isSource(path: string, language: string | undefined): boolean {
  return isSourceFile(path) || (language !== undefined && !path.endsWith('.lua'));
}

function readSourceFile(path: string): string {
  const subject = `the source file ${path}`;
  return checkSourceSize(
    path,
    explainFailure(subject, () => rejectNul(decodeSource(readFileSync(path)))),
  );
}

function displayPath(file: string): string {
  return file === '-' ? '<stdin>' : file;
}
