/**
 * Stores what related-sources.ts has learnt about each source file, so that linting one file doesn't read the whole project.
 *
 * As in Git's index, an entry is valid while the file's inode, size and times are unchanged. A second edit in the same tick of
 * the file system's clock could change none of them (Git's "racily clean" case), so a file only gets an entry if that clock has
 * moved on between its last change and our reading it.
 */
import { mkdirSync, readFileSync, renameSync, rmSync, type Stats, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';
import { tryOrUndefined } from '../../../base/error.ts';
import { VERSION } from '../../../base/package-version.ts';
import type { EditorTextLookup } from '../file/read-text.ts';

/** A file's inode, size, modification time and change time. */
export type FileVersion = readonly number[];

/** An import that was followed, with the file that it led to, if any. Paths are absolute. */
export type FollowedImport = readonly [
  directory: string,
  specifier: string,
  path?: string,
  version?: FileVersion | undefined,
];

export interface Trace {
  /** Why the file was searched for scripts. The trace is only valid for the same reason. */
  readonly reason: string;
  readonly imports: readonly FollowedImport[];
}

/** Columns load several times as fast as an object for each file. */
interface Columns {
  readonly format: string;
  readonly names: string[];
  readonly versions: number[];
  readonly summaries: string[];
  readonly traces: (Trace | undefined)[];
}

const CACHE_FILE = 'node_modules/.cache/tidelock/lint-sources';
const VERSION_LENGTH = 4;
const CHECKSUM_BYTES = 4;
/** Rewriting the cache costs as much as reading this many files. */
const MIN_NEW_SUMMARIES = 25;

export class SourceCache {
  readonly #file: string;
  /** Entries are named relative to the project, so that runs from all of its directories share them. */
  readonly #prefix: string;
  readonly #readEditorText: EditorTextLookup;
  readonly #columns: Columns;
  readonly #rowByName = new Map<string, number>();
  /** The rows of the files that still exist. */
  readonly #usedRows: number[] = [];
  #newSummaryCount = 0;
  #hasNewTrace = false;
  /** Tells the file system's time before this run read its first file. It is null if the cache can't be written. */
  #start: Stats | null | undefined;

  /** @param root the project's directory, relative to the working directory */
  constructor(root: string, readEditorText: EditorTextLookup) {
    this.#file = join(root, CACHE_FILE);
    this.#prefix = root === '.' ? '' : `${root.replaceAll('\\', '/')}/`;
    this.#readEditorText = readEditorText;
    // Another release may follow other imports.
    const format = `${VERSION} ${resolve(root)}`;
    const stored = tryOrUndefined(() => decodeColumns(readFileSync(this.#file)));
    this.#columns =
      stored?.format === format ? stored : { format, names: [], versions: [], summaries: [], traces: [] };
    this.#columns.names.forEach((name, row) => void this.#rowByName.set(name, row));
  }

  /** Returns a file's stored summary, or else calls `summarize`, which returns undefined if the file can't be read. */
  getSummary(path: string, summarize: (path: string) => string | undefined): string | undefined {
    const { names, versions, summaries } = this.#columns;
    const name = this.#nameOf(path);
    const row = this.#rowByName.get(name);
    if (row !== undefined && this.isUnchanged(path, versions, row * VERSION_LENGTH)) {
      this.#usedRows.push(row);
      return summaries[row];
    }
    this.#rowByName.delete(name);
    const version = this.getSettledVersion(path);
    const summary = summarize(path);
    if (version === undefined || summary === undefined) return summary;
    this.#rowByName.set(name, names.length);
    this.#usedRows.push(names.length);
    names.push(name);
    versions.push(...version);
    summaries.push(summary);
    this.#newSummaryCount++;
    return summary;
  }

  /** Returns the stored trace of a file that `getSummary` has found unchanged. The caller checks the files in it. */
  getTrace(path: string): Trace | undefined {
    return this.#columns.traces[this.#rowByName.get(this.#nameOf(path)) ?? -1];
  }

  setTrace(path: string, trace: Trace): void {
    const row = this.#rowByName.get(this.#nameOf(path));
    if (row === undefined) return;
    this.#columns.traces[row] = trace;
    this.#hasNewTrace = true;
  }

  isUnchanged(path: string, version: FileVersion, at = 0): boolean {
    const stats = this.#stat(path);
    return (
      stats !== undefined &&
      stats.ino === version[at] &&
      stats.size === version[at + 1] &&
      stats.mtimeMs === version[at + 2] &&
      stats.ctimeMs === version[at + 3]
    );
  }

  /** Returns undefined unless every edit from now on gives the file another version. Call it before you read the file. */
  getSettledVersion(path: string): FileVersion | undefined {
    if (this.#start === undefined) this.#start = this.#writeTemporary('', (file) => statSync(file)) ?? null;
    const stats = this.#stat(path);
    // Another device may have another clock.
    if (stats === undefined || stats.dev !== this.#start?.dev) return undefined;
    const { ino, size, mtimeMs, ctimeMs } = stats;
    return Math.max(mtimeMs, ctimeMs) < this.#start.mtimeMs ? [ino, size, mtimeMs, ctimeMs] : undefined;
  }

  save(): void {
    if (!this.#hasNewTrace && this.#newSummaryCount < MIN_NEW_SUMMARIES) return;
    const { format, names, versions, summaries, traces } = this.#columns;
    const rows = this.#usedRows;
    const columns: Columns = {
      format,
      names: rows.map((row) => names[row]!),
      versions: rows.flatMap((row) => versions.slice(row * VERSION_LENGTH, (row + 1) * VERSION_LENGTH)),
      summaries: rows.map((row) => summaries[row]!),
      traces: rows.map((row) => traces[row]),
    };
    this.#writeTemporary(encodeColumns(columns), (path) => renameSync(path, this.#file));
  }

  #writeTemporary<Result>(content: string | Buffer, use: (path: string) => Result): Result | undefined {
    const path = `${this.#file}.${process.pid}`;
    try {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content, { mode: 0o600 });
      return use(path);
    } catch {
      // The cache is optional, and the directory may be read-only.
      return undefined;
    } finally {
      tryOrUndefined(() => rmSync(path, { force: true }));
    }
  }

  /** An editor's unsaved text has no version. */
  #stat(path: string): Stats | undefined {
    return this.#readEditorText(path) === undefined ? tryOrUndefined(() => statSync(path)) : undefined;
  }

  #nameOf(path: string): string {
    return path.startsWith(this.#prefix) ? path.slice(this.#prefix.length) : path;
  }
}

function encodeColumns(columns: Columns): Buffer {
  const content = serialize(columns);
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32LE(crc32(content));
  return Buffer.concat([checksum, content]);
}

/** Returns undefined for a damaged file, which could otherwise hide a diagnostic. */
function decodeColumns(file: Buffer): Columns | undefined {
  const content = file.subarray(CHECKSUM_BYTES);
  return file.readUInt32LE() === crc32(content) ? deserialize(content) : undefined;
}
