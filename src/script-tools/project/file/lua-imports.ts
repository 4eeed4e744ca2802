/** Finds the Lua files that a source file refers to, as in `import { buy } from './buy.lua'`. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { readSourceOrEmpty } from './read-text.ts';

const LUA_PATH_PATTERN = /(?<=['"`])\.{1,2}\/[^'"`\n]*\.lua(?=['"`?])/g;
const LUA_IMPORT_PATTERN = /(?<=\b(?:from|import|require)\s*(?:\(\s*)?['"`])[^'"`\n]*\.lua(?=['"`?])/g;
const NAMED_LUA_IMPORT_PATTERN = /\}\s*(?:from\s*|=\s*require\s*\(\s*)['"](\.{1,2}\/[^'"\n]*\.lua)['"]/g;

/** Returns the absolute paths of the Lua files from which a source file imports typed functions by name. */
export function findTypedLuaImports(path: string, source: string): readonly string[] {
  if (!source.includes('.lua')) return [];
  return [...source.matchAll(NAMED_LUA_IMPORT_PATTERN)].map(({ 1: file = '' }) =>
    resolve(dirname(path), file),
  );
}

/**
 * Returns absolute paths. With `imports`, other mentions such as the argument of `readFileSync` are left out.
 * @param luaFiles the absolute paths of the project's Lua files, among which an alias such as `@lua/buy.lua` is sought
 */
export function findReferencedLuaFiles(
  path: string,
  which: 'imports' | 'all',
  luaFiles: readonly string[],
): readonly string[] {
  const source = readSourceOrEmpty(path);
  if (!source.includes('.lua')) return [];
  const specifiers = [
    ...(source.match(LUA_IMPORT_PATTERN) ?? []),
    ...((which === 'all' && source.match(LUA_PATH_PATTERN)) || []),
  ];
  return specifiers
    .flatMap((each) =>
      each.startsWith('.') ? resolve(dirname(path), each) : findFilesForAliasedImport(each, luaFiles),
    )
    .filter(existsSync);
}

/**
 * Returns the files that have the most trailing path segments in common with an aliased import. This works wherever the
 * alias is defined: in tsconfig.json, in package.json, or in the configuration of a test runner.
 */
function findFilesForAliasedImport(specifier: string, luaFiles: readonly string[]): readonly string[] {
  for (const segments = specifier.split('/'); segments.length > 0; segments.shift()) {
    const found = luaFiles.filter((file) => file.replaceAll('\\', '/').endsWith(`/${segments.join('/')}`));
    if (found.length > 0) return found;
  }
  return [];
}
