/**
 * Stores what related-sources.ts has learnt about each source file, so that linting one file doesn't read the whole project.
 * Files are named relative to the project, so that runs from all of its directories share the cache.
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
import { dirname, resolve } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { tryOrUndefined } from '../../../base/error.ts';
import { VERSION } from '../../../base/package-version.ts';

/** A file's inode, size, modification time and change time. They are NaN, and so equal nothing, if an edit might not change them. */
type FileVersion = readonly number[];

/** The result of evaluating a file. import-tracer.ts records and checks it. */
export interface Trace {
  /** The file is only searched if one of these specifiers leads to a script. It is empty if the file's text is reason enough. */
  readonly scriptSpecifiers: readonly string[];
  /** The traced file, and every file that its evaluation read. */
  readonly versions: Map<string, FileVersion>;
  /** The imports that a new file, alias or link could redirect, each with the file that it led to. */
  readonly imports: Map<string, readonly [directory: string, specifier: string, name: string | undefined]>;
}

interface CachedProject<Summary> {
  readonly names: readonly string[];
  toPath(name: string): string;
  isOpenInEditor(name: string): boolean;
  /** Returns undefined for a file that can't be read. */
  summarize(name: string): Summary | undefined;
}

/** Each file has a row. Most runs need no summary and find the same names, so both are stored joined, and only split on demand. */
interface Contents {
  readonly format: string;
  readonly names: string;
  readonly versions: Float64Array;
  /** A line of JSON for each row. */
  readonly summaries: Buffer;
  /** The results of `select`, by key and name. */
  readonly selections: Map<string, ReadonlyMap<string, unknown>>;
  readonly traces: Map<string, Trace>;
}

const CACHE_FILE = 'node_modules/.cache/tidelock/lint-sources';
/** Increase it when a change makes the entries of an earlier build of the same release invalid. */
const FORMAT_REVISION = 4;
const NO_VERSION: FileVersion = [Number.NaN, Number.NaN, Number.NaN, Number.NaN];
const VERSION_LENGTH = NO_VERSION.length;
const CHECKSUM_BYTES = 4;
/** Rewriting the cache costs as much as reading this many files. */
const MIN_NEW_SUMMARIES = 25;

export class SourceCache<Summary> {
  readonly #project: CachedProject<Summary>;
  readonly #file: string;
  readonly #stored: Contents;
  readonly #rowByName: ReadonlyMap<string, number>;
  /** For each of the project's files, its stored row, or -1 if the file is new or has changed. */
  readonly #storedRows: Int32Array;
  readonly #versions: Float64Array;
  readonly #newSummaries = new Map<string, Summary | undefined>();
  readonly #selections: Contents['selections'] = new Map();
  readonly #unlistedVersions = new Map<string, FileVersion>();
  #storedSummaries: readonly string[] | undefined;
  #isWorthSaving = false;
  /** Tells the file system's time before this run read its first file. It is null if the cache can't be written. */
  #start: Stats | null | undefined;

  /** Summarises the files that are new or have changed. */
  constructor(project: CachedProject<Summary>) {
    const { names } = project;
    this.#project = project;
    this.#file = project.toPath(CACHE_FILE);
    if (!existsSync(project.toPath('node_modules'))) this.#start = null;
    this.#stored = readContents(this.#file);
    const stored = this.#stored.names;
    const storedRowByName = stored === names.join('\0') ? undefined : indexNames(stored.split('\0'));
    this.#rowByName = indexNames(names);
    this.#storedRows = new Int32Array(names.length);
    this.#versions = new Float64Array(names.length * VERSION_LENGTH);
    names.forEach((name, row) => {
      this.#refresh(name, row, storedRowByName === undefined ? row : (storedRowByName.get(name) ?? -1));
    });
  }

