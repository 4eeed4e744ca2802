/** Explains a slow log entry with the growth that `tidelock fuzz` or `tidelock profile` has measured for its script. */
import type { ByteString } from '../../base/bytes.ts';
import { formatEstimate } from '../../embedded/scripting/cost/work.ts';
import { describeDegree, REFERENCE_SIZE } from '../../script-tools/fuzzer/growth-curve.ts';
import { readGrowths } from '../fuzz/saved-growth.ts';

const MAX_LISTED_LINES = 5;

export interface SlowCall {
  /** The script's most expensive growing line, if it has one. */
  readonly line: number | undefined;
  /** @param placeOf formats the file and line of a script's line */
  describe(placeOf: (line: number) => string): readonly string[];
}

export function explainSlowCall(
  source: ByteString,
  functionName: string | undefined,
  root: string,
): SlowCall {
  const growths = readGrowths(source, root).filter((each) => each.functionName === functionName);
  const lines = growths
    .flatMap(({ data, lines }) => lines.map((line) => ({ ...line, data })))
    .sort((a, b) => b.ms - a.ms)
    .slice(0, MAX_LISTED_LINES);
  const head =
    growths.length === 0
      ? 'To see which lines grow with the data, run tests that call it with a few members: npx tidelock profile npm test'
      : lines.length === 0
        ? 'No line grew with the data in your tests. Look for large arguments or values, or a path that no test takes.'
        : `These lines grow with the data in your tests. The times are estimates for a size of ${REFERENCE_SIZE.toLocaleString('en')}:`;
  return {
    line: lines[0]?.line,
    describe: (placeOf) => [
      `  ${head}`,
      ...lines.map(
        ({ line, degree, data, ms }) =>
          `    ${placeOf(line)}  ${describeDegree(degree)} in ${data}, ${formatEstimate(ms)}`,
      ),
    ],
  };
}
