/** Extends a held lock. That takes several rounds if an instance that it needs must first be sent a copy of the lock. */
import type { Holder } from '../core/holder.ts';
import { recoveryReadCountOf } from '../core/quorum.ts';
import { instancesWithoutLock } from '../core/round.ts';
import { elapsedMs, readClocks } from '../core/validity.ts';
import { LockUnavailable, type Verdict } from '../error.ts';
import { checkMinValidity, checkSignal, replyTimeoutMs } from '../option.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import { type RoundParams, RoundRunner } from '../voting/round-runner.ts';
import type { ExtendOptions } from './extend-options.ts';
import { type ReportedLock, reportExtension } from './lock-event.ts';
import type { LossRecord } from './lock-loss.ts';
import type { LockMaintainer } from './lock-maintainer.ts';

/**
 * How long each round waits for a slow instance, although a copy of the lock could replace its vote. A contender can keep
 * refusing that copy, so later rounds wait longer, and the last one for as long as it may.
 */
const PATIENCES_MS = [0, 0, 0, 400, 800, 1_600, Number.POSITIVE_INFINITY];

/** The part of a HeldLock that an extension needs. */
export interface ExtendedLock extends ReportedLock {
  readonly holder: Holder;
  readonly maintainer: LockMaintainer;
  readonly params: { readonly maxHoldMs: number };
  readonly mayExtend: boolean;
  readonly lossRecord: LossRecord | undefined;
  ensureValid(): void;
  applyExtension(runner: RoundRunner): boolean;
  markLost(verdicts: readonly Verdict[]): LossRecord;
  onPossibleGrant(instance: number): void;
}

/**
 * Resolves to the lock's remaining time.
 * @param wantedMs a TTL that has been validated
 * @throws LockLost if the lock is no longer held, or LockUnavailable if too few instances have extended it
 */
export async function extendLock(
  context: QuorumContext,
  lock: ExtendedLock,
  wantedMs: number,
  options: Omit<ExtendOptions, 'ttlMs'>,
): Promise<number> {
  lock.ensureValid();
  const { settings, renewalCancellations, reporter } = context;
  const minValidityMs = checkMinValidity(settings, wantedMs, options.minValidityMs);
  if (!lock.mayExtend) return lock.remainingMs;
  const heldMs = elapsedMs(lock.winningRound.lease.since, readClocks(settings.world));
  const ttlMs = Math.min(wantedMs, Math.floor(lock.params.maxHoldMs - heldMs));
  const cancellation = renewalCancellations.forSignal(
    options.signal === undefined ? undefined : checkSignal(options.signal),
  );
  cancellation.throwIfCancelled();
  lock.maintainer.copyToSpares();
  for (let tries = 1; ; tries++) {
    const runner = createRound(context, lock, ttlMs, {
      minValidityMs,
      cancellation,
      patienceMs: PATIENCES_MS[tries - 1]!,
    });
    const describe = () => ({ outcome: runner.isWon ? 'extended' : 'refused', token: lock.token });
    await reporter.span({ operation: 'extend', resources: lock.resources, describe }, () => runner.run());
    if (lock.applyExtension(runner)) {
      reportExtension(context, lock, { runner, outcome: 'extended' });
      return lock.remainingMs;
    }
    lock.ensureValid();
    cancellation.throwIfCancelled();
    const failure = recordFailure(context, lock, runner);
    const wasMissing = runner.verdicts.some(({ kind }) => kind === 'lost');
    if (lock.lossRecord !== undefined || !wasMissing || tries === PATIENCES_MS.length) throw failure;
    lock.maintainer.copyToInstances(instancesWithoutLock(runner.round));
  }
}

function createRound(
  context: QuorumContext,
  lock: ExtendedLock,
  ttlMs: number,
  terms: Pick<RoundParams, 'minValidityMs' | 'cancellation' | 'patienceMs'>,
): RoundRunner {
  return new RoundRunner(context, {
    ...terms,
    request: lock.holder.extension(ttlMs, context.hasCluster),
    maxReplyWaitMs: Math.min(replyTimeoutMs(context.settings), lock.holder.deadline.remainingMs),
    instancesToAsk: context.allInstances,
    // A late extension can reclaim a lock that has been released meanwhile.
    onPossibleGrant: (instance) => lock.onPossibleGrant(instance),
  });
}

/** Reports a lost round, ends the lock if no quorum can still have it, and returns the error. */
function recordFailure(context: QuorumContext, lock: ExtendedLock, runner: RoundRunner): Error {
  const { verdicts } = runner;
  if (verdicts.filter(({ kind }) => kind === 'lost').length >= recoveryReadCountOf(context.quorum)) {
    const { loss } = lock.markLost(verdicts);
    reportExtension(context, lock, { runner, outcome: 'lost' });
    return loss;
  }
  const reason = runner.round.hasExceededBudget ? 'too-late' : 'refused';
  reportExtension(context, lock, { runner, outcome: reason });
  const { resources } = lock;
  return new LockUnavailable({
    resources,
    reason,
    verdicts,
    quorum: context.quorum.votes,
    attempts: 1,
    action: 'extend',
  });
}
