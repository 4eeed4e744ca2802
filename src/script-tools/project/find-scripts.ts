/** Expands file names, directories and glob patterns to the files that may contain scripts. */
import { accessSync, constants, statSync } from 'node:fs';
import { join } from 'node:path';
import { isDynamicPattern } from 'tinyglobby';
import { tryOrUndefined } from '../../base/error.ts';
import { describeSystemError } from '../../base/system-error.ts';
import {
  type FindOptions,
  findFiles,
  LUA_FILES,
  listScriptFiles,
  type ScriptFiles,
} from './file/find-files.ts';

export interface FoundFile {
  readonly path: string;
  /** The user named this file directly, rather than through a directory or a pattern. */
  readonly isNamedExplicitly: boolean;
}

/**
 * What to find in directories: only Lua files, those behind symbolic links too, or also source files that may contain
 * scripts in strings.
 */
export type FileSelection = 'lua' | 'linked-lua' | 'all';

/**
 * Expands paths and patterns to files, in the order given.
 * @param onEmpty called for a directory or pattern that matches no files; without this callback, that is an error
 * @throws Error if a named file doesn't exist, or if nothing is found at all
 */
export async function findScripts(
  args: readonly string[],
  selection: FileSelection = 'lua',
  onEmpty?: (message: string) => void,
): Promise<readonly FoundFile[]> {
  const found = new Map<string, FoundFile>();
  const empty: string[] = [];
  for (const arg of args) {
    const paths = expandPathArgument(arg, selection);
    if (paths.length === 0)
      empty.push(`no Lua files${selection === 'all' ? ' or source files' : ''} found in ${arg}`);
    for (const path of paths) {
      const isNamedExplicitly = paths.length === 1 && path === withForwardSlashes(arg);
      if (isNamedExplicitly || !found.has(path)) found.set(path, { path, isNamedExplicitly });
    }
  }
  for (const message of empty) {
    if (onEmpty === undefined || found.size === 0) throw new Error(message);
    onEmpty(message);
  }
  return [...found.values()];
}

function expandPathArgument(arg: string, selection: FileSelection): readonly string[] {
  if (arg === '-') return [arg];
  const options = { followsLinks: selection === 'linked-lua' };
  const found = tryOrUndefined(() => statSync(arg));
  if (found?.isDirectory()) {
    try {
      accessSync(arg, constants.R_OK);
    } catch (error) {
      throw new Error(`cannot read ${arg}: ${describeSystemError(error)}`);
    }
    if (selection !== 'all') return findFilesUnder(arg, [LUA_FILES], options);
    const { luaFiles, sources } = findScriptFilesUnder(arg);
    return luaFiles.concat(sources.toSorted());
  }
  const path = withForwardSlashes(arg);
  if (found !== undefined) return [path];
  if (!isDynamicPattern(path)) throw new Error(`no such file or directory: ${arg}`);
  // Search from the pattern's literal prefix, so that a directory the user names is searched even if it is normally
  // skipped.
  const parts = path.split('/');
  const named = parts.findIndex((part) => isDynamicPattern(part));
  return findFilesUnder(
    parts.slice(0, named).join('/') || (named === 0 ? '.' : '/'),
    [parts.slice(named).join('/')],
    options,
  );
}

/** Returns the Lua files in a directory, and its source files other than tests and build output. */
export function findScriptFilesUnder(directory: string): ScriptFiles {
  // Joining a name normalises the directory, and drops a leading `./`.
  return listScriptFiles(withForwardSlashes(join(directory, '_')).slice(0, -1));
}

function findFilesUnder(
  directory: string,
  patterns: readonly string[],
  options: FindOptions,
): readonly string[] {
  return findFiles(patterns, { ...options, root: directory }).map((path) =>
    withForwardSlashes(join(directory, path)),
  );
}

function withForwardSlashes(path: string): string {
  return process.platform === 'win32' ? path.replaceAll('\\', '/') : path;
}
