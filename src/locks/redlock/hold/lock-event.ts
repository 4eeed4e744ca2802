/** Reports a held lock's grant, extensions, loss and release to the counters, diagnostics channels and telemetry. */

import { type ClockReading, elapsedMs, readClocks } from '../core/validity.ts';
import type { ExtensionEvent } from '../telemetry/event.ts';
import type { RoundRunner } from '../voting/round-runner.ts';
import type { LossRecord } from './lock-loss.ts';
import type { KeptLock } from './lock-state.ts';
import type { Release } from './release.ts';

interface ReleaseCall {
  readonly at: ClockReading;
  readonly hadEnded: boolean;
  readonly run: () => Promise<Release>;
}

export function reportGrant(lock: KeptLock, attempts: number, waitedMs: number): void {
  lock.context.reporter.grants.report(() => {
    const validityMs = lock.checkDeadline();
    return { kind: 'grant', ...identify(lock), attempts, waitedMs, validityMs };
  });
}

/** Releases a lock by calling `run`, and reports the release. Listeners run in the caller's async context. */
export function reportRelease(lock: KeptLock, { at, hadEnded, run }: ReleaseCall): Promise<Release> {
  const { reporter } = lock.context;
  if (!reporter.releases.hasListeners) {
    reporter.releases.count++;
    return run();
  }
  const describe = ({ wasHeld }: Release) => ({ was_held: wasHeld, token: lock.holder.token });
  const { resources, purpose } = lock.params;
  const heldMs = elapsedMs(lock.grant.lease.since, at);
  return reporter.span({ operation: 'release', resources, purpose, describe }, run).then((release) => {
    reporter.releases.report(() => ({ kind: 'release', ...identify(lock), hadEnded, heldMs, ...release }));
    return release;
  });
}

export function reportExtension(
  lock: KeptLock,
  runner: RoundRunner,
  outcome: ExtensionEvent['outcome'],
): void {
  const { reporter, settings } = lock.context;
  reporter.extensions.report(() => ({
    kind: 'extension',
    ...identify(lock),
    outcome,
    validityMs: lock.checkDeadline(),
    tookMs: elapsedMs(runner.lease.since, readClocks(settings.world)),
    verdicts: runner.verdicts,
  }));
}

/** Reports that a lock has expired or was lost. Does nothing for a lock that was released. */
export function reportLoss(lock: KeptLock, { reason, lostAt, verdicts }: LossRecord): void {
  if (reason === 'released') return;
  const heldMs = elapsedMs(lock.grant.lease.since, lostAt);
  lock.context.reporter.losses.report(() => ({ kind: 'loss', ...identify(lock), reason, heldMs, verdicts }));
}

/** Only the detail names the lock, so that the warning is printed once. */
export function warnOfTakeover({ context, params }: KeptLock): void {
  context.settings.host.warnOnce(
    'TIDELOCK_LOCK_LOST',
    'A lock was lost, and another client acquired it before it was released, so their work may have overlapped with yours. ' +
      'To handle that, check the wasHeld that release() returns, or call using(), which throws LockLost. ' +
      'locks.counters.losses counts further losses.',
    `The first such lock was ${params.resources.join(', ')}.`,
  );
}

function identify({ params: { resources, purpose }, grant, holder }: KeptLock) {
  return { resources, purpose, value: grant.claim.value, token: holder.token };
}
