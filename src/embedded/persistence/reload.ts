/**
 * Replaces a running engine's data with that of its own files, synchronously. The old data is kept in case that fails,
 * for as long as the heap has room for both.
 */
import type { Core } from '../core/core.ts';
import type { ReloadOptions } from '../core/port/persistence.ts';
import { type AofFiles, loadAof } from './aof/load-aof.ts';
import { runProcedureSync } from './disk/disk-operation.ts';
import { RDB_NOT_LOADED } from './error-replies.ts';
import { DatasetLoader, type LoadReport } from './load/dataset-loader.ts';
import { LoadBudget } from './load/load-budget.ts';
import { readRdbBytesSync, readRdbFileSync } from './load/rdb-input.ts';

export interface ReloadSnapshotOptions extends Partial<ReloadOptions> {
  /** Called if the old data has to make room. Without it, the load fails instead. */
  readonly dropData?: (() => void) | undefined;
  readonly keepsExpired?: boolean;
  /** Called if keys or hash fields were left out because they had expired. */
  readonly onSkippedExpiredData?: () => void;
}

/** Loads a snapshot from a path or a buffer. @throws RdbFileError or ErrorReply */
export function reloadSnapshot(
  core: Core,
  source: string | Buffer,
  options: ReloadSnapshotOptions,
): LoadReport {
  const { dropData, keepsExpired = false } = options;
  const loader = new DatasetLoader(core, { budget: new LoadBudget(dropData), keepsExpired });
  if (typeof source === 'string') readRdbFileSync(source, loader);
  else readRdbBytesSync(source, loader);
  if (options.keepsExistingKeys && !options.replacesExistingKeys && loader.hasConflicts) throw RDB_NOT_LOADED;
  if (loader.hasSkippedExpiredData) options.onSkippedExpiredData?.();
  return loader.finish({ keepsData: options.keepsExistingKeys === true });
}

/**
 * Loads an AOF. Its commands need the engine's own databases, so the old data is moved out of them first.
 * @param dropData called if the old data has to make room
 * @throws AofFileError or RdbFileError
 */
export function reloadAof(core: Core, files: AofFiles, dropData?: () => void): LoadReport {
  const { keyspace, executor } = core;
  const wasLoading = keyspace.isLoading;
  const libraries = [...(core.scripts.ifCreated?.functions.libraries() ?? [])];
  let stash: DatasetLoader | undefined = new DatasetLoader(core);
  stash.finish();
  const budget = new LoadBudget(() => {
    stash = undefined;
    dropData?.();
  });
  const load = (): LoadReport => runProcedureSync(loadAof(core, files, { budget }));
  keyspace.isLoading = true;
  try {
    return executor.isRunning ? executor.runNested(load) : load();
  } catch (error) {
    for (const { source } of libraries) stash?.onFunctionLibrary(source);
    stash?.finish();
    throw error;
  } finally {
    keyspace.isLoading = wasLoading;
  }
}
