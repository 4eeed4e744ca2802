/** Renames every use of a local variable, or refuses. */
import { ErrorCodes, ResponseError, type TextEdit, type WorkspaceEdit } from 'vscode-languageserver/node';
import { TOKEN_BY_KEYWORD } from '../../../../vm/code/token.ts';
import { findNameUses, type NameUse } from '../../../lint/editor/name-use.ts';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';
import { rangeOf } from '../project/location.ts';
import type { Project } from '../project/project.ts';
import { readRelatedCode } from '../project/related-code.ts';
import { declarationAt } from './definition.ts';
import { findOccurrences, spansOf, type VariableUses } from './reference.ts';
import { findRenameObstacle } from './rename-obstacle.ts';

/**
 * @throws ResponseError if the new name is invalid or conflicts with another variable, if there is no local variable
 * here, or if a use might be missed
 */
export async function rename(
  place: FilePlace,
  name: string,
  project: Project,
): Promise<WorkspaceEdit | undefined> {
  if (!/^[A-Za-z_]\w*$/.test(name) || TOKEN_BY_KEYWORD.has(name))
    throw renameError(`'${name}' is not a valid Lua identifier`);
  const declared = await declarationAt(place, project);
  if (declared === undefined) throw renameError('only local variables can be renamed');
  const code = readRelatedCode(declared.start.file, project);
  const found = findOccurrences(declared, code, project);
  const obstacle = findRenameObstacle(found, name, code, project.sandboxes);
  if (obstacle !== undefined) throw renameError(obstacle);
  for (const each of found)
    if (!preservesBindings(each, name, project))
      throw renameError(`renaming to '${name}' would conflict with another variable of that name`);
  const changes: Record<string, TextEdit[]> = {};
  for (const span of spansOf(found)) {
    const uri = project.files.uriOf(span.start.file);
    changes[uri] = [...(changes[uri] ?? []), { range: rangeOf(span), newText: name }];
  }
  return { changes };
}

function renameError(message: string): ResponseError<void> {
  return new ResponseError(ErrorCodes.InvalidRequest, message);
}

/** Whether every name in the script still resolves to the same variable after the rename. */
function preservesBindings(
  { script: { text }, allUses, selectedVariableUses }: VariableUses,
  name: string,
  { sandboxes }: Project,
): boolean {
  let renamed = '';
  let from = 0;
  for (const { at, variable } of selectedVariableUses) {
    renamed += text.slice(from, at) + name;
    from = at + variable.name.length;
  }
  const after = findNameUses(renamed + text.slice(from), sandboxes);
  const declarations = (uses: readonly NameUse[]): string =>
    uses.map(({ variable }) => uses.findIndex(({ at }) => at === variable.at)).join();
  return declarations(allUses) === declarations(after);
}
