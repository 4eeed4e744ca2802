/** Finds the reasons why a rename might miss a use of its variable, or change a use of another. */
import { findNameUses } from '../../../lint/editor/name-use.ts';
import { readDraftTokens } from '../../../lint/editor/token.ts';
import type { Sandboxes } from '../../../lint/sandbox/globals.ts';
import { parseIncompleteChunk } from '../../../lint/syntax/parser.ts';
import { blankShebang } from '../../../project/embedded/match-script.ts';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';
import { indexToFileOffset } from '../../../project/embedded/source/fragment.ts';
import type { RelatedCode } from '../project/related-code.ts';
import type { Script } from '../project/script.ts';
import { spansOf, type VariableUses } from './reference.ts';

/** Tells a Lua statement from a message or a key. */
const STATEMENT_PATTERN = /[(=]|\b(?:return|local|then|do|until)\b/;

const formatPlace = ({ file, line, column }: FilePlace): string => `${file}:${line}:${column}`;

/** Returns a message for the user, or undefined if renaming these uses is safe. */
export function findRenameObstacle(
  found: readonly VariableUses[],
  newName: string,
  code: RelatedCode,
  sandboxes: Sandboxes,
): string | undefined {
  const name = found[0]?.selectedVariableUses[0]?.variable.name;
  if (name === undefined)
    return "can't rename this variable, because the scripts that contain it couldn't be read";
  const refuse = (place: FilePlace, reason: string) =>
    `can't rename '${name}', because ${formatPlace(place)} ${reason}. Rename it by hand.`;
  const spans = spansOf(found);
  const split = spans.find(
    ({ start, end }) => formatPlace({ ...start, column: start.column + name.length }) !== formatPlace(end),
  );
  if (split !== undefined) return refuse(split.start, 'builds the name from several parts');
  const hasHiddenText = found.some(({ script }) =>
    script.fragments?.some((each) => each.kind === 'unknown' || each.isGuess),
  );
  if (!hasHiddenText && found.length === 1 && isSelfContained(found[0]!.script)) return undefined;
  if (!code.isComplete)
    return `can't rename '${name}', because other directories may use it. Open the project's directory in your editor, or set its root directory.`;
  const renamed = new Set(spans.map(({ start }) => formatPlace(start)));
  for (const script of code.scripts.filter(({ text }) => text.includes(name))) {
    const own = found.find((each) => each.script === script)?.selectedVariableUses;
    for (const { at, isGlobal } of findVariablesNamed(name, script, sandboxes)) {
      const place = script.positionOf(at);
      if (own?.some((use) => use.at === at)) continue;
      if (renamed.has(formatPlace(place))) return refuse(place, 'means another variable in another script');
      if (isGlobal && own === undefined)
        return refuse(place, 'may use it in a script that is joined at run time');
    }
  }
  const hidden = findOutsideScripts([name, newName], code, hasHiddenText);
  return hidden && refuse(hidden, 'may be affected, but is only added to a script at run time');
}

/** Whether a script is one string or file, and ends with a `return`, after which nothing can be appended. */
function isSelfContained({ text, fragments = [], positionOf }: Script): boolean {
  const files = new Set([...text.matchAll(/^./gm)].map(({ index }) => positionOf(index).file));
  const isLibrary = /^\s*#!.*\bname=/.test(text);
  return (
    fragments.length <= 1 &&
    files.size === 1 &&
    (isLibrary || parseIncompleteChunk(readDraftTokens(text)).block.statements.at(-1)?.kind === 'return')
  );
}

function findVariablesNamed(name: string, { text }: Script, sandboxes: Sandboxes) {
  // This declaration captures the global uses.
  const prefix = `local ${name};`;
  return findNameUses(prefix + blankShebang(text), sandboxes)
    .filter(({ at, variable }) => variable.name === name && at >= prefix.length)
    .map(({ at, variable }) => ({ at: at - prefix.length, isGlobal: variable.at < prefix.length }));
}

/** Finds one of the names in a string that belongs to no known script, such as the second branch of a ternary. */
function findOutsideScripts(
  names: readonly string[],
  { scripts, literals }: RelatedCode,
  includesExpressions: boolean,
): FilePlace | undefined {
  const pattern = new RegExp(`(?<!\\w[.:])\\b(?:${names.join('|')})\\b`, 'g');
  return literals
    .filter(({ value }) => includesExpressions || STATEMENT_PATTERN.test(value))
    .flatMap((literal) =>
      [...literal.value.matchAll(pattern)].map(({ index }) =>
        literal.file.positionOf(indexToFileOffset(literal, index)),
      ),
    )
    .find((place) => scripts.every((script) => script.offsetAt(place) === undefined));
}
