/** Loads an RDB file or buffer into an engine. */
import { warn } from '../../../base/input/warning.ts';
import type { Core } from '../../core/core.ts';
import { DatasetLoader, type LoadReport } from './dataset-loader.ts';
import { describeDroppedData } from './dropped-data.ts';
import { type ReadOptions, readRdbBytes, readRdbFile } from './rdb-input.ts';

/** Options for loading an RDB file with {@link Engine.load} or {@link Engine.open}. */
export interface LoadOptions extends ReadOptions {
  /**
   * Called after loading, with a summary of what was loaded and what was skipped. Without it, anything in the report's
   * `dropped` is printed as a process warning.
   */
  readonly onLoaded?: ((report: LoadReport) => void) | undefined;
}

export class ClosedWhileLoadingError extends Error {
  constructor(cause: unknown) {
    super('the engine was closed while its data was loading', { cause });
  }
}

/** Replaces the engine's data with the file's contents. @throws RdbFileError, leaving the data unchanged */
export async function loadInto(
  core: Core,
  source: string | Uint8Array,
  options: LoadOptions = {},
): Promise<LoadReport> {
  const loader = new DatasetLoader(core);
  if (typeof source === 'string') await readRdbFile(source, loader, options);
  else await readRdbBytes(source, loader, options);
  const report = loader.finish();
  deliverReport(core, report, options);
  return report;
}

/** Passes a report to `onLoaded`. If neither that nor a log listener would learn of dropped data, warns about it. */
export function deliverReport(core: Core, report: LoadReport, { onLoaded }: LoadOptions): void {
  if (onLoaded !== undefined) onLoaded(report);
  else if (!core.log.hasListener('warning'))
    for (const loss of describeDroppedData({ dropped: report.dropped })) warn('TIDELOCK_DATA_DROPPED', loss);
}
