/** Explains a slow log entry with the growth that `tidelock fuzz` or `tidelock profile` has measured for its script. */

import type { ByteString } from '../../base/bytes.ts';
import { describeDegree, REFERENCE_SIZE } from '../../script-tools/fuzzer/growth-curve.ts';
import { formatEstimate } from '../../script-tools/profiler/work.ts';
import { withoutLibraryName } from '../../script-tools/project/origin/library-name.ts';
import { readGrowths } from '../fuzz/saved-growth.ts';

const MAX_LISTED_LINES = 5;

export interface SlowCall {
  /** The script's most expensive growing line, unless it has none, or that depends on which collection is large. */
  readonly line: number | undefined;
  /** @param placeOf formats the file and line of a script's line */
  describe(placeOf: (line: number) => string): readonly string[];
}

export function explainSlowCall(
  source: ByteString,
  functionName: string | undefined,
  root: string,
): SlowCall {
  const called = withoutLibraryName({ source, functionName });
  const growths = readGrowths(called.source, root).filter(
    (each) => each.functionName === called.functionName,
  );
  const ranked = growths.flatMap(({ data, lines }) => lines.map((line, rank) => ({ ...line, data, rank })));
  // The log doesn't say which collection is large, so each gets its heaviest line before any gets a second.
  const heaviest = ranked.filter(({ rank }) => rank === 0);
  const lines = ranked
    .sort((a, b) => a.rank - b.rank || b.ms - a.ms)
    .slice(0, Math.max(MAX_LISTED_LINES, heaviest.length));
  const isAmbiguous = new Set(heaviest.map(({ line }) => line)).size > 1;
  const head =
    growths.length === 0
      ? 'To see which lines grow with the data, run tests that call it with a few members: npx tidelock profile npm test'
      : lines.length === 0
        ? 'No line grew with the data in your tests. Look for large arguments or values, or a path that no test takes.'
        : `These lines grow with the data in your tests. The times are estimates for a size of ${REFERENCE_SIZE.toLocaleString('en')}:`;
  return {
    line: isAmbiguous ? undefined : lines[0]?.line,
    describe: (placeOf) => [
      `  ${head}`,
      ...lines.map(
        ({ line, degree, data, ms }) =>
          `    ${placeOf(line)}  ${describeDegree(degree)} in ${data}, ${formatEstimate(ms)}`,
      ),
      ...(isAmbiguous ? ['  Check which of these collections is large on your server.'] : []),
    ],
  };
}
