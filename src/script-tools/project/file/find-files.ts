/** Expands glob patterns such as `lua/**` or `src/*.{js,ts}`, with the usual glob syntax. */
import { readdirSync } from 'node:fs';
import { globSync } from 'tinyglobby';
import { tryOrUndefined } from '../../../base/error.ts';

/** JavaScript and TypeScript files, which may contain scripts in strings. */
export const JAVASCRIPT_FILES = '**/*.{js,cjs,mjs,jsx,ts,cts,mts,tsx}';
/** Source files in the other supported languages. */
export const OTHER_LANGUAGE_FILES = '**/*.{py,go,rb,java,kt,php,cs}';
/** Tests, vendored code and build output, which are skipped unless the user names them. */
export const DEFAULT_EXCLUDED_GLOBS = [
  '**/{coverage,dist,build,out}/**',
  '**/{test,tests,__tests__}/**',
  '**/*.{test,spec}.*',
  '**/*.d.{ts,cts,mts}',
  '**/{vendor,spec}/**',
  '**/*_{test,spec}.*',
];

const SOURCE_NAME_PATTERN = toNamePattern([JAVASCRIPT_FILES, OTHER_LANGUAGE_FILES]);
const EXCLUDED_NAME_PATTERN = toNamePattern(DEFAULT_EXCLUDED_GLOBS);
/** Windows and macOS treat `.LUA` as the same extension. */
export const LUA_FILES = '**/*.[lL][uU][aA]';
const LUA_NAME_PATTERN = toNamePattern([LUA_FILES]);

export interface FindOptions {
  readonly root?: string;
  readonly exclude?: readonly string[];
  readonly followsLinks?: boolean;
}

/**
 * Returns the matching paths relative to `root`, sorted and with forward slashes. A directory matches everything inside
 * it. Hidden directories and `node_modules` are skipped, and so are unreadable directories, such as a container's
 * database volume. Symbolic links are skipped unless `followsLinks` is set.
 */
export function findFiles(
  patterns: readonly string[],
  { root = '.', exclude = [], followsLinks = false }: FindOptions = {},
): readonly string[] {
  const ignore = ['**/node_modules', ...exclude];
  return globSync([...patterns], { cwd: root, ignore, followSymbolicLinks: followsLinks }).sort();
}

/**
 * Returns the Lua files in a directory, and then its source files other than tests and build output. It skips what `findFiles`
 * skips. Every run of the linter lists its whole project, and matching names instead of paths makes that several times as fast.
 * @param prefix the directory with a slash at its end, or '' for the working directory. Each result starts with it.
 */
export function listScriptFiles(prefix: string): readonly string[] {
  const [luaFiles, sources]: [string[], string[]] = [[], []];
  const directories = [{ path: prefix, isExcluded: false }];
  for (const { path, isExcluded } of directories)
    for (const entry of tryOrUndefined(() => readdirSync(path || '.', { withFileTypes: true })) ?? []) {
      const { name } = entry;
      if (name.startsWith('.') || name === 'node_modules') continue;
      if (entry.isDirectory())
        directories.push({
          path: `${path}${name}/`,
          isExcluded: isExcluded || EXCLUDED_NAME_PATTERN.test(name),
        });
      else if (!entry.isFile()) continue;
      else if (LUA_NAME_PATTERN.test(name)) luaFiles.push(path + name);
      else if (!isExcluded && SOURCE_NAME_PATTERN.test(name) && !EXCLUDED_NAME_PATTERN.test(name))
        sources.push(path + name);
    }
  return luaFiles.sort().concat(sources.sort());
}

/** Converts the globs of this file, each of which matches one name at any depth, to a pattern for that name. */
function toNamePattern(globs: readonly string[]): RegExp {
  const syntax: Readonly<Record<string, string>> = { '{': '(?:', ',': '|', '}': ')', '.': '\\.', '*': '.*' };
  const names = globs.map((glob) => glob.split('/')[1]!.replace(/[{,}.*]/g, (mark) => syntax[mark]!));
  return new RegExp(`^(?:${names.join('|')})$`, 's');
}
