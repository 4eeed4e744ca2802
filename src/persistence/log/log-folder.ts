/** The folder of a log, named and laid out as by redis-server 7.0, and the single file of the versions before. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { bytes, fromText, toText } from '../../base/bytes.ts';
import { TEMPORARY } from '../disk/save-file.ts';
import { AofFileError } from './file/aof-file-error.ts';
import type { LogFiles } from './load-log.ts';
import { isUnfinished, type LogPart, type Manifest, parseManifest, partsOf } from './manifest.ts';

/** The parameters that say how a log and its folder are called, in bytes. */
export interface LogNames {
  readonly appenddirname: string;
  readonly appendfilename: string;
}

const REDIS_7_0: LogNames = { appenddirname: 'appendonlydir', appendfilename: 'appendonly.aof' };
const MANIFEST = '.manifest';
const PART_SUFFIX = /\.\d+\.(base\.(rdb|aof)|incr\.aof)$/;

/** Only one log may be in a folder: the folder goes when the log ends. */
export class LogFolder {
  /** The folder of the data, which has one owner. */
  readonly dataFolder: string;
  readonly #names: LogNames;

  constructor(dataFolder: string, names: LogNames = REDIS_7_0) {
    this.dataFolder = dataFolder;
    this.#names = names;
  }

  /** The log in a folder of data, or in a folder that is one of a log itself, whatever its name. */
  static in(folder: string): LogFolder {
    const path = resolve(folder);
    const [name] = logsIn(path);
    if (name !== undefined)
      return new LogFolder(dirname(path), {
        appenddirname: fromText(basename(path)),
        appendfilename: fromText(name),
      });
    const [appendfilename = REDIS_7_0.appendfilename] = logsIn(join(path, REDIS_7_0.appenddirname));
    return new LogFolder(path, { ...REDIS_7_0, appendfilename: fromText(appendfilename) });
  }

  /** The folder of the log. */
  get path(): string {
    return join(this.dataFolder, storedName(this.dataFolder, this.#names.appenddirname));
  }

  get manifestPath(): string {
    return this.file(`${this.#name}${MANIFEST}`);
  }

  /** The whole log of a version before 7.0. */
  get singlePath(): string {
    return join(this.dataFolder, toText(bytes(this.#names.appendfilename)));
  }

  /** The files that count, in order; of the log of a version before 7.0 the one. @throws AofFileError */
  async paths(): Promise<readonly string[]> {
    const manifest = await this.read();
    if (manifest !== undefined) return partsOf(manifest).map(({ name }) => this.file(name));
    return this.hasSingle ? [this.singlePath] : [];
  }

  file(name: string): string {
    return join(this.path, name);
  }

  /** The next file of a log: a base, which is an RDB or has commands, or one for the writes after it. */
  partAfter(manifest: Manifest | undefined, kind: 'base.rdb' | 'base.aof' | 'incr.aof'): LogPart {
    const used = manifest === undefined ? [] : [...partsOf(manifest), ...manifest.history];
    const sequence = Math.max(0, ...used.map((part) => part.sequence)) + 1;
    return { name: `${this.#name}.${sequence}.${kind}`, sequence };
  }

  /** What is loaded; without a manifest, the single file of a version before 7.0. */
  filesOf(manifest: Manifest | undefined): LogFiles {
    const paths =
      manifest === undefined ? [this.singlePath] : partsOf(manifest).map(({ name }) => this.file(name));
    return { paths, repair: `tidelock check --fix ${manifest === undefined ? this.singlePath : this.path}` };
  }

  /** What belongs to the log; undefined where there is none. @throws AofFileError where nobody can know that */
  async read(): Promise<Manifest | undefined> {
    const appendfilename = this.#name;
    const other = logsIn(this.path).find((name) => name !== appendfilename);
    if (other !== undefined)
      throw new AofFileError(
        this.path,
        `it contains an AOF named ${other}, but appendfilename is ${appendfilename}: set appendfilename to ${other}, or move that AOF elsewhere`,
      );
    if (!existsSync(this.manifestPath)) {
      const orphan = isFolder(this.path)
        ? readdirSync(this.path).find((name) => /\.(aof|rdb)$/.test(name) && !name.startsWith('temp-'))
        : undefined;
      if (orphan === undefined) return undefined;
      throw new AofFileError(
        this.path,
        `it contains AOF files (${orphan}), but ${appendfilename}${MANIFEST}, which lists them, is missing: restore the manifest, or move the directory elsewhere to start without them`,
      );
    }
    const text = await readFile(this.manifestPath, 'latin1');
    if (isUnfinished(text)) return undefined;
    const manifest = parseManifest(text);
    if (typeof manifest === 'string') throw new AofFileError(this.manifestPath, manifest);
    const stored = (part: LogPart): LogPart => ({ ...part, name: this.#storedPart(part.name) });
    const base = manifest.base === undefined ? undefined : stored(manifest.base);
    const found = { ...manifest, base, increments: manifest.increments.map(stored) };
    for (const { name } of partsOf(found))
      if (!existsSync(this.file(name)))
        throw new AofFileError(this.file(name), 'the manifest lists this file, but it is missing');
    return found;
  }

  /** How the files of the log begin. */
  get #name(): string {
    return storedName(this.path, this.#names.appendfilename, MANIFEST);
  }

  /** A manifest of an older version may hold a name that nobody can read, but for its end. */
  #storedPart(name: string): string {
    const [end = ''] = /\.\d+\.\w+\.\w+$/.exec(name) ?? [];
    return existsSync(this.file(name)) || end === '' ? name : `${this.#name}${end}`;
  }

  /** There is a log of a version before 7.0. */
  get hasSingle(): boolean {
    return existsSync(this.singlePath) && !isFolder(this.singlePath);
  }

  sizeOf(name: string): number {
    return statSync(this.file(name)).size;
  }

  /** Removes what an interrupted rewrite leaves behind: temporary files, and parts that the manifest doesn't list. */
  async removeLeftovers(manifest: Manifest | undefined): Promise<void> {
    if (!isFolder(this.path)) return;
    const parts = manifest === undefined ? [] : [...partsOf(manifest), ...manifest.history];
    // Compared by suffix, because some file systems change the case or the Unicode form of names.
    const listed = new Set(parts.map(({ name }) => PART_SUFFIX.exec(name)?.[0]));
    const isLeftover = (name: string): boolean => {
      const [suffix] = PART_SUFFIX.exec(name) ?? [];
      if (suffix !== undefined) return name === this.#name + suffix && !listed.has(suffix);
      return TEMPORARY.test(name) || name === `temp-${this.#name}${MANIFEST}`;
    };
    for (const name of readdirSync(this.path).filter(isLeftover)) await rm(this.file(name), { force: true });
  }
}

/** A name out of its bytes. Older versions took each byte for a letter, and what is there under such a name stays. */
function storedName(folder: string, name: string, end = ''): string {
  const text = toText(bytes(name));
  const isOld =
    text !== name && !existsSync(join(folder, text + end)) && existsSync(join(folder, name + end));
  return isOld ? name : text;
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** The names of the logs that have a manifest in a folder. */
function logsIn(folder: string): readonly string[] {
  if (!isFolder(folder)) return [];
  return readdirSync(folder)
    .filter((name) => name.endsWith(MANIFEST) && !name.startsWith('temp-'))
    .map((name) => name.slice(0, -MANIFEST.length));
}
