/** Finds the Lua files that the selected code uses, but that no listing of its project contains, such as those behind a symbolic link. */
import { realpathSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { tryOrUndefined } from '../../../base/error.ts';
import { mayReadLuaFile } from '../embedded/read-source-files.ts';
import { isJavaScriptFile } from '../embedded/source/script-selector.ts';
import { SourceModules } from '../embedded/source/source-file.ts';
import { listSpecifiers } from '../embedded/source/specifier.ts';
import { decodeEscapes } from '../embedded/source/string-literal.ts';
import type { StringToken, Token } from '../embedded/source/token.ts';
import { type EditorTextLookup, readSourceOrEmpty } from '../file/read-text.ts';
import type { FoundFile } from '../find-scripts.ts';
import { findEnclosingProject } from './enclosing-project.ts';

/** Installed packages are left to their authors. */
export function findImportedLuaFiles(
  files: readonly FoundFile[],
  readEditorText: EditorTextLookup,
): readonly FoundFile[] {
  const paths = files.map(({ path }) => path);
  const modules = new SourceModules('.');
  const imported = paths.filter(isJavaScriptFile).flatMap((importer) => {
    const source = readEditorText(importer) ?? readSourceOrEmpty(importer);
    if (!mayReadLuaFile(source)) return [];
    const from = modules.add(importer, source);
    return listSpecifiers(source).flatMap((specifier) => {
      const path = modules.resolveImportPath(dirname(importer), specifier);
      return path !== undefined && isLuaFile(path) ? { path, from, specifier } : [];
    });
  });
  if (imported.length === 0) return [];
  const listed = [...paths.filter(isLuaFile), ...findEnclosingProject(paths).listFiles().luaFiles];
  // A file in an editor may not be on disk yet.
  const known = new Set(listed.map((path) => tryOrUndefined(() => realpathSync(path))));
  return imported.flatMap(({ path, from, specifier }) => {
    const real = realpathSync(path);
    if (known.has(real) || real.split(/[\\/]/).includes('node_modules')) return [];
    if (!containsString(from.file.source, from.tokens, specifier)) return [];
    known.add(real);
    return { path: relative('.', path).replaceAll('\\', '/'), isNamedExplicitly: false };
  });
}

/** Rules out a specifier that `listSpecifiers` has found in a comment. */
function containsString(source: string, tokens: readonly Token[], text: string): boolean {
  const matches = (part: StringToken['parts'][number]) =>
    'start' in part
      ? decodeEscapes(source.slice(part.start, part.end)) === text
      : containsString(source, part, text);
  return tokens.some((token) => token.kind === 'string' && token.parts.some(matches));
}

function isLuaFile(path: string): boolean {
  return path.endsWith('.lua');
}
