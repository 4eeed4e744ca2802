/** Lints the files that ESLint hands over one at a time, and converts the diagnostics to ESLint's form. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Edit, Fix } from '../../lint/diagnostic/fix.ts';
import type { Severity } from '../../lint/diagnostic/rule.ts';
import { checkOneFile, endColumnOf } from '../check/check-one-file.ts';
import { CONFIG_FILE_NAME, Linters } from '../check/config-file.ts';
import { type EnclosingProject, findEnclosingProject } from '../check/enclosing-project.ts';
import type { FileDiagnostic } from '../check/file-diagnostic.ts';
import { LuaIndex } from '../check/lua-index.ts';
import { type FilePlace, SourceFile } from '../embedded/source/file-position.ts';
import { isSourceFile } from '../embedded/source/script-selector.ts';

/** A diagnostic with 1-based positions, and its quick fix as a replacement of one range of offsets. */
export interface Problem {
  readonly severity: Severity;
  readonly message: string;
  readonly line: number;
  readonly column: number;
  readonly endColumn: number;
  readonly suggestions: readonly {
    readonly desc: string;
    readonly fix: { readonly range: [number, number]; readonly text: string };
  }[];
}

interface PackageCache {
  readonly linters: Linters;
  luaIndex?: LuaIndex;
  enclosingProject?: EnclosingProject;
}

export class FileLinter {
  readonly #cacheByPackage = new Map<string, PackageCache>();
  readonly #lintedFiles = new Set<string>();

  /** @throws Error if `tidelock.lint.json` is invalid */
  lint(filename: string, text: string): readonly Problem[] {
    const path = resolve(filename).replaceAll('\\', '/');
    // ESLint doesn't say when a run starts, but it lints each file once per run. An editor keeps us loaded for hours.
    if (this.#lintedFiles.has(path))
      for (const cache of [this.#lintedFiles, this.#cacheByPackage]) cache.clear();
    this.#lintedFiles.add(path);
    const root = findPackageDirectory(dirname(path)) ?? dirname(path);
    const found = this.#cacheByPackage.get(root) ?? { linters: new Linters({}, root) };
    this.#cacheByPackage.set(root, found);
    const { diagnostics, failures } = checkOneFile(path, {
      linters: found.linters,
      enclosingProject: (found.enclosingProject ??= findEnclosingProject([
        existsSync(path) ? path : join(root, 'package.json'),
      ])),
      readEditorText: (file) => (file === path ? text : undefined),
      index: () => (found.luaIndex ??= new LuaIndex(root, ['**/*.lua'])),
    });
    const file = new SourceFile(path, text);
    const unread = failures.map(
      (message): Problem => ({
        severity: 'error',
        message: `not checked: ${message}`,
        line: 1,
        column: 1,
        endColumn: 1,
        suggestions: [],
      }),
    );
    return [...unread, ...diagnostics.map((each) => toProblem(each, file))];
  }
}

function findPackageDirectory(directory: string): string | undefined {
  if ([CONFIG_FILE_NAME, 'package.json'].some((name) => existsSync(join(directory, name)))) return directory;
  return dirname(directory) === directory ? undefined : findPackageDirectory(dirname(directory));
}

function toProblem(diagnostic: FileDiagnostic, file: SourceFile): Problem {
  const { severity, rule, message, line, column } = diagnostic;
  const endColumn = endColumnOf(diagnostic, file.source.split('\n'));
  return {
    severity,
    message: `${message} (${rule})`,
    line,
    column,
    endColumn,
    suggestions: suggestionsOf(diagnostic, file),
  };
}

/** Quick fixes change what a script does, so they are suggestions, which `eslint --fix` doesn't apply. */
function suggestionsOf({ fix }: FileDiagnostic, file: SourceFile): Problem['suggestions'] {
  const edits = fix === undefined ? [] : editsIn(fix, file);
  const [first] = edits;
  if (fix === undefined || first === undefined) return [];
  const text = edits
    .map((edit, i) => edit.text + file.source.slice(edit.end, edits[i + 1]?.start ?? edit.end))
    .join('');
  return [{ desc: fix.title, fix: { range: [first.start, edits.at(-1)?.end ?? first.end], text } }];
}

/** Converts a fix to offsets. Returns no edits if it would touch another file, or could break a string literal. */
function editsIn({ edits }: Fix<FilePlace>, file: SourceFile): readonly Edit[] {
  const isSafe = edits.every(
    ({ start, text }) => start.file === file.path && !(isSourceFile(file.path) && /['"`\\\n]/.test(text)),
  );
  return isSafe
    ? edits.map(({ start, end, text }) => ({ start: file.offsetOf(start), end: file.offsetOf(end), text }))
    : [];
}
