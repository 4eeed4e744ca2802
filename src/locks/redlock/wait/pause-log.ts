/**
 * Words the warnings about a pause. A *precaution* is a grace period that a healthy server can have: it is new, has evicted its
 * record, or can't be identified after a reconnect. Each kind is explained once.
 */

import type { QuarantineReason } from '../core/vote.ts';
import { causeOf, isHealthyVerdict } from '../error.ts';
import { buildAdvice, graceLeftMs } from '../failure/advice.ts';
import { describeVote } from '../failure/describe-vote.ts';
import { describeHowToEndFirstWait } from '../failure/new-server.ts';
import type { Verdict } from '../failure/verdict.ts';
import type { Api } from '../instance/checklist.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';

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

/** Whether the replies show a precaution, or the recovery around one. */
export function isPrecaution(verdicts: readonly Verdict[]): boolean {
  return verdicts.some(
    (each) => each.kind === 'amnesiac' || each.kind === 'unrecovered' || findExplanation(each),
  );
}

/** Prints one line if these replies of a grace period show a precaution. */
export function explainPrecaution(verdicts: readonly Verdict[], context: QuorumContext): void {
  const { batchers, quorum, restartPolicy, settings, profile } = context;
  const explanation = verdicts.map(findExplanation).find(Boolean);
  // Without the first wait, an empty server only pauses after data loss that a client has seen. That is an outage.
  if (!explanation || (explanation === EXPLANATIONS.emptied && !restartPolicy.quarantinesNewServers)) return;
  const servers = batchers.map(({ instance }) => instance.name).join(' or ');
  const { code, cause, fix } = explanation;
  const seconds = Math.max(1, Math.round(graceLeftMs(verdicts, quorum) / 1_000));
  const advice = [...describeHowToEndFirstWait(verdicts, context), fix(profile.api)];
  const reason = `because Redis at ${servers} ${cause}. ${advice.join('. ')}.`;
  settings.host.warnOnce(code, `Locks wait about ${seconds} s, ${reason}`, undefined, reason);
}

/** The Redlock objects of a process share a line, because they word it alike within one second. */
export function logPause(verdicts: readonly Verdict[], leftMs: number, context: QuorumContext): void {
  const second = formatSecond(context.settings.world.nowMs() + leftMs);
  const until = leftMs > 0 ? `until about ${second}` : `at ${second}, until Redis is back`;
  // A grace period ends by itself, so it needs no advice.
  const sentences = [describeCause(verdicts), ...(leftMs > 0 ? [] : buildAdvice(verdicts, context))];
  context.settings.host.warnOnce(
    'TIDELOCK_PAUSE',
    `Lock calls are paused ${until}: ${sentences.join('. ')}.`,
  );
}

export function logResumption(wallMs: number, { settings, batchers }: QuorumContext): void {
  const servers = batchers.map(({ instance }) => instance.name).join(', ');
  settings.host.warnOnce(
    'TIDELOCK_PAUSE',
    `Lock calls have resumed at ${formatSecond(wallMs)} on ${servers}.`,
  );
}

/** Names each server that can't grant locks, and why. */
export function describeCause(verdicts: readonly Verdict[]): string {
  const causes = verdicts.flatMap((verdict) => {
    const server = `Redis at ${verdict.instance}`;
    const error = causeOf(verdict);
    if (error !== undefined) return `${server} is unavailable (${error.message})`;
    if (verdict.kind === 'unanswered' || isHealthyVerdict(verdict)) return [];
    return `${server} ${verdict.kind === 'timed-out' ? "doesn't answer" : describeVote(verdict)}`;
  });
  if (causes.length > 0) return causes.join('; ');
  const isLate = verdicts.some(({ kind }) => kind === 'granted');
  return isLate ? "Redis answers too late for the lock's TTL" : 'the Redis client is reconnecting';
}

function findExplanation(verdict: Verdict): Explanation | undefined {
  return verdict.kind === 'quarantined' && verdict.why !== undefined ? EXPLANATIONS[verdict.why] : undefined;
}

function formatSecond(wallMs: number): string {
  return new Date(Math.round(wallMs / 1_000) * 1_000).toISOString().replace('.000', '');
}