  get isWritable(): boolean {
    if (this.#start === undefined) this.#start = this.#writeTemporary('', (file) => statSync(file)) ?? null;
    return this.#start !== null;
  }

  /** Whether a file is one of the project's. */
  has(name: string): boolean {
    return this.#rowByName.has(name);
  }

  /** Returns undefined for a file that isn't one of the project's, or can't be read. */
  getSummary(name: string): Summary | undefined {
    const stored = this.#getStoredSummary(name);
    return stored === undefined ? this.#newSummaries.get(name) : JSON.parse(stored);
  }

  /**
   * Returns the files for whose summary `pick` returns a value. If the last run used the same key, only changed files are tested.
   * @param key must differ whenever `pick` could return something else for the same text
   */
  select<Value>(key: string, pick: (summary: Summary) => Value | undefined): ReadonlyMap<string, Value> {
    const stored = this.#stored.selections.get(key) as ReadonlyMap<string, Value> | undefined;
    const isUnchanged = ([name]: [string, Value]) => this.has(name) && !this.#newSummaries.has(name);
    const selected = new Map(stored?.entries().filter(isUnchanged));
    for (const name of stored === undefined ? this.#project.names : this.#newSummaries.keys()) {
      const summary = this.getSummary(name);
      const value = summary === undefined ? undefined : pick(summary);
      if (value !== undefined) selected.set(name, value);
    }
    this.#selections.set(key, selected);
    this.#isWorthSaving ||= stored === undefined;
    return selected;
  }

  /** The caller checks whether the trace is still valid. */
  getTrace(name: string): Trace | undefined {
    return this.#stored.traces.get(name);
  }

  setTrace(name: string, trace: Trace): void {
    if (trace.versions.values().some((version) => version.includes(Number.NaN))) return;
    this.#stored.traces.set(name, trace);
    this.#isWorthSaving = true;
  }

  /** Returns the version that any file had when this run first looked at it. Call it before you read the file. */
  getVersion(name: string): FileVersion {
    const row = this.#rowByName.get(name);
    if (row === undefined)
      return this.#unlistedVersions.getOrInsertComputed(name, () => this.#readVersion(name));
    const [versions, at] = [this.#versions, row * VERSION_LENGTH];
    return [versions[at]!, versions[at + 1]!, versions[at + 2]!, versions[at + 3]!];
  }

  save(): void {
    if (!(this.#isWorthSaving || this.#newSummaries.size >= MIN_NEW_SUMMARIES) || !this.isWritable) return;
    const { names } = this.#project;
    const summaries = names.map(
      (name) => this.#getStoredSummary(name) ?? JSON.stringify(this.#newSummaries.get(name)),
    );
    const content = serialize({
      format: this.#stored.format,
      names: names.join('\0'),
      versions: this.#versions,
      summaries: Buffer.from(summaries.join('\n')),
      selections: this.#selections,
      traces: new Map([...this.#stored.traces].filter(([name]) => this.has(name))),
    } satisfies Contents);
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    checksum.writeInt32LE(computeChecksum(content));
    this.#writeTemporary(Buffer.concat([checksum, content]), (path) => renameSync(path, this.#file));
  }

  /** Runs for every file in every run, so it allocates nothing but the `Stats` for an unchanged one. */
  #refresh(name: string, row: number, storedRow: number): void {
    const stats = storedRow < 0 ? undefined : this.#stat(name);
    const stored = this.#stored.versions;
    const from = storedRow * VERSION_LENGTH;
    if (
      stats !== undefined &&
      stats.ino === stored[from] &&
      stats.size === stored[from + 1] &&
      stats.mtimeMs === stored[from + 2] &&
      stats.ctimeMs === stored[from + 3]
    ) {
      this.#storedRows[row] = storedRow;
      for (let i = 0; i < VERSION_LENGTH; i++) this.#versions[row * VERSION_LENGTH + i] = stored[from + i]!;
      return;
    }
    const version = this.#readVersion(name);
    const summary = this.#project.summarize(name);
    this.#storedRows[row] = -1;
    this.#versions.set(summary === undefined ? NO_VERSION : version, row * VERSION_LENGTH);
    this.#newSummaries.set(name, summary);
  }

  #getStoredSummary(name: string): string | undefined {
    const storedRow = this.#storedRows[this.#rowByName.get(name) ?? -1] ?? -1;
    if (storedRow < 0) return undefined;
    return (this.#storedSummaries ??= this.#stored.summaries.toString().split('\n'))[storedRow];
  }

  #readVersion(name: string): FileVersion {
    const stats = this.isWritable ? this.#stat(name) : undefined;
    // Another device may have another clock.
    if (stats === undefined || stats.dev !== this.#start?.dev) return NO_VERSION;
    const { ino, size, mtimeMs, ctimeMs } = stats;
    return Math.max(mtimeMs, ctimeMs) < this.#start.mtimeMs ? [ino, size, mtimeMs, ctimeMs] : NO_VERSION;
  }

  /** An editor's unsaved text has no version. */
  #stat(name: string): Stats | undefined {
    if (this.#project.isOpenInEditor(name)) return undefined;
    return tryOrUndefined(() => statSync(this.#project.toPath(name)));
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
}

function indexNames(names: readonly string[]): ReadonlyMap<string, number> {
  const rowByName = new Map<string, number>();
  names.forEach((name, row) => void rowByName.set(name, row));
  return rowByName;
}

/** A multiplicative hash of all 32-bit words. Loading node:zlib for its CRC would make linting one file 5 to 10% slower. */
function computeChecksum(content: Buffer): number {
  const words = new DataView(content.buffer, content.byteOffset, content.length);
  const wholeBytes = content.length - (content.length % 4);
  let sum = content.length;
  for (const byte of content.subarray(wholeBytes)) sum = Math.imul(sum ^ byte, 0x9e3779b1);
  for (let at = 0; at < wholeBytes; at += 4)
    sum = Math.imul(((sum << 5) | (sum >>> 27)) ^ words.getInt32(at, true), 0x9e3779b1);
  return sum;
}

/** Ignores a damaged file, which could otherwise hide a diagnostic, and that of another release, which may follow other imports. */
function readContents(path: string): Contents {
  const format = `${VERSION} ${FORMAT_REVISION} ${resolve(path)}`;
  const stored = tryOrUndefined((): Contents | undefined => {
    const file = readFileSync(path);
    const content = file.subarray(CHECKSUM_BYTES);
    return file.readInt32LE() === computeChecksum(content) ? deserialize(content) : undefined;
  });
  if (stored?.format === format) return stored;
  const [versions, summaries] = [new Float64Array(), Buffer.alloc(0)];
  return { format, names: '', versions, summaries, selections: new Map(), traces: new Map() };
}
