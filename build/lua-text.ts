/**
 * Lets `.lua` files be imported as strings, with their `@include` directives expanded. Used by the build, the tests,
 * and anything else that runs the sources.
 */
import type { Plugin } from 'esbuild';
import { readExpanded } from '../src/embedded/scripting/include/expand.ts';
import { readText } from '../src/script-tools/project/file/read-text.ts';

/**
 * Reads a script with its includes expanded. Each `--- @include` line becomes a comment that names the file.
 * @throws Error if an included file is missing
 */
export async function readLuaWithIncludes(file: string): Promise<string> {
  const { text, includeErrors } = await readExpanded(file, (each) => readText(each, 'the script'));
  if (includeErrors.length > 0) throw new Error(includeErrors.join('\n'));
  // A checkout with CRLF line endings must produce the same SHA-1.
  return text.replaceAll('\r\n', '\n').replace(/^--- @include "(.+)"$/gm, '-- $1.lua');
}

export const luaAsText: Plugin = {
  name: 'lua-as-text',
  setup: ({ onLoad }) =>
    onLoad({ filter: /\.lua$/ }, async ({ path }) => ({
      contents: await readLuaWithIncludes(path),
      loader: 'text',
    })),
};
