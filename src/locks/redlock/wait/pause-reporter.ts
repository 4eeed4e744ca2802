/**
 * Makes it visible when a grace period or an outage holds up a quorum's lock calls: with a warning and an event when that begins,
 * and again when it ends. All calls, names and hash slots share one pause.
 */
import type { Timer } from '../../../base/world.ts';
import { isHealthyVerdict, type Verdict } from '../error.ts';
import { graceLeftMs } from '../failure/advice.ts';
import { describeVote, QUARANTINE_CAUSES } from '../failure/describe-vote.ts';
import type { QuorumContext } from '../voting/quorum-context.ts';
import { precautionLeftMs } from './precaution.ts';
import { MAX_REPORT_GAP_MS } from './retry.ts';

/** A shorter outage, such as an ordinary reconnect, isn't a pause. */
const MIN_OUTAGE_MS = 1_000;

interface Pause {
  /** This and the other times are on the monotonic clock. */
  sinceMs: number;
  /** The end of the grace period, or else when a call was last held up. */
  untilMs: number;
  /** Those of the first call that was held up. */
  readonly resources: readonly string[];
  /** The replies that were last reported. */
  verdicts: readonly Verdict[];
  /** The most that has been said about the pause. An outage may turn into a grace period, whose end is known. */
  reported: 'nothing' | 'outage' | 'grace';
  isLogged: boolean;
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

  /** The grace period that calls have met, unless it is over. */
  findGracePeriod(): { readonly verdicts: readonly Verdict[]; readonly leftMs: number } | undefined {
    if (this.#pause?.reported !== 'grace') return undefined;
    const leftMs = Math.ceil(this.#pause.untilMs - this.#nowMs());
    return leftMs > 0 ? { verdicts: this.#pause.verdicts, leftMs } : undefined;
  }

  /** Records the replies of a call that too few servers could answer. */
  recordOutage(resources: readonly string[], verdicts: readonly Verdict[], askedAtMs: number): void {
    const nowMs = this.#nowMs();
    const leftMs = graceLeftMs(verdicts, this.#context.quorum);
    if (this.#pause !== undefined && askedAtMs > this.#pause.untilMs + MAX_REPORT_GAP_MS)
      this.#skipIdleTime(this.#pause, askedAtMs);
    this.#pause ??= {
      sinceMs: askedAtMs,
      untilMs: nowMs,
      resources,
      verdicts,
      reported: 'nothing',
      isLogged: false,
    };
    const pause = this.#pause;
    pause.untilMs = Math.max(pause.untilMs, nowMs + leftMs);
    this.#settleTimer?.cancel();
    this.#settleTimer = undefined;
    if (
      leftMs > 0
        ? pause.reported !== 'grace'
        : pause.reported === 'nothing' && nowMs - pause.sinceMs >= MIN_OUTAGE_MS
    )
      this.#report(pause, verdicts, leftMs);
  }

  /** Records that Redis has answered a call as usual. On a cluster, that only ends the pause if no other hash slot objects. */
  recordAnswer(): void {
    const pause = this.#pause;
    if (pause === undefined || this.#settleTimer !== undefined) return;
    const { batchers, settings } = this.#context;
    const [nowMs, wallMs] = [this.#nowMs(), settings.world.nowMs()];
    const resume = () => this.#resume(pause, nowMs, wallMs);
    if (!batchers.some(({ isSharded }) => isSharded)) resume();
    // A hash slot's grace period only shows while a call asks for it.
    else if (nowMs >= pause.untilMs - MAX_REPORT_GAP_MS)
      this.#settleTimer = settings.host.setWatchdog(resume, MAX_REPORT_GAP_MS);
  }

  /** Nobody knows what has happened while no call asked. So that time doesn't count, and another grace period is news. */
  #skipIdleTime(pause: Pause, nowMs: number): void {
    if (pause.reported === 'nothing') this.#pause = undefined;
    pause.sinceMs += nowMs - pause.untilMs;
    pause.reported = 'outage';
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

  #resume(pause: Pause, atMs: number, wallMs: number): void {
    const { batchers, reporter } = this.#context;
    const { resources, sinceMs, untilMs } = pause;
    this.#pause = this.#settleTimer = undefined;
    if (pause.reported === 'nothing') return;
    // An idle process only learns later that the pause is over.
    const pausedMs = Math.min(atMs, untilMs + MAX_REPORT_GAP_MS) - sinceMs;
    this.#endedPausesMs += pausedMs;
    reporter.resumptions.report(() => ({ kind: 'resume', resources, pausedMs }));
    const servers = batchers.map(({ instance }) => instance.name).join(', ');
    if (pause.isLogged) this.#log(`Lock calls have resumed at ${formatSecond(wallMs)} on ${servers}.`);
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
    if (verdict.kind === 'unanswered' || isHealthyVerdict(verdict)) return [];
    const server = `Redis at ${verdict.instance}`;
    if (verdict.kind === 'timed-out') return `${server} doesn't answer`;
    if (verdict.kind === 'down')
      return `${server} is unavailable (${(verdict.connectionError ?? verdict.cause).message})`;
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
