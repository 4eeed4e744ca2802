/** Defines `NoVerdict`, decides which gaps of a search fail the test, and writes the report about them. */
import { enableCrossCopyInstanceof } from '../../../base/error.ts';
import type { Run } from '../run/runner.ts';
import { type Gap, type NoVerdictCause, UNCHECKED_PARTS, type UncheckedPart } from '../runtime/gap.ts';

/** @internal */
export interface ShownGap extends Gap {
  /** The schedule that shows the problem. */
  readonly run?: Run;
}

/** When it is right to leave out each part. */
const CONDITION_BY_PART: Readonly<Record<UncheckedPart, string>> = {
  'other I/O': "the callers can't affect each other through that I/O",
  'one database connection': 'your transactions are also correct when they overlap',
  'pending timers': "those timers can't affect the outcome",
  'uncompared rows': "those rows don't matter to this test",
};

type NoVerdictDetails = {
  readonly causes: readonly NoVerdictCause[];
  readonly schedule: string | undefined;
  readonly tried: number;
};

/**
 * The error that {@link explore} rejects with if it can't tell whether your code has a race condition. Its message shows
 * what it saw, and then names the option that settles the question. Check that option's condition before you add it,
 * because it would also hide a real race.
 *
 * @example
 * ```ts
 * try {
 *   await explore({ clients: [reserve, reserve] });
 * } catch (error) {
 *   if (error instanceof NoVerdict) console.log(error.causes); // ['possible race']
 *   throw error;
 * }
 * ```
 */
export class NoVerdict extends Error {
  static {
    enableCrossCopyInstanceof(NoVerdict, 'NoVerdict');
  }
  override readonly name = 'NoVerdict';
  /** Why there is no verdict, in the order of the message. */
  readonly causes: readonly NoVerdictCause[];
  /** The replay code of the schedule that is the likeliest to be a race, if one schedule is enough to show that. */
  readonly schedule: string | undefined;
  /** The number of schedules that were run. */
  readonly tried: number;

  constructor(message: string, details: NoVerdictDetails) {
    super(message);
    this.causes = details.causes;
    this.schedule = details.schedule;
    this.tried = details.tried;
  }
}

/** @internal */
export type OpenGap = ShownGap & { readonly kind: NoVerdictCause };

/**
 * Returns the gaps that fail the test: all but the limits of the search, and the parts that the test has left out.
 * @internal
 */
export function findOpenGaps(
  gaps: readonly ShownGap[],
  unchecked: readonly UncheckedPart[],
): readonly OpenGap[] {
  return gaps.filter(
    (gap): gap is OpenGap => gap.kind !== 'search limit' && !unchecked.some((part) => part === gap.kind),
  );
}

/**
 * Puts the steps of each gap before its remedy, so that nobody pastes a line without having seen what it would hide.
 * @internal
 */
export function describeOpenGaps(
  gaps: readonly OpenGap[],
  unchecked: readonly UncheckedPart[],
  formatSteps: (run: Run) => string,
): string {
  const sections = gaps.map(({ kind, problem, remedy, run }, at) => {
    const opening = `${at === 0 ? "Can't judge:" : 'Also,'} ${problem}.`;
    const part = UNCHECKED_PARTS.find((each) => each === kind);
    const line = [...unchecked, part].map((each) => `'${each}'`).join(', ');
    const closing = `${remedy}.${part ? ` If ${CONDITION_BY_PART[part]}, you can add \`unchecked: [${line}]\` instead.` : ''}`;
    const hasNewSteps = run !== undefined && run !== gaps[at - 1]?.run;
    return hasNewSteps ? [opening, formatSteps(run), closing].join('\n\n') : `${opening} ${closing}`;
  });
  return sections.join('\n\n');
}
