/** Finds the installed package that a script comes from, by searching for fragments of its text. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { removeGuard } from '../../../base/fence/fenced-script.ts';
import { decodeSource } from '../../../base/file/decode.ts';
import { findFiles } from '../file/find-files.ts';
import { listPnpPackages } from './plug-n-play.ts';

/** The files of a package that may contain scripts. */
export const PACKAGE_FILES = ['**/*.{lua,js,cjs,mjs}'];

/**
 * Matches characters that may be escaped in JavaScript source, such as quotes and newlines. A script is split at
 * these, and only the fragments in between are searched for.
 */
const ESCAPABLE_CHARACTERS_PATTERN = /["'`\\$\r\n]/;
const MAX_GAP_LENGTH = 40;
/**
 * The search uses up to MAX_FRAGMENTS consecutive fragments of a script. Those fragments must have at least MIN_CHARACTERS
 * characters in total.
 */
const [MAX_FRAGMENTS, MIN_CHARACTERS] = [12, 24];

/** Maps each script that is found in a package to that package's directory. */
export function findScriptPackages(texts: readonly string[], root: string): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const missing = new Map(texts.flatMap((text) => splitIntoFragments(text) ?? []));
  for (const directory of missing.size === 0 ? [] : findRedisPackages(resolve(root)))
    for (const file of sourceFilesIn(directory)) {
      if (missing.size === 0) return found;
      const content = decodeSource(readFileSync(file));
      for (const [text, fragments] of missing) {
        if (!containsFragments(content, fragments)) continue;
        found.set(text, directory);
        missing.delete(text);
      }
    }
  return found;
}

function splitIntoFragments(text: string): readonly [readonly [string, readonly string[]]] | undefined {
  const parts = removeGuard(text)
    .split(ESCAPABLE_CHARACTERS_PATTERN)
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .slice(0, MAX_FRAGMENTS);
  if (parts.join('').length < MIN_CHARACTERS) return undefined;
  return [[text, parts]];
}

/** Whether the fragments occur in this order, with only short gaps. Each step keeps all ends, so it never backtracks. */
function containsFragments(content: string, [first = '', ...others]: readonly string[]): boolean {
  let ends = findEnds(content, first);
  for (const fragment of others) {
    const after = (end: number) => content.slice(end, end + MAX_GAP_LENGTH + fragment.length);
    ends = [...new Set(ends.flatMap((end) => findEnds(after(end), fragment).map((at) => end + at)))];
  }
  return ends.length > 0;
}

function findEnds(text: string, fragment: string): readonly number[] {
  const ends = [];
  for (let at = text.indexOf(fragment); at >= 0; at = text.indexOf(fragment, at + 1))
    ends.push(at + fragment.length);
  return ends;
}

/**
 * Yields the installed packages whose package.json mentions Redis or Valkey, in this directory and its ancestors. That
 * includes every version of a package, also those nested in other packages, in pnpm's store or in Yarn's
 * archives. The nearest come first.
 */
export function* findRedisPackages(root: string): Iterable<string> {
  yield* listPnpPackages(root).filter((directory) => MENTIONS_REDIS_PATTERN.test(readManifest(directory)));
  yield* findInNodeModules(root, new Set());
}

const MENTIONS_REDIS_PATTERN = /redis|valkey/i;

function* findInNodeModules(root: string, seen: Set<string>): Iterable<string> {
  const store = join(root, 'node_modules/.pnpm');
  const parents = [root, ...listDirectory(store).map((name) => join(store, name))];
  // Iterating an array also visits the elements that are added during the loop.
  for (const parent of parents)
    for (const directory of listPackages(join(parent, 'node_modules'))) {
      const manifest = readManifest(directory);
      const real = manifest && realpathSync.native(directory);
      if (real === '' || seen.has(real)) continue;
      seen.add(real);
      parents.push(directory);
      if (MENTIONS_REDIS_PATTERN.test(manifest)) yield directory;
    }
  if (dirname(root) !== root) yield* findInNodeModules(dirname(root), seen);
}

function listPackages(installed: string): readonly string[] {
  return listDirectory(installed).flatMap((name) =>
    (name.startsWith('@') ? listDirectory(join(installed, name)) : ['.']).map((each) =>
      join(installed, name, each),
    ),
  );
}

function listDirectory(path: string): readonly string[] {
  return existsSync(path) && statSync(path).isDirectory() ? readdirSync(path) : [];
}

function readManifest(directory: string): string {
  const file = join(directory, 'package.json');
  return existsSync(file) ? decodeSource(readFileSync(file)) : '';
}

function sourceFilesIn(directory: string): readonly string[] {
  return findFiles(PACKAGE_FILES, { root: directory }).map((name) => join(directory, name));
}

export function readPackageNameAndVersion(directory: string): string {
  const { name, version } = JSON.parse(readManifest(directory)) as { name?: string; version?: string };
  return `${name} ${version}`;
}
