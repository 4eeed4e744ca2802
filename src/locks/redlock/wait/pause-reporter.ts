/**
 * Makes it visible when a grace period or an outage holds up a quorum's lock calls: with a warning and an event when that begins,
 * and again when it ends. All calls, names and hash slots share one pause.
 */

import type { Timer } from '../../../base/world.ts';
import { causeOf, isHealthyVerdict, type Verdict } from '../error.ts';
import { graceLeftMs } from '../failure/advice.ts';
import { describeVote, QUARANTINE_CAUSES } from '../failure/describe-vote.ts';
import type { ResourceKeys } from '../message/key.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import { precautionLeftMs } from './precaution.ts';
import { MAX_REPORT_GAP_MS } from './retry.ts';

/** An outage is a pause once calls have failed this far apart. A reconnect or a blocked event loop fails them all at once. */
const MIN_OUTAGE_MS = 1_000;
/** On a cluster, an outage is taken to be over if no call has met it for this long, while other hash slots answer. */
const MAX_UNSEEN_OUTAGE_MS = 60_000;

interface Pause {
  /** This and the other times are on the monotonic clock. */
  sinceMs: number;
  readonly firstSeenAtMs: number;
  /** The end of the grace period, or else when a call was last held up. */
  untilMs: number;
  /** The resources of the first call that was held up. */
  readonly resources: readonly string[];
  /** The restart records of all such calls. A cluster has one for each hash slot. */
  readonly records: Set<string>;
  /** The replies that were last reported. */
  verdicts: readonly Verdict[];
  /** The most that has been said about the pause. An outage may turn into a grace period, whose end is known. */
  reported: 'nothing' | 'outage' | 'grace';
  isLogged: boolean;
}

interface Call {
  readonly resources: readonly string[];
  readonly keys: readonly ResourceKeys[];
  readonly options: { readonly skipGracePeriod: boolean };
}

export class PauseReporter {
  readonly #context: QuorumContext;
  #pause: Pause | undefined;
  #endedPausesMs = 0;
  #settleTimer: Timer | undefined;

  constructor(context: QuorumContext) {
    this.#context = context;
  }

  get pausedMs(): number {
    const pause = this.#pause;
    const isCounted = pause !== undefined && pause.reported !== 'nothing';
    return Math.round(
      this.#endedPausesMs + (isCounted ? Math.min(this.#nowMs(), pause.untilMs) - pause.sinceMs : 0),
    );
  }

