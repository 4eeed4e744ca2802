/**
 * Puts the Lua files into tidelock-redlock as they are written, each in one template literal. The lock scripts are in one
 * module, which both module formats load. It expands the scripts and removes their comments, so it sends Redis the same
 * text as tidelock does.
 */
import { globSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plugin } from 'esbuild';
import { parseIncludeLine } from '../../src/embedded/scripting/include/expand.ts';
import { LOCK_SCRIPT, readLuaWithIncludes } from '../lua-text.ts';

const LOCKS_DIRECTORY = fileURLToPath(new URL('../../lua/locks', import.meta.url));
const LUA_TAGS = fileURLToPath(new URL('lua-tags.ts', import.meta.url));
const SCRIPTS_MODULE = './lock-scripts.cjs';
/** The comment lines at the start of a file, up to its first `@include`. */
const HEADER = /^(?:--(?!- @include ).*\n)*/;

/** Returns the source of the module that exports the lock scripts. Build it with `readableLua`. */
export function createScriptsModule(): string {
  const lines = globSync('*.lua', { cwd: LOCKS_DIRECTORY })
    .sort()
    .flatMap((path) => [
      `import { ${toName(path)} } from 'lua:${path}';`,
      `export const ${toExportName(path)} = toScript(${toName(path)});`,
    ]);
  return [`import { toScript } from ${JSON.stringify(LUA_TAGS)};`, ...lines].join('\n');
}

export const readableLua: Plugin = {
  name: 'readable-lua',
  setup({ onLoad, onResolve }) {
    onResolve({ filter: /^lua:/ }, ({ path }) => ({ path: path.slice('lua:'.length), namespace: 'lua' }));
    onLoad({ filter: /./, namespace: 'lua' }, ({ path }) => ({
      contents: toModule(path),
      resolveDir: LOCKS_DIRECTORY,
    }));
    onResolve({ filter: /\.cjs$/ }, ({ path }) =>
      path === SCRIPTS_MODULE ? { path, external: true } : null,
    );
    onLoad({ filter: LOCK_SCRIPT }, ({ path }) => ({
      contents: `export { ${toExportName(basename(path))} as default } from '${SCRIPTS_MODULE}';`,
    }));
    onLoad({ filter: /\.lua$/ }, ({ path }) => ({
      contents: `export default \`${escapeTemplate(readLuaWithIncludes(path))}\`;`,
    }));
  },
};

/** Returns a module that exports a Lua file as a template literal, which interpolates the files that it includes. */
function toModule(path: string): string {
  const file = join(LOCKS_DIRECTORY, path);
  const text = LOCK_SCRIPT.test(file) ? readText(file) : readText(file).replace(/\n$/, '');
  const [header = ''] = HEADER.exec(text) ?? [];
  let imports = `import { luaAfterLine } from ${JSON.stringify(LUA_TAGS)};`;
  const lines = text
    .slice(header.length)
    .split('\n')
    .map((line) => {
      const included = parseIncludeLine(file, line);
      if (included === undefined) return escapeTemplate(line);
      const includedPath = relative(LOCKS_DIRECTORY, included).replaceAll('\\', '/');
      imports += `import { ${toName(includedPath)} } from 'lua:${includedPath}';`;
      return `-- \${${toName(includedPath)}}`;
    });
  const tag = `luaAfterLine(${header.split('\n').length - 1})`;
  return `${imports}\n/*! lua/locks/${path}\n${header}*/\nexport const ${toName(path)} = ${tag}\`${lines.join('\n')}\`;`;
}

function readText(file: string): string {
  return readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
}

function toName(path: string): string {
  return path.replace(/\W/g, '_');
}

function toExportName(path: string): string {
  return path.replace(/\.lua$/, 'Script').replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}

function escapeTemplate(text: string): string {
  return text.replace(/[\\`]|\$\{/g, '\\$&');
}
