/** Empties an engine before a load, and keeps its old data in case the load fails. */
import type { Core } from '../../core/core.ts';
import { DatasetLoader } from './dataset-loader.ts';

/**
 * Empties the engine, and returns a function that restores the old data. Call that function in the same event loop
 * turn, because keys don't expire while they are set aside.
 */
export function stashDataset(core: Core): () => void {
  const libraries = [...(core.scripts.ifCreated?.functions.libraries() ?? [])];
  const loader = new DatasetLoader(core);
  loader.finish();
  return () => {
    for (const { source } of libraries) loader.onFunctionLibrary(source);
    loader.finish();
  };
}
