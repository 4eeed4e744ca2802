/** Expands glob patterns such as `lua/**` or `src/*.{js,ts}`, with the usual glob syntax. */
import { readdirSync } from 'node:fs';
import { globSync } from 'tinyglobby';
import { tryOrUndefined } from '../../../base/error.ts';

const JAVASCRIPT_EXTENSIONS = ['js', 'cjs', 'mjs', 'jsx', 'ts', 'cts', 'mts', 'tsx'];
const OTHER_EXTENSIONS = ['py', 'go', 'rb', 'java', 'kt', 'php', 'cs'];
const EXCLUDED_DIRECTORIES = [
  'coverage',
  'dist',
  'build',
  'out',
  'test',
  'tests',
  '__tests__',
  'vendor',
  'spec',
];

/** JavaScript and TypeScript files, which may contain scripts in strings. */
export const JAVASCRIPT_FILES = `**/*.{${JAVASCRIPT_EXTENSIONS}}`;
/** Source files in the other supported languages. */
export const OTHER_LANGUAGE_FILES = `**/*.{${OTHER_EXTENSIONS}}`;
const SOURCE_NAME_PATTERN = new RegExp(
  `\\.(?:${[...JAVASCRIPT_EXTENSIONS, ...OTHER_EXTENSIONS].join('|')})$`,
);

/** Tests, vendored code and build output, which are skipped unless the user names them. */
export const DEFAULT_EXCLUDED_GLOBS = [
  `**/{${EXCLUDED_DIRECTORIES}}/**`,
  '**/*{.,_}{test,spec}.*',
  '**/*.d.{ts,cts,mts}',
];
const EXCLUDED_NAME_PATTERN = new RegExp(
  `^(?:${EXCLUDED_DIRECTORIES.join('|')})$|[._](?:test|spec)\\.|\\.d\\.[cm]?ts$`,
);

/** Windows and macOS treat `.LUA` as the same extension. */
export const LUA_FILES = '**/*.[lL][uU][aA]';
const LUA_NAME_PATTERN = /\.lua$/i;

export interface ScriptFiles {
  readonly luaFiles: readonly string[];
  readonly sources: readonly string[];
}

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
 * Returns the Lua files in a directory, sorted, and its source files other than tests and build output, unsorted. It skips what
 * `findFiles` skips. Every run of the linter lists its whole project, and matching names instead of paths makes that several
 * times as fast.
 * @param prefix the directory with a slash at its end, or '' for the working directory. Each result starts with it.
 */
export function listScriptFiles(prefix: string): ScriptFiles {
  const [luaFiles, sources]: [string[], string[]] = [[], []];
  // One long loop over all directories would make V8 spend 10 ms on compiling it, just before it ends.
  const visit = (path: string, isExcluded: boolean): void => {
    for (const entry of tryOrUndefined(() => readdirSync(path || '.', { withFileTypes: true })) ?? []) {
      const { name } = entry;
      if (name.startsWith('.') || name === 'node_modules') continue;
      if (entry.isDirectory()) visit(`${path}${name}/`, isExcluded || EXCLUDED_NAME_PATTERN.test(name));
      else if (!entry.isFile()) continue;
      else if (LUA_NAME_PATTERN.test(name)) luaFiles.push(path + name);
      else if (!isExcluded && SOURCE_NAME_PATTERN.test(name) && !EXCLUDED_NAME_PATTERN.test(name))
        sources.push(path + name);
    }
  };
  visit(prefix, false);
  return { luaFiles: luaFiles.sort(), sources };
}
