/**
 * Lets `.lua` files be imported as strings, with their `@include` directives expanded. Used by the build, the tests,
 * and anything else that runs the sources, so that all of them send the same text.
 */
import { createHash } from 'node:crypto';
import type { Plugin } from 'esbuild';
import { readExpandedSync } from '../src/embedded/scripting/include/expand.ts';
import { readAndDecode } from '../src/script-tools/project/file/read-text.ts';

const LOCK_SCRIPT = /[\\/]lua[\\/]locks[\\/][\w-]+\.lua$/;
/** A string, which is kept, or a comment. The lock scripts have no long strings or long comments. */
const STRING_OR_COMMENT = /('(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*")|--.*/g;

function expand(file: string) {
  const { text, includeErrors, origins } = readExpandedSync(
    file,
    (each) => readAndDecode(each, 'the script').text,
  );
  if (includeErrors.length > 0) throw new Error(includeErrors.join('\n'));
  // A checkout with CRLF line endings must produce the same SHA-1.
  return { origins, text: text.replaceAll('\r\n', '\n').replace(/^--- @include "(.+)"$/gm, '-- $1.lua') };
}

/**
 * Reads a script with its includes expanded. Each `--- @include` line becomes a comment that names the file.
 * @throws Error if an included file is missing
 */
export function readLuaWithIncludes(file: string): string {
  return expand(file).text;
}

/**
 * Returns the text that the package sends, as fragments to join with newlines. A lock script is split at its includes,
 * and loses its comments and indentation. It keeps every line, so an error's line number is that of the file in lua/redlock.
 */
export function readShippedFragments(file: string): readonly string[] {
  const { text, origins } = expand(file);
  if (!LOCK_SCRIPT.test(file)) return [text];
  const fragments: string[][] = [];
  for (const [index, line] of text.split('\n').entries()) {
    if (origins[index]?.file !== origins[index - 1]?.file) fragments.push([]);
    fragments.at(-1)?.push(line.replace(STRING_OR_COMMENT, '$1').trim());
  }
  return fragments.map((lines) => lines.join('\n'));
}

export const luaAsText: Plugin = {
  name: 'lua-as-text',
  setup({ onLoad, onResolve }) {
    const texts = new Map<string, string>();
    onResolve({ filter: /^lua-fragment:/ }, ({ path }) => ({ path, namespace: 'lua-fragment' }));
    onLoad({ filter: /./, namespace: 'lua-fragment' }, ({ path }) => ({
      contents: texts.get(path) ?? '',
      loader: 'text',
    }));
    // Each fragment is a module that is named by its digest, so a bundle has one copy of an included file.
    onLoad({ filter: LOCK_SCRIPT }, ({ path }) => {
      const fragments = readShippedFragments(path);
      const imports = fragments.map((text, index) => {
        const name = `lua-fragment:${createHash('sha1').update(text).digest('hex').slice(0, 10)}`;
        texts.set(name, text);
        return `import p${index} from '${name}';`;
      });
      return {
        contents: `${imports.join('')}export default [${fragments.map((_, index) => `p${index}`)}].join('\\n');`,
      };
    });
    onLoad({ filter: /\.lua$/ }, ({ path }) => ({
      contents: readLuaWithIncludes(path),
      loader: 'text',
    }));
  },
};
