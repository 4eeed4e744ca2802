/** Finds callers that fail in every schedule. They never reach the code that the test is about. */
import {
  type CallResult,
  describeCallOutcome,
  describeThrown,
  findProgrammingError,
  isFailure,
} from '../check/call-result.ts';
import { type Actor, type CallOutcome, callerLetter } from '../runtime/actor.ts';
import type { Gap } from '../runtime/gap.ts';

interface CallerFailure {
  readonly callOutcome: CallOutcome;
  /** Whether the cause has always been a programming mistake, such as a typo or a missing table. */
  isProgrammingError: boolean;
}

export class CallerFailures {
  readonly #succeededCallers = new Set<number>();
  readonly #failureByCaller = new Map<number, CallerFailure>();

  record(actors: readonly Actor[]): void {
    for (const { index, role, callOutcome, hasCrashed, hasInvalidQuery } of actors) {
      if (role !== 'client' || callOutcome === undefined || hasCrashed) continue;
      if (!isFailure(callOutcome)) this.#succeededCallers.add(index);
      const isProgrammingError = findProgrammingError(callOutcome) !== undefined || hasInvalidQuery;
      const known = this.#failureByCaller.getOrInsert(index, { callOutcome, isProgrammingError });
      known.isProgrammingError &&= isProgrammingError;
    }
  }

  get #alwaysFailingCallers(): readonly (readonly [caller: number, failure: CallerFailure])[] {
    return [...this.#failureByCaller].filter(([caller]) => !this.#succeededCallers.has(caller));
  }

  /** An error may be the point of a test that has its own assertions, as with two wrong passwords. */
  get gap(): Gap | undefined {
    const [first] = this.#alwaysFailingCallers;
    return (
      first && {
        kind: 'unreached code',
        problem: `caller ${callerLetter(first[0])} ${describeCallOutcome(first[1].callOutcome)} in every schedule, so it may never reach the code that you want to test`,
        remedy:
          "If that is intended, let the caller return the failure as an ordinary result, such as the error's message",
      }
    );
  }

  /** @throws Error if a caller's constant failure can only mean a broken test */
  check({ usesDefaultCheck, hasSteps }: Readonly<Record<'usesDefaultCheck' | 'hasSteps', boolean>>): void {
    for (const [caller, { callOutcome, isProgrammingError }] of this.#alwaysFailingCallers) {
      const isEarly = !hasSteps && callOutcome.kind === 'threw';
      // The `status` of a plain object may be intended, or mean something else, so it is only a gap.
      const isCertain = callOutcome.kind === 'threw' || (callOutcome.value as CallResult).isResponse;
      if (!isEarly && !isProgrammingError && !(usesDefaultCheck && isCertain)) continue;
      const when = isEarly
        ? 'before anything has reached Redis or a database'
        : `in every serial execution, so there is nothing to ${usesDefaultCheck ? 'compare' : 'check'}`;
      const name = `Caller ${callerLetter(caller)}`;
      if (callOutcome.kind === 'returned')
        throw new Error(`${name} fails ${when}: it ${describeCallOutcome(callOutcome)}`);
      const cause = callOutcome.error;
      throw new Error(`${name} throws ${when}: ${describeThrown(cause)}`, { cause });
    }
  }
}