  /** Returns the replies that show a pause on some of a cluster's shards, if calls are still meeting it. */
  findPausedShards(): readonly Verdict[] | undefined {
    const pause = this.#pause;
    if (
      pause === undefined ||
      pause.reported === 'nothing' ||
      this.#nowMs() > pause.untilMs + MAX_REPORT_GAP_MS
    )
      return undefined;
    const leftMs = Math.max(0, Math.ceil(pause.untilMs - this.#nowMs()));
    return pause.verdicts.map((each) => (each.kind === 'quarantined' ? { ...each, leftMs } : each));
  }

  /** Records the replies of a call that too few servers could answer. */
  recordOutage(call: Call, verdicts: readonly Verdict[], askedAtMs: number): void {
    const nowMs = this.#nowMs();
    const leftMs = graceLeftMs(verdicts, this.#context.quorum);
    this.#skipIdleTime(askedAtMs, leftMs > 0);
    const pause = (this.#pause ??= {
      ...{ sinceMs: askedAtMs, firstSeenAtMs: nowMs, untilMs: nowMs },
      ...{ resources: call.resources, records: new Set(), verdicts, reported: 'nothing', isLogged: false },
    });
    pause.untilMs = Math.max(pause.untilMs, nowMs + leftMs);
    pause.records.add(this.#findRecord(call));
    this.#settleTimer?.cancel();
    this.#settleTimer = undefined;
    const isLongOutage = pause.reported === 'nothing' && nowMs - pause.firstSeenAtMs >= MIN_OUTAGE_MS;
    if (leftMs > 0 ? pause.reported !== 'grace' : isLongOutage) this.#report(pause, verdicts, leftMs);
  }

  /** Records that Redis has answered a call as usual. */
  recordAnswer(call: Call): void {
    const pause = this.#pause;
    if (pause === undefined || this.#settleTimer !== undefined) return;
    const { batchers, settings } = this.#context;
    const [nowMs, wallMs] = [this.#nowMs(), settings.world.nowMs()];
    const isGraceOver = pause.reported === 'grace' && nowMs >= pause.untilMs;
    if (call.options.skipGracePeriod && pause.reported === 'grace' && !isGraceOver) return;
    if (!batchers.some(({ isSharded }) => isSharded)) this.#resume(pause, nowMs, wallMs);
    // Another shard may be paused too, and its waiting callers will say so with their next poll.
    else if (
      isGraceOver ||
      pause.records.has(this.#findRecord(call)) ||
      nowMs > pause.untilMs + MAX_UNSEEN_OUTAGE_MS
    )
      this.#settleTimer = settings.host.setWatchdog(
        () => this.#resume(pause, nowMs, wallMs),
        MAX_REPORT_GAP_MS,
      );
  }

  #findRecord({ keys }: Call): string {
    const { batchers } = this.#context;
    return (batchers.find(({ isSharded }) => isSharded) ?? batchers[0]!).restartRecordKeyFor(keys[0]!.lock);
  }

  /** Nobody knows what has happened while no call asked, so that time doesn't count. A new grace period is a new pause. */
  #skipIdleTime(nowMs: number, isInGrace: boolean): void {
    const pause = this.#pause;
    if (pause === undefined || nowMs <= pause.untilMs + MAX_REPORT_GAP_MS) return;
    if (pause.reported === 'grace' && isInGrace) this.#resume(pause, pause.untilMs, undefined);
    else pause.sinceMs += nowMs - pause.untilMs;
  }

  #report(pause: Pause, verdicts: readonly Verdict[], leftMs: number): void {
    const { reporter, settings } = this.#context;
    const { resources, reported } = pause;
    const remainingMs = leftMs > 0 ? leftMs : undefined;
    pause.verdicts = verdicts;
    pause.reported = leftMs > 0 ? 'grace' : 'outage';
    if (reported === 'nothing')
      reporter.pauses.report(() => ({ kind: 'pause', resources, remainingMs, verdicts }));
    // The first lock on a new server has a warning of its own (precaution.ts).
    if (reporter.grants.count === 0 && !pause.isLogged && precautionLeftMs(verdicts, this.#context) > 0)
      return;
    pause.isLogged = true;
    const wallMs = settings.world.nowMs();
    const until =
      leftMs > 0
        ? `until about ${formatSecond(wallMs + leftMs)}`
        : `at ${formatSecond(wallMs)}, until Redis is back`;
    this.#log(`Lock calls are paused ${until}: ${describeCause(verdicts)}.`);
  }

  /** @param wallMs the time for the log, or undefined if calls are held up again already */
  #resume(pause: Pause, atMs: number, wallMs: number | undefined): void {
    const { batchers, reporter } = this.#context;
    const { resources, sinceMs, untilMs } = pause;
    this.#pause = this.#settleTimer = undefined;
    if (pause.reported === 'nothing') return;
    // An idle process only learns later that the pause is over.
    const pausedMs = Math.min(atMs, untilMs + MAX_REPORT_GAP_MS) - sinceMs;
    this.#endedPausesMs += pausedMs;
    reporter.resumptions.report(() => ({ kind: 'resume', resources, pausedMs }));
    const servers = batchers.map(({ instance }) => instance.name).join(', ');
    if (pause.isLogged && wallMs !== undefined)
      this.#log(`Lock calls have resumed at ${formatSecond(wallMs)} on ${servers}.`);
  }

  /** The Redlock objects of a process share a line, because they word it alike within one second. */
  #log(message: string): void {
    this.#context.settings.host.warnOnce('TIDELOCK_PAUSE', message);
  }

  #nowMs(): number {
    return this.#context.settings.world.monotonicMs();
  }
}

/** Names each server that can't grant locks, and why. */
export function describeCause(verdicts: readonly Verdict[]): string {
  const causes = verdicts.flatMap((verdict) => {
    const server = `Redis at ${verdict.instance}`;
    const error = causeOf(verdict);
    if (error !== undefined) return `${server} is unavailable (${error.message})`;
    if (verdict.kind === 'unanswered' || isHealthyVerdict(verdict)) return [];
    if (verdict.kind === 'timed-out') return `${server} doesn't answer`;
    if (verdict.kind !== 'quarantined') return `${server} ${describeVote(verdict)}`;
    const cause = verdict.isTakingOver
      ? 'is taking over from another server'
      : QUARANTINE_CAUSES[verdict.why ?? 'unsure'];
    return `${server} ${cause}, and is in its grace period`;
  });
  return causes.join('; ') || 'the Redis client is reconnecting';
}

function formatSecond(wallMs: number): string {
  return new Date(Math.round(wallMs / 1_000) * 1_000).toISOString().replace('.000', '');
}
