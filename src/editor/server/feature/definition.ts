/** Where a local variable is declared, and which file a line includes. */
import type { Location } from 'vscode-languageserver/node';
import { type NameUse, nameAt } from '../../../lint/editor/outline.ts';
import type { FilePlace } from '../../../project/embedded/text.ts';
import { includedBy } from '../../../script/include/expand.ts';
import { locationOf, type Span } from '../project/location.ts';
import type { Project } from '../project/project.ts';
import { spanOf } from '../project/script.ts';

/** The declaration of the variable at a place, or the file that its line includes. */
export async function definition(place: FilePlace, project: Project): Promise<Location | undefined> {
  const { files } = project;
  const part = includedBy(place.file, files.linesOf(place.file)[place.line - 1] ?? '');
  if (part !== undefined) {
    const start = { file: part, line: 1, column: 1 };
    return locationOf({ start, end: start }, files.uriOf(part));
  }
  const declared = await declarationAt(place, project);
  return declared && locationOf(declared, files.uriOf(declared.start.file));
}

/** Where the local variable at a place is declared. */
export async function declarationAt(place: FilePlace, project: Project): Promise<Span | undefined> {
  const found = await project.at(place);
  if (found === undefined) return undefined;
  const { script, offset } = found;
  const use = nameAt(script.text, offset, project.sandboxes);
  return use && spanOf(script, extentOf(use.variable.at, use));
}

/** Its name, as a part of a script. */
export function extentOf(
  start: number,
  { variable }: NameUse,
): { readonly start: number; readonly end: number } {
  return { start, end: start + variable.name.length };
}
