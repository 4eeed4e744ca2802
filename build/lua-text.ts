/**
 * Shipped scripts are imported as text, whole: with the parts that they include. For the build, for the tests, and for
 * programs that run the sources.
 */
import type { Plugin } from 'esbuild';
import { readText } from '../src/project/file/read-text.ts';
import { readWhole } from '../src/script/include/expand.ts';

/** A script with its parts, whose lines `--- @include` then only name them. @throws Error if one is missing */
export async function wholeLua(file: string): Promise<string> {
  const { text, missing } = await readWhole(file, (each) => readText(each, 'the script'));
  if (missing.length > 0) throw new Error(missing.join('\n'));
  return text.replace(/^--- @include "(.+)"$/gm, '-- $1.lua');
}

export const luaAsText: Plugin = {
  name: 'lua-as-text',
  setup: ({ onLoad }) =>
    onLoad({ filter: /\.lua$/ }, async ({ path }) => ({ contents: await wholeLua(path), loader: 'text' })),
};
