/**
 * Checks linearizability: what the clients observed of a mutex must match some sequential order of grants and releases
 * with increasing fencing tokens.
 */
import { formatInstant } from '../../history/format-time.ts';
import type { Hold } from '../facts/claim.ts';
import { groupByResource } from '../facts/overlap.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { assumptionsForLocks } from '../guarantee/exclusion.ts';
import type { Violation } from '../guarantee/violation.ts';
import { stepsOf } from './mutex.ts';
import { type LinearizationResult, linearize } from './search.ts';

/** The guarantee's description in reports. */
export const LINEARIZABILITY_DESCRIPTION =
  'A mutex behaves as if grants and releases happened one at a time.';

/** The result of the check. `undecided` lists the resources for which the search reached its size limit. */
export interface LinearizabilityResult {
  readonly violations: readonly Violation[];
  readonly undecided: readonly string[];
}

/**
 * Checks each mutex separately, since they are independent. Semaphores and read locks have no model and are skipped.
 */
export function checkMutexLinearizability({ holds }: RunFacts): LinearizabilityResult {
  const violations: Violation[] = [];
  const undecided: string[] = [];
  for (const [resource, ofResource] of groupByResource(holds)) {
    if (!ofResource.every(isMutex)) continue;
    const answer = linearize(stepsOf(ofResource));
    if (answer.kind === 'illegal') violations.push(createViolation(resource, answer));
    if (answer.kind === 'unknown') undecided.push(resource);
  }
  return { violations, undecided };
}

function isMutex({ acquireEvent }: Hold): boolean {
  return acquireEvent.mode === 'exclusive' && acquireEvent.limit === 1;
}

function createViolation(
  resource: string,
  { step, pendingSteps }: LinearizationResult & { kind: 'illegal' },
): Violation {
  const { hold, fromUs } = step;
  const { token } = hold.granted;
  const what = step.isGrant ? 'grant' : 'renewal';
  const fence = token === undefined ? '' : ` with fencing token ${token}`;
  const others = pendingSteps.filter((other) => other !== step).map((other) => other.hold);
  const beside =
    others.length === 0
      ? ''
      : `, including the concurrent calls of ${[...new Set(others.map(({ acquireEvent }) => acquireEvent.client))].join(', ')}`;
  return {
    promise: 'linearizable',
    // Losing the fencing counter can cause a violation at any later time, so any earlier fault may be the cause.
    sinceUs: token === undefined ? hold.acquireEvent.at : 0,
    atUs: fromUs,
    untilUs: fromUs,
    locks: [hold.name, ...others.map(({ name }) => name)],
    resource,
    sentence: `The ${what} of ${resource} for ${hold.acquireEvent.client}${fence} at ${formatInstant(fromUs)} is impossible for a correct mutex, in any order of the earlier calls${beside}.`,
    reliesOn: assumptionsForLocks([hold, ...others]),
  };
}
