/** Writes the results of a search as JUnit XML for CI. */

import { US_PER_S } from '../../../base/clock/time-units.ts';
import { escapeMarkup } from '../../../base/markup/escape.ts';
import { describeFailure } from './matrix.ts';
import type { GuaranteeTally, LibraryTally } from './tally.ts';

/**
 * Formats search results as JUnit XML, with a test suite per library and a test case per guarantee. A test case only
 * fails for a bug, which is a violation that no broken assumption explains. Durations are in simulated seconds.
 *
 * @example
 * ```ts
 * writeFileSync('junit.xml', reportJunit([result.tally]));
 * ```
 */
export function reportJunit(tallies: readonly LibraryTally[]): string {
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="tidelock lab">\n${tallies.map(renderTestSuite).join('')}</testsuites>\n`;
}

function renderTestSuite({ library, promises, simulatedUs }: LibraryTally): string {
  const failures = promises.filter(({ outcome }) => outcome === 'inside').length;
  const skipped = promises.filter(({ outcome }) => outcome === 'unpromised').length;
  const head = `name="${escapeMarkup(library)}" tests="${promises.length}" failures="${failures}" errors="0" skipped="${skipped}" time="${(simulatedUs / US_PER_S).toFixed(3)}"`;
  return `  <testsuite ${head}>\n${promises.map((promise) => renderTestCase(library, promise)).join('')}  </testsuite>\n`;
}

function renderTestCase(library: string, tally: GuaranteeTally): string {
  const head = `    <testcase classname="${escapeMarkup(library)}" name="${tally.promise}: ${escapeMarkup(tally.about)}"`;
  const inner = renderTestCaseBody(tally);
  return inner === '' ? `${head}/>\n` : `${head}>\n      ${inner}\n    </testcase>\n`;
}

function renderTestCaseBody({ outcome, first, promise }: GuaranteeTally): string {
  if (outcome === 'unpromised')
    return '<skipped message="Not checked: this guarantee does not apply to these runs, or the lab could not see the keys"/>';
  if (first === undefined) return '';
  const replay = first.replay === '' ? `seed ${first.seed}` : `tidelock lab replay ${first.replay}`;
  const sentence = escapeMarkup(describeFailure(first));
  if (outcome === 'inside')
    return `<failure type="${promise}" message="${sentence}">${escapeMarkup(replay)}</failure>`;
  return `<system-out>${sentence} ${escapeMarkup(replay)}</system-out>`;
}
