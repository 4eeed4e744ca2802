/**
 * A *precaution* is a grace period that a healthy server can have: it is new, has evicted its record, or can't be identified after
 * a reconnect. A short-lived process could meet one in every run, so even calls that never wait for a holder wait it out, unless
 * the user has set a limit. Each kind is explained once.
 */

import type { QuarantineReason } from '../core/vote.ts';
import { LockUnavailable, type Verdict } from '../error.ts';
import { recordAbortedWait } from '../failure/aborted-wait.ts';
import { graceLeftMs, pauseLeftMs, RECOVERY_MS } from '../failure/advice.ts';
import { describeHowToEndFirstWait } from '../failure/new-server.ts';
import type { Api } from '../instance/checklist.ts';
import type { Cancellation } from '../scheduling/cancellation.ts';
import { sleep } from '../scheduling/sleep.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';

type Collaborators = Pick<QuorumContext, 'settings' | 'quorum' | 'batchers' | 'profile' | 'restartPolicy'>;

/** A call without its own limit waits out any grace period that has at most this much time left. */
export const MAX_GRACE_WAIT_MS = 30_000;
/** A longer precaution comes from `maxTtlMs`, and is polled in case an operator ends it. */
const MAX_SLEEP_MS = 11_000;

interface Explanation {
  readonly code: string;
  readonly cause: string;
  readonly fix: (api: Api) => string;
}

const EXPLANATIONS: Partial<Record<QuarantineReason, Explanation>> = {
  emptied: {
    code: 'TIDELOCK_NEW_SERVER',
    cause: 'has no lock data, and may have lost a lock that is still held',
    fix: (api) =>
      `On a throwaway server, skip this with ${api === 'command' ? '--no-quarantine-new-servers' : 'quarantineNewServers: false'}`,
  },
  evicted: {
    code: 'TIDELOCK_EVICTION',
    cause: 'may have evicted its lock data',
    fix: () =>
      'To avoid this, change its maxmemory-policy from allkeys-* to volatile-*, or keep locks on another server',
  },
  reconnected: {
    code: 'TIDELOCK_RECONNECT',
    cause: "can't be identified, and may have restarted when a client lost its connection",
    fix: (api) =>
      api === 'command'
        ? 'This is needed on such a server'
        : "If it never loses a write, skip this with restart: 'disk'",
  },
};

/** Returns the time until a precaution and the recovery after it have ended, or 0 if no precaution keeps a quorum from granting. */
export function precautionLeftMs(
  verdicts: readonly Verdict[],
  { quorum }: Pick<Collaborators, 'quorum'>,
): number {
  const isPrecaution = (each: Verdict) =>
    each.kind === 'amnesiac' || each.kind === 'unrecovered' || findExplanation(each) !== undefined;
  return verdicts.some(isPrecaution) ? pauseLeftMs(verdicts, quorum) : 0;
}

/** Returns how long a call without its own limit waits for precautions. That covers the longest one that these options cause. */
export function maxPrecautionWaitMs({ restartPolicy }: Pick<Collaborators, 'restartPolicy'>): number {
  return restartPolicy.graceMs + MAX_GRACE_WAIT_MS;
}

/** Prints one line if a precaution has refused a round. */
export function explainPrecaution(verdicts: readonly Verdict[], context: Collaborators): void {
  const { batchers, quorum, restartPolicy, settings, profile } = context;
  const explanation = verdicts.map(findExplanation).find(Boolean);
  if (explanation === undefined || graceLeftMs(verdicts, quorum) === 0) return;
  // Without the first wait, an empty server only pauses after data loss that a client has seen. That is an outage.
  if (explanation === EXPLANATIONS.emptied && !restartPolicy.quarantinesNewServers) return;
  const servers = batchers.map(({ instance }) => instance.name).join(' or ');
  const { code, cause, fix } = explanation;
  const seconds = Math.ceil(settings.protectedTtlMs / 1_000);
  const advice = [...describeHowToEndFirstWait(verdicts, context), fix(profile.api)];
  settings.host.warnOnce(
    code,
    `Locks wait about ${seconds} s, because Redis at ${servers} ${cause}. ${advice.join('. ')}.`,
  );
}

/** Repeats an attempt for as long as a precaution refuses it. A `waitMs` of the Redlock limits that. */
export async function waitOutPrecautions<T>(
  context: Collaborators,
  attempt: () => Promise<T>,
  getCancellation: () => Cancellation,
  signal?: AbortSignal,
): Promise<T> {
  const { world, waitsOutGrace, waitMs } = context.settings;
  for (let endsAtMs: number | undefined; ;) {
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof LockUnavailable)) throw error;
      const leftMs = precautionLeftMs(error.verdicts, context);
      // Nobody would advance a manual clock for a call that isn't expected to wait.
      if (leftMs === 0 || world.isManual === true) throw error;
      endsAtMs ??= world.monotonicMs() + (waitsOutGrace ? maxPrecautionWaitMs(context) : waitMs);
      if (world.monotonicMs() + leftMs > endsAtMs) throw error;
      const cancellation = getCancellation();
      await sleep(world, Math.min(leftMs, MAX_SLEEP_MS) + RECOVERY_MS * world.random(), cancellation);
      recordAbortedWait(signal, error.resources, () => error);
      cancellation.throwIfCancelled();
    }
  }
}

function findExplanation(verdict: Verdict): Explanation | undefined {
  return verdict.kind === 'quarantined' && verdict.why !== undefined ? EXPLANATIONS[verdict.why] : undefined;
}
