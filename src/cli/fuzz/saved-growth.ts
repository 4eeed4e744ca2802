/** Keeps the lines whose work grows next to the saved scripts, so that `tidelock explain` can show them for a slow log entry. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ByteString } from '../../base/bytes.ts';
import { describeSystemError } from '../../base/system-error.ts';
import { type Growth, rankGrowths } from '../../script-tools/fuzzer/growth.ts';
import { estimateLines, type LineGrowth, REFERENCE_SIZE } from '../../script-tools/fuzzer/growth-curve.ts';
import { describeInputs } from '../../script-tools/fuzzer/replay/growth-input.ts';
import { withoutLibraryName } from '../../script-tools/project/origin/library-name.ts';
import { SAVED_SCRIPTS_DIRECTORY, savedScriptPath } from '../../script-tools/project/origin/saved-scripts.ts';

export interface SavedGrowth {
  readonly functionName?: string | undefined;
  /** Names the collection or the keyspace. */
  readonly data: string;
  /** The lines that grow with that data, and their estimates at `REFERENCE_SIZE`. */
  readonly lines: readonly LineGrowth[];
}

const pathOf = (source: ByteString, root: string): string =>
  join(root, `${savedScriptPath(source)}.growth.json`);

/** Call this after `saveScripts`, which creates the directory or warns that it can't. */
export function saveGrowths(growths: readonly Growth[], root: string): void {
  const bySource = new Map<ByteString, readonly SavedGrowth[]>();
  for (const growth of rankGrowths(growths)) {
    const { source, functionName } = withoutLibraryName(growth.call);
    const lines = estimateLines(growth.curve, REFERENCE_SIZE).filter(({ degree }) => degree > 0);
    bySource.set(source, [
      ...(bySource.get(source) ?? []),
      { functionName, data: describeInputs(growth.causes), lines },
    ]);
  }
  try {
    for (const [source, saved] of bySource)
      if (existsSync(join(root, SAVED_SCRIPTS_DIRECTORY)))
        writeFileSync(pathOf(source, root), JSON.stringify(saved));
  } catch (error) {
    console.error(
      `Warning: cannot save the scripts' growth for tidelock explain: ${describeSystemError(error)}`,
    );
  }
}

/** Returns an empty array if no run has measured the script. */
export function readGrowths(source: ByteString, root: string): readonly SavedGrowth[] {
  try {
    const saved: unknown = JSON.parse(readFileSync(pathOf(source, root), 'utf8'));
    return Array.isArray(saved) ? saved : [];
  } catch {
    // A damaged cache is as good as none: the user is told to measure again.
    return [];
  }
}
