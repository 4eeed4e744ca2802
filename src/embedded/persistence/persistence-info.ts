/** The fields of INFO persistence, with the names and the order that redis-server uses. */
import type { Core } from '../core/core.ts';
import type { PersistenceInfo } from '../core/port/persistence.ts';
import type { JobQueue } from './job/job-queue.ts';
import { isSaving } from './job/state-machine.ts';
import type { DataFiles } from './open/open-directory.ts';

export interface InfoSources {
  readonly jobs: JobQueue;
  /** Undefined for an in-memory engine. */
  readonly files: DataFiles | undefined;
  /** The progress of the latest background walk over the dataset. */
  readonly progress: { readonly keysWritten: number; readonly initialKeyCount: number } | undefined;
  readonly lastLoad: { readonly keysLoaded: number; readonly keysExpired: number };
  readonly lastSaveAtSeconds: number;
}

export function buildPersistenceInfo(core: Core, sources: InfoSources): PersistenceInfo {
  const { jobs, files, progress, lastLoad } = sources;
  const isSaveRunning = isSaving(jobs.state);
  // Backup scripts poll this after a BGSAVE, which may have to wait for the rewrite of a temporary AOF.
  const isSaveDelayed = files?.aof.isTemporary === true && jobs.findWaiting('snapshot') !== undefined;
  const { keysWritten = 0, initialKeyCount = 0 } = (isSaveRunning && progress) || {};
  return {
    loading: core.keyspace.isLoading ? 1 : 0,
    async_loading: 0,
    current_cow_peak: 0,
    current_cow_size: 0,
    current_cow_size_age: 0,
    current_fork_perc: (initialKeyCount === 0 ? 0 : (100 * keysWritten) / initialKeyCount).toFixed(2),
    current_save_keys_processed: keysWritten,
    current_save_keys_total: initialKeyCount,
    rdb_changes_since_last_save: core.stats.unsavedChanges,
    rdb_bgsave_in_progress: isSaveRunning || isSaveDelayed ? 1 : 0,
    rdb_last_save_time: sources.lastSaveAtSeconds,
    rdb_last_bgsave_status: jobs.state.snapshotFailedAtMs === undefined ? 'ok' : 'err',
    rdb_last_bgsave_time_sec: jobs.lastSeconds.snapshot ?? -1,
    rdb_current_bgsave_time_sec: isSaveRunning ? jobs.runningSeconds : -1,
    rdb_saves: files?.snapshot.saveCount ?? 0,
    rdb_last_cow_size: 0,
    rdb_last_load_keys_expired: lastLoad.keysExpired,
    rdb_last_load_keys_loaded: lastLoad.keysLoaded,
    ...buildAofInfo(sources),
  };
}

function buildAofInfo({ jobs, files }: InfoSources): PersistenceInfo {
  const aof = files?.aof;
  const { running, baseFailures } = jobs.state;
  const isRewriting = running?.kind === 'base';
  const isOn = aof?.isEnabled === true;
  // A first base file that is waiting for its turn needs no place in the queue, because it is due anyway.
  const isWaitingToStart = aof?.status === 'starting' && !isRewriting && baseFailures.count === 0;
  return {
    aof_enabled: isOn ? 1 : 0,
    aof_rewrite_in_progress: isRewriting ? 1 : 0,
    aof_rewrite_scheduled: jobs.findWaiting('base') !== undefined || isWaitingToStart ? 1 : 0,
    aof_last_rewrite_time_sec: jobs.lastSeconds.base ?? -1,
    aof_current_rewrite_time_sec: isRewriting ? jobs.runningSeconds : -1,
    aof_last_bgrewrite_status: baseFailures.count === 0 ? 'ok' : 'err',
    aof_rewrites: aof?.rewriteCount ?? 0,
    aof_rewrites_consecutive_failures: baseFailures.count,
    aof_last_write_status: aof?.writer.writeError === undefined ? 'ok' : 'err',
    aof_last_cow_size: 0,
    module_fork_in_progress: 0,
    module_fork_last_cow_size: 0,
    ...(isOn && {
      aof_current_size: aof.size,
      aof_base_size: aof.sizeAfterRewrite,
      aof_pending_rewrite: 0,
      aof_buffer_length: aof.writer.pendingBytes,
      aof_pending_bio_fsync: aof.writer.runningFsync === undefined ? 0 : 1,
      aof_delayed_fsync: 0,
    }),
  };
}
