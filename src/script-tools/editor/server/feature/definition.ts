/** Go to definition, for local variables and `@include` lines. */
import type { Location } from 'vscode-languageserver/node';
import { parseIncludeLine } from '../../../../embedded/scripting/include/expand.ts';
import { type NameUse, nameAt } from '../../../lint/editor/name-use.ts';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';
import { locationOf, type Span } from '../project/location.ts';
import type { Project } from '../project/project.ts';
import { spanOf } from '../project/script.ts';

/** Returns the declaration of the variable at a position, or the file that an `@include` on that line refers to. */
export async function findDefinition(position: FilePlace, project: Project): Promise<Location | undefined> {
  const { files } = project;
  const part = parseIncludeLine(position.file, files.linesOf(position.file)[position.line - 1] ?? '');
  if (part !== undefined) {
    const start = { file: part, line: 1, column: 1 };
    return locationOf({ start, end: start }, files.uriOf(part));
  }
  const declared = await declarationAt(position, project);
  return declared && locationOf(declared, files.uriOf(declared.start.file));
}

/** Returns the declaration of the local variable at a position. */
export async function declarationAt(position: FilePlace, project: Project): Promise<Span | undefined> {
  const found = await project.scriptAt(position);
  if (found === undefined) return undefined;
  const { script, offset } = found;
  const use = nameAt(script.text, offset, project.sandboxes);
  return use && spanOf(script, nameRange(use.variable.at, use));
}

/** Returns the range of a variable's name that begins at the offset `start`. */
export function nameRange(
  start: number,
  { variable }: NameUse,
): { readonly start: number; readonly end: number } {
  return { start, end: start + variable.name.length };
}
