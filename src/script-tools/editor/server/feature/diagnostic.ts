/** Lints an open file and converts the results to LSP diagnostics. */

import { existsSync } from 'node:fs';
import { type Diagnostic, DiagnosticSeverity, DiagnosticTag } from 'vscode-languageserver/node';
import { parseIncludeLine } from '../../../../embedded/scripting/include/expand.ts';
import type { RuleName } from '../../../lint/diagnostic/rule.ts';
import { checkOneFile, endColumnOf } from '../../../project/check/check-one-file.ts';
import type { FileDiagnostic } from '../../../project/check/file-diagnostic.ts';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';
import { rangeOf } from '../project/location.ts';
import type { Project } from '../project/project.ts';

/** Rules that report unnecessary code, which editors grey out. */
const UNNECESSARY_CODE_RULES = new Set<RuleName>(['unused-local', 'unreachable']);

/** The linter's diagnostics for a file that the editor has open. */
export function lintOpenFile(path: string, project: Project): readonly FileDiagnostic[] {
  return checkOneFile(path, {
    linters: project.lintersFor(path),
    readEditorText: (file) => project.files.textOf(file),
    index: () => project.luaIndexFor(path),
  }).diagnostics;
}

/** Converts the linter's diagnostics to LSP diagnostics, and adds an error for each missing `@include` file. */
export function toDiagnostics(
  path: string,
  found: readonly FileDiagnostic[],
  project: Project,
): readonly Diagnostic[] {
  const lines = project.files.linesOf(path);
  const at = (place: Pick<FilePlace, 'line' | 'column'>) =>
    rangeOf({
      start: { file: path, ...place },
      end: { file: path, line: place.line, column: endColumnOf(place, lines) },
    });
  return [
    ...findMissingIncludes(path, lines).map(({ line, part }) => ({
      range: { start: { line, character: 0 }, end: { line, character: lines[line]?.length ?? 0 } },
      severity: DiagnosticSeverity.Error,
      source: 'tidelock',
      message: `the included file ${part} does not exist`,
    })),
    ...found.map(({ rule, severity, message, line, column }) => ({
      range: at({ line, column }),
      severity:
        severity === 'error'
          ? DiagnosticSeverity.Error
          : rule === 'not-checked'
            ? DiagnosticSeverity.Information
            : DiagnosticSeverity.Warning,
      source: 'tidelock',
      code: rule,
      message,
      ...(UNNECESSARY_CODE_RULES.has(rule) && { tags: [DiagnosticTag.Unnecessary] }),
    })),
  ];
}

/** Finds the `@include` lines whose file doesn't exist. A script with such a line is not linted. */
function findMissingIncludes(
  path: string,
  lines: readonly string[],
): readonly { readonly line: number; readonly part: string }[] {
  return lines.flatMap((text, line) => {
    const part = text.includes('@include') ? parseIncludeLine(path, text) : undefined;
    return part === undefined || existsSync(part) ? [] : [{ line, part }];
  });
}
