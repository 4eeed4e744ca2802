/**
 * Puts the Lua scripts into tidelock-redlock as they are written, with each included file once. The package removes their
 * comments when it loads, so it sends Redis the same text as tidelock does.
 */
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'esbuild';
import { LOCK_SCRIPT, readLuaFragments } from '../lua-text.ts';

const LUA_DIRECTORY = fileURLToPath(new URL('../../lua', import.meta.url));
const COMPACT_LUA = fileURLToPath(new URL('../compact-lua.ts', import.meta.url));

export const readableLua: Plugin = {
  name: 'readable-lua',
  setup({ onLoad, onResolve }) {
    const modules = new Map<string, string>();
    onResolve({ filter: /^lua:/ }, ({ path }) => ({ path: path.slice('lua:'.length), namespace: 'lua' }));
    onLoad({ filter: /./, namespace: 'lua' }, ({ path }) => ({ contents: modules.get(path) ?? '' }));
    onLoad({ filter: /\.lua$/ }, ({ path }) => {
      const names: string[] = [];
      let imports = `import { compactLua } from ${JSON.stringify(COMPACT_LUA)};`;
      for (const { file, firstLine, text } of readLuaFragments(path)) {
        const id = `${relative(LUA_DIRECTORY, file).replaceAll('\\', '/')}:${firstLine}`;
        const name = id.replace(/\W/g, '_');
        modules.set(id, `export const ${name} = \`${text.replace(/[\\`]|\$\{/g, '\\$&')}\`;`);
        imports += `import { ${name} } from 'lua:${id}';`;
        names.push(name);
      }
      const source = `[${names}].join('\\n')`;
      return {
        contents: `${imports}export default ${LOCK_SCRIPT.test(path) ? `compactLua(${source})` : source};`,
      };
    });
  },
};
