/**
 * Knows the script of a package by the name of its Lua file there. A server never gets the name that a client has for a script,
 * but packages call their files so: BullMQ has `addStandardJob-9.lua`.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { globSync } from 'tinyglobby';
import { type Lines, linesOf, placeFile } from '../../../script/include/source-text.ts';

/** Returns a test of whether a script has the text of `NAME.lua`, or `NAME-9.lua`, of a package that the project can import. */
export function packageScript(name: string, root: string): (text: string) => boolean {
  if (!/^[\w-]+$/.test(name)) return () => false;
  // pnpm keeps packages in a hidden folder, and only links elsewhere.
  const patterns = ['**', '.pnpm/**'].map((folder) => `${folder}/${name}?(-+([0-9])).lua`);
  const files = (createRequire(resolve(root, 'package.json')).resolve.paths('package') ?? [])
    .flatMap((cwd) => globSync(patterns, { cwd, absolute: true, followSymbolicLinks: false }))
    .map((path) => filledLines(readFileSync(path, 'utf8')));
  return (text) => files.some((file) => placeFile(file, filledLines(text)) !== undefined);
}

/** Packages may send a script without its blank lines. */
const filledLines = (text: string): Lines => linesOf(text.replace(/^\s*\n/gm, ''));
