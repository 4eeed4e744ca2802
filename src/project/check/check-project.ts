/** Checks all the scripts of a project. `tidelock lint` prints the result, and `tidelock/lint` exports the function. */
import { resolve } from 'node:path';
import { checkOptions, optionNames } from '../../base/option-name.ts';
import type { LintOptions } from '../../lint/lint.ts';
import { LANGUAGES } from '../embedded/host-language.ts';
import { findScripts } from '../find-scripts.ts';
import { checkFiles } from './check-files.ts';
import { Linters } from './config-file.ts';
import type { FileDiagnostic } from './file-diagnostic.ts';

/** Options of `lintProject`. They override those in `tidelock.lint.json`. */
export interface LintProjectOptions extends LintOptions {
  /** The language of files with an unknown extension: `python`, `go`, `java`, `csharp`, `ruby` or `php`. */
  readonly language?: string;
  /** Contents to use instead of the files on disk, by path, such as an editor's unsaved changes. */
  readonly contents?: Readonly<Record<string, string>>;
}

/** The result of `lintProject`. */
export interface LintProjectResult {
  /** File by file, in source order. Every script that was skipped has a diagnostic of the rule `not-checked`. */
  readonly diagnostics: readonly FileDiagnostic[];
  /** The number of files with scripts. */
  readonly fileCount: number;
  /** A message for each file that could not be read. If there are any, the check is incomplete. */
  readonly failures: readonly string[];
  /** A message for each pattern without files, and for each configured directory that does not exist. */
  readonly notices: readonly string[];
}

const OPTIONS = optionNames<LintProjectOptions>({
  target: true,
  globals: true,
  ignore: true,
  rules: true,
  language: true,
  contents: true,
});

/**
 * Checks Lua files and the scripts in the strings of source files, as `tidelock lint` does. `paths` are files, directories or
 * glob patterns, relative to the working directory, which is also where the search for `tidelock.lint.json` starts.
 *
 * ```ts
 * const { diagnostics } = await lintProject(['src'], { target: 'cluster' });
 * for (const { file, line, message } of diagnostics) console.log(`${file}:${line} ${message}`);
 * ```
 *
 * @throws Error if a named file does not exist, no path matches a file, or the configuration is invalid
 * @throws TypeError for an unknown option, rule or target
 */
export async function lintProject(
  paths: readonly string[] = ['.'],
  options: LintProjectOptions = {},
): Promise<LintProjectResult> {
  if (!Array.isArray(paths)) throw new TypeError("lintProject takes an array of paths, such as ['src']");
  checkOptions(options, OPTIONS, { what: 'lintProject' });
  const { language, contents = {}, ...settings } = options;
  if (language !== undefined && !Object.hasOwn(LANGUAGES, language))
    throw new TypeError(
      `there is no language '${language}': it is one of ${Object.keys(LANGUAGES).join(', ')}`,
    );
  const texts = new Map(Object.entries(contents).map(([path, text]) => [resolve(path), text]));
  const textOf = (path: string): string | undefined =>
    texts.size === 0 ? undefined : texts.get(resolve(path));
  const notices: string[] = [];
  const inMemory = paths
    .filter((path) => textOf(path) !== undefined)
    .map((path) => ({ path, isNamed: true }));
  const onDisk = await findScripts(
    paths.filter((path) => textOf(path) === undefined),
    'all',
    (notice) => notices.push(notice),
  );
  const linters = new Linters(settings, '.');
  const checked = await checkFiles([...inMemory, ...onDisk], { linters, language, textOf });
  return { ...checked, notices: [...notices, ...linters.warnings()] };
}
