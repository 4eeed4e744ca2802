/**
 * Checks linearizability: what the clients observed of a mutex must match some sequential order of grants and releases
 * with increasing fencing tokens.
 */
import { formatInstant } from '../../history/format-time.ts';
import { isMutex } from '../facts/claim.ts';
import { groupByResource } from '../facts/overlap.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { assumptionsForLocks } from '../guarantee/exclusion.ts';
import type { Violation } from '../guarantee/violation.ts';
import { listMutexOperations } from './mutex.ts';
import { type LinearizationResult, linearize } from './search.ts';

/** The guarantee's description in reports. */
export const LINEARIZABILITY_DESCRIPTION =
  'A mutex behaves as if grants and releases happened one at a time.';

/** The result of the check. `undecidedResources` lists the resources for which the search reached its size limit. */
export interface LinearizabilityResult {
  readonly violations: readonly Violation[];
  readonly undecidedResources: readonly string[];
  /** Whether any resource was only used as a mutex. */
  readonly hasMutex: boolean;
}

/**
 * Checks each mutex separately, since they are independent. Semaphores and read locks have no model and are skipped.
 */
export function checkMutexLinearizability({ holds }: RunFacts): LinearizabilityResult {
  const violations: Violation[] = [];
  const undecidedResources: string[] = [];
  const mutexes = [...groupByResource(holds)].filter(([, ofResource]) => ofResource.every(isMutex));
  for (const [resource, ofResource] of mutexes) {
    const answer = linearize(listMutexOperations(ofResource));
    if (answer.kind === 'illegal') violations.push(createViolation(resource, answer));
    if (answer.kind === 'unknown') undecidedResources.push(resource);
  }
  return { violations, undecidedResources, hasMutex: mutexes.length > 0 };
}

function createViolation(
  resource: string,
  { operation, pendingOperations }: LinearizationResult & { kind: 'illegal' },
): Violation {
  const { hold, fromUs } = operation;
  const { token } = hold.grantEvent;
  const what = operation.isGrant ? 'grant' : 'renewal';
  const fence = token === undefined ? '' : ` with fencing token ${token}`;
  const others = pendingOperations.filter((other) => other !== operation).map((other) => other.hold);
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
