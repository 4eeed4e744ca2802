/** Find references: every use of a local variable, in all scripts that contain its declaration. */
import type { Location } from 'vscode-languageserver/node';
import { findNameUses, type NameUse } from '../../../lint/editor/name-use.ts';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';
import { locationOf, type Span } from '../project/location.ts';
import type { Project } from '../project/project.ts';
import { type RelatedCode, readRelatedCode } from '../project/related-code.ts';
import { type Script, spanOf } from '../project/script.ts';
import { declarationAt, nameRange } from './definition.ts';

/**
 * The uses of a variable in one script. `allUses` lists the occurrences of all variables in the script, and `selectedVariableUses` only
 * the occurrences of this variable.
 */
export interface VariableUses {
  readonly script: Script;
  readonly allUses: readonly NameUse[];
  readonly selectedVariableUses: readonly NameUse[];
}

/** Finds all uses of a variable, in each of the scripts that contains its declaration. */
export function findOccurrences(
  declared: Span,
  { scripts }: RelatedCode,
  project: Project,
): readonly VariableUses[] {
  return scripts.flatMap((script) => {
    const at = script.offsetAt(declared.start);
    if (at === undefined) return [];
    const allUses = findNameUses(script.text, project.sandboxes);
    const selectedVariableUses = allUses.filter(({ variable }) => variable.at === at);
    return selectedVariableUses.length === 0 ? [] : [{ script, allUses, selectedVariableUses }];
  });
}

/** Maps the occurrences to ranges in the user's files, without duplicates. */
export function spansOf(found: readonly VariableUses[]): readonly Span[] {
  const all = found.flatMap(({ script, selectedVariableUses }) =>
    selectedVariableUses.map((use) => spanOf(script, nameRange(use.at, use))),
  );
  return [...new Map(all.map((span) => [JSON.stringify(span), span])).values()];
}

export async function references(position: FilePlace, project: Project): Promise<readonly Location[]> {
  const declared = await declarationAt(position, project);
  if (declared === undefined) return [];
  const spans = spansOf(findOccurrences(declared, readRelatedCode(declared.start.file, project), project));
  return spans.map((span) => locationOf(span, project.files.uriOf(span.start.file)));
}
