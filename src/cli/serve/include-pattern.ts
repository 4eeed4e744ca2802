/** Expands the path of an `include` line like glob(3), which redis-server uses. Braces and `**` aren't special. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, parse, sep } from 'node:path';
import { fromText } from '../../base/bytes.ts';
import { compileGlob } from '../../base/structs/glob.ts';

const RANGES_BY_CLASS: Readonly<Record<string, string>> = {
  '[:alnum:]': 'a-zA-Z0-9',
  '[:alpha:]': 'a-zA-Z',
  '[:digit:]': '0-9',
  '[:lower:]': 'a-z',
  '[:upper:]': 'A-Z',
  '[:xdigit:]': 'a-fA-F0-9',
};

export function hasWildcard(path: string): boolean {
  return /[*?[]/.test(path);
}

/** Returns the files that match, sorted. A relative pattern starts at `directory`. */
export function matchFiles(pattern: string, directory: string): readonly string[] {
  const { root } = parse(pattern);
  let paths = [root || directory];
  for (const segment of pattern.slice(root.length).replaceAll(sep, '/').split('/'))
    paths = paths.flatMap((path) => matchNames(segment, path).map((name) => join(path, name)));
  return paths.filter((path) => existsSync(path) && !isDirectory(path)).sort();
}

function matchNames(segment: string, directory: string): readonly string[] {
  if (!hasWildcard(segment)) return [segment];
  if (!isDirectory(directory)) return [];
  const glob = segment.replaceAll('[!', '[^').replace(/\[:\w+:\]/g, (name) => RANGES_BY_CLASS[name] ?? name);
  const matches = compileGlob(fromText(glob));
  return readdirSync(directory).filter(
    (name) => matches(fromText(name)) && (segment.startsWith('.') || !name.startsWith('.')),
  );
}

function isDirectory(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}
