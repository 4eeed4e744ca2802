/** Finds the files that patterns such as `lua/**` or `src/*.{js,ts}` mean, in the way of other tools. */
import { globSync } from 'tinyglobby';

/** Programs, in which scripts may be strings. */
export const PROGRAMS = '**/*.{js,cjs,mjs,jsx,ts,cts,mts,tsx}';
/** Programs in other languages. */
export const FOREIGN = '**/*.{py,go,rb,java,kt,php,cs}';
/** What is not looked into without being named: tests, and what was built. */
export const EXCLUDE = [
  '**/{coverage,dist,build,out}/**',
  '**/{test,tests,__tests__}/**',
  '**/*.{test,spec}.*',
  '**/*.d.{ts,cts,mts}',
  '**/{vendor,spec}/**',
  '**/*_{test,spec}.*',
];

/**
 * Their paths from `root`, with `/`, in alphabetical order. A folder means all that is in it. Left out are links, hidden
 * folders, installed packages, and folders that cannot be read, as those of a database in a container.
 */
export function findFiles(
  patterns: readonly string[],
  { root = '.', exclude = [] }: { readonly root?: string; readonly exclude?: readonly string[] } = {},
): readonly string[] {
  const ignore = ['**/node_modules', ...exclude];
  return globSync([...patterns], { cwd: root, ignore, followSymbolicLinks: false }).sort();
}
