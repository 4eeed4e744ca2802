/**
 * Puts the Lua files into tidelock-redlock as they are written, each in one template literal. The package expands the lock
 * scripts and removes their comments when it loads, so it sends Redis the same text as tidelock does.
 */
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'esbuild';
import { parseIncludeLine } from '../../src/embedded/scripting/include/expand.ts';
import { LOCK_SCRIPT, readLuaWithIncludes } from '../lua-text.ts';

const LOCKS_DIRECTORY = fileURLToPath(new URL('../../lua/locks', import.meta.url));
const LUA_TAGS = fileURLToPath(new URL('lua-tags.ts', import.meta.url));

export const readableLua: Plugin = {
  name: 'readable-lua',
  setup({ onLoad, onResolve }) {
    onResolve({ filter: /^lua:/ }, ({ path }) => ({ path: path.slice('lua:'.length), namespace: 'lua' }));
    onLoad({ filter: /./, namespace: 'lua' }, ({ path }) => {
      const file = join(LOCKS_DIRECTORY, path);
      const { imports, template } = toTemplate(file, readText(file).replace(/\n$/, ''));
      return {
        contents: `${imports}export const ${toName(path)} = lua${template};`,
        resolveDir: LOCKS_DIRECTORY,
      };
    });
    onLoad({ filter: LOCK_SCRIPT }, ({ path }) => {
      const { imports, template } = toTemplate(path, readText(path));
      return { contents: `${imports}export default luaScript${template};` };
    });
    onLoad({ filter: /\.lua$/ }, ({ path }) => ({
      contents: `export default \`${escapeTemplate(readLuaWithIncludes(path))}\`;`,
    }));
  },
};

/** Returns a template literal that interpolates the included files, and the imports that it needs. */
function toTemplate(file: string, text: string): { imports: string; template: string } {
  let imports = `import { lua, luaScript } from ${JSON.stringify(LUA_TAGS)};`;
  const lines = text.split('\n').map((line) => {
    const included = parseIncludeLine(file, line);
    if (included === undefined) return escapeTemplate(line);
    const path = relative(LOCKS_DIRECTORY, included).replaceAll('\\', '/');
    imports += `import { ${toName(path)} } from 'lua:${path}';`;
    return `-- \${${toName(path)}}`;
  });
  return { imports, template: `\`${lines.join('\n')}\`` };
}

function readText(file: string): string {
  return readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
}

function toName(path: string): string {
  return path.replace(/\.lua$/, '').replace(/\W/g, '_');
}

function escapeTemplate(text: string): string {
  return text.replace(/[\\`]|\$\{/g, '\\$&');
}
