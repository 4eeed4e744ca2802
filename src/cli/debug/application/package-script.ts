/**
 * Identifies a package's script by the name of its Lua file. The server never learns the name that a client uses for a
 * script, but packages usually name their files after it, such as BullMQ's `addStandardJob-9.lua`.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { globSync } from 'tinyglobby';
import { decodeSource } from '../../../base/file/decode.ts';
import {
  type IndexedLines,
  indexLines,
  locateFile,
} from '../../../embedded/scripting/include/locate-source.ts';

/**
 * Returns a predicate that tests whether a script contains the text of `NAME.lua` or `NAME-9.lua` from any installed
 * package.
 */
export function createPackageScriptMatcher(name: string, root: string): (text: string) => boolean {
  if (!/^[\w-]+$/.test(name)) return () => false;
  // pnpm stores packages in a hidden directory, and only has symlinks elsewhere.
  const patterns = ['**', '.pnpm/**'].map((directory) => `${directory}/${name}?(-+([0-9])).lua`);
  const files = (createRequire(resolve(root, 'package.json')).resolve.paths('package') ?? [])
    .flatMap((cwd) => globSync(patterns, { cwd, absolute: true, followSymbolicLinks: false }))
    .map((path) => nonBlankLines(decodeSource(readFileSync(path))));
  return (text) => files.some((file) => locateFile(file, nonBlankLines(text)) !== undefined);
}

/** Splits a text into its non-blank lines, because packages may strip blank lines before sending a script. */
const nonBlankLines = (text: string): IndexedLines =>
  indexLines(text.replace(/^\s+/gm, (blanks) => blanks.slice(blanks.lastIndexOf('\n') + 1)));
