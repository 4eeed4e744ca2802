/** Expands glob patterns such as `lua/**` or `src/*.{js,ts}`, with the usual glob syntax. */
import { globSync } from 'tinyglobby';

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
