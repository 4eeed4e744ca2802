/** Maps lines in source files to lines in the assembled script, for breakpoints. */
import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  type ExpandedScript,
  type LineOrigin,
  lineOf,
} from '../../../embedded/scripting/include/expanded-script.ts';
import type { ScriptDebugger } from '../../../script-tools/debugger/script-debugger.ts';

/** Returns a script's source files, in order of first appearance. */
export function filesOf({ origins }: ExpandedScript): readonly string[] {
  return [...new Set(origins.map(({ file }) => file))];
}

/**
 * Finds the script's source file that `name` refers to. The name can be any path to the file, or the last segments of
 * one.
 */
export function findSourceFile(script: ExpandedScript, name: string): string | undefined {
  const files = filesOf(script);
  const path = realPath(name);
  return files.find((file) => realPath(file) === path) ?? files.find((file) => file.endsWith(`/${name}`));
}

/** Resolves symbolic links. For a file that doesn't exist, returns its absolute path. */
export function realPath(file: string): string {
  try {
    return realpathSync.native(file);
  } catch {
    return resolve(file);
  }
}

/**
 * Returns the script's first line with code at or after a line in a source file. If that source line only interpolates
 * a fragment, returns the fragment's first line with code.
 */
export function codeLineAt(
  script: ScriptDebugger,
  whole: ExpandedScript,
  origin: LineOrigin,
): number | undefined {
  const start = lineOf(whole, origin);
  if (start === undefined) {
    const before = lineOf(whole, { ...origin, line: origin.line - 1 });
    const after = lineOf(whole, { ...origin, line: origin.line + 1 });
    const isBetween = before !== undefined && after !== undefined && before < after;
    return isBetween ? script.nextCodeLine(before + 1) : undefined;
  }
  let line = script.nextCodeLine(start);
  while (line !== undefined && whole.origins[line - 1]?.file !== origin.file)
    line = script.nextCodeLine(line + 1);
  return line;
}
