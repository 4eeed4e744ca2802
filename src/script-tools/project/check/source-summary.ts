/**
 * Caches what related-sources.ts needs from each source file, so that linting one file doesn't read the whole project.
 *
 * As in Git's index, an entry is valid while the file's inode, size and times are unchanged. A second edit in the same tick of
 * the file system's clock could change none of them (Git's "racily clean" case), so a file only gets an entry if that clock has
 * moved on between its last change and our reading it.
 */
import {
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { tryOrUndefined } from '../../../base/error.ts';

export interface SourceSummary {
  /** The specifiers of the file's imports. */
  readonly imports: readonly string[];
  /** The words that may end the name of a Lua file, each followed by a space. */
  readonly nameEndings: string;
}

const IMPORT_PATTERN = /\b(?:from|import|require)\s*(?:\(\s*)?['"`]([^'"`\n]+)['"`]/g;
const NAME_ENDING_PATTERN = /(?<![\w-])[\w-]+(?=\.lua\b|['"`])/g;
const FORMAT = `1 ${IMPORT_PATTERN} ${NAME_ENDING_PATTERN}`;
const CACHE_FILE = 'node_modules/.cache/tidelock/lint-sources.json';
/** Reading fewer files costs no more than the cache. */
const MIN_CACHED_FILES = 100;

type Entry = readonly [version: string, imports: readonly string[], nameEndings: string];

export function listImports(text: string): string[] {
  return Array.from(text.matchAll(IMPORT_PATTERN), (match) => match[1] ?? '');
}

/**
 * Returns the summaries of those files that can be cached. Nothing is cached unless the working directory has a node_modules.
 * @param read returns undefined for a file that can't be read
 */
export function loadSummaries(
  paths: readonly string[],
  read: (path: string) => string | undefined,
): ReadonlyMap<string, SourceSummary> {
  if (paths.length < MIN_CACHED_FILES || !existsSync('node_modules')) return new Map();
  const stored = readEntries();
  const entries = new Map<string, Entry>();
  const missing: string[] = [];
  for (const path of paths) {
    const entry = stored.get(path);
    if (entry !== undefined && entry[0] === versionOf(statOrUndefined(path))) entries.set(path, entry);
    else missing.push(path);
  }
  if (missing.length > 0) addEntries(entries, missing, read);
  return new Map(Array.from(entries, ([path, [, imports, nameEndings]]) => [path, { imports, nameEndings }]));
}

function readEntries(): ReadonlyMap<string, Entry> {
  const read = () => {
    const { format, entries } = JSON.parse(readFileSync(CACHE_FILE, 'utf8'));
    return format === FORMAT ? new Map<string, Entry>(entries) : undefined;
  };
  return tryOrUndefined(read) ?? new Map();
}

function addEntries(
  entries: Map<string, Entry>,
  paths: readonly string[],
  read: (path: string) => string | undefined,
): void {
  const temporary = `${CACHE_FILE}.${process.pid}`;
  try {
    mkdirSync(dirname(CACHE_FILE), { recursive: true });
    writeFileSync(temporary, '', { mode: 0o600 });
    const now = statSync(temporary);
    const sizeBefore = entries.size;
    for (const path of paths) {
      const stats = statOrUndefined(path);
      // Another device may have another clock.
      if (stats?.dev !== now.dev || Math.max(stats.ctimeMs, stats.mtimeMs) >= now.mtimeMs) continue;
      const text = read(path);
      if (text === undefined) continue;
      const endings = Array.from(new Set(text.match(NAME_ENDING_PATTERN)), (word) => `${word} `);
      entries.set(path, [versionOf(stats), listImports(text), endings.join('')]);
    }
    // Rewriting the cache costs as much as reading a few dozen files.
    if (entries.size - sizeBefore < MIN_CACHED_FILES / 4) return;
    writeFileSync(temporary, JSON.stringify({ format: FORMAT, entries: [...entries] }));
    renameSync(temporary, CACHE_FILE);
  } catch {
    // The cache is optional, and the directory may be read-only.
  } finally {
    tryOrUndefined(() => rmSync(temporary, { force: true }));
  }
}

function statOrUndefined(path: string): Stats | undefined {
  return tryOrUndefined(() => statSync(path));
}

function versionOf(stats: Stats | undefined): string {
  return stats === undefined ? '' : `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
}
