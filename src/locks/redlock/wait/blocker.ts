/**
 * Finds out whether a holder or an outage has kept a caller from its lock. The caller's own last round doesn't always say: it
 * may be old, or the caller may have waited in a queue without ever asking.
 */

import { isQuorum } from '../core/quorum.ts';
import { isHealthyVerdict, type Verdict } from '../error.ts';
import { parseHolder } from '../failure/blocking-holder.ts';
import { peekRequest } from '../script/peek.ts';
import { runQuery, toVerdicts } from '../voting/ask-quorum.ts';
import { listPossibleHolders, toHolderReport } from '../voting/holder-query.ts';
import type { Blocker, Caller } from './caller.ts';
import type { TurnHolder } from './local-queue.ts';

/** Combines the servers' health with what the caller and whoever is ahead of it know. It sends nothing. */
export function inferBlocker(caller: Caller, ahead: TurnHolder | undefined): Blocker {
  const holder = ahead?.describeHolder();
  // Nobody asks for a lock while it is held in this process, so a refusal from before the call may be out of date.
  const hasEvidence = holder !== undefined || caller.unavailableReason !== 'queued';
  const maxAgeMs = hasEvidence ? caller.waitedMs : Number.POSITIVE_INFINITY;
  return { holder, outage: findKnownOutage(caller, ahead) ?? findOutageInHealth(caller, maxAgeMs) };
}

/**
 * Asks the servers who holds the lock, for one instance timeout at most. If too few of them can tell, that is the outage.
 * @throws the signal's reason if it aborts
 */
export async function askForBlocker(caller: Caller, ahead: TurnHolder | undefined): Promise<Blocker> {
  if (findKnownOutage(caller, ahead) !== undefined) return inferBlocker(caller, ahead);
  const { context, cancellation } = caller;
  const known = ahead?.describeHolder() ?? caller.describeHolder();
  const keys = caller.keys[0]!;
  const askedAtMs = context.settings.world.monotonicMs();
  const { answers, failures } = await runQuery(context, {
    request: peekRequest(keys),
    select: toHolderReport,
    cancellation,
    awaitsSlowReplies: false,
  });
  cancellation.throwIfCancelled();
  if (!isQuorum(context.quorum, answers.length)) {
    // One timeout can't tell a slow server from a frozen one, so it only counts after a longer silence.
    const confirmed = context.batchers.map((batcher, index) => {
      const { health } = batcher;
      const mayBeSlow =
        health.isBusyAheadOf(askedAtMs) || !health.isStalledFor(batcher.restartRecordKeyFor(keys.lock));
      return failures[index]?.kind === 'timed-out' && mayBeSlow ? undefined : failures[index];
    });
    return { holder: known, outage: asOutage(caller, toVerdicts(context, confirmed)) };
  }
  const [found] = listPossibleHolders(answers, context.quorum);
  const holder = known ?? (found && parseHolder(found.value, found.remainingMs));
  return holder === undefined ? inferBlocker(caller, ahead) : { holder, outage: undefined };
}

function findKnownOutage(caller: Caller, ahead: TurnHolder | undefined): Blocker['outage'] {
  return ahead?.describeOutage?.() ?? caller.describeOutage();
}

function findOutageInHealth(caller: Caller, maxAgeMs: number): Blocker['outage'] {
  const { context, options, unavailableReason, verdicts: own } = caller;
  if (unavailableReason === 'too-late') return undefined;
  const votes = context.batchers.map(({ health }, index) => {
    // A call that doesn't wait has only just got its answers.
    const isCurrent = options.waitMs === 0 && own[index]?.kind !== 'unanswered';
    return isCurrent ? own[index] : (health.describeFailure(maxAgeMs) ?? own[index]);
  });
  return asOutage(caller, toVerdicts(context, votes));
}

/** Returns the verdicts if too few servers work for a quorum. */
function asOutage({ context }: Caller, verdicts: readonly Verdict[]): Blocker['outage'] {
  return isQuorum(context.quorum, verdicts.filter(isHealthyVerdict).length) ? undefined : verdicts;
}
