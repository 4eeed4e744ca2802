/** Runs one search for the command line, with a progress bar. */
import { loadFastCheck } from '../../base/peer/fast-check.ts';
import { planner } from '../../test-tools/lab/search/plan-arbitrary.ts';
import { type SearchResult, search } from '../../test-tools/lab/search/search.ts';
import { openLibrary } from './installed-library.ts';
import { type SearchFlags, searchSpaceOf } from './option.ts';
import { createSearchProgressBar } from './progress.ts';

/** The default time limit of a search. */
const DEFAULT_SECONDS = 10;

/**
 * Searches one library for violations. The signal stops it early, and returns the results so far. The command fails if the
 * library wasn't really tested.
 */
export async function searchLibrary(
  library: string,
  flags: SearchFlags,
  signal: AbortSignal,
): Promise<SearchResult> {
  const { seeds, seed, level, beyond, shrink } = flags;
  const seconds = flags.seconds ?? (seeds === undefined ? DEFAULT_SECONDS : undefined);
  const planOf = planner(await loadFastCheck(), searchSpaceOf(flags));
  const bar = createSearchProgressBar(library, { seconds, seeds });
  const result = await search({
    adapter: openLibrary(library),
    planOf,
    level,
    seed,
    shrinkRuns: shrink,
    signal,
    // With `--beyond`, report all violations rather than only bugs, because the user wants to see the effect of
    // breaking an assumption.
    wanted: beyond.length > 0 ? () => true : ({ verdict }) => verdict === 'inside',
    onRun: (progress) => bar.show(progress),
    ...(seeds !== undefined && { seeds }),
    ...(seconds !== undefined && { seconds }),
  }).finally(() => bar.stop());
  if (result.complaint !== undefined && result.tally.runs > 0) {
    console.error(result.complaint);
    process.exitCode = 1;
  }
  if (result.warning !== undefined) console.error(result.warning);
  return result;
}
