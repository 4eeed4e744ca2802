/** Checks all the scripts of a project. `tidelock lint` prints the result, and `tidelock/lint` exports the function. */
import { resolve } from 'node:path';
import { checkOptions, optionNames } from '../../../base/option-name.ts';
import type { LintOptions } from '../../lint/lint.ts';
import { containsLine } from '../embedded/embedded-script.ts';
import { LANGUAGES } from '../embedded/source/host-language.ts';
import { parseScriptSelector, selectsNamedScript } from '../embedded/source/script-selector.ts';
import { readText } from '../file/read-text.ts';
import { type FoundFile, findScripts } from '../find-scripts.ts';
import { findEmbeddedScript } from '../project.ts';
import { type CheckResult, checkFiles } from './check-files.ts';
import { Linters } from './config-file.ts';
import { findEnclosingProject } from './enclosing-project.ts';
import type { FileDiagnostic } from './file-diagnostic.ts';
import { findImportedLuaFiles } from './imported-files.ts';

/**
 * Options for `lintProject`. They override the settings in `tidelock.lint.json`, except that `globals` are added to the
 * configured ones.
 */
export interface LintProjectOptions extends LintOptions {
  /**
   * The programming language of files whose extension the linter doesn't recognise: `python`, `go`, `java`, `csharp`,
   * `ruby` or `php`.
   *
   * @defaultValue Such files are read as Lua.
   */
  readonly language?: string | undefined;
  /**
   * File contents to check instead of what is on disk, keyed by path. Use it for an editor's unsaved changes.
   *
   * @defaultValue `{}`
   */
  readonly contents?: Readonly<Record<string, string>> | undefined;
}

/** The result of `lintProject`. */
export interface LintProjectResult {
  /**
   * The diagnostics, grouped by file and in source order. A script that had to be skipped gets a `not-checked`
   * diagnostic.
   */
  readonly diagnostics: readonly FileDiagnostic[];
  /** The number of files that contain scripts. */
  readonly fileCount: number;
  /** One message for each file that couldn't be read. If there are any, the check is incomplete. */
  readonly failures: readonly string[];
  /**
   * One message for each path or pattern that matched no files, for each directory in `tidelock.lint.json` that
   * doesn't exist, and for the Lua files that were skipped because they don't mention Redis.
   */
  readonly notices: readonly string[];
}

const OPTION_NAMES = optionNames<LintProjectOptions>({
  target: true,
  globals: true,
  ignore: true,
  rules: true,
  language: true,
  contents: true,
});

/**
 * Lints a project as `tidelock lint` does: its Lua files, and the scripts in the strings of its source files.
 *
 * The rest of the project is read too, so a file gets the same diagnostics however you select it.
 *
 * Settings come from `tidelock.lint.json` in the working directory, or in the nearest parent directory that has one.
 *
 * @param paths Files, directories or glob patterns, relative to the working directory. The default is `['.']`.
 * @throws Error if a named file doesn't exist, no path matches any file, or the configuration is invalid.
 * @throws TypeError if an option, rule, target or language is unknown.
 *
 * @example
 * ```ts
 * import { lintProject } from 'tidelock/lint';
 *
 * const { diagnostics } = await lintProject(['src'], { target: 'cluster' });
 * for (const { file, line, message } of diagnostics) console.log(`${file}:${line} ${message}`);
 * ```
 */
export async function lintProject(
  paths: readonly string[] = ['.'],
  options: LintProjectOptions = {},
): Promise<LintProjectResult> {
  const { skipped, notices, ...checked } = await checkProject(paths, options);
  return { ...checked, notices: [...notices, ...describeSkippedFiles(skipped)] };
}

/** @internal */
export function describeSkippedFiles(skipped: readonly string[]): readonly string[] {
  const others = skipped.length > 1 ? ` and ${skipped.length - 1} more` : '';
  return skipped.length === 0
    ? []
    : [`skipped Lua that doesn't mention Redis: ${skipped[0]}${others}. Name a file to check it.`];
}

/**
 * Like `lintProject`, but returns the skipped files as paths.
 * @internal
 */
export async function checkProject(
  paths: readonly string[],
  options: LintProjectOptions,
): Promise<CheckResult & Pick<LintProjectResult, 'notices'>> {
  if (!Array.isArray(paths)) throw new TypeError("lintProject takes an array of paths, such as ['src']");
  checkOptions(options, OPTION_NAMES, { ownerName: 'lintProject' });
  const { language, contents = {}, ...settings } = options;
  if (language !== undefined && !Object.hasOwn(LANGUAGES, language))
    throw new TypeError(`unknown language '${language}'; use one of ${Object.keys(LANGUAGES).join(', ')}`);
  const texts = new Map(Object.entries(contents).map(([path, text]) => [resolve(path), text]));
  const readEditorText = (path: string): string | undefined =>
    texts.size === 0 ? undefined : texts.get(resolve(path));
  const notices: string[] = [];
  const inMemory = paths
    .filter((path) => readEditorText(path) !== undefined)
    .map((path) => ({ path, isNamedExplicitly: true }));
  const onDisk = await findScripts(
    paths.filter((path) => readEditorText(path) === undefined && !selectsNamedScript(path)),
    'all',
    (notice) => notices.push(notice),
  );
  const linters = new Linters(settings, '.');
  const stdin = onDisk.some(({ path }) => path === '-') ? await readText('-', 'the script') : undefined;
  const check = (files: readonly FoundFile[]): CheckResult => {
    const enclosingProject = findEnclosingProject(
      files.map(({ path }) => path).filter((path) => path !== '-'),
    );
    return checkFiles(files, { linters, language, readEditorText, stdin, enclosingProject });
  };
  const selected = [...inMemory, ...onDisk];
  const checked = await checkWithNamedScripts(
    [...selected, ...findImportedLuaFiles(selected, readEditorText)],
    paths,
    check,
  );
  return { ...checked, notices: [...notices, ...linters.warnings()] };
}

/** For each `FILE:NAME` in `paths`, checks the whole file, so that the script gets its usual diagnostics, and drops the others. */
async function checkWithNamedScripts(
  files: readonly FoundFile[],
  paths: readonly string[],
  check: (files: readonly FoundFile[]) => CheckResult,
): Promise<CheckResult> {
  const selectors = paths.filter(selectsNamedScript).flatMap((path) => parseScriptSelector(path) ?? []);
  if (selectors.length === 0) return check(files);
  const scripts = await Promise.all(selectors.map(({ file, name }) => findEmbeddedScript(file, name)));
  const idOf = ({ file, line }: FileDiagnostic): string => `${resolve(file)}:${line}`;
  const inFiles = new Set(files.length === 0 ? [] : check(files).diagnostics.map(idOf));
  const all = check([...files, ...(await findScripts(selectors.map(({ file }) => file)))]);
  const isSelected = (each: FileDiagnostic): boolean =>
    inFiles.has(idOf(each)) || scripts.some((script) => containsLine(script, each));
  return { ...all, diagnostics: all.diagnostics.filter(isSelected) };
}
