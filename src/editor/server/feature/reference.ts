/** Where a local variable is used, in all scripts that have its declaration. */
import type { Location } from 'vscode-languageserver/node';
import { type NameUse, outlineOf } from '../../../lint/editor/outline.ts';
import type { FilePlace } from '../../../project/embedded/text.ts';
import { locationOf, type Span } from '../project/location.ts';
import type { Project } from '../project/project.ts';
import { type Script, spanOf } from '../project/script.ts';
import { declarationAt, extentOf } from './definition.ts';

/** A script that has a variable, and the places of its name there. */
export interface Occurrence {
  readonly script: Script;
  readonly names: readonly NameUse[];
  readonly own: readonly NameUse[];
}

/** All scripts with the variable at a place: that of a part is used in all that include it. */
export async function occurrences(place: FilePlace, project: Project): Promise<readonly Occurrence[]> {
  const declared = await declarationAt(place, project);
  if (declared === undefined) return [];
  const scripts = await project.scriptsWith(declared.start.file);
  return scripts.flatMap((script) => {
    const at = script.offsetAt(declared.start);
    const names = outlineOf(script.text, project.sandboxes);
    const own = names.filter(({ variable }) => variable.at === at);
    return own.length === 0 ? [] : [{ script, names, own }];
  });
}

/** Their places in the user's files, each once. */
export function spansOf(found: readonly Occurrence[]): readonly Span[] {
  const all = found.flatMap(({ script, own }) => own.map((use) => spanOf(script, extentOf(use.at, use))));
  return [...new Map(all.map((span) => [JSON.stringify(span), span])).values()];
}

export async function references(place: FilePlace, project: Project): Promise<readonly Location[]> {
  const spans = spansOf(await occurrences(place, project));
  return spans.map((span) => locationOf(span, project.files.uriOf(span.start.file)));
}
