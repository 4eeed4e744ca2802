/** Reports a held lock's extensions, loss and release to the counters, diagnostics channels and telemetry. */

import { type ClockReading, elapsedMs, readClocks } from '../core/validity.ts';
import type { ExtensionEvent } from '../telemetry/event.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import type { RoundRunner } from '../voting/round-runner.ts';
import type { LossRecord } from './lock-loss.ts';
import type { Release } from './release.ts';

/** The part of a HeldLock that events describe. */
export interface ReportedLock {
  readonly resources: readonly string[];
  readonly value: string;
  readonly token: number;
  readonly winningRound: RoundRunner;
  readonly remainingMs: number;
}

/** Releases a lock by calling `run`, and reports the release. Listeners run in the caller's async context. */
export async function reportRelease(
  { reporter }: QuorumContext,
  { resources, value, token, winningRound }: ReportedLock,
  {
    at,
    hadEnded,
    run,
  }: { readonly at: ClockReading; readonly hadEnded: boolean; readonly run: () => Promise<Release> },
): Promise<Release> {
  const describe = ({ wasHeld }: Release) => ({ was_held: wasHeld, token });
  const release = await reporter.span({ operation: 'release', resources, describe }, run);
  const heldMs = elapsedMs(winningRound.lease.since, at);
  reporter.releases.report(() => ({
    kind: 'release',
    resources,
    value,
    token,
    hadEnded,
    heldMs,
    ...release,
  }));
  return release;
}

export function reportExtension(
  { reporter, settings }: QuorumContext,
  lock: ReportedLock,
  { runner, outcome }: { readonly runner: RoundRunner; readonly outcome: ExtensionEvent['outcome'] },
): void {
  const { resources, value, token } = lock;
  reporter.extensions.report(() => ({
    kind: 'extension',
    resources,
    value,
    token,
    outcome,
    validityMs: lock.remainingMs,
    tookMs: elapsedMs(runner.lease.since, readClocks(settings.world)),
    verdicts: runner.verdicts,
  }));
}

/** Reports that a lock has expired or was lost. Does nothing for a lock that was released. */
export function reportLoss(
  { reporter }: QuorumContext,
  lock: ReportedLock,
  { reason, lostAt, verdicts }: LossRecord,
): void {
  if (reason === 'released') return;
  const { resources, value, token, winningRound } = lock;
  const heldMs = elapsedMs(winningRound.lease.since, lostAt);
  reporter.losses.report(() => ({ kind: 'loss', resources, value, token, reason, heldMs, verdicts }));
}
