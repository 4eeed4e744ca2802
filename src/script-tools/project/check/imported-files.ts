/** Finds the Lua files that the selected code uses, but that no listing of its project contains, such as those behind a symbolic link. */
import { realpathSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { mayReadLuaFile } from '../embedded/read-source-files.ts';
import { isJavaScriptFile } from '../embedded/source/script-selector.ts';
import { SourceModules } from '../embedded/source/source-file.ts';
import { listSpecifiers } from '../embedded/source/specifier.ts';
import { readSourceOrEmpty } from '../file/read-text.ts';
import type { FoundFile } from '../find-scripts.ts';
import { findEnclosingProject } from './enclosing-project.ts';

/** Installed packages are left to their authors. */
export function findImportedLuaFiles(files: readonly FoundFile[]): readonly FoundFile[] {
  const paths = files.map(({ path }) => path);
  const modules = new SourceModules('.');
  const imported = paths.filter(isJavaScriptFile).flatMap((path) => {
    const source = readSourceOrEmpty(path);
    return (mayReadLuaFile(source) ? listSpecifiers(source) : [])
      .flatMap((specifier) => modules.resolveImportPath(dirname(path), specifier) ?? [])
      .filter(isLuaFile);
  });
  if (imported.length === 0) return [];
  const listed = [...paths.filter(isLuaFile), ...findEnclosingProject(paths).listFiles().luaFiles];
  const known = new Set(listed.map((path) => realpathSync(path)));
  return imported.flatMap((path) => {
    const real = realpathSync(path);
    if (known.has(real) || real.split(/[\\/]/).includes('node_modules')) return [];
    known.add(real);
    return { path: relative('.', path).replaceAll('\\', '/'), isNamedExplicitly: false };
  });
}

function isLuaFile(path: string): boolean {
  return path.endsWith('.lua');
}
