/** Locates an AOF's files: a directory laid out as in Redis 7.0, or the single file of earlier versions. */
import { readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { retryWhileBusyAsync } from '../../../base/busy-file.ts';
import { bytes, fromText, toText } from '../../../base/bytes.ts';
import { quoteShellWord } from '../../../base/shell-word.ts';
import type { Disk } from '../disk/disk.ts';
import { type DiskProcedure, yieldOperation } from '../disk/disk-operation.ts';
import { isDirectory, pathExists, statIfExists } from '../disk/path-exists.ts';
import { TEMPORARY_FILE_PATTERN } from '../disk/save-file.ts';
import { AofFileError } from './file/aof-file-error.ts';
import type { AofFiles } from './load-aof.ts';
import {
  type AofPart,
  isUnfinishedManifest,
  listSupersededSnapshots,
  type Manifest,
  parseManifest,
  partsOf,
} from './manifest.ts';

/** The settings that name the AOF and its directory, as byte strings. */
export interface AofNames {
  readonly appenddirname: string;
  readonly appendfilename: string;
}

const DEFAULT_NAMES: AofNames = { appenddirname: 'appendonlydir', appendfilename: 'appendonly.aof' };
const MANIFEST_EXTENSION = '.manifest';
const PART_SUFFIX_PATTERN = /\.(\d+)\.(base\.(?:rdb|aof)|incr\.aof)$/;

/** Returns the name of a later incremental file of the same AOF in this file's directory, going by names alone. */
export function findLaterPart(path: string): string | undefined {
  const parse = (name: string) => {
    const [suffix, sequence, type] = PART_SUFFIX_PATTERN.exec(name) ?? [];
    if (suffix === undefined) return undefined;
    return { prefix: name.slice(0, -suffix.length), sequence: Number(sequence), isBase: type !== 'incr.aof' };
  };
  const own = parse(basename(path));
  if (own === undefined) return undefined;
  return readdirSync(dirname(path)).find((name) => {
    const other = parse(name);
    return other?.prefix === own.prefix && !other.isBase && (own.isBase || other.sequence > own.sequence);
  });
}

/** The directory of one AOF. It must not contain another AOF, but may contain any other files. */
export class AofDirectory {
  /** The data directory that contains the AOF's directory. */
  readonly dataDirectory: string;
  readonly #names: AofNames;

  constructor(dataDirectory: string, names: AofNames = DEFAULT_NAMES) {
    this.dataDirectory = dataDirectory;
    this.#names = names;
  }

  /** Finds the AOF in a directory, which may be a data directory or the AOF's own directory under any name. */
  static findIn(directory: string): AofDirectory {
    const path = resolve(directory);
    const [name] = listAofNames(path);
    if (name !== undefined)
      return new AofDirectory(dirname(path), {
        appenddirname: fromText(basename(path)),
        appendfilename: fromText(name),
      });
    const [appendfilename = DEFAULT_NAMES.appendfilename] = listAofNames(
      join(path, DEFAULT_NAMES.appenddirname),
    );
    return new AofDirectory(path, { ...DEFAULT_NAMES, appendfilename: fromText(appendfilename) });
  }

  /** The path of the AOF's directory. */
  get path(): string {
    return join(this.dataDirectory, resolveStoredName(this.dataDirectory, this.#names.appenddirname));
  }

  get manifestPath(): string {
    return this.pathOf(`${this.#filePrefix}${MANIFEST_EXTENSION}`);
  }

  /** The path of a single-file AOF from before Redis 7.0. */
  get legacyFilePath(): string {
    return join(this.dataDirectory, toText(bytes(this.#names.appendfilename)));
  }

  /** Returns the AOF's files in order, or its single file if it predates Redis 7.0. @throws AofFileError */
  async readFilePaths(): Promise<readonly string[]> {
    return (await this.files()).paths;
  }

  /** @throws AofFileError */
  async files(): Promise<AofFiles> {
    return this.filesOf(await this.readManifest());
  }

  pathOf(name: string): string {
    return join(this.path, name);
  }

  /** Names the AOF's next file: a base in RDB or command format, or an incremental file. Its number exceeds `above`. */
  nextPart(manifest: Manifest | undefined, kind: 'base.rdb' | 'base.aof' | 'incr.aof', above = 0): AofPart {
    const used = manifest === undefined ? [] : [...partsOf(manifest), ...manifest.history];
    const sequence = Math.max(above, ...used.map((part) => part.sequence)) + 1;
    return { name: `${this.#filePrefix}.${sequence}.${kind}`, sequence };
  }

  /** Returns the files to load. Without a manifest, that is the single file from before Redis 7.0. */
  filesOf(manifest: Manifest | undefined): AofFiles {
    const repairCommand = `tidelock check --fix ${quoteShellWord(manifest === undefined ? this.legacyFilePath : this.path)}`;
    const serveCommand = `tidelock serve ${this.#formatLocationFlags()}`;
    if (manifest === undefined)
      return { paths: this.hasLegacyFile ? [this.legacyFilePath] : [], repairCommand, serveCommand };
    const parts = partsOf(manifest);
    return {
      paths: parts.map(({ name }) => this.pathOf(name)),
      sealedBytes: parts.map(({ sealedBytes }) => sealedBytes),
      repairCommand,
      serveCommand,
    };
  }

  /** Returns the shell command that restores a backup into the data directory. */
  formatRestoreCommand(backup: string, snapshotName: string): string {
    const flag = snapshotName === 'dump.rdb' ? '' : ` --dbfilename ${quoteShellWord(snapshotName)}`;
    return `tidelock restore ${quoteShellWord(backup)} ${this.#formatLocationFlags()}${flag}`;
  }

  #formatLocationFlags(): string {
    const names = (['appenddirname', 'appendfilename'] as const)
      .filter((name) => this.#names[name] !== DEFAULT_NAMES[name])
      .map((name) => ` --${name} ${quoteShellWord(toText(bytes(this.#names[name])))}`);
    return `--dir ${quoteShellWord(this.dataDirectory)}${names.join('')}`;
  }

  /** @throws AofFileError if the directory contains an AOF with another name */
  assertNoOtherAof(): void {
    const appendfilename = this.#filePrefix;
    const other = listAofNames(this.path).find((name) => name !== appendfilename);
    if (other !== undefined)
      throw new AofFileError(
        this.path,
        `it contains an AOF named ${other}, but appendfilename is ${appendfilename}. To load it, pass \`config: { appendfilename: ${JSON.stringify(other)} }\` to Engine.open, or \`--appendfilename ${quoteShellWord(other)}\` to tidelock. Otherwise move that AOF elsewhere`,
      );
  }

  /** Returns `Manifest.superseded`, even if the rest of the manifest is damaged. @throws AofFileError for another AOF */
  async readSupersededSnapshots(): Promise<readonly string[]> {
    return listSupersededSnapshots((await this.#readManifestText()) ?? '');
  }

  async #readManifestText(): Promise<string | undefined> {
    this.assertNoOtherAof();
    if (!pathExists(this.manifestPath)) return undefined;
    return retryWhileBusyAsync(() => readFile(this.manifestPath, 'latin1'));
  }

  /**
   * Reads the manifest. Returns undefined if there is no AOF. @throws AofFileError if it is unclear which files belong
   * to the AOF
   */
  async readManifest(): Promise<Manifest | undefined> {
    const text = await this.#readManifestText();
    if (text === undefined) {
      const orphan = isDirectory(this.path)
        ? readdirSync(this.path).find((name) => this.#isNamedLikePart(name))
        : undefined;
      if (orphan === undefined) return undefined;
      throw new AofFileError(
        this.path,
        `it contains AOF files (${orphan}), but ${this.#filePrefix}${MANIFEST_EXTENSION}, which lists them, is missing: restore the manifest, or move ${this.path} elsewhere to start without them`,
      );
    }
    if (isUnfinishedManifest(text)) return undefined;
    const manifest = parseManifest(text);
    if (typeof manifest === 'string') throw new AofFileError(this.manifestPath, manifest);
    const stored = (part: AofPart): AofPart => ({ ...part, name: this.#resolvePartName(part.name) });
    const base = manifest.base === undefined ? undefined : stored(manifest.base);
    const found = { ...manifest, base, incrementalFiles: manifest.incrementalFiles.map(stored) };
    for (const { name } of partsOf(found))
      if (!pathExists(this.pathOf(name)))
        throw new AofFileError(this.pathOf(name), 'the manifest lists this file, but it is missing');
    return found;
  }

  /** The common prefix of the AOF's file names. */
  get #filePrefix(): string {
    return resolveStoredName(this.path, this.#names.appendfilename, MANIFEST_EXTENSION);
  }

  /**
   * Returns the real name of a file in the manifest. Older versions could write a garbled name, so if no such file
   * exists, the name is rebuilt from its suffix.
   */
  #resolvePartName(name: string): string {
    const [suffix] = PART_SUFFIX_PATTERN.exec(name) ?? [];
    return suffix === undefined || pathExists(this.pathOf(name)) ? name : this.#filePrefix + suffix;
  }

  /** Whether there is a single-file AOF from before Redis 7.0. */
  get hasLegacyFile(): boolean {
    return statIfExists(this.legacyFilePath)?.isDirectory() === false;
  }

  /** Returns the files that are named like parts of this AOF, but that the manifest doesn't list. */
  findUnlistedParts(manifest: Manifest | undefined, disk: Disk): readonly AofPart[] {
    const parts = manifest === undefined ? [] : [...partsOf(manifest), ...manifest.history];
    // Compare the files by their suffix only, because some file systems change the case or the Unicode form of names.
    const listed = new Set(parts.map(({ name }) => PART_SUFFIX_PATTERN.exec(name)?.[0]));
    return disk.list(this.path).flatMap((name) => {
      const [suffix, sequence] = PART_SUFFIX_PATTERN.exec(name) ?? [];
      const isUnlisted = suffix !== undefined && name === this.#filePrefix + suffix && !listed.has(suffix);
      return isUnlisted ? [{ name, sequence: Number(sequence) }] : [];
    });
  }

  /** Removes what an interrupted rewrite leaves behind: temporary files, and parts that the manifest doesn't list. */
  *removeLeftovers(manifest: Manifest | undefined, disk: Disk, signal?: AbortSignal): DiskProcedure<void> {
    const isTemporary = (name: string): boolean =>
      TEMPORARY_FILE_PATTERN.test(name) || name === `temp-${this.#filePrefix}${MANIFEST_EXTENSION}`;
    const unlisted = this.findUnlistedParts(manifest, disk).map(({ name }) => name);
    for (const name of [...disk.list(this.path).filter(isTemporary), ...unlisted]) {
      signal?.throwIfAborted();
      yield* yieldOperation(disk.remove(this.pathOf(name)));
    }
  }

  /**
   * Deletes the files of an AOF whose manifest has been replaced with the placeholder, and then its directory unless
   * that contains anything else.
   */
  *removeFiles(manifest: Manifest | undefined, disk: Disk): DiskProcedure<void> {
    // A power loss must leave neither the old manifest without its files, nor files without a manifest.
    yield* yieldOperation(disk.syncDirectory(this.path));
    for (const { name } of manifest === undefined ? [] : [...partsOf(manifest), ...manifest.history])
      yield* yieldOperation(disk.remove(this.pathOf(name)));
    yield* this.removeLeftovers(undefined, disk);
    yield* yieldOperation(disk.syncDirectory(this.path));
    // Without the placeholder, a copy that is named like a part of an AOF would keep the engine from starting.
    if (disk.list(this.path).some((name) => this.#isNamedLikePart(name))) return;
    yield* yieldOperation(disk.remove(this.manifestPath));
    if (disk.list(this.path).length === 0) yield* yieldOperation(disk.removeEmptyDirectory(this.path));
  }

  /** Redis keeps the name of a single-file AOF when it makes that file the base. */
  #isNamedLikePart(name: string): boolean {
    return PART_SUFFIX_PATTERN.test(name) || name === this.#filePrefix;
  }
}

/**
 * Decodes a file name as UTF-8. Older versions decoded it as Latin-1, so if only a file with the Latin-1 spelling
 * exists, that spelling is returned.
 */
function resolveStoredName(directory: string, name: string, end = ''): string {
  const text = toText(bytes(name));
  const isOld =
    text !== name && !pathExists(join(directory, text + end)) && pathExists(join(directory, name + end));
  return isOld ? name : text;
}

/** Returns the names of the AOFs that have a manifest in this directory. */
function listAofNames(directory: string): readonly string[] {
  if (!isDirectory(directory)) return [];
  return readdirSync(directory)
    .filter((name) => name.endsWith(MANIFEST_EXTENSION) && !name.startsWith('temp-'))
    .map((name) => name.slice(0, -MANIFEST_EXTENSION.length));
}
