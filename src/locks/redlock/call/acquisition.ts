/**
 * Acquires a lock that needs more than one round, or that isn't a plain mutex. An uncontended mutex usually only takes
 * the first round in lock-calls.ts, the *fast path*. The steps are the same for every kind of lock, and kind/ has what differs:
 *
 * 1. Wait for the caller's turn.
 * 2. Ask the instances in a round. If some have lost data, help them recover and ask again.
 * 3. After a refusal, wait until the lock may be free or is handed over. Then repeat, until `waitMs` has passed.
 */

import { causeOf } from '../error.ts';
import type { LockKind } from '../kind/lock-kind.ts';
import { instanceTimeoutOf, replyTimeoutMs } from '../option.ts';
import { sleep } from '../scheduling/sleep.ts';
import type { Grant } from '../voting/grant.ts';
import type { RoundRunner } from '../voting/round-runner.ts';
import { UnprovenVote } from '../voting/vote-gate.ts';
import type { Caller } from '../wait/caller.ts';

/**
 * How many times a round is retried immediately after instances have rejoined the quorum. The very first lock on new
 * servers needs one such retry, because it initialises them.
 */
const MAX_RECOVERIES = 3;

/**
 * Resolves to the lock's grant.
 * @param lost a round that the fast path has already lost, which counts as the first attempt
 * @throws LockUnavailable if `waitMs` runs out, or the signal's reason if it aborts
 */
export async function acquire(caller: Caller, kind: LockKind, lost?: RoundRunner): Promise<Grant> {
  let acquired: RoundRunner | undefined;
  let fastPathRound = lost;
  try {
    while (acquired === undefined) {
      // Step 1. The fast path has already taken the caller's turn. Only a promise is awaited, so that a caller whose turn it
      // is sends its request before its process's next command.
      const turn = fastPathRound === undefined ? kind.awaitTurn() : true;
      const mayAsk = typeof turn === 'boolean' ? turn : await turn;

      // Step 2.
      let won = mayAsk ? await attempt(caller, kind, fastPathRound) : undefined;
      fastPathRound = undefined;

      // Step 3. A lock that was handed over is taken even if the caller's time is up.
      if (won === undefined) {
        const mayRetry = await kind.awaitRetry();
        won = kind.takeHandedOverLock();
        if (won === undefined && !mayRetry) throw caller.createError(await kind.findBlocker());
      }

      // A semaphore may pass the permit on to an older caller, and this one then starts again.
      acquired = won !== undefined && kind.accept !== undefined ? await kind.accept(won) : won;
    }
    return acquired;
  } catch (error) {
    caller.explainAbort(() => kind.inferBlocker());
    caller.reportRefusal(error);
    throw error;
  } finally {
    kind.onFinished(acquired);
    if (acquired === undefined) caller.leaveNothingBehind();
  }
}

/** Asks for the lock without waiting for a release. That takes several rounds if instances rejoin the quorum. */
async function attempt(caller: Caller, kind: LockKind, lost?: RoundRunner): Promise<RoundRunner | undefined> {
  const { context, services, options, cancellation } = caller;
  for (let recoveries = 0; ; recoveries++) {
    const runner = recoveries === 0 && lost !== undefined ? lost : await runRound(caller, kind);
    if (!runner.isWon && caller.splitVotes.needsMoreAnswers(runner))
      await sleep(
        context.settings.world,
        instanceTimeoutOf(context.settings, options.ttlMs),
        cancellation,
        runner,
      );
    // A round that the signal has cut short looks like an outage. Unless it took most of the wait, earlier replies say more.
    if (!runner.isWon && cancellation.isCancelled && runner.tookMs < caller.waitedMs / 2)
      caller.explainAbort(() => kind.inferBlocker());
    caller.recordRound(runner);
    if (runner.isWon) return runner;
    cancellation.throwIfCancelled();
    // A process's first call may be too slow just because it connects, loads the scripts and compares server lists, so retry it.
    const wasUnproven = runner.verdicts.some((each) => causeOf(each) instanceof UnprovenVote);
    const wasCold =
      (runner.round.hasExceededBudget || wasUnproven) && caller.attempts === 1 && options.waitMs === 0;
    const isWorthRetrying = wasCold
      ? await awaitGrantsReleased(caller, runner)
      : await services.recovery.recover(runner.verdicts, runner.claim.resources[0]!.lock);
    cancellation.throwIfCancelled();
    if (isWorthRetrying && recoveries < MAX_RECOVERIES) continue;
    kind.onRefused?.(runner.verdicts);
    return undefined;
  }
}

/** Runs one round, and resolves when it is won or lost. */
async function runRound(caller: Caller, kind: LockKind): Promise<RoundRunner> {
  const { context, cancellation, resources, purpose } = caller;
  const { minValidityMs, label } = caller.options;
  cancellation.throwIfCancelled();
  const maxReplyWaitMs = caller.remainingReplyWaitMs(caller.unansweredSinceMs);
  const value = context.values.next(label);
  const runner = kind.createRound(value, { minValidityMs, cancellation, maxReplyWaitMs });
  const describe = () => ({
    outcome: runner.ballot.phase,
    attempt: caller.attempts + 1,
    token: runner.token,
  });
  const decided = context.reporter.span({ operation: 'round', resources, purpose, describe }, () =>
    runner.run(),
  );
  kind.afterRequest?.(value);
  await decided;
  return runner;
}

/**
 * Waits until a lost round's grants have been released, and returns whether that happened in time. Otherwise the next
 * round could overtake a release that gets NOSCRIPT, and mistake the caller's own grant for another client's.
 */
async function awaitGrantsReleased(caller: Caller, { pendingReleases }: RoundRunner): Promise<boolean> {
  const maxMs = Math.min(replyTimeoutMs(caller.context.settings, 0), caller.options.ttlMs);
  await caller.sleep(pendingReleases.isAnsweredByQuorum ? 0 : maxMs, pendingReleases);
  return pendingReleases.isAnsweredByQuorum;
}
