/** Lints a single file in the context of its project, for the language server and the ESLint plugin. */

import { isSourceFile } from '../embedded/source/script-selector.ts';
import { type CheckOptions, type CheckResult, checkFiles } from './check-files.ts';
import type { FileDiagnostic } from './file-diagnostic.ts';
import type { LuaIndex } from './lua-index.ts';

/** If many scripts include a file, lint it as part of at most this many of them. */
const MAX_INCLUDING_SCRIPTS = 5;

interface FileCheckContext extends Pick<CheckOptions, 'linters' | 'readEditorText' | 'enclosingProject'> {
  /** Returns the project's Lua files. It isn't called for most source files. */
  readonly index: () => LuaIndex;
}

/** @param path an absolute path with forward slashes */
export function checkOneFile(
  path: string,
  { linters, readEditorText, index, enclosingProject }: FileCheckContext,
): Pick<CheckResult, 'diagnostics' | 'failures'> {
  const files = isSourceFile(path) ? [path] : index().scriptsIncluding(path).slice(0, MAX_INCLUDING_SCRIPTS);
  const { diagnostics, failures } = checkFiles(
    files.map((file) => ({ path: file, isNamedExplicitly: false })),
    {
      linters,
      readEditorText,
      // Reading the project for every file would be too slow, so only ask it about loaders.
      ...(enclosingProject && {
        enclosingProject: { ...enclosingProject, listFiles: () => ({ luaFiles: [], sources: [] }) },
      }),
      isDeclaredElsewhere: (name) => index().isDeclaredByOtherHeader(path, name),
    },
  );
  return { diagnostics: diagnostics.filter(({ file }) => file === path), failures };
}

/** Returns the column after the name, string or operator that a diagnostic points at. */
export function endColumnOf(
  { line, column }: Pick<FileDiagnostic, 'line' | 'column'>,
  lines: readonly string[],
): number {
  const rest = lines[line - 1]?.slice(column - 1) ?? '';
  const [word = ''] = /^(?:(['"]).*?\1|[\w.]+|[=~<>.]+|\S)/.exec(rest) ?? [];
  return column + word.length;
}
