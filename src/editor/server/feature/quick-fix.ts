/** Changes that remove a finding: its cure, or a comment that silences it. */
import {
  type CodeAction,
  CodeActionKind,
  type Diagnostic,
  type TextEdit,
  type WorkspaceEdit,
} from 'vscode-languageserver/node';
import { cureOf } from '../../../lint/editor/cure.ts';
import { RULES, type RuleName } from '../../../lint/finding/rule.ts';
import { isProgram } from '../../../project/embedded/read-programs.ts';
import { placeOf, rangeOf } from '../project/location.ts';
import type { Project } from '../project/project.ts';
import { spanOf } from '../project/script.ts';

/** The changes for what an editor shows at a place of a file. */
export async function codeActions(
  path: string,
  diagnostics: readonly Diagnostic[],
  project: Project,
): Promise<readonly CodeAction[]> {
  const actions: CodeAction[] = [];
  for (const diagnostic of diagnostics) {
    const rule = diagnostic.code;
    if (diagnostic.source !== 'tidelock' || typeof rule !== 'string' || !Object.hasOwn(RULES, rule)) continue;
    const cure = await cureAt(path, diagnostic, project);
    if (cure !== undefined) actions.push({ ...cure, diagnostics: [diagnostic], isPreferred: true });
    if (!isProgram(path)) actions.push({ ...silence(path, diagnostic, project), diagnostics: [diagnostic] });
  }
  return actions;
}

async function cureAt(
  path: string,
  { range, code, message }: Diagnostic,
  project: Project,
): Promise<CodeAction | undefined> {
  const found = await project.at(placeOf(path, range.start));
  const text = typeof message === 'string' ? message : message.value;
  const cure = found && cureOf(found.script.text, found.offset, { rule: code as RuleName, message: text });
  if (found === undefined || cure === undefined) return undefined;
  const changes: Record<string, TextEdit[]> = {};
  for (const edit of cure.edits) {
    const span = spanOf(found.script, edit);
    const uri = project.files.uriOf(span.start.file);
    changes[uri] = [...(changes[uri] ?? []), { range: rangeOf(span), newText: edit.text }];
  }
  return { title: cure.title, kind: CodeActionKind.QuickFix, edit: { changes } };
}

/** In a program, the text of a script stays as it is: there, the user writes the comment where it reads best. */
function silence(path: string, { range, code }: Diagnostic, { files }: Project): CodeAction {
  const { line } = range.start;
  const end = { line, character: (files.linesOf(path)[line] ?? '').trimEnd().length };
  const newText = ` -- tidelock: ignore ${code}`;
  const edit: WorkspaceEdit = { changes: { [files.uriOf(path)]: [{ range: { start: end, end }, newText }] } };
  return { title: `Silence ${code} in this line`, kind: CodeActionKind.QuickFix, edit };
}
