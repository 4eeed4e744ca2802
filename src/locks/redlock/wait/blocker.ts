/**
 * Finds out whether a holder or an outage has kept a caller from its lock. The caller's own last round doesn't always say: it
 * may be old, or the caller may have waited in a queue without ever asking.
 */
import { isHealthyVerdict, type LockUnavailable, type Verdict } from '../error.ts';
import { parseHolder } from '../failure/holder.ts';
import { findPossibleHolders } from '../voting/holder-query.ts';
import { verdictOf } from '../voting/verdict.ts';
import type { Caller } from './caller.ts';
import type { TurnHolder } from './local-queue.ts';

const KEY_ERROR = /\b(WRONGTYPE|NOPERM)\b/;

/** Adds what the servers' health says to what the caller and whoever is ahead of it know. */
export function withServerHealth(caller: Caller, ahead: TurnHolder | undefined): TurnHolder {
  const holder = ahead?.describeHolder();
  return {
    describeHolder: () => holder,
    describeOutage: () => {
      // Nobody asks for a lock while it is held in this process, so a refusal from before the call may be out of date.
      const hasEvidence = holder !== undefined || caller.unavailableReason !== 'queued';
      const maxAgeMs = hasEvidence ? caller.waitedMs : Number.POSITIVE_INFINITY;
      return ahead?.describeOutage?.() ?? caller.describeOutage() ?? findOutage(caller, maxAgeMs);
    },
  };
}

/** Asks the servers who holds the lock. If too few of them can tell, that is the outage. */
export async function askForBlocker(caller: Caller, ahead: TurnHolder | undefined): Promise<TurnHolder> {
  if ((ahead?.describeOutage?.() ?? caller.describeOutage()) !== undefined)
    return withServerHealth(caller, ahead);
  const known = ahead?.describeHolder() ?? caller.describeHolder();
  return findPossibleHolders(caller.context, caller.keys[0]!).then(
    ([found]) => {
      const holder = known ?? (found && parseHolder(found.value, found.remainingMs));
      return holder === undefined ? withServerHealth(caller, ahead) : { describeHolder: () => holder };
    },
    ({ verdicts }: LockUnavailable) => ({ describeHolder: () => undefined, describeOutage: () => verdicts }),
  );
}

/** Whether the servers' health shows an outage that may only concern another lock's key. Only asking them can tell. */
export function mayBeOtherKeysOutage(caller: Caller): boolean {
  const verdicts = findOutage(caller, Number.POSITIVE_INFINITY) ?? [];
  return verdicts.some((verdict) => verdict.kind === 'down' && KEY_ERROR.test(verdict.cause.message));
}

/** Returns each server's verdict if too few of them work for a quorum. */
function findOutage(caller: Caller, maxAgeMs: number): readonly Verdict[] | undefined {
  const { context, options, unavailableReason, verdicts: own } = caller;
  if (unavailableReason === 'too-late') return undefined;
  const verdicts = context.batchers.map(({ instance, health }, index) => {
    // A call that doesn't wait has only just got its answers.
    const isCurrent = options.waitMs === 0 && own[index]?.kind !== 'unanswered';
    const failure = isCurrent ? undefined : health.describeFailure(maxAgeMs);
    return verdictOf(instance, failure ?? own[index] ?? { kind: 'unanswered' });
  });
  return verdicts.filter(isHealthyVerdict).length < context.quorum.votes ? verdicts : undefined;
}
