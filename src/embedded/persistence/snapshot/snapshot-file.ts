/** The snapshot file of a data directory: writes it, and remembers which version of it the engine has accounted for. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { bytes, toText } from '../../../base/bytes.ts';
import type { Core } from '../../core/core.ts';
import type { Disk } from '../disk/disk.ts';
import type { DiskProcedure } from '../disk/disk-operation.ts';
import { FileReplacer } from '../disk/file-replacer.ts';
import type { DatasetWriter, DatasetWriterOptions } from './dataset-writer.ts';
import { RdbEncoder } from './rdb-encoder.ts';
import {
  addSize,
  compareStamps,
  formatStamp,
  NO_SNAPSHOT,
  type SnapshotStamp,
  stampOf,
} from './snapshot-stamp.ts';

export interface SnapshotFileOptions {
  readonly directory: string;
  readonly disk: Disk;
  /** Starts a walk over the dataset. */
  readonly startWriter: (options: DatasetWriterOptions) => DatasetWriter;
}

export class SnapshotFile {
  readonly #core: Core;
  readonly #options: SnapshotFileOptions;
  readonly #replacer: FileReplacer;
  /** The stamp of the last snapshot that the engine has loaded or written, or that its AOF supersedes. */
  stamp: SnapshotStamp = { series: createRandomId(), count: 0, id: NO_SNAPSHOT };
  lastSaveAtMs: number;
  saveCount = 0;

  constructor(core: Core, options: SnapshotFileOptions) {
    this.#core = core;
    this.#options = options;
    this.#replacer = new FileReplacer(options.disk, core.world);
    this.lastSaveAtMs = core.identity.startedAtMs;
  }

  get path(): string {
    return join(this.#options.directory, toText(bytes(this.#core.config.dbfilename)));
  }

  /** Returns the stamp of the file that is there now, if there is one. @throws Error if it can't be read */
  readStamp(): SnapshotStamp | undefined {
    const found = this.#options.disk.peek(this.path);
    return found && stampOf(found);
  }

  /**
   * Looks at the file. It is `stale` if the engine has written it, but that snapshot was aborted or couldn't be synced.
   * @throws Error if it can't be read
   */
  inspect(): 'current' | 'stale' | 'foreign' | 'missing' {
    const found = this.readStamp();
    if (found === undefined) return 'missing';
    return ({ same: 'current', later: 'stale', other: 'foreign' } as const)[compareStamps(found, this.stamp)];
  }

  /** Replaces the file. Without a `signal`, the procedure must be run synchronously. @throws Error if the disk fails */
  *write(signal?: AbortSignal): DiskProcedure<void> {
    const core = this.#core;
    core.replication.ifCreated?.applyReceivedWrites();
    const changeCount = core.stats.unsavedChanges;
    const stamp = { series: this.stamp.series, count: this.stamp.count + 1, id: createRandomId() };
    const encoder = new RdbEncoder(core, { stamp: formatStamp(stamp) });
    const writer = this.#options.startWriter({ encoder, signal, isSynchronous: signal === undefined });
    try {
      this.stamp = addSize(stamp, yield* this.#replacer.replace(this.path, writer, { signal }));
    } finally {
      writer.end();
    }
    core.stats.unsavedChanges -= changeCount;
    this.lastSaveAtMs = core.world.nowMs();
    this.saveCount++;
  }
}

/** Doesn't use the engine's `World`, because two runs with the same seed must not share IDs. */
function createRandomId(): string {
  return randomBytes(8).toString('hex');
}
