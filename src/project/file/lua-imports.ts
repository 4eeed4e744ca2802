/** Finds the Lua files that a source file refers to by a relative path, as in `import { buy } from './buy.lua'`. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { readSource } from './read-text.ts';

const REFERENCE = /(?<=['"`])\.{1,2}\/[^'"`\n]*\.lua(?=['"`?])/g;
const IMPORT = new RegExp(`(?<=\\b(?:from|import|require)\\s*\\(?\\s*.)${REFERENCE.source}`, 'g');

/** Returns absolute paths. With `imports`, other mentions such as the argument of `readFileSync` are left out. */
export function luaFilesIn(path: string, which: 'imports' | 'all'): readonly string[] {
  const source = readSource(path);
  const found = source.includes('.lua') ? (source.match(which === 'all' ? REFERENCE : IMPORT) ?? []) : [];
  return found.map((specifier) => resolve(dirname(path), specifier)).filter(existsSync);
}
