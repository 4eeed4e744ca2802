/** Finds lines of a whole script by those of its files, for breakpoints. */
import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import type { ScriptDebugger } from '../../../script/debugger/script-debugger.ts';
import { lineOf, type Origin, type WholeScript } from '../../../script/include/whole-script.ts';

/** The files of a script, the first one first. */
export function filesOf({ origins }: WholeScript): readonly string[] {
  return [...new Set(origins.map(({ file }) => file))];
}

/** The file of a script that a user means, by any path to it or the end of that. */
export function fileNamed(whole: WholeScript, name: string): string | undefined {
  const files = filesOf(whole);
  const path = realPath(name);
  return files.find((file) => realPath(file) === path) ?? files.find((file) => file.endsWith(`/${name}`));
}

/** Without symbolic links; of a file that is not there, the whole path. */
export function realPath(file: string): string {
  try {
    return realpathSync.native(file);
  } catch {
    return resolve(file);
  }
}

/** The first line with code in this file, from a line of it on; of a line that only takes in a piece, the first of that. */
export function codeLineAt(script: ScriptDebugger, whole: WholeScript, place: Origin): number | undefined {
  const start = lineOf(whole, place);
  if (start === undefined) {
    const before = lineOf(whole, { ...place, line: place.line - 1 });
    const after = lineOf(whole, { ...place, line: place.line + 1 });
    const isBetween = before !== undefined && after !== undefined && before < after;
    return isBetween ? script.codeLineFrom(before + 1) : undefined;
  }
  let line = script.codeLineFrom(start);
  while (line !== undefined && whole.origins[line - 1]?.file !== place.file)
    line = script.codeLineFrom(line + 1);
  return line;
}
