/**
 * Extends the default `waitMs` of the calls that a grace period or an outage has held up, directly or through the queue that
 * has built up meanwhile.
 *
 * A first-come, first-served queue that stops for a time delays no call by more than that time, so that is the most that a call
 * gets. If the lock is at most 80% busy, the queue is back to normal after four times as long, and the extension shrinks to nothing
 * over that time. It only counts while the lock changes hands, so a call behind a stuck holder fails after its usual `waitMs`.
 */
import type { RoundRunner } from '../voting/round-runner.ts';
import { MAX_REPORT_GAP_MS } from './retry.ts';

const DRAIN_TO_PAUSE_RATIO = 4;
/** A call that sends its winning request within this time hasn't queued. */
const MAX_PROMPT_WAIT_MS = 5;
/** The name that was held up longest ago is forgotten first. Its callers then fail after their usual `waitMs`. */
const MAX_QUEUES = 50_000;

/** The callers of a name that a pause has held up, and those that have queued behind them since. */
interface Queue {
  /** When Redis first answered again. */
  resumedAtMs: number | undefined;
  movedAtMs: number;
  /** When a later call got the lock at once. Calls from then on have no backlog ahead of them. */
  drainedAtMs: number;
  /** The holder that a round has last named, for the lock or for each permit. */
  readonly holdersBySlot: Map<number | undefined, string>;
}

/** One call's wait. All times are on the monotonic clock. */
export interface Wait {
  readonly resources: readonly string[];
  readonly sinceMs: number;
}

export class PauseBacklog {
  readonly #maxExtensionMs: number;
  readonly #queuesByResource = new Map<string, Queue>();
  #beganAtMs = Number.NEGATIVE_INFINITY;
  #endsAtMs = Number.NEGATIVE_INFINITY;
  /** Unlike an outage, a grace period has a known end, so its callers wait for that. */
  #graceEndsAtMs = Number.NEGATIVE_INFINITY;
  /** The extension that an earlier pause still gave when this one began. */
  #carriedMs = 0;

  constructor(maxExtensionMs: number) {
    this.#maxExtensionMs = maxExtensionMs;
  }

  get isEmpty(): boolean {
    return this.#queuesByResource.size === 0;
  }

  /** The length of the last pause. */
  get pausedMs(): number {
    return this.#endsAtMs - this.#beganAtMs;
  }

  /** Records that a name's calls have been held up since `sinceMs`, and for how much longer if that is known. */
  recordPause(resources: readonly string[], sinceMs: number, nowMs: number, graceLeftMs: number): void {
    if (sinceMs > this.#endsAtMs + MAX_REPORT_GAP_MS) {
      this.#carriedMs = this.#extensionMs(sinceMs);
      this.#beganAtMs = sinceMs;
    }
    if (graceLeftMs > 0) this.#graceEndsAtMs = nowMs + graceLeftMs;
    this.#endsAtMs = Math.max(nowMs, this.#graceEndsAtMs);
    const queues = this.#queuesByResource;
    for (const resource of resources) {
      queues.delete(resource);
      queues.set(resource, {
        resumedAtMs: undefined,
        movedAtMs: -Infinity,
        drainedAtMs: Infinity,
        holdersBySlot: new Map(),
      });
      if (queues.size > MAX_QUEUES) queues.delete(queues.keys().next().value as string);
    }
  }

  /** Records a round that Redis has answered as usual. */
  recordAnswer(wait: Wait, runner: RoundRunner, nowMs: number): void {
    if (this.isEmpty) return;
    // An operator may have ended the grace period. If another hash slot still has one, its callers report it again.
    this.#graceEndsAtMs = Math.min(this.#graceEndsAtMs, nowMs);
    this.#endsAtMs = Math.min(this.#endsAtMs, nowMs);
    const { slot, value, mode } = runner.claim;
    const holder = runner.isWon ? value : runner.rivalValues.find(Boolean);
    // A reader can join the current readers, however long the queue is.
    const hasFoundNoQueue =
      runner.isWon && mode !== 'shared' && runner.lease.since.monotonicMs - wait.sinceMs < MAX_PROMPT_WAIT_MS;
    for (const queue of this.#listQueues(wait)) {
      if (hasFoundNoQueue && wait.sinceMs > this.#endsAtMs)
        queue.drainedAtMs = Math.min(queue.drainedAtMs, wait.sinceMs);
      queue.resumedAtMs ??= nowMs;
      if (holder === undefined) continue;
      if ((queue.holdersBySlot.get(slot) ?? holder) !== holder) queue.movedAtMs = nowMs;
      queue.holdersBySlot.set(slot, holder);
    }
    if (this.#extensionMs(nowMs - this.#maxExtensionMs) === 0) this.#queuesByResource.clear();
  }

  /** Records that a caller has moved up in the queue of a fair lock. */
  recordMove(wait: Wait, nowMs: number): void {
    for (const queue of this.#listQueues(wait)) queue.movedAtMs = nowMs;
  }

  /** Returns the time from which a call's default `waitMs` counts. */
  findWaitStartMs(wait: Wait): number {
    const { sinceMs } = wait;
    if (this.isEmpty) return sinceMs;
    const afterGraceMs = Math.min(this.#graceEndsAtMs, sinceMs + this.#maxExtensionMs);
    const progressMs = Math.max(
      ...this.#listQueues(wait).map((each) => Math.max(each.movedAtMs, each.resumedAtMs ?? -Infinity)),
    );
    return Math.max(sinceMs, afterGraceMs, Math.min(progressMs, sinceMs + this.#extensionMs(sinceMs)));
  }

  /**
   * Returns how much a backlog is to blame for a call that times out now. It needs to account for much of the wait, and is only
   * the cause if the lock keeps changing hands.
   */
  findBlame(wait: Wait, waitMs: number, nowMs: number): 'none' | 'possible' | 'certain' {
    const queues = this.#listQueues(wait);
    if (queues.length === 0 || waitMs === 0 || this.#extensionMs(wait.sinceMs) < waitMs / 2) return 'none';
    return queues.some(({ movedAtMs }) => nowMs - movedAtMs < waitMs) ? 'certain' : 'possible';
  }

  #listQueues({ resources, sinceMs }: Wait): readonly Queue[] {
    return resources
      .flatMap((each) => this.#queuesByResource.get(each) ?? [])
      .filter(({ drainedAtMs }) => sinceMs < drainedAtMs);
  }

  #extensionMs(sinceMs: number): number {
    if (this.#beganAtMs === Number.NEGATIVE_INFINITY) return 0;
    const drainedMs = Math.max(0, sinceMs - this.#endsAtMs) / DRAIN_TO_PAUSE_RATIO;
    return Math.max(0, Math.min(this.#carriedMs + this.pausedMs, this.#maxExtensionMs) - drainedMs);
  }
}
