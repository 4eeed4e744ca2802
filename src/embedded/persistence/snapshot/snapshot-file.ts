/** The snapshot file of a data directory: writes it, and remembers which version of it the engine has accounted for. */
import { join } from 'node:path';
import { bytes, toText } from '../../../base/bytes.ts';
import type { Core } from '../../core/core.ts';
import type { Disk } from '../disk/disk.ts';
import { type DiskProcedure, runProcedureSync } from '../disk/disk-operation.ts';
import { FileReplacer } from '../disk/file-replacer.ts';
import { setAside } from '../disk/set-aside.ts';
import type { DatasetWriter, DatasetWriterOptions } from './dataset-writer.ts';
import { RdbEncoder } from './rdb-encoder.ts';
import {
  type AofPosition,
  addSize,
  formatStampFields,
  NO_SNAPSHOT,
  nextStamp,
  recordedName,
  type SnapshotRecord,
  type SnapshotStamp,
  stampOf,
  startSeries,
} from './snapshot-stamp.ts';

export interface SnapshotFileOptions {
  readonly directory: string;
  readonly disk: Disk;
  readonly warn: (message: string) => void;
  /** Returns the shell command that restores a file. */
  readonly formatRestoreCommand: (backup: string) => string;
  readonly getAofPosition: () => AofPosition;
  /** Starts a walk over the dataset. */
  readonly startWriter: (options: DatasetWriterOptions) => DatasetWriter;
}

/** Limits the manifest's size if every backup gets a new `dbfilename`. */
const MAX_RECORDED_FILES = 32;

export class SnapshotFile {
  readonly #core: Core;
  readonly #options: SnapshotFileOptions;
  readonly #replacer: FileReplacer;
  /** Never empty. */
  #record: SnapshotRecord = new Map();
  lastSaveAtMs: number;
  saveCount = 0;

  constructor(core: Core, options: SnapshotFileOptions) {
    this.#core = core;
    this.#options = options;
    this.#replacer = new FileReplacer(options.disk, core.world);
    this.lastSaveAtMs = core.identity.startedAtMs;
    this.resume(this.#record, NO_SNAPSHOT);
  }

  /** The stamp of the snapshot under each `dbfilename` that the directory has had. */
  get record(): SnapshotRecord {
    return this.#record;
  }

  /** The stamp of the last snapshot that the engine has loaded or written, or that its AOF supersedes. */
  get stamp(): SnapshotStamp {
    return [...this.#record.values()].at(-1) as SnapshotStamp;
  }

  /** Continues the record of the loaded AOF, with the ID of the snapshot that is there now. */
  resume(record: SnapshotRecord, id: string): void {
    this.#record = record;
    this.#accountFor(this.path, startSeries(id));
  }

  get path(): string {
    return join(this.#options.directory, toText(bytes(this.#core.config.dbfilename)));
  }

  /** Returns the stamp of the file that is there now, if there is one. @throws Error if it can't be read */
  readStamp(): SnapshotStamp | undefined {
    const found = this.#options.disk.peek(this.path);
    return found && stampOf(found);
  }

  /** Accounts for the file that is there now, once its data has been loaded. @throws Error if it can't be read */
  acceptFile(): void {
    this.#accountFor(this.path, { ...this.stamp, id: this.readStamp()?.id ?? NO_SNAPSHOT });
  }

  /**
   * Looks at the file. It is `foreign` if somebody else has put it there, and `stale` if it is missing, or the engine
   * has written it in a snapshot that was aborted or couldn't be synced.
   * @throws Error if it can't be read
   */
  inspect(): 'current' | 'stale' | 'foreign' {
    const found = this.#options.disk.peek(this.path);
    // After CONFIG SET dbfilename, the user expects the file with the new name to be replaced.
    const isRenamed = recordedName(this.path) !== [...this.#record.keys()].at(-1);
    if (found === undefined || found.size === 0 || isRenamed) return 'stale';
    const { series, count, id } = stampOf(found);
    if (id === this.stamp.id) return 'current';
    return series === this.stamp.series && count > this.stamp.count ? 'stale' : 'foreign';
  }

  /** Replaces the file. Without a `signal`, the procedure must be run synchronously. @throws Error if the disk fails */
  *write(signal?: AbortSignal): DiskProcedure<void> {
    const core = this.#core;
    core.replication.ifCreated?.applyReceivedWrites();
    const changeCount = core.stats.unsavedChanges;
    const stamp = nextStamp(this.stamp);
    const encoder = new RdbEncoder(core, { stamp: formatStampFields(stamp, this.#options.getAofPosition()) });
    const writer = this.#options.startWriter({ encoder, signal, isSynchronous: signal === undefined });
    const { path } = this;
    const beforeRename = (): void => this.#keepForeignFile(path);
    try {
      const size = yield* this.#replacer.replace(path, writer, { signal, beforeRename });
      this.#accountFor(path, addSize(stamp, size));
    } finally {
      writer.end();
    }
    core.stats.unsavedChanges -= changeCount;
    this.lastSaveAtMs = core.world.nowMs();
    this.saveCount++;
  }

  #accountFor(path: string, stamp: SnapshotStamp): void {
    const name = recordedName(path);
    const others = [...this.#record]
      .filter(([other, { id }]) => other !== name && id !== NO_SNAPSHOT)
      .slice(1 - MAX_RECORDED_FILES);
    this.#record = new Map([...others, [name, stamp]]);
  }

  /** Keeps a backup that was copied over the snapshot while the engine was running. */
  #keepForeignFile(path: string): void {
    if (path !== this.path || this.inspect() !== 'foreign') return;
    const kept = runProcedureSync(setAside(this.#options.disk, path));
    const command = this.#options.formatRestoreCommand(kept);
    this.#options.warn(
      `${path} was replaced while the engine was running, so it was renamed to ${kept}. To load it, stop the engine and run \`${command}\``,
    );
  }
}
