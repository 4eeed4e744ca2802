/** Code actions for a diagnostic: the fix that its rule provides, and a comment that silences it. */
import {
  type CodeAction,
  CodeActionKind,
  type Diagnostic,
  type TextEdit,
  type WorkspaceEdit,
} from 'vscode-languageserver/node';
import type { Fix } from '../../../lint/diagnostic/fix.ts';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';
import { isSourceFile } from '../../../project/embedded/source/script-selector.ts';
import { rangeOf } from '../project/location.ts';
import type { Project } from '../project/project.ts';
import { lintOpenFile } from './diagnostic.ts';

export async function codeActions(
  path: string,
  diagnostics: readonly Diagnostic[],
  project: Project,
): Promise<readonly CodeAction[]> {
  const own = diagnostics.filter(({ source, code }) => source === 'tidelock' && typeof code === 'string');
  // The file is checked again, because the editor's diagnostics may be older than its text.
  const current = own.length === 0 ? [] : lintOpenFile(path, project);
  return own.flatMap((diagnostic) => {
    const { line, character } = diagnostic.range.start;
    const fix = current.find(
      (each) => each.rule === diagnostic.code && each.line === line + 1 && each.column === character + 1,
    )?.fix;
    const actions = [
      ...(fix ? [toAction(fix, project)] : []),
      ...(isSourceFile(path) ? [] : [ignoreCommentAction(path, diagnostic, project)]),
    ];
    return actions.map((action) => ({ ...action, diagnostics: [diagnostic] }));
  });
}

function toAction({ title, edits }: Fix<FilePlace>, { files }: Project): CodeAction {
  const changes: Record<string, TextEdit[]> = {};
  for (const edit of edits) {
    const uri = files.uriOf(edit.start.file);
    changes[uri] = [...(changes[uri] ?? []), { range: rangeOf(edit), newText: edit.text }];
  }
  return { title, kind: CodeActionKind.QuickFix, edit: { changes }, isPreferred: true };
}

/**
 * Adds an ignore comment to the line. This is only offered in Lua files: in an embedded script it would change the
 * script's text, so the user adds a JavaScript comment by hand.
 */
function ignoreCommentAction(path: string, { range, code }: Diagnostic, { files }: Project): CodeAction {
  const { line } = range.start;
  const end = { line, character: (files.linesOf(path)[line] ?? '').trimEnd().length };
  const newText = ` -- tidelock: ignore ${code}`;
  const edit: WorkspaceEdit = { changes: { [files.uriOf(path)]: [{ range: { start: end, end }, newText }] } };
  return { title: `Ignore ${code} on this line`, kind: CodeActionKind.QuickFix, edit };
}
