/** Finds overlapping claims with a sweep line over each resource's claims. */
import type { GrantedLock } from './claim.ts';
import type { Span } from './span.ts';

/** A claim (a period during which a client is told that it holds a lock), together with that lock. */
export interface ClaimWithLock extends Span {
  readonly hold: GrantedLock;
}

/** The claims that are active at one point in time. */
export interface ActiveClaims {
  readonly exclusive: ReadonlySet<ClaimWithLock>;
  readonly shared: ReadonlySet<ClaimWithLock>;
}

interface ClaimBoundary {
  readonly atUs: number;
  readonly claim: ClaimWithLock;
  readonly isStart: boolean;
}

/** Yields each claim as it starts, together with the other claims that are active on the same resource. */
export function* iterateClaimStarts(
  holds: readonly GrantedLock[],
): Iterable<{ readonly entering: ClaimWithLock; readonly present: ActiveClaims }> {
  for (const ofResource of groupByResource(holds).values()) {
    const present = { exclusive: new Set<ClaimWithLock>(), shared: new Set<ClaimWithLock>() };
    for (const { claim, isStart } of listClaimBoundaries(ofResource)) {
      const side = present[claim.hold.acquireEvent.mode];
      if (!isStart) side.delete(claim);
      else {
        yield { entering: claim, present };
        side.add(claim);
      }
    }
  }
}

/** Groups locks by resource, keeping the order in which they were granted. */
export function groupByResource(holds: readonly GrantedLock[]): ReadonlyMap<string, readonly GrantedLock[]> {
  return Map.groupBy(holds, (hold) => hold.acquireEvent.resource);
}

/** Returns the starts and ends of all claims in order. Ends sort first on a tie, so adjacent claims don't overlap. */
function listClaimBoundaries(holds: readonly GrantedLock[]): readonly ClaimBoundary[] {
  return holds
    .flatMap((hold) => hold.claims.map((claim) => ({ ...claim, hold })))
    .filter(({ fromUs, untilUs }) => fromUs < untilUs)
    .flatMap((claim) => [
      { atUs: claim.fromUs, claim, isStart: true },
      { atUs: claim.untilUs, claim, isStart: false },
    ])
    .sort((a, b) => a.atUs - b.atUs || Number(a.isStart) - Number(b.isStart));
}
