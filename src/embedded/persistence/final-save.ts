/**
 * The final save, which `close()`, SHUTDOWN, signals and the exit of the process all share. It looks at the files that
 * are there now, and writes whatever the next start would lack.
 */
import type { Core } from '../core/core.ts';
import { type DiskProcedure, waitFor } from './disk/disk-operation.ts';
import { describeLockLoss } from './lock/lock-guarded-disk.ts';
import type { DataFiles } from './open/open-directory.ts';
import { NO_SNAPSHOT } from './snapshot/snapshot-stamp.ts';

/** `shutdown` is the command or a signal, and `shutdown-save` is SHUTDOWN SAVE. */
export type StopReason = 'close' | 'exit' | 'shutdown' | 'shutdown-save';

interface FinalSaveFacts {
  readonly reason: StopReason;
  readonly hasSavePoints: boolean;
  /** Whether the AOF is on, and whether the next start may load it. A temporary AOF doesn't excuse a missing snapshot. */
  readonly aof: 'off' | 'not-on-disk' | 'on-disk';
}

/** Whether the engine writes a snapshot when it stops, unless the file is up to date, and whether it may fail. */
function planFinalSnapshot({ reason, hasSavePoints, aof }: FinalSaveFacts): 'none' | 'optional' | 'required' {
  if (reason === 'shutdown-save' || aof === 'not-on-disk') return 'required';
  if (!hasSavePoints) return 'none';
  // Like redis-server, SHUTDOWN fails even if the AOF has the data.
  return aof === 'on-disk' && reason !== 'shutdown' ? 'optional' : 'required';
}

/**
 * Call it after the final snapshot, or if the user has asked for none. In that case the unsaved writes are lost, as in
 * redis-server without an AOF, unless some of them were recovered from a crash.
 */
export function deleteTemporaryAof({ aof, temporaryAof, snapshot, log }: DataFiles): void {
  temporaryAof.stopWaiting();
  if (!aof.isTemporary || (aof.isAdopted && snapshot.saveCount === 0)) return;
  try {
    aof.turnOff();
  } catch (error) {
    log(`The temporary AOF could not be deleted: ${(error as Error).message}`, 'warning');
  }
}

export class FinalSave {
  readonly #core: Core;
  readonly #files: DataFiles;
  readonly #reason: StopReason;

  constructor(core: Core, files: DataFiles, reason: StopReason) {
    this.#core = core;
    this.#files = files;
    this.#reason = reason;
  }

  /** Whether there are acknowledged writes that only a snapshot would keep. */
  get #hasUnsavedWrites(): boolean {
    const { aof, disk } = this.#files;
    const isDeleted = aof.isTemporary && disk.peek(aof.directory.manifestPath) === undefined;
    const isInAof = aof.mayBeOnDisk && !isDeleted;
    return !isInAof && this.#core.stats.unsavedChanges > 0 && this.#snapshotPlan !== 'none';
  }

  /**
   * Saves the data. No other job may be running. With a `signal`, the snapshot is written in the background.
   * @throws Error if the directory lacks acknowledged writes
   */
  *run(signal?: AbortSignal): DiskProcedure<void> {
    const { lock, aof, log } = this.#files;
    let failure: unknown;
    try {
      if (lock?.isLost() !== true) yield* this.#saveSnapshot(signal);
      if (lock?.isLost() !== true) deleteTemporaryAof(this.#files);
      if (lock?.isLost() !== true) yield* aof.recordSnapshot(signal);
    } catch (error) {
      failure = error;
      if (!signal?.aborted) log(`Error trying to save the DB: ${(error as Error).message}`, 'warning');
    }
    // The command that aborted the snapshot may have written its own.
    const isExcused = signal?.aborted ? !this.#hasUnsavedWrites : this.#snapshotPlan === 'optional';
    const { runningFsync } = aof.writer;
    if (signal !== undefined && runningFsync !== undefined)
      yield* waitFor((resume) => void runningFsync.then(resume));
    try {
      if (lock?.isLost() !== true) this.#saveAof();
      if (failure !== undefined && !isExcused) throw failure;
    } catch (error) {
      if (lock?.isLost() !== true) throw error;
    }
    if (lock?.isLost() && (this.#hasUnsavedWrites || this.#reason === 'shutdown-save'))
      throw new Error(describeLockLoss(aof.directory.dataDirectory));
  }

  get #snapshotPlan(): ReturnType<typeof planFinalSnapshot> {
    const { status, mayBeOnDisk, isTemporary } = this.#files.aof;
    const onDisk = isTemporary ? 'off' : 'on-disk';
    return planFinalSnapshot({
      reason: this.#reason,
      hasSavePoints: this.#core.config.save.trim() !== '',
      aof: status === 'off' ? 'off' : mayBeOnDisk ? onDisk : 'not-on-disk',
    });
  }

  *#saveSnapshot(signal: AbortSignal | undefined): DiskProcedure<void> {
    if (this.#snapshotPlan === 'none') return;
    const { snapshot, log } = this.#files;
    // An engine that never had anything to save only creates a snapshot where redis-server would.
    const isUnused = snapshot.stamp.id === NO_SNAPSHOT && !this.#reason.startsWith('shutdown');
    const isUpToDate = this.#core.stats.unsavedChanges <= 0 && (isUnused || snapshot.inspect() === 'current');
    if (isUpToDate && this.#reason !== 'shutdown-save') return;
    this.#throwIfScriptWasInterrupted();
    log('Saving the final RDB snapshot before exiting.');
    yield* snapshot.write(signal);
  }

  /** This step is synchronous, so that nothing can be appended between a new base file and the closing of the AOF. */
  #saveAof(): void {
    const { aof, log } = this.#files;
    if (aof.status === 'off' || !aof.mayBeOnDisk) return;
    if (!aof.isIntact()) {
      this.#throwIfScriptWasInterrupted();
      aof.replaceBase();
    }
    log('Calling fsync() on the AOF file.');
    try {
      aof.flush();
    } catch (error) {
      log(`Fail to fsync the AOF file: ${(error as Error).message}`, 'warning');
      throw error;
    }
  }

  /** A script that the exit of the process has cut short must not be saved in part. */
  #throwIfScriptWasInterrupted(): void {
    if (this.#reason === 'exit' && this.#core.executor.busyScripts.isActive)
      throw new Error('a script was running');
  }
}
