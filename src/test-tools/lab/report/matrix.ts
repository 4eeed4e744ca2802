/** Builds the table of guarantees and libraries, which the Markdown and HTML reports then format. */
import { describeAssumptions, type GuaranteeName } from '../check/guarantee/violation.ts';
import { formatCount } from '../story/count.ts';
import { replaceIdsWithNames } from '../story/display-name.ts';
import type { Failure, LibraryTally, Outcome } from './tally.ts';

/** Explains the words in the cells. */
export const MATRIX_LEGEND =
  'Violated: a bug, because all assumptions held. Excused: violated only after an assumption was broken. –: not checked.';

/** The result of one library for one guarantee. */
export interface Cell {
  readonly outcome: Outcome;
  /** The result in a few words. */
  readonly text: string;
  readonly firstFailure?: Failure;
}

/** One guarantee, with a cell for each library. */
export interface MatrixRow {
  readonly guarantee: GuaranteeName;
  readonly description: string;
  readonly cells: readonly Cell[];
}

/** The rows, in the order of the checkers, with a cell for each library. */
export function matrixOf(tallies: readonly LibraryTally[]): readonly MatrixRow[] {
  const known = new Map(
    tallies.flatMap(({ promises }) => promises.map(({ promise, about }) => [promise, about] as const)),
  );
  return [...known].map(([guarantee, description]) => ({
    guarantee,
    description,
    cells: tallies.map((tally) => cellOf(tally, guarantee)),
  }));
}

function cellOf({ promises, runs }: LibraryTally, guarantee: GuaranteeName): Cell {
  const found = promises.find((one) => one.promise === guarantee);
  if (found === undefined) return { outcome: 'unpromised', text: '–' };
  const { outcome, inside, outside, first } = found;
  const text = {
    unpromised: '–',
    kept: 'kept',
    undecided: 'undecided',
    outside: `excused in ${outside} of ${formatCount(runs, 'run')}`,
    inside: `violated in ${inside} of ${formatCount(runs, 'run')}`,
  }[outcome];
  return { outcome, text, ...(first !== undefined && { firstFailure: first }) };
}

/** Describes a violation for the report. If a broken assumption excuses it, the description names that assumption. */
export function describeFailure({ sentence, verdict, broken }: Failure): string {
  const what = replaceIdsWithNames(sentence);
  return verdict === 'inside'
    ? what
    : `${what} An assumption was broken first (${describeAssumptions(broken)}).`;
}
