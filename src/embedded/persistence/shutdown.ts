/** The ways in which an engine with a data directory stops. Each runs the final save, and reports a failure in its own way. */
import { readdirSync } from 'node:fs';
import type { Core } from '../core/core.ts';
import { runProcedureAsync, runProcedureSync } from './disk/disk-operation.ts';
import { isMissingFileError } from './disk/path-exists.ts';
import { deleteTemporaryAof, FinalSave, type StopReason } from './final-save.ts';
import type { JobQueue } from './job/job-queue.ts';
import { describeLockLoss } from './lock/lock-guarded-disk.ts';
import type { DataFiles } from './open/open-directory.ts';

export class Shutdown {
  readonly #core: Core;
  readonly #files: DataFiles;
  readonly #jobs: JobQueue;
  readonly #directory: string;
  /** Set once `close` has reported that the last changes can never be saved in the directory. */
  #hasReportedLockLoss = false;

  constructor(core: Core, files: DataFiles, jobs: JobQueue) {
    this.#core = core;
    this.#files = files;
    this.#jobs = jobs;
    this.#directory = files.aof.directory.dataDirectory;
  }

  /** Saves for SHUTDOWN. Returns false on failure, after which the engine keeps running. */
  saveForCommand(wanted: 'save' | 'nosave' | undefined): boolean {
    const { aof, log } = this.#files;
    try {
      if (wanted !== 'nosave') this.#saveSync(wanted === 'save' ? 'shutdown-save' : 'shutdown');
      else {
        deleteTemporaryAof(this.#files);
        if (aof.status === 'complete') aof.flush();
      }
      return true;
    } catch (error) {
      log(this.#describeFailure(error), 'warning');
      return wanted === 'nosave';
    }
  }

  /** Saves when the process exits without `close`. Returns a message if changes are lost. */
  saveAtExit(): string | undefined {
    try {
      this.#saveSync('exit');
      return undefined;
    } catch (error) {
      return this.#isDirectoryGone() ? undefined : this.#describeFailure(error);
    }
  }

  /** Saves for `close`, after the jobs that are waiting. @throws Error on failure, after which it can be called again */
  async saveInBackground(): Promise<void> {
    const finalSave = new FinalSave(this.#core, this.#files, 'close');
    try {
      await this.#jobs.run('final', (signal) => runProcedureAsync(finalSave.run(signal)));
    } catch (cause) {
      if (this.#jobs.state.phase === 'closed' || this.#hasReportedLockLoss || this.#isDirectoryGone()) return;
      this.#hasReportedLockLoss = this.#files.lock?.isLost() === true;
      throw new Error(
        this.#hasReportedLockLoss
          ? `the last changes are not saved, because ${describeLockLoss(this.#directory)}. They are still in memory: call save(path) to write the data elsewhere, and close() again to discard it`
          : `${this.#describeFailure(cause)}. They are still in memory: call close() to try again, or save(path) to write the data elsewhere`,
        { cause },
      );
    }
  }

  /** Closes the AOF. The final save has already reported what it can, so an error is only logged. */
  async closeFiles(): Promise<void> {
    const { aof, lock, log } = this.#files;
    await Promise.all([this.#jobs.waitForCleanups(), aof.writer.runningFsync]);
    try {
      if (aof.mayBeOnDisk && lock?.isLost() !== true) aof.writer.close();
    } catch (error) {
      log(this.#describeFailure(error), 'warning');
    }
    aof.abandon();
  }

  #saveSync(reason: StopReason): void {
    const { phase, running } = this.#jobs.state;
    if (phase === 'loading' || phase === 'closed') return;
    this.#jobs.cancel([running]);
    runProcedureSync(new FinalSave(this.#core, this.#files, reason).run());
  }

  #describeFailure(error: unknown): string {
    const { status, isTemporary } = this.#files.aof;
    const where = isTemporary && status === 'complete' ? 'the snapshot, only in the AOF in ' : '';
    return `the last changes are not saved in ${where}${this.#directory}: ${(error as Error).message}`;
  }

  /**
   * Whether the data directory was deleted or emptied. Unsaved changes then only cause a warning, because tests often
   * clean up before they close the engine.
   */
  #isDirectoryGone(): boolean {
    const { lock, log } = this.#files;
    let isGone: boolean;
    try {
      isGone = lock !== undefined && readdirSync(this.#directory).length === 0 && lock.isLost();
    } catch (error) {
      isGone = isMissingFileError(error);
    }
    if (isGone) log(`${this.#directory} no longer exists, so the unsaved changes were discarded`, 'warning');
    return isGone;
  }
}
