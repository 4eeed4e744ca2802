/** Loads one RDB file, or its bytes, into an engine. */
import type { Core } from '../../core/core.ts';
import { DatasetLoader, type LoadReport } from './dataset-loader.ts';
import { type ReadOptions, readRdbBytes, readRdbFile } from './rdb-input.ts';

/** Options for loading an RDB file with {@link Engine.load} or {@link Engine.open}. */
export interface LoadOptions extends ReadOptions {
  /** Called after loading, with a summary of what was loaded and what was skipped. */
  readonly onLoaded?: (report: LoadReport) => void;
}

/** Puts the data of the engine's own file in their place, and goes on with the stream of writes that they belong to. */
export async function loadOwn(core: Core, path: string, options: LoadOptions): Promise<LoadReport> {
  // Only its master decides what has expired.
  const loader = new DatasetLoader(core, { keepsExpired: core.config.replicaof !== '' });
  await readRdbFile(path, loader, options);
  const report = loader.finish();
  loader.resumeStream();
  options.onLoaded?.(report);
  return report;
}

/** Puts what a file holds in the place of the engine's data. @throws RdbFileError, and nothing has changed */
export async function loadInto(
  core: Core,
  source: string | Uint8Array,
  options: LoadOptions = {},
): Promise<LoadReport> {
  const loader = new DatasetLoader(core);
  if (typeof source === 'string') await readRdbFile(source, loader, options);
  else await readRdbBytes(source, loader, options);
  const report = loader.finish();
  options.onLoaded?.(report);
  return report;
}
